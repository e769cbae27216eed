/** Says how long a boot waited, for what, and what ended the wait. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { BootDelayPeriod, BootRunsSummary } from '../../start/events/run-event.ts';
import { prefixIfPresent } from '../text/layout.ts';
import { minReportedWaitMs } from './states.ts';

/** The summary of a boot names at most this many causes, and none that is shorter than `minReportedWaitMs`. */
const maxCauses = 3;

const getWaitLength = ({ fromMs, toMs }: BootDelayPeriod): Milliseconds => toMs - fromMs;

/** Returns the waits that explain the boot, in order of time. Of two waits at once, the one that ended last counts. */
export function findCriticalBootWaits(waits: readonly BootDelayPeriod[]): BootDelayPeriod[] {
  const causes: BootDelayPeriod[] = [];
  let cursor = Infinity;
  for (;;) {
    const begun = waits.flatMap(wait => (wait.fromMs < cursor ? { ...wait, toMs: Math.min(wait.toMs, cursor) } : []));
    const [last] = begun.sort((a, b) => b.toMs - a.toMs || a.fromMs - b.fromMs);
    if (!last) return causes.reverse();
    causes.push(last);
    cursor = last.fromMs;
  }
}

function findMainCauses({ waits }: BootRunsSummary, limit: number): BootDelayPeriod[] {
  const causes = findCriticalBootWaits(waits).filter(wait => getWaitLength(wait) >= minReportedWaitMs);
  const longest = causes.toSorted((a, b) => getWaitLength(b) - getWaitLength(a)).slice(0, limit);
  return causes.filter(wait => longest.includes(wait));
}

function describeCause(wait: BootDelayPeriod): string {
  const words = {
    prerequisite: `for ${wait.name}`,
    held: 'for a release',
    failed: `after ${wait.name || 'the start'} had failed`,
    stopped: 'for a new start',
  };
  return `${formatDuration(getWaitLength(wait))} ${words[wait.kind]}`;
}

/** Names the boot's longest wait, as in `2h 55min for san`. The text is empty if the boot did not wait. */
export function describeLongestBootWait(boot: BootRunsSummary | undefined): string {
  const [longest] = boot ? findMainCauses(boot, 1) : [];
  return longest ? describeCause(longest) : '';
}

/** Returns the labelled lines that describe a boot's wait, such as `Waited` with `2h 55min for san: connection refused`. */
export function describeBootWaits(boot: BootRunsSummary): Readonly<Record<'Waited' | 'Until', string>> {
  const causes = findMainCauses(boot, maxCauses).map(wait => describeCause(wait) + prefixIfPresent(': ', wait.detail));
  return { Waited: causes.join('; then '), Until: boot.endedBy };
}
