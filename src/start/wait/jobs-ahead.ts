/** Watches the jobs that systemd has queued ahead of the cluster, which delay it even if all prerequisites are met. */
import {
  corosync,
  getResourceManagerUnit,
  qdevice,
  resourceAgentsDepsTarget,
  sbdUnits,
} from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import {
  listPrerequisiteUnits,
  listUnitsToStopAfterPacemaker,
  type PrerequisiteUnit,
} from '../../config/prerequisite-units.ts';
import { createAbortScope, ignoreAbort, timedOut, withTimeout } from '../../lib/async.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { orderHolderPrefix } from '../../system/muster-units.ts';
import { isUp, type UnitFacts, type UnitState } from '../../system/systemd/systemd.ts';
import { listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import {
  emitWarning,
  isBootRun,
  isGateShut,
  listServiceUnits,
  wasRestartedBySystemd,
  type RunContext,
} from '../context/run-context.ts';
import type { BootJobQueue } from '../gate/boot-job-queue.ts';
import { cancelMusterStartJobIfAheadOf } from '../gate/parking/park-jobs.ts';
import { readParkedDaemons, readParkedUnits, readUnitsThatWaited } from '../gate/parking/parked-list.ts';
import { listUntried } from '../gate/parking/premature-units.ts';
import { omitStoppedWants } from '../gate/stops/stopped-wants.ts';
import { readAwaitedUnitIds } from '../gate/unit-ids.ts';
import type { RunEnding } from '../run/ending.ts';
import { listUnfinishedSlowServices } from '../services/slow-service.ts';
import { requestUnitStart } from '../services/start-job.ts';
import type { WaitStatusByPrerequisite } from './decide-wait.ts';
import { getOptionalJobsLimit, giveUpOptionalJobs, listJobsOfOptionalServices } from './optional-jobs.ts';
import { cancelOwnJobs } from './own-jobs.ts';

/**
 * corosync and pacemaker pull these targets in. muster starts them while it waits for prerequisites, so that they do
 * not delay the cluster afterwards.
 */
const pulledInTargets = ['network-online.target', resourceAgentsDepsTarget];

/**
 * Tracks the systemd jobs that pacemaker would have to wait for. muster starts corosync only after they end, because
 * corosync would vote without pacemaker meanwhile.
 */
export interface JobsAheadWatcher {
  /** Returns the systemd jobs that the cluster still has to wait for, such as `time-sync.target/start`. */
  listBlockingJobs(): string[];
  /** True if corosync would wait for one of those jobs without muster too. */
  readonly delaysCorosync: () => boolean;
  /** Asks systemd about those jobs every few seconds until `sleep` ends, so that no cached job keeps the node down. */
  recheckDuring<Result>(sleep: Promise<Result>): Promise<Result>;
  /**
   * Stops waiting for the jobs of skipped prerequisites, and at the deadline for those of optional ones too. A boot
   * that has timed out before also stops waiting for the jobs that delay only pacemaker. Returns true if corosync now
   * waits for fewer jobs.
   */
  giveUp(isDeadline: boolean, statuses: WaitStatusByPrerequisite): Promise<boolean>;
  /** Returns when `giveUp` stops waiting for the jobs of optional services, if that does not need the deadline. */
  getGiveUpTime(): Milliseconds;
}

/**
 * Watches the jobs of all units that pacemaker and the services before it require or are ordered after. Also starts
 * targets that they pull in, such as network-online.target.
 */
export async function watchJobsAhead(context: RunContext, queue: BootJobQueue): Promise<JobsAheadWatcher> {
  const { unitStates, config, progress, ports } = context;
  const services = listServiceUnits(config);
  const last = services.includes(getResourceManagerUnit(config)) ? getResourceManagerUnit(config) : corosync;
  const isAwaited = ({ unit, required }: Service): boolean => required || unit !== qdevice;
  const upToLast = config.services
    .slice(0, services.indexOf(last) + 1)
    .filter(isAwaited)
    .map(({ unit }) => unit);
  const facts = upToLast.flatMap(unit => progress.unitFacts.get(unit) ?? []);

  const needed = facts.flatMap(({ requires, bindsTo }) => [...requires, ...bindsTo]);
  // Include the units that sbd is ordered after, such as the iSCSI login, because pacemaker waits for sbd.
  const sbdFacts = await Promise.all(
    sbdUnits.filter(unit => needed.includes(unit)).map(unit => ports.systemd.unit(unit)),
  );
  const after = [...facts, ...sbdFacts].flatMap(unit => unit.after);
  const ahead = new Set(after.filter(unit => !services.includes(unit) && !unit.startsWith(orderHolderPrefix)));
  // Also wait for stop jobs of the services and of the units that they require. systemd would refuse to start pacemaker
  // meanwhile, and corosync would run alone.
  const mayBeStopping = new Set([...upToLast, ...needed].filter(unit => !ahead.has(unit)));

  const [heldBack] = await Promise.all([queue.readUnitsHeldBack(), unitStates.follow([...ahead, ...mayBeStopping])]);
  // Remember the targets that muster has asked systemd to start, such as network-online.target. systemd announces their
  // jobs only after it has answered, so they would briefly seem finished.
  const starting = new Set<string>();
  const isDepsTargetWaiting = ahead.has(resourceAgentsDepsTarget) && (await waitsWithDaemons(context, heldBack));
  if (isDepsTargetWaiting) {
    // The job of the target shows nothing then, but muster must be able to give up a prerequisite's unit ahead of it.
    const awaited = await readAwaitedUnitIds(context, { beforeCorosync: true });
    const earlier = await ports.systemd.order(resourceAgentsDepsTarget, 'after');
    for (const unit of earlier.filter(name => awaited.has(name))) ahead.add(unit);
    await unitStates.follow([...ahead]);
  }
  const isLeftToDaemons = (target: string): boolean => isDepsTargetWaiting && target === resourceAgentsDepsTarget;
  const targets = pulledInTargets.filter(target => ahead.has(target) && !isLeftToDaemons(target));
  await Promise.all(targets.map(target => startTarget(context, queue, target, starting)));

  const describeJob = (unit: string): string[] => {
    if (heldBack.has(unit) && isGateShut(context)) return [];
    const job = unitStates.get(unit)?.job ?? (starting.has(unit) ? { type: 'start' } : undefined);
    return job ? [`${unit}/${job.type ?? 'job'}`] : [];
  };

  const stack = [...facts, ...sbdFacts];
  let blockedAt: Milliseconds | undefined;
  let onlyOptionalSince: Milliseconds | undefined;
  const listBusy = (): string[] =>
    [...ahead].filter(unit => unitStates.get(unit)?.job !== undefined && !heldBack.has(unit));
  const getGiveUpTime = (): Milliseconds => {
    const busy = listBusy();
    const areAllOptional = busy.length > 0 && listJobsOfOptionalServices(context, busy, stack).length === busy.length;
    if (!areAllOptional) return Infinity;
    onlyOptionalSince ??= ports.clock.now();
    return onlyOptionalSince + getOptionalJobsLimit(context, busy);
  };
  return {
    getGiveUpTime,
    listBlockingJobs: () => [
      ...[...ahead].flatMap(describeJob),
      ...listUnfinishedSlowServices(context).map(unit => `${unit}/start`),
      ...[...mayBeStopping].filter(unit => isBeingStopped(unitStates.get(unit))).map(unit => `${unit}/stop`),
    ],
    delaysCorosync: () =>
      listUnitsAheadOfCorosync(context).some(unit => ahead.has(unit) && describeJob(unit).length > 0),
    recheckDuring: createJobRechecker(context, [...ahead, ...mayBeStopping], starting),
    async giveUp(isDeadline, statuses) {
      const unneeded = listBusy().filter(unit => !needed.includes(unit));
      if (await cancelOwnJobs(context, unneeded, statuses, isDeadline)) return true;

      const dispensable = await readDispensableUnits(context, isDeadline);
      // Even if a prerequisite is skipped or optional, keep waiting for its unit if a cluster service names it in
      // After=. systemd would delay that service anyway.
      for (const unit of after) dispensable.delete(unit);
      const busy = listBusy();
      blockedAt ??= ports.clock.now();
      // Nobody can give up a stop job or a slow service, and the caller would ask again at once.
      if (busy.length === 0) return false;

      const hasStarted = dispensable.size > 0 && (await startDepsTargetWithout(busy, dispensable, context));
      const isDue = isDeadline || ports.clock.now() >= getGiveUpTime();
      if (!hasStarted && !(isDue && leaveJobs(context, busy, stack, blockedAt))) return false;
      for (const unit of busy) ahead.delete(unit);
      return true;
    },
  };
}

/** Returns true if the cluster starts beside all these jobs. */
function leaveJobs(
  context: RunContext,
  busy: readonly string[],
  stack: readonly UnitFacts[],
  blockedAt: Milliseconds,
): boolean {
  const ofOptional = listJobsOfOptionalServices(context, busy, stack);
  const others = busy.filter(unit => !ofOptional.includes(unit));
  if (ofOptional.length === 0) return leaveJobsToPacemaker(context, others, blockedAt);
  if (others.length > 0 && !leaveJobsToPacemaker(context, others, blockedAt)) return false;

  giveUpOptionalJobs(context, ofOptional);
  return true;
}

/**
 * A job that delays only pacemaker may itself wait for corosync, as a script that waits for quorum does. So corosync
 * starts beside such jobs, as on an enabled node, once they have blocked a further run of the boot for long.
 */
function leaveJobsToPacemaker(context: RunContext, busy: readonly string[], blockedAt: Milliseconds): boolean {
  const { config, progress, ports } = context;
  const hasWaitedLong = wasRestartedBySystemd(context) && ports.clock.now() - blockedAt >= config.deadline / 2;
  const services = listServiceUnits(config);
  if (busy.length === 0 || !hasWaitedLong || !services.includes(corosync)) return false;
  const upToCorosync = services.slice(0, services.indexOf(corosync) + 1);
  const aheadOfCorosync = upToCorosync.flatMap(unit => progress.unitFacts.get(unit)?.after ?? []);
  if (busy.some(unit => aheadOfCorosync.includes(unit))) return false;

  const message = `pacemaker still waits for ${formatShortList(busy)}, which may need corosync, so corosync starts alone`;
  emitWarning(context, 'job-given-up', message, 'see what it waits for: systemctl list-jobs --before');
  return true;
}

/** Returns the units that systemd orders before corosync, directly or through services of the file. */
function listUnitsAheadOfCorosync({ progress }: RunContext): string[] {
  const services = [...progress.unitFacts.values()];
  const ahead = new Set([corosync]);
  for (const unit of ahead)
    for (const earlier of services.find(({ id }) => id === unit)?.after ?? []) ahead.add(earlier);
  return [...ahead];
}

/**
 * True if resource-agents-deps.target waits behind the gate or is parked, as when it comes after a service of the file.
 * It then has to start in one transaction with the daemon.
 */
async function waitsWithDaemons(context: RunContext, heldBack: Pick<ReadonlySet<string>, 'has'>): Promise<boolean> {
  const { ports, unitStates } = context;
  if (heldBack.has(resourceAgentsDepsTarget)) return true;
  if (isGateShut(context) || isUp(unitStates.get(resourceAgentsDepsTarget))) return false;
  const [parked, waited] = await Promise.all([readParkedDaemons(ports), readUnitsThatWaited(ports)]);
  return parked.length > 0 && waited.some(({ unit }) => unit === resourceAgentsDepsTarget);
}

const recheckIntervalMs: Milliseconds = 3000;

/** Implements `recheckDuring`. An answer of systemd wakes the run only if it differs from the cache. */
function createJobRechecker(
  context: RunContext,
  units: readonly string[],
  starting: Set<string>,
): JobsAheadWatcher['recheckDuring'] {
  const { unitStates, wakeup } = context;
  const { clock } = context.ports;
  // The time outlasts each sleep, because frequent changes would otherwise postpone the question for ever.
  let dueAt = clock.now() + recheckIntervalMs;

  async function recheck(): Promise<void> {
    const busy = units.filter(unit => starting.has(unit) || unitStates.get(unit)?.job);
    await unitStates.refresh(busy);
    const ended = [...starting].filter(target => !unitStates.get(target)?.job);
    for (const target of ended) starting.delete(target);
    if (ended.length > 0) wakeup.notify();
    if (isBootRun(context)) await cancelMusterStartJobIfAheadOf(busy, context.ports);
  }

  async function keepRechecking(signal: AbortSignal): Promise<never> {
    for (;;) {
      await clock.sleep(Math.max(0, dueAt - clock.now()), signal);
      dueAt = clock.now() + recheckIntervalMs;
      // A failed question must not end the run, because a signal or the next answer may still report the job's end.
      await recheck().catch(logError);
    }
  }

  return async sleep => {
    using sleeping = createAbortScope();
    keepRechecking(sleeping.signal).catch(ignoreAbort(sleeping.signal));
    return await sleep;
  };
}

async function readDispensableUnits(
  { config, progress, ports }: RunContext,
  isDeadline: boolean,
): Promise<Set<string>> {
  const named = listPrerequisiteUnits(config);
  const isSkipped = ({ prerequisite }: PrerequisiteUnit) => progress.skippedPrerequisites.has(prerequisite.name);
  const skipped = named.filter(isSkipped).map(({ unit }) => unit);
  const candidates = isDeadline ? listUnitsToStopAfterPacemaker(config) : skipped;
  if (candidates.length === 0) return new Set();

  const readIds = async (units: readonly string[]) => (await ports.systemd.list(units)).map(({ id }) => id);
  const needed = named.filter(entry => entry.prerequisite.required && !entry.alternative && !isSkipped(entry));
  const neededIds = await readIds(needed.map(({ unit }) => unit));
  return new Set((await readIds(candidates)).filter(id => !neededIds.includes(id)));
}

/**
 * Starts resource-agents-deps.target, which pacemaker waits for, without its dependencies. An administrator may have
 * ordered it after the unit of an optional or skipped prerequisite. Once the target is active, that unit no longer
 * delays pacemaker.
 */
async function startDepsTargetWithout(
  busy: readonly string[],
  dispensable: ReadonlySet<string>,
  context: RunContext,
): Promise<boolean> {
  const { ports, stop, dryRun } = context;
  const units = new Set([...busy, ...(await findUnitsAheadOfDepsTarget(context))]);
  units.delete(resourceAgentsDepsTarget);
  if (units.size === 0 || [...units].some(unit => !dispensable.has(unit))) return false;

  if (!dryRun) {
    const argv = ['systemctl', 'start', '--job-mode=ignore-dependencies', resourceAgentsDepsTarget];
    const { exitCode } = await ports.commands.run(argv, { timeout: 25_000, signal: stop.signal });
    if (exitCode !== 0) return false;
  }

  for (const unit of units) {
    const message = `the start of ${unit} did not end, so muster stopped waiting for it`;
    emitWarning(context, 'job-given-up', message, `see what it waits for: systemctl status ${shellQuote(unit)}`);
  }
  return true;
}

/** A parked target has no job, but its next one would wait for the units that have not had their start either. */
async function findUnitsAheadOfDepsTarget({ unitStates, ports }: RunContext): Promise<string[]> {
  const { systemd } = ports;
  const job = unitStates.get(resourceAgentsDepsTarget)?.job;
  if (job) return (await systemd.jobsBefore(job.id)).map(name => name.slice(0, name.lastIndexOf('/')));

  const [target, parked] = await Promise.all([systemd.unit(resourceAgentsDepsTarget), readParkedUnits(ports)]);
  const starting = [...listPulledInUnits(target), ...parked.map(({ unit }) => unit)];
  const earlier = await Promise.all(
    target.after.filter(unit => starting.includes(unit)).map(unit => systemd.unit(unit)),
  );
  return listUntried(earlier.filter(({ loadState }) => loadState === 'loaded'));
}

/**
 * True if systemd is stopping the unit. D-Bus signals omit the type of a job, so any job of a `deactivating` unit
 * counts.
 */
function isBeingStopped(state: UnitState | undefined): boolean {
  return state?.job !== undefined && (state.job.type === 'stop' || state.activeState === 'deactivating');
}

async function startTarget(
  context: RunContext,
  queue: BootJobQueue,
  target: string,
  starting: Set<string>,
): Promise<void> {
  const { unitStates, stop, dryRun, wakeup } = context;
  const state = unitStates.get(target);
  if (dryRun || isUp(state) || state?.job || state?.loadState !== 'loaded' || stop.signal.aborted) return;
  // Only the request for a daemon can leave out a unit that somebody has stopped.
  const { conflicts } = await omitStoppedWants(context, target, queue.bootWait.firstInvocationAt);
  if (conflicts.length > 0) return;

  const request = await requestUnitStart(context, target);
  if ('job' in request) {
    starting.add(target);
    const ended = () => {
      starting.delete(target);
      wakeup.notify();
    };
    request.job.ended.then(ended, ended);
  } else {
    const message = `${target}, which the cluster's units pull in, could not be started: ${request.refused.message}`;
    emitWarning(context, 'target-refused', message, `see: systemctl status ${shellQuote(target)}`);
  }
}

/** systemd gets only this long to say what its queued jobs wait for, because the run must end even if D-Bus is down. */
const queryTimeoutMs: Milliseconds = 1000;

/**
 * Returns the result of a run whose prerequisites were met, but whose deadline passed while systemd jobs were queued
 * ahead of the cluster.
 */
export async function createBlockedByJobsEnding(
  { config, unitStates, ports, stop }: RunContext,
  blockers: string[],
): Promise<RunEnding> {
  // Name what each blocking job itself waits for. The job often belongs to a systemd target, whose name does not show
  // which service hangs.
  const descriptions = blockers.map(async job => {
    const id = unitStates.get(job.split('/')[0] ?? '')?.job?.id;
    const ahead = id === undefined ? [] : await ports.systemd.jobsBefore(id).catch(logErrorAndUse([]));
    return ahead.length === 0 ? job : `${job} (waits for ${formatShortList(ahead)})`;
  });
  const answer = await withTimeout(Promise.all(descriptions), queryTimeoutMs, ports.clock, stop.signal);
  const jobs = answer === timedOut ? blockers : answer;

  const reason = `all prerequisites were met, but after ${formatDuration(config.deadline)} systemd still had jobs that come before the cluster: ${jobs.join(', ')}`;
  return {
    outcome: 'late',
    reason,
    advice: 'see what they wait for: systemctl list-jobs --before',
    rerunCommand: 'muster up',
  };
}
