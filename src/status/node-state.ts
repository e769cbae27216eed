import type { Outcome } from '../engine/event.ts';

/**
 * The state of a node. An outcome is that of the last run, as long as it still holds. Each name is also the label of a
 * metric.
 */
export type NodeState =
  | Outcome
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
export function wordOf(state: NodeState): string {
  return state.toUpperCase().replaceAll('-', ' ');
}
