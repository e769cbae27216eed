/** Merges what the checks of the daemons see into one view of the cluster, and reports each change of it. */
import type { ReadinessResult } from '../daemons/readiness.ts';
import type { EmitRunEvent, ObservedClusterState } from '../events/run-event.ts';

type SeenState = ReadinessResult['cluster'];

export class ClusterObserver {
  readonly #emit: EmitRunEvent;
  #cluster: ObservedClusterState = {
    quorate: undefined,
    waitForAll: undefined,
    dc: undefined,
    standby: undefined,
    maintenance: undefined,
  };

  constructor(emit: EmitRunEvent) {
    this.#emit = emit;
  }

  /** Returns true if the view has changed. */
  report(seen: SeenState): boolean {
    const cluster = { ...this.#cluster, ...seen };
    if (JSON.stringify(cluster) === JSON.stringify(this.#cluster)) return false;
    this.#cluster = cluster;
    this.#emit({ type: 'cluster-observed', cluster });
    return true;
  }

  /** Quorum usually comes before a new coordinator (DC), so an earlier lack of quorum is probably outdated then. */
  outdatesQuorum(seen: SeenState): boolean {
    return this.#cluster.quorate === false && seen?.dc !== undefined && seen.dc !== this.#cluster.dc;
  }
}
