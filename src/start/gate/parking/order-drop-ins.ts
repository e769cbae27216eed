/** Writes down the orders of the boot that systemd would no longer apply after parking. */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import { unparkUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import { isNeverParked, type WaitingJobGraph } from '../job-graph.ts';
import type { ParkedUnit } from './parked-list.ts';

const isDaemon = (unit: string): boolean => clusterDaemonUnits.includes(unit);

interface WaitingBoot {
  readonly listed: readonly ParkedUnit[];
  readonly graph: WaitingJobGraph;
  /** True if a service waits for its `requires`. A unit after a boot target may provide those, so it must not wait. */
  readonly hasOwnWaits: boolean;
}

/** Returns true if a drop-in awaits a reload. */
export async function writeOrderDropIns(
  { listed, graph, hasOwnWaits }: WaitingBoot,
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
): Promise<boolean> {
  const readUnit = createCachedUnitReader(systemd);
  const parkable = listed.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
  const mayWaitLong = ({ unit, role, isLate }: ParkedUnit): boolean =>
    hasOwnWaits && !isDaemon(unit) && (role === 'own' || isLate);
  const sources = listed.filter(entry => entry.role !== 'beyond' && !mayWaitLong(entry));
  const orders = new Map(sources.map(({ unit }) => [unit, listParkableBehindBootTargets(unit, parkable, graph)]));
  // Only a service of the file can keep a unit waiting that does not come after a daemon.
  if (listed.some(({ unit, role }) => role === 'own' && !isDaemon(unit)))
    orders.set(unparkUnit, await findUnitsAwaitingUnpark(parkable, readUnit));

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

/** A target that the boot has reached passes no order on. Other units get none, because muster would then park them too. */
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
 * wait until muster-unpark.service has requested that unit.
 */
async function findUnitsAwaitingUnpark(parkable: readonly string[], readUnit: UnitFactsReader): Promise<string[]> {
  const pulledIn = await findReachableUnits(parkable.filter(isDaemon), readUnit, facts =>
    facts.job === undefined ? [] : listPulledInUnits(facts),
  );
  const units = await Promise.all(parkable.filter(unit => pulledIn.has(unit) && !isDaemon(unit)).map(readUnit));
  const early = units.filter(({ after }) => !after.some(isDaemon) && after.some(unit => parkable.includes(unit)));
  return early.map(({ name }) => name);
}
