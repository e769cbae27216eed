/** The types of muster.yaml after muster has read it. A Config is frozen and valid, and has every default filled in. */
import type { Milliseconds } from '../lib/duration.ts';
import type { PollingSchedule } from '../prerequisites/condition.ts';
import type { ConditionSpec } from '../prerequisites/spec.ts';

export interface Config {
  /** The files that the configuration was read from, in order. */
  readonly sources: readonly string[];
  /** For each configuration file with a comment that is not valid UTF-8, the line of the first such comment. */
  readonly foreignComments?: readonly { readonly file: string; readonly line: number }[];
  /** The time limit for all prerequisites together. */
  readonly deadline: Milliseconds;
  /** How long the jobs of a boot stay queued behind the gate, before muster parks them. */
  readonly bootWait: Milliseconds;
  /**
   * Decides when `muster up` gives up if a required prerequisite times out or can never be met. `first` ends it at
   * once, and `all` waits for the other prerequisites, to report every missing one.
   */
  readonly onUnmet: 'first' | 'all';
  /** The prerequisites in the order of muster.yaml. Those that muster adds by itself come last. */
  readonly prerequisites: readonly Prerequisite[];
  /** The services in start order. */
  readonly services: readonly Service[];
  /**
   * Further units, besides those of the prerequisites, that systemd must stop only after pacemaker, because cluster
   * resources may still use them.
   */
  readonly stopAfterPacemaker: readonly string[];
  readonly stack: StackSettings;
  readonly rejoin: RejoinSettings;
  /**
   * What happens at boot if muster itself cannot run. With `start`, systemd starts the enabled cluster without waiting,
   * and with `hold` the cluster stays down on this node.
   */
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
  /** How long the prerequisite must stay met without a break before muster stops waiting for it. */
  readonly stable: Milliseconds;
  readonly polling: PollingSchedule;
  /** True if muster has added the prerequisite by itself, as it does with corosync-config. */
  readonly implicit: boolean;
}

export interface Service {
  /** The name of the unit with its suffix, such as `corosync.service`. */
  readonly unit: string;
  readonly attempts: number;
  readonly backoff: BackoffSettings;
  /**
   * The time that the unit may take to become active, not counting time in systemd's job queue. Without it, the unit's
   * own TimeoutStartSec= applies.
   */
  readonly startTimeout: Milliseconds | undefined;
  /**
   * The condition under `ready:` in muster.yaml that shows that the service works. Without it, muster uses its built-in
   * check for this unit, or only requires the unit to be active.
   */
  readonly ready: ConditionSpec | undefined;
  readonly readyTimeout: Milliseconds;
  /**
   * The names of the prerequisites that the service requires. If the service is listed after pacemaker, muster can wait
   * for them just before this service, otherwise it waits before corosync (see `findDeferredPrerequisites`).
   */
  readonly requires: readonly string[];
  /**
   * False if the service is optional. If an optional service fails, later services still start and `muster up` ends
   * with the outcome `degraded`.
   */
  readonly required: boolean;
  /**
   * True if muster starts the service even when the cluster is held back or does not come up, as it does pcsd. The
   * prerequisites in its `requires` must still be met.
   */
  readonly evenIfHeld: boolean;
}

export interface BackoffSettings {
  readonly initial: Milliseconds;
  readonly max: Milliseconds;
  readonly factor: number;
  readonly jitter: boolean;
}

export interface StackSettings {
  /**
   * True if muster stops the corosync that it has just started when pacemaker never becomes active. A node without
   * pacemaker should not vote for quorum.
   */
  readonly stopLoneCorosync: boolean;
  /** True if corosync counts as ready only when the node has quorum. */
  readonly requireQuorum: boolean;
  /**
   * How often muster tries to start the cluster services as a whole. Between two attempts it stops them, if that is
   * safe.
   */
  readonly attempts: number;
  /**
   * What muster does if the cluster services are not ready after the last attempt. It can `leave` them as they are, or
   * `stop` those that it started.
   */
  readonly onFailure: 'leave' | 'stop';
  /**
   * The upper limit of a random delay before muster starts the cluster services, so that nodes do not start at the same
   * moment.
   */
  readonly stagger: Milliseconds;
  /**
   * True if muster waits at most 10 s more for optional prerequisites once corosync runs on another node. That node may
   * fence this one for being late.
   */
  readonly followPeers: boolean;
  /** The time for which all services must stay ready before the run succeeds. */
  readonly settle: Milliseconds;
  /**
   * With `clear`, muster takes the node out of pacemaker's standby mode once the cluster services that it started work.
   * `leave` is a synonym of `clear`, and `keep` changes nothing.
   */
  readonly standby: 'keep' | 'clear' | 'leave';
}

/** The rules that decide whether a node joins again by itself after an unclean shutdown. */
export interface RejoinSettings {
  readonly afterUncleanShutdown: 'start' | 'hold';
  /**
   * How many boots in a row may start the cluster after a crash, fencing or power cut. At the next such boot, muster
   * keeps the node out of the cluster. Undefined means no limit.
   */
  readonly maxUncleanBoots: number | undefined;
  /**
   * How far back in time `maxUncleanBoots` counts boots after a crash. Without it, all such boots since the last
   * orderly stop count.
   */
  readonly within: Milliseconds | undefined;
  /**
   * After a crash or fencing, the cluster starts no sooner than this after the boot, so that the other nodes can finish
   * fencing this one.
   */
  readonly pause: Milliseconds;
}
