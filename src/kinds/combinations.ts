/** The kinds that are made of other kinds. */
import * as z from 'zod/mini';
import type { Milliseconds } from '../lib/duration.ts';
import { noted } from '../lib/schema.ts';
import type { Clock } from '../ports.ts';
import type { Condition, Kind, Observation, PartSpec } from './condition.ts';

// Combines several conditions into one that watches and checks them together.

export interface CombinedSettings {
  /** Read one by one, as prerequisites are. */
  readonly parts: readonly PartSpec[];
}

/** Judges the latest observations of all parts, in the order of the parts. Pure. */
export type Combine = (seen: readonly Observation[]) => Observation;

/** A part is a mapping with a kind of its own. The loader reads it like a prerequisite. */
const part = z.custom<PartSpec>(() => true);

const listOfParts = z
  .array(part, { error: 'must be a list of kinds, such as `[{ mount: /srv/data }, { link: eth1 }]`' })
  .check(z.minLength(1, { error: 'needs at least one part, such as `[{ mount: /srv/data }]`' }));

interface Seen {
  readonly observation: Observation;
  /** Infinity for parts that live on events, because their last observation is always current. */
  readonly lookedAt: Milliseconds;
}

const notYet: Seen = { observation: { status: 'unknown', reason: 'not checked yet' }, lookedAt: Infinity };

function combinedCondition(parts: readonly Condition[], combine: Combine, clock: Clock): Condition {
  const together = (seen: readonly Seen[]) => combine(seen.map(({ observation }) => observation));
  const late = parts.flatMap(({ catchUp }) => catchUp ?? []);
  return {
    look: signal => lookAtAll(parts, together, signal),
    watch(tell, signal) {
      const seen = parts.map(() => notYet);
      parts.forEach((each, index) => {
        const listen = (observation: Observation, lookedAt = clock.now()) => {
          seen[index] = { observation, lookedAt: each.freshFor === undefined ? Infinity : lookedAt };
          const combined = together(seen);
          const mayChangeAtOnce = combined.status === 'unknown' && seen.includes(notYet);
          if (!mayChangeAtOnce) tell(combined, Math.min(clock.now(), lookRestedOn(seen, together)));
        };
        each.watch(listen, signal);
      });
    },
    catchUp:
      late.length === 0
        ? undefined
        : async () => {
            await Promise.all(late.map(catchUp => catchUp()));
          },
    freshFor: smallest(parts.flatMap(({ freshFor }) => freshFor ?? [])),
    starts: parts.flatMap(({ starts }) => starts ?? []),
  };
}

/** Met if at least `needed` parts are met: all of them for `all`, one for `any`. */
function atLeastMet(needed: number): Combine {
  return seen => {
    const met = seen.filter(({ status }) => status === 'met');
    const count = `${met.length} of ${seen.length} met${needed > 1 && needed < seen.length ? `, ${needed} needed` : ''}`;
    if (met.length >= needed) return { status: 'met', reason: `${count}: ${listed(met.map(reasonOf))}` };
    const statuses = seen.map(({ status }) => status);
    const status = missing(statuses, needed);
    const others = seen.filter(each => each.status !== 'met');
    const decisive = [
      ...others.filter(each => each.status === status),
      ...others.filter(each => each.status !== status),
    ];
    const hint = decisive.find(each => each.hint !== undefined)?.hint;
    const reason = `${count}: ${listed(decisive.map(reasonOf))}`;
    return { status, reason, ...(hint === undefined ? {} : { hint }) };
  };
}

/** A part that cannot be checked may still be met, so `not` is unknown. A broken part will never be met. */
const notMet: Combine = seen => {
  const [{ status, reason, hint }] = [seen[0] ?? notYet.observation];
  if (status === 'unknown') return { status, reason, ...(hint === undefined ? {} : { hint }) };
  if (status === 'met') return { status: 'unmet', reason: `must not be met, but is: ${reason}` };
  return { status: 'met', reason: `not met, as required: ${reason}` };
};

/** The first entries of a list, for one line. */
function listed(texts: readonly string[], separator = '; '): string {
  const most = 4;
  const shown = texts.slice(0, texts.length === most + 1 ? most + 1 : most);
  const rest = texts.length - shown.length;
  return shown.join(separator) + (rest > 0 ? `${separator}and ${rest} more` : '');
}

/** Stops checking the other parts as soon as the result is known. */
async function lookAtAll(
  parts: readonly Condition[],
  together: (seen: readonly Seen[]) => Observation,
  signal: AbortSignal,
): Promise<Observation> {
  const enough = new AbortController();
  const looking = AbortSignal.any([signal, enough.signal]);
  const seen = parts.map(() => notYet);
  const looks = parts.map(async (each, index) => {
    try {
      seen[index] = { observation: await each.look(looking), lookedAt: Infinity };
      if (together(seen).status === 'met') enough.abort(new Error('enough is known'));
    } catch (error) {
      if (signal.aborted || !enough.signal.aborted) throw error;
    }
  });
  try {
    await Promise.all(looks);
  } finally {
    enough.abort(new Error('over'));
  }
  signal.throwIfAborted();
  return together(seen);
}

/** The time of the oldest check that a met observation needs. Later checks alone would not make it met. */
function lookRestedOn(seen: readonly Seen[], together: (seen: readonly Seen[]) => Observation): Milliseconds {
  const without = (since: Milliseconds) => seen.map(each => (each.lookedAt < since ? notYet : each));
  const times = [...new Set(seen.map(({ lookedAt }) => lookedAt))].sort((a, b) => b - a);
  return times.find(since => together(without(since)).status === 'met') ?? Infinity;
}

/** Unknown only if an unknown part could change the result. */
function missing(statuses: readonly Observation['status'][], needed: number): 'unmet' | 'broken' | 'unknown' {
  const count = (wanted: Observation['status']) => statuses.filter(status => status === wanted).length;
  if (statuses.length - count('broken') < needed) return 'broken';
  return count('met') + count('unknown') >= needed ? 'unknown' : 'unmet';
}

function reasonOf({ reason }: Observation): string {
  return reason.includes('; ') ? `(${reason})` : reason;
}

function smallest(numbers: readonly number[]): number | undefined {
  return numbers.length === 0 ? undefined : Math.min(...numbers);
}

// `all: [...]`: every one of its parts is met.

export const all: Kind<CombinedSettings> = {
  key: 'all',
  metWhen: 'all parts are met',
  polled: 'as-parts',
  parts: { path: ['all'], form: 'list' },
  schema: z.pipe(
    z.strictObject({ all: listOfParts }),
    z.transform(({ all }) => ({ parts: all })),
  ),
  describe: ({ parts }, describePart) => `all (${listed(parts.map(describePart), ', ')})`,
  condition: ({ parts }, _polling, { clock }, conditionOf) =>
    combinedCondition(parts.map(conditionOf), atLeastMet(parts.length), clock),
};

// `any: [...]`: at least one of its parts is met.

export const any: Kind<CombinedSettings> = {
  key: 'any',
  metWhen: 'at least one part is met',
  polled: 'as-parts',
  parts: { path: ['any'], form: 'list' },
  schema: z.pipe(
    z.strictObject({ any: listOfParts }),
    z.transform(({ any }) => ({ parts: any })),
  ),
  describe: ({ parts }, describePart) => `any (${listed(parts.map(describePart), ', ')})`,
  condition: ({ parts }, _polling, { clock }, conditionOf) =>
    combinedCondition(parts.map(conditionOf), atLeastMet(1), clock),
};

// `atLeast: { count, of }`: at least `count` of its parts are met.

export interface AtLeastSettings extends CombinedSettings {
  readonly count: number;
}

const badAtLeast = 'must say how many of which, such as `{ count: 2, of: [{ link: eth0 }, { link: eth1 }] }`';

export const atLeast: Kind<AtLeastSettings> = {
  key: 'atLeast',
  metWhen: 'at least `count` of the parts in `of` are met',
  polled: 'as-parts',
  parts: { path: ['atLeast', 'of'], form: 'list' },
  schema: z.pipe(
    z.strictObject({
      atLeast: z
        .strictObject(
          {
            count: noted(z.int().check(z.gte(1)), { description: 'how many parts', examples: [2] }),
            of: noted(listOfParts, { description: 'kinds, each with its own fields' }),
          },
          { error: issue => (issue.code === 'invalid_type' ? badAtLeast : undefined) },
        )
        .check(
          z.refine(({ count, of }) => count <= of.length, {
            path: ['count'],
            error: issue => `more than there are parts in \`of\`${countOf(issue.input)}`,
          }),
        ),
    }),
    z.transform(({ atLeast: { count, of } }) => ({ count, parts: of })),
  ),
  describe: ({ count, parts }, describePart) => `at least ${count} of (${listed(parts.map(describePart), ', ')})`,
  condition: ({ count, parts }, _polling, { clock }, conditionOf) =>
    combinedCondition(parts.map(conditionOf), atLeastMet(count), clock),
};

function countOf(input: unknown): string {
  const { of } = input as { readonly of?: unknown };
  return Array.isArray(of) ? `: there are ${of.length}` : '';
}

// `not: {...}`: its part is known not to be met.

export const not: Kind<CombinedSettings> = {
  key: 'not',
  metWhen: 'its part was checked and is not met',
  polled: 'as-parts',
  parts: { path: ['not'], form: 'one' },
  schema: z.pipe(
    z.strictObject({ not: part }),
    z.transform(({ not }) => ({ parts: [not] })),
  ),
  describe: ({ parts }, describePart) => `not (${parts.map(describePart).join(', ')})`,
  condition: ({ parts }, _polling, { clock }, conditionOf) => combinedCondition(parts.map(conditionOf), notMet, clock),
};
