/**
 * A script of the boot, such as rc.local, may wait for the job of a unit that muster parks to keep the order of its
 * file. That script would fail if the job were cancelled. So the request wins, as one does that comes after parking.
 */
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { mayBeProcessOfRoot } from '../../../system/process-stat.ts';
import { findRunningCommands, listUnitsStartedBy } from '../../../system/systemd/blocking-requests.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { isNeverParked, type WaitingJobGraph } from '../job-graph.ts';

/** Returns the units of the `graph` that a systemctl waits for, and those that their jobs wait for or need. */
export async function findRequestedUnits(
  graph: WaitingJobGraph,
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
): Promise<ReadonlySet<string>> {
  const commands = await findRunningCommands(['systemctl'], files);
  const named = await flatMapAsync(commands, async ({ pid, argv }) =>
    (await mayBeProcessOfRoot(pid, files)) ? listUnitsStartedBy(argv).filter(isUnitName) : [],
  );
  if (named.length === 0) return new Set();

  const mayBeParked = (unit: string): boolean => graph.has(unit) && !isNeverParked(unit) && !isMusterUnit(unit);
  const ids = (await systemd.list(named)).map(({ id }) => id).filter(mayBeParked);
  return findReachableUnits(ids, createCachedUnitReader(systemd), ({ after, requires, bindsTo, requisite }) =>
    [...after, ...requires, ...bindsTo, ...requisite].filter(mayBeParked),
  );
}
