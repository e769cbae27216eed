/**
 * Somebody may change `services:` while units are parked. A service starts in its turn, and any other unit starts with
 * the cluster, so the list has to follow the file.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import { isUpOrStarting, listUnitsThatStart, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { usesOtherFile, type RunContext } from '../../context/run-context.ts';
import { isStartedByMusterAtBoot } from '../queued-units.ts';
import { listServicesById } from '../unit-ids.ts';
import {
  readParkedUnits,
  replaceParkedEntries,
  writeParkedList,
  type ParkedUnit,
  type ParkedUnitRole,
} from './parked-list.ts';

/** Returns true if it has changed the list. */
export async function adaptRolesToFile(context: RunContext): Promise<boolean> {
  if (usesOtherFile(context)) return false;
  const { ports } = context;
  const services = listServicesById(context).filter(isStartedByMusterAtBoot);
  const isService = (unit: string): boolean => services.some(service => service.unit === unit);
  const listed = await readParkedUnits(ports);
  const changed: ParkedUnit[] = [];
  for (const entry of listed.filter(({ role }) => role !== 'beyond')) {
    const { unit, role } = entry;
    if (role !== 'own' && isService(unit)) changed.push({ ...entry, role: 'own', isLate: false });
    else if (role === 'own' && !isService(unit) && (await isStartedByBoot(entry, ports.systemd)))
      changed.push({ ...entry, role: await classifyRole(unit, ports.systemd) });
  }
  if (changed.length > 0) await writeParkedList(replaceParkedEntries(listed, changed), ports);
  return changed.length > 0;
}

/** A generated or static unit is never enabled, but a target of the boot may pull it in. */
async function isStartedByBoot({ unit, wasEnabled }: ParkedUnit, systemd: Systemd): Promise<boolean> {
  if (wasEnabled) return true;
  const starters = listUnitsThatStart(await systemd.unit(unit)).filter(name => !isMusterUnit(name));
  return (await systemd.list(starters)).some(isUpOrStarting);
}

async function classifyRole(unit: string, systemd: Systemd): Promise<ParkedUnitRole> {
  const readUnit = createCachedUnitReader(systemd);
  const reachesDaemon = async (listNext: (facts: UnitFacts) => readonly string[]): Promise<boolean> => {
    const reached = await findReachableUnits([unit], readUnit, listNext);
    return clusterDaemonUnits.some(daemon => reached.has(daemon));
  };
  if (await reachesDaemon(({ requires, requisite, bindsTo }) => [...requires, ...requisite, ...bindsTo]))
    return 'needs';
  return (await reachesDaemon(listPulledInUnits)) ? 'wants' : 'follows';
}
