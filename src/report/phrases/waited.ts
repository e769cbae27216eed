import type { RunState } from '../../engine/state.ts';
import { summarizeBoot } from '../boot-so-far.ts';
import { buildReport } from '../to-report.ts';
import { describeLongestBootWait } from './boot.ts';

/** Sums up a boot's wait for the other nodes. It leaves out the reason, which may quote a log. */
export function describeBootWaitForPeers(state: RunState): string | undefined {
  const report = buildReport(state);
  const boot = report?.earlier ? summarizeBoot(report) : undefined;
  const longest = describeLongestBootWait(boot);
  return boot?.endedBy && longest ? `${longest}, until ${boot.endedBy}` : undefined;
}
