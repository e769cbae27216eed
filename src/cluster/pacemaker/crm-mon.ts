/** Runs crm_mon, and reads the state of the whole cluster from its XML. */
import { XMLParser } from 'fast-xml-parser';
import * as z from 'zod/mini';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { isoTimeToEpochMs } from '../../lib/iso-time.ts';
import type { CommandResult, Ports } from '../../system/ports.ts';
import { packageInstallHints } from '../remedies.ts';
import { pacemakerInfinityScore, parsePacemakerScore } from './cib-elements.ts';

// The XML parser turns both attributes and child elements into object keys. The zod schemas below convert that raw
// object into typed cluster state.

const optional = z.optional(z.string());
const text = z._default(z.string(), '');
const flag = mapped(optional, value => value === 'true');
const list = <Item extends z.ZodMiniType>(item: Item) => z._default(z.array(item), []);
/**
 * Builds the schema of an XML element that may be missing or empty, which the parser returns as `''`. A new cluster
 * reports `<nodes/>` for some seconds.
 */
const element = <Shape extends z.core.$ZodShape>(shape: Shape) => z.pipe(emptyAsObject, z.object(shape));
const emptyAsObject = mapped(z._default(z.unknown(), ''), (value): unknown => (value === '' ? {} : value));

function mapped<From extends z.ZodMiniType, To>(from: From, map: (value: z.output<From>) => To): z.ZodMiniType<To> {
  return z.pipe(from, z.transform(map));
}

const primitive = mapped(
  z.object({
    id: z.string(),
    resource_agent: text,
    role: text,
    target_role: text,
    active: flag,
    managed: text,
    locked_to: optional,
    failed: flag,
    blocked: flag,
    orphaned: flag,
    removed: flag,
    node: list(z.object({ name: z.string() })),
  }),
  resource => ({
    id: resource.id,
    /** The current role, such as `Started`, `Stopped`, `Promoted`, `Unpromoted` or `Starting`. */
    role: resource.role,
    failed: resource.failed,
    /** True if Pacemaker will do nothing more about the resource by itself. */
    blocked: resource.blocked,
    /**
     * The agent, such as `ocf:pacemaker:controld`. Before 2.1, and on RHEL 8 always, crm_mon writes
     * `ocf::pacemaker:controld`.
     */
    agent: resource.resource_agent.replace('::', ':'),
    /** True if the resource, or its group, clone or bundle, has `target-role: Stopped`. */
    disabled: resource.target_role.toLowerCase() === 'stopped',
    /**
     * True if the resource's `target-role` is `Unpromoted` (`Slave` before Pacemaker 2.1), so it should run but never
     * become the primary.
     */
    demoted: /^(unpromoted|slave)$/i.test(resource.target_role),
    /** True if the resource is no longer in the configuration. */
    removed: resource.orphaned || resource.removed,
    managed: resource.managed !== 'false',
    /** The only node on which the resource may run, until that node is back from its shutdown (shutdown-lock). */
    lockedTo: resource.locked_to,
    /** The nodes on which the resource is active. A resource that is `Starting` counts as active too. */
    nodes: resource.active ? resource.node.map(({ name }) => name) : [],
    /** True if the resource is being stopped. crm_mon does not say on which node. */
    stopping: resource.role === 'Stopping',
  }),
);

/** A primitive resource, or one instance of it. */
export interface ClusterResource extends Readonly<z.infer<typeof primitive>> {
  /** The ids of the groups, clones and bundles that contain the resource, the outermost first. */
  readonly partOf: readonly string[];
  /**
   * Identifies the resource's replica of a bundle, which runs on one node as a whole. It is undefined outside of
   * bundles.
   */
  readonly replica: string | undefined;
  /** True if the resource is part of a clone or a bundle. */
  readonly isCloned: boolean;
}

/**
 * An element of crm_mon's XML that holds resources: a group, clone, bundle or replica, or the top-level list. These
 * elements can be nested.
 */
interface Container extends Record<'group' | 'clone' | 'bundle' | 'replica', readonly Container[]> {
  readonly id?: string | undefined;
  readonly resource: readonly z.infer<typeof primitive>[];
}
const parts = list(z.lazy((): z.ZodMiniType<Container> => container));
const nested = { group: parts, clone: parts, bundle: parts, replica: parts };
const container = element({ id: optional, resource: list(primitive), ...nested });

type Place = Pick<ClusterResource, 'partOf' | 'replica' | 'isCloned'>;

/** Lists all resources in a container, including those of the containers in it. */
function listInstances(whole: Container, place: Place): ClusterResource[] {
  const within = ({ id }: Container) => ({ ...place, partOf: id === undefined ? place.partOf : [...place.partOf, id] });
  const cloned = (part: Container) => ({ ...within(part), isCloned: true });
  return [
    ...whole.clone.flatMap(part => listInstances(part, cloned(part))),
    ...whole.group.flatMap(part => listInstances(part, within(part))),
    ...whole.bundle.flatMap(part => listInstances(part, cloned(part))),
    ...whole.replica.flatMap(part => listInstances(part, { ...within(part), replica: within(part).partOf.join('/') })),
    ...whole.resource.map(resource => ({ ...place, ...resource })),
  ];
}

const crmNode = z.object({
  name: z.string(),
  id: optional,
  /** The type is `member` or `remote`. Guest nodes and the containers of bundles are `remote` too. */
  type: optional,
  online: flag,
  pending: flag,
  unclean: flag,
  /**
   * The string `true` if Pacemaker expects the node to be up, because it has neither shut down cleanly nor been fenced.
   */
  expected_up: optional,
  standby: flag,
  /** True if a resource with `on-fail=standby` has failed on the node. */
  standby_onfail: flag,
  maintenance: flag,
  /** For a guest node, the id of the resource that runs its virtual machine or container. */
  id_as_resource: optional,
  /** The node's health, since pacemaker 2.1.3. It is `red` or `yellow` only if node-health-strategy uses it. */
  health: optional,
});
export type CrmMonNode = z.infer<typeof crmNode>;

/** An operation of a resource that has failed. */
export interface FailedResourceOperation {
  /**
   * The key of the failed operation, such as `vip_start_0`. If crm_mon gives no key, as with an old configuration, this
   * is the operation's id.
   */
  readonly operation: string;
  readonly resource: string;
  /** The action that failed, such as `start`, `stop`, `monitor` or `probe`. */
  readonly action: string;
  readonly node: string;
  /** The reason that the agent gave, or else the one that pacemaker gave. */
  readonly reason: string;
  /** True if the agent gave no reason, so that `reason` only names its exit status. */
  readonly isBare: boolean;
  /** True if Pacemaker keeps the resource off that node after this one failure, whatever its fail count. */
  readonly isHard: boolean;
}

/** The exit statuses of an agent after which Pacemaker no longer runs the resource on that node, with their meaning. */
export const hardAgentErrorsByExitCode: Readonly<Partial<Record<string, string>>> = {
  2: 'invalid parameter',
  3: 'unimplemented feature',
  4: 'insufficient privileges',
  5: 'not installed',
};

/** Removes the instance number from the id of a cloned resource: `web:1` becomes `web`. */
export const stripCloneInstanceNumber = (id: string): string => id.replace(/:\d+$/, '');

const failure = mapped(
  z.object({
    op_key: optional,
    id: text,
    node: text,
    status: text,
    exitcode: text,
    exitstatus: text,
    exitreason: text,
  }),
  ({ op_key, id, node, status, exitcode, exitstatus, exitreason }): FailedResourceOperation => {
    const operation = op_key ?? id;
    const [, resource = operation, action = 'operation', interval] =
      /^(.+?)_(migrate_to|migrate_from|last_failure|[a-z-]+)_(\d+)$/.exec(operation) ?? [];
    const agentReason = exitreason.replace(/^none$/, '');
    return {
      operation,
      resource: stripCloneInstanceNumber(resource),
      action: action === 'monitor' && interval === '0' ? 'probe' : action,
      node,
      // Before Pacemaker 2.1.3, a timed-out operation has no `exitreason`, so muster recognises it by the `status`
      // attribute.
      reason: agentReason || (status === 'Timed Out' ? 'it timed out' : exitstatus),
      isBare: agentReason === '',
      isHard: exitcode in hardAgentErrorsByExitCode || /^not installed$/i.test(status),
    };
  },
);

export interface ResourceFailCount {
  readonly resource: string;
  readonly node: string;
  /** Pacemaker counts a failed start or stop as 1000000. */
  readonly count: number;
  /** True if the count has reached `migration-threshold`, which keeps the resource off that node. */
  readonly isAtThreshold: boolean;
}

const resourceHistory = z.object({
  id: text,
  'fail-count': mapped(text, parsePacemakerScore),
  'migration-threshold': mapped(text, parsePacemakerScore),
  operation_history: list(z.object({ task: text, rc: text })),
});
const nodeHistory = z.object({ name: text, resource_history: list(resourceHistory) });
type NodeHistory = z.infer<typeof nodeHistory>;

function listFailCounts({ name: node, resource_history }: NodeHistory): ResourceFailCount[] {
  return resource_history.flatMap(({ id, 'fail-count': count, 'migration-threshold': threshold }) => {
    if (count <= 0) return [];
    return { resource: stripCloneInstanceNumber(id), node, count, isAtThreshold: threshold > 0 && count >= threshold };
  });
}

function hasFailedProbe({ resource_history }: NodeHistory): boolean {
  const operations = resource_history.flatMap(({ operation_history }) => operation_history);
  return operations.some(({ task, rc }) => task === 'probe' && rc in hardAgentErrorsByExitCode);
}

/**
 * The schema of a ban in crm_mon's XML: a location constraint that currently gives a resource a negative score on a
 * node.
 */
const ban = mapped(
  z.object({ id: text, resource: text, node: text, weight: optional, master_only: flag, 'promoted-only': flag }),
  ({ id, resource, node, weight, ...role }) => ({
    id,
    resource,
    node,
    /** False for a negative score that other scores can outweigh. */
    isMandatory: weight === undefined || parsePacemakerScore(weight) <= -pacemakerInfinityScore,
    isOfPromotion: role.master_only || role['promoted-only'],
  }),
);

const options = element({
  'maintenance-mode': flag,
  'stop-all-resources': flag,
  'no-quorum-policy': optional,
  'stonith-enabled': text,
  'fencing-enabled': text,
});
const attribute = mapped(z.object({ name: z.string(), value: text }), ({ name, value }) => [name, value] as const);
const fenceEvent = z.object({ target: optional, status: text, action: text, completed: text, delegate: text });
const document = z.object({
  summary: element({ current_dc: z.optional(z.object({ present: flag, name: optional })), cluster_options: options }),
  nodes: element({ node: list(crmNode) }),
  resources: container,
  node_attributes: element({ node: list(z.object({ name: z.string(), attribute: list(attribute) })) }),
  node_history: element({ node: list(nodeHistory) }),
  failures: element({ failure: list(failure) }),
  bans: element({ ban: list(ban) }),
  fence_history: element({ fence_event: list(fenceEvent) }),
  status: element({ errors: element({ error: list(z.string()) }) }),
});

const crmMon = mapped(document, whole => {
  const { summary, nodes, resources, node_attributes, node_history, failures, bans, fence_history, status } = whole;
  const [error] = status.errors.error;
  if (nodes.node.length === 0 && error !== undefined) return unmet(explainMissingCluster(error));

  const { current_dc, cluster_options: options } = summary;
  const dc = current_dc?.present ? current_dc.name : undefined;
  const fences = options['stonith-enabled'] !== 'false' && options['fencing-enabled'] !== 'false';
  // An unclean node is going to be fenced only if fencing is on and a coordinator (DC) is elected. Before that
  // election, crm_mon calls every node unclean.
  const wanted = dc === undefined || !fences ? [] : nodes.node.filter(({ unclean }) => unclean).map(({ name }) => name);
  const fencing = (status: string) => fence_history.fence_event.filter(event => event.status === status);
  const pending = fencing('pending').flatMap(({ target }) => target ?? []);

  return {
    dc,
    /** True if the whole cluster is in maintenance. A single node can be in maintenance too. */
    maintenanceMode: options['maintenance-mode'],
    /** True if `stop-all-resources` is set, so that no node runs any resource. */
    stopsAll: options['stop-all-resources'],
    nodes: nodes.node,
    /** One entry for each instance of a primitive, including those in groups, clones and bundles. */
    resources: listInstances(resources, { partOf: [], replica: undefined, isCloned: false }),
    /** The transient and permanent attributes of each node that is online, as `crm_mon -A` shows them. */
    attributes: new Map(node_attributes.node.map(({ name, attribute }) => [name, new Map(attribute)])),
    /** The failed operations of resources that nobody has cleaned up yet. */
    failures: failures.failure,
    failCounts: node_history.node.flatMap(listFailCounts),
    /** The nodes on which a probe has found a resource unfit to run. Since Pacemaker 2.1.3, `failures` omits that. */
    withFailedProbe: node_history.node.filter(hasFailedProbe).map(({ name }) => name),
    /** The bans of resources from nodes, except those that only forbid a promotion. */
    bans: bans.ban.filter(({ isOfPromotion }) => !isOfPromotion),
    promotionBans: bans.ban.filter(({ isOfPromotion }) => isOfPromotion),
    /**
     * The nodes whose unfencing (fence action `on`, which restores access to storage) has failed. crm_mon omits a
     * failure once a later attempt has succeeded.
     */
    notUnfenced: fencing('failed').flatMap(({ target = [], action }) => (action === 'on' ? target : [])),
    /** Nodes that are to be fenced, or whose fencing is under way. */
    toBeFenced: [...new Set([...wanted, ...pending])],
    /** Nodes that a fence device is switching off or rebooting. Unfencing (`on`) is part of a normal start. */
    beingFenced: fencing('pending').flatMap(({ target = [], action }) => (action === 'on' ? [] : target)),
    /**
     * The successful fence actions (`off`, `on` or `reboot`), each with its node and completion time. They include
     * those that an administrator confirmed by hand.
     */
    fenced: fencing('success').map(({ target: node = '', action, completed, delegate }) => {
      return { node, action, at: isoTimeToEpochMs(completed), isByHand: delegate === 'a human' };
    }),
    /** The cluster's `no-quorum-policy`: `stop`, `freeze`, `suicide`, `demote` or `ignore`. */
    noQuorumPolicy: options['no-quorum-policy'],
  };
});
export type CrmMonStatus = Readonly<Exclude<z.infer<typeof crmMon>, CrmProblem>>;

/**
 * Explains why crm_mon reports an error and no nodes. That happens briefly after pacemaker starts, and permanently if
 * corosync has died while pacemaker runs.
 */
function explainMissingCluster(error: string): string {
  // With Pacemaker 2.0, crm_mon reports only a `stonith-history` error until the daemon pacemaker-fenced is up.
  if (error.includes('stonith-history')) return `the fencer of pacemaker does not answer yet (crm_mon: ${error})`;
  if (/schema|valid/i.test(error)) return `pacemaker is running, but crm_mon cannot read its configuration: ${error}`;
  return `pacemaker is running, but has no connection to the cluster: ${error}`;
}

/**
 * The reason why muster got no cluster state from crm_mon. The status is `unmet` if pacemaker does not answer, and
 * `unknown` if muster could not ask it.
 */
interface CrmProblem {
  readonly status: 'unmet' | 'unknown';
  readonly reason: string;
  readonly hint?: string;
}

function unmet(reason: string): CrmProblem {
  return { status: 'unmet', reason };
}

export type CommandRunnerPorts = Pick<Ports, 'commands'>;
export const crmMonCommand = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'] as const;

/** A Pacemaker that takes longer is not merely busy. */
const hangTimeoutMs: Milliseconds = 10_000;

/** Calls crm_mon once. Rejects only on abort. */
export async function queryCrmMon(
  ports: CommandRunnerPorts,
  signal: AbortSignal,
  timeout = hangTimeoutMs,
): Promise<CrmMonStatus | CrmProblem> {
  // The output limit is high, because crm_mon prints about 700 bytes per resource instance: 1.4 MB for 300 nodes with
  // five each.
  const result = await ports.commands.run(crmMonCommand, { timeout, signal, maxOutput: 64 * 1024 * 1024 });
  if (result.timedOut && timeout < hangTimeoutMs)
    return unmet(`crm_mon did not answer within ${formatDuration(timeout)}`);
  return parseCrmMonOutput(result);
}

/**
 * Returns the name of this node in the cluster, which may not be the host name. Returns undefined while the controller
 * does not answer.
 */
export async function queryLocalNodeName(
  ports: CommandRunnerPorts,
  signal: AbortSignal,
  timeout = hangTimeoutMs,
): Promise<string | undefined> {
  const { exitCode, stdout } = await ports.commands.run(['crm_node', '--name'], { timeout, signal });
  return exitCode === 0 ? stdout.trim() : undefined;
}

/** Maps the exit statuses of crm_mon that a retry cannot fix, such as missing permission, to a message and a remedy. */
const refusals: Readonly<Partial<Record<number, { readonly reason: string; readonly hint: string }>>> = {
  4: { reason: 'crm_mon is not allowed to ask pacemaker', hint: 'run muster as root' },
  64: { reason: 'crm_mon does not know --output-as=xml', hint: 'muster needs pacemaker 2.0.3 or newer' },
};

/**
 * Turns the output of crm_mon into the cluster state, or a reason why there is none. Exit status 0 is not enough,
 * because crm_mon also returns it when the cluster is gone.
 */
export function parseCrmMonOutput({
  spawnError,
  timedOut,
  exitCode,
  stdout,
}: CommandResult): CrmMonStatus | CrmProblem {
  if (spawnError !== undefined)
    return { status: 'unknown', reason: `crm_mon cannot be run (${spawnError})`, hint: packageInstallHints.crmTools };
  if (timedOut) return unmet(`crm_mon did not answer within ${formatDuration(hangTimeoutMs)}, so pacemaker hangs`);

  const refusal = refusals[exitCode ?? 0];
  if (refusal !== undefined) return { status: 'unknown', ...refusal };
  if (exitCode !== 0) return unmet('pacemaker does not answer yet');

  const { data } = crmMon.safeParse(parseXml(stdout));
  return data ?? { status: 'unknown', reason: 'crm_mon printed something other than its XML' };
}

/** The XML elements of crm_mon that can repeat. The parser must return them as arrays even if only one occurs. */
const repeatedElements = new Set([
  'node',
  'resource',
  ...Object.keys(nested),
  'attribute',
  'resource_history',
  'operation_history',
  'failure',
  'ban',
  'fence_event',
  'error',
]);

/**
 * Parses crm_mon's XML and returns the root element, or undefined if the text is not XML. The parser adds no
 * dependency, because the package dbus-next already needs it.
 */
function parseXml(xml: string): unknown {
  const isArray = (name: string, _path: unknown, _leaf: boolean, isAttribute: boolean) =>
    !isAttribute && repeatedElements.has(name);
  const parser = new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '', isArray });
  try {
    const roots = parser.parse(xml) as Record<string, unknown>;
    return roots['pacemaker-result'] ?? roots['crm_mon'];
  } catch (error) {
    logError(error);
    return undefined;
  }
}

export function listResourcesActiveOnNode(node: string, { resources }: CrmMonStatus): ClusterResource[] {
  return resources.filter(({ nodes }) => nodes.includes(node));
}
