/**
 * Connects a run to this process: to its signals and its heartbeat, to skip requests and changes of the file, and to
 * the progress display. The steps of the run are in src/start/run/run.ts.
 */
import { diagnoseFailure } from '../../advice/causes/diagnosis.ts';
import { createNodeFacts } from '../../advice/checks/node-facts.ts';
import { findClusterObstacles } from '../../advice/checks/run.ts';
import { collectStartupFindings } from '../../advice/checks/startup-checks.ts';
import { findCrashesAndFailedUnits } from '../../advice/node/crashes-and-failed-units.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { describeBootWaitForPeers } from '../../report/phrases/published-wait.ts';
import { dismissOwnStopsUntil } from '../../start/gate/stops/dismissed-stops.ts';
import { recordStartOfServiceAfter } from '../../start/gate/stops/last-start.ts';
import type { StartupRunOptions } from '../../start/run/begin-run.ts';
import type { RunResult } from '../../start/run/end-run.ts';
import { runStartup } from '../../start/run/run.ts';
import type { Ports } from '../../system/ports.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { createCallerRejoinGuard } from '../shared/config-and-guard.ts';
import { cancelMusterStartJobInBackground } from '../shared/lock.ts';
import { resolvePrerequisiteNames } from '../shared/prerequisite-names.ts';
import { startProgressDisplay } from '../shared/progress.ts';
import type { LoadedRunConfig } from '../shared/require-config.ts';
import { disableCtrlZWhileCorosyncIsAlone } from '../shared/suspend.ts';
import { describeInvokingUser, watchSkipRequests } from '../skip/skip-requests.ts';
import type { VerbOptions } from '../verbs.ts';
import { startHeartbeat, writeFinalHeartbeat } from './boot-run.ts';
import { ConfigFileReloader } from './config-reloader.ts';
import { readPreviousRun } from './previous-run.ts';
import { RunEventOutputs } from './run-outputs.ts';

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

  const { identity, restartedAfter, stopsCountAfter, finalRunEndedAt } = await readPreviousRun(command, ports, dryRun);
  // This run replaces the state file, so the next one could no longer tell which stops were muster's own.
  if (stopsCountAfter > 0) await dismissOwnStopsUntil(stopsCountAfter, ports.files);
  if (finalRunEndedAt !== undefined) await recordStartOfServiceAfter(finalRunEndedAt, ports).catch(ignoreSystemdError);
  if (restartedAfter) cancelMusterStartJobInBackground(ports);

  const progress = startProgressDisplay(command, restartedAfter);
  // Messages pass through the progress display while it is open, because they would garble it otherwise.
  const context = command.withStderr(progress.err);
  const outputs = new RunEventOutputs(context, config, ports, progress);
  // A fallback that holds the node would only end a wait that a repair can still finish.
  if (config.fallback === 'start') heartbeat.watchChecks(outputs);
  const reloader = new ConfigFileReloader(context, {
    sources: file.sources,
    config: file.finding ? undefined : config,
  });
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
    stopsCountAfter,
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
