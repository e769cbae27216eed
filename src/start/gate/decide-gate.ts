/**
 * The states of the gate, and what muster does in each. docs/design.md draws them. The jobs stay queued only in an
 * ordinary wait, and only once in a boot. In doubt muster parks them, because parked jobs block nobody.
 */

/** Each state has the facts that its decision needs, so muster asks systemd for no others. */
export type GateState =
  /** In the first seconds of a wait, muster neither parks the jobs nor accepts a script's request for the cluster. */
  | { readonly is: 'quiet'; readonly isProlonged: boolean }
  /** A person has requested the cluster before muster listens, which a job ahead may delay for minutes. */
  | { readonly is: 'requested-early' }
  /** The first seconds are over, or muster is about to exit. It either keeps the jobs queued or parks them. */
  | ({ readonly is: 'deciding' } & ParkingDecisionFacts & InitialGateFacts)
  /** The jobs stay queued. muster and its fallback let a start request for the cluster through. */
  | ({ readonly is: 'listening' } & ParkingDecisionFacts)
  /** Somebody has requested a start of the cluster. */
  | { readonly is: 'requested' }
  /** A stop has just reached a daemon, and stop-requests.ts still evaluates it. Parking would look like more stops. */
  | { readonly is: 'judging-stop' }
  /** A service before the daemons has its turn, but cannot pass the gate alone. */
  | { readonly is: 'blocked' }
  /** muster starts the cluster, and the gate is still shut or has shut again. */
  | { readonly is: 'starting'; readonly hasHandledService: boolean }
  /** muster has cancelled the gate's job, and the gate's process still sleeps. */
  | { readonly is: 'passed'; readonly areDaemonsUp: boolean }
  /** The gate's unit stops. Its script parks the jobs if nobody has opened the gate. */
  | { readonly is: 'ending' }
  /** No job waits for the gate. The jobs have run or are parked. */
  | { readonly is: 'open' };

export interface ParkingDecisionFacts {
  /** corosync.conf has a mistake, which no wait fixes. */
  readonly isPointless: boolean;
  readonly hasDaemonLostJob: boolean;
  /**
   * The gate holds back the unit of a prerequisite, a job that conflicts with a unit of the file, or a pcsd that muster
   * still has to start before it exits.
   */
  readonly blocksNeededUnit: boolean;
  /** Parking would stop a service that the cluster waits for, so that its port would never open. */
  readonly wouldStopPrerequisite: boolean;
  readonly isPastDeadline: boolean;
  readonly isJobTimeoutNear: boolean;
  /** The node pauses after a crash. */
  readonly isPaused: boolean;
  readonly isPastBootWait: boolean;
  /** The unit of a prerequisite delays multi-user.target by itself, so parking would gain nothing. */
  readonly isDelayedByPrerequisite: boolean;
}

/** These facts matter only before the state `listening`. */
export interface InitialGateFacts {
  /** A prerequisite has requested the cluster, and would fail if parking cancelled that. */
  readonly isRequestedByPrerequisite: boolean;
  /** This boot has waited before, and the gate has shut again. */
  readonly hasWaitedBefore: boolean;
  readonly canHearRequests: boolean;
  /** muster exits while other jobs are ahead of the daemons, so `bootWait` has not begun. */
  readonly hasJobsAhead: boolean;
}

/** gate-monitor.ts carries these out. */
export type GateAction =
  | 'none'
  | 'watch-for-stops'
  | 'keep-queued'
  | 'listen'
  | 'accept-request'
  | 'wake-run'
  | 'park'
  | 'reopen'
  | 'stop-gate'
  | 'review-parked';

export function decideGateAction(state: GateState): GateAction {
  switch (state.is) {
    case 'quiet':
      return state.isProlonged ? 'watch-for-stops' : 'none';
    case 'judging-stop':
    case 'ending':
      return 'none';
    case 'requested-early':
      return 'accept-request';
    case 'deciding':
      if (state.isRequestedByPrerequisite) return 'accept-request';
      if (state.hasWaitedBefore || !state.canHearRequests || mustPark(state)) return 'park';
      return state.hasJobsAhead ? 'keep-queued' : 'listen';
    case 'listening':
      return mustPark(state) ? 'park' : 'keep-queued';
    case 'requested':
      return 'wake-run';
    case 'blocked':
      return 'park';
    case 'starting':
      return state.hasHandledService ? 'reopen' : 'none';
    case 'passed':
      return state.areDaemonsUp ? 'stop-gate' : 'review-parked';
    case 'open':
      return 'review-parked';
  }
}

function mustPark(facts: ParkingDecisionFacts): boolean {
  if (facts.isPointless || facts.hasDaemonLostJob || facts.blocksNeededUnit) return true;
  if (facts.wouldStopPrerequisite) return false;
  if (facts.isPastDeadline || facts.isPaused || facts.isJobTimeoutNear) return true;
  return facts.isPastBootWait && !facts.isDelayedByPrerequisite;
}
