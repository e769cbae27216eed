/** Writes down the orders of the boot that systemd would no longer apply after parking. */
import { clusterDaemonUnits, corosync, pacemaker } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import { unparkUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import { isNeverParked, jobWaitsForAnyUnit, listWaitingJobsInOrder, type WaitingJobGraph } from '../job-graph.ts';
import type { ParkedUnit } from './parked-list.ts';

const isDaemon = (unit: string): boolean => clusterDaemonUnits.includes(unit);
const isOtherService = ({ unit, role }: ParkedUnit): boolean => role === 'own' && !isDaemon(unit);

/** Returns true if a drop-in awaits a reload. */
export async function writeOrderDropIns(
  listed: readonly ParkedUnit[],
  graph: WaitingJobGraph,
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
): Promise<boolean> {
  const readUnit = createCachedUnitReader(systemd);
  const parkable = listed.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
  const orders = listOrdersThroughBootTargets(listed, parkable, graph);
  const late = listed.filter(({ isLate }) => isLate).map(({ unit }) => unit);
  const awaiting = await findUnitsAwaitingUnpark(parkable, late, readUnit);
  const pulledInEarly = await findUnitsPulledInBeforePacemaker(parkable, graph, readUnit);
  orders.set(unparkUnit, [...new Set([...awaiting, ...pulledInEarly])]);

  let hasWritten = false;
  for (const [unit, later] of orders) {
    if (later.length === 0) continue;
    const { before } = await readUnit(unit);
    if (later.every(name => before.includes(name))) continue;
    const text = `# Written by muster for this boot.\n[Unit]\nBefore=${later.join(' ')}\n`;
    await files.write(`/run/systemd/system/${unit}.d/71-muster.conf`, text).catch(logError);
    hasWritten = true;
  }
  return hasWritten;
}

/**
 * A target that the boot has reached passes no order on. This leaves out the other services of the file, because their
 * turn or their `requires` could make two units wait for each other.
 */
function listOrdersThroughBootTargets(
  listed: readonly ParkedUnit[],
  parkable: readonly string[],
  graph: WaitingJobGraph,
): Map<string, string[]> {
  const services = listed.filter(isOtherService).map(({ unit }) => unit);
  const delaysService = (unit: string): boolean =>
    services.some(service => service === unit || jobWaitsForAnyUnit(graph, service, [unit]));
  const listLater = (unit: string): string[] =>
    listParkableBehindBootTargets(unit, parkable, graph).filter(later => isDaemon(later) || !delaysService(later));
  const sources = listed.filter(entry => entry.role !== 'beyond' && !entry.isLate && !isOtherService(entry));
  return new Map(sources.map(({ unit }) => [unit, listLater(unit)]));
}

/** Other units must get no order, because muster would then park them too. */
function listParkableBehindBootTargets(unit: string, parkable: readonly string[], graph: WaitingJobGraph): string[] {
  const listNext = (name: string): string[] => (graph.get(name) ?? []).map(job => job.unit);
  const reached = new Set(listNext(unit).filter(isNeverParked));
  for (const name of reached) {
    if (parkable.includes(name)) continue;
    for (const next of listNext(name)) reached.add(next);
  }
  return parkable.filter(name => reached.has(name));
}

/**
 * A request for a daemon starts the units that it pulls in at once. Those that are ordered after a parked unit have to
 * wait until muster-unpark.service has requested that unit, or has parked the `late` ones again.
 */
async function findUnitsAwaitingUnpark(
  parkable: readonly string[],
  late: readonly string[],
  readUnit: UnitFactsReader,
): Promise<string[]> {
  const pulledIn = await findReachableUnits(parkable.filter(isDaemon), readUnit, facts =>
    facts.job === undefined ? [] : listPulledInUnits(facts),
  );
  const units = await Promise.all(parkable.filter(unit => pulledIn.has(unit) && !isDaemon(unit)).map(readUnit));
  // An order after corosync is not enough, because pcs requests pacemaker only when corosync runs.
  const early = units.filter(({ after }) => !after.some(unit => isDaemon(unit) && unit !== corosync));
  const isParkedAhead = (unit: string): boolean => parkable.includes(unit) && !isDaemon(unit);
  const afterParked = early.filter(({ after }) => after.some(isParkedAhead)).map(({ name }) => name);
  // systemd would check a Requisite= at once, and fail the request.
  const requisites = (await Promise.all([...pulledIn].map(readUnit))).flatMap(({ requisite }) => requisite);
  return [...afterParked, ...requisites.filter(isParkedAhead), ...late.filter(unit => pulledIn.has(unit))];
}

/** A request for corosync alone may pull in units that come after pacemaker. muster-unpark.service parks those again. */
async function findUnitsPulledInBeforePacemaker(
  parkable: readonly string[],
  graph: WaitingJobGraph,
  readUnit: UnitFactsReader,
): Promise<string[]> {
  const later = listWaitingJobsInOrder(graph, [pacemaker], () => false).map(({ unit }) => unit);
  const others = parkable.filter(unit => unit !== pacemaker);
  const earlier = others.filter(unit => !later.includes(unit));
  const pulledIn = await findReachableUnits(earlier, readUnit, facts =>
    listPulledInUnits(facts).filter(unit => others.includes(unit)),
  );
  return later.filter(unit => pulledIn.has(unit));
}
