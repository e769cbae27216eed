/**
 * Somebody may change `services:` while units are parked. A service starts in its turn, and any other unit starts with
 * the cluster, so the list has to follow the file.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Systemd } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { usesOtherFile, type RunContext } from '../../context/run-context.ts';
import { isStartedByMusterAtBoot } from '../queued-units.ts';
import { listServicesById } from '../unit-ids.ts';
import { readParkedUnits, replaceParkedEntries, writeParkedList, type ParkedUnit } from './parked-list.ts';

/** Returns true if it has changed the list. */
export async function adaptRolesToFile(context: RunContext): Promise<boolean> {
  if (usesOtherFile(context)) return false;
  const { ports } = context;
  const services = listServicesById(context).filter(isStartedByMusterAtBoot);
  const isService = (unit: string): boolean => services.some(service => service.unit === unit);
  const listed = await readParkedUnits(ports);
  const changed: ParkedUnit[] = [];
  for (const entry of listed.filter(({ unit, role }) => role !== 'beyond' && !clusterDaemonUnits.includes(unit))) {
    const { unit, role, wasEnabled } = entry;
    if (role !== 'own' && isService(unit)) changed.push({ ...entry, role: 'own', isLate: false });
    else if (role === 'own' && wasEnabled && !isService(unit))
      changed.push({ ...entry, role: (await pullsInDaemon(unit, ports.systemd)) ? 'needs' : 'follows' });
  }
  if (changed.length > 0) await writeParkedList(replaceParkedEntries(listed, changed), ports);
  return changed.length > 0;
}

async function pullsInDaemon(unit: string, systemd: Systemd): Promise<boolean> {
  const pulledIn = await findReachableUnits([unit], createCachedUnitReader(systemd), listPulledInUnits);
  return clusterDaemonUnits.some(daemon => pulledIn.has(daemon));
}
