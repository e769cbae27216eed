/** Combines several checks into one, for `all`, `any`, `atLeast` and `not`. Each inner check is called a part. */
import * as z from 'zod/mini';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../system/ports.ts';
import {
  met,
  toOptionalHintField,
  unknown,
  type Condition,
  type NestedConditionSpec,
  type Observation,
  type PrerequisiteKind,
} from '../condition.ts';
import { transformSchema } from './fields.ts';

export interface CombinationSettings {
  /** The inner checks of the combination, such as the two entries of `any: [{ link: eth0 }, { link: eth1 }]`. */
  readonly parts: readonly NestedConditionSpec[];
}

/**
 * The schema of one inner check, such as `{ link: eth1 }`. It accepts anything, because the loader of muster.yaml
 * validates each inner check like a prerequisite.
 */
export const nestedConditionSchema = z.custom<NestedConditionSpec>(() => true);

export const nestedConditionListSchema = z
  .array(nestedConditionSchema, { error: 'must be a list of kinds, such as `[{ mount: /srv/data }, { link: eth1 }]`' })
  .check(z.minLength(1, { error: 'needs at least one part, such as `[{ mount: /srv/data }]`' }));

/**
 * Defines a kind of prerequisite that takes a list of inner checks, as `all` and `any` do. `needed` returns how many of
 * them must be met.
 */
export function defineCombinationKind(
  key: string,
  metWhen: string,
  needed: (parts: number) => number,
): PrerequisiteKind<CombinationSettings> {
  return {
    key,
    metWhen,
    polled: 'as-parts',
    parts: { path: [key], form: 'list' },
    schema: transformSchema(z.strictObject({ [key]: nestedConditionListSchema }), fields => ({
      parts: fields[key] ?? [],
    })),
    describe: ({ parts }, describePart) => `${key} (${joinFirstFew(parts.map(describePart), ', ')})`,
    condition: ({ parts }, { clock }, _polling, createPart) =>
      combineConditions(
        parts.map(createPart),
        observations => judgeAtLeastMet(needed(parts.length), observations),
        clock,
      ),
  };
}

/**
 * A function that turns the latest results of the inner checks, in their listed order, into the result of the whole
 * prerequisite. It has no side effects.
 */
type Combine = (observations: readonly Observation[]) => Observation;

export const uncheckedPartObservation = unknown('not checked yet');

export function judgeAtLeastMet(needed: number, observations: readonly Observation[]): Observation {
  const groups = {
    met: [],
    unmet: [],
    broken: [],
    unknown: [],
    ...Object.groupBy(observations, ({ status }) => status),
  };
  const neededNote = needed > 1 && needed < observations.length ? `, ${needed} needed` : '';
  const count = `${groups.met.length} of ${observations.length} met${neededNote}`;
  if (groups.met.length >= needed) return met(`${count}: ${joinFirstFew(groups.met.map(formatReason))}`);

  // Too few inner checks are met. The prerequisite is `unknown` only if those that could not be checked might make up
  // the difference.
  const pendingStatus = groups.met.length + groups.unknown.length >= needed ? 'unknown' : 'unmet';
  const status = observations.length - groups.broken.length < needed ? 'broken' : pendingStatus;
  const decisive = [
    ...groups[status],
    ...observations.filter(observation => observation.status !== 'met' && observation.status !== status),
  ];
  const hint = decisive.find(observation => observation.hint !== undefined)?.hint;
  return { status, reason: `${count}: ${joinFirstFew(decisive.map(formatReason))}`, ...toOptionalHintField(hint) };
}

function formatReason({ reason }: Observation): string {
  return reason.includes('; ') ? `(${reason})` : reason;
}

/** Joins the first entries of a list, so that they fit on one line. */
export function joinFirstFew(texts: readonly string[], separator = '; '): string {
  return (texts.length > 5 ? [...texts.slice(0, 4), `and ${texts.length - 4} more`] : texts).join(separator);
}

/**
 * Builds the check of an `all`, `any`, `atLeast` or `not` prerequisite from its inner checks. `combine` merges their
 * results into one.
 */
export function combineConditions(parts: readonly Condition[], combine: Combine, clock: Clock): Condition {
  const catchUps = parts.flatMap(({ catchUp }) => catchUp ?? []);
  const rechecks = parts.flatMap(({ recheck }) => recheck ?? []);
  const freshFors = parts.flatMap(({ freshFor }) => freshFor ?? []);

  return {
    check: signal => checkAll(parts, combine, signal),
    watch(report, signal) {
      const observations = parts.map(() => uncheckedPartObservation);
      // Holds the time at which each polled inner check last ran. A check that follows events keeps Infinity, because
      // its last result never becomes stale.
      const times = parts.map(() => Infinity);

      parts.forEach((part, index) =>
        part.watch((observation, checkedAt = clock.now()) => {
          observations[index] = observation;
          if (part.freshFor !== undefined) times[index] = checkedAt;

          const overall = combine(observations);
          const mayChangeAtOnce = overall.status === 'unknown' && observations.includes(uncheckedPartObservation);
          if (!mayChangeAtOnce)
            report(overall, Math.min(clock.now(), findOldestNeededTime(observations, times, combine)));
        }, signal),
      );
    },
    catchUp: catchUps.length === 0 ? undefined : () => Promise.all(catchUps.map(catchUp => catchUp())),
    recheck: rechecks.length === 0 ? undefined : () => Promise.all(rechecks.map(recheck => recheck())),
    freshFor: freshFors.length === 0 ? undefined : Math.min(...freshFors),
    starts: parts.flatMap(({ starts }) => starts ?? []),
    actions: parts.flatMap(({ actions }) => actions ?? []),
  };
}

/** Runs all inner checks in parallel, and aborts the remaining ones as soon as the whole prerequisite is met. */
async function checkAll(parts: readonly Condition[], combine: Combine, signal: AbortSignal): Promise<Observation> {
  const enough = new AbortController();
  const checking = AbortSignal.any([signal, enough.signal]);
  const observations = parts.map(() => uncheckedPartObservation);

  const checks = parts.map(async (part, index) => {
    try {
      observations[index] = await part.check(checking);
      if (combine(observations).status === 'met') enough.abort();
    } catch (error) {
      if (signal.aborted || !enough.signal.aborted) throw error;
    }
  });

  await Promise.all(checks).finally(() => enough.abort());
  signal.throwIfAborted();
  return combine(observations);
}

/**
 * Returns the time of the oldest inner result that an `all`, `any` or similar prerequisite needs in order to be met.
 * muster uses it to decide whether the combined result is too old to act on.
 */
function findOldestNeededTime(
  observations: readonly Observation[],
  times: readonly Milliseconds[],
  combine: Combine,
): Milliseconds {
  const since = (time: Milliseconds) =>
    observations.map((observation, index) => ((times[index] ?? 0) < time ? uncheckedPartObservation : observation));
  const newestFirst = [...new Set(times)].sort((left, right) => right - left);
  return newestFirst.find(time => combine(since(time)).status === 'met') ?? Infinity;
}
