/**
 * When systemd restarts muster.service, reads from the previous run's state file how many attempts there were and when
 * corosync last stopped.
 */
import { clusterDaemons } from '../cluster/units.ts';
import { restartStatus } from '../engine/ending.ts';
import type { Attempt } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { joinNames } from '../lib/text.ts';
import type { StateDocument } from '../report/state-file.ts';
import type { Operator } from './operator.ts';

/**
 * Returns the number of this attempt of muster.service and the time spent so far, or undefined for the first attempt.
 * Both come from the previous run's state file in /run, so a hanging disk cannot delay the start.
 */
export function attemptAfter(state: StateDocument | undefined, caller: Operator): Attempt | undefined {
  if (state?.report.trigger !== 'boot' || state.report.bootId !== caller.system.identity().bootId) return undefined;
  const { outcome, exitCode, attempt, durationMs, prerequisites } = state.report;
  // The previous run counts as an attempt only if it crashed or exited with `restartStatus`, because systemd restarts
  // muster.service only then.
  if (exitCode !== restartStatus && outcome !== null) return undefined;

  const sinceItBegan = caller.host.clock.now() - (state.writtenAtMs - durationMs);
  const lost = prerequisites.filter(one => one.state === outcome && one.required).map(({ name }) => name);
  const last = (outcome ?? 'killed') + (lost.length > 0 ? `: ${joinNames(lost, 3)}` : '');
  return { number: (attempt?.number ?? 1) + 1, triedMs: Math.max(0, (attempt?.triedMs ?? 0) + sinceItBegan), last };
}

/**
 * Returns the latest time at which the previous run may itself have stopped corosync, so that a later stop counts as
 * somebody else's. For a boot run that only waited, that is the time at which it began.
 */
export function lastStopBy(state: StateDocument | undefined, { host }: Operator): Milliseconds {
  if (state === undefined) return 0;

  const { report, writtenAtMs } = state;
  const hasOnlyWaited = report.services.every(one => !clusterDaemons.includes(one.unit) || one.attempts.length === 0);
  if (report.trigger === 'boot' && hasOnlyWaited) return writtenAtMs - report.durationMs;

  // A run without an outcome was killed, and may have stopped corosync after it last wrote its state file. So assume
  // the current time.
  return report.outcome === null ? host.clock.now() : writtenAtMs;
}
