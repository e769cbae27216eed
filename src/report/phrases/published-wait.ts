import type { RunState } from '../../start/events/run-state.ts';
import { summarizeBoot } from '../boot/boot-summary.ts';
import { buildReport } from '../build-report.ts';
import { describeLongestBootWait } from './boot-wait.ts';

/** Sums up a boot's wait for the other nodes. It leaves out the reason, which may quote a log. */
export function describeBootWaitForPeers(state: RunState): string | undefined {
  const report = buildReport(state);
  const boot = report?.earlier ? summarizeBoot(report) : undefined;
  const longest = describeLongestBootWait(boot);
  return boot?.endedBy && longest ? `${longest}, until ${boot.endedBy}` : undefined;
}
