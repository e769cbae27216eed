/**
 * Writes the run in progress to /run/muster/state.json for other processes. The file is replaced as a whole, and not
 * too often.
 */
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
  /** The time at which the report was made. It is on the machine's monotonic clock, which all processes share. */
  writtenAtMs: z.number(),
  report: reportSchema,
});

export type StateDocument = Known<z.infer<typeof schema>>;

/** Parses a state file. Returns undefined if the text is not a state file of this version. */
export function parseState(json: string): StateDocument | undefined {
  return schema.safeParse(parseJson(json)).data;
}

export interface StateFileOptions {
  readonly files: Pick<Files, 'write'>;
  readonly folder: string;
  readonly clock: Clock;
  readonly pid: number;
  /** Reports, only once, that the file cannot be written. The run continues without the file. */
  readonly notice: (...message: Message) => void;
}

export interface StateFile {
  readonly sink: EventSink;
  /** Writes the remaining changes. Resolves when no write and no timer is left. */
  close(): Promise<void>;
}

/**
 * Writes the file at once when the run starts and when it ends. In between it writes after each event, but at most four
 * times a second. Writes never overlap, and nothing runs while no event comes.
 */
export function createStateFile({ files, folder, clock, pid, notice }: StateFileOptions): StateFile {
  let state = initialState;
  let dirty = false;
  let isErrorReported = false;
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
      if (!isErrorReported) notice('state-unwritable', { file: stateFileName, reason: messageOf(error) });
      isErrorReported = true;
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
