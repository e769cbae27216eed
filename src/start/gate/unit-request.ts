/**
 * Requests one unit other than a daemon. The request settles its conflicts, starts no parked unit out of order,
 * and restores lost orders.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { JobRequestResult, UnitFacts } from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';
import { restoreLostOrders } from './lost-orders.ts';
import { requestUnitStartWithout } from './partial-start.ts';
import { judgeServiceConflicts, stopConflictingUnits } from './stops/service-conflicts.ts';
import { retryAsDependency } from './parking/manual-start.ts';
import { readParkedUnits } from './parking/parked-list.ts';
import { findPrematureUnits } from './parking/premature-units.ts';
import { findUnitsLeftToPacemaker } from './parking/probed-resources.ts';

interface UnitRequest extends Disposable {
  /** True if a conflicting unit would keep running unless the request has all dependencies. */
  readonly needsWholeRequest: boolean;
  /** True if a dependency conflicts with a running unit. Even a start that systemd skips would stop that unit. */
  readonly hasConflictingDependency: boolean;
  /** The units of resources that the request leaves out. */
  readonly leftToPacemaker: string[];
  /** The `omitted` units must not start with the unit. */
  send(omitted: readonly string[]): Promise<JobRequestResult>;
}

/** All queries come first, so that the caller can look for stops right before the request. */
export async function prepareUnitRequest(
  unit: UnitFacts,
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<UnitRequest> {
  const { ports, stop } = context;
  const { systemd } = ports;
  const leftToPacemaker = await findUnitsLeftToPacemaker(unit, context);
  const premature = await findPrematureUnits(unit, await readParkedUnits(ports), systemd);
  const { overruled, leftToSystemd, unstoppable, displaced } = await judgeServiceConflicts(
    unit.id,
    context,
    firstRunAt,
  );
  const due = overruled.filter(({ starting }) => !premature.includes(starting.id));
  // systemd refuses a request that would replace a job.
  const certain = due.filter(({ running, isRequired }) => isRequired && running.job === undefined);
  const conflicts = certain.map(({ running }) => running.id);
  using transientUnits = new DisposableStack();
  transientUnits.use(await restoreLostOrders(unit, ports));
  const againstConflicts = transientUnits.use(
    conflicts.length > 0 ? await systemd.prepareStart(unit.id, { watched: [], conflicts }, stop.signal) : undefined,
  );
  const prepared = transientUnits.move();

  const requestWithout = async (without: readonly string[]): Promise<JobRequestResult> => {
    const isPartial = without.length > 0 && !without.includes(unit.id);
    // These stops come first, so that the start waits for them as it does in a whole request.
    const unapplied = isPartial ? [...leftToSystemd, ...certain] : [];
    const stoppedFirst = unapplied.filter(({ starting }) => !without.includes(starting.id));
    await stopConflictingUnits(stoppedFirst, systemd);
    const job = againstConflicts && without.length === 0 ? await againstConflicts.send() : undefined;
    const result = job ? { job } : await requestUnitStartWithout(without, context, unit, stop.signal);
    // The other stops come last, because a refused start must not leave both units down.
    const isQueued = 'job' in result && result.job.id !== 0;
    const stopped = job ? certain : stoppedFirst;
    const remaining = due.filter(conflict => !stopped.includes(conflict));
    if (isQueued) await stopConflictingUnits(remaining, systemd);
    return result;
  };
  return {
    leftToPacemaker,
    needsWholeRequest: unstoppable.some(({ starting }) => starting.id === unit.id),
    hasConflictingDependency: [...leftToSystemd, ...unstoppable].some(({ starting }) => starting.id !== unit.id),
    async send(omitted) {
      const unwanted = [...omitted, ...leftToPacemaker];
      const result = await requestWithout([...unwanted, ...displaced, ...premature]);
      // The start matters more than the order of the premature units, but less than a stop.
      return unwanted.length > 0 ? result : retryAsDependency(unit.id, result, systemd, stop.signal);
    },
    [Symbol.dispose]: () => prepared.dispose(),
  };
}
