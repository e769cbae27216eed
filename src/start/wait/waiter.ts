/**
 * Waits for the prerequisites of corosync. The wait is a loop that asks decide-wait.ts and then sleeps until something
 * changes. All prerequisites must be met at the same moment, so a prerequisite that is lost meanwhile is waited for again.
 */
import { corosync } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import {
  configOmitsGatedDaemons,
  getClusterStackState,
  type ClusterStackState,
  type RunContext,
} from '../context/run-context.ts';
import type { OutsideStartTime } from '../events/run-event.ts';
import type { BootJobQueue } from '../gate/boot-job-queue.ts';
import { CorosyncFailurePredictor } from '../gate/parking/expected-corosync-failure.ts';
import type { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { applyReloadedConfig, findUnreloadableChanges, relaxTimeoutsAfterRestart } from '../run/apply-config.ts';
import type { RunEnding } from '../run/ending.ts';
import { findUnloadableServiceEnding } from '../services/unusable-service.ts';
import {
  listAwaitedAheadOfDaemons,
  listAwaitedBy,
  selectClusterPrerequisites,
  type ClusterPrerequisites,
} from './awaited-prerequisites.ts';
import { LinkCarrierWait } from './carrier-wait.ts';
import { DeadlineRenewal } from './deadline-renewal.ts';
import {
  hasWaitFailed,
  isStillAwaited,
  listUnmet,
  needsLongerDeadline,
  type WaitDecision,
  type WaitStatusByPrerequisite,
} from './decide-wait.ts';
import { findHoldForDisabledCluster } from './disabled-cluster.ts';
import { describeBlockedStart } from './failed-wait.ts';
import { PeerStartWatcher } from './follow-peers.ts';
import { createBlockedByJobsEnding, type JobsAheadWatcher } from './jobs-ahead.ts';
import { requirementPollMs, StoppedRequirementWait } from './requirement-wait.ts';
import { WaitReporter } from './wait-reporter.ts';
import { PrerequisiteWatchlist } from './watchlist.ts';

/** The result of the wait for everything that must come before corosync starts. */
export type WaitForPrerequisitesResult =
  /** All prerequisites are met, and no job is queued ahead of the cluster. */
  | { readonly is: 'met' }
  /** Somebody else has started corosync or pacemaker. */
  | {
      readonly is: 'started-elsewhere';
      readonly stack: Exclude<ClusterStackState, 'down'>;
      readonly when: OutsideStartTime;
    }
  /** The run ends without a start. */
  | { readonly is: 'ended'; readonly ending: RunEnding };

/** muster.yaml was reloaded, so the wait for prerequisites begins again. */
type Reloaded = { readonly is: 'reloaded' };

/**
 * Waits before corosync and before its retries, during one attempt to start the cluster. The waits of later services, in
 * service-wait.ts, continue with its checks.
 */
export class PrerequisiteWaiter {
  readonly watchlist: PrerequisiteWatchlist;
  readonly queue: BootJobQueue;
  readonly stopRequests: StopRequestWatcher;
  readonly renewal: DeadlineRenewal;
  /** The prerequisites that the run went on without: optional or skipped ones. */
  missing = new Set<string>();
  readonly #context: RunContext;
  readonly #peers: PeerStartWatcher;
  readonly #carrier: LinkCarrierWait;
  readonly #failurePredictor: CorosyncFailurePredictor;
  readonly #requirements: StoppedRequirementWait;
  /**
   * Set once the first wait for prerequisites has succeeded. A retry of corosync reuses its watcher of blocking systemd
   * jobs, and its list of the prerequisites that were not met.
   */
  #firstWait: { readonly jobsAhead: JobsAheadWatcher; readonly missing: readonly string[] } | undefined;
  /**
   * The time already spent waiting before starts of corosync. All those waits share one deadline. The pause after a
   * crash does not count.
   */
  #waitedMs: Milliseconds = 0;

  constructor(context: RunContext, queue: BootJobQueue, stopRequests: StopRequestWatcher) {
    this.#context = context;
    this.queue = queue;
    this.stopRequests = stopRequests;
    this.watchlist = new PrerequisiteWatchlist(context);
    this.renewal = new DeadlineRenewal(context);
    this.#peers = new PeerStartWatcher(context);
    this.#carrier = new LinkCarrierWait(context, this.watchlist);
    this.#failurePredictor = new CorosyncFailurePredictor(context, this.watchlist);
    this.#requirements = new StoppedRequirementWait(context, queue);
  }

  /**
   * Waits until corosync may start: all required prerequisites are met at the same moment, and no systemd job is queued
   * ahead of the cluster.
   */
  async waitBeforeCluster(jobsAhead: JobsAheadWatcher): Promise<WaitForPrerequisitesResult> {
    const { ports, adminRequests, progress } = this.#context;
    const began = Math.max(ports.clock.now(), progress.pausedUntil);
    adminRequests.acceptOnly(this.#firstWait ? ['skip'] : ['skip', 'reload']);

    try {
      for (;;) {
        this.queue.startWaiting();
        const result = await this.#waitUntilClear(jobsAhead, began);
        if (result.is !== 'reloaded') return result;
      }
    } finally {
      adminRequests.acceptOnly([]);
      this.#peers.watchIf(false);
      this.#waitedMs += ports.clock.now() - began;
    }
  }

  /**
   * Waits for the required prerequisites again before a retry of corosync. Returns the run's result if the retry must
   * not happen.
   */
  async waitBeforeRetry(): Promise<RunEnding | undefined> {
    if (this.#firstWait) {
      this.missing = new Set(this.#firstWait.missing);
      const result = await this.waitBeforeCluster(this.#firstWait.jobsAhead);
      if (result.is === 'ended') return result.ending;
      const disabled = result.is === 'met' ? await findHoldForDisabledCluster(this.#context, this.queue) : undefined;
      if (disabled) return disabled;
      await this.queue.prepareRetry();
    }
    return this.stopRequests.checkBeforeStart();
  }

  /**
   * Waits for the prerequisites, the pause after a crash, systemd's jobs ahead of the cluster, a ring's carrier, a
   * stopped requirement, and the random delay `stack.stagger`. After any change it checks all of them again.
   */
  async #waitUntilClear(
    jobsAhead: JobsAheadWatcher,
    began: Milliseconds,
  ): Promise<WaitForPrerequisitesResult | Reloaded> {
    const context = this.#context;
    const { config, ports } = context;
    const isFirst = !this.#firstWait;
    const prerequisites = selectClusterPrerequisites(config, isFirst);
    const { all, awaited } = prerequisites;
    // The random delay of `stack.stagger` applies only before the first start of corosync, and not before a retry.
    let startAt = isFirst ? undefined : 0;
    let wokenAt = ports.clock.now();
    const reporter = new WaitReporter(context.emit);

    for (;;) {
      const interruption = this.#applyAdminRequests() ?? this.#findResultFromUnits();
      if (interruption) return interruption;

      const deadlineAt = this.renewal.renewIfDue(began + config.deadline + this.renewal.renewedBy - this.#waitedMs);
      const { verdict, statuses } = this.#advanceWait(prerequisites, jobsAhead, deadlineAt, reporter);
      if (hasWaitFailed(verdict))
        return { is: 'ended', ending: describeBlockedStart(context, this.watchlist, { verdict, statuses }) };
      const wakeAt = this.#getWakeTime(verdict);
      if (wakeAt !== undefined) {
        this.queue.isBlockedByJobs = false;
        wokenAt = await this.#sleep(wakeAt);
        continue;
      }

      const jobs = jobsAhead.listBlockingJobs();
      this.queue.isBlockedByJobs = jobs.length > 0;
      reporter.reportJobs(jobs);
      if (jobs.length > 0) {
        const isDeadline = ports.clock.now() >= deadlineAt;
        if (await jobsAhead.giveUp(isDeadline, statuses)) continue;
        if (isDeadline) return { is: 'ended', ending: await createBlockedByJobsEnding(context, jobs) };
        wokenAt = await jobsAhead.recheckDuring(this.#sleep(Math.min(deadlineAt, jobsAhead.getGiveUpTime())));
        continue;
      }

      if (await this.#sleepIfDelayed(deadlineAt)) {
        wokenAt = ports.clock.now();
        continue;
      }

      startAt ??= ports.clock.now() + beginStagger(context);
      if (ports.clock.now() < startAt) {
        wokenAt = await this.#sleep(startAt);
        continue;
      }

      // A repeated check or a new request may change the decision.
      const hasRechecked = await this.watchlist.refresh(wokenAt, awaited, listAwaitedAheadOfDaemons(context));
      if (hasRechecked || context.adminRequests.queue.length > 0) continue;

      this.#finishWait(jobsAhead, all, statuses, deadlineAt);
      return { is: 'met' };
    }
  }

  /** Sleeps for a while if a ring's carrier or a stopped requirement may still come. Returns false if it has not slept. */
  async #sleepIfDelayed(deadlineAt: Milliseconds): Promise<boolean> {
    const carrierDelay = this.#carrier.delay(deadlineAt);
    if (carrierDelay) {
      await carrierDelay;
      return true;
    }
    if (!(await this.#requirements.isWorthWaiting())) return false;
    await this.#sleep(this.#context.ports.clock.now() + requirementPollMs);
    return true;
  }

  /** Returns a result if somebody has started, masked or stopped the cluster's units, so that waiting is pointless. */
  #findResultFromUnits(): WaitForPrerequisitesResult | undefined {
    const stack = this.queue.bootWait.isRequested ? 'starting' : getClusterStackState(this.#context);
    if (stack !== 'down') return { is: 'started-elsewhere', stack, when: 'during-wait' };

    const unusable = configOmitsGatedDaemons(this.#context)
      ? undefined
      : findUnloadableServiceEnding(this.#context, this.#context.unitStates);
    const hopeless = unusable ?? this.stopRequests.hold;
    if (hopeless) return { is: 'ended', ending: hopeless };
    return undefined;
  }

  /**
   * Decides whether the prerequisites allow corosync to start. While some are unmet, it may also probe the peers'
   * corosync, start units that muster has postponed, and report the wait.
   */
  #advanceWait(
    { awaited, lastFirst, optional }: ClusterPrerequisites,
    jobsAhead: JobsAheadWatcher,
    deadlineAt: Milliseconds,
    reporter: WaitReporter,
  ): WaitDecision {
    const { verdict, statuses } = this.watchlist.decide(deadlineAt, awaited, this.#peers);
    this.#peers.watchIf(optional.some(({ name }) => isStillAwaited(statuses.get(name)?.is)));
    this.#peers.giveUpIfDue(lastFirst, statuses);
    this.renewal.isNeeded = () => needsLongerDeadline(lastFirst, statuses);
    this.#context.progress.lacksPrerequisite = lastFirst.some(({ name, required }) => {
      const { status } = this.watchlist.getObservation(name);
      return required && (status === 'unmet' || status === 'broken') && statuses.get(name)?.is !== 'skipped';
    });
    const failure = this.#failurePredictor.predict(lastFirst, statuses, jobsAhead.delaysCorosync);
    if (failure) this.noteMetPrerequisites();
    this.queue.expectedFailure = failure;
    if (verdict.is === 'waiting' && this.#firstWait) reporter.reportPrerequisites(corosync, awaited, statuses);
    return { verdict, statuses };
  }

  /** Returns the time until which a prerequisite or the pause after a crash delays the start, if either does. */
  #getWakeTime(verdict: WaitDecision['verdict']): Milliseconds | undefined {
    const { ports, progress } = this.#context;
    if (verdict.is === 'waiting') return verdict.wakeAt;
    const endOfChecks = this.watchlist.findEndOfFirstChecks(listAwaitedAheadOfDaemons(this.#context));
    const delayedUntil = Math.max(progress.pausedUntil, endOfChecks);
    return ports.clock.now() < delayedUntil ? delayedUntil : undefined;
  }

  /**
   * Ends the wait before corosync. Records the optional and skipped prerequisites that are not met, and stops reporting
   * changes of corosync's prerequisites.
   */
  #finishWait(
    jobsAhead: JobsAheadWatcher,
    all: ReadonlySet<string>,
    statuses: WaitStatusByPrerequisite,
    deadlineAt: Milliseconds,
  ): void {
    const isFirst = !this.#firstWait;
    if (isFirst) this.#context.emit({ type: 'gate-passed' });

    // A retry waits only for required prerequisites, so evaluate all of them now to report the optional ones too.
    const latest = isFirst ? statuses : this.watchlist.decide(deadlineAt, all, this.#peers).statuses;
    const missing = listUnmet(all, latest);
    this.missing = new Set(missing);
    this.#firstWait ??= { jobsAhead, missing };
    this.watchlist.mute(all);
  }

  /** A later service whose `requires` are met may start before its turn, if the unit files order it so. */
  noteMetPrerequisites(): void {
    const { config, progress } = this.#context;
    progress.metPrerequisites = this.watchlist.listMet(listAwaitedBy(this.#context, config.services));
  }

  /**
   * Call this when a service is up. Once corosync is up, it stops checking all prerequisites except those that later
   * services need.
   */
  dropUnneededWatches(service: Service): void {
    const { services } = this.#context.config;
    const later = services.slice(services.indexOf(service) + 1);
    if (!later.some(({ unit }) => unit === corosync)) this.watchlist.keepOnly(listAwaitedBy(this.#context, later));
  }

  /** Sleeps until the given time or the next change, and returns the time of waking. */
  async #sleep(until: Milliseconds): Promise<Milliseconds> {
    const { wakeup, ports, stop } = this.#context;
    await wakeup.waitForChange(ports.clock, until, stop.signal);
    return ports.clock.now();
  }

  /**
   * Carries out queued `muster skip` and reload commands. After a reload, returns a result that restarts the wait, or
   * all of muster if `services` or `stack` changed.
   */
  #applyAdminRequests(): WaitForPrerequisitesResult | Reloaded | undefined {
    const { queue } = this.#context.adminRequests;
    for (let request = queue.shift(); request; request = queue.shift()) {
      if (request.is === 'skip') this.watchlist.skip(request.name, request.by);
      if (request.is !== 'reload') continue;

      const unreloadable = findUnreloadableChanges(this.#context.config, request.config);
      if (unreloadable.length > 0 && this.#context.progress.hasRequestedNothing) {
        const reason = `${unreloadable.join(' and ')} changed, so muster begins again with the new settings`;
        return { is: 'ended', ending: { outcome: 'late', reason, advice: '' } };
      }
      applyReloadedConfig(this.#context, this.watchlist, relaxTimeoutsAfterRestart(request.config, this.#context));
      return { is: 'reloaded' };
    }
    return undefined;
  }
}

/**
 * Picks a random delay of up to `stack.stagger`. It begins once the prerequisites are met, because nodes that waited
 * for the same thing would otherwise start together.
 */
function beginStagger({ config, ports, dryRun, emit }: RunContext): Milliseconds {
  if (dryRun || config.stack.stagger === 0) return 0;
  const delay = Math.round(ports.random() * config.stack.stagger);
  emit({ type: 'stack-staggered', delay });
  return delay;
}
