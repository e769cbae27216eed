/**
 * A request overrules a stop whose signal is still on its way, so muster repeats that stop.
 * units/muster-fallback/crossed-stops.sh does the same.
 */
import { isUp, isUpOrStarting, type Systemd } from '../../../system/systemd/systemd.ts';
import { findUnitsWithStoppedMarker } from './stop-markers.ts';

interface UnitsAtRisk {
  /** The units with a stop marker that nobody had stopped at the last check. */
  readonly unstopped: readonly string[];
  /** The daemons that were running at the last check. */
  readonly daemons?: readonly string[];
}

export async function startAndRepeatCrossedStops<Result>(
  start: () => Promise<Result>,
  { unstopped, daemons = [] }: UnitsAtRisk,
  systemd: Systemd,
): Promise<Result> {
  // The request erases the traces of a stop. So the queries go out right before it, with no reply in between.
  const [stoppedDaemons, before, result] = await Promise.all([
    findStoppedDaemons(daemons, systemd),
    findUnitsWithStoppedMarker(unstopped, systemd),
    start(),
  ]);
  // A partial start may wait for seconds before its last request, which starts no marker.
  const after = await findUnitsWithStoppedMarker(unstopped, systemd);
  const stopped = [...new Set([...before, ...after, ...stoppedDaemons])];
  if (stopped.length === 0) return result;
  const overruled = (await systemd.list(stopped)).filter(isUpOrStarting);
  for (const { name } of overruled) await systemd.stopReplacingJobs(name);
  return result;
}

/** A daemon that still has its stop job makes systemd refuse the request. */
async function findStoppedDaemons(daemons: readonly string[], systemd: Systemd): Promise<string[]> {
  if (daemons.length === 0) return [];
  const states = await systemd.list(daemons);
  const down = states.filter(state => !isUp(state));
  // pacemaker ends cleanly after a crash of corosync, and its stop would then leave the new corosync alone.
  const hasCrashed = down.some(({ activeState }) => activeState !== 'inactive');
  return hasCrashed ? [] : down.filter(({ job }) => job === undefined).map(({ name }) => name);
}
