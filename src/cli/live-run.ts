import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/words.ts';
import type { Report } from '../report/report.ts';
import { parseState, stateFileName } from '../report/state-file.ts';
import type { StatusView } from '../report/status-view.ts';
import type { Call } from './context.ts';

interface LiveRun {
  readonly report: Report;
  /** Undefined if its process is gone. Without an outcome in the report, it was killed. */
  readonly running: StatusView['running'];
  readonly writtenAtMs: Milliseconds;
}

export const statePath = ({ runtime }: Call): string => `${runtime}/${stateFileName}`;

/** Reads the state file; undefined if there is none or it cannot be read. */
export async function readState(call: Call, notice = call.notice): Promise<ReturnType<typeof parseState>> {
  const file = statePath(call);
  const unseen = (error: unknown) => notice('run-unseen', { reason: messageOf(error) });
  const text = await call.host.files.read(file, Infinity).catch(unseen);
  if (text === undefined) return undefined;
  const state = parseState(text);
  if (!state) notice('record-skipped', { file, reason: 'it is damaged, or of another version of muster' });
  return state;
}

/** The latest run of this boot. */
export async function readLiveRun(call: Call): Promise<LiveRun | undefined> {
  const { files, clock } = call.host;
  const state = await readState(call);
  if (!state) return undefined;
  const { report, pid, writtenAtMs } = state;
  const command = report.outcome === null ? await files.read(`/proc/${pid}/cmdline`).catch(() => '') : '';
  const sinceWritten = Math.max(0, clock.now() - writtenAtMs);
  return { report, running: command?.includes('muster') ? { pid, sinceWritten } : undefined, writtenAtMs };
}
