/**
 * Takes the jobs behind the gate off systemd's queue, and brings them back. Jobs that stayed there for a whole wait
 * would block the end of the boot, `pcs cluster start` and the scripts of packages.
 */
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { jobsBehindTheGate, unitsBehindTheGate, type QueuedUnit, type Services } from './behind-the-gate.ts';
import { readParked, writeParked, type ParkedUnit } from './parked-list.ts';
import { bootUnit, gateUnit } from './units.ts';

type ParkingPorts = Pick<Ports, 'files' | 'systemd'>;

/**
 * Parks these units, which are in their start order, and leaves the gate shut. Returns the units that it has put on the
 * list.
 */
export async function park(units: readonly QueuedUnit[], ports: ParkingPorts): Promise<ParkedUnit[]> {
  if (units.length === 0) return [];
  const { systemd } = ports;
  const bound = await systemd.list([...new Set(units.flatMap(({ boundBy }) => boundBy))]);
  const listed = [
    ...units.filter(({ comesWithDaemon }) => !comesWithDaemon),
    ...bound.filter(isUp).map(({ name }): ParkedUnit => ({ unit: name, role: 'needs', isLate: false })),
  ];

  // The list comes first, so that a muster that is killed in between loses no unit.
  const earlier = (await readParked(ports)).filter(old => !listed.some(({ unit }) => unit === old.unit));
  await writeParked([...listed, ...earlier], ports);

  // A job runs as soon as the one before it is gone, so the last one goes first.
  const cancelLast: number[] = [];

  for (const { unit, jobId, isAtGate } of units.toReversed()) {
    if ((await systemd.stopAlone(unit)) === undefined) continue;
    // sbd refuses a stop. A cancelled job fails those of the units that require it, so these have to be gone first.
    if (isAtGate) cancelLast.push(jobId);
    else await systemd.cancel(jobId);
  }

  for (const jobId of cancelLast) await systemd.cancel(jobId);
  await stopsEnded(units, ports);
  return listed;
}

/**
 * Waits for the stop jobs of these units. Even the stop of an inactive unit is a job. Until a busy systemd has run it,
 * it refuses a start of that unit.
 */
async function stopsEnded(units: readonly QueuedUnit[], { systemd }: ParkingPorts): Promise<void> {
  const states = await systemd.list(units.map(({ unit }) => unit));
  const stopping = states.filter(({ job, activeState }) => job?.type === 'stop' && activeState !== 'deactivating');
  for (const { name } of stopping) {
    const job = await systemd.follow(name);
    // Somebody may have requested a start meanwhile, which waits for the gate.
    if (stopping.some(state => state.job?.id === job.id)) await job.ended;
  }
}

/** Opens the gate by stopping its unit. The request is on its way to systemd when this function returns its promise. */
export async function openGate({ systemd }: ParkingPorts): Promise<void> {
  await systemd.stopAlone(gateUnit);
}

/**
 * Parks a cluster that must not start in this boot, and opens the gate. Units that can do without the cluster start, as
 * they do without muster.
 */
export async function keepClusterDown(services: Services, ports: ParkingPorts): Promise<void> {
  const graph = await jobsBehindTheGate(ports.systemd);
  if (graph.size === 0) return;
  const queued = await unitsBehindTheGate(graph, services, ports.systemd);
  const ofTheCluster = ({ role, comesWithDaemon }: QueuedUnit) => comesWithDaemon || role === 'own' || role === 'needs';
  await park(queued.filter(ofTheCluster), ports);
  await openGate(ports);
}

/** Requests the parked units that `isDue` picks, and takes them off the list. */
export async function unpark(isDue: (parked: ParkedUnit) => boolean, ports: ParkingPorts): Promise<void> {
  const { systemd } = ports;
  const parked = await readParked(ports);
  const due = parked.filter(isDue);
  if (due.length === 0) return;

  for (const { unit, role } of due) {
    // A unit that only wants a daemon must not bring up a cluster that still waits.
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
