/**
 * Reads /run/muster/state.json, in which `muster up` publishes the latest run of this boot for commands such as `muster
 * status`.
 */
import { logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { readReportFile } from '../../report/files/private-logs.ts';
import { parseStateFile, stateFileName, type StateFileContent } from '../../report/files/state-file.ts';
import type { Report } from '../../report/json-report.ts';
import type { StatusView } from '../status/view.ts';
import type { ReadOnlyCommandContext } from './read-only-context.ts';

export interface LatestRunOfBoot {
  readonly report: Report;
  /** The process of `muster up`, if it still runs. If it is gone and the report has no outcome, the run was killed. */
  readonly running: StatusView['running'];
  readonly writtenAtMs: Milliseconds;
}

type StateReader = Pick<ReadOnlyCommandContext, 'runtime' | 'host' | 'notice'>;

export const getStateFilePath = ({ runtime }: Pick<ReadOnlyCommandContext, 'runtime'>): string =>
  `${runtime}/${stateFileName}`;

/** Returns the content of the state file, or undefined if there is none or it cannot be read. */
export async function readRunStateFile(
  caller: StateReader,
  notice = caller.notice,
): Promise<StateFileContent | undefined> {
  const file = getStateFilePath(caller);
  const reportUnreadable = (error: unknown) => notice('run-unseen', { reason: getErrorMessage(error) });
  const text = await readReportFile(caller.host.files, file).catch(reportUnreadable);
  if (text === undefined) return undefined;

  const state = parseStateFile(text);
  if (!state) notice('record-skipped', { file, reason: 'it is damaged, or of another version of muster' });
  return state;
}

/** Returns the latest run of this boot, whether it has ended or not. */
export async function readLatestRunOfBoot(caller: StateReader): Promise<LatestRunOfBoot | undefined> {
  const { files, clock } = caller.host;
  const state = await readRunStateFile(caller);
  if (!state) return undefined;

  const { report, pid, writtenAtMs } = state;
  const command = report.outcome === null ? await files.read(`/proc/${pid}/cmdline`).catch(logErrorAndUse('')) : '';
  const sinceWritten = Math.max(0, clock.now() - writtenAtMs);
  return { report, running: command?.includes('muster') ? { pid, sinceWritten } : undefined, writtenAtMs };
}
