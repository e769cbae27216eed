/** What every kind provides, and the two ways to make one. Kinds serve prerequisites and `ready:` of a service. */
import type * as z from 'zod/mini';
import { inOwnTool } from '../cluster/remedies.ts';
import { ignoreAbort, oneAtATime, untilAborted, type OneAtATime } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { ReasonCode } from '../lib/reason-code.ts';
import { messageOf } from '../lib/text.ts';
import type { Clock, Ports } from '../ports.ts';
import type { Outlook, RunningNode } from '../reboot/outlook.ts';

/**
 * `unmet`: not yet, but it can still happen. `broken`: waiting longer cannot help. `unknown`: it could not be checked,
 * which counts as not met, but never as broken.
 */
export type ObservationStatus = 'met' | 'unmet' | 'broken' | 'unknown';

export interface Observation {
  readonly status: ObservationStatus;
  /** One line, a fact first: `/srv/data is not mounted`. */
  readonly reason: string;
  /** What to do, if that is known. A met observation has a hint only if it counts as met without proof. */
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

/** For `catch`: the observation of a check that has thrown. */
export function asUnknown(what: string): (error: unknown) => Observation {
  return error => unknown(`${what}: ${messageOf(error)}`);
}

/** For an observation: nothing where there is no hint. */
export function withHint(hint: string | undefined): { readonly hint?: string } {
  return hint === undefined ? {} : { hint };
}

export interface Condition {
  /** One look, now. Rejects only on abort. */
  look(signal: AbortSignal): Promise<Observation>;
  /** Reports the first observation as soon as it is known, and then every change, until abort. Repeats are allowed. */
  watch(tell: Tell, signal: AbortSignal): void;
  /** For polled kinds: how old an observation may be at the gate. Undefined for kinds that live on events. */
  readonly freshFor?: Milliseconds | undefined;
  /**
   * Resolves when the watch has reported the current state, after another check if needed. Called before a start, for
   * kinds whose own event may come late (a mount hides the path under it, a disk error makes a mount read-only) and for
   * kinds that need time after an event (`corosync-config`, `peers`).
   */
  readonly catchUp?: (() => Promise<unknown>) | undefined;
  /** Units that muster is to start when the watch begins. A condition itself changes nothing. */
  readonly starts?: readonly UnitToStart[];
  /** What a run repeats for as long as it waits, so that the thing comes. */
  readonly actions?: readonly Action[];
}

/** Ends within seconds, and rejects only on abort. */
export type Action = (signal: AbortSignal) => Promise<void>;

/** `lookedAt`: the time of the oldest check behind the observation, on the clock of the ports. Default: now. */
export type Tell = (observation: Observation, lookedAt?: Milliseconds) => void;

export interface UnitToStart {
  readonly unit: string;
  /** The condition's own check. If it is met, muster starts nothing. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
}

/** A kind and its validated settings, as part of another one. */
export interface PartSpec {
  readonly kind: string;
  readonly settings: unknown;
}

/** An entry of list.ts: the key in the file, its schema, and the condition. */
export interface Kind<Settings> {
  readonly key: string;
  /** `met when …`, for the schema, the docs and completion. */
  readonly metWhen: string;
  /** True if it polls, so that `every` and `backoff` have an effect. False for kinds that live on events. */
  readonly polled: boolean | 'as-parts';
  /** It makes sense only for `ready` of a service after pacemaker. */
  readonly onlyReady?: boolean;
  /** Where the mapping of a combination holds its parts. The loader puts them into the settings as `parts`. */
  readonly parts?: { readonly path: readonly string[]; readonly form: 'list' | 'one' };
  /** Validates the mapping of a prerequisite without the fields that all kinds share. Unknown keys are errors. */
  readonly schema: z.ZodMiniType<Settings>;
  /** How a person names it in one line: `tcp nas.example.com:2049`. */
  describe(settings: Settings, describePart: (part: PartSpec) => string): string;
  /** The settings for a file that other users cannot read: see concealed.ts. For kinds that take passwords. */
  conceal?(settings: Settings): Settings;
  /** What a rehearsal shows for it. Without this, it only says whether it is met. */
  rehearsed?(settings: Settings): Rehearsed;
  /** Whether it is there again after a reboot. muster also checks it now, so this need only look at the set-up. */
  afterReboot(
    settings: Settings,
    node: RunningNode,
    outlookOf: (part: PartSpec) => Promise<Outlook>,
  ): Outlook | Promise<Outlook>;
  condition(settings: Settings, ports: Ports, polling: Polling, conditionOf: (part: PartSpec) => Condition): Condition;
}

/** `silence`: how long a check takes while it is not met. */
export type Rehearsed = readonly [met: string, unmet: Observation, silence?: Milliseconds];

/** The pauses between checks of polled kinds: from `initial` by `factor` up to `every`, with jitter. */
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
  /** One check. It ends within `tryTimeout`, or is dropped soon after. */
  readonly look: (signal: AbortSignal) => Promise<Observation>;
  readonly tryTimeout: Milliseconds;
  /** How long a met observation is valid. Default: the `every` of the polling. */
  readonly whenMet?: Milliseconds;
  /** For kinds with events as well: calls `again` when the next check should run at once. */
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

/** The limit for events that each arrive during the check for the one before. */
const mostRounds = 5;
/** Extra time for a check to report its own timeout. */
const grace = 1000;

export function pollingCondition(poll: Poll, polling: Polling, ports: Ports): Condition {
  const freshFor = poll.whenMet ?? polling.every;
  /** Resolves when a check that began after the last event has been reported. */
  let answer = Promise.resolve(undefined);

  async function watch(tell: Tell, signal: AbortSignal): Promise<void> {
    const plan = () => ({ nudge: new AbortController(), told: Promise.withResolvers<undefined>() });
    let next = plan();
    // An event during a check counts for the next one, because the check may have seen the state before it.
    poll.nudges?.(() => {
      answer = next.told.promise;
      next.nudge.abort();
    }, signal);
    for (let tries = 0; !signal.aborted;) {
      const { told } = next;
      next = plan();
      const observation = await boundedLook(poll, ports, signal);
      tell(observation);
      told.resolve(undefined);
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
    for (let round = 0, awaited; round < mostRounds && awaited !== answer; round += 1) {
      awaited = answer;
      await awaited;
    }
  }

  return {
    look: signal => boundedLook(poll, ports, signal),
    watch: (tell, signal) => void watch(tell, signal).catch(ignoreAbort(signal)),
    freshFor,
    catchUp: poll.nudges && catchUp,
  };
}

/** The pause after try number `tries` (from 0). Jitter only shortens it, so `every` is the longest pause. */
export function delayAfter(tries: number, polling: Polling, random: () => number): Milliseconds {
  const delay = Math.min(polling.every, polling.initial * polling.factor ** tries);
  return polling.jitter ? delay * (1 - random() / 4) : delay;
}

async function boundedLook(poll: Poll, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const over = new AbortController();
  const ending = AbortSignal.any([signal, over.signal]);
  const silent = () => unknown(`no answer within ${formatDuration(poll.tryTimeout)}`);
  const limit = ports.clock.sleep(poll.tryTimeout + grace, ending).then(silent);
  try {
    const seen = await untilAborted(Promise.race([poll.look(ending), limit]), signal);
    return seen.hint === undefined ? seen : { ...seen, hint: await inOwnTool(seen.hint, ports.files) };
  } finally {
    over.abort();
    limit.catch(() => undefined);
  }
}

// Kinds with events check only when the system reports a change.

export function eventKind<Settings>(kind: Omit<Kind<Settings>, 'polled'>): Kind<Settings> {
  return { ...kind, polled: false };
}

/** The pause after a check that failed, because no event says when it would work again. */
const retryAfter = 2000;

interface Check<Seen> {
  /** Undefined if there is nothing to report. */
  readonly look: () => Promise<Seen | undefined>;
  readonly tell: (seen: Seen) => void;
  readonly needsRetry?: (seen: Seen) => boolean;
}

/** For events that only say "something changed": each call of the result checks and reports again, until abort. */
export function checker<Seen>({ look, tell, needsRetry }: Check<Seen>, clock: Clock, signal: AbortSignal): OneAtATime {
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
    tell(seen);
    if (needsRetry?.(seen) && !isRetryDue) void retry();
  });
  return check;
}

/** For events that bring the new state: asks for its reason until that is known, or a later state has replaced it. */
export async function askWhy(
  { look, tell, isCurrent }: { look: () => Promise<Observation>; tell: Tell; isCurrent: () => boolean },
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  for (let seen = await look(); isCurrent() && !signal.aborted; seen = await look()) {
    tell(seen);
    if (seen.status !== 'unknown') return;
    await clock.sleep(retryAfter, signal).catch(ignoreAbort(signal));
  }
}
