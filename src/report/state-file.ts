/** The live run for others to read: /run/muster/state.json, replaced as a whole and not too often. */
import * as z from 'zod/mini';
import type { EventSink } from '../engine/event.ts';
import { apply, initialState } from '../engine/state.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Message } from '../messages/catalogue.ts';
import type { Clock, Files } from '../ports.ts';
import { parseJson, reportSchema, type Known } from './report.ts';
import { toReport } from './to-report.ts';

export const stateFileName = 'state.json';

/** The least time between two writes. */
const pause: Milliseconds = 250;

const schema = z.looseObject({
  schema: z.literal('muster.state/1'),
  pid: z.number(),
  /** When the report was true, on the monotonic clock of the machine, which all processes share. */
  writtenAtMs: z.number(),
  report: reportSchema,
});

export type StateDocument = Known<z.infer<typeof schema>>;

/** Undefined when the text is not a state file of this version. */
export function parseState(json: string): StateDocument | undefined {
  return schema.safeParse(parseJson(json)).data;
}

export interface StateFileOptions {
  readonly files: Pick<Files, 'write'>;
  readonly folder: string;
  readonly clock: Clock;
  readonly pid: number;
  /** Called once when the file cannot be written. The run continues without it. */
  readonly notice: (...said: Message) => void;
}

export interface StateFile {
  readonly sink: EventSink;
  /** Writes what is not written yet; resolves when no write and no timer is left. */
  close(): Promise<void>;
}

/**
 * Writes at once when the run starts and when it ends, and between the two as soon as something happened, but not within
 * a quarter of a second of the last write. One write at a time; nothing runs while nothing happens.
 */
export function createStateFile({ files, folder, clock, pid, notice }: StateFileOptions): StateFile {
  let state = initialState;
  let dirty = false;
  let told = false;
  let offset: Milliseconds = 0;
  let writing: Promise<void> | undefined;
  const hurry = new AbortController();

  const write = async () => {
    const report = toReport(state, clock.now() - offset);
    if (!report) return;
    const document: StateDocument = { schema: 'muster.state/1', pid, writtenAtMs: clock.now(), report };
    try {
      await files.write(`${folder}/${stateFileName}`, `${JSON.stringify(document)}\n`);
    } catch (error) {
      if (!told) notice('state-unwritable', { file: stateFileName, reason: messageOf(error) });
      told = true;
    }
  };

  const writeWhileDirty = async () => {
    // Events of one moment go into one file.
    await Promise.resolve();
    while (dirty) {
      dirty = false;
      await write();
      if (!hurry.signal.aborted) await clock.sleep(pause, hurry.signal).catch(() => undefined);
    }
    writing = undefined;
  };

  return {
    sink(event) {
      state = apply(state, event);
      if (event.type === 'run-started') offset = clock.now() - event.at;
      if (event.type === 'run-ended') hurry.abort(new Error('the run has ended'));
      dirty = true;
      writing ??= writeWhileDirty();
    },
    async close() {
      hurry.abort(new Error('the state file is closed'));
      await writing;
    },
  };
}

// How `muster skip` reaches the run in progress: a request in the runtime folder that names the run it is for.
// A file needs no socket to be served, and only root can write there.

export const skipFileName = 'skip.json';

/** What tells one run from all others of this boot: an older request never acts on a later run. */
export interface RunKey {
  readonly pid: number;
  readonly startedAt: string;
}

export type SkipRequest = Known<z.infer<typeof skipSchema>>['requests'][number];

const skipSchema = z.looseObject({
  schema: z.literal('muster.skip/1'),
  pid: z.number(),
  startedAt: z.string(),
  requests: z.array(z.looseObject({ name: z.string(), by: z.string() })),
});

export function writeSkips({ pid, startedAt }: RunKey, requests: readonly SkipRequest[]): string {
  return `${JSON.stringify({ schema: 'muster.skip/1', pid, startedAt, requests })}\n`;
}

/** What is asked of this run: nothing in a request for another one, or one that cannot be read. */
export function parseSkips(text: string | undefined, { pid, startedAt }: RunKey): readonly SkipRequest[] {
  const found = text === undefined ? undefined : skipSchema.safeParse(parseJson(text)).data;
  return found?.pid === pid && found.startedAt === startedAt ? found.requests : [];
}
