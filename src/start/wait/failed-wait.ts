/** Turns a wait for prerequisites that has failed into the result of the run. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { maxListedNames } from '../../lib/text/phrasing.ts';
import { shellLine } from '../../lib/text/shell-quote.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import type { RunEnding } from '../run/ending.ts';
import type { FailedWaitVerdict, WaitStatusByPrerequisite } from './decide-wait.ts';
import type { PrerequisiteWatchlist } from './watchlist.ts';

interface FailedWait {
  readonly verdict: FailedWaitVerdict;
  readonly statuses: WaitStatusByPrerequisite;
}

/** Like `describeUnmet`, for the wait before corosync. */
export function describeBlockedStart(
  context: RunContext,
  watchlist: PrerequisiteWatchlist,
  wait: FailedWait,
): RunEnding {
  const unmet = context.config.prerequisites.filter(({ name }) => wait.verdict.names.includes(name));
  return {
    ...describeUnmet(context, watchlist, wait),
    retriesAtBoot: true,
    blockers: unmet.map(({ name, spec }) => ({ name, kind: spec.kind })),
  };
}

/**
 * Returns the run's result if prerequisites are broken (exit status 4) or late (124). At boot, `retriesAtBoot` can
 * turn the 4 into 124.
 */
export function describeUnmet(
  context: RunContext,
  watchlist: PrerequisiteWatchlist,
  { verdict, statuses }: FailedWait,
): RunEnding {
  const { is, names } = verdict;
  const [first = ''] = names;
  const { reason, hint, reasonCode } = watchlist.getObservation(first);
  const isSingle = names.length === 1;
  const shown = names.slice(0, maxListedNames);
  const more = names.length > shown.length ? `; and ${names.length - shown.length} more` : '';
  const reasons = shown.map(name => `${name} (${watchlist.getObservation(name).reason})`).join('; ') + more;
  const describe = (singular: string, plural: string) =>
    isSingle ? `prerequisite ${first} ${singular}: ${reason}` : `${names.length} prerequisites ${plural}: ${reasons}`;

  const checkNow = `to check it now: muster check ${shellLine(shown)}`;
  const ending = { outcome: is, culprit: first, reasonCode, rerunCommand: 'muster up' };
  const others = isSingle ? '' : `; for the other ${names.length === 2 ? 'one' : 'ones'}: muster report`;
  if (is === 'broken')
    return { ...ending, reason: describe('is broken', 'are broken'), advice: (hint ?? checkNow) + others };

  const status = statuses.get(first);
  const ownLimit = isSingle ? 'within its timeout' : 'in time';
  const limit =
    status?.is === 'late' && status.limit === 'timeout' ? ownLimit : formatWithinDeadline(context.config.deadline);
  const advice = isSingle && hint !== undefined ? `${hint}; ${checkNow}` : checkNow;
  // At boot the deadline ends only this invocation, and not the wait.
  if (isBootRun(context)) return { ...ending, reason: describe('is still not met', 'are still not met'), advice };
  return { ...ending, reason: describe(`was not met ${limit}`, `were not met ${limit}`), advice };
}

export const formatWithinDeadline = (deadline: Milliseconds): string =>
  `within the deadline of ${formatDuration(deadline)}`;
