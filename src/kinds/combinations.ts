/**
 * Implements `all`, `any`, `atLeast` and `not`, which combine several checks into one prerequisite. Each inner check is
 * called a part.
 */
import * as z from 'zod/mini';
import type { Milliseconds } from '../lib/duration.ts';
import { noted } from '../lib/schema.ts';
import type { Clock } from '../ports.ts';
import {
  met,
  unknown,
  unmet,
  withHint,
  type Condition,
  type Kind,
  type Observation,
  type PartSpec,
} from './condition.ts';
import { mapped, withRules } from './fields.ts';

export interface CombinedSettings {
  /** The inner checks of the combination, such as the two entries of `any: [{ link: eth0 }, { link: eth1 }]`. */
  readonly parts: readonly PartSpec[];
}

/**
 * The schema of one inner check, such as `{ link: eth1 }`. It accepts anything, because the loader of muster.yaml
 * validates each inner check like a prerequisite.
 */
const part = z.custom<PartSpec>(() => true);

const listOfParts = z
  .array(part, { error: 'must be a list of kinds, such as `[{ mount: /srv/data }, { link: eth1 }]`' })
  .check(z.minLength(1, { error: 'needs at least one part, such as `[{ mount: /srv/data }]`' }));

export const all = listKind('all', 'all parts are met', parts => parts);
export const any = listKind('any', 'at least one part is met', () => 1);

/**
 * Defines a kind of prerequisite that takes a list of inner checks, as `all` and `any` do. `needed` returns how many of
 * them must be met.
 */
function listKind(key: string, metWhen: string, needed: (parts: number) => number): Kind<CombinedSettings> {
  return {
    key,
    metWhen,
    polled: 'as-parts',
    parts: { path: [key], form: 'list' },
    schema: mapped(z.strictObject({ [key]: listOfParts }), given => ({ parts: given[key] ?? [] })),
    describe: ({ parts }, describePart) => `${key} (${listed(parts.map(describePart), ', ')})`,
    condition: ({ parts }, { clock }, _polling, conditionOf) =>
      combined(parts.map(conditionOf), seen => atLeastMet(needed(parts.length), seen), clock),
  };
}

const badAtLeast = 'must say how many of which, such as `{ count: 2, of: [{ link: eth0 }, { link: eth1 }] }`';
const countOf = z.strictObject(
  {
    count: noted(z.int().check(z.gte(1)), { description: 'how many parts', examples: [2] }),
    of: noted(listOfParts, { description: 'kinds, each with its own fields' }),
  },
  { error: issue => (issue.code === 'invalid_type' ? badAtLeast : undefined) },
);
const possibleCountOf = withRules(countOf, ({ count, of }, refuse) => {
  if (count > of.length) refuse('count', `more than there are parts in \`of\`: there are ${of.length}`);
});

export const atLeast: Kind<CombinedSettings & { readonly count: number }> = {
  key: 'atLeast',
  metWhen: 'at least `count` of the parts in `of` are met',
  polled: 'as-parts',
  parts: { path: ['atLeast', 'of'], form: 'list' },
  schema: mapped(z.strictObject({ atLeast: possibleCountOf }), ({ atLeast: { count, of } }) => ({ count, parts: of })),
  describe: ({ count, parts }, describePart) => `at least ${count} of (${listed(parts.map(describePart), ', ')})`,
  condition: ({ count, parts }, { clock }, _polling, conditionOf) =>
    combined(parts.map(conditionOf), seen => atLeastMet(count, seen), clock),
};

export const not: Kind<CombinedSettings> = {
  ...listKind('not', 'its part was checked and is not met', () => 1),
  parts: { path: ['not'], form: 'one' },
  schema: mapped(z.strictObject({ not: part }), ({ not }) => ({ parts: [not] })),
  condition: ({ parts }, { clock }, _polling, conditionOf) => combined(parts.map(conditionOf), notMet, clock),
};

/**
 * A function that turns the latest results of the inner checks, in their listed order, into the result of the whole
 * prerequisite. It has no side effects.
 */
type Combine = (seen: readonly Observation[]) => Observation;

const notYet = unknown('not checked yet');

function atLeastMet(needed: number, seen: readonly Observation[]): Observation {
  const groups = { met: [], unmet: [], broken: [], unknown: [], ...Object.groupBy(seen, ({ status }) => status) };
  const neededNote = needed > 1 && needed < seen.length ? `, ${needed} needed` : '';
  const count = `${groups.met.length} of ${seen.length} met${neededNote}`;
  if (groups.met.length >= needed) return met(`${count}: ${listed(groups.met.map(reasonOf))}`);

  // Too few inner checks are met. The prerequisite is `unknown` only if those that could not be checked might make up
  // the difference.
  const pendingStatus = groups.met.length + groups.unknown.length >= needed ? 'unknown' : 'unmet';
  const status = seen.length - groups.broken.length < needed ? 'broken' : pendingStatus;
  const decisive = [...groups[status], ...seen.filter(each => each.status !== 'met' && each.status !== status)];
  const hint = decisive.find(each => each.hint !== undefined)?.hint;
  return { status, reason: `${count}: ${listed(decisive.map(reasonOf))}`, ...withHint(hint) };
}

/**
 * Inverts the result of the check inside `not:`. An `unknown` result stays unknown, because that check may really be
 * met. A `broken` check will never be met, so it satisfies `not:`.
 */
function notMet(seen: readonly Observation[]): Observation {
  const { status, reason, hint } = seen[0] ?? notYet;
  if (status === 'unknown') return unknown(reason, hint);
  return status === 'met' ? unmet(`must not be met, but is: ${reason}`) : met(`not met, as required: ${reason}`);
}

function reasonOf({ reason }: Observation): string {
  return reason.includes('; ') ? `(${reason})` : reason;
}

/** Joins the first entries of a list, so that they fit on one line. */
function listed(texts: readonly string[], separator = '; '): string {
  return (texts.length > 5 ? [...texts.slice(0, 4), `and ${texts.length - 4} more`] : texts).join(separator);
}

/**
 * Builds the check of an `all`, `any`, `atLeast` or `not` prerequisite from its inner checks. `combine` merges their
 * results into one.
 */
function combined(parts: readonly Condition[], combine: Combine, clock: Clock): Condition {
  const catchUps = parts.flatMap(({ catchUp }) => catchUp ?? []);
  const freshFors = parts.flatMap(({ freshFor }) => freshFor ?? []);

  return {
    look: signal => checkAll(parts, combine, signal),
    watch(report, signal) {
      const seen = parts.map(() => notYet);
      // Holds the time at which each polled inner check last ran. A check that follows events keeps Infinity, because
      // its last result never becomes stale.
      const times = parts.map(() => Infinity);

      parts.forEach((each, index) =>
        each.watch((observation, checkedAt = clock.now()) => {
          seen[index] = observation;
          if (each.freshFor !== undefined) times[index] = checkedAt;

          const overall = combine(seen);
          const mayChangeAtOnce = overall.status === 'unknown' && seen.includes(notYet);
          if (!mayChangeAtOnce) report(overall, Math.min(clock.now(), oldestNeeded(seen, times, combine)));
        }, signal),
      );
    },
    catchUp: catchUps.length === 0 ? undefined : () => Promise.all(catchUps.map(catchUp => catchUp())),
    freshFor: freshFors.length === 0 ? undefined : Math.min(...freshFors),
    starts: parts.flatMap(({ starts }) => starts ?? []),
    actions: parts.flatMap(({ actions }) => actions ?? []),
  };
}

/** Runs all inner checks in parallel, and aborts the remaining ones as soon as the whole prerequisite is met. */
async function checkAll(parts: readonly Condition[], combine: Combine, signal: AbortSignal): Promise<Observation> {
  const enough = new AbortController();
  const checking = AbortSignal.any([signal, enough.signal]);
  const seen = parts.map(() => notYet);

  const checks = parts.map(async (each, index) => {
    try {
      seen[index] = await each.look(checking);
      if (combine(seen).status === 'met') enough.abort();
    } catch (error) {
      if (signal.aborted || !enough.signal.aborted) throw error;
    }
  });

  await Promise.all(checks).finally(() => enough.abort());
  signal.throwIfAborted();
  return combine(seen);
}

/**
 * Returns the time of the oldest inner result that an `all`, `any` or similar prerequisite needs in order to be met.
 * muster uses it to decide whether the combined result is too old to act on.
 */
function oldestNeeded(seen: readonly Observation[], times: readonly Milliseconds[], combine: Combine): Milliseconds {
  const since = (time: Milliseconds) => seen.map((each, index) => ((times[index] ?? 0) < time ? notYet : each));
  return [...new Set(times)].sort((a, b) => b - a).find(time => combine(since(time)).status === 'met') ?? Infinity;
}
