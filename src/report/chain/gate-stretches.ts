import { queueWords } from '../words/stage.ts';
import type { Moment } from './span.ts';
import type { ToldEvent } from './told-events.ts';

export interface GateStretch {
  readonly since: Moment;
  readonly until: Moment;
  readonly kind: 'prepare' | 'gate' | 'queue' | 'pause' | 'stagger';
  /** Where they are not those of the kind. */
  readonly words?: string;
}

type What = Pick<GateStretch, 'kind' | 'words'>;

/** What held up the start between two moments when all prerequisites held, the latest first. */
export function gateStretches(events: readonly ToldEvent[], from: Moment, to: Moment): GateStretch[] {
  const stretches: GateStretch[] = [];
  let what: What = from.index < 0 ? prepare : lastLook;
  let since = from;
  for (const [index, event] of events.slice(0, to.index).entries()) {
    const next = whatFollows(event, from);
    if (!next) continue;
    const now: Moment = { at: event.at, index };
    if (index > from.index) {
      stretches.push({ since, until: now, ...what });
      since = now;
    }
    what = next;
  }
  return [...stretches, { since, until: to, ...what }].reverse();
}

const prepare: What = { kind: 'prepare' };
const lastLook: What = { kind: 'gate' };

function whatFollows(event: ToldEvent, allHeld: Moment): What | undefined {
  switch (event.type) {
    case 'gate-blocked':
      return event.jobs.length === 0 ? lastLook : { kind: 'queue', words: queueWords(event.jobs) };
    case 'stack-paused':
      return event.at + event.delay > allHeld.at ? { kind: 'pause' } : undefined;
    case 'stack-staggered':
      return { kind: 'stagger' };
    case 'gate-passed':
    case 'stack-retry':
      return lastLook;
    default:
      return undefined;
  }
}
