/** Explains why one resource runs nowhere, although everything that it depends on runs. */
import { parsePacemakerBoolean } from '../../cluster/pacemaker/cib.ts';
import type { FailedResourceOperation } from '../../cluster/pacemaker/crm-mon.ts';
import { formatShortList, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { redactConfigText } from '../../lib/text/redact.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { findPlacementExclusion, type PlacementExclusion } from './placement-exclusions.ts';
import {
  hasPromotedInstance,
  isResourceActiveOn,
  listNodesWithStuckInstance,
  type ResourceWithInstances,
} from './resource-list.ts';
import {
  deliberateStopReason,
  listRequiredResources,
  lookUpByResource,
  type ClusterSnapshot,
  type ResourceStopReason,
} from './snapshot.ts';

/** Returns why the resource runs nowhere, or undefined if muster finds no reason. */
export function explainStoppedResource(
  resource: ResourceWithInstances,
  snapshot: ClusterSnapshot,
): ResourceStopReason | typeof deliberateStopReason | undefined {
  const unpromoted = listRequiredResources(resource, snapshot).find(
    ([required, need]) => need.role === 'promoted' && !hasPromotedInstance(required),
  );
  if (unpromoted) return explainUnpromotedClone(unpromoted[0], snapshot);

  const exclusions = snapshot.hosts.map(host => findPlacementExclusion(resource, host, snapshot));
  const everywhere = exclusions.every(exclusion => exclusion !== undefined)
    ? explainNoEligibleNode(resource, exclusions)
    : undefined;
  if (everywhere === deliberateStopReason) return deliberateStopReason;

  const hold = explainUnmanaged(resource, snapshot) ?? explainShutdownLock(resource, snapshot);
  if (hold) return hold;
  if (everywhere) return everywhere;

  // A failure on one node can be the whole reason: with invalid parameters or `on-fail=stop`, Pacemaker keeps the
  // resource stopped on all nodes.
  const failures = lookUpByResource(resource, snapshot.failures);
  if (failures.length > 0) return explainFailedResource(resource, failures, 'idle');
  return explainNoCapacity(resource, snapshot);
}

const scores = 'crm_simulate --live-check --show-scores';

export const redNodeHealthRemedy = [
  'repair the node; see which #health attribute is red',
  `cibadmin --query --xpath "//nvpair[starts-with(@name,'#health')]"`,
] as const;

export const unknownStopReason = createReason(
  'resource-stopped',
  'pacemaker plans no start, and gives no reason',
  ['see the scores of the nodes', scores],
  'settled',
);

function createReason(
  code: ResourceStopReason['code'],
  message: string,
  step: readonly [words: string, command: string],
  proof: ResourceStopReason['proof'],
): ResourceStopReason {
  const [text, command] = step;
  return { code, message, command, remedy: `${text}: ${command}`, proof };
}

function formatNodes(places: readonly { readonly node: string }[]): string {
  return joinNames([...new Set(places.map(({ node }) => node))], maxListedNames);
}

// The next functions explain a resource that has failed.

const maxAgentTextLength = 240;

function describeFailures(failures: readonly FailedResourceOperation[]): string {
  const alike = Map.groupBy(failures, ({ resource, action, reason }) => [resource, action, reason].join('\0'));
  const sentences = [...alike.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const text = redactConfigText(first.reason).slice(0, maxAgentTextLength);
    return `the ${first.action} of ${first.resource} failed on ${formatNodes([first, ...others])}${text && `: ${text}`}`;
  });
  return formatShortList(sentences, 2, '; ');
}

/**
 * Returns the command that clears a resource's failures. Fence devices get crm_resource, because pcs handles them under
 * another subcommand.
 */
function formatCleanupCommand({ id, isFenceDevice }: ResourceWithInstances): string {
  return isFenceDevice
    ? `crm_resource --cleanup --resource ${shellQuote(id)}`
    : `pcs resource cleanup ${shellQuote(id)}`;
}

function seeDetails({ id }: ResourceWithInstances, node: string): string {
  return `see the details on ${node}: journalctl -b -u pacemaker | grep -F ${shellQuote(id)}`;
}

export function explainFailedResource(
  resource: ResourceWithInstances,
  failures: readonly FailedResourceOperation[],
  proof: ResourceStopReason['proof'],
): ResourceStopReason {
  const text = `${seeDetails(resource, failures[0]?.node ?? '')}; fix that error; then`;
  return createReason('resource-failed', describeFailures(failures), [text, formatCleanupCommand(resource)], proof);
}

/**
 * Explains a failed resource that Pacemaker does not recover, because it is blocked or unmanaged. The suggested cleanup
 * is safe, because Pacemaker checks whether the resource still runs before starting another copy.
 */
export function explainBlockedResource(resource: ResourceWithInstances, snapshot: ClusterSnapshot): ResourceStopReason {
  const nodes = listNodesWithStuckInstance(resource);
  const failures = lookUpByResource(resource, snapshot.failures).filter(({ node }) => nodes.includes(node));
  const message = describeFailures(failures) || `${resource.id} has failed`;
  const isOnHold = !resource.instances.some(({ blocked }) => blocked) || snapshot.view.maintenanceMode;
  const hold = isOnHold ? explainUnmanaged(resource, snapshot) : undefined;
  if (hold) return { ...hold, message: `${message}, and ${hold.message}` };

  const text = `do not start it on another node; ${seeDetails(resource, joinNames(nodes, maxListedNames))}; stop it there by hand; then`;
  const whole = `${message}; pacemaker has blocked it, and does not recover it`;
  return createReason('resource-blocked', whole, [text, formatCleanupCommand(resource)], 'always');
}

// The next functions explain a resource that an administrator has switched off for a while.

function explainUnmanaged(
  { names, instances }: ResourceWithInstances,
  { view, cib }: ClusterSnapshot,
): ResourceStopReason | undefined {
  const leftInMaintenance = (message: string, command: string) =>
    createReason('maintenance-left-on', message, ['when the maintenance is over', command], 'always');
  if (view.maintenanceMode)
    return leftInMaintenance('the cluster is in maintenance mode', 'pcs property set maintenance-mode=false');
  if (instances.every(({ managed }) => managed)) return undefined;

  const withMeta = (key: string, value: boolean) =>
    names.findLast(name => parsePacemakerBoolean(cib.meta.get(name)?.get(key) ?? '') === value);
  const inMaintenance = withMeta('maintenance', true);
  if (inMaintenance !== undefined) {
    const command = `crm_resource --resource ${shellQuote(inMaintenance)} --meta --delete-parameter maintenance`;
    return leftInMaintenance(`${inMaintenance} is in maintenance`, command);
  }
  const id = withMeta('is-managed', false);
  if (id !== undefined) return leftInMaintenance(`${id} is unmanaged`, `pcs resource manage ${shellQuote(id)}`);

  // If no setting of the resource makes it unmanaged, a node in maintenance may. Pacemaker stops managing every
  // resource with recorded operations on such a node.
  const node = view.nodes.find(({ maintenance }) => maintenance)?.name;
  if (node !== undefined)
    return leftInMaintenance(`node ${node} is in maintenance`, `pcs node unmaintenance ${shellQuote(node)}`);
  return leftInMaintenance(
    'the defaults make resources unmanaged',
    'crm_attribute --type rsc_defaults --name is-managed --delete',
  );
}

function explainShutdownLock({ id }: ResourceWithInstances, { cib }: ClusterSnapshot): ResourceStopReason | undefined {
  const node = cib.lockedTo.get(id);
  if (node === undefined || parsePacemakerBoolean(cib.options.get('shutdown-lock') ?? '') !== true) return undefined;
  const message = `shutdown-lock keeps ${id} for ${node}, where it ran before that node was shut down`;
  const command = `crm_resource --refresh --resource ${shellQuote(id)} --node ${shellQuote(node)}`;
  return createReason('resource-no-node', message, [`start ${node}, or let it run elsewhere`, command], 'idle');
}

// The next functions explain a resource that is stopped because a clone it needs is promoted nowhere, or because no
// node has capacity left.

export function explainUnpromotedClone(primary: ResourceWithInstances, snapshot: ClusterSnapshot): ResourceStopReason {
  const hold = explainUnmanaged(primary, snapshot);
  if (hold) return hold;
  const failures = lookUpByResource(primary, snapshot.failures).filter(({ action }) => action === 'promote');
  if (failures.length > 0) return explainFailedResource(primary, failures, 'idle');
  const { id } = primary;
  const ban = snapshot.view.promotionBans.find(
    candidate =>
      candidate.isMandatory &&
      primary.names.includes(candidate.resource) &&
      isResourceActiveOn(candidate.node, primary),
  );
  if (ban) {
    const banned = `${id} is promoted on no node, and the constraint ${ban.id} forbids that on ${ban.node}`;
    const command = `crm_resource --constraints --resource ${shellQuote(ban.resource)}`;
    return createReason(
      'resource-not-promoted',
      banned,
      [`check the replication of ${id}; see its constraints`, command],
      'settled',
    );
  }
  const message = `${id} is promoted on no node. Its agent decides that, and often waits for data that is up to date`;
  const text = `check the replication of ${id}; see the promotion scores`;
  return createReason('resource-not-promoted', message, [text, scores], 'settled');
}

function explainNoCapacity(
  { id, names }: ResourceWithInstances,
  { cib }: ClusterSnapshot,
): ResourceStopReason | undefined {
  const strategy = cib.options.get('placement-strategy') ?? 'default';
  if (strategy === 'default' || !names.some(name => cib.withUtilization.has(name))) return undefined;
  const message = `no node that may run ${id} has enough capacity left for its utilization`;
  const text = `raise the capacity of a node, or lower the utilization of ${id}; to compare them`;
  return createReason('resource-no-node', message, [text, 'crm_simulate --live-check --show-utilization'], 'idle');
}

// The rest of this file explains a resource that is allowed on none of the nodes.

/**
 * If the nodes refuse a resource for different reasons, muster reports the one that comes first here. Reasons that are
 * easy to repair and probably unintended come first.
 */
const ranking: readonly PlacementExclusion['by'][] = [
  ...(['failure', 'move', 'rule', 'unfencing', 'health', 'maintenance', 'standby', 'plan'] as const),
  ...(['offline', 'rival', 'location', 'opt-in', 'partner'] as const),
];

function explainNoEligibleNode(
  resource: ResourceWithInstances,
  exclusions: readonly PlacementExclusion[],
): ResourceStopReason | typeof deliberateStopReason | undefined {
  // A standby is not the reason if only a negative colocation keeps the resource from another node.
  const hasRival = exclusions.some(({ by }) => by === 'rival');
  const relevant = hasRival ? exclusions.filter(({ by }) => by !== 'standby') : exclusions;
  const [first] = relevant.toSorted((exclusion, other) => ranking.indexOf(exclusion.by) - ranking.indexOf(other.by));
  if (!first) return undefined;

  const alike = exclusions.filter(({ by }) => by === first.by);
  const nodes = formatNodes(alike);
  const others = alike.length < exclusions.length ? '; no other node may run it' : '';
  const node = shellQuote(first.node);

  switch (first.by) {
    case 'standby':
    case 'plan':
      return deliberateStopReason;
    case 'failure':
      return explainFailedResource(
        resource,
        alike.flatMap(exclusion => (exclusion.by === 'failure' ? exclusion.failure : [])),
        'always',
      );
    case 'move': {
      const message = `a move or ban has left a constraint that keeps ${first.resource} from ${nodes}${others}`;
      return createReason(
        'resource-banned',
        message,
        ['remove it', `pcs resource clear ${shellQuote(first.resource)}`],
        'idle',
      );
    }
    case 'rule': {
      const { id, attributes } = first.location;
      const message = `the rule of ${id} keeps ${first.resource} from ${nodes}, because of the node attribute ${joinNames(attributes)}${others}`;
      const text = 'repair what sets that attribute; see its values';
      return createReason('resource-banned', message, [text, 'crm_mon --one-shot --show-node-attributes'], 'settled');
    }
    case 'location': {
      const { id } = first.location;
      const message = `location constraints keep ${first.resource} from ${nodes}${others}`;
      return createReason(
        'resource-banned',
        message,
        [`if it may run on ${first.node}`, `pcs constraint delete ${shellQuote(id)}`],
        'idle',
      );
    }
    case 'opt-in': {
      const id = resource.outerId;
      const message = `symmetric-cluster is off, and no location constraint allows a node for ${id}`;
      const command = `crm_resource --move --resource ${shellQuote(id)} --node ${node}`;
      return createReason('resource-banned', message, ['add such a constraint, for example with', command], 'idle');
    }
    case 'rival':
    case 'partner': {
      const tie =
        first.by === 'rival'
          ? `keeps ${resource.id} from ${first.other}, which runs on ${nodes}`
          : `ties ${resource.id} to ${first.other}`;
      const command = `crm_resource --constraints --resource ${shellQuote(resource.id)}`;
      return createReason(
        'resource-banned',
        `a colocation ${tie}${others}`,
        ['add a node, or change the constraints', command],
        'idle',
      );
    }
    case 'maintenance':
      return createReason(
        'maintenance-left-on',
        `pacemaker starts nothing on ${nodes} during maintenance`,
        ['when the maintenance is over', `pcs node unmaintenance ${node}`],
        'always',
      );
    case 'offline':
      return createReason(
        'resource-no-node',
        `the cluster does not run on ${nodes}${others}`,
        [`start ${first.node}, and run there`, 'muster up'],
        'idle',
      );
    case 'health':
      return createReason('resource-no-node', `the health of ${nodes} is red${others}`, redNodeHealthRemedy, 'always');
    case 'unfencing':
      return createReason(
        'resource-no-node',
        `the unfencing of ${nodes} has failed${others}`,
        ['see why: stonith_admin --history "*"; repair the fence device; then', `stonith_admin --unfence ${node}`],
        'always',
      );
  }
}
