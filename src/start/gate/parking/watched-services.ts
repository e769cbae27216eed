/** Keeps the list true for those services of muster.yaml that have a stop marker, so that only a person's stop counts. */
import type { Ports } from '../../../system/ports.ts';
import { readParkedUnits, replaceParkedEntries, writeParkedList, type ParkedUnit } from './parked-list.ts';

type ListPorts = Pick<Ports, 'files' | 'systemd'>;

const isWatchedService = ({ role, isWatched }: ParkedUnit): boolean => role === 'own' && isWatched === true;

/** Call this before a request, because a stop of the cluster can reach the service from then on. */
export function recordServiceAsQueued(unit: string, ports: ListPorts): Promise<void> {
  return updateEntries([unit], { wasQueued: true }, ports);
}

/** A changed file may have made the cluster depend on these services. */
export function ignoreStopsOfServices(units: readonly string[], ports: ListPorts): Promise<void> {
  return updateEntries(units, { isWatched: false }, ports);
}

async function updateEntries(units: readonly string[], change: Partial<ParkedUnit>, ports: ListPorts): Promise<void> {
  const listed = await readParkedUnits(ports);
  const entries = listed.filter(entry => isWatchedService(entry) && units.includes(entry.unit));
  const changed = entries.map(entry => ({ ...entry, ...change }));
  if (changed.length > 0) await writeParkedList(replaceParkedEntries(listed, changed), ports);
}
