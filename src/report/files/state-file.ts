/**
 * Writes the report of the run in progress to /run/muster/state.json, so that commands such as `muster status` can read
 * it. Each write replaces the whole file.
 */
import * as z from 'zod/mini';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { MessageCodeAndValues } from '../../lib/messages/catalogue.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { RunEventListener } from '../../start/events/run-event.ts';
import { applyRunEvent, initialRunState } from '../../start/events/run-state.ts';
import type { Clock, FileSystemPort } from '../../system/ports.ts';
import { buildReport } from '../build-report.ts';
import { parseJsonOrUndefined, reportSchema, type WithoutUnknownKeys } from '../json-report.ts';
import { writeReportFile } from './private-logs.ts';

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

export type StateFileContent = WithoutUnknownKeys<z.infer<typeof schema>>;

/** Parses a state file. Returns undefined if the text is not a state file of this version. */
export function parseStateFile(json: string): StateFileContent | undefined {
  return schema.safeParse(parseJsonOrUndefined(json)).data;
}

interface StateFileOptions {
  readonly files: Pick<FileSystemPort, 'write'>;
  readonly folder: string;
  readonly clock: Clock;
  readonly pid: number;
  /** Warns, only once, that state.json cannot be written. The run continues without the file. */
  readonly notice: (...message: MessageCodeAndValues) => void;
}

interface StateFileWriter {
  readonly sink: RunEventListener;
  /** Writes the pending changes to state.json at once. Resolves when the last write has finished. */
  close(): Promise<void>;
}

/**
 * Keeps /run/muster/state.json up to date with the run's events. It writes at once when the run starts and ends, and at
 * most four times a second in between. Writes never overlap, and no timer runs while nothing happens.
 */
export function createStateFileWriter({ files, folder, clock, pid, notice }: StateFileOptions): StateFileWriter {
  let state = initialRunState;
  let isDirty = false;
  let isErrorReported = false;
  let clockOffset: Milliseconds = 0;
  let writing: Promise<void> | undefined;
  const throttle = new AbortController();

  const write = async () => {
    const report = buildReport(state, clock.now() - clockOffset);
    if (!report) return;
    const document: StateFileContent = { schema: 'muster.state/1', pid, writtenAtMs: clock.now(), report };
    try {
      await writeReportFile(files, `${folder}/${stateFileName}`, document);
    } catch (error) {
      if (!isErrorReported) notice('state-unwritable', { file: stateFileName, reason: getErrorMessage(error) });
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
      state = applyRunEvent(state, event);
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
