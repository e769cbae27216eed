/**
 * Parks units: removes their start jobs, which wait for muster-gate.service, from systemd's queue, and requests them
 * again later. Jobs left queued for hours would keep cron and monitoring down, and block package scripts.
 */
import { gateUnit, musterBootTarget, musterServiceUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  hasQueuedStartJob,
  isAutoRestartPending,
  isInactive,
  isUp,
  isUpWithoutJob,
  type Systemd,
} from '../../../system/systemd/systemd.ts';
import { readJobsBehind, readJobsBehindGate } from '../job-graph.ts';
import {
  readUnitsBehindGate,
  toListEntry,
  type ConfiguredServiceUnits,
  type UnitQueuedBehindGate,
} from '../queued-units.ts';
import { parkStoppedBoundUnits } from '../stops/bound-units.ts';
import { startStopMarker, stopMarkerName } from '../stops/stop-markers.ts';
import { addUnitsBeingParked, removeUnitBeingParked, settleStopsDuringParking } from '../stops/stops-during-parking.ts';
import {
  mergeParkedLists,
  readParkedUnits,
  replaceParkedEntries,
  writeParkedListAndUnparkFlag,
  type ParkedUnit,
} from './parked-list.ts';

type ParkingPorts = Pick<Ports, 'files' | 'systemd'>;

/**
 * Removes the start jobs of these units, given in start order, from systemd's queue. muster-gate.service keeps blocking
 * the cluster. Returns the units that it has recorded to be requested later.
 */
export async function parkQueuedUnits(
  units: readonly UnitQueuedBehindGate[],
  ports: ParkingPorts,
): Promise<ParkedUnit[]> {
  if (units.length === 0) return [];
  const { systemd } = ports;
  const known = await readParkedUnits(ports);
  const states = await systemd.list(units.flatMap(({ unit }) => [unit, stopMarkerName(unit)]));
  const hasActiveMarker = (unit: string): boolean =>
    states.some(state => state.name === stopMarkerName(unit) && isUp(state));
  const hasLostJob = (unit: string): boolean => states.some(state => state.name === unit && !hasQueuedStartJob(state));
  const withMarker = async (queued: ParkedUnit): Promise<ParkedUnit> => {
    // Starting a marker again would erase a stop that has come since muster read the jobs.
    const entry = known.find(({ unit }) => unit === queued.unit);
    if (entry?.isWatched && hasLostJob(entry.unit)) return entry;
    if (entry?.isWatched && hasActiveMarker(entry.unit)) return { ...queued, isWatched: true };
    if (queued.role === 'own' && !entry?.isWatched) return { ...queued, isWatched: false };
    return { ...queued, isWatched: await startStopMarker(queued.unit, systemd) };
  };
  // Somebody may have disabled the unit since muster listed it.
  const keepEnabledFlag = (queued: ParkedUnit): ParkedUnit =>
    known.some(({ unit, wasEnabled }) => unit === queued.unit && wasEnabled) ? { ...queued, wasEnabled: true } : queued;
  const entries = units
    .filter(unit => unit.staysListed || unit.isLate || !unit.comesWithDaemon)
    .map(toListEntry)
    .map(keepEnabledFlag);
  const marked = await Promise.all(entries.map(withMarker));
  const bound = await findRunningBoundUnits(units, ports);
  const listed = [...marked, ...bound];

  // Record the units on disk before removing their jobs, so that they can still be requested if muster is killed in
  // between.
  const watched = marked.filter(({ unit, isWatched }) => isWatched && !hasLostJob(unit)).map(({ unit }) => unit);
  const beingParked = await addUnitsBeingParked(watched, ports);
  const earlier = (await readParkedUnits(ports)).filter(old => !units.some(({ unit }) => unit === old.unit));
  const stoppedBound = await parkStoppedBoundUnits(known, ports);
  await writeParkedListAndUnparkFlag(replaceParkedEntries(mergeParkedLists(listed, earlier), stoppedBound), ports);

  const unstopped = await removeStartJobs(units, ports);
  await waitForStopJobs(units, ports);
  const doubtful = beingParked.filter(unit => !unstopped.includes(unit));
  await settleStopsDuringParking(doubtful, ports);
  return listed;
}

/**
 * Works in reverse start order, because systemd runs a job as soon as the job that it waits for is gone. Returns the
 * units whose stop marker has outlasted their job.
 */
async function removeStartJobs(units: readonly UnitQueuedBehindGate[], ports: ParkingPorts): Promise<string[]> {
  const { systemd } = ports;
  const cancelLast: number[] = [];
  const unstopped: string[] = [];

  for (const { unit, jobId, isAtGate } of units.toReversed()) {
    if (!isAtGate) {
      // A stop of the cluster may just have let this job run, and parking must not stop a running unit.
      const states = await systemd.list([unit]);
      if (!states.every(isInactive)) continue;
    }
    // Both calls go out together, because a busy muster may read the first reply only after somebody's next stops.
    const [refusal, [state, marker]] = await Promise.all([
      systemd.stopAlone(unit),
      isAtGate ? [] : systemd.list([unit, stopMarkerName(unit)]),
    ]);
    if (refusal !== undefined) {
      // This unit refuses a stop, as sbd does, so cancel its job instead. Cancelling fails the jobs of units that require
      // it, so those have to be removed first.
      if (isAtGate) cancelLast.push(jobId);
      else await systemd.cancel(jobId);
    } else if (state && !hasQueuedStartJob(state) && isUpWithoutJob(marker)) {
      unstopped.push(unit);
      await removeUnitBeingParked(unit, ports);
    }
  }

  for (const jobId of cancelLast) await systemd.cancel(jobId);
  return unstopped;
}

/** Returns the running or starting units that systemd stops when these units lose their jobs. */
export async function findRunningBoundUnits(
  units: readonly UnitQueuedBehindGate[],
  { systemd }: ParkingPorts,
): Promise<ParkedUnit[]> {
  const bound = await systemd.list([...new Set(units.flatMap(({ boundBy }) => boundBy))]);
  const starting = bound.filter(unit => !isUp(unit) && (hasQueuedStartJob(unit) || isAutoRestartPending(unit)));
  const details = await Promise.all(starting.map(({ name }) => systemd.details(name)));
  // A oneshot that ends by itself must not run twice.
  const lasting = details.filter(({ service }) => service?.type !== 'oneshot' || service.remainAfterExit);
  return [...bound.filter(isUp), ...lasting].map(({ name }) => ({ unit: name, role: 'needs', isLate: false }));
}

/**
 * Waits until systemd has run the stop jobs of these units, because it may refuse to start a unit whose stop is still
 * queued. It also waits for their stop markers, which have the time of a stop only then.
 */
async function waitForStopJobs(units: readonly UnitQueuedBehindGate[], { systemd }: ParkingPorts): Promise<void> {
  const states = await systemd.list(units.flatMap(({ unit }) => [unit, stopMarkerName(unit)]));
  const stopping = states.filter(({ job, activeState }) => job?.type === 'stop' && activeState !== 'deactivating');
  for (const { name } of stopping) {
    const job = await systemd.follow(name);
    // Wait for the unit's job only if it is still the stop job. Somebody may have replaced it with a start job, which
    // would not end while muster-gate.service blocks it.
    if (stopping.some(state => state.job?.id === job.id)) await job.ended;
  }
}

/** Stops muster-gate.service, so that the jobs waiting for it can run. */
export async function openGate({ systemd }: ParkingPorts): Promise<void> {
  // Stop muster-boot.target first, because the gate parks the jobs if it ends while that target is active.
  await systemd.stopAlone(musterBootTarget);
  const refusal = await systemd.stopAlone(gateUnit);
  if (refusal === undefined) return;
  // A policy may deny the stop, and a cancelled job lets the others run too.
  const [gate] = await systemd.list([gateUnit]);
  if (gate?.job?.type === 'start') await systemd.cancel(gate.job.id);
}

/**
 * Lets the jobs behind the gate run by cancelling its job. Call `openGate` later, because the processes of a stop would
 * compete with the start of corosync.
 */
export async function cancelGateJob(gateJob: number, { systemd }: ParkingPorts): Promise<void> {
  await Promise.all([systemd.cancel(gateJob), systemd.stopAlone(musterBootTarget)]);
}

/**
 * Removes the start jobs of the cluster and of units that need it, and then stops muster-gate.service. Other waiting
 * units then start, as they would without muster. With `isBrief`, units that want the cluster wait for its next start.
 */
export async function keepClusterDown(
  services: ConfiguredServiceUnits,
  ports: ParkingPorts,
  { isBrief = false } = {},
): Promise<void> {
  const graph = await readJobsBehindGate(ports.systemd);
  if (graph.size === 0) return;
  const states = await ports.systemd.list(services.map(({ unit }) => unit));
  const servicesById = services.map((service, index) => ({ ...service, unit: states[index]?.id ?? service.unit }));
  const queued = await readUnitsBehindGate(graph, servicesById, ports.systemd);
  const roles = isBrief ? ['own', 'needs', 'wants'] : ['own', 'needs'];
  const toPark = queued.filter(({ role, comesWithDaemon }) => comesWithDaemon || roles.includes(role));
  await parkQueuedUnits(toPark, ports);
  await openGate(ports);
}

/**
 * Cancels the job of muster.service, so that the boot ends while the run continues. systemd counts a boot as finished
 * only when no job is left. With `unlessAwaited`, the job stays if a unit with After=muster.service waits for it.
 */
export async function cancelMusterStartJob({ systemd }: ParkingPorts, { unlessAwaited = false } = {}): Promise<void> {
  if ((await systemd.systemState()) === 'starting') await cancelJobOfMuster(systemd, unlessAwaited);
}

async function cancelJobOfMuster(systemd: Systemd, unlessAwaited = false): Promise<void> {
  const [muster] = await systemd.list([musterServiceUnit]);
  if (muster?.job?.type !== 'start') return;
  if (unlessAwaited && (await systemd.jobsAfter(muster.job.id)).length > 0) return;

  // `systemctl restart` merges with that job and keeps its id, so muster may cancel a restart that has just stopped it.
  // Both calls go out together, because muster then has little time left.
  const [isCancelled, [state]] = await Promise.all([systemd.cancel(muster.job.id), systemd.list([musterServiceUnit])]);
  const wasRestart = isCancelled && state?.activeState === 'deactivating' && state.job === undefined;
  if (wasRestart) await systemd.start(musterServiceUnit);
}

/** Call this for the units that muster waits for. One with After=muster.service would wait for muster in turn. */
export async function cancelMusterStartJobIfAheadOf(units: readonly string[], ports: ParkingPorts): Promise<void> {
  const graph = await readJobsBehind(musterServiceUnit, ports.systemd);
  if (units.some(unit => graph.has(unit))) await cancelJobOfMuster(ports.systemd);
}
