/** A stop marker keeps its unit loaded, and `systemd-run --unit` refuses the name of a loaded unit. */
import { logError } from '../../../lib/debug-log.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { readParkedUnits, readUnitsThatWaited, recordUnitsThatWaited } from '../parking/parked-list.ts';
import {
  markerDropInPath,
  readUnitsWithStopMarker,
  secondStopMarkerName,
  stopMarkerName,
  writeUnitsWithStopMarker,
} from './stop-markers.ts';

type MarkerPorts = Pick<Ports, 'files' | 'systemd'>;

export const transientUnitFolder = '/run/systemd/transient';

/** Lets systemd forget the transient units that have waited. Call this when no further attempt can need them. */
export async function unwatchTransientUnits(ports: MarkerPorts): Promise<void> {
  const watched = (await readUnitsThatWaited(ports)).filter(({ isWatched }) => isWatched);
  if (watched.length === 0 || (await readParkedUnits(ports)).length > 0) return;
  const transient = (await ports.files.list(transientUnitFolder).catch(logError)) ?? [];
  const entries = watched.filter(({ unit }) => transient.includes(unit));
  if (entries.length === 0) return;

  // The records come first, or the end of a marker would count as somebody's stop.
  const units = entries.map(({ unit }) => unit);
  const others = (await readUnitsWithStopMarker([], ports)).filter(unit => !units.includes(unit));
  const unwatched = entries.map(entry => ({ ...entry, isWatched: false }));
  await writeUnitsWithStopMarker(others, ports);
  await recordUnitsThatWaited(unwatched, ports);
  for (const unit of units) await removeMarkers(unit, ports);
}

async function removeMarkers(unit: string, { files, systemd }: MarkerPorts): Promise<void> {
  await files.remove(markerDropInPath(unit)).catch(logError);
  // The end of the first marker starts the second one.
  for (const marker of [stopMarkerName(unit), secondStopMarkerName(unit)].filter(isUnitName)) {
    await systemd.stopAlone(marker);
    const job = await systemd.follow(marker);
    await job.ended;
  }
}
