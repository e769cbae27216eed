/**
 * Defines what every kind provides, and the two ways to make one: by polling or by events. Kinds serve prerequisites
 * and `ready:` of a service.
 */
import type * as z from 'zod/mini';
import { inOwnTool } from '../cluster/remedies.ts';
import { ignoreAbort, oneAtATime, untilAborted, type OneAtATime } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { ReasonCode } from '../lib/reason-code.ts';
import { messageOf } from '../lib/text.ts';
import type { Clock, Ports } from '../ports.ts';
import type { Outlook, RunningNode } from '../reboot/outlook.ts';

/**
 * An `unmet` condition can still be met. For a `broken` one, waiting longer cannot help. An `unknown` one could not be
 * checked, which counts as not met, but never as broken.
 */
export type ObservationStatus = 'met' | 'unmet' | 'broken' | 'unknown';

export interface Observation {
  readonly status: ObservationStatus;
  /** The reason in one line that begins with a fact: `/srv/data is not mounted`. */
  readonly reason: string;
  /** The remedy, if one is known. A met observation has a hint only if it counts as met without proof. */
  readonly hint?: string;
  /** The reason as a code, if anything depends on it. */
  readonly reasonCode?: ReasonCode | undefined;
}

const observing =
  (status: ObservationStatus) =>
  (reason: string, hint?: string, reasonCode?: ReasonCode): Observation => ({
    status,
    reason,
    ...withHint(hint),
    ...(reasonCode && { reasonCode }),
  });

export const met = observing('met');
export const unmet = observing('unmet');
export const broken = observing('broken');
export const unknown = observing('unknown');

/** Returns a handler for `catch` that turns the error of a check into an unknown observation. */
export function asUnknown(what: string): (error: unknown) => Observation {
  return error => unknown(`${what}: ${messageOf(error)}`);
}

/** Returns the `hint` field to spread into an observation, or no field if there is no hint. */
export function withHint(hint: string | undefined): { readonly hint?: string } {
  return hint === undefined ? {} : { hint };
}

export interface Condition {
  /** Checks the condition once. Rejects only on abort. */
  look(signal: AbortSignal): Promise<Observation>;
  /** Reports the first observation as soon as it is known, and then every change, until abort. Repeats are allowed. */
  watch(report: Observer, signal: AbortSignal): void;
  /** The greatest age that an observation of a polled kind may have at the gate. Event-driven kinds have none. */
  readonly freshFor?: Milliseconds | undefined;
  /**
   * Resolves when the watch has reported the current state, after another check if needed. The engine calls it before a
   * start.
   *
   * Some kinds need it because their own event may come late: a mount hides the path under it, or a disk error makes a
   * mount read-only. `corosync-config` and `peers` need it because their check takes time after an event.
   */
  readonly catchUp?: (() => Promise<unknown>) | undefined;
  /** The units that muster starts when the watch begins. A condition itself changes nothing. */
  readonly starts?: readonly UnitToStart[];
  /** The actions that a run repeats while it waits, to help the condition to be met. An iSCSI login is one. */
  readonly actions?: readonly Action[];
}

/** An action ends within seconds, and rejects only on abort. */
export type Action = (signal: AbortSignal) => Promise<void>;

/**
 * Receives the observations of a watch. `checkedAt` is the time of the oldest check behind the observation, on the
 * clock of the ports. It defaults to now.
 */
export type Observer = (observation: Observation, checkedAt?: Milliseconds) => void;

export interface UnitToStart {
  readonly unit: string;
  /** The condition's own check. If it is met, muster starts nothing. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
}

/** A part of a combination names a kind and holds its validated settings. */
export interface PartSpec {
  readonly kind: string;
  readonly settings: unknown;
}

/** A kind is an entry of list.ts. It has a key in the prerequisites file and a schema, and it makes conditions. */
export interface Kind<Settings> {
  readonly key: string;
  /** The words that follow "met when" in the schema, the docs and the completion. */
  readonly metWhen: string;
  /** True if the kind polls, so that `every` and `backoff` have an effect. It is false for event-driven kinds. */
  readonly polled: boolean | 'as-parts';
  /** True if the kind makes sense only for `ready` of a service after pacemaker. */
  readonly onlyReady?: boolean;
  /**
   * The place where the mapping of a combination holds its parts. The loader puts them into the settings as `parts`.
   */
  readonly parts?: { readonly path: readonly string[]; readonly form: 'list' | 'one' };
  /** Validates the mapping of a prerequisite without the fields that all kinds share. Unknown keys are errors. */
  readonly schema: z.ZodMiniType<Settings>;
  /** Names the prerequisite for a person, in one line: `tcp nas.example.com:2049`. */
  describe(settings: Settings, describePart: (part: PartSpec) => string): string;
  /**
   * Hides passwords that come from a file that other users cannot read (see concealed.ts). Only kinds that take
   * passwords have this method.
   */
  conceal?(settings: Settings): Settings;
  /**
   * Returns the texts that a rehearsal shows. Without this method, a rehearsal says only whether the condition is met.
   */
  rehearsed?(settings: Settings): Rehearsed;
  /**
   * Predicts whether the prerequisite is met again after a reboot. muster also checks it now, so this method needs to
   * examine only the configuration.
   */
  afterReboot(
    settings: Settings,
    node: RunningNode,
    outlookOf: (part: PartSpec) => Promise<Outlook>,
  ): Outlook | Promise<Outlook>;
  condition(settings: Settings, ports: Ports, polling: Polling, conditionOf: (part: PartSpec) => Condition): Condition;
}

/** A rehearsal shows `met` or `unmet`. `silence` is the time that a check takes while the condition is not met. */
export type Rehearsed = readonly [met: string, unmet: Observation, silence?: Milliseconds];

/**
 * The pauses between the checks of a polled kind begin at `initial`, and grow by `factor` up to `every`, with jitter.
 */
export interface Polling {
  readonly initial: Milliseconds;
  readonly factor: number;
  readonly every: Milliseconds;
  readonly jitter: boolean;
  /** True at boot, where muster starts a failed unit of `start: true` again. */
  readonly startsAgain?: boolean;
}

// Kinds without events repeat their check: at once, then with backoff, one at a time, on the clock of the ports.

interface Poll {
  /** Checks once. The check ends within `tryTimeout`, or is dropped soon after. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
  readonly tryTimeout: Milliseconds;
  /** The time for which a met observation is valid. It defaults to the `every` of the polling. */
  readonly whenMet?: Milliseconds;
  /** Calls `again` when the next check should run at once. Only polled kinds that also have events provide it. */
  readonly nudges?: (again: () => void, signal: AbortSignal) => void;
}

interface PolledKind<Settings> extends Omit<Kind<Settings>, 'polled' | 'condition'> {
  readonly poll: (settings: Settings, ports: Ports) => Poll;
}

export function polledKind<Settings>({ poll, ...kind }: PolledKind<Settings>): Kind<Settings> {
  return {
    ...kind,
    polled: true,
    condition: (settings, ports, polling) => pollingCondition(poll(settings, ports), polling, ports),
  };
}

/** `catchUp` waits for at most this many checks, because a new event may arrive during each of them. */
const mostRounds = 5;
/** A check gets this much extra time to report its own timeout. */
const grace = 1000;

export function pollingCondition(poll: Poll, polling: Polling, ports: Ports): Condition {
  const freshFor = poll.whenMet ?? polling.every;
  /** Resolves when a check that began after the last event has been reported. */
  let answer = Promise.resolve(undefined);

  async function watch(report: Observer, signal: AbortSignal): Promise<void> {
    const plan = () => ({ nudge: new AbortController(), reported: Promise.withResolvers<undefined>() });
    let next = plan();

    // An event during a check counts for the next one, because the check may have seen the state before it.
    poll.nudges?.(() => {
      answer = next.reported.promise;
      next.nudge.abort();
    }, signal);

    for (let tries = 0; !signal.aborted;) {
      const { reported } = next;
      next = plan();
      const observation = await boundedCheck(poll, ports, signal);
      report(observation);
      reported.resolve(undefined);

      // A met condition is checked at long intervals. If it is lost, the short intervals begin again.
      const isMet = observation.status === 'met';
      const wake = AbortSignal.any([signal, next.nudge.signal]);
      await ports.clock
        .sleep(isMet ? freshFor : delayAfter(tries, polling, ports.random), wake)
        .catch(ignoreAbort(wake));
      tries = isMet || wake.aborted ? 0 : tries + 1;
    }
  }

  /** After an event, an observation does not count as met until the next check. */
  async function catchUp(): Promise<void> {
    let awaited: Promise<undefined> | undefined;
    for (let round = 0; round < mostRounds && awaited !== answer; round += 1) {
      awaited = answer;
      await awaited;
    }
  }

  return {
    look: signal => boundedCheck(poll, ports, signal),
    watch: (report, signal) => void watch(report, signal).catch(ignoreAbort(signal)),
    freshFor,
    catchUp: poll.nudges && catchUp,
  };
}

/** Returns the pause after try number `tries` (from 0). Jitter only shortens it, so `every` is the longest pause. */
export function delayAfter(tries: number, polling: Polling, random: () => number): Milliseconds {
  const delay = Math.min(polling.every, polling.initial * polling.factor ** tries);
  return polling.jitter ? delay * (1 - random() / 4) : delay;
}

async function boundedCheck(poll: Poll, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const finished = new AbortController();
  const ending = AbortSignal.any([signal, finished.signal]);
  const silent = () => unknown(`no answer within ${formatDuration(poll.tryTimeout)}`);
  const limit = ports.clock.sleep(poll.tryTimeout + grace, ending).then(silent);

  try {
    const seen = await untilAborted(Promise.race([poll.look(ending), limit]), signal);
    return seen.hint === undefined ? seen : { ...seen, hint: await inOwnTool(seen.hint, ports.files) };
  } finally {
    finished.abort();
    limit.catch(() => undefined);
  }
}

// Kinds with events check only when the system reports a change.

export function eventKind<Settings>(kind: Omit<Kind<Settings>, 'polled'>): Kind<Settings> {
  return { ...kind, polled: false };
}

/** A check that failed is repeated after this pause, because no event says when it would work again. */
const retryAfter = 2000;

interface Check<Seen> {
  /** Checks once, and resolves with undefined if there is nothing to report. */
  readonly look: () => Promise<Seen | undefined>;
  readonly report: (seen: Seen) => void;
  readonly needsRetry?: (seen: Seen) => boolean;
}

/**
 * Returns a function that checks and reports at each call, until abort. It serves events that only say "something
 * changed".
 */
export function checker<Seen>(
  { look, report, needsRetry }: Check<Seen>,
  clock: Clock,
  signal: AbortSignal,
): OneAtATime {
  let isRetryDue = false;
  const retry = async () => {
    isRetryDue = true;
    await clock.sleep(retryAfter, signal).catch(ignoreAbort(signal));
    isRetryDue = false;
    if (!signal.aborted) check();
  };

  const check = oneAtATime(async () => {
    const seen = await look().catch(ignoreAbort(signal));
    if (seen === undefined || signal.aborted) return;
    report(seen);
    if (needsRetry?.(seen) && !isRetryDue) void retry();
  });

  return check;
}

/**
 * Asks why a condition is in the state that an event has reported. It asks again until the reason is known, or a later
 * state has replaced that one.
 */
export async function askForReason(
  { look, report, isCurrent }: { look: () => Promise<Observation>; report: Observer; isCurrent: () => boolean },
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  for (let seen = await look(); isCurrent() && !signal.aborted; seen = await look()) {
    report(seen);
    if (seen.status !== 'unknown') return;
    await clock.sleep(retryAfter, signal).catch(ignoreAbort(signal));
  }
}
