/** systemd itself stops a daemon if a unit in its BindsTo= dies. That is nobody's request to stop the cluster. */
import type { Milliseconds } from '../../../lib/duration.ts';
import { isAutoRestartPending, type Systemd } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';

/** The jobs of one stop are queued together. muster allows this much time between them, because signals may be late. */
export const sameStopWindowMs: Milliseconds = 1000;

/** Returns the unit whose death has caused the stop of the daemon that muster saw at this time. */
export async function findDeadRequirement(
  { progress, ports }: RunContext,
  daemon: string,
  stoppedAt: Milliseconds,
): Promise<string | undefined> {
  for (const unit of progress.unitFacts.get(daemon)?.bindsTo ?? []) {
    if (await hasDiedJustBefore(unit, stoppedAt, ports.systemd)) return unit;
  }
  return undefined;
}

async function hasDiedJustBefore(unit: string, time: Milliseconds, systemd: Systemd): Promise<boolean> {
  const state = await systemd.unit(unit);
  const { activeState, activeExitAt, inactiveEnterAt } = state;
  if (activeExitAt > time || Math.max(activeExitAt, inactiveEnterAt) < time - sameStopWindowMs) return false;
  // A device that is lost goes inactive, because it has no failed state.
  if (unit.endsWith('.device')) return true;
  if (activeState === 'failed' || isAutoRestartPending(state)) return true;
  // A restart by hand sets this count back to 0.
  return unit.endsWith('.service') && (await systemd.restarts(unit)) > 0;
}
