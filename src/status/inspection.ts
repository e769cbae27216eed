import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import type { Observer } from './observer.ts';

/** Everything that the steps of one inspection of the node share. */
export interface Inspection {
  readonly caller: Observer;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** How long to wait for a service before it counts as hanging. */
  readonly patience: Milliseconds;
}

/** Aborts a check that takes too long and returns undefined, because a missing answer is also a result. */
export async function inTime<Seen>(
  inspection: Inspection,
  perform: (bounded: Inspection) => Promise<Seen>,
): Promise<Seen | undefined> {
  const { ports, signal, patience } = inspection;
  const enough = new AbortController();

  try {
    const bounded = { ...inspection, signal: AbortSignal.any([signal, enough.signal]) };
    const seen = await within(perform(bounded), patience, ports.clock, signal);
    return seen === timedOut ? undefined : seen;
  } finally {
    enough.abort(new Error('the look is over'));
  }
}
