/**
 * Defines the check of whether a daemon really works. systemd's state `active` does not prove that, because pacemaker
 * is already active 0.03 s after its fork.
 */
import type { CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Observation } from '../../prerequisites/condition.ts';

/**
 * What muster learns about the cluster while it checks whether corosync or pacemaker is ready, such as quorum and the
 * DC.
 */
export interface ReadinessClusterFacts {
  readonly quorate?: boolean;
  readonly waitForAll?: boolean;
  readonly dc?: string;
  readonly standby?: boolean;
  readonly maintenance?: boolean;
}

export interface ReadinessResult extends Observation {
  readonly cluster?: ReadinessClusterFacts;
  /** The complete answer of crm_mon. */
  readonly view?: CrmMonStatus;
  /** The name of this node in that answer. */
  readonly node?: string | undefined;
}

export function createNotReadyResult(
  reason: string,
  more?: Pick<ReadinessResult, 'reasonCode' | 'hint' | 'cluster'>,
): ReadinessResult {
  return { status: 'unmet', reason, ...more };
}

export interface ReadinessCheck {
  /** Checks the daemon once, within a time limit. Rejects only on abort. */
  check(signal: AbortSignal): Promise<ReadinessResult>;
  /** The pause between two checks of whether the daemon is ready. */
  readonly every: Milliseconds;
}

export interface ReadinessOptions {
  /** True if corosync is ready only when it is quorate. */
  readonly requireQuorum: boolean;
}
