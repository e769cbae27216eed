/** Keeps the list true for those services of muster.yaml that have a stop marker, so that only a person's stop counts. */
import type { Ports } from '../../../system/ports.ts';
import { startStopMarker } from '../stops/stop-markers.ts';
import { isUpOrStarting } from '../stops/stopped-units.ts';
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

/** The services that go down with muster's own `stop` wait for the next start of the cluster. */
export async function parkServicesStoppedBy<Result>(stop: () => Promise<Result>, ports: ListPorts): Promise<Result> {
  const { systemd } = ports;
  const services = (await readParkedUnits(ports)).filter(isWatchedService).map(({ unit }) => unit);
  if (services.length === 0) return stop();

  const running = (await systemd.list(services)).filter(isUpOrStarting).map(({ name }) => name);
  const result = await stop();
  const stopped = (await systemd.list(running)).filter(state => !isUpOrStarting(state)).map(({ name }) => name);
  for (const unit of stopped) await startStopMarker(unit, systemd);
  await updateEntries(stopped, { wasQueued: false }, ports);
  return result;
}

async function updateEntries(units: readonly string[], change: Partial<ParkedUnit>, ports: ListPorts): Promise<void> {
  const listed = await readParkedUnits(ports);
  const entries = listed.filter(entry => isWatchedService(entry) && units.includes(entry.unit));
  const changed = entries.map(entry => ({ ...entry, ...change }));
  if (changed.length > 0) await writeParkedList(replaceParkedEntries(listed, changed), ports);
}
