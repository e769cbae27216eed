/**
 * Defines a scenario: the delays and failures that occur in a rehearsal, which is a simulated `muster up`. Anything
 * that a scenario omits goes well, so prerequisites are met at once and starts succeed.
 */
import type { Milliseconds } from '../../lib/duration.ts';

/** The delays and failures of one simulated `muster up`. All times count from the start of that run. */
export interface RehearsalScenario {
  /** When each prerequisite becomes met or unmet, by the prerequisite's name. */
  readonly prerequisites: ReadonlyMap<string, PrerequisiteTimeline>;
  /** How each service behaves when started (delays, failures), by its full unit name such as `corosync.service`. */
  readonly services: ReadonlyMap<string, SimulatedServiceBehaviour>;
  readonly cluster: SimulatedClusterState;
  /** The time at which the system begins to shut down. */
  readonly shutdownAt: Milliseconds | undefined;
  /** The time at which muster gets SIGTERM, as from `systemctl stop muster`. */
  readonly interruptAt: Milliseconds | undefined;
  readonly bus: { readonly lostAt: Milliseconds; readonly backAt: Milliseconds } | undefined;
  /**
   * The seed for the random variation of muster's pauses between tries, which is the only random part of a simulated
   * run.
   */
  readonly seed: number;
}

/** The times at which a simulated prerequisite becomes met or unmet, in order. It is unmet before the first entry. */
export type PrerequisiteTimeline = readonly PrerequisiteTransition[];

export interface PrerequisiteTransition {
  readonly at: Milliseconds;
  readonly met: boolean;
  /**
   * True if the simulated prerequisite becomes unmet because the systemd units that it waits for fail, rather than
   * stop.
   */
  readonly fails?: true;
}

export interface SimulatedServiceBehaviour {
  /** The number of starts that fail before one succeeds. With Infinity, every start fails. */
  readonly fails: number;
  /**
   * The time from the request until the service is active or has failed. If it is undefined, the service takes its
   * usual time.
   */
  readonly takes: Milliseconds | undefined;
  /**
   * The time from active until the service works. With Infinity it never works, and with undefined it takes its usual
   * time.
   */
  readonly ready: Milliseconds | undefined;
  /** The service dies this long after each time that it becomes active. */
  readonly dies: Milliseconds | undefined;
}

interface SimulatedClusterState {
  readonly quorate: boolean;
  readonly waitForAll: boolean;
  readonly standby: boolean;
  readonly maintenance: boolean;
  /** True if the simulated node is `unclean` in pacemaker's status, which means that its peers want it fenced. */
  readonly unclean: boolean;
}

export const metAtOnceTimeline: PrerequisiteTimeline = [{ at: 0, met: true }];
export const neverMetTimeline: PrerequisiteTimeline = [];

export const defaultServiceBehaviour: SimulatedServiceBehaviour = {
  fails: 0,
  takes: undefined,
  ready: undefined,
  dies: undefined,
};

export const healthyClusterState: SimulatedClusterState = {
  quorate: true,
  waitForAll: false,
  standby: false,
  maintenance: false,
  unclean: false,
};

/** The scenario in which everything goes well. */
export const faultFreeScenario: RehearsalScenario = {
  prerequisites: new Map(),
  services: new Map(),
  cluster: healthyClusterState,
  shutdownAt: undefined,
  interruptAt: undefined,
  bus: undefined,
  seed: 1,
};

/**
 * Returns the timeline of an unstable prerequisite, which changes after each `period`: met, unmet, met, unmet and
 * finally met.
 */
export function createFlappingTimeline(period: Milliseconds): PrerequisiteTimeline {
  return [1, 2, 3, 4, 5].map(turn => ({ at: turn * period, met: turn % 2 === 1 }));
}
