/** Decides what a run waits for. Only a pure function of the latest observations can say that all are met at once. */
import type { ObservationStatus } from '../kinds/condition.ts';
import type { Milliseconds } from '../lib/duration.ts';

/** What is known of one prerequisite at a moment. Times are on the engine's clock. */
export interface PrerequisiteSnapshot {
  readonly name: string;
  readonly required: boolean;
  readonly after: readonly string[];
  readonly timeout: Milliseconds | undefined;
  readonly stable: Milliseconds;
  /** When its first check began. Undefined while the run waits for what it comes `after`. */
  readonly watchedAt: Milliseconds | undefined;
  readonly status: ObservationStatus;
  /** A check has ended, even if its result is `unknown`. */
  readonly looked: boolean;
  /** Since when it has been met without a break. */
  readonly metSince: Milliseconds | undefined;
  /** If it was first met within its timeout, only the deadline counts from then on, also after a loss. */
  readonly firstMetAt: Milliseconds | undefined;
  /** False if nobody waits for it at this moment. */
  readonly awaited?: boolean;
  /** The run does not wait for it. */
  readonly leftOut?: boolean;
  /** It is optional, and the peers might fence this node if it waited longer. */
  readonly isCutShort?: boolean;
}

export type WaitStatus =
  /** `pending`: what it comes after has not been met. `skipped`: it is left out, and delays nothing. */
  | { readonly is: 'pending' | 'holds' | 'broken' | 'skipped' }
  /** `settling`: it is met, but not yet for as long as `stable` asks. */
  | { readonly is: 'waiting' | 'settling'; readonly until: Milliseconds }
  | { readonly is: 'late'; readonly limit: 'timeout' | 'deadline' | 'peers' };

export type WaitStatuses = ReadonlyMap<string, WaitStatus>;

export type Unmet = { readonly is: 'broken' | 'late'; readonly names: readonly string[] };

export interface WaitDecision {
  /** `holds`: all required ones are met, and no optional one is open. `wakeAt`: when time alone changes the verdict. */
  readonly verdict: { readonly is: 'holds' } | { readonly is: 'waiting'; readonly wakeAt: Milliseconds } | Unmet;
  readonly statuses: WaitStatuses;
}

/** Required prerequisites get this long for their first check, so that all broken ones are reported together. */
const firstLooksWithin: Milliseconds = 2000;

export const isOpen = (is?: WaitStatus['is']): boolean => is === 'pending' || is === 'waiting' || is === 'settling';
export const isGivenUp = (is?: WaitStatus['is']): boolean => is === 'broken' || is === 'late';
export const isUnmet = (verdict: WaitDecision['verdict']): verdict is Unmet => isGivenUp(verdict.is);

/**
 * Prerequisites that are not awaited have no deadline and decide nothing. With `onUnmet: first`, the first required one
 * that is broken or late decides. With `all`, the run waits for the others first.
 */
export function decideWait(
  all: readonly PrerequisiteSnapshot[],
  now: Milliseconds,
  deadlineAt: Milliseconds,
  onUnmet: 'first' | 'all',
): WaitDecision {
  const names = countedNames(all);
  const limitOf = ({ name }: PrerequisiteSnapshot) => (names.has(name) ? deadlineAt : Infinity);
  const statuses = new Map(all.map(one => [one.name, waitStatusOf(one, now, limitOf(one))]));
  const at = ({ name }: PrerequisiteSnapshot) => statuses.get(name)?.is;
  const counted = all.filter(({ name }) => names.has(name));
  const required = counted.filter(standing => standing.required);
  const lost = required.filter(one => isGivenUp(at(one)));
  const stuck = withoutTurn(all, lost, statuses);
  const anyOpen = counted.some(one => isOpen(at(one)) && !stuck.has(one.name));

  const broken = lost.filter(one => at(one) === 'broken');
  const unseen = broken.length > 0 ? required.filter(({ leftOut, looked }) => !leftOut && !looked) : [];
  const firstLooksUntil = Math.max(...unseen.map(({ watchedAt = -Infinity }) => watchedAt + firstLooksWithin));
  if (lost.length > 0 && (!anyOpen || (onUnmet === 'first' && firstLooksUntil <= now))) {
    // A prerequisite that never got its turn is blamed only if no other is.
    const late = lost.filter(({ watchedAt }) => watchedAt !== undefined);
    const culprits = ([broken, late].find(list => list.length > 0) ?? lost).map(({ name }) => name);
    return { verdict: { is: broken.length > 0 ? 'broken' : 'late', names: culprits }, statuses };
  }
  if (!anyOpen) return { verdict: { is: 'holds' }, statuses };
  const limits = Array.from(statuses.values(), point => ('until' in point ? point.until : Infinity));
  const wakeAt = Math.min(deadlineAt, firstLooksUntil > now ? firstLooksUntil : Infinity, ...limits);
  return { verdict: { is: 'waiting', wakeAt }, statuses };
}

/** The awaited ones and all that they come after, directly or not. Once one is watched, its `after` is irrelevant. */
function countedNames(all: readonly PrerequisiteSnapshot[]): ReadonlySet<string> {
  const unwatched = all.filter(({ watchedAt, leftOut }) => watchedAt === undefined && !leftOut);
  const earlierOf = new Map(unwatched.map(({ name, after }) => [name, after]));
  const names = new Set(all.filter(({ awaited }) => awaited !== false).map(({ name }) => name));
  // The loop also visits names that are added meanwhile.
  for (const name of names) for (const earlier of earlierOf.get(name) ?? []) names.add(earlier);
  return names;
}

/** The names that can never get their turn: the lost ones, and every pending one that follows them, directly or not. */
function withoutTurn(
  all: readonly PrerequisiteSnapshot[],
  lost: readonly PrerequisiteSnapshot[],
  points: WaitStatuses,
): ReadonlySet<string> {
  const pending = all.filter(({ name }) => points.get(name)?.is === 'pending');
  const pairs = pending.flatMap(({ name, after }) => after.map(earlier => ({ earlier, name })));
  const followers = Map.groupBy(pairs, ({ earlier }) => earlier);
  const stuck = new Set([...lost.map(({ name }) => name), ...[...followers.keys()].filter(name => !points.has(name))]);
  for (const earlier of stuck) for (const { name } of followers.get(earlier) ?? []) stuck.add(name);
  return stuck;
}

/** True if a prerequisite no longer delays those after it: it holds, is left out, or is optional and given up. */
export function isSettled(
  one: Pick<PrerequisiteSnapshot, 'required'> | undefined,
  point: WaitStatus | undefined,
): boolean {
  return point?.is === 'holds' || point?.is === 'skipped' || (!one?.required && isGivenUp(point?.is));
}

export function waitStatusOf(standing: PrerequisiteSnapshot, now: Milliseconds, deadlineAt: Milliseconds): WaitStatus {
  if (standing.leftOut === true) return { is: 'skipped' };
  if (standing.status === 'broken') return { is: 'broken' };
  const { metSince = Infinity } = standing;
  const stableAt = metSince + standing.stable;
  if (now >= stableAt) return { is: 'holds' };
  if (now >= deadlineAt) return { is: 'late', limit: 'deadline' };

  const { watchedAt = Infinity, timeout = Infinity, firstMetAt = Infinity } = standing;
  const timeoutAt = watchedAt + timeout;
  const ownLimit = firstMetAt < timeoutAt ? Infinity : timeoutAt;
  if (now >= ownLimit) return { is: 'late', limit: 'timeout' };
  if (standing.isCutShort === true) return { is: 'late', limit: 'peers' };
  if (standing.watchedAt === undefined) return { is: 'pending' };
  const limit = Math.min(ownLimit, deadlineAt);
  return metSince === Infinity ? { is: 'waiting', until: limit } : { is: 'settling', until: Math.min(stableAt, limit) };
}
