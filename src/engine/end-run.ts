/** Ends one `muster up`: cleans up after a failure, and reports the outcome with its advice. */
import { abandonedLockspace } from '../cluster/dlm.ts';
import { clauses, listing, mostNamed } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import { SystemdError } from '../systemd/systemd.ts';
import type { ActiveRun } from './begin-run.ts';
import { unitsOf, type RunContext } from './context.ts';
import { endsWell, exitCodeOf, isRetriedAtBoot, restartStatus, toSkip, willRestart, type Ending } from './ending.ts';
import { wayOut, type SkipCause } from './event.ts';
import { reportEvidence } from './inquiry.ts';
import { leaveGuard, watchOver } from './rejoin.ts';
import { noticeShutdown } from './shutdown.ts';
import { startEvenIfHeld } from './start-in-order.ts';
import { stopLoneCorosync } from './stop-in-order.ts';
import { Stopped } from './stop-signal.ts';

export type RunResult = Ending & { readonly exitCode: number };

/** Does what remains once the cluster works or muster has given up, and emits the last event of the run. */
export async function endRun(activeRun: ActiveRun, startEnding: Ending): Promise<RunResult> {
  const { context, diagnostics, publisher } = activeRun;
  context.adminRequests.accept([]);
  const ending = endsWell(startEnding) ? startEnding : await cleanUp(activeRun, startEnding);

  reportSkippedServices(context, ending);
  for (const finding of ending.obstacles ?? []) context.emit({ type: 'finding', finding });
  await reportEvidence(context, startEnding);

  await watchOver(context).catch(ignoreStopOrLostBus);
  await leaveGuard(context);
  const [findings] = await Promise.all([diagnostics.findings(), publisher?.publishOutcome(context, ending.outcome)]);
  return reportResult(context, mentionObstacles(ending), findings);
}

/**
 * After an unsuccessful run, stops a corosync that runs without pacemaker, and starts pcsd. The diagnosis of the
 * failure runs in parallel.
 */
async function cleanUp({ context, diagnostics, queue }: ActiveRun, ending: Ending): Promise<Ending> {
  const { outcome, reason, step } = ending;
  if (outcome === 'held' && !context.dryRun)
    context.emit({ type: 'run-held', reason, advice: composeAdvice(context, ending), ...(step && { step }) });

  const diagnosing = diagnostics.diagnose(ending);
  if (!ending.keepsCorosync) await stopLoneCorosync(context).catch(ignoreStopOrLostBus);
  if (outcome === 'interrupted') return describeInterruption(context);

  // If systemd did not answer, leave the boot's start jobs queued, so that systemd can still start the cluster without
  // muster.
  if (!ending.lostSystemd) await queue.leave({ willRestart: willRestart(context, ending) }).catch(ignoreStopOrLostBus);
  await startEvenIfHeld(context).catch(ignoreStopOrLostBus);

  const diagnosed = { ...ending, ...(await diagnosing) };
  const lockspace = context.progress.isUntouched ? undefined : await abandonedLockspace(context.ports.files);
  if (lockspace === undefined) return diagnosed;
  return {
    ...diagnosed,
    reason: clauses(reason, lockspace.message),
    advice: lockspace.remedy,
    rerunCommand: undefined,
  };
}

function reportSkippedServices(context: RunContext, ending: Ending): void {
  const { config, progress, emit } = context;
  const cause = getSkipCause(context, ending);
  for (const unit of unitsOf(config)) {
    if (!progress.handled.has(unit)) emit({ type: 'service-skipped', unit, cause, detail: ending.reason });
  }
}

function getSkipCause({ dryRun }: RunContext, { outcome }: Ending): SkipCause {
  if (dryRun) return 'dry-run';
  return outcome === 'interrupted' ? 'stopped' : 'outcome';
}

function mentionObstacles({ obstacles = [], ...ending }: Ending): Ending {
  const shown = obstacles.slice(0, mostNamed);
  const reason = clauses(...shown.map(({ effect }) => effect), ending.reason);
  const advice = clauses(...shown.map(({ remedy }) => remedy), ending.advice);
  return { ...ending, reason, advice };
}

function reportResult(context: RunContext, ending: Ending, findings: readonly Finding[]): RunResult {
  const { outcome, reason, step, culprit } = ending;
  const exitCode = willRestart(context, ending) ? restartStatus : exitCodeOf(outcome, context.stop.cause);
  const advice = wayOut(findings, culprit) ?? composeAdvice(context, ending, findings);
  const held = outcome === 'held' && culprit !== undefined ? { heldBy: culprit } : {};
  context.emit({ type: 'run-ended', outcome, exitCode, reason, advice, ...held, ...(step && { step }) });
  return { ...ending, advice, exitCode };
}

/**
 * Returns the complete advice for the administrator, including the command to run afterwards or a note that muster
 * retries by itself.
 */
function composeAdvice(context: RunContext, ending: Ending, findings: readonly Finding[] = []): string {
  const { clusterNote, advice, rerunCommand, blockers = [] } = ending;
  const skipAdvice = toSkip(blockers, findings);
  if (willRestart(context, ending))
    return clauses(clusterNote, advice, skipAdvice, 'muster.service keeps trying by itself until it works');
  if (context.identity.trigger === 'rehearsal' && isRetriedAtBoot(ending))
    return clauses(clusterNote, advice, skipAdvice, 'a boot keeps waiting, with no limit');
  if (rerunCommand === undefined || context.dryRun) return clauses(clusterNote, advice);
  return clauses(clusterNote, advice, `then: ${rerunCommand}`);
}

/**
 * Swallows the errors for a stop request and an unreachable systemd, because they must not change an outcome that is
 * already decided. Throws all others.
 */
function ignoreStopOrLostBus(error: unknown): void {
  if (!(error instanceof Stopped) && !(error instanceof SystemdError)) throw error;
}

/**
 * Returns the run's result for an error that means SIGINT, SIGTERM, a shutdown or an unreachable systemd. Throws any
 * other error again.
 */
export async function convertErrorToEnding(context: RunContext, error: unknown): Promise<Ending> {
  if (error instanceof Stopped) {
    if (error.cause === 'SIGTERM' && !context.stop.shuttingDown) await noticeShutdown(context);
    return describeInterruption(context);
  }

  if (!(error instanceof SystemdError)) throw error;
  const advice = 'check whether D-Bus and systemd answer: systemctl is-system-running';
  // systemd may be blocked only briefly, as by a daemon-reload with a hanging generator. The outcome `late` then makes
  // systemd restart muster at boot, and the next run checks what has started.
  const outcome = error.mayPass ? 'late' : 'failed';
  return { outcome, culprit: 'systemd', lostSystemd: true, reason: error.message, advice };
}

function describeInterruption({ progress, stop }: RunContext): Ending {
  const cause = stop.shuttingDown ? 'the system is shutting down' : `interrupted by ${stop.cause ?? 'nobody'}`;
  const notStopped = [...progress.requested].filter(unit => !progress.stopped.has(unit));
  const started = notStopped.filter(unit => progress.started.has(unit));
  const starting = notStopped.filter(unit => !progress.started.has(unit));
  const stillStarting = listing(stop.shuttingDown ? 'requested but not up yet:' : 'still starting:', starting);
  const summary = clauses(
    listing('stopped:', [...progress.stopped]),
    listing('already started:', started),
    stillStarting,
  );
  const advice = stop.shuttingDown ? '' : 'start again with: muster up';
  return { outcome: 'interrupted', reason: clauses(cause, summary || 'nothing was started'), advice };
}
