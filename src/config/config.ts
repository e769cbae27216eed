/**
 * The types of the prerequisites file after muster has read it. A Config is frozen and valid, and has every default
 * filled in.
 */
import type { Polling } from '../kinds/condition.ts';
import type { ConditionSpec } from '../kinds/spec.ts';
import type { Milliseconds } from '../lib/duration.ts';

export interface Config {
  /** The files that the configuration was read from, in order. */
  readonly sources: readonly string[];
  /** The place of the first comment that is not UTF-8, for each file that has one. */
  readonly foreignComments?: readonly { readonly file: string; readonly line: number }[];
  /** The time limit for all prerequisites together. */
  readonly deadline: Milliseconds;
  /**
   * With `first`, the first broken or late required prerequisite ends the run. With `all`, muster waits for the rest,
   * to report them all.
   */
  readonly onUnmet: 'first' | 'all';
  /** The prerequisites in the order of the file. The implicit ones come last. */
  readonly prerequisites: readonly Prerequisite[];
  /** The services in start order. */
  readonly services: readonly Service[];
  /** The units that must stop after pacemaker although they are not prerequisites. */
  readonly stopAfterPacemaker: readonly string[];
  readonly stack: Stack;
  readonly rejoin: Rejoin;
  /** The action of a boot at which muster cannot run: `start` the enabled cluster, or `hold` the node. */
  readonly fallback: 'start' | 'hold';
  /** True if muster publishes the result of the run to all nodes, as node attributes in pacemaker. */
  readonly publish: boolean;
}

export interface Prerequisite {
  readonly name: string;
  readonly description: string | undefined;
  readonly spec: ConditionSpec;
  readonly required: boolean;
  /** The time limit from the first check until the prerequisite is first met. Without it, only the deadline applies. */
  readonly timeout: Milliseconds | undefined;
  /** The names of the prerequisites that must be met before muster checks this one. */
  readonly after: readonly string[];
  /** The time for which the prerequisite must stay met without a break. */
  readonly stable: Milliseconds;
  readonly polling: Polling;
  /** True if muster has added the prerequisite by itself, as it does with corosync-config. */
  readonly implicit: boolean;
}

export interface Service {
  /** The name of the unit with its suffix, such as `corosync.service`. */
  readonly unit: string;
  readonly attempts: number;
  readonly backoff: Backoff;
  /**
   * The time limit for a start, counted from when its job runs. Without it, the unit's own TimeoutStartSec= applies.
   */
  readonly startTimeout: Milliseconds | undefined;
  /**
   * The readiness check that the file gives. Without it, muster uses its own check for this unit, or only requires it
   * to be active.
   */
  readonly ready: ConditionSpec | undefined;
  readonly readyTimeout: Milliseconds;
  /**
   * The names of the prerequisites that the service requires. Its place in the list decides when muster waits for them
   * (see `behindTheGate`).
   */
  readonly requires: readonly string[];
  /** False if the service is optional. If it fails, later services still start and the run ends degraded. */
  readonly required: boolean;
  /**
   * True if the service also starts when the run ends held, late, failed or broken. Its `requires` must still be met.
   */
  readonly evenIfHeld: boolean;
}

export interface Backoff {
  readonly initial: Milliseconds;
  readonly max: Milliseconds;
  readonly factor: number;
  readonly jitter: boolean;
}

export interface Stack {
  /**
   * True if muster stops a corosync that this run started when pacemaker never became active. A node without pacemaker
   * should not vote.
   */
  readonly stopLoneCorosync: boolean;
  /** True if corosync counts as ready only when the node has quorum. */
  readonly requireQuorum: boolean;
  /** The number of times that muster tries to start the stack as a whole. */
  readonly attempts: number;
  /** The action for a stack that this run started and that did not become ready at its last attempt. */
  readonly onFailure: 'leave' | 'stop';
  /** Each start waits a random part of this, so that nodes do not start at the same moment. */
  readonly stagger: Milliseconds;
  /** Optional prerequisites get only a short time once the cluster runs on a peer that may fence this node. */
  readonly followPeers: boolean;
  /** The time for which all services must stay ready before the run succeeds. */
  readonly settle: Milliseconds;
  /**
   * With `clear`, muster takes the node out of standby once a stack that this run started works. `leave` means the
   * same.
   */
  readonly standby: 'keep' | 'clear' | 'leave';
}

/** The rules that decide whether a node joins again by itself after an unclean shutdown. */
export interface Rejoin {
  readonly afterUncleanShutdown: 'start' | 'hold';
  /**
   * The number of unclean boots in a row that may start the cluster. muster holds the next one. Without it, there is no
   * limit.
   */
  readonly maxUncleanBoots: number | undefined;
  /** The age up to which an unclean boot counts. Without it, all unclean boots since the last orderly stop count. */
  readonly within: Milliseconds | undefined;
  /** The time from the boot to the earliest start, in which the peers can finish fencing this node. */
  readonly pause: Milliseconds;
}
