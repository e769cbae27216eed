import type { RunState } from '../../engine/state.ts';
import { bootOf } from '../boot-so-far.ts';
import { toReport } from '../to-report.ts';
import { longestWaitWords } from './boot.ts';

/** Sums up a boot's wait for the other nodes. It leaves out the reason, which may quote a log. */
export function describeWait(state: RunState): string | undefined {
  const report = toReport(state);
  const boot = report?.earlier ? bootOf(report) : undefined;
  const longest = longestWaitWords(boot);
  return boot?.endedBy && longest ? `${longest}, until ${boot.endedBy}` : undefined;
}
