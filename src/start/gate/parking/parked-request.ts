/** Requests one parked unit while others stay parked. */
import type { JobRequestResult, UnitFacts } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';
import { requestUnitStartWithout } from '../partial-start.ts';
import { findConflictsOfStart, stopConflictingUnits } from '../stops/overruled-units.ts';
import { retryAsDependency } from './manual-start.ts';
import { readParkedUnits } from './parked-list.ts';
import { findPrematureUnits } from './premature-units.ts';

/** Sends the request. The `omitted` units must not start with it. */
type ParkedRequest = (omitted: readonly string[]) => Promise<JobRequestResult>;

/** The queries come first, so that the caller can look for stops right before the request. */
export async function prepareParkedRequest(unit: UnitFacts, context: RunContext): Promise<ParkedRequest> {
  const { ports, stop } = context;
  const premature = await findPrematureUnits(unit, await readParkedUnits(ports), ports.systemd);
  const { overruled, yielding } = await findConflictsOfStart(unit.id, context);
  return async omitted => {
    const stayingDown = [...omitted, ...yielding];
    const [, result] = await Promise.all([
      stopConflictingUnits(omitted.includes(unit.id) ? [] : overruled, context),
      requestUnitStartWithout([...stayingDown, ...premature], context, unit, stop.signal),
    ]);
    // The start matters more than the order of the premature units, but less than a stop.
    return omitted.length > 0 ? result : retryAsDependency(unit.id, result, ports.systemd, stop.signal);
  };
}
