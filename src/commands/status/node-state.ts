import type { RunOutcome } from '../../start/events/run-event.ts';

/**
 * The state that `muster status` reports. It is the outcome of the last run while that still applies, or else one of
 * the other values. Each value is also a Prometheus label.
 */
export type NodeState =
  | RunOutcome
  | 'in-progress'
  /** Every service works, although the last run did not end well. */
  | 'working'
  /** muster has not run in this boot. */
  | 'no-run'
  | 'ended-without-a-report'
  /** corosync and pacemaker are both inactive. */
  | 'down'
  | 'not-working'
  /** corosync runs without pacemaker. */
  | 'stranded'
  /** corosync runs without pacemaker, but a run is about to start pacemaker. */
  | 'in-between'
  | 'no-corosync'
  | 'unknown';

/** Returns the state as people read it, such as `NO RUN`. Code must decide by the state, never by this word. */
export function formatNodeState(state: NodeState): string {
  return state.toUpperCase().replaceAll('-', ' ');
}
