import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/words.ts';
import type { Ports } from '../ports.ts';
import type { Report } from '../report/report.ts';
import { parseState, stateFileName } from '../report/state-file.ts';
import type { StatusView } from '../report/status-view.ts';
import { busOf, noticeTo, type CliContext, type CommonOptions } from './context.ts';

export interface LiveRun {
  readonly report: Report;
  /** Undefined if its process is gone. Without an outcome in the report, it was killed. */
  readonly running: StatusView['running'];
  readonly writtenAtMs: Milliseconds;
}

/** Reads the latest run of this boot from the state file; undefined if there is none or it cannot be read. */
export async function readLiveRun(
  options: Pick<CommonOptions, 'user'>,
  context: CliContext,
): Promise<LiveRun | undefined> {
  const { system } = context;
  const { runtime } = system.folders(busOf(options));
  const notice = noticeTo(context);
  const text = await system.host.files
    .read(`${runtime}/${stateFileName}`, Infinity)
    .catch((error: unknown) => notice('run-unseen', { reason: messageOf(error) }));
  const state = text === undefined ? undefined : parseState(text);
  if (text !== undefined && state === undefined) {
    notice('record-skipped', {
      file: `${runtime}/${stateFileName}`,
      reason: 'it is damaged, or of another version of muster',
    });
  }
  if (state === undefined) return undefined;
  const { report, pid, writtenAtMs } = state;
  if (report.outcome !== null || !(await isAlive(pid, system.host))) return { report, running: undefined, writtenAtMs };
  const sinceWritten = Math.max(0, system.host.clock.now() - writtenAtMs);
  return { report, running: { pid, sinceWritten }, writtenAtMs };
}

async function isAlive(pid: number, { files }: Pick<Ports, 'files'>): Promise<boolean> {
  const name = await files.read(`/proc/${pid}/cmdline`).catch(() => undefined);
  return name?.includes('muster') === true;
}
