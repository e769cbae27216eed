/** A later service's prerequisite may name a parked unit with `start: true`. A request for it would lose its order. */
import { findDeferredPrerequisites } from '../../../config/deferred-prerequisites.ts';
import type { UnitFacts } from '../../../system/systemd/systemd.ts';
import { getClusterStackState, type RunContext } from '../../context/run-context.ts';
import { findUnitsWithStoppedMarker } from '../stops/stop-markers.ts';
import { readAwaitedUnitIds } from '../unit-ids.ts';
import { mergeParkedLists, readParkedUnits, readUnitsThatWaited } from './parked-list.ts';
import { isMaskedOrNewlyDisabled } from './pending-starts.ts';
import { listUntried } from './premature-units.ts';

/** True if the cluster does not wait for the unit, and the unit will start with the cluster or in its service's turn. */
export async function startsInItsTurn(unit: UnitFacts, context: RunContext): Promise<boolean> {
  const { ports } = context;
  if (findDeferredPrerequisites(context.config).size === 0) return false;
  const beforeCorosync = await readAwaitedUnitIds(context, { beforeCorosync: true });
  if (beforeCorosync.has(unit.id) || !(await readAwaitedUnitIds(context)).has(unit.id)) return false;

  const waiting = mergeParkedLists(await readParkedUnits(ports), await readUnitsThatWaited(ports));
  const entry = waiting.find(other => other.unit === unit.id);
  if (entry === undefined || entry.role === 'beyond' || isMaskedOrNewlyDisabled(entry, unit)) return false;
  const isStillParked = getClusterStackState(context) === 'down' || (entry.isLate && !entry.wasQueued);
  if (!isStillParked || listUntried([unit]).length === 0) return false;
  return (await findUnitsWithStoppedMarker([unit.id], ports.systemd)).length === 0;
}
