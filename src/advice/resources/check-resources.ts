/** Gathers the facts from which muster judges the resources. It calls no cluster tool unless crm_mon shows a problem. */
import type { RunningNodeInfo } from '../../cluster/failure-evidence.ts';
import { addAgentOutputToFailures } from '../../cluster/logs/agent-output.ts';
import type { LogPorts } from '../../cluster/logs/unit-log.ts';
import { queryCrmMon, type CrmMonStatus, type ResourceFailCount } from '../../cluster/pacemaker/crm-mon.ts';
import { isDcIdle, queryLiveCib } from '../../cluster/pacemaker/live-cib.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import type { Ports } from '../../system/ports.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';
import type { CheckReport } from '../checks/result.ts';
import {
  findAdminRestrictionsInCib,
  findAdminRestrictionsInCrmMon,
  type AdminRestriction,
} from './admin-restrictions.ts';
import {
  filterResourcesRunningElsewhere,
  findFailoverObstacles,
  findPeersDownSinceFencing,
  listFencedOfflineNodes,
  mayHaveFailoverObstacle,
  type MissingUnitByResource,
} from './failover.ts';
import { findResourceOutages, haveClonesSettled, type SchedulerActivity } from './outages.ts';
import {
  findUnexpectedlyStoppedResources,
  groupResourceInstances,
  lacksPrimary,
  listNodesWithStuckInstance,
  type ResourceWithInstances,
} from './resource-list.ts';
import { buildClusterSnapshot, type ClusterSnapshot } from './snapshot.ts';

export interface ClusterCheckResult {
  readonly obstacles: ClusterObstacle[];
  readonly choices: readonly AdminRestriction[];
  readonly failCounts: readonly ResourceFailCount[];
  /** The node that coordinates the cluster that this one has joined. */
  readonly dc?: string | undefined;
  /** The checks that gave no answer. */
  readonly failures?: readonly CheckReport[];
}

type ResourceCheckPorts = LogPorts & Pick<Ports, 'clock'> & { readonly systemd: Pick<Ports['systemd'], 'list'> };
type ResourceCheckInput = Pick<RunningNodeInfo, 'node' | 'quotesLogs'> & { readonly view: CrmMonStatus };

/** Rejects only on abort, or if systemd does not answer. */
export async function checkClusterResources(
  input: ResourceCheckInput,
  ports: ResourceCheckPorts,
  signal: AbortSignal,
): Promise<ClusterCheckResult> {
  const { view, node = '', quotesLogs } = input;
  const resources = groupResourceInstances(view);
  const shown = {
    obstacles: [],
    choices: findAdminRestrictionsInCrmMon(view, resources, node),
    failCounts: view.failCounts,
    dc: view.dc,
  };
  if (view.dc === undefined) return shown;

  const missingUnits = await findMissingUnits(filterResourcesRunningElsewhere(node, resources), ports);
  if (missingUnits.size === 0 && !showsProblem(view, node)) return shown;

  const [cib, isIdle] = await Promise.all([queryLiveCib(ports, signal), isDcIdle(view.dc, ports, signal)]);
  if (cib === undefined) return { ...shown, failures: [cibadminFailure] };
  const now = ports.clock.wallTime().getTime();
  const snapshot = buildClusterSnapshot(view, cib);
  const known = { ...shown, choices: [...findAdminRestrictionsInCib(snapshot), ...shown.choices] };
  if (findResourceObstacles(snapshot, { isIdle, now, node, missingUnits }).length === 0) return known;

  // A resource that crm_mon showed as stopped may have started before Pacemaker reported that no actions are pending.
  // To avoid a false warning, muster runs crm_mon again and checks that the same resources are still stopped.
  const again = await queryCrmMon(ports, signal, 4000);
  const latest = 'reason' in again ? view : again;
  const isStable = isIdle && latest === again && joinOutageIds(latest) === joinOutageIds(view);

  const failures = [...latest.failures, ...cib.failedProbes];
  const quoted = quotesLogs
    ? await addAgentOutputToFailures(failures, { view: latest, node }, ports, signal)
    : failures;
  const obstacles = findResourceObstacles(buildClusterSnapshot(latest, cib, quoted), {
    isIdle: isStable,
    now,
    node,
    missingUnits,
  });
  return { ...known, obstacles };
}

const cibadminFailure: CheckReport = { subject: 'the resources', results: [], failure: 'cibadmin does not answer' };

interface LocalNodeState extends SchedulerActivity {
  readonly node: string;
  readonly missingUnits: MissingUnitByResource;
}

export function findResourceObstacles(snapshot: ClusterSnapshot, local: LocalNodeState): ClusterObstacle[] {
  const failoverObstacles = findFailoverObstacles(
    local.node,
    snapshot,
    local.missingUnits,
    local.isIdle && haveClonesSettled(snapshot, local.now),
  );
  return [...findResourceOutages(snapshot, local), ...failoverObstacles, ...findPeersDownSinceFencing(snapshot)];
}

function showsProblem(view: CrmMonStatus, node: string): boolean {
  return joinOutageIds(view) !== '' || mayHaveFailoverObstacle(node, view) || listFencedOfflineNodes(view).length > 0;
}

function joinOutageIds(view: CrmMonStatus): string {
  const resources = groupResourceInstances(view);
  const impaired = resources.filter(
    resource => lacksPrimary(resource) || listNodesWithStuckInstance(resource).length > 0,
  );
  return [...findUnexpectedlyStoppedResources(resources, view), ...impaired].map(({ id }) => id).join();
}

/** Asks systemd, because Pacemaker's probe takes a missing unit for a stopped one. */
async function findMissingUnits(
  resources: readonly ResourceWithInstances[],
  { systemd }: ResourceCheckPorts,
): Promise<MissingUnitByResource> {
  const wanted = resources.flatMap(({ id, instances: [first] }) => {
    const name = first?.replica === undefined ? /^systemd:(.+)$/.exec(first?.agent ?? '')?.[1] : undefined;
    return name === undefined ? [] : [{ id, unit: addDefaultUnitSuffix(name) }];
  });
  if (wanted.length === 0) return new Map();

  const states = await systemd.list(wanted.map(({ unit }) => unit));
  const missing = states.filter(({ loadState }) => loadState !== 'loaded');
  return new Map(
    wanted.flatMap(({ id, unit }) => missing.filter(({ name }) => name === unit).map(state => [id, state] as const)),
  );
}
