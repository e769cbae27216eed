/** Remembers from a unit's signals what its present state no longer shows. */
import {
  isAutoRestartPending,
  isInactive,
  isStopRequest,
  isUp,
  type UnitState,
} from '../../../system/systemd/systemd.ts';

export interface UnitHistory {
  /** True if muster has seen the unit run. systemd forgets that, because it unloads a unit that nothing refers to. */
  readonly ran: boolean;
  /** True if muster has seen somebody stop the unit since its last start. */
  readonly wasStopped: boolean;
  /** It is `unknown` if the unit had started before muster began to watch it. */
  readonly failures: 'none' | 'seen' | 'unknown';
}

export const emptyUnitHistory: UnitHistory = { ran: false, wasStopped: false, failures: 'unknown' };

/** Returns the history after a change from the state `before`, which is undefined for the first state. */
export function updateUnitHistory(history: UnitHistory, before: UnitState | undefined, state: UnitState): UnitHistory {
  const wasStopped = isStopRequest(before, state) || (history.wasStopped && !runsAgain(before, state));
  // systemd 239 does not signal the state `failed` before an automatic restart.
  if (state.activeState === 'failed' || isAutoRestartPending(state))
    return { ran: false, wasStopped, failures: 'seen' };

  const isBeforeStart = before === undefined && state.activeState === 'inactive';
  return {
    ran: history.ran || isRunningExecStart(state),
    wasStopped,
    failures: isBeforeStart ? 'none' : history.failures,
  };
}

/** True if the unit starts again, or has outlived its job, which was then only a reload. */
function runsAgain(before: UnitState | undefined, state: UnitState): boolean {
  if (isUp(state) && state.job === undefined) return true;
  return before !== undefined && isInactive(before) && !isInactive(state);
}

/**
 * True if the unit has reached its ExecStart= command and is still running. ExecCondition= and ExecStartPre= do not
 * count, because systemd may still skip the unit at that stage.
 */
function isRunningExecStart({ activeState, subState }: UnitState): boolean {
  if (activeState === 'activating') return /^start(-post)?$/.test(subState);
  return activeState === 'active' && subState === 'running';
}
