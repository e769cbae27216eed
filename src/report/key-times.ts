/** What one wants to know of a run first: how long it took, and what for. */
import type { Milliseconds } from '../lib/duration.ts';
import { criticalChain, longestOf } from './critical-chain.ts';
import type { Report, ReportedPrerequisite } from './report.ts';

/** When the last of the services that work was proved to; null when the run did not end well. */
export function readyAfter({ outcome, services }: Report): Milliseconds | null {
  if (outcome !== 'ready' && outcome !== 'degraded') return null;
  const times = services.flatMap(({ readyMs }) => readyMs ?? []);
  return times.length > 0 ? Math.max(...times) : null;
}

/** Less than a tenth of a second is no wait. */
const shortest: Milliseconds = 100;

/**
 * The prerequisite that was waited for longest; of a run that ended for some of them, of these. Undefined when none kept the run
 * waiting, or systemd's jobs took longer.
 */
export function longestWait(report: Report): ReportedPrerequisite | undefined {
  const { prerequisites } = report;
  const decisive = prerequisites.filter(endedTheRun);
  const least = (decisive.length > 0 ? undefined : queueWait(report)) ?? shortest;
  const waits = (decisive.length > 0 ? decisive : prerequisites).filter(
    ({ state, waitedMs }) => state !== 'skipped' && waitedMs >= least,
  );
  return waits.reduce<ReportedPrerequisite | undefined>(
    (longest, one) => (longest && longest.waitedMs >= one.waitedMs ? longest : one),
    undefined,
  );
}

/** How long only systemd's jobs kept the run waiting. */
export function queueWait(report: Report): Milliseconds | undefined {
  return longestOf(criticalChain(report)).find(
    ({ kind, name, took }) => kind === 'queue' && name === '' && took >= shortest,
  )?.took;
}

/** What else was not met by then might still have come. */
function endedTheRun({ state, required }: ReportedPrerequisite): boolean {
  return required && (state === 'late' || state === 'broken');
}

/** Something was asked of systemd; false when all was found as it should be. */
export function startedSomething({ services }: Report): boolean {
  return services.some(({ requestedMs }) => requestedMs !== null);
}
