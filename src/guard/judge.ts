/**
 * Decides whether this node may join, from the files of the guard unit and muster's own record. Pure. Only `within` depends on a clock.
 */
import type { Rejoin } from '../config/config.ts';
import { formatDuration } from '../lib/duration.ts';
import { formatMoment, millisecondsOf } from '../lib/iso-time.ts';
import type { GuardRecord, UncleanEnd } from './record.ts';

/** The last run of the cluster; undefined if none is known. */
export interface LastRun {
  readonly run: string;
  /** `running` if it was not stopped in order. */
  readonly end: 'running' | 'clean';
  /** The wall-clock time of the record. It is only shown, and decides nothing. */
  readonly at: string | undefined;
}

export interface GuardFacts {
  readonly rejoin: Rejoin;
  readonly lastRun: LastRun | undefined;
  readonly record: GuardRecord;
  readonly bootId: string;
  /** ISO 8601. */
  readonly now: string;
}

export interface Held {
  readonly reason: string;
  readonly advice: string;
  /** The last step of the advice. */
  readonly step: string;
}

export interface Judgement {
  /** Undefined if the node may join. */
  readonly held: Held | undefined;
  /** True if the node has crashed since the cluster was last stopped in order. */
  readonly hasCrashed: boolean;
  /** The new record. If the node may join, it notes that a run is waiting. */
  readonly record: GuardRecord;
}

const thenRelease = 'then: muster release';

/** Enough, because `maxUncleanBoots` is at most 100. */
const mostRemembered = 101;

/** Call this only while the cluster and the guard unit are stopped. */
export function judge(facts: GuardFacts): Judgement {
  const known = learn(facts);
  const counted = countedOf(known.unclean, facts);
  const { maxUncleanBoots: most } = facts.rejoin;
  const tooMany = most !== undefined && (known.tooMany || counted.length > most);
  const held = isReleasedOnce(facts)
    ? undefined
    : (holdUnclean(facts) ?? (tooMany ? holdLoop(counted, facts) : undefined));
  const hasCrashed = facts.lastRun?.end === 'running' || known.unclean.length > 0;
  return { held, hasCrashed, record: { ...known, tooMany, waiting: held ? null : facts.bootId } };
}

/** Returns the record after `muster release`. With `once`, the count is kept. */
export function release({ lastRun, record, bootId }: Omit<GuardFacts, 'rejoin'>, once: boolean): GuardRecord {
  const run = lastRun?.run ?? null;
  if (once) return { ...record, once: { run, boot: bootId } };
  return { ...record, unclean: [], tooMany: false, released: run, once: null };
}

/** Adds what happened since the last decision. Each crashed run counts once, and so does each reset of a waiting node. */
function learn({ lastRun, record, bootId, now }: GuardFacts): GuardRecord {
  const isNew = lastRun !== undefined && (record.seen?.run !== lastRun.run || record.seen.end !== lastRun.end);
  const seen = lastRun ? { run: lastRun.run, end: lastRun.end } : null;
  // After an orderly stop there is no loop, and earlier resets do not matter.
  if (isNew && lastRun.end === 'clean') return { ...record, seen, unclean: [], tooMany: false };
  const what = isNew ? 'stack' : record.waiting !== null && record.waiting !== bootId ? 'waiting' : undefined;
  const unclean = what === undefined ? record.unclean : [...record.unclean, { at: now, what } as const];
  return { ...record, seen, unclean: unclean.slice(-mostRemembered) };
}

/** Crashes with a time in the future count, because the clock was set back and their age is unknown. */
function countedOf(unclean: readonly UncleanEnd[], { rejoin: { within }, now }: GuardFacts): readonly UncleanEnd[] {
  if (within === undefined) return unclean;
  return unclean.filter(({ at }) => !(millisecondsOf(now) - millisecondsOf(at) > within));
}

function isReleasedOnce({ lastRun, record, bootId }: GuardFacts): boolean {
  return record.once?.boot === bootId && record.once.run === (lastRun?.run ?? null);
}

function holdUnclean({ rejoin, lastRun, record }: GuardFacts): Judgement['held'] {
  if (rejoin.afterUncleanShutdown !== 'hold' || lastRun?.end !== 'running' || record.released === lastRun.run) return;
  const since = lastRun.at === undefined ? '' : `, up since ${formatMoment(lastRun.at)},`;
  return {
    reason: `the cluster on this node${since} was not stopped in order, because the node crashed, was fenced or lost power, or a service failed`,
    advice: `to find out why: journalctl -b -1 -e, and on a peer: stonith_admin --history "*"; ${thenRelease} (on each node after a power cut of the site)`,
    step: thenRelease,
  };
}

function holdLoop(counted: readonly UncleanEnd[], { rejoin, now }: GuardFacts): Judgement['held'] {
  const { maxUncleanBoots: most = 0, within } = rejoin;
  const limit = `rejoin: maxUncleanBoots: ${most}${within === undefined ? '' : `, within: ${formatDuration(within)}`}`;
  const waited = counted.filter(({ what }) => what === 'waiting').length;
  const while_ = waited === 0 ? '' : `, ${waited} of them while it waited for its prerequisites`;
  const [first] = counted;
  const since = first ? ` since ${formatMoment(first.at)}` : '';
  const what =
    counted.length > most
      ? `this node crashed, was fenced or lost power ${counted.length} times in a row${since}${while_}`
      : `this node crashed, was fenced or lost power too often before ${formatMoment(now)}, and was not released since`;
  return {
    reason: `${what}, so it may be in a fence loop (${limit})`,
    advice: `to find out why: journalctl --list-boots and journalctl -b -1 -e, and on a peer: stonith_admin --history "*"; ${thenRelease}`,
    step: thenRelease,
  };
}
