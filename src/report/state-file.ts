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
