/**
 * Reads /run/muster/state.json, in which `muster up` publishes the latest run of this boot for commands such as `muster
 * status`.
 */
import { logErrorAndUse } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import { readReports } from '../report/private-logs.ts';
import type { Report } from '../report/report.ts';
import { parseState, stateFileName, type StateDocument } from '../report/state-file.ts';
import type { Observer } from './observer.ts';
import type { StatusView } from './view.ts';

export interface LiveRun {
  readonly report: Report;
  /** The process of `muster up`, if it still runs. If it is gone and the report has no outcome, the run was killed. */
  readonly running: StatusView['running'];
  readonly writtenAtMs: Milliseconds;
}

type StateReader = Pick<Observer, 'runtime' | 'host' | 'notice'>;

export const statePath = ({ runtime }: Pick<Observer, 'runtime'>): string => `${runtime}/${stateFileName}`;

/** Returns the content of the state file, or undefined if there is none or it cannot be read. */
export async function readState(caller: StateReader, notice = caller.notice): Promise<StateDocument | undefined> {
  const file = statePath(caller);
  const unseen = (error: unknown) => notice('run-unseen', { reason: messageOf(error) });
  const text = await readReports(caller.host.files, file).catch(unseen);
  if (text === undefined) return undefined;

  const state = parseState(text);
  if (!state) notice('record-skipped', { file, reason: 'it is damaged, or of another version of muster' });
  return state;
}

/** Returns the latest run of this boot, whether it has ended or not. */
export async function readLiveRun(caller: StateReader): Promise<LiveRun | undefined> {
  const { files, clock } = caller.host;
  const state = await readState(caller);
  if (!state) return undefined;

  const { report, pid, writtenAtMs } = state;
  const command = report.outcome === null ? await files.read(`/proc/${pid}/cmdline`).catch(logErrorAndUse('')) : '';
  const sinceWritten = Math.max(0, clock.now() - writtenAtMs);
  return { report, running: command?.includes('muster') ? { pid, sinceWritten } : undefined, writtenAtMs };
}
