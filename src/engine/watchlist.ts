/** The latest observation of each prerequisite, for the judge. */
import type { Config, Prerequisite } from '../config/config.ts';
import { withHint, type Condition, type Observation, type UnitToStart } from '../kinds/condition.ts';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Clock } from '../ports.ts';
import type { Emit, LeftOut } from './context.ts';
import { isSettled, judge, type Judgement, type Standing, type Standpoint } from './judge.ts';
import type { Started } from './start-prerequisite.ts';

/** Watches the prerequisites and keeps their latest observations, for the judge. */
export interface Watchlist {
  /** Judges now, of what is waited for (default: all); begins the watch of those whose turn has come; tells what changed as events. */
  judge(deadlineAt: Milliseconds, onUnmet: 'first' | 'all', awaited?: ReadonlySet<string>): Judgement;
  /**
   * The last look before a start: looks again, all at once, at met ones whose observation is older than its `freshFor`, and lets those
   * with a `catchUp` catch up. A check after `since` counts as fresh, because slow checks would otherwise repeat endlessly. Returns true if any was
   * checked; then judge again.
   */
  refresh(signal: AbortSignal, since: Milliseconds, awaited?: ReadonlySet<string>): Promise<boolean>;
  /**
   * One look at each that is not watched yet, without waiting, and the end of its watch; for a stack that is up already. Those
   * that are still waited for are left alone. Returns the names of those that are not met.
   */
  lookOnce(signal: AbortSignal, awaited?: ReadonlySet<string>): Promise<string[]>;
  /** Goes on watching these, but tells nothing of them until they are judged as awaited again. */
  hush(names: ReadonlySet<string>): void;
  /** Ends all other watches. A reported prerequisite that is still open counts as skipped. */
  keepOnly(names: ReadonlySet<string>): void;
  /** Waits for one no longer and tells so, unless it holds at this moment, is left out already, or is none of these. */
  leaveOut(name: string, leftOut: LeftOut): void;
  /** Another list: those that are the same keep their watch and their times, the watches of the rest end. */
  replace(prerequisites: readonly Prerequisite[]): void;
  /** Ends all watches; nothing more is told. */
  abandon(): void;
  /** The latest observation of one. */
  observationOf(name: string): Observation;
}

export interface WatchlistOptions {
  readonly prerequisites: readonly Prerequisite[];
  readonly conditionOf: (prerequisite: Prerequisite) => Condition;
  readonly clock: Clock;
  readonly emit: Emit;
  /** Starts a unit that a prerequisite wants started; `note` says why it did not come of it. Never rejects. */
  readonly start: (unit: UnitToStart, note: (text: string) => void, signal: AbortSignal) => Promise<Started>;
  /** What is left out; `leaveOut` adds to it. What is in it from the beginning has been told. */
  readonly leftOut: Map<string, LeftOut>;
  /** Called if `judge` has to run again. */
  readonly onChange: () => void;
  /** Ends all watches. */
  readonly signal: AbortSignal;
}

const detailsEvery: Milliseconds = 60_000;

export function createWatchlist(options: WatchlistOptions): Watchlist {
  const { clock, emit, signal, leftOut } = options;
  const create = (prerequisite: Prerequisite) => createItem(prerequisite, options.conditionOf(prerequisite));
  const isLeftOut = ({ prerequisite }: WatchedItem) => leftOut.has(prerequisite.name);
  let items = options.prerequisites.map(create);
  /** Of a dry run: what would only come by a start. */
  const wouldStart = new Set<string>();
  // One listener: a signal made of two for each of a thousand takes its time and room.
  const endAll = () => endWatches(items, signal.reason);
  signal.addEventListener('abort', endAll, { once: true });
  if (signal.aborted) endAll();

  const tellObservation = (item: WatchedItem) => {
    const { observation, toldObservation: last } = item;
    if (item.hushed || sameObservation(observation, last)) return;
    // An offset or a count that changes while it holds is no news each time, and a wait may last for hours.
    if (observation.status === 'met' && last.status === 'met' && clock.now() - item.toldAt < detailsEvery) return;
    item.toldAt = clock.now();
    item.toldObservation = observation;
    const { status, reason, hint } = observation;
    emit({ type: 'prerequisite-observed', name: item.prerequisite.name, status, reason, ...withHint(hint) });
  };

  const observe = (item: WatchedItem, seen: Observation, lookedAt: Milliseconds = clock.now()) => {
    const observation = withNotes(seen, item.notes);
    const isNews = observation.status !== item.observation.status || item.lookedAt === -Infinity;
    item.lookedAt = lookedAt;
    item.seen = seen;
    if (observation.status === 'met') {
      item.metSince ??= clock.now();
      item.firstMetAt ??= item.metSince;
    } else {
      item.metSince = undefined;
      item.lostBy = observation.reason;
    }
    item.observation = observation;
    tellObservation(item);
    // Of another reason for the same the judge makes nothing, and with many polled ones there is one all the time.
    if (isNews) options.onChange();
  };

  const leaveOut = (item: WatchedItem, left: LeftOut) => {
    const { name } = item.prerequisite;
    leftOut.set(name, left);
    endWatches([item]);
    emit({ type: 'prerequisite-skipped', name, ...left });
  };

  const begin = (item: WatchedItem) => {
    const ended = item.end.signal;
    item.watchedAt = clock.now();
    emit({ type: 'prerequisite-watched', name: item.prerequisite.name });
    const watch = () => item.condition.watch((observation, lookedAt) => observe(item, observation, lookedAt), ended);
    const { starts = [] } = item.condition;
    const startedFirst = item.prerequisite.after.find(name => wouldStart.has(name));
    if (starts.length === 0 && startedFirst === undefined) {
      watch();
      return;
    }
    const note = (text: string) => {
      item.notes.push(text);
      if (item.observation.status !== 'met' && !ended.aborted) observe(item, item.seen, item.lookedAt);
    };
    // Watched once systemd has the job: a failure from before is no reason to give up.
    const begun = Promise.all(starts.map(unit => options.start(unit, note, ended))).then(async started => {
      const unproved = started.includes('would-start')
        ? 'would be started by muster, so it is not waited for'
        : startedFirst !== undefined && `comes after ${startedFirst}, so it is not waited for either`;
      if (unproved !== false && (await leaveUnproved(item, unproved, ended))) return;
      if (!ended.aborted) watch();
    });
    begun.catch(ignoreAbort(ended));
  };

  /** In a dry run what a start would bring is looked at once and not waited for, unless it is there, or broken whatever is started. */
  const leaveUnproved = async (item: WatchedItem, why: string, ended: AbortSignal): Promise<boolean> => {
    const { name } = item.prerequisite;
    const { status, reason } = await item.condition.look(ended);
    if (ended.aborted || status === 'met' || status === 'broken') return false;
    wouldStart.add(name);
    leaveOut(item, { reason: `${why}: ${reason}` });
    options.onChange();
    return true;
  };

  const judgeNow = (deadlineAt: Milliseconds, onUnmet: 'first' | 'all', awaited?: ReadonlySet<string>) => {
    const standings = items.map(item => ({
      ...standingOf(item),
      leftOut: isLeftOut(item),
      awaited: awaited?.has(item.prerequisite.name) ?? true,
    }));
    return judge(standings, clock.now(), deadlineAt, onUnmet);
  };

  const beginThoseWhoseTurnHasCome = (judgeThem: () => Judgement) => {
    const open = items.filter(item => item.watchedAt === undefined && !item.end.signal.aborted && !isLeftOut(item));
    if (open.length === 0) return;
    const { standpoints } = judgeThem();
    const standings = items.map(item => standingOf(item));
    const byName = new Map(standings.map(standing => [standing.name, standing]));
    for (const item of open) {
      const settled = item.prerequisite.after.every(name => {
        const standing = byName.get(name);
        return standing !== undefined && isSettled(standing, standpoints.get(name));
      });
      if (settled) begin(item);
    }
  };

  return {
    judge(deadlineAt, onUnmet, awaited) {
      for (const item of items) {
        if (!item.hushed || awaited?.has(item.prerequisite.name) === false) continue;
        item.hushed = false;
        tellObservation(item);
      }
      beginThoseWhoseTurnHasCome(() => judgeNow(deadlineAt, onUnmet, awaited));
      const judgement = judgeNow(deadlineAt, onUnmet, awaited);
      for (const item of items) {
        const point = judgement.standpoints.get(item.prerequisite.name);
        if (!item.hushed && !item.end.signal.aborted) tellChange(item, point, emit);
      }
      return judgement;
    },

    async refresh(lookSignal, since, awaited) {
      const isOld = ({ condition: { freshFor }, prerequisite: { stable }, lookedAt, metSince = 0 }: WatchedItem) => {
        if (freshFor === undefined) return false;
        // One look proves nothing of what is to be `stable`.
        return clock.now() - lookedAt > freshFor || (stable > 0 && lookedAt <= metSince);
      };
      const again = items.filter(item => {
        const { name } = item.prerequisite;
        if (awaited?.has(name) === false || leftOut.has(name)) return false;
        if (item.observation.status !== 'met') return false;
        if (item.condition.catchUp !== undefined && item.caughtUpAt < since) return true;
        return isOld(item) && item.lookedAt < since;
      });
      await Promise.all(
        again.map(async item => {
          const { catchUp } = item.condition;
          item.caughtUpAt = clock.now();
          if (catchUp) await untilAborted(catchUp(), lookSignal);
          if (isOld(item)) observe(item, await item.condition.look(lookSignal));
        }),
      );
      return again.length > 0;
    },

    async lookOnce(lookSignal, awaited) {
      const others = items.filter(item => awaited?.has(item.prerequisite.name) !== true && !isLeftOut(item));
      endWatches(others);
      // Behind what must not wait, or takes longest: the start of what is down, and the proof of the services.
      const behind = clock.sleep(0, lookSignal);
      await Promise.all([
        behind,
        ...others.map(async item => {
          const { name } = item.prerequisite;
          if (item.watchedAt === undefined) emit({ type: 'prerequisite-watched', name });
          // Also where the first look of its watch, which has just ended, did not come to its end.
          if (item.lookedAt === -Infinity) {
            await behind;
            observe(item, await item.condition.look(lookSignal));
          }
          if (item.observation.status === 'met') item.told = item.told === 'holds' ? 'holds' : tellMet(name, emit);
          else
            emit({
              type: 'prerequisite-skipped',
              name,
              reason: 'not waited for, because the cluster is already running',
            });
        }),
      ]);
      return others.filter(item => item.observation.status !== 'met').map(item => item.prerequisite.name);
    },

    hush(names) {
      for (const item of items) item.hushed ||= names.has(item.prerequisite.name);
    },

    keepOnly(names) {
      const others = items.filter(
        ({ prerequisite: { name }, end }) => !names.has(name) && !end.signal.aborted && !leftOut.has(name),
      );
      endWatches(others);
      for (const { prerequisite, hushed, told } of others) {
        const { name } = prerequisite;
        const open = told === undefined || told === 'pending' || told === 'waiting' || told === 'settling';
        if (!hushed && open)
          emit({
            type: 'prerequisite-skipped',
            name,
            reason: 'not waited for, because the service that requires it is already running',
          });
      }
    },

    leaveOut(name, left) {
      const item = items.find(({ prerequisite }) => prerequisite.name === name);
      if (item && !isLeftOut(item) && item.told !== 'holds') leaveOut(item, left);
    },

    replace(prerequisites) {
      const before = new Map(items.map(item => [item.prerequisite.name, item]));
      items = prerequisites.map(prerequisite => {
        const item = before.get(prerequisite.name);
        if (item && sameContent(item.prerequisite, prerequisite)) return item;
        const left = leftOut.get(prerequisite.name);
        if (left) emit({ type: 'prerequisite-skipped', name: prerequisite.name, ...left });
        return create(prerequisite);
      });
      endWatches([...before.values()].filter(item => !items.includes(item)));
    },

    abandon() {
      signal.removeEventListener('abort', endAll);
      endWatches(items);
    },

    observationOf(name) {
      const item = items.find(({ prerequisite }) => prerequisite.name === name);
      return item?.observation ?? { status: 'unknown', reason: 'no such prerequisite' };
    },
  };
}

// One prerequisite that is watched: what was seen of it, and what of that has been told.

interface WatchedItem {
  readonly prerequisite: Prerequisite;
  readonly condition: Condition;
  watchedAt: Milliseconds | undefined;
  lookedAt: Milliseconds;
  caughtUpAt: Milliseconds;
  observation: Observation;
  /** What the condition told last, before the notes. */
  seen: Observation;
  /** Why starting its units came to nothing. */
  readonly notes: string[];
  metSince: Milliseconds | undefined;
  /** The last reason why it was not met. */
  lostBy: string;
  firstMetAt: Milliseconds | undefined;
  /** The standpoint told last. */
  told: Standpoint['is'] | undefined;
  /** The observation told last. */
  toldObservation: Observation;
  toldAt: Milliseconds;
  hushed: boolean;
  /** Aborts at the end of its watch. */
  readonly end: AbortController;
}

function endWatches(items: readonly WatchedItem[], reason: unknown = new Error('nothing waits for it')): void {
  for (const { end } of items) end.abort(reason);
}

const notYet: Observation = { status: 'unknown', reason: 'not checked yet' };

function sameObservation(one: Observation, other: Observation): boolean {
  return one.status === other.status && one.reason === other.reason && one.hint === other.hint;
}

function withNotes(seen: Observation, notes: readonly string[]): Observation {
  return seen.status === 'met' ? seen : { ...seen, reason: [seen.reason, ...notes].join('; ') };
}

function createItem(prerequisite: Prerequisite, condition: Condition): WatchedItem {
  return {
    prerequisite,
    condition,
    watchedAt: undefined,
    lookedAt: -Infinity,
    caughtUpAt: -Infinity,
    observation: notYet,
    seen: notYet,
    notes: [],
    metSince: undefined,
    lostBy: '',
    firstMetAt: undefined,
    told: undefined,
    toldObservation: notYet,
    toldAt: -Infinity,
    hushed: false,
    end: new AbortController(),
  };
}

function standingOf({
  prerequisite,
  observation: { status },
  watchedAt,
  lookedAt,
  metSince,
  firstMetAt,
}: WatchedItem): Standing {
  const { name, required, after, timeout, stable } = prerequisite;
  const looked = lookedAt !== -Infinity;
  return { name, required, after, timeout, stable, watchedAt, status, looked, metSince, firstMetAt };
}

function tellChange(item: WatchedItem, point: Standpoint | undefined, emit: Emit): void {
  if (point === undefined) return;
  const { name } = item.prerequisite;
  const before = item.told;
  item.told = point.is;
  // A skipped prerequisite is reported when it is skipped.
  if (point.is === before || point.is === 'skipped') return;
  if (point.is === 'holds') {
    emit({ type: 'prerequisite-met', name });
  } else if (before === 'holds') {
    // With `stable`, it may be back already, but must stay met for that time again.
    const { status, reason } = item.observation;
    emit({ type: 'prerequisite-lost', name, reason: status === 'met' ? `for a moment: ${item.lostBy}` : reason });
  }
  if (point.is === 'broken') emit({ type: 'prerequisite-broken', name, reason: item.observation.reason });
  if (point.is === 'late') emit({ type: 'prerequisite-late', name, limit: point.limit });
}

function tellMet(name: string, emit: Emit): 'holds' {
  emit({ type: 'prerequisite-met', name });
  return 'holds';
}

// Pure: what a file that was read again means for a run that waits.

export interface Changes {
  readonly added: readonly string[];
  readonly changed: readonly string[];
  readonly removed: readonly string[];
}

export function changesBetween(before: readonly Prerequisite[], after: readonly Prerequisite[]): Changes {
  const old = new Map(before.map(each => [each.name, each]));
  const names = new Set(after.map(({ name }) => name));
  return {
    added: after.filter(({ name }) => !old.has(name)).map(({ name }) => name),
    changed: after.filter(each => isAnother(old.get(each.name), each)).map(({ name }) => name),
    removed: before.map(({ name }) => name).filter(name => !names.has(name)),
  };
}

/**
 * The keys that a run in progress cannot take over: what follows the gate was looked at and asked for when the run began.
 * With any of them changed the file is not taken over at all, never half of it.
 */
export function needsNewRun(before: Config, after: Config): readonly string[] {
  const keys = ['services', 'stack'] as const;
  return keys.filter(key => JSON.stringify(before[key]) !== JSON.stringify(after[key]));
}

function sameContent(one: Prerequisite, other: Prerequisite): boolean {
  // Both come from the same reader: plain data, its keys in the same order.
  return JSON.stringify(one) === JSON.stringify(other);
}

function isAnother(before: Prerequisite | undefined, after: Prerequisite): boolean {
  return before !== undefined && !sameContent(before, after);
}
