/**
 * Detects that somebody stops the cluster during a run, because the last instruction wins. While no daemon runs, muster
 * watches muster-waiting.target, which systemd stops along with each daemon (PartOf=).
 */
import { corosync, getResourceManagerUnit, pacemaker, pacemakerRemote } from '../../../cluster/unit-names.ts';
import { createAbortScope, ignoreAbort, timedOut, untilAborted, withTimeout } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { musterServiceUnit, musterWaitingTarget, startRequestedTarget } from '../../../system/muster-units.ts';
import { retryUntilAnswered } from '../../../system/systemd/retry.ts';
import {
  isInactiveWithoutJob,
  isUp,
  isUpWithoutJob,
  SystemdError,
  type FinishedJob,
  type JobRequestResult,
  type UnitState,
} from '../../../system/systemd/systemd.ts';
import {
  configOmitsGatedDaemons,
  getClusterStackState,
  isBootRun,
  isGateShut,
  leavesClusterAlone,
  listConfiguredDaemons,
  usesOtherFile,
  type RunContext,
} from '../../context/run-context.ts';
import { createUnitFailureEnding, type RunEnding } from '../../run/ending.ts';
import { recordStopByThisInvocation } from '../../stop/stop-in-order.ts';
import type { BootWaitTracker } from '../boot-wait.ts';
import { findEnabledUnlistedDaemons } from '../cluster-enabled.ts';
import { readParkedDaemons } from '../parking/parked-list.ts';
import { findHoldByConflictingUnit } from './conflicting-unit.ts';
import { DaemonChangeTracker, isManagerRequested } from './daemon-changes.ts';
import { findDeadRequirement } from './dead-requirement.ts';
import { dismissOwnStopsUntil, dismissStopsUntil, readDismissedUntil, revokeDismissal } from './dismissed-stops.ts';
import { recordStartIfTyped } from './last-start.ts';
import { wasMusterStartedAfterStop } from './overruled-stop.ts';
import { waitForEndOfUpgrade } from './package-upgrade.ts';
import { StopOriginTracker } from './stop-sources.ts';
import { findHoldByStoppedRequirement } from './stopped-requirement.ts';

/** A busy systemd answers calls before it has sent all signals. */
const maxSignalDelayMs: Milliseconds = 1000;

const advice = 'to start it: muster up';
const heldInWait: RunEnding = {
  outcome: 'held',
  reason: 'the cluster was stopped on this node while muster waited, so muster does not start it in this boot',
  advice,
  isHeldByStop: true,
};

function describeStopOf(daemon: string): RunEnding {
  const reason = `somebody stopped ${daemon} before muster had verified the node, so muster does not start it again`;
  return { outcome: 'held', reason, advice, isHeldByStop: true };
}

/** Watches during one attempt of the stack. While it does, muster stops a daemon only through `requestOwnStop`. */
export class StopRequestWatcher implements Disposable {
  readonly #context: RunContext;
  readonly #bootWait: BootWaitTracker;
  readonly #watchScope = createAbortScope();
  readonly #sources: StopOriginTracker;
  readonly #daemonChanges: DaemonChangeTracker;
  #evaluation: Promise<void> = Promise.resolve();
  #watchedDaemons: readonly string[] = [];
  #isHeld = false;
  #hasLiftedHold = false;

  constructor(context: RunContext, bootWait: BootWaitTracker) {
    this.#context = context;
    this.#bootWait = bootWait;
    this.#sources = new StopOriginTracker(context, this.#watchScope.signal);
    this.#daemonChanges = new DaemonChangeTracker(context, this.#watchScope.signal);
  }

  [Symbol.dispose](): void {
    this.#watchScope[Symbol.dispose]();
  }

  /** The outcome `held`, once somebody has stopped the cluster that muster was about to start. */
  get hold(): RunEnding | undefined {
    return this.#isHeld ? heldInWait : undefined;
  }

  /** The daemons whose stop counts even while they are down. Only a run that waits for the boot has any. */
  get watchedDaemons(): readonly string[] {
    return this.#watchedDaemons;
  }

  /** How often a daemon has started again, other than by its own `Restart=`. */
  get newStarts(): number {
    return this.#daemonChanges.newStarts;
  }

  /** If so, the daemons are no longer muster's to stop. */
  get isRestartedByOthers(): boolean {
    return this.newStarts > 0 || this.#hasLiftedHold;
  }

  get hasDeadDaemon(): boolean {
    return this.#daemonChanges.hasDeadDaemon;
  }

  /** Like `hold`, but it first finishes evaluating a stop that has just come. */
  async checkForHold(): Promise<RunEnding | undefined> {
    const { config, ports, stop } = this.#context;
    const result = await withTimeout(this.#evaluation, config.deadline, ports.clock, stop.signal);
    if (result === timedOut) throw new SystemdError('systemd-late');
    return this.hold;
  }

  /** Call this if pacemaker has got a new start after a stop. That start ends the hold, unless another stop follows. */
  checkForHoldAfterNewStart(): Promise<RunEnding | undefined> {
    this.#evaluateInTurn(async () => {
      if (!this.#isHeld || !(await this.#acceptStartRequest())) return;
      this.#hasLiftedHold = true;
      this.#isHeld = !(await this.#dismissOverruledStop());
    });
    return this.checkForHold();
  }

  /** Like `checkForHold`, but a request for any daemon since the stop ends the hold. */
  async checkForHoldUnlessOverruled(): Promise<RunEnding | undefined> {
    if (!(await this.checkForHold())) return undefined;
    // A start that has just cancelled muster's own stop may not have reached its target yet.
    const request = await this.#context.ports.systemd.follow(startRequestedTarget);
    await untilAborted(request.ended, this.#context.stop.signal);
    return this.checkForHoldAfterNewStart();
  }

  /** Ends the hold if somebody has requested pacemaker since the stop, and returns true in that case. */
  async liftHoldIfStartedAgain(): Promise<boolean> {
    if (!(await this.checkForHold()) || !(await isManagerRequested(this.#context))) return false;
    return (await this.checkForHoldAfterNewStart()) === undefined;
  }

  /** Returns the outcome `held` if a start of a service could undo somebody's stop of the cluster. */
  async checkBeforeStart(): Promise<RunEnding | undefined> {
    const { config, progress } = this.#context;
    const stopped = await this.findStopOfRunningDaemon();
    if (stopped) return stopped;
    // The wait has just looked at the other units, and a boot with nothing to wait for must not pay for that twice.
    const hold = progress.hasRequestedNothing
      ? undefined
      : await this.#findHoldByOtherUnit(listConfiguredDaemons(config));
    return hold ?? this.#checkForHoldUnlessStartedSince();
  }

  /** Returns the run's result if a daemon that was running has stopped, or has a stop job. */
  async findStopOfRunningDaemon(): Promise<RunEnding | undefined> {
    const stopped = await untilAborted(this.#daemonChanges.find(), this.#context.stop.signal);
    return stopped === undefined ? undefined : this.#explainStopOfRunning(stopped);
  }

  /** Waits for the new start of a daemon that was running, if the upgrade of its package has stopped it. */
  async waitIfStoppedByUpgrade(): Promise<void> {
    const daemon = getResourceManagerUnit(this.#context.config);
    if (this.#daemonChanges.getTimeOfJob(daemon) !== undefined) await waitForEndOfUpgrade(this.#context);
  }

  /** Also finds a stop that systemd has accepted but not reported yet, and a conflict that has come during parking. */
  async checkForLatestStop(): Promise<RunEnding | undefined> {
    const { ports, unitStates, stop } = this.#context;
    const { unit } = await untilAborted(this.#waitForJobOfTarget(), stop.signal);
    if (!isUp(unit)) {
      using listening = createAbortScope();
      const { promise: reported, resolve } = Promise.withResolvers<UnitState>();
      unitStates.when(musterWaitingTarget, state => !isUp(state), resolve, listening.signal);
      await withTimeout(reported, maxSignalDelayMs, ports.clock, stop.signal);
      const stoppedUnits = [musterWaitingTarget, startRequestedTarget, ...this.#watchedDaemons];
      await untilAborted(unitStates.refresh(stoppedUnits), stop.signal);
    }
    const hold = await this.#findHoldByOtherUnit(await readParkedDaemons(ports));
    return hold ?? this.#checkForHoldUnlessStartedSince();
  }

  async #checkForHoldUnlessStartedSince(): Promise<RunEnding | undefined> {
    const { unitStates } = this.#context;
    const stack = getClusterStackState(this.#context);
    if (stack === 'starting' || stack === 'running' || this.#bootWait.isRequested) return undefined;
    // If the last request was one for corosync, it must not stay alone.
    if (stack === 'corosync-alone' && isUp(unitStates.get(startRequestedTarget))) return undefined;
    return this.checkForHold();
  }

  /** Begins to watch for a stop of the waiting cluster. Resolves once it has also checked for one before this run. */
  async startWatching(): Promise<void> {
    const { unitStates, progress } = this.#context;
    if (!(await isWaitOfBoot(this.#context, this.#bootWait.firstInvocationAt))) return;
    progress.hasTakenOverBoot = !isBootRun(this.#context);
    const daemons = await findDaemonsInUse(this.#context);
    if (daemons.length === 0) return;
    await unitStates.follow([musterWaitingTarget]);
    if (unitStates.get(musterWaitingTarget)?.loadState !== 'loaded') return;

    const wasUpAtFirst = isUp(unitStates.get(musterWaitingTarget));
    this.#evaluation = this.#sources.follow(daemons).catch(logError);
    this.#watchedDaemons = daemons;
    this.#watchTarget(wasUpAtFirst);
    await this.#judgeEarlierStop(wasUpAtFirst);
    await recordStartIfTyped(this.#context, this.#bootWait.firstInvocationAt);
    this.#startDaemonMarkersUnlessHeld().catch(logError);
  }

  /** Turns the failure of a daemon into `held` if somebody's stop is its cause. */
  async holdIfCausedByStop(ending: RunEnding): Promise<RunEnding> {
    const { config, unitStates, stop } = this.#context;
    const { outcome, culprit = '', reasonCode } = ending;
    if (outcome !== 'failed' || !listConfiguredDaemons(config).includes(culprit) || reasonCode === 'ended-for-good')
      return ending;

    if (this.#daemonChanges.getTimeOfJob(culprit) !== undefined && unitStates.get(culprit)?.activeState !== 'failed')
      return this.#explainStopOfRunning(culprit);
    if (reasonCode !== 'start-cancelled') return ending;

    // systemd reports the cancelled start before it runs the jobs of the stop.
    if (isUp(unitStates.get(musterWaitingTarget)))
      await untilAborted(this.#waitForJobOfTarget().catch(logError), stop.signal);
    return (await this.checkForHold()) ? describeStopOf(culprit) : ending;
  }

  /**
   * Asks systemd to stop a unit, and then starts the target again. Only the target shows somebody's stop that systemd
   * merges with muster's own.
   */
  requestOwnStop(unit: string): Promise<JobRequestResult> {
    const request = this.#sendOwnStop(unit);
    this.#evaluateInTurn(async () => {
      const answer = await request.catch(logError);
      const isRefused = answer !== undefined && 'refused' in answer;
      if (isRefused || !this.#isWatchingTarget || this.#isHeld) return;
      await this.#waitForJobOfTarget();
      this.#sources.forgetJobs();
      await this.#dismissOwnStop();
      // systemd would refuse the next stop while the target has its start job.
      await this.#waitForJobOfTarget();
    });
    return request;
  }

  get #isWatchingTarget(): boolean {
    return this.#watchedDaemons.length > 0;
  }

  /** systemd itself passes a conflict or a stop on to a daemon that runs or has a job. */
  async #findHoldByOtherUnit(daemons: readonly string[]): Promise<RunEnding | undefined> {
    const context = this.#context;
    if (!this.#isWatchingTarget) return undefined;
    const jobless = daemons.filter(daemon => {
      const state = context.unitStates.get(daemon);
      return state !== undefined && isInactiveWithoutJob(state);
    });
    return untilAborted(findHoldByOtherUnit(context, jobless, this.#bootWait.firstInvocationAt), context.stop.signal);
  }

  async #explainStopOfRunning(daemon: string): Promise<RunEnding> {
    const stoppedAt = this.#daemonChanges.getTimeOfJob(daemon) ?? this.#context.ports.clock.now();
    const dead = await findDeadRequirement(this.#context, daemon, stoppedAt);
    if (dead === undefined) return { ...describeStopOf(daemon), keepsCorosync: true };
    return createUnitFailureEnding(dead, `${dead} went down, so systemd has stopped ${daemon} too (BindsTo=)`);
  }

  async #sendOwnStop(unit: string): Promise<JobRequestResult> {
    const { config, ports, stop } = this.#context;
    // After `systemctl stop muster`, the target stops only when muster has exited. So an evaluation would never end.
    await withTimeout(this.#evaluation, config.deadline, ports.clock, stop.signal).catch(ignoreAbort(stop.signal));
    // After a kill, the note would make the next run ignore somebody's stop too.
    if (!this.#isHeld) await recordStopByThisInvocation(this.#context);
    const request = await ports.systemd.stop(unit);
    if ('job' in request) request.job.ended.then(() => this.#daemonChanges.forget(unit), logError);
    return request;
  }

  async #waitForJobOfTarget(): Promise<FinishedJob> {
    const job = await this.#context.ports.systemd.follow(musterWaitingTarget);
    return await job.ended;
  }

  async #startDaemonMarkersUnlessHeld(): Promise<void> {
    await this.#evaluation;
    if (!this.#isHeld) await this.#sources.startDaemonMarkers();
  }

  #watchTarget(wasUpAtFirst: boolean): void {
    const { unitStates } = this.#context;
    const evaluateStop = async () => {
      // `systemctl restart corosync` also stops the target for a moment.
      let { unit } = await this.#waitForJobOfTarget();
      while (unit.job) ({ unit } = await this.#waitForJobOfTarget());
      if (isUp(unit)) await this.#dismissStop();
      else await this.#holdOrDismiss();
    };

    let wasUp = wasUpAtFirst;
    const onChange = () => {
      const isUpNow = isUp(unitStates.get(musterWaitingTarget));
      if (wasUp && !isUpNow) this.#evaluateInTurn(evaluateStop);
      wasUp = isUpNow;
    };
    unitStates.onChange(musterWaitingTarget, onChange, this.#watchScope.signal);
  }

  /** A bug or a refused query stays an unhandled rejection. muster then crashes, and its next invocation judges the stop. */
  #evaluateInTurn(evaluate: () => Promise<void>): void {
    const { signal } = this.#watchScope;
    this.#evaluation = this.#evaluation.then(() => retryUntilAnswered(evaluate, signal)).catch(ignoreAbort(signal));
  }

  /** Holds the node if the latest stop of muster-waiting.target was a stop request that no start has overruled. */
  async #holdOrDismiss(): Promise<void> {
    const { ports, wakeup } = this.#context;
    // systemd forgets the time if nothing refers to the target any more, as after the removal of muster.
    const stoppedAt = (await ports.systemd.unit(musterWaitingTarget)).activeExitAt || ports.clock.now();
    const dismissedUntil = await readDismissedUntil(ports.files, { mayBeParking: isGateShut(this.#context) });
    if (stoppedAt <= dismissedUntil) return;

    const wereDaemonsSpared = await this.#sources.haveDaemonMarkersOutlasted(stoppedAt);
    const isRequest = await this.#sources.wasStopRequested(stoppedAt);
    const areDaemonsSpared = wereDaemonsSpared && (await this.#sources.haveDaemonMarkersOutlasted(stoppedAt));
    // The stop markers decide first, because the latest jobs of the daemons may be those of parking.
    if (areDaemonsSpared) {
      await this.#dismissStopOfUnusedDaemon(stoppedAt);
    } else if (isRequest || wereDaemonsSpared) {
      await this.#holdUnlessStartedSince();
    } else {
      await this.#dismissIndirectStop(stoppedAt);
    }
    wakeup.notify();
  }

  async #holdUnlessStartedSince(): Promise<void> {
    const isStartedSince = await this.#acceptStartRequest();
    if (!isStartedSince || !(await this.#dismissOverruledStop())) this.#isHeld = true;
  }

  /** Returns false if a further stop has come. Until the target is up again, only the end of the request shows that. */
  async #dismissOverruledStop(): Promise<boolean> {
    await this.#dismissStop();
    const [requested] = await this.#context.ports.systemd.list([startRequestedTarget]);
    return requested?.job ? requested.job.type !== 'stop' : isUp(requested);
  }

  /** Until the target is up again, only the stop markers record a stop of the cluster. So this reads them once more. */
  async #dismissStopOfUnusedDaemon(stoppedAt: Milliseconds): Promise<void> {
    await this.#resetTarget();
    if (await this.#sources.haveDaemonMarkersOutlasted(stoppedAt)) await this.#acceptStartRequest();
    else await this.#holdUnlessStartedSince();
  }

  /** Until the target is up again, only the job of a daemon shows a further stop. */
  async #dismissIndirectStop(stoppedAt: Milliseconds): Promise<void> {
    await this.#acceptStartRequest();
    await this.#dismissStop();
    if (await this.#sources.hasHiddenRequestFollowed(stoppedAt)) await this.#holdUnlessStartedSince();
  }

  /** Returns false if nobody has requested the cluster since its last stop. */
  async #acceptStartRequest(): Promise<boolean> {
    const [requested] = await this.#context.ports.systemd.list([startRequestedTarget]);
    if (!isUp(requested)) return false;
    await this.#bootWait.acceptRequestNow();
    return true;
  }

  async #dismissStop(): Promise<void> {
    await this.#resetTarget();
    await this.#sources.startDaemonMarkers().catch(logError);
  }

  /**
   * Starts the target again for the next stop, and records for later invocations that this one does not count. Returns
   * the time of this stop.
   */
  async #resetTarget(): Promise<Milliseconds> {
    const { files, systemd } = this.#context.ports;
    const { activeExitAt } = await systemd.unit(musterWaitingTarget);
    await dismissStopsUntil(activeExitAt, files);
    // If only the reply was lost, a repeated start would hide a stop that has come since.
    const startUnlessStoppedAgain = async (): Promise<void> => {
      const target = await systemd.unit(musterWaitingTarget);
      if (target.activeExitAt === activeExitAt) await systemd.start(musterWaitingTarget);
    };
    await retryUntilAnswered(startUnlessStoppedAgain, this.#watchScope.signal);
    return activeExitAt;
  }

  /** Judges a stop that came while muster was not running: before it began, or between two invocations. */
  async #judgeEarlierStop(wasUpAtFirst: boolean): Promise<void> {
    const { ports, progress, stopsCountAfter = 0 } = this.#context;
    const target = await ports.systemd.unit(musterWaitingTarget);
    // A typed run overrules the stops before its start.
    const countsAfter = isBootRun(this.#context) ? stopsCountAfter : this.#bootWait.firstInvocationAt;
    // An earlier attempt of this run has started the target again after each stop that does not count.
    const isJudged = !progress.hasRequestedNothing && isUp(target);
    if (isJudged || target.activeExitAt <= countsAfter) {
      if (!wasUpAtFirst) await this.#dismissOwnStop();
    } else if (await wasMusterStartedAfterStop(target, ports)) {
      await dismissStopsUntil(target.activeExitAt, ports.files);
    } else {
      // Each start of muster.service requests the target. A stop that cancels this request leaves no time of its own.
      const hasLostStartJob = !wasUpAtFirst && isBootRun(this.#context) && progress.hasRequestedNothing;
      if (hasLostStartJob) await revokeDismissal(ports.files);
      await this.#evaluation;
      await this.#holdOrDismiss();
    }
  }

  /** The target is also down after muster's own stop of corosync. */
  async #dismissOwnStop(): Promise<void> {
    const stoppedAt = await this.#resetTarget();
    await dismissOwnStopsUntil(stoppedAt, this.#context.ports.files);
  }
}

/** Returns the outcome `held` if an instruction for another unit would have stopped one of these daemons without a job. */
export async function findHoldByOtherUnit(
  context: RunContext,
  daemons: readonly string[],
  firstRunAt: Milliseconds,
): Promise<RunEnding | undefined> {
  const [conflict, stop] = await Promise.all([
    findHoldByConflictingUnit(context, daemons, firstRunAt),
    findHoldByStoppedRequirement(context, daemons, firstRunAt),
  ]);
  const hold = conflict ?? stop;
  return hold && { ...hold, isHeldByOtherUnit: true };
}

/**
 * A typed run waits for the boot if it has taken over from muster.service, which then waits for the lock. Somebody may
 * have stopped that unit since the run began.
 */
async function isWaitOfBoot(context: RunContext, beganAt: Milliseconds): Promise<boolean> {
  if (isBootRun(context)) return true;
  if (context.dryRun || leavesClusterAlone(context)) return false;
  const { systemd } = context.ports;
  const [service] = await systemd.list([musterServiceUnit]);
  if (service?.loadState !== 'loaded' || isUpWithoutJob(service)) return false;
  if (!isInactiveWithoutJob(service)) return true;
  return (await systemd.unit(musterServiceUnit)).inactiveEnterAt > beganAt;
}

/** A file of `--config` may list only one of corosync and pacemaker, but a stop of the other must count too. */
async function findDaemonsInUse(context: RunContext): Promise<string[]> {
  if (configOmitsGatedDaemons(context)) return findDaemonsStartedAtBoot(context);
  const listed = listConfiguredDaemons(context.config);
  return usesOtherFile(context) && !listed.includes(pacemakerRemote) ? [corosync, pacemaker] : listed;
}

/** Returns the daemons that systemd starts at boot. corosync needs no link of its own, because pacemaker requires it. */
async function findDaemonsStartedAtBoot({ ports }: RunContext): Promise<string[]> {
  const enabled = await findEnabledUnlistedDaemons([], ports.systemd);
  return enabled.includes(pacemaker) ? [...new Set([corosync, ...enabled])] : enabled;
}
