/**
 * Distinguishes a request to stop the cluster from other stops that reach muster-waiting.target. An administrator may
 * stop a unit that pacemaker requires, to repair it, or a daemon that this node does not use. pacemaker's package stops
 * the daemon for the time of an upgrade.
 */
import { clusterDaemonUnits, pacemaker } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { musterWaitingTarget } from '../../../system/muster-units.ts';
import {
  hasQueuedStartJob,
  isInactive,
  isUp,
  isUpWithoutJob,
  type UnitFacts,
  type UnitState,
} from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isGateShut, type RunContext } from '../../context/run-context.ts';
import { findDeadRequirement, sameStopWindowMs } from './dead-requirement.ts';
import { isBeingUpgraded } from './package-upgrade.ts';
import { listStopSources, startStopMarkerUnlessUp, stopMarkerName } from './stop-markers.ts';

/** `systemctl stop` with several units has requested them all after this time. */
const restOfCommandMs: Milliseconds = 200;

/** Nobody stops a slice or a unit of the early boot for a repair. */
const listRepairableSources = (facts: UnitFacts): string[] =>
  listStopSources(facts).filter(unit => !/\.slice$|^(sysinit\.target|-\.mount)$/.test(unit));

interface SeenJob {
  readonly unit: string;
  readonly id: number;
  readonly at: Milliseconds;
  /** True if the unit had been down without a job, so that no stop of another unit can have reached it. */
  readonly wasIdle: boolean;
  readonly wasInactive: boolean;
  /** False if the target was down already, so that it cannot show a stop by this job. */
  readonly wasTargetUp: boolean;
}

export class StopOriginTracker {
  readonly #context: RunContext;
  readonly #signal: AbortSignal;
  /** The daemons that this node uses. */
  #daemons: readonly string[] = [];
  /** For each of those daemons, the units whose stop systemd passes on to it. */
  readonly #sourcesByDaemon = new Map<string, ReadonlySet<string>>();
  /** The latest jobs that may belong to a stop which is not judged yet. Signals omit the type of a job. */
  #jobs: SeenJob[] = [];
  #latestStop: { readonly at: Milliseconds; readonly isRequest: boolean } | undefined;
  #followsSince: Milliseconds = Infinity;

  constructor(context: RunContext, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
  }

  /** Begins to record the jobs of the units whose stop can reach the target. */
  async follow(daemons: readonly string[]): Promise<void> {
    const { unitStates, ports, progress } = this.#context;
    this.#daemons = daemons;
    const readCached = createCachedUnitReader(ports.systemd);
    const readUnit = async (unit: string) => progress.unitFacts.get(unit) ?? (await readCached(unit));
    // systemd passes a stop on only through a daemon that has a job.
    for (const daemon of isGateShut(this.#context) ? daemons : [])
      this.#sourcesByDaemon.set(daemon, await findReachableUnits([daemon], readUnit, listRepairableSources));

    const units = [...clusterDaemonUnits, ...this.#requiredUnits];
    await unitStates.follow(units);
    for (const unit of units) this.#recordJobs(unit);
    this.#followsSince = ports.clock.now();
  }

  /**
   * Gives each daemon of this node a stop marker, if an unused daemon is installed too. They show the next run whether a
   * stop during muster's restart was only meant for the unused one.
   */
  async startDaemonMarkers(): Promise<void> {
    const { unitStates, ports } = this.#context;
    const unused = clusterDaemonUnits.filter(unit => !this.#daemons.includes(unit));
    if (unused.every(unit => unitStates.get(unit)?.loadState === 'not-found')) return;
    await Promise.all(this.#daemons.map(daemon => startStopMarkerUnlessUp(daemon, ports.systemd)));
  }

  /** Decides whether the stop at this time was a person's request for a daemon that this node uses. */
  async wasStopRequested(stoppedAt: Milliseconds): Promise<boolean> {
    if (stoppedAt < this.#followsSince) return this.#wasEarlierStopRequest(stoppedAt);
    // The caller asks again after an error of systemd, and the jobs of that stop are gone by then.
    if (this.#latestStop?.at !== stoppedAt)
      this.#latestStop = { at: stoppedAt, isRequest: await this.#consumeJobsOfStop(stoppedAt) };
    return this.#latestStop.isRequest;
  }

  /** True if somebody has stopped a daemon between the verdict on this stop and the next start of the target. */
  async hasHiddenRequestFollowed(stoppedAt: Milliseconds): Promise<boolean> {
    if (this.#latestStop?.at !== stoppedAt) return false;
    const hiddenJobs = this.#jobs.filter(({ wasTargetUp }) => !wasTargetUp);
    return this.#includesRequest(hiddenJobs, await this.#keepStopJobs(hiddenJobs, stoppedAt));
  }

  /** Call this after muster's own stop, so that its jobs do not count for the next stop. */
  forgetJobs(): void {
    this.#jobs = [];
  }

  /** If the first job proves no request, this waits for the rest of the command, and then forgets its jobs. */
  async #consumeJobsOfStop(stoppedAt: Milliseconds): Promise<boolean> {
    const first = await this.#findFirstJobOfStop(stoppedAt);
    if (first === undefined || (await this.#isStopByPerson(first, stoppedAt))) return true;

    await this.#context.ports.clock.sleep(restOfCommandMs, this.#signal);
    const seen = this.#jobs;
    const further = seen.filter(({ id }) => id > first.id);
    const stops = await this.#keepStopJobs(further, stoppedAt);
    this.#jobs = this.#jobs.filter(job => !seen.includes(job));
    return this.#includesRequest(further, [first, ...stops]);
  }

  /** The stops of other units account for one job of each daemon that they reach. Any further job is a request. */
  #includesRequest(jobs: readonly SeenJob[], stops: readonly SeenJob[]): boolean {
    return this.#daemons.some(daemon => {
      const [job, ...further] = jobs.filter(({ unit }) => unit === daemon);
      if (job === undefined) return false;
      const sources = this.#sourcesByDaemon.get(daemon);
      const isPassedOn = stops.some(({ unit, id }) => id < job.id && unit !== daemon && sources?.has(unit));
      return !isPassedOn || job.wasIdle || further.length > 0;
    });
  }

  /** The job of an idle unit may be a start that systemd has skipped. */
  async #keepStopJobs(jobs: readonly SeenJob[], stoppedAt: Milliseconds): Promise<SeenJob[]> {
    const areStops = await Promise.all(jobs.map(job => this.#mayBeStopJob(job, stoppedAt)));
    return jobs.filter(({ wasIdle }, index) => !wasIdle && areStops[index]);
  }

  /** systemd numbers the job of the unit that somebody has named before the jobs that follow from it. */
  async #findFirstJobOfStop(stoppedAt: Milliseconds): Promise<SeenJob | undefined> {
    const recentJobs = this.#jobs.filter(({ at }) => at >= stoppedAt - sameStopWindowMs);
    for (const job of recentJobs.sort((first, second) => first.id - second.id)) {
      if (await this.#mayBeStopJob(job, stoppedAt)) return job;
    }
    return undefined;
  }

  /** A stop would have replaced any earlier job, and would have ended a running unit. */
  async #mayBeStopJob(job: SeenJob, stoppedAt: Milliseconds): Promise<boolean> {
    const unit = await this.#context.ports.systemd.unit(job.unit);
    // A signal before the answer may have proved the job harmless.
    if (!this.#jobs.includes(job)) return false;
    if (unit.job) return unit.job.id > job.id || unit.job.type === 'stop';
    return !isUp(unit) || unit.activeEnterAt > stoppedAt;
  }

  /** True if no stop has reached a daemon of this node since before that time. */
  async haveDaemonMarkersOutlasted(stoppedAt: Milliseconds): Promise<boolean> {
    const { systemd } = this.#context.ports;
    const markers = await Promise.all(this.#daemons.map(daemon => systemd.unit(stopMarkerName(daemon))));
    return markers.every(marker => isUp(marker) && marker.job?.type !== 'stop' && marker.activeEnterAt < stoppedAt);
  }

  get #requiredUnits(): string[] {
    const units = new Set([...this.#sourcesByDaemon.values()].flatMap(sources => [...sources]));
    return [...units].filter(unit => !clusterDaemonUnits.includes(unit));
  }

  #recordJobs(unit: string): void {
    const { unitStates, ports } = this.#context;
    let before = unitStates.get(unit);
    let changedAt = ports.clock.now();
    // A queued job shows again after a try-restart, which adds a job that does nothing.
    let latestId = before?.job?.id ?? 0;
    let latestJobAt = -Infinity;
    const onChange = (state: UnitState) => {
      const { job } = state;
      const at = ports.clock.now();
      const target = unitStates.get(musterWaitingTarget);
      if (job && job.id > latestId) {
        const recentJobs = this.#jobs.filter(old => old.at > at - 10 * sameStopWindowMs);
        const wasInactive = isInactive(before);
        // A stop first cancels the start job that it replaces. Such a job has waited, unlike an earlier stop.
        const mayReplaceJob = at <= changedAt + sameStopWindowMs && changedAt > latestJobAt + restOfCommandMs;
        const wasIdle = wasInactive && before?.job === undefined && !mayReplaceJob;
        this.#jobs = [...recentJobs, { unit, id: job.id, at, wasIdle, wasInactive, wasTargetUp: isUp(target) }];
        latestId = job.id;
        latestJobAt = at;
      }

      const harmless = findHarmlessJob(before, state, target);
      this.#jobs = this.#jobs.filter(({ id }) => id !== harmless);
      before = state;
      changedAt = at;
    };
    unitStates.onChange(unit, onChange, this.#signal);
  }

  /** Says whether a stop that began with this job is a person's stop of the cluster. */
  async #isStopByPerson({ unit, wasInactive }: SeenJob, stoppedAt: Milliseconds): Promise<boolean> {
    if (!this.#daemons.includes(unit) || (await isBeingUpgraded(unit, this.#context.ports, this.#signal))) return false;
    // The death of a unit stops only those bound units that run.
    return wasInactive || (await findDeadRequirement(this.#context, unit, stoppedAt)) === undefined;
  }

  /**
   * muster has no signals from before this run, so it reads the traces that the stop has left.
   * units/muster-fallback/stop-requests.sh reads them too.
   */
  async #wasEarlierStopRequest(stoppedAt: Milliseconds): Promise<boolean> {
    if (await this.haveDaemonMarkersOutlasted(stoppedAt)) return false;
    if (!isGateShut(this.#context)) return true;

    // A stop replaces the start job of a daemon.
    const daemons = await this.#context.ports.systemd.list(this.#daemons);
    const stopped = daemons.filter(daemon => !hasQueuedStartJob(daemon)).map(({ name }) => name);
    if (stopped.length === 0) return false;
    // Whatever has taken the job of the first daemon would keep an enabled node down too.
    if (stopped.some(daemon => daemon !== pacemaker)) return true;
    return !(await this.#hasRequirementStopped(pacemaker, stoppedAt));
  }

  async #hasRequirementStopped(daemon: string, stoppedAt: Milliseconds): Promise<boolean> {
    const units = this.#requiredUnits.filter(unit => this.#sourcesByDaemon.get(daemon)?.has(unit));
    const required = await Promise.all(units.map(unit => this.#context.ports.systemd.unit(unit)));
    return required.some(({ activeExitAt, inactiveEnterAt, inactiveExitAt, job }) => {
      const isStartedAgain = inactiveEnterAt > 0 && inactiveExitAt > Math.max(stoppedAt, inactiveEnterAt);
      const hasStopped = activeExitAt > 0 && activeExitAt >= stoppedAt - sameStopWindowMs;
      return job?.type === 'stop' || hasStopped || isStartedAgain;
    });
  }
}

/** Returns the id of a job that this change of its unit proves to be no part of a stop of the target. */
function findHarmlessJob(
  before: UnitState | undefined,
  state: UnitState,
  target: UnitState | undefined,
): number | undefined {
  const hasStarted = isInactive(before) && !isInactive(state);
  if (hasStarted) return (state.job ?? before?.job)?.id;
  // systemd announces all jobs of a stop before it runs the first.
  const hasEnded = before?.job?.id !== state.job?.id;
  return hasEnded && isUpWithoutJob(target) ? before?.job?.id : undefined;
}
