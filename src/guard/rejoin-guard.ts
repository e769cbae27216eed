/** The rejoin guard, as used by a run and by `muster release`. */
import type { Rejoin } from '../config/config.ts';
import { isoTime } from '../lib/iso-time.ts';
import type { Clock, Store } from '../ports.ts';
import { judge, release, type Held, type LastRun } from './judge.ts';
import { cleanMark, guardFolder, recordName, runningMark } from './places.ts';
import { emptyRecord, parseRecord, printRecord, type GuardRecord } from './record.ts';
import { messageOf } from '../lib/message-of.ts';

export interface GuardOptions {
  readonly store: Store;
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
  const { store, rejoin, bootId } = options;
  let entered: Promise<GuardRecord | undefined> | undefined;

  const consider = async (write: boolean): Promise<Verdict & { readonly record?: GuardRecord }> => {
    if (!usesGuard(rejoin)) return { held: undefined, trouble: undefined };
    try {
      const { lastRun, record, damaged } = await read(options);
      if (damaged && rejoin.afterUncleanShutdown === 'hold') return refuse(damagedRecord);
      const now = options.clock.wallTime().toISOString();
      const judgement = judge({ rejoin, lastRun, record, bootId, now });
      if (write) await store.writeAtomic(recordName, printRecord(judgement.record));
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
      await store.writeAtomic(recordName, printRecord({ ...record, waiting: null })).catch(() => undefined);
    },
    isMarked: async () => (await store.read(runningMark)) !== undefined,
    async release(once) {
      const { lastRun, record } = await read(options);
      await store.writeAtomic(recordName, printRecord(release({ lastRun, record, bootId, now: '' }, once)));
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
  store,
}: GuardOptions): Promise<{ lastRun: LastRun | undefined; record: GuardRecord; damaged: boolean }> {
  const [running, clean, text, files] = await Promise.all([
    store.read(runningMark),
    store.read(cleanMark),
    store.read(recordName),
    store.list(),
  ]);
  const record = text === undefined ? emptyRecord : parseRecord(text);
  const end = running !== undefined ? 'running' : clean !== undefined ? 'clean' : undefined;
  const modified = files.find(({ name }) => name === (end === 'clean' ? cleanMark : runningMark))?.modifiedMs;
  const at = modified === undefined ? undefined : isoTime(modified);
  // On a full disk the file has no id of the run, so use its time instead.
  const run = (running ?? clean ?? '').trim() || (at ?? '');
  return { lastRun: end && { run, end, at }, record: record ?? emptyRecord, damaged: record === undefined };
}
