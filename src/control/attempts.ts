/** Derives what a run of muster.service must know from the state file of the run before it. */
import { clusterDaemons } from '../cluster/units.ts';
import { restartStatus } from '../engine/ending.ts';
import type { Attempt } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { joinNames } from '../lib/text.ts';
import type { StateDocument } from '../report/state-file.ts';
import type { Operator } from './operator.ts';

/**
 * Describes this attempt of muster.service, or returns undefined for the first one. Each attempt passes count and
 * time on in the state file. That is in /run, so a hanging disk cannot delay the start.
 */
export function attemptAfter(state: StateDocument | undefined, caller: Operator): Attempt | undefined {
  if (state?.report.trigger !== 'boot' || state.report.bootId !== caller.system.identity().bootId) return undefined;
  const { outcome, exitCode, attempt, durationMs, prerequisites } = state.report;
  // systemd starts muster again only after this exit status or a crash.
  if (exitCode !== restartStatus && outcome !== null) return undefined;

  const sinceItBegan = caller.host.clock.now() - (state.writtenAtMs - durationMs);
  const lost = prerequisites.filter(one => one.state === outcome && one.required).map(({ name }) => name);
  const last = (outcome ?? 'killed') + (lost.length > 0 ? `: ${joinNames(lost, 3)}` : '');
  return { number: (attempt?.number ?? 1) + 1, triedMs: Math.max(0, (attempt?.triedMs ?? 0) + sinceItBegan), last };
}

/** Returns the latest time at which the earlier run may have stopped corosync. A boot stops only what it requested. */
export function lastStopBy(state: StateDocument | undefined, { host }: Operator): Milliseconds {
  if (state === undefined) return 0;

  const { report, writtenAtMs } = state;
  const hasOnlyWaited = report.services.every(one => !clusterDaemons.includes(one.unit) || one.attempts.length === 0);
  if (report.trigger === 'boot' && hasOnlyWaited) return writtenAtMs - report.durationMs;

  // A run that was killed may have stopped corosync after its last entry.
  return report.outcome === null ? host.clock.now() : writtenAtMs;
}
