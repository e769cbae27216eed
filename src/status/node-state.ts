import type { Outcome } from '../engine/event.ts';

/** The state of a node. An outcome is that of the last run, as long as it still holds. Each name is a label of a metric. */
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
  /** The same, while a run is about to start pacemaker. */
  | 'in-between'
  | 'no-corosync'
  | 'unknown';

/** `NO RUN`. Nothing may be decided by this word. */
export function wordOf(state: NodeState): string {
  return state.toUpperCase().replaceAll('-', ' ');
}
