import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import type { Observer } from './observer.ts';

/**
 * What all checks of one `muster status` share: the command's rights and options, its access to the machine, an abort
 * signal and a time limit.
 */
export interface Inspection {
  readonly caller: Observer;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** How long to wait for a service before it counts as hanging. */
  readonly patience: Milliseconds;
  /** True if the output has no room for the log lines of failed units. */
  readonly isBrief?: boolean;
}

/**
 * Runs one check of `muster status` under a time limit. On a timeout it aborts the check and returns undefined, so that
 * the status can report "no answer".
 */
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
    enough.abort();
  }
}
