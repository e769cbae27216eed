/** Waits for a state of one unit. */
import { createAbortScope } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';
import { ChangeNotifier } from '../context/change-notifier.ts';
import type { RunContext } from '../context/run-context.ts';

interface UnitWait {
  readonly unit: string;
  readonly waitsWhile: (state: UnitState) => boolean;
  readonly deadlineAt: Milliseconds;
}

/** Returns the state that has ended the wait, or undefined at the deadline. */
export async function waitForUnitState(
  context: RunContext,
  { unit, waitsWhile, deadlineAt }: UnitWait,
  signal: AbortSignal,
): Promise<UnitState | undefined> {
  const { systemd, clock } = context.ports;
  using listening = createAbortScope();
  const changes = new ChangeNotifier();
  context.unitStates.onChange(unit, () => changes.notify(), listening.signal);
  context.unitStates.follow([unit]).catch(logError);
  for (;;) {
    // Query systemd instead of the cached state, because the last D-Bus signal may not have arrived yet.
    const [state] = await systemd.list([unit]);
    if (state === undefined || !waitsWhile(state)) return state;
    if (clock.now() >= deadlineAt) return undefined;
    await changes.waitForChange(clock, deadlineAt, signal);
  }
}

/** Returns false if the unit still has a job at the time `deadlineAt`. */
export async function waitUntilUnitHasNoJob(
  context: RunContext,
  unit: string,
  deadlineAt: Milliseconds,
  signal: AbortSignal,
): Promise<boolean> {
  const waitsWhile = ({ job }: UnitState): boolean => job !== undefined;
  return (await waitForUnitState(context, { unit, waitsWhile, deadlineAt }, signal)) !== undefined;
}
