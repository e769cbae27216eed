/** The wall clock may be set at any time of a boot, so muster keeps monotonic times and converts them when needed. */
import type { Milliseconds } from '../lib/duration.ts';
import type { Clock } from './ports.ts';

export function monotonicToWallTime(sinceBoot: Milliseconds, clock: Pick<Clock, 'now' | 'wallTime'>): Milliseconds {
  return clock.wallTime().getTime() - (clock.now() - sinceBoot);
}
