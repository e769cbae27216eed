/**
 * The list calls a unit parked before its job is gone, so a stop of the cluster or of a dependency can still reach its
 * stop marker. The file `parking` names these units, because a kill or a re-exec of systemd may interrupt parking.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Ports } from '../../../system/ports.ts';
import { createCachedUnitReader } from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { readParkedUnits, resolvePerBootPath } from '../parking/parked-list.ts';
import {
  findUnitsWithStoppedMarker,
  findUpstreamStopMarkers,
  readUnitsWithStopMarker,
  stopMarkerName,
} from './stop-markers.ts';
import { restoreStopMarker, wasStopOnlyPropagated } from './stopped-units.ts';

type StopPorts = Pick<Ports, 'files' | 'systemd'>;

/** Adds these units to those of an interrupted parking, and returns them all. */
export async function addUnitsBeingParked(units: readonly string[], ports: StopPorts): Promise<string[]> {
  const all = [...new Set([...(await readUnitsBeingParked(ports)), ...units])];
  await writeUnitsBeingParked(all, ports);
  return all;
}

export async function readUnitsBeingParked(ports: StopPorts): Promise<string[]> {
  const text = await ports.files.read(await resolvePerBootPath('parking', ports)).catch(logError);
  return (text ?? '').split(/\s/).filter(isUnitName);
}

/** Call this as soon as a unit has lost its job without a stop, because each later stop is its own. */
export async function removeUnitBeingParked(unit: string, ports: StopPorts): Promise<void> {
  const others = (await readUnitsBeingParked(ports)).filter(other => other !== unit);
  await writeUnitsBeingParked(others, ports);
}

/** Undoes the stops that were not meant for these units. */
export async function settleStopsDuringParking(units: readonly string[], ports: StopPorts): Promise<void> {
  if (units.length === 0) return;
  const states = await ports.systemd.list(units);
  const markers = await ports.systemd.list(units.map(stopMarkerName));
  await undoPropagatedStops(units, ports);
  const stillQueued = units.filter(
    (_, index) => states[index]?.job !== undefined || markers[index]?.job?.type === 'stop',
  );
  await writeUnitsBeingParked(stillQueued, ports);
}

async function undoPropagatedStops(units: readonly string[], ports: StopPorts): Promise<void> {
  const { systemd } = ports;
  const stopped = await findUnitsWithStoppedMarker(units, systemd);
  if (stopped.length === 0) return;

  const readUnit = createCachedUnitReader(systemd);
  const watched = await readUnitsWithStopMarker(await readParkedUnits(ports), ports);
  const propagated: string[] = [];
  for (const unit of stopped) {
    const targets = await findUpstreamStopMarkers(unit, watched, readUnit);
    if (await wasStopOnlyPropagated(unit, targets, systemd)) propagated.push(unit);
  }
  await Promise.all(propagated.map(unit => restoreStopMarker(unit, systemd)));
}

async function writeUnitsBeingParked(units: readonly string[], ports: StopPorts): Promise<void> {
  const path = await resolvePerBootPath('parking', ports);
  if (units.length === 0) await ports.files.remove(path).catch(logError);
  else await ports.files.write(path, `${units.join('\n')}\n`).catch(logError);
}
