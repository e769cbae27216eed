/** The rejoin guard, as used by a run and by `muster release`. */
import * as z from 'zod/mini';
import type { Rejoin } from '../config/config.ts';
import { formatDuration } from '../lib/duration.ts';
import { formatMoment, isoTime, millisecondsOf } from '../lib/iso-time.ts';
import { messageOf } from '../lib/words.ts';
import type { Clock, Files } from '../ports.ts';

/** The files of the rejoin guard. units/muster-guard uses the same names. */
export const guardUnit = 'muster-guard.service';
export const guardFolder = '/var/lib/muster/guard';
/** Exists while the cluster runs and after a crash. It contains the id of the run. */
const runningMark = 'running';
/** Exists after an orderly stop. If both exist, `running` counts. */
const cleanMark = 'clean';
/** Only muster writes this file. */
const recordName = 'record.json';

export const guardFiles = [runningMark, `${runningMark}.new`, cleanMark, recordName] as const;

const pathOf = (name: string): string => `${guardFolder}/${name}`;

export interface GuardOptions {
  readonly files: Pick<Files, 'read' | 'entry' | 'write'>;
  readonly clock: Pick<Clock, 'wallTime'>;
  readonly bootId: string;
  readonly rejoin: Rejoin;
}

export interface Verdict {
  /** Undefined if this node may join. */
  readonly held: Held | undefined;
  /** Undefined if that is unknown. */
  readonly hasCrashed?: boolean;
  /** Describes a problem of the guard that does not stop the run. */
  readonly trouble: string | undefined;
}

export interface RejoinGuard {
  /** Decides without changing anything. Call it only while the cluster and the guard unit are stopped. Never throws. */
  look(): Promise<Verdict>;
  /** Decides, and records on disk that a run is waiting. Never throws. */
  enter(): Promise<Verdict>;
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

export function createRejoinGuard(options: GuardOptions): RejoinGuard {
  const { files, rejoin, bootId } = options;
  let entered: Promise<GuardRecord | undefined> | undefined;

  const consider = async (write: boolean): Promise<Verdict & { readonly record?: GuardRecord }> => {
    if (!usesGuard(rejoin)) return { held: undefined, trouble: undefined };
    try {
      const { lastRun, record, damaged } = await read(options);
      if (damaged && rejoin.afterUncleanShutdown === 'hold') return refuse(damagedRecord);
      const now = options.clock.wallTime().toISOString();
      const judgement = judge({ rejoin, lastRun, record, bootId, now });
      if (write) await files.write(pathOf(recordName), printRecord(judgement.record));
      return {
        held: judgement.held,
        hasCrashed: judgement.hasCrashed,
        trouble: damaged ? `${damagedRecord}, so the count starts again at 0` : undefined,
        record: judgement.record,
      };
    } catch (error) {
      const trouble = `the rejoin guard cannot ${write ? 'read and write' : 'read'} ${guardFolder} (${messageOf(error)})`;
      return rejoin.afterUncleanShutdown === 'hold' ? refuse(trouble) : { held: undefined, trouble };
    }
  };

  return {
    look: () => consider(false),
    async enter() {
      const considered = consider(true);
      entered = considered.then(({ record }) => record);
      return await considered;
    },
    async leave() {
      const record = await entered;
      if (record?.waiting === undefined || record.waiting === null) return;
      await files.write(pathOf(recordName), printRecord({ ...record, waiting: null })).catch(() => undefined);
    },
    isMarked: async () => (await files.read(pathOf(runningMark))) !== undefined,
    async release(once) {
      const { lastRun, record } = await read(options);
      await files.write(pathOf(recordName), printRecord(release({ lastRun, record, bootId, now: '' }, once)));
    },
  };
}

const whereDamaged = 'if only the record is damaged: muster release';

const damagedRecord = `${guardFolder}/${recordName}, which counts the crashes of this node, is damaged`;

/** With `hold`, an unknown state counts as a crash. */
function refuse(trouble: string): Verdict {
  return {
    held: {
      reason: `${trouble}, so muster cannot tell whether this node crashed (rejoin: afterUncleanShutdown: hold)`,
      advice: `make sure that ${guardFolder} can be read and written and has free space (df ${guardFolder}; findmnt -T ${guardFolder}), then: muster up; ${whereDamaged}`,
      step: whereDamaged,
    },
    trouble,
  };
}

async function read({
  files,
}: GuardOptions): Promise<{ lastRun: LastRun | undefined; record: GuardRecord; damaged: boolean }> {
  const [running, clean, text] = await Promise.all([
    files.read(pathOf(runningMark)),
    files.read(pathOf(cleanMark)),
    files.read(pathOf(recordName)),
  ]);
  const record = text === undefined ? emptyRecord : parseRecord(text);
  const end = running !== undefined ? 'running' : clean !== undefined ? 'clean' : undefined;
  const modified = end && (await files.entry(pathOf(end === 'clean' ? cleanMark : runningMark)))?.modifiedAt;
  const at = modified === undefined ? undefined : isoTime(modified);
  // On a full disk the file has no id of the run, so use its time instead.
  const run = (running ?? clean ?? '').trim() || (at ?? '');
  return { lastRun: end && { run, end, at }, record: record ?? emptyRecord, damaged: record === undefined };
}

// Decides whether this node may join, from the files of the guard unit and muster's own record. Pure. Only `within` depends on a clock.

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

interface Held {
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

// What muster remembers between boots, in one file that is always replaced as a whole.

const run = z.nullable(z.string());

const schema = z.looseObject({
  schema: z.literal('muster.guard/1'),
  /** The state of the guard unit at the last decision. */
  seen: z.nullable(z.looseObject({ run: z.string(), end: z.enum(['running', 'clean']) })),
  /** Crashes since the last orderly stop or release, oldest first, with the time when each was found. */
  unclean: z.array(z.looseObject({ at: z.string(), what: z.enum(['stack', 'waiting']) })),
  /** The boot in which a run of muster is in progress; null if there is none. */
  waiting: z.nullable(z.string()),
  /** True if there were too many, and the node was not released since. */
  tooMany: z.boolean(),
  /** The crashed run that was released. */
  released: run,
  /** Set by `muster release --once`, until the cluster starts or this boot ends. */
  once: z.nullable(z.looseObject({ run, boot: z.string() })),
});

export type GuardRecord = Readonly<z.infer<typeof schema>>;
type UncleanEnd = Readonly<GuardRecord['unclean'][number]>;

export const emptyRecord: GuardRecord = {
  schema: 'muster.guard/1',
  seen: null,
  unclean: [],
  waiting: null,
  tooMany: false,
  released: null,
  once: null,
};

/** Undefined if it is damaged or from another version. */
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
