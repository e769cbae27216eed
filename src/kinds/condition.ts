/** What every kind of prerequisite provides. The same kinds serve `ready:` of a service. */
import type * as z from 'zod/mini';
import type { Milliseconds } from '../lib/duration.ts';
import type { Why } from '../lib/why.ts';
import { messageOf } from '../lib/words.ts';
import type { Ports } from '../ports.ts';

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
  readonly why?: Why | undefined;
}

const observing =
  (status: ObservationStatus) =>
  (reason: string, hint?: string, why?: Why): Observation => ({
    status,
    reason,
    ...withHint(hint),
    ...(why && { why }),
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
}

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

/** An entry of the registry: the key in the file, its schema, and the condition. */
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
  condition(settings: Settings, ports: Ports, polling: Polling, conditionOf: (part: PartSpec) => Condition): Condition;
}

/** The pauses between checks of polled kinds: from `initial` by `factor` up to `every`, with jitter. */
export interface Polling {
  readonly initial: Milliseconds;
  readonly factor: number;
  readonly every: Milliseconds;
  readonly jitter: boolean;
}
