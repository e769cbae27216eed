/** Requests one parked unit while others stay parked. */
import type { Milliseconds } from '../../../lib/duration.ts';
import type { JobRequestResult, UnitFacts } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';
import { requestUnitStartWithout } from '../partial-start.ts';
import { findConflictsToOverrule } from '../stops/service-conflicts.ts';
import { retryAsDependency } from './manual-start.ts';
import { readParkedUnits } from './parked-list.ts';
import { findPrematureUnits } from './premature-units.ts';

/** Sends the request. The `omitted` units must not start with it. */
type ParkedRequest = (omitted: readonly string[]) => Promise<JobRequestResult>;

/** The queries come first, so that the caller can look for stops right before the request. */
export async function prepareParkedRequest(
  unit: UnitFacts,
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<ParkedRequest> {
  const { ports, stop } = context;
  const premature = await findPrematureUnits(unit, await readParkedUnits(ports), ports.systemd);
  const conflicts = await findConflictsToOverrule(unit.id, context, firstRunAt);
  return async omitted => {
    const without = [...omitted, ...premature];
    const stopping = conflicts
      .filter(({ starting }) => !without.includes(starting.id))
      .map(({ running }) => running.id);
    const result = await requestStart(unit, { without, stopping }, context);
    // The start matters more than the order of the premature units, but less than a stop.
    return omitted.length > 0 ? result : retryAsDependency(unit.id, result, ports.systemd, stop.signal);
  };
}

/** Stops the `stopping` units only if systemd accepts the start. */
async function requestStart(
  unit: UnitFacts,
  { without, stopping }: Readonly<Record<'without' | 'stopping', readonly string[]>>,
  context: RunContext,
): Promise<JobRequestResult> {
  const { ports, stop } = context;
  if (without.length === 0 && stopping.length > 0) {
    using start = await ports.systemd.prepareStart(unit.id, { watched: [], conflicts: stopping }, stop.signal);
    const job = await start.send();
    if (job) return { job };
  }
  const result = await requestUnitStartWithout(without, context, unit, stop.signal);
  const isQueued = 'job' in result && result.job.id !== 0;
  if (isQueued) for (const other of stopping) await ports.systemd.stopReplacingJobs(other);
  return result;
}
