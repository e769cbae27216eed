/**
 * Repeats the steps of run.ts if the stack fails. The "stack" is corosync, pacemaker and the services before them.
 * By default muster leaves a stack running that does not become ready. `stack.attempts` makes muster stop it and try
 * again, and `stack.onFailure: stop` also stops it after the last attempt.
 */
import { findAbandonedDlmLockspace } from '../../cluster/storage/dlm.ts';
import { corosync, getResourceManagerUnit, pacemaker, pacemakerRemote, qdevice } from '../../cluster/unit-names.ts';
import { isIndependent, listEssentialServices } from '../../config/essential-services.ts';
import { untilAborted } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { joinClauses } from '../../lib/text/phrasing.ts';
import { wasTriedInVain } from '../../prerequisites/shared/corosync/changed-unit.ts';
import { gateUnit } from '../../system/muster-units.ts';
import { explainKernelCondition, findUnmetKernelCondition } from '../../system/systemd/down-reasons.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import {
  configOmitsGatedDaemons,
  getClusterStackState,
  isBootRun,
  listConfiguredDaemons,
  listServiceUnits,
  wasRestartedBySystemd,
  type RunContext,
} from '../context/run-context.ts';
import { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { enforceRejoinGuard, stopGuardWheneverUnneeded } from '../rejoin/rejoin-guard.ts';
import { watchStopsOfServices } from '../services/later-stops.ts';
import { findUnloadableServiceEnding } from '../services/unusable-service.ts';
import { disownCorosyncWheneverDown } from '../stop/lone-corosync.ts';
import { rollBackStartedStack, type RollbackResult } from '../stop/stop-in-order.ts';
import { describeServiceExit, isBootWithRunningDaemons, isDownWithoutRestart } from '../verify/service-failure.ts';
import { hasEndedForGood } from '../verify/unit-down.ts';
import { PrerequisiteWaiter } from '../wait/waiter.ts';
import type { ActiveRun } from './begin-run.ts';
import { convertErrorToEnding } from './end-run.ts';
import { createUnitFailureEnding, type RunEnding } from './ending.ts';
import { leavesCorosyncToNextRun, prepareNextRun } from './next-run.ts';

/**
 * The cluster daemons. A retry stops and starts the services of muster.yaml up to the last of these, but not pcsd or
 * later services.
 */
const stackDaemons = [corosync, qdevice, pacemaker, pacemakerRemote];

const stoppedMeanwhile = 'not started again: somebody has stopped the cluster';

/** The steps of one attempt: wait, start and verify. */
type AttemptSteps = (waiter: PrerequisiteWaiter) => Promise<RunEnding>;

/**
 * Checks that this node may start at all, and then runs `steps` until the cluster works or `stack.attempts` is used up.
 * Never stops a cluster that was already running.
 */
export async function runStackAttempts(activeRun: ActiveRun, steps: AttemptSteps): Promise<RunEnding> {
  const { context, queue } = activeRun;
  try {
    await untilAborted(queue.rollback.finishAfterEarlierRun(), context.stop.signal);
    const preflightEnding = await untilAborted(preflight(context), context.stop.signal);
    if (preflightEnding) return preflightEnding;

    queue.startMonitoring();
    stopGuardWheneverUnneeded(context);
    disownCorosyncWheneverDown(context);
    watchStopsOfServices(context);
    const held = await untilAborted(enforceRejoinGuard(context), context.stop.signal);
    if (held) return held;

    return await keepWaitingAfterTrial(context, await retryWhileStackFails(activeRun, steps));
  } catch (error) {
    return convertErrorToEnding(context, error);
  }
}

/** A boot does not give up a corosync that it has only tried. The next run waits until the check really passes. */
async function keepWaitingAfterTrial({ progress, ports }: RunContext, ending: RunEnding): Promise<RunEnding> {
  const { outcome, culprit, reasonCode } = ending;
  if (!progress.isCorosyncOnTrial || outcome !== 'failed' || culprit !== corosync) return ending;
  if (reasonCode === 'start-cancelled') return ending;
  // The next run must see that corosync was tried, or it would repeat the trial without end.
  return wasTriedInVain(await ports.systemd.unit(corosync)) ? { ...ending, retriesAtBoot: true } : ending;
}

async function retryWhileStackFails(activeRun: ActiveRun, steps: AttemptSteps): Promise<RunEnding> {
  const { context, diagnostics, queue } = activeRun;
  const { config, stop } = context;
  const { attempts, onFailure } = config.stack;
  const units = config.services.filter(service => !isIndependent(service)).map(({ unit }) => unit);
  const stack = units.slice(0, units.findLastIndex(unit => stackDaemons.includes(unit)) + 1);
  for (let attempt = 1; ; attempt += 1) {
    using stopRequests = new StopRequestWatcher(context, queue.bootWait);
    const ending = await runAttempt(new PrerequisiteWaiter(context, queue, stopRequests), steps);
    if (leavesCorosyncToNextRun(context, ending)) return await prepareNextRun(activeRun, ending, stopRequests);
    if (stopRequests.isRestartedByOthers || !hasOwnStackFailed(context, stack, ending)) return ending;

    const objection = attempt < attempts ? await findObjectionToRetry(context, ending, stopRequests) : undefined;
    const isLast = attempt >= attempts || objection !== undefined;
    const attemptNote = describeAttempt(attempt, attempts);
    const giveUp = (note = ''): RunEnding => ({
      ...ending,
      reason: joinClauses(ending.reason, attemptNote, note, objection),
      // Another run would start the daemons that have been stopped.
      retriesAtBoot: ending.retriesAtBoot === true && isBootWithRunningDaemons(context),
    });
    if (isLast) {
      // Begin to diagnose the failure now, because muster may stop corosync and pacemaker next.
      void diagnostics.diagnose(ending);
      if (onFailure === 'leave') return giveUp();
      if (await isWaitingForPeers(context)) return giveUp('left as it is: its peers need this node for their quorum');
    }

    const willRetry = !isLast;
    const result = await queue.rollback.perform({
      stopUnits: request => rollBackStartedStack(context, stack, request, { willRetry }),
      requestStop: unit => stopRequests.requestOwnStop(unit),
      willRetry,
    });
    const isRolledBack = result.hasBegun === true;
    if (isLast || !(await mayRetryAfter(result, context))) return { ...giveUp(describeRollback(result)), isRolledBack };

    if (await stopRequests.checkForHold()) return { ...giveUp(stoppedMeanwhile), isRolledBack };
    stop.signal.throwIfAborted();
    prepareRetry(context, attempt + 1, ending.reason);
  }
}

async function runAttempt(waiter: PrerequisiteWaiter, steps: AttemptSteps): Promise<RunEnding> {
  try {
    const ending = await steps(waiter);
    return await waiter.stopRequests.holdIfCausedByStop(ending);
  } finally {
    waiter.watchlist.stopAll();
  }
}

/**
 * True if pacemaker or a service before it has failed, and this run has started every one of those services that is up.
 * Only then may muster stop them, because it never stops what somebody else started.
 */
function hasOwnStackFailed(
  context: RunContext,
  stack: readonly string[],
  { outcome, culprit = '', isDeferred }: RunEnding,
): boolean {
  const { dryRun, progress, unitStates } = context;
  if (dryRun || isDeferred || outcome !== 'failed' || !stack.includes(culprit)) return false;
  return stack.every(unit => progress.attempts.has(unit) || !isUp(unitStates.get(unit)));
}

function describeRollback({ stuck, stopped }: RollbackResult): string {
  if (stuck !== undefined) return `left as it is: ${stuck}`;
  return stopped ? 'the stack was stopped' : '';
}

function describeAttempt(attempt: number, attempts: number): string {
  return attempts === 1 ? '' : `attempt ${attempt} of ${attempts} of the stack`;
}

/** Reports that muster starts the cluster again, and clears its records of the services that need a new start. */
function prepareRetry(context: RunContext, attempt: number, reason: string): void {
  const { config, ports, unitStates, progress, emit } = context;
  emit({ type: 'stack-retry', attempt, of: config.stack.attempts, reason });
  progress.stackRetryAt = ports.clock.now();

  // Clear the records of all services, except those that this run has started and that are still up, such as pcsd.
  for (const unit of listServiceUnits(config)) {
    if (!isUp(unitStates.get(unit)) || !progress.started.has(unit)) progress.resetUnit(unit);
  }
}

/**
 * Reads the units of all services from systemd, in parallel. Returns the run's result if waiting is pointless, for
 * example because corosync is masked.
 */
async function preflight(context: RunContext): Promise<RunEnding | undefined> {
  const { config, ports, unitStates, progress } = context;
  const units = listServiceUnits(config);
  // Keep the units loaded in systemd before reading them. Otherwise systemd loads and unloads an inactive unit for each
  // query, which costs 10 ms and many D-Bus signals. It would also forget that pacemaker ended with exit status 100.
  if (!context.dryRun) ports.systemd.expectStarts(units);
  const reading = Promise.all(units.map(unit => ports.systemd.unit(unit)));
  const opening = isBootRun(context) && progress.earlierRuns.open(ports.files, wasRestartedBySystemd(context));
  const [allFacts] = await Promise.all([reading, opening, unitStates.follow([gateUnit, ...units])]);
  for (const facts of allFacts) progress.unitFacts.set(facts.name, facts);

  if (getClusterStackState(context) === 'running' || configOmitsGatedDaemons(context)) return undefined;
  const unusable =
    findUnloadableServiceEnding(context, progress.unitFacts) ?? (await findFatalExitBetweenRuns(context));
  if (unusable) return unusable;

  const needed = listEssentialServices(config);
  for (const { name, conditions } of allFacts.filter(({ name }) => needed.includes(name))) {
    // Ignore an unreadable kernel command line, because systemd still checks ConditionKernelCommandLine= when it starts
    // the unit.
    const condition = await findUnmetKernelCondition({ conditions }, ports.files).catch(logError);
    const failure = condition && explainKernelCondition(condition);
    if (failure) return { outcome: 'held', reason: `${name} ${failure.fact}`, advice: failure.remedy, culprit: name };
  }
  return undefined;
}

/** pacemaker exits with 100 in order to stay down, also while no run watches it. */
async function findFatalExitBetweenRuns(context: RunContext): Promise<RunEnding | undefined> {
  const { config, identity, ports, progress } = context;
  const unit = getResourceManagerUnit(config);
  const facts = progress.unitFacts.get(unit);
  if (!wasRestartedBySystemd(context) || facts === undefined || !isDownWithoutRestart(facts)) return undefined;
  if (facts.inactiveEnterAt <= ports.clock.now() - (identity.attempt?.triedMs ?? 0)) return undefined;
  const { detail, reasonCode } = describeServiceExit(await ports.systemd.details(unit));
  if (reasonCode !== 'ended-for-good') return undefined;
  return { ...createUnitFailureEnding(unit, `${unit} does not work, because ${detail}`), reasonCode };
}

async function mayRetryAfter({ stuck, stopped }: RollbackResult, context: RunContext): Promise<boolean> {
  // A service that does not stop is no reason to leave the daemons down.
  if (stuck !== undefined && !stopped) return false;
  // If DLM, the kernel's cluster lock manager, still has a lockspace, a new start reboots the node. Only a boot may do that.
  return isBootRun(context) || (await findAbandonedDlmLockspace(context.ports.files)) === undefined;
}

async function isWaitingForPeers({ config, probes, stop, unitStates }: RunContext): Promise<boolean> {
  const areDaemonsUp = listConfiguredDaemons(config).every(daemon => isUp(unitStates.get(daemon)));
  return areDaemonsUp && (await probes.waitsForAll(stop.signal));
}

/** Returns why restarting corosync and pacemaker is pointless, or undefined if it may help. */
async function findObjectionToRetry(
  context: RunContext,
  { hopeless }: RunEnding,
  stopRequests: StopRequestWatcher,
): Promise<string | undefined> {
  const { config, probes, stop } = context;
  if (hopeless || (await hasEndedForGood(context, getResourceManagerUnit(config))))
    return 'not started again: another attempt would not help';
  if (await stopRequests.checkForHold()) return stoppedMeanwhile;
  if (!(await probes.waitsForAll(stop.signal))) return undefined;
  return 'not started again: without quorum it only waits for its peers (wait_for_all, which two_node implies)';
}
