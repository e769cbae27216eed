/**
 * Connects a run to this process: to its signals and its heartbeat, to skip requests and changes of the file, and to
 * the progress display. The steps of the run are in src/engine/run.ts.
 */
import { readPreviousRun } from '../control/attempts.ts';
import { giveLastSign, signsOfLife } from '../control/boot-run.ts';
import { FileFollower } from '../control/follow-file.ts';
import type { FileToRun } from '../control/load.ts';
import { followSkips, whoAsks } from '../control/skip.ts';
import { holdHalfWay } from '../control/suspend.ts';
import { letBootEnd } from '../control/take-lock.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findEvidence } from '../checks/cluster/node-evidence.ts';
import type { Finding } from '../messages/findings.ts';
import { run } from '../engine/run.ts';
import type { RunRequest } from '../engine/begin-run.ts';
import type { RunResult } from '../engine/end-run.ts';
import { findObstacles } from '../checks/run.ts';
import { findingsOfStart } from '../checks/start-checks.ts';
import { look } from '../checks/node-facts.ts';
import type { Ports } from '../ports.ts';
import { describeWait } from '../report/phrases/waited.ts';
import { guardOf } from '../status/node-files.ts';
import type { Call } from './call.ts';
import { resolveNames } from './prerequisite-names.ts';
import { startProgress } from './progress.ts';
import { RunOutputs } from './run-outputs.ts';
import type { VerbOptions } from './verbs.ts';

export interface FinishedRun {
  readonly result: RunResult;
  readonly outputs: Pick<RunOutputs, 'state'>;
  readonly reloader: Pick<FileFollower, 'reloadedSources'>;
}

/** Waits for the prerequisites, starts the services and verifies them. `recoveryNote` says what `--recover` has done. */
export async function waitStartAndVerify(
  command: Call<VerbOptions<'up'>>,
  file: FileToRun,
  ports: Ports,
  recoveryNote?: Finding,
): Promise<FinishedRun> {
  const { system, bus, atBoot, usesBootFile } = command;
  const { dryRun = false, recover = false, without = [] } = command.options;
  const { config } = file;
  using heartbeat = signsOfLife({ atBoot, system }, ports);

  const { identity, lastOwnStop, restartedAfter } = await readPreviousRun(command, ports, dryRun);
  if (restartedAfter) letBootEnd(ports);

  const progress = startProgress(command, restartedAfter);
  // Messages pass through the progress display while it is open, because they would garble it otherwise.
  const context = command.withStderr(progress.err);
  const outputs = new RunOutputs(context, config, ports, progress);
  const reloader = new FileFollower(context, file.sources);
  const runEnded = new AbortController();

  const forwardRequests: RunRequest['onBegin'] = (stop, requests) => {
    system.stopOnSignals(stop, atBoot ? reloader.createHangupHandler(requests) : chooseManualHangupHandler(recover));
    if (dryRun) return;
    if (atBoot) reloader.watch(requests, runEnded.signal);
    const runKey = { pid: identity.pid, startedAt: outputs.state.run?.startedAt ?? '' };
    followSkips(context, requests, runKey, runEnded.signal);
  };

  const runAdvisoryChecks: RunRequest['findings'] = async known => {
    if (outputs.hasStatusLine) void outputs.loadUnitTimeouts(look(config, ports, { known }));
    const findings = await findingsOfStart(
      { bus, config, known },
      system.runChecksInChild,
      ports.clock,
      runEnded.signal,
    );
    return [file.finding, recoveryNote, ...findings].filter(finding => finding !== undefined);
  };

  const result = await run({
    config,
    ports,
    identity,
    dryRun,
    recover,
    usesBootFile,
    lastOwnStop,
    advisor: { diagnose, findObstacles, ...(bus === 'system' && { findEvidence }) },
    describeWait,
    watchGate: heartbeat.watchGate,
    guard: guardOf(context, config),
    sinks: [...outputs.sinks, holdHalfWay(context, config)].filter(sink => sink !== undefined),
    without: { names: resolveNames(without, config.prerequisites), by: whoAsks(context) },
    onBegin: forwardRequests,
    findings: runAdvisoryChecks,
  }).finally(() => runEnded.abort());

  // Stop the heartbeat first, so that it cannot overwrite the final one.
  heartbeat[Symbol.dispose]();
  giveLastSign({ atBoot, system }, result);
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
