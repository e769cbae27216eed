/**
 * Connects a run to this process: to its signals and its heartbeat, to skip requests and changes of the file, and to
 * the progress display. The steps of the run are in src/engine/run.ts.
 */
import { readPreviousRun } from '../control/attempts.ts';
import { startHeartbeat, writeFinalHeartbeat } from '../control/boot-run.ts';
import { ConfigFileReloader } from '../control/follow-file.ts';
import type { LoadedRunConfig } from '../control/load.ts';
import { describeInvokingUser, watchSkipRequests } from '../control/skip.ts';
import { disableCtrlZWhileCorosyncIsAlone } from '../control/suspend.ts';
import { cancelMusterStartJobInBackground } from '../control/take-lock.ts';
import { diagnoseFailure } from '../diagnose/diagnosis.ts';
import { findCrashesAndFailedUnits } from '../checks/cluster/node-evidence.ts';
import type { Finding } from '../messages/findings.ts';
import { runStartup } from '../engine/run.ts';
import type { StartupRunOptions } from '../engine/begin-run.ts';
import type { RunResult } from '../engine/end-run.ts';
import { findClusterObstacles } from '../checks/run.ts';
import { collectStartupFindings } from '../checks/start-checks.ts';
import { createNodeFacts } from '../checks/node-facts.ts';
import type { Ports } from '../ports.ts';
import { describeBootWaitForPeers } from '../report/phrases/waited.ts';
import { createCallerRejoinGuard } from '../status/node-files.ts';
import type { CommandContext } from './call.ts';
import { resolvePrerequisiteNames } from './prerequisite-names.ts';
import { startProgressDisplay } from './progress.ts';
import { RunEventOutputs } from './run-outputs.ts';
import type { VerbOptions } from './verbs.ts';

export interface FinishedRun {
  readonly result: RunResult;
  readonly outputs: Pick<RunEventOutputs, 'state'>;
  readonly reloader: Pick<ConfigFileReloader, 'reloadedSources'>;
}

/** Waits for the prerequisites, starts the services and verifies them. `recoveryNote` says what `--recover` has done. */
export async function waitStartAndVerify(
  command: CommandContext<VerbOptions<'up'>>,
  file: LoadedRunConfig,
  ports: Ports,
  recoveryNote?: Finding,
): Promise<FinishedRun> {
  const { system, bus, atBoot, usesBootFile } = command;
  const { dryRun = false, recover = false, without = [] } = command.options;
  const { config } = file;
  using heartbeat = startHeartbeat({ atBoot, system }, ports);

  const { identity, lastOwnStop, restartedAfter } = await readPreviousRun(command, ports, dryRun);
  if (restartedAfter) cancelMusterStartJobInBackground(ports);

  const progress = startProgressDisplay(command, restartedAfter);
  // Messages pass through the progress display while it is open, because they would garble it otherwise.
  const context = command.withStderr(progress.err);
  const outputs = new RunEventOutputs(context, config, ports, progress);
  const reloader = new ConfigFileReloader(context, file.sources);
  const runEnded = new AbortController();

  const forwardRequests: StartupRunOptions['onBegin'] = (stop, requests) => {
    system.stopOnSignals(stop, atBoot ? reloader.createHangupHandler(requests) : chooseManualHangupHandler(recover));
    if (dryRun) return;
    if (atBoot) reloader.watch(requests, runEnded.signal);
    const runKey = { pid: identity.pid, startedAt: outputs.state.run?.startedAt ?? '' };
    watchSkipRequests(context, requests, runKey, runEnded.signal);
  };

  const runAdvisoryChecks: StartupRunOptions['checkSetUp'] = async known => {
    if (outputs.hasStatusLine) void outputs.loadUnitTimeouts(createNodeFacts(config, ports, { known }));
    const findings = await collectStartupFindings(
      { bus, config, known },
      system.runChecksInChild,
      ports.clock,
      runEnded.signal,
    );
    return [file.finding, recoveryNote, ...findings].filter(finding => finding !== undefined);
  };

  const result = await runStartup({
    config,
    ports,
    identity,
    dryRun,
    recover,
    usesBootFile,
    lastOwnStop,
    advisor: {
      diagnose: diagnoseFailure,
      findObstacles: findClusterObstacles,
      ...(bus === 'system' && { findEvidence: findCrashesAndFailedUnits }),
    },
    describeWait: describeBootWaitForPeers,
    watchGate: heartbeat.watchGate,
    guard: createCallerRejoinGuard(context, config),
    sinks: [...outputs.sinks, disableCtrlZWhileCorosyncIsAlone(context, config)].filter(sink => sink !== undefined),
    without: { names: resolvePrerequisiteNames(without, config.prerequisites), by: describeInvokingUser(context) },
    onBegin: forwardRequests,
    checkSetUp: runAdvisoryChecks,
  }).finally(() => runEnded.abort());

  // Stop the heartbeat first, so that it cannot overwrite the final one.
  heartbeat[Symbol.dispose]();
  writeFinalHeartbeat({ atBoot, system }, result);
  await outputs.close();
  return { result, outputs, reloader };
}

/**
 * Outside muster.service, SIGHUP means a closed terminal, and ends the run. `muster up --recover` ignores it, because
 * it must still start the services that it has stopped.
 */
function chooseManualHangupHandler(isRecovering: boolean): (() => void) | undefined {
  const ignoreHangup = () => undefined;
  return isRecovering ? ignoreHangup : undefined;
}
