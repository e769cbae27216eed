import { queryCrmMon, queryLocalNodeName, type CommandRunnerPorts } from '../../cluster/pacemaker/crm-mon.ts';
import { queryLiveCib } from '../../cluster/pacemaker/live-cib.ts';
import { buildClusterSnapshot, type ClusterSnapshot } from './snapshot.ts';

export interface SnapshotWithNodeName {
  readonly snapshot: ClusterSnapshot;
  /** The name of this node in the cluster. */
  readonly name: string;
}

/** Asks the running cluster for its state and configuration. Returns undefined if pacemaker does not answer. */
export async function queryClusterSnapshot(
  tools: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<SnapshotWithNodeName | undefined> {
  const [view, cib, name] = await Promise.all([
    queryCrmMon(tools, signal),
    queryLiveCib(tools, signal),
    queryLocalNodeName(tools, signal, 5000),
  ]);
  if ('reason' in view || cib === undefined || name === undefined) return undefined;
  return { snapshot: buildClusterSnapshot(view, cib), name };
}
