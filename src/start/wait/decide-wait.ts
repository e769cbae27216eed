/**
 * Decides from the latest check results whether the wait for prerequisites is over. The functions are pure, so they
 * judge all prerequisites at the same instant.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { ObservationStatus } from '../../prerequisites/condition.ts';

/** The known state of one prerequisite at a moment. Times come from `ports.clock`, and are no wall-clock times. */
export interface PrerequisiteSnapshot {
  readonly name: string;
  readonly required: boolean;
  readonly after: readonly string[];
  readonly timeout: Milliseconds | undefined;
  readonly stable: Milliseconds;
  /** The time at which its first check began. It is undefined while the run waits for the prerequisites in `after`. */
  readonly watchedAt: Milliseconds | undefined;
  readonly status: ObservationStatus;
  /** True if a check has ended, even if its result is `unknown`. */
  readonly wasChecked: boolean;
  /** The time since which the prerequisite has been met without a break. */
  readonly metSince: Milliseconds | undefined;
  /**
   * The time at which the prerequisite was first met. If that was within its `timeout`, only the run's deadline applies
   * when it becomes unmet again.
   */
  readonly firstMetAt: Milliseconds | undefined;
  /** False if nothing waits for the prerequisite at this moment. */
  readonly awaited?: boolean;
  /** True if the run has skipped the prerequisite. */
  readonly isSkipped?: boolean;
  /**
   * True if muster gives up this optional prerequisite, because the peers might fence this node if it waited longer.
   */
  readonly isCutShort?: boolean;
}

export type PrerequisiteWaitStatus =
  /**
   * A `pending` prerequisite is not checked yet, because it waits for those in its `after`. `holds` means met. muster
   * does not wait for a `skipped` one.
   */
  | { readonly is: 'pending' | 'holds' | 'broken' | 'skipped' }
  /** A `settling` prerequisite is met, but not yet for as long as `stable` asks. */
  | { readonly is: 'waiting' | 'settling'; readonly until: Milliseconds }
  | { readonly is: 'late'; readonly limit: 'timeout' | 'deadline' | 'peers' };

export type WaitStatusByPrerequisite = ReadonlyMap<string, PrerequisiteWaitStatus>;

export type FailedWaitVerdict = { readonly is: 'broken' | 'late'; readonly names: readonly string[] };

export interface WaitDecision {
  /**
   * `holds` means that all required prerequisites are met, and muster waits for no optional one. With `waiting`, decide
   * again at `wakeAt`, when a time limit ends.
   */
  readonly verdict:
    | { readonly is: 'holds' }
    | { readonly is: 'waiting'; readonly wakeAt: Milliseconds }
    | FailedWaitVerdict;
  readonly statuses: WaitStatusByPrerequisite;
}

/** The cluster waits this long for a check of a prerequisite that only a later service requires. */
export const checkGraceMs: Milliseconds = 2000;

/** Returns the time until which the first results of these prerequisites are worth waiting for. */
export function computeEndOfFirstChecks(snapshots: readonly PrerequisiteSnapshot[]): Milliseconds {
  const unchecked = snapshots.filter(({ isSkipped, wasChecked }) => !isSkipped && !wasChecked);
  return Math.max(...unchecked.map(({ watchedAt = -Infinity }) => watchedAt + checkGraceMs));
}

export const isStillAwaited = (is?: PrerequisiteWaitStatus['is']): boolean =>
  is === 'pending' || is === 'waiting' || is === 'settling';
export const isBrokenOrLate = (is?: PrerequisiteWaitStatus['is']): boolean => is === 'broken' || is === 'late';
export const hasWaitFailed = (verdict: WaitDecision['verdict']): verdict is FailedWaitVerdict =>
  isBrokenOrLate(verdict.is);

/**
 * Decides whether the wait is over. Only prerequisites that muster currently waits for count. With `onUnmet: first`,
 * one required prerequisite that is broken or late ends the wait. With `snapshots`, muster first waits for the others.
 */
export function decideWait(
  snapshots: readonly PrerequisiteSnapshot[],
  now: Milliseconds,
  deadlineAt: Milliseconds,
  onUnmet: 'first' | 'all',
): WaitDecision {
  const names = listDelayingNames(snapshots);
  const getDeadline = ({ name }: PrerequisiteSnapshot) => (names.has(name) ? deadlineAt : Infinity);
  const statuses = new Map(
    snapshots.map(snapshot => [snapshot.name, computeWaitStatus(snapshot, now, getDeadline(snapshot))]),
  );
  const getStatus = ({ name }: PrerequisiteSnapshot) => statuses.get(name)?.is;

  const counted = snapshots.filter(({ name }) => names.has(name));
  const required = counted.filter(snapshot => snapshot.required);
  const failed = required.filter(snapshot => isBrokenOrLate(getStatus(snapshot)));
  const unreachable = listUnreachable(snapshots, failed, statuses);
  const isAnyAwaited = counted.some(snapshot => isStillAwaited(getStatus(snapshot)) && !unreachable.has(snapshot.name));

  const broken = failed.filter(snapshot => getStatus(snapshot) === 'broken');
  // That short wait lets muster report all broken prerequisites together.
  const firstChecksUntil = computeEndOfFirstChecks(broken.length > 0 ? required : []);
  if (failed.length > 0 && (!isAnyAwaited || (onUnmet === 'first' && firstChecksUntil <= now))) {
    const culprits = pickCulprits(failed, broken).map(({ name }) => name);
    return { verdict: { is: broken.length > 0 ? 'broken' : 'late', names: culprits }, statuses };
  }

  if (!isAnyAwaited) return { verdict: { is: 'holds' }, statuses };
  const limits = Array.from(statuses.values(), status => ('until' in status ? status.until : Infinity));
  const wakeAt = Math.min(deadlineAt, firstChecksUntil > now ? firstChecksUntil : Infinity, ...limits);
  return { verdict: { is: 'waiting', wakeAt }, statuses };
}

/**
 * Picks the prerequisites to blame for a failed wait: broken ones, or else late ones. One that was never checked
 * because of its `after` is blamed last.
 */
function pickCulprits(
  failed: readonly PrerequisiteSnapshot[],
  broken: readonly PrerequisiteSnapshot[],
): readonly PrerequisiteSnapshot[] {
  if (broken.length > 0) return broken;
  const late = failed.filter(({ watchedAt }) => watchedAt !== undefined);
  if (late.length > 0) return late;
  return failed;
}

/**
 * Returns the names of the prerequisites that can delay the start: those that muster waits for, and recursively those
 * in their `after` lists. It ignores the `after` list of a prerequisite whose checks have already begun.
 */
function listDelayingNames(snapshots: readonly PrerequisiteSnapshot[]): ReadonlySet<string> {
  const unwatched = snapshots.filter(({ watchedAt, isSkipped }) => watchedAt === undefined && !isSkipped);
  const afterByName = new Map(unwatched.map(({ name, after }) => [name, after]));
  const names = new Set(snapshots.filter(({ awaited }) => awaited !== false).map(({ name }) => name));
  // Iterating a Set also visits entries added in the loop, so this follows `after` lists to any depth.
  for (const name of names) for (const earlier of afterByName.get(name) ?? []) names.add(earlier);
  return names;
}

/**
 * Returns the required prerequisites that are broken or late, and all that can never be checked because they come
 * `after` those.
 */
function listUnreachable(
  snapshots: readonly PrerequisiteSnapshot[],
  failed: readonly PrerequisiteSnapshot[],
  statuses: WaitStatusByPrerequisite,
): ReadonlySet<string> {
  const pending = snapshots.filter(({ name }) => statuses.get(name)?.is === 'pending');
  const pairs = pending.flatMap(({ name, after }) => after.map(earlier => ({ earlier, name })));
  const followers = Map.groupBy(pairs, ({ earlier }) => earlier);
  const unreachable = new Set([
    ...failed.map(({ name }) => name),
    ...[...followers.keys()].filter(name => !statuses.has(name)),
  ]);
  for (const earlier of unreachable) for (const { name } of followers.get(earlier) ?? []) unreachable.add(name);
  return unreachable;
}

/**
 * True if a prerequisite no longer delays those that list it in `after`. It is then met, skipped, or optional and
 * broken or late.
 */
export function unblocksDependents(
  snapshot: Pick<PrerequisiteSnapshot, 'required'> | undefined,
  status: PrerequisiteWaitStatus | undefined,
): boolean {
  return status?.is === 'holds' || status?.is === 'skipped' || (!snapshot?.required && isBrokenOrLate(status?.is));
}

export function computeWaitStatus(
  snapshot: PrerequisiteSnapshot,
  now: Milliseconds,
  deadlineAt: Milliseconds,
): PrerequisiteWaitStatus {
  if (snapshot.isSkipped === true) return { is: 'skipped' };
  if (snapshot.status === 'broken') return { is: 'broken' };

  const { metSince = Infinity } = snapshot;
  const stableAt = metSince + snapshot.stable;
  if (now >= stableAt) return { is: 'holds' };
  if (now >= deadlineAt) return { is: 'late', limit: 'deadline' };

  const { watchedAt = Infinity, timeout = Infinity, firstMetAt = Infinity } = snapshot;
  const timeoutAt = watchedAt + timeout;
  const ownLimit = firstMetAt < timeoutAt ? Infinity : timeoutAt;
  if (now >= ownLimit) return { is: 'late', limit: 'timeout' };
  if (snapshot.isCutShort === true) return { is: 'late', limit: 'peers' };

  if (snapshot.watchedAt === undefined) return { is: 'pending' };
  const limit = Math.min(ownLimit, deadlineAt);
  return metSince === Infinity ? { is: 'waiting', until: limit } : { is: 'settling', until: Math.min(stableAt, limit) };
}

/** True if a required prerequisite needs more time. Only the deadline ends an optional one without a `timeout` before it. */
export function needsLongerDeadline(
  prerequisites: readonly Pick<PrerequisiteSnapshot, 'name' | 'required' | 'timeout'>[],
  statuses: WaitStatusByPrerequisite,
): boolean {
  const lacksRequired = prerequisites.some(({ name, required }) => required && isStillAwaited(statuses.get(name)?.is));
  const isChecked = (name: string): boolean => ['waiting', 'settling'].includes(statuses.get(name)?.is ?? '');
  return (
    lacksRequired &&
    prerequisites.some(({ name, required, timeout }) => isChecked(name) && (required || timeout !== undefined))
  );
}

export function listUnmet(names: ReadonlySet<string>, statuses: WaitStatusByPrerequisite): string[] {
  return [...names].filter(name => statuses.get(name)?.is !== 'holds');
}
