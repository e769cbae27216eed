/**
 * `resource: NAME` is met when pacemaker runs the resource on this node, or anywhere. muster polls it. The check needs
 * pacemaker, so only a service after pacemaker can wait for it.
 */
import * as z from 'zod/mini';
import {
  queryCrmMon,
  queryLocalNodeName,
  stripCloneInstanceNumber,
  type ClusterResource,
  type CrmMonStatus,
} from '../../../cluster/pacemaker/crm-mon.ts';
import { clearStopAllResourcesCommand } from '../../../cluster/remedies.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { annotateSchema } from '../../../lib/zod-helpers.ts';
import { met, unmet, type Observation } from '../../condition.ts';
import { defineTextField } from '../../shared/fields.ts';
import { definePolledKind } from '../../shared/polling.ts';

const resourceName = /^[A-Za-z_][A-Za-z0-9_.-]{0,254}$/;

export const resourceKind = definePolledKind({
  key: 'resource',
  metWhen:
    'pacemaker runs the resource on this node, and no part of it has failed or is blocked; only for a service after pacemaker',
  schema: z.strictObject({
    resource: defineTextField({
      error: 'must be the name of a cluster resource, such as `vip`',
      read: text => resourceName.exec(text)?.[0],
      explain: () =>
        'must be the name of a primitive, group, clone or bundle, as `crm_resource --list` shows it, such as `vip`',
      pattern: resourceName.source,
      examples: ['vip', 'web-group', 'dlm-clone'],
    }),
    anywhere: annotateSchema(z._default(z.boolean({ error: 'must be `true` or `false`' }), false), {
      description: '`true`: it may run on any node',
    }),
  }),
  describe: ({ resource, anywhere }) => `resource ${resource}${anywhere ? ' anywhere' : ''}`,
  poll({ resource, anywhere }, ports) {
    // Caches pacemaker's name for this node, which does not change while pacemaker runs.
    let localNode: string | undefined;

    const checkOnce = async (signal: AbortSignal): Promise<Observation> => {
      const view = await queryCrmMon(ports, signal);
      if ('reason' in view) return { ...view, reason: `${resource}: ${view.reason}` };
      if (view.dc === undefined) return unmet(`${resource} is not started, because this node has not found a DC yet`);
      if (!anywhere) localNode ??= await queryLocalNodeName(ports, signal);
      if (anywhere || localNode !== undefined) return judgeClusterResource(resource, view, localNode);
      return unmet(`${resource} cannot be checked, because pacemaker does not say which node this is`);
    };

    // The time limit of one check must allow for running crm_mon and then crm_node.
    return { check: checkOnce, tryTimeout: 20_000 };
  },
});

// The following functions decide whether a cluster resource works, and if not, why. They have no side effects.

type ResourcePredicate = (instance: ClusterResource) => boolean;

const hasNodes: ResourcePredicate = ({ nodes }) => nodes.length > 0;
const isStarting: ResourcePredicate = ({ role }) => role === 'Starting';
/**
 * True if the resource is on a node and has finished starting. pacemaker already lists a resource as active while its
 * start is still running.
 */
const isStarted: ResourcePredicate = instance => hasNodes(instance) && !isStarting(instance);

/** Evaluates one resource. `localNode` is the name of this node in the cluster, or undefined if any node will do. */
export function judgeClusterResource(name: string, view: CrmMonStatus, localNode: string | undefined): Observation {
  const isCalled = (id: string) => id === name || stripCloneInstanceNumber(id) === name;
  /** Names a resource in a message: `vip`, or `vip in web` if the check asks for its group or clone `web`. */
  const formatTitle = ({ id }: ClusterResource) => (isCalled(id) ? name : `${id} in ${name}`);
  const formatNodes = ({ nodes }: ClusterResource) => (nodes.length > 0 ? ` on ${nodes.join(', ')}` : '');

  const all = view.resources.filter(({ id, partOf }) => [id, ...partOf].some(isCalled));
  if (all.length === 0) return unmet(`the resource ${name} does not exist`, 'list the names: crm_resource --list');

  const isHere = createLocationPredicate(view, localNode);
  const missing = findMissingInstances(all, isHere);
  // A clone instance that has failed or is blocked on another node does not matter if the one on this node works.
  const isRelevant = (instance: ClusterResource) => localNode === undefined || isHere(instance);
  const blocked = all.find(instance => instance.blocked && (missing.length > 0 || isRelevant(instance)));
  if (blocked) {
    const hint = `see what failed: crm_mon -1 --failcounts; fix it, then: crm_resource --cleanup --resource ${shellQuote(name)}`;
    return unmet(
      `${formatTitle(blocked)} is blocked${formatNodes(blocked)}, so pacemaker does nothing more about it`,
      hint,
    );
  }

  const failed = all.find(instance => instance.failed && isRelevant(instance));
  if (failed) {
    const hint = 'see why: crm_mon -1 --failcounts; journalctl -b -u pacemaker';
    return unmet(`${formatTitle(failed)} has failed${formatNodes(failed)}`, hint);
  }

  const worst = missing.find(instance => !hasNodes(instance)) ?? missing[0];
  if (!worst) {
    const nodes = new Set(all.filter(isStarted).flatMap(instance => instance.nodes));
    return met(`${name} is active ${localNode === undefined ? `on ${[...nodes].join(', ')}` : `here (${localNode})`}`);
  }

  const title = formatTitle(worst);
  if (worst.disabled)
    return unmet(
      `${title} is stopped, because its target-role is Stopped`,
      `start it: pcs resource enable ${shellQuote(name)}`,
    );

  const elsewhere = hasNodes(worst) && !isHere(worst) ? `${formatNodes(worst)}, not here (${localNode ?? ''})` : '';
  if (isStarting(worst)) return unmet(`${title} is starting${elsewhere}`);
  if (worst.stopping) return unmet(`${title} is stopping`);
  if (elsewhere !== '') return unmet(`${title} is active${elsewhere}`);

  const cause = findStopCause(worst, name, localNode, view);
  return cause ? unmet(`${title} is stopped, because ${cause.reason}`, cause.hint) : unmet(`${title} is stopped`);
}

/**
 * Returns a predicate: does a resource run on the node `localNode`, or on any node if `localNode` is undefined? For a
 * resource inside a bundle, the host of its container counts, because crm_mon shows the bundle's guest node.
 */
function createLocationPredicate({ resources }: CrmMonStatus, localNode: string | undefined): ResourcePredicate {
  const replicas = Map.groupBy(resources, ({ replica }) => replica);
  return ({ nodes, replica }) => {
    const places = replica === undefined ? nodes : (replicas.get(replica) ?? []).flatMap(instance => instance.nodes);
    return localNode === undefined ? places.length > 0 : places.includes(localNode);
  };
}

/**
 * Returns the cluster resources that do not run on the wanted node. For a clone or bundle it picks one instance, from
 * whose state the caller explains the problem.
 */
function findMissingInstances(all: readonly ClusterResource[], isHere: ResourcePredicate): readonly ClusterResource[] {
  const { plain = [], bundled = [] } = Object.groupBy(all, instance =>
    instance.replica === undefined ? 'plain' : 'bundled',
  );
  const missing = [...Map.groupBy(plain, ({ id }) => stripCloneInstanceNumber(id)).values()].flatMap(instances => {
    if (instances.some(instance => isStarted(instance) && isHere(instance))) return [];
    return instances.find(isStarting) ?? instances.find(hasNodes) ?? instances[0] ?? [];
  });

  // A pacemaker bundle counts as running if one of its replicas works, with its container and every resource inside.
  const replicas = [...Map.groupBy(bundled, ({ replica }) => replica).values()];
  const local = replicas.filter(replica => replica.some(isHere));
  if (local.some(replica => replica.every(isStarted))) return missing;

  const replica = local[0] ?? replicas[0] ?? [];
  return missing.concat(replica.find(instance => !isStarted(instance)) ?? replica.slice(0, 1));
}

interface StopCause {
  readonly reason: string;
  readonly hint: string;
}

/**
 * Finds out why a resource is stopped. It reports settings such as maintenance mode before failed operations, because
 * those settings prevent a start even after the failure is fixed.
 */
function findStopCause(
  stopped: ClusterResource,
  name: string,
  localNode: string | undefined,
  view: CrmMonStatus,
): StopCause | undefined {
  const { id, managed, lockedTo } = stopped;
  const own = view.nodes.find(node => node.name === localNode);

  if (view.stopsAll) return { reason: 'stop-all-resources is set', hint: `end it: ${clearStopAllResourcesCommand}` };
  if (view.maintenanceMode)
    return {
      reason: 'the cluster is in maintenance',
      hint: 'end the maintenance: pcs property set maintenance-mode=false',
    };
  if (own?.maintenance)
    return {
      reason: `this node (${localNode}) is in maintenance`,
      hint: `end the maintenance: pcs node unmaintenance ${shellQuote(own.name)}`,
    };

  if (!managed)
    return { reason: 'it is unmanaged', hint: `let the cluster manage it: pcs resource manage ${shellQuote(name)}` };
  if (lockedTo !== undefined && lockedTo !== localNode) {
    const hint = `start ${lockedTo}, or let it run elsewhere: crm_resource --refresh --resource ${shellQuote(name)} --node ${shellQuote(lockedTo)}`;
    return { reason: `it waits for ${lockedTo}, where it ran before that node was shut down (shutdown-lock)`, hint };
  }

  const failure = view.failures.findLast(
    ({ resource, node }) =>
      resource === stripCloneInstanceNumber(id) && (localNode === undefined || node === localNode),
  );
  if (failure) {
    const detail = failure.reason === '' ? '' : `: ${failure.reason}`;
    const reason = `${failure.operation} failed on ${failure.node}${detail}`;
    return { reason, hint: `fix that, then: crm_resource --cleanup --resource ${shellQuote(name)}` };
  }

  if (!own?.standby) return undefined;
  return {
    reason: `this node (${localNode}) is in standby`,
    hint: `end the standby: pcs node unstandby ${shellQuote(own.name)}`,
  };
}
