/**
 * Writes the report of the run in progress to /run/muster/state.json, so that commands such as `muster status` can read
 * it. Each write replaces the whole file.
 */
import * as z from 'zod/mini';
import type { EventSink } from '../engine/event.ts';
import { apply, initialState } from '../engine/state.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Message } from '../messages/catalogue.ts';
import type { Clock, Files } from '../ports.ts';
import { writeReports } from './private-logs.ts';
import { parseJson, reportSchema, type Known } from './report.ts';
import { toReport } from './to-report.ts';

export const stateFileName = 'state.json';

/** The least time between two writes of /run/muster/state.json. */
const minWriteIntervalMs: Milliseconds = 250;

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

interface StateFileOptions {
  readonly files: Pick<Files, 'write'>;
  readonly folder: string;
  readonly clock: Clock;
  readonly pid: number;
  /** Warns, only once, that state.json cannot be written. The run continues without the file. */
  readonly notice: (...message: Message) => void;
}

interface StateFileWriter {
  readonly sink: EventSink;
  /** Writes the pending changes to state.json at once. Resolves when the last write has finished. */
  close(): Promise<void>;
}

/**
 * Keeps /run/muster/state.json up to date with the run's events. It writes at once when the run starts and ends, and at
 * most four times a second in between. Writes never overlap, and no timer runs while nothing happens.
 */
export function createStateFile({ files, folder, clock, pid, notice }: StateFileOptions): StateFileWriter {
  let state = initialState;
  let isDirty = false;
  let isErrorReported = false;
  let clockOffset: Milliseconds = 0;
  let writing: Promise<void> | undefined;
  const throttle = new AbortController();

  const write = async () => {
    const report = toReport(state, clock.now() - clockOffset);
    if (!report) return;
    const document: StateDocument = { schema: 'muster.state/1', pid, writtenAtMs: clock.now(), report };
    try {
      await writeReports(files, `${folder}/${stateFileName}`, document);
    } catch (error) {
      if (!isErrorReported) notice('state-unwritable', { file: stateFileName, reason: messageOf(error) });
      isErrorReported = true;
    }
  };

  const writeWhileDirty = async () => {
    // Yielding once lets events that are emitted together go into a single write of state.json.
    await Promise.resolve();
    while (isDirty) {
      isDirty = false;
      await write();
      if (!throttle.signal.aborted) await clock.sleep(minWriteIntervalMs, throttle.signal).catch(logError);
    }
    writing = undefined;
  };

  return {
    sink(event) {
      state = apply(state, event);
      if (event.type === 'run-started') clockOffset = clock.now() - event.at;
      if (event.type === 'run-ended') throttle.abort();
      isDirty = true;
      writing ??= writeWhileDirty();
    },
    async close() {
      throttle.abort();
      await writing;
    },
  };
}
