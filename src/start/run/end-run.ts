/** Ends one `muster up`: cleans up after a failure, and reports the outcome with its advice. */
import { findAbandonedDlmLockspace } from '../../cluster/storage/dlm.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatLabelledList, joinClauses, maxListedNames } from '../../lib/text/phrasing.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import { SystemdError } from '../../system/systemd/systemd.ts';
import { getStartTime, isBootRun, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { RunStoppedError } from '../context/stop-controller.ts';
import { findRemedyForUnmeetablePrerequisite, type ServiceSkipCause } from '../events/run-event.ts';
import { readParkedDaemons } from '../gate/parking/parked-list.ts';
import { writeStopNote } from '../gate/stops/stop-notes.ts';
import { clearGuardWaitingRecord, ensureRejoinGuardIsRunning } from '../rejoin/rejoin-guard.ts';
import { startClusterIndependentServices } from '../services/independent-services.ts';
import { stopLoneCorosync } from '../stop/lone-corosync.ts';
import type { ActiveRun } from './begin-run.ts';
import { reportCrashesAndFailedUnits } from './diagnostics.ts';
import {
  exitCodeForSystemdRestart,
  getExitCodeForOutcome,
  isRetriedAtBoot,
  isSuccessfulEnding,
  suggestSkipCommand,
  willSystemdRestartMuster,
  type RunEnding,
} from './ending.ts';
import { findEndingAfterNewStart, leavesClusterToOthers } from './new-start.ts';
import { isRestartQueued, stopRunIfShuttingDown } from './shutdown.ts';

export type RunResult = RunEnding & { readonly exitCode: number };

/** Does what remains once the cluster works or muster has given up, and emits the last event of the run. */
export async function endRun(activeRun: ActiveRun, startEnding: RunEnding): Promise<RunResult> {
  const { context, diagnostics, publisher } = activeRun;
  context.adminRequests.acceptOnly([]);
  const mayBeOverruled = leavesClusterToOthers(context, startEnding);
  const ending = isSuccessfulEnding(startEnding) ? startEnding : await cleanUp(activeRun, startEnding);

  reportSkippedServices(context, ending);
  for (const finding of ending.obstacles ?? []) context.emit({ type: 'finding', finding });
  await reportCrashesAndFailedUnits(context, startEnding);

  await ensureRejoinGuardIsRunning(context).catch(ignoreStopOrLostBus);
  await clearGuardWaitingRecord(context);
  await context.progress.earlierRuns.flush();
  const [findings] = await Promise.all([diagnostics.checkSetUp(), publisher?.publishOutcome(context, ending.outcome)]);
  const overruled = mayBeOverruled
    ? await findEndingAfterNewStart(context, ending).catch(ignoreStopOrLostBus)
    : undefined;
  return reportResult(context, overruled ?? mentionObstacles(ending), findings);
}

/**
 * After an unsuccessful run, stops a corosync that runs without pacemaker, and starts pcsd. The diagnosis of the
 * failure runs in parallel.
 */
async function cleanUp(activeRun: ActiveRun, ending: RunEnding): Promise<RunEnding> {
  const { context, diagnostics, queue } = activeRun;
  const { outcome, reason, step } = ending;
  if (outcome === 'held' && !context.dryRun)
    context.emit({ type: 'run-held', reason, advice: composeAdvice(context, ending), ...(step && { step }) });

  const diagnosing = diagnostics.diagnose(ending);
  // The next run continues a start that has lost systemd.
  const isCutOff = ending.lostSystemd === true && willSystemdRestartMuster(context, ending);
  if (isCutOff) await writeStopNote('cut-off', context.identity.pid, context.ports.files);
  else await stopCorosyncUnlessHandedOver(activeRun, ending).catch(ignoreStopOrLostBus);
  if (outcome === 'interrupted') return describeInterruption(context);

  // If systemd did not answer, leave the boot's start jobs queued, so that systemd can still start the cluster without
  // muster.
  if (!ending.lostSystemd) await queue.finishWithoutCluster(ending).catch(ignoreStopOrLostBus);
  await startClusterIndependentServices(context, queue.bootWait.firstInvocationAt).catch(ignoreStopOrLostBus);

  const diagnosed = { ...ending, ...(await diagnosing) };
  const lockspace = context.progress.hasRequestedNothing
    ? undefined
    : await findAbandonedDlmLockspace(context.ports.files);
  if (lockspace === undefined) return diagnosed;
  return {
    ...diagnosed,
    reason: joinClauses(reason, lockspace.message),
    advice: lockspace.remedy,
    rerunCommand: undefined,
  };
}

async function stopCorosyncUnlessHandedOver(activeRun: ActiveRun, ending: RunEnding): Promise<void> {
  const { context } = activeRun;
  const { outcome, keepsCorosync, lostSystemd } = ending;
  if (keepsCorosync || (outcome === 'interrupted' && (await isRestartQueued(context)))) return;
  if (await isContinuedByBoot(context, ending)) return context.progress.earlierRuns.handOver(context.ports.files);
  // The fallback starts the parked daemons if muster cannot go on, but it would take a stop for somebody's request.
  if (lostSystemd && isBootRun(context) && (await readParkedDaemons(context.ports)).length > 0) return;
  await stopLoneCorosync(activeRun, ending);
}

/** muster.service continues within seconds, and would take a stop of corosync for a reason to repeat the oneshots. */
async function isContinuedByBoot({ progress, ports }: RunContext, ending: RunEnding): Promise<boolean> {
  const isUnfinished = ending.outcome === 'interrupted' || isRetriedAtBoot(ending);
  if (!progress.hasTakenOverBoot || !isUnfinished) return false;
  return (await ports.systemd.list([musterServiceUnit])).some(({ activeState }) => activeState === 'activating');
}

function reportSkippedServices(context: RunContext, ending: RunEnding): void {
  const { config, progress, emit } = context;
  const cause = getSkipCause(context, ending);
  for (const unit of listServiceUnits(config)) {
    if (!progress.handled.has(unit)) emit({ type: 'service-skipped', unit, cause, detail: ending.reason });
  }
}

function getSkipCause({ dryRun }: RunContext, { outcome }: RunEnding): ServiceSkipCause {
  if (dryRun) return 'dry-run';
  return outcome === 'interrupted' ? 'stopped' : 'outcome';
}

function mentionObstacles({ obstacles = [], ...ending }: RunEnding): RunEnding {
  const shown = obstacles.slice(0, maxListedNames);
  const reason = joinClauses(...shown.map(({ effect }) => effect), ending.reason);
  const advice = joinClauses(...shown.map(({ remedy }) => remedy), ending.advice);
  return { ...ending, reason, advice };
}

function reportResult(context: RunContext, ending: RunEnding, findings: readonly Finding[]): RunResult {
  const { outcome, reason, step, culprit } = ending;
  const exitCode = willSystemdRestartMuster(context, ending)
    ? exitCodeForSystemdRestart
    : getExitCodeForOutcome(outcome, context.stop.cause);
  const advice = findRemedyForUnmeetablePrerequisite(findings, culprit) ?? composeAdvice(context, ending, findings);
  const held = outcome === 'held' && culprit !== undefined ? { heldBy: culprit } : {};
  const details = { ...held, ...(step && { step }), ...correctStartTime(context) };
  context.emit({ type: 'run-ended', outcome, exitCode, reason, advice, ...details });
  return { ...ending, advice, exitCode };
}

const minClockStepMs: Milliseconds = 1000;

function correctStartTime(context: RunContext): { readonly startedAt?: string } {
  const startTime = getStartTime(context);
  const stepMs = Math.abs(startTime.getTime() - context.wallTimeAtBegin.getTime());
  return stepMs < minClockStepMs ? {} : { startedAt: startTime.toISOString() };
}

/**
 * Returns the complete advice for the administrator, including the command to run afterwards or a note that muster
 * retries by itself.
 */
function composeAdvice(context: RunContext, ending: RunEnding, findings: readonly Finding[] = []): string {
  const { clusterNote, advice, rerunCommand, blockers = [] } = ending;
  const skipAdvice = suggestSkipCommand(blockers, findings);
  if (willSystemdRestartMuster(context, ending))
    return joinClauses(clusterNote, advice, skipAdvice, 'muster.service keeps trying by itself until it works');
  if (context.identity.trigger === 'rehearsal' && isRetriedAtBoot(ending))
    return joinClauses(clusterNote, advice, skipAdvice, 'a boot keeps waiting, with no limit');
  if (rerunCommand === undefined || context.dryRun) return joinClauses(clusterNote, advice);
  return joinClauses(clusterNote, advice, `then: ${rerunCommand}`);
}

/**
 * Swallows the errors for a stop request and an unreachable systemd, because they must not change an outcome that is
 * already decided. Throws all others.
 */
function ignoreStopOrLostBus(error: unknown): void {
  if (!(error instanceof RunStoppedError) && !(error instanceof SystemdError)) throw error;
}

/**
 * Returns the run's result for an error that means SIGINT, SIGTERM, a shutdown or an unreachable systemd. Throws any
 * other error again.
 */
export async function convertErrorToEnding(context: RunContext, error: unknown): Promise<RunEnding> {
  if (error instanceof RunStoppedError) {
    if (error.cause === 'SIGTERM' && !context.stop.shuttingDown) await stopRunIfShuttingDown(context);
    return describeInterruption(context);
  }

  if (!(error instanceof SystemdError)) throw error;
  const advice = 'check whether D-Bus and systemd answer: systemctl is-system-running';
  // systemd may be blocked only briefly, as by a daemon-reload with a hanging generator. The outcome `late` then makes
  // systemd restart muster at boot, and the next run checks what has started.
  const outcome = error.isTransient ? 'late' : 'failed';
  return { outcome, culprit: 'systemd', lostSystemd: true, reason: error.message, advice };
}

function describeInterruption({ progress, stop }: RunContext): RunEnding {
  const cause = stop.shuttingDown ? 'the system is shutting down' : `interrupted by ${stop.cause ?? 'nobody'}`;
  const notStopped = [...progress.requested].filter(unit => !progress.stopped.has(unit));
  const started = notStopped.filter(unit => progress.started.has(unit));
  const starting = notStopped.filter(unit => !progress.started.has(unit));
  const stillStarting = formatLabelledList(
    stop.shuttingDown ? 'requested but not up yet:' : 'still starting:',
    starting,
  );
  const summary = joinClauses(
    formatLabelledList('stopped:', [...progress.stopped]),
    formatLabelledList('already started:', started),
    stillStarting,
  );
  const advice = stop.shuttingDown ? '' : 'start again with: muster up';
  return { outcome: 'interrupted', reason: joinClauses(cause, summary || 'nothing was started'), advice };
}
