import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { mostNamed } from '../lib/join-names.ts';
import { timedOut, within } from '../lib/race.ts';
import { shortList } from '../lib/short-list.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Judgement } from './judge.ts';
import type { Watchlist } from './watchlist.ts';

/** How a wait ends that a broken or late prerequisite decided. */
export function unmetEnding(
  { is, names }: { is: 'broken' | 'late'; names: readonly string[] },
  standpoints: Judgement['standpoints'],
  watchlist: Watchlist,
  deadline: Milliseconds,
): Ending {
  const [first = ''] = names;
  const { reason, hint, why } = watchlist.observationOf(first);
  const shown = names.slice(0, mostNamed);
  const more = names.length > shown.length ? `; and ${names.length - shown.length} more` : '';
  const observed = shown.map(name => `${name} (${watchlist.observationOf(name).reason})`).join('; ') + more;
  const look = `to check it now: muster check ${shown.join(' ')}`;
  const alone = names.length === 1;
  if (is === 'broken') {
    const what = alone
      ? `prerequisite ${first} is broken: ${reason}`
      : `${names.length} prerequisites are broken: ${observed}`;
    const others = alone ? '' : ` (and ${names.length - 1} more: muster report)`;
    return {
      outcome: 'broken',
      reason: what,
      advice: (hint ?? look) + others,
      culprit: first,
      why,
      again: 'muster up',
    };
  }
  const point = standpoints.get(first);
  const own = point?.is === 'late' && point.limit === 'timeout';
  const limit = own ? (alone ? 'within its timeout' : 'in time') : withinDeadline(deadline);
  const what = alone
    ? `prerequisite ${first} was not met ${limit}: ${reason}`
    : `${names.length} prerequisites were not met ${limit}: ${observed}`;
  const advice = alone && hint !== undefined ? `${hint}; ${look}` : look;
  return { outcome: 'late', reason: what, advice, culprit: first, why, again: 'muster up' };
}

export function withinDeadline(deadline: Milliseconds): string {
  return `within the deadline of ${formatDuration(deadline)}`;
}

/** The run must also end while the bus is away. */
const answerWithin: Milliseconds = 1000;

/** How a wait ends that only systemd held up. */
export async function blockedEnding(blockers: readonly string[], context: RunContext): Promise<Ending> {
  const { config, ports, stop } = context;
  const asked = Promise.all(blockers.map(job => withJobsAhead(job, context)));
  const answer = await within(asked, answerWithin, ports.clock, stop.signal);
  const jobs = answer === timedOut ? blockers : answer;
  return {
    outcome: 'late',
    reason: `all prerequisites were met, but after ${formatDuration(config.deadline)} systemd still had jobs that come before the cluster: ${jobs.join(', ')}`,
    advice: 'see what they wait for: systemctl list-jobs --before',
    again: 'muster up',
  };
}

/** A target does nothing itself, so the administrator needs the service that it waits for. */
async function withJobsAhead(job: string, { board, ports }: RunContext): Promise<string> {
  const id = board.get(job.split('/')[0] ?? '')?.job?.id;
  const ahead = id === undefined ? [] : await ports.systemd.jobsBefore(id).catch(() => []);
  return ahead.length === 0 ? job : `${job} (waits for ${shortList(ahead)})`;
}
