/** Says how long a boot waited, for what, and what ended the wait. */
import type { BootSoFar, BootWait } from '../../engine/event.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { prefixed } from '../text/layout.ts';
import { shortestWait } from './phase.ts';

/** A boot is told with at most this many causes, and without those that are shorter than `shortestWait`. */
const mostCauses = 3;

const lengthOf = ({ fromMs, toMs }: BootWait): Milliseconds => toMs - fromMs;

/** Returns the waits that explain the boot, in order of time. Of two waits at once, the one that ended last counts. */
export function causesOf(waits: readonly BootWait[]): BootWait[] {
  const causes: BootWait[] = [];
  let cursor = Infinity;
  for (;;) {
    const begun = waits.flatMap(one => (one.fromMs < cursor ? { ...one, toMs: Math.min(one.toMs, cursor) } : []));
    const [last] = begun.sort((one, other) => other.toMs - one.toMs || one.fromMs - other.fromMs);
    if (!last) return causes.reverse();
    causes.push(last);
    cursor = last.fromMs;
  }
}

function mainCauses({ waits }: BootSoFar, most: number): BootWait[] {
  const causes = causesOf(waits).filter(one => lengthOf(one) >= shortestWait);
  const longest = causes.toSorted((one, other) => lengthOf(other) - lengthOf(one)).slice(0, most);
  return causes.filter(one => longest.includes(one));
}

function causeWords(wait: BootWait): string {
  const words = {
    prerequisite: `for ${wait.name}`,
    held: 'for a release',
    failed: `after ${wait.name || 'the start'} had failed`,
    stopped: 'for a new start',
  };
  return `${formatDuration(lengthOf(wait))} ${words[wait.kind]}`;
}

/** Names the boot's longest wait, as in `2h 55min for san`. The text is empty if the boot did not wait. */
export function longestWaitWords(boot: BootSoFar | undefined): string {
  const [longest] = boot ? mainCauses(boot, 1) : [];
  return longest ? causeWords(longest) : '';
}

/** Returns the labelled lines that tell a boot's wait, such as `Waited` with `2h 55min for san: connection refused`. */
export function bootLines(boot: BootSoFar): Readonly<Record<'Waited' | 'Until', string>> {
  const causes = mainCauses(boot, mostCauses).map(one => causeWords(one) + prefixed(': ', one.detail));
  return { Waited: causes.join('; then '), Until: boot.endedBy };
}
