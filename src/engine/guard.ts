/**
 * Reads the records of the rejoin guard, and decides what they mean for this boot. rejoin.ts and `muster release` use
 * it.
 */
import { dirname } from 'node:path';
import * as z from 'zod/mini';
import type { Rejoin } from '../config/config.ts';
import { formatDuration } from '../lib/duration.ts';
import { formatMoment, isoTime, millisecondsOf } from '../lib/iso-time.ts';
import { messageOf } from '../lib/text.ts';
import type { Clock, Files } from '../ports.ts';

export const guardUnit = 'muster-guard.service';
export const guardFolder = '/var/lib/muster/guard';

// Only units/muster-guard writes the two marks. Their names carry the meaning, because a full disk still takes a new
// name, and no crash leaves half of one.
/** This mark exists while the cluster runs and after a crash. It contains the id of the run. */
const runningMark = 'running';
/** This mark exists after an orderly stop. If both exist, `running` counts. */
const cleanMark = 'clean';
/** Only muster writes this file. */
const recordName = 'record.json';

export const guardFiles = [runningMark, `${runningMark}.new`, `${runningMark}.earlier`, cleanMark, recordName] as const;

const pathOf = (name: string): string => `${guardFolder}/${name}`;

export interface GuardOptions {
  readonly files: Pick<Files, 'read' | 'type' | 'entry' | 'write'>;
  readonly clock: Pick<Clock, 'wallTime'>;
  readonly bootId: string;
  readonly rejoin: Rejoin;
}

/** The fields of the decision are unset if they are unknown. */
export interface GuardAnswer extends Partial<RejoinDecision> {
  /** Describes a problem of the guard that does not stop the run. */
  readonly trouble: string | undefined;
}

export interface RejoinGuard {
  /** Decides without changing anything. Call it only while the cluster and the guard unit are stopped. Never throws. */
  look(): Promise<GuardAnswer>;
  /** Decides, and records on disk that a run is waiting. Never throws. */
  enter(): Promise<GuardAnswer>;
  /** Records that the run has ended, so that a later reset does not count as one of a waiting node. Never throws. */
  leave(): Promise<void>;
  /** True if the guard unit has recorded that the cluster runs. Throws if that cannot be read. */
  isMarked(): Promise<boolean>;
  /** Releases a held node. Throws if that cannot be recorded. */
  release(once: boolean): Promise<void>;
}

/** True if the settings depend on how the node went down. Otherwise muster does not use the guard's files. */
export function usesGuard({ afterUncleanShutdown, maxUncleanBoots, pause }: Rejoin): boolean {
  return afterUncleanShutdown === 'hold' || maxUncleanBoots !== undefined || pause > 0;
}

export function createRejoinGuard({ files, clock, rejoin, bootId }: GuardOptions): RejoinGuard {
  const save = (record: GuardRecord) => files.write(pathOf(recordName), printRecord(record));
  const consider = async (write: boolean): Promise<GuardAnswer> => {
    if (!usesGuard(rejoin)) return { held: undefined, trouble: undefined };

    const step = 'if only the record is damaged: muster release';
    const advice = `make sure that ${guardFolder} can be read and written and has free space: ${seeDisk}; then: muster up`;
    try {
      const { damaged, ...stored } = await read(files);
      const damage = `${pathOf(recordName)}, which counts the crashes of this node, is damaged`;
      if (damaged && rejoin.afterUncleanShutdown === 'hold') return inDoubt(rejoin, damage, advice, step);
      const decision = decideRejoin({ ...stored, rejoin, bootId, now: clock.wallTime().toISOString() });
      if (write) await save(decision.record);
      return { ...decision, trouble: damaged ? `${damage}, so the count starts again at 0` : undefined };
    } catch (error) {
      const trouble = `the rejoin guard cannot ${write ? 'read and write' : 'read'} ${guardFolder} (${messageOf(error)})`;
      return inDoubt(rejoin, trouble, advice, step);
    }
  };

  let entered: Promise<GuardAnswer> | undefined;
  return {
    look: () => consider(false),
    enter: () => (entered = consider(true)),
    async leave() {
      const record = (await entered)?.record;
      if (record && record.waiting !== null) await save({ ...record, waiting: null }).catch(() => undefined);
    },
    isMarked: async () => (await files.read(pathOf(runningMark))) !== undefined,
    release: async once => save(recordRelease({ ...(await read(files)), bootId, now: '' }, once)),
  };
}

export const seeDisk = `df ${guardFolder}; findmnt -T ${guardFolder}`;

/** With `hold`, an unknown state counts as a crash. */
export function inDoubt({ afterUncleanShutdown }: Rejoin, trouble: string, advice: string, step: string): GuardAnswer {
  if (afterUncleanShutdown !== 'hold') return { held: undefined, trouble };
  const reason = `${trouble}, so muster cannot tell whether this node crashed (rejoin: afterUncleanShutdown: hold)`;
  return { held: { reason, advice: `${advice}; ${step}`, step }, trouble };
}

type Stored = Pick<GuardFacts, 'lastRun' | 'record'> & { readonly damaged: boolean };

async function read(files: GuardOptions['files']): Promise<Stored> {
  // Below a plain file, every mark would seem to be absent.
  for (const path of [dirname(guardFolder), guardFolder])
    if ((await files.type(path)) === 'file') throw new Error(`${path} is not a folder`);

  const paths = [runningMark, cleanMark, recordName].map(pathOf);
  const [running, clean, text] = await Promise.all(paths.map(path => files.read(path)));
  const record = text === undefined ? emptyGuardRecord : parseRecord(text);

  const end = markOf(running, clean);
  const modified = end && (await files.entry(pathOf(end)))?.modifiedAt;
  const at = modified === undefined ? undefined : isoTime(modified);
  // On a full disk the file has no id of the run, so use its time instead.
  const run = (running ?? clean ?? '').trim() || (at ?? '');
  return { lastRun: end && { run, end, at }, record: record ?? emptyGuardRecord, damaged: record === undefined };
}

/** Returns the mark that counts, given the contents of both files. */
function markOf(running: string | undefined, clean: string | undefined): LastRun['end'] | undefined {
  if (running !== undefined) return runningMark;
  return clean === undefined ? undefined : cleanMark;
}

/** The last known run of the cluster. */
export interface LastRun {
  readonly run: string;
  /** The end is `running` if the cluster was not stopped in order. */
  readonly end: 'running' | 'clean';
  /** The wall-clock time of the record. It is only shown, and decides nothing. */
  readonly at: string | undefined;
}

export interface GuardFacts {
  readonly rejoin: Rejoin;
  readonly lastRun: LastRun | undefined;
  readonly record: GuardRecord;
  readonly bootId: string;
  /** The present time in ISO 8601. */
  readonly now: string;
}

export interface RejoinDecision {
  /**
   * The reason and advice for a held node, or undefined if the node may join. `step` is the last step of the advice.
   */
  readonly held: { readonly reason: string; readonly advice: string; readonly step: string } | undefined;
  /** True if the node has crashed since the cluster was last stopped in order. */
  readonly hasCrashed: boolean;
  /** The new record. If the node may join, it notes that a run is waiting. */
  readonly record: GuardRecord;
}

const thenRelease = 'then: muster release';

/** The record keeps this many crashes. That is enough, because `maxUncleanBoots` is at most 100. */
const mostRemembered = 101;

/** Decides if this node may join, while the cluster and the guard unit are stopped. Only `within` uses a clock. */
export function decideRejoin(facts: GuardFacts): RejoinDecision {
  const { rejoin, lastRun, record, bootId, now } = facts;
  const { maxUncleanBoots: most, within = Infinity } = rejoin;
  const known = learn(facts);
  // Crashes with a time in the future count, because the clock was set back and their age is unknown.
  const counted = known.unclean.filter(({ at }) => !(millisecondsOf(now) - millisecondsOf(at) > within));
  const tooMany = most !== undefined && (known.tooMany || counted.length > most);

  const isReleasedOnce = record.once?.boot === bootId && record.once.run === (lastRun?.run ?? null);
  const heldForLoop = (): RejoinDecision['held'] => (tooMany ? holdLoop(counted, facts) : undefined);
  const held = isReleasedOnce ? undefined : (holdUnclean(facts) ?? heldForLoop());

  const hasCrashed = lastRun?.end === 'running' || known.unclean.length > 0;
  return { held, hasCrashed, record: { ...known, tooMany, waiting: held ? null : bootId } };
}

/**
 * Returns the record after `muster release`. It names the run, so it never covers a later crash. `once` keeps the
 * count.
 */
export function recordRelease({ lastRun, record, bootId }: Omit<GuardFacts, 'rejoin'>, once: boolean): GuardRecord {
  const run = lastRun?.run ?? null;
  if (once) return { ...record, once: { run, boot: bootId } };
  return { ...record, unclean: [], tooMany: false, released: run, once: null };
}

/** Adds what happened since the last decision. Each crashed run and each reset of a waiting node counts once. */
function learn({ lastRun, record, bootId, now }: GuardFacts): GuardRecord {
  const isNew = lastRun !== undefined && (record.seen?.run !== lastRun.run || record.seen.end !== lastRun.end);
  const seen = lastRun ? { run: lastRun.run, end: lastRun.end } : null;
  // After an orderly stop there is no loop, and earlier resets do not matter.
  if (isNew && lastRun.end === 'clean') return { ...record, seen, unclean: [], tooMany: false };

  const wasResetWhileWaiting = record.waiting !== null && record.waiting !== bootId;
  const unclean = [...record.unclean];
  if (isNew) unclean.push({ at: now, what: 'stack' });
  else if (wasResetWhileWaiting) unclean.push({ at: now, what: 'waiting' });
  return { ...record, seen, unclean: unclean.slice(-mostRemembered) };
}

function holdUnclean({ rejoin, lastRun, record }: GuardFacts): RejoinDecision['held'] {
  if (rejoin.afterUncleanShutdown !== 'hold' || lastRun?.end !== 'running' || record.released === lastRun.run) return;
  const since = lastRun.at === undefined ? '' : `, up since ${formatMoment(lastRun.at)},`;
  return {
    reason: `the cluster on this node${since} was not stopped in order, because the node crashed, was fenced or lost power, or a service failed`,
    advice: `to find out why: journalctl -b -1 -e; on a peer: stonith_admin --history "*"; ${thenRelease}; after a power cut of the site, release each node`,
    step: thenRelease,
  };
}

function holdLoop(counted: GuardRecord['unclean'], { rejoin, now }: GuardFacts): RejoinDecision['held'] {
  const { maxUncleanBoots: most = 0, within } = rejoin;
  const limit = `rejoin: maxUncleanBoots: ${most}${within === undefined ? '' : `, within: ${formatDuration(within)}`}`;
  const waited = counted.filter(({ what }) => what === 'waiting').length;
  const whileWaiting = waited === 0 ? '' : `, ${waited} of them while it waited for its prerequisites`;
  const [first] = counted;
  const since = first ? ` since ${formatMoment(first.at)}` : '';
  const what =
    counted.length > most
      ? `this node crashed, was fenced or lost power ${counted.length} times in a row${since}${whileWaiting}`
      : `this node crashed, was fenced or lost power too often before ${formatMoment(now)}, and was not released since`;

  return {
    reason: `${what}, so it may be in a fence loop (${limit})`,
    advice: `to find out why: journalctl --list-boots; journalctl -b -1 -e; on a peer: stonith_admin --history "*"; ${thenRelease}`,
    step: thenRelease,
  };
}

const run = z.nullable(z.string());

/** muster remembers these facts between boots, in one file that is always replaced as a whole. */
const schema = z.looseObject({
  schema: z.literal('muster.guard/1'),
  /** The state of the guard unit at the last decision. */
  seen: z.nullable(z.looseObject({ run: z.string(), end: z.enum(['running', 'clean']) })),
  /** Crashes since the last orderly stop or release, oldest first, with the time when each was found. */
  unclean: z.array(z.looseObject({ at: z.string(), what: z.enum(['stack', 'waiting']) })),
  /** The boot in which a run of muster is in progress, or null if there is none. */
  waiting: z.nullable(z.string()),
  /** True if there were too many crashes, and the node was not released since. */
  tooMany: z.boolean(),
  /** The crashed run that was released. */
  released: run,
  /** The release by `muster release --once`. It counts until the cluster starts or this boot ends. */
  once: z.nullable(z.looseObject({ run, boot: z.string() })),
});

export type GuardRecord = Readonly<z.infer<typeof schema>>;

export const emptyGuardRecord: GuardRecord = {
  schema: 'muster.guard/1',
  seen: null,
  unclean: [],
  waiting: null,
  tooMany: false,
  released: null,
  once: null,
};

/** Returns undefined if the record is damaged or from another version. */
export function parseRecord(text: string): GuardRecord | undefined {
  try {
    return schema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

export function printRecord(record: GuardRecord): string {
  return `${JSON.stringify(record, null, 2)}\n`;
}
