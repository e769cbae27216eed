/**
 * Parks units: removes their start jobs, which wait for muster-gate.service, from systemd's queue, and requests them
 * again later. Jobs left queued during a long wait would block the end of the boot, `pcs cluster start` and package
 * scripts.
 */
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { jobsBehindTheGate, unitsBehindTheGate, type QueuedUnit, type Services } from './behind-the-gate.ts';
import { readParked, writeParked, type ParkedUnit } from './parked-list.ts';
import { bootUnit, gateUnit } from './units.ts';

type ParkingPorts = Pick<Ports, 'files' | 'systemd'>;

/**
 * Removes the start jobs of these units, given in start order, from systemd's queue. muster-gate.service keeps blocking
 * the cluster. Returns the units that it has recorded to be requested later.
 */
export async function park(units: readonly QueuedUnit[], ports: ParkingPorts): Promise<ParkedUnit[]> {
  if (units.length === 0) return [];
  const { systemd } = ports;
  const bound = await systemd.list([...new Set(units.flatMap(({ boundBy }) => boundBy))]);
  const listed = [
    ...units.filter(({ comesWithDaemon }) => !comesWithDaemon),
    ...bound.filter(isUp).map(({ name }): ParkedUnit => ({ unit: name, role: 'needs', isLate: false })),
  ];

  // Record the units on disk before removing their jobs, so that they can still be requested if muster is killed in
  // between.
  const earlier = (await readParked(ports)).filter(old => !listed.some(({ unit }) => unit === old.unit));
  await writeParked([...listed, ...earlier], ports);

  // Remove the jobs in reverse start order, because systemd runs a job as soon as the job that it waits for is gone.
  const cancelLast: number[] = [];

  for (const { unit, jobId, isAtGate } of units.toReversed()) {
    if ((await systemd.stopAlone(unit)) === undefined) continue;
    // This unit refuses a stop, as sbd does, so cancel its job instead. Cancelling fails the jobs of units that require
    // it, so those have to be removed first.
    if (isAtGate) cancelLast.push(jobId);
    else await systemd.cancel(jobId);
  }

  for (const jobId of cancelLast) await systemd.cancel(jobId);
  await stopsEnded(units, ports);
  return listed;
}

/**
 * Waits until systemd has run the stop jobs of these units, because it may refuse to start a unit whose stop is still
 * queued. Even stopping an inactive unit queues a job.
 */
async function stopsEnded(units: readonly QueuedUnit[], { systemd }: ParkingPorts): Promise<void> {
  const states = await systemd.list(units.map(({ unit }) => unit));
  const stopping = states.filter(({ job, activeState }) => job?.type === 'stop' && activeState !== 'deactivating');
  for (const { name } of stopping) {
    const job = await systemd.follow(name);
    // Wait for the unit's job only if it is still the stop job. Somebody may have replaced it with a start job, which
    // would not end while muster-gate.service blocks it.
    if (stopping.some(state => state.job?.id === job.id)) await job.ended;
  }
}

/**
 * Stops muster-gate.service, so that the jobs waiting for it can run. The request to systemd is sent before this
 * function returns its promise.
 */
export async function openGate({ systemd }: ParkingPorts): Promise<void> {
  await systemd.stopAlone(gateUnit);
}

/**
 * Removes the start jobs of the cluster and of units that need it, and then stops muster-gate.service. Other waiting
 * units then start, as they would without muster.
 */
export async function keepClusterDown(services: Services, ports: ParkingPorts): Promise<void> {
  const graph = await jobsBehindTheGate(ports.systemd);
  if (graph.size === 0) return;
  const queued = await unitsBehindTheGate(graph, services, ports.systemd);
  const ofTheCluster = ({ role, comesWithDaemon }: QueuedUnit) => comesWithDaemon || role === 'own' || role === 'needs';
  await park(queued.filter(ofTheCluster), ports);
  await openGate(ports);
}

/**
 * Asks systemd to start those postponed ("parked") units that `isDue` selects, and removes them from the saved list.
 */
export async function unpark(isDue: (parked: ParkedUnit) => boolean, ports: ParkingPorts): Promise<void> {
  const { systemd } = ports;
  const parked = await readParked(ports);
  const due = parked.filter(isDue);
  if (due.length === 0) return;

  for (const { unit, role } of due) {
    // Start a unit with Wants= on a cluster daemon without its dependencies. Otherwise it would start the cluster
    // before the prerequisites are met.
    if (role === 'wants') await systemd.startAlone(unit);
    else if (role !== 'own') await systemd.start(unit);
  }

  const left = parked.filter(one => !due.includes(one));
  await writeParked(left, ports);
}

/**
 * Cancels the job of muster.service, so that the boot ends while the run continues. systemd counts a boot as finished
 * only when no job is left. With `unlessAwaited`, the job stays if a unit with After=muster.service waits for it.
 */
export async function leaveQueue({ systemd }: ParkingPorts, { unlessAwaited = false } = {}): Promise<void> {
  if ((await systemd.systemState()) !== 'starting') return;
  const [own] = await systemd.list([bootUnit]);
  if (own?.job?.type !== 'start') return;
  if (unlessAwaited && (await systemd.jobsAfter(own.job.id)).length > 0) return;
  await systemd.cancel(own.job.id);
}
