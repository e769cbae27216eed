/**
 * A request for a daemon starts the units that it pulls in at once. Those that are ordered after a parked unit have to
 * wait until muster-unpark.service has requested that unit.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import { unparkUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import type { ParkedUnit } from './parked-list.ts';

/** Returns true if it has written a drop-in that awaits a reload. */
export async function orderUnparkingFirst(
  listed: readonly ParkedUnit[],
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
): Promise<boolean> {
  const isDaemon = (unit: string): boolean => clusterDaemonUnits.includes(unit);
  // Only a service of the file can keep a unit waiting that does not come after a daemon.
  if (!listed.some(({ unit, role }) => role === 'own' && !isDaemon(unit))) return false;
  const waiting = listed.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
  const readUnit = createCachedUnitReader(systemd);
  const pulledIn = await findReachableUnits(waiting.filter(isDaemon), readUnit, facts =>
    facts.job === undefined ? [] : listPulledInUnits(facts),
  );

  const units = await Promise.all(waiting.filter(unit => pulledIn.has(unit) && !isDaemon(unit)).map(readUnit));
  const early = units.filter(({ after }) => !after.some(isDaemon) && after.some(unit => waiting.includes(unit)));
  if (early.every(({ after }) => after.includes(unparkUnit))) return false;
  const text = `# Written by muster for this boot.\n[Unit]\nBefore=${early.map(({ name }) => name).join(' ')}\n`;
  await files.write(`/run/systemd/system/${unparkUnit}.d/70-muster.conf`, text).catch(logError);
  return true;
}
