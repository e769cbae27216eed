/** What pacemaker says of the whole cluster: crm_mon's XML, asked for and read. */
import { XMLParser } from 'fast-xml-parser';
import * as z from 'zod/mini';
import { millisecondsOf } from '../lib/iso-time.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { installHints } from './remedies.ts';

// The parser makes keys of attributes and elements alike. These schemas turn them into what muster works with.

const optional = z.optional(z.string());
const text = z._default(z.string(), '');
const flag = mapped(optional, value => value === 'true');
const list = <Item extends z.ZodMiniType>(item: Item) => z._default(z.array(item), []);
/** May be missing or empty, which the parser gives as empty text. A new CIB has `<nodes/>` for some seconds. */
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
  each => ({
    id: each.id,
    /** `Started`, `Stopped`, `Promoted`, `Unpromoted`, `Starting`, … */
    role: each.role,
    failed: each.failed,
    /** Pacemaker will do nothing more about it by itself. */
    blocked: each.blocked,
    /** `ocf:pacemaker:controld`. Before 2.1, and on RHEL 8 always, crm_mon writes `ocf::pacemaker:controld`. */
    agent: each.resource_agent.replace('::', ':'),
    /** It is to be stopped: `target-role: Stopped` of it or of what it is part of. */
    disabled: each.target_role.toLowerCase() === 'stopped',
    /** It is to run, but not to be promoted. Pacemaker said `Slave` before 2.1. */
    demoted: /^(unpromoted|slave)$/i.test(each.target_role),
    /** It is no longer in the configuration. */
    removed: each.orphaned || each.removed,
    managed: each.managed !== 'false',
    /** The only node that it may run on, until that one is back from its shutdown (shutdown-lock). */
    lockedTo: each.locked_to,
    /** The nodes where it is active. One that is `Starting` counts as active too. */
    nodes: each.active ? each.node.map(({ name }) => name) : [],
    /** It is being stopped. crm_mon does not say where. */
    stopping: each.role === 'Stopping',
  }),
);

/** A primitive resource, or one instance of it. */
export interface ClusterResource extends Readonly<z.infer<typeof primitive>> {
  /** The ids of what it is part of, the outermost first. */
  readonly partOf: readonly string[];
  /** Identifies its replica of a bundle, which runs on one node as a whole. Undefined outside of bundles. */
  readonly replica: string | undefined;
  /** It is part of a clone or a bundle. */
  readonly isCloned: boolean;
}

/** A group, clone, bundle or replica, or the list of all: nested as deep as pacemaker allows. */
interface Container extends Record<'group' | 'clone' | 'bundle' | 'replica', readonly Container[]> {
  readonly id?: string | undefined;
  readonly resource: readonly z.infer<typeof primitive>[];
}
const parts = list(z.lazy((): z.ZodMiniType<Container> => container));
const nested = { group: parts, clone: parts, bundle: parts, replica: parts };
const container = element({ id: optional, resource: list(primitive), ...nested });

type Place = Pick<ClusterResource, 'partOf' | 'replica' | 'isCloned'>;

/** All resources in it, in its order. */
function instancesOf(whole: Container, place: Place): ClusterResource[] {
  const within = ({ id }: Container) => ({ ...place, partOf: id === undefined ? place.partOf : [...place.partOf, id] });
  const cloned = (part: Container) => ({ ...within(part), isCloned: true });
  return [
    ...whole.clone.flatMap(part => instancesOf(part, cloned(part))),
    ...whole.group.flatMap(part => instancesOf(part, within(part))),
    ...whole.bundle.flatMap(part => instancesOf(part, cloned(part))),
    ...whole.replica.flatMap(part => instancesOf(part, { ...within(part), replica: within(part).partOf.join('/') })),
    ...whole.resource.map(each => ({ ...place, ...each })),
  ];
}

const crmNode = z.object({
  name: z.string(),
  id: optional,
  /** `member`, or `remote`, which a guest node and a bundle's container are as well. */
  type: optional,
  online: flag,
  pending: flag,
  unclean: flag,
  /** `true` for a node that has not left in order and was not fenced. */
  expected_up: optional,
  standby: flag,
  /** A resource with `on-fail=standby` has failed there. */
  standby_onfail: flag,
  maintenance: flag,
  /** The resource that runs a guest node. */
  id_as_resource: optional,
  /** `red` and `yellow` only where node-health-strategy goes by it; since pacemaker 2.1.3. */
  health: optional,
});
export type CrmNode = z.infer<typeof crmNode>;

/** An operation of a resource that has failed. */
export interface Failure {
  /** `vip_start_0`. An operation of an old CIB has only an id. */
  readonly operation: string;
  readonly resource: string;
  /** `start`, `stop`, `monitor`, `probe`, … */
  readonly action: string;
  readonly node: string;
  /** In the words of the agent, else of pacemaker. */
  readonly reason: string;
}

/** Instances of a clone are numbered: `web:1`. */
export const withoutNumber = (id: string): string => id.replace(/:\d+$/, '');

const failure = mapped(
  z.object({ op_key: optional, id: text, node: text, status: text, exitstatus: text, exitreason: text }),
  ({ op_key, id, node, status, exitstatus, exitreason }): Failure => {
    const operation = op_key ?? id;
    const [, resource = operation, action = 'operation', interval] =
      /^(.+?)_(migrate_to|migrate_from|last_failure|[a-z-]+)_(\d+)$/.exec(operation) ?? [];
    return {
      operation,
      resource: withoutNumber(resource),
      action: action === 'monitor' && interval === '0' ? 'probe' : action,
      node,
      // Before Pacemaker 2.1.3, only the status shows a timeout.
      reason: exitreason.replace(/^none$/, '') || (status === 'Timed Out' ? 'it timed out' : exitstatus),
    };
  },
);

/** A location constraint that gives a node a negative score now. Pacemaker has evaluated its rules. */
const ban = z.object({ id: text, resource: text, node: text, master_only: flag, 'promoted-only': flag });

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
  failures: element({ failure: list(failure) }),
  bans: element({ ban: list(ban) }),
  fence_history: element({ fence_event: list(fenceEvent) }),
  status: element({ errors: element({ error: list(z.string()) }) }),
});

const crmMon = mapped(document, whole => {
  const { summary, nodes, resources, node_attributes, failures, bans, fence_history, status } = whole;
  const [error] = status.errors.error;
  if (nodes.node.length === 0 && error !== undefined) return withoutCluster(error);
  const { current_dc, cluster_options: options } = summary;
  const dc = current_dc?.present ? current_dc.name : undefined;
  const fences = options['stonith-enabled'] !== 'false' && options['fencing-enabled'] !== 'false';
  // Without a DC, crm_mon reports every node as unclean. Without fencing, a node can stay unclean.
  const wanted = dc === undefined || !fences ? [] : nodes.node.filter(({ unclean }) => unclean).map(({ name }) => name);
  const fencing = (status: string) => fence_history.fence_event.filter(event => event.status === status);
  const pending = fencing('pending').flatMap(({ target }) => target ?? []);
  return {
    dc,
    /** Of the whole cluster; a node can be in maintenance by itself, too. */
    maintenanceMode: options['maintenance-mode'],
    /** No node runs any resource. */
    stopsAll: options['stop-all-resources'],
    nodes: nodes.node,
    /** One entry for each instance of a primitive, including those in groups, clones and bundles. */
    resources: instancesOf(resources, { partOf: [], replica: undefined, isCloned: false }),
    /** Transient and permanent attributes by node, as `crm_mon -A` shows them: only of nodes that are online. */
    attributes: new Map(node_attributes.node.map(({ name, attribute }) => [name, new Map(attribute)])),
    /** Operations of resources that failed, until they are cleaned up. */
    failures: failures.failure,
    /** Without those that only forbid a promotion. */
    bans: bans.ban.filter(one => !one.master_only && !one['promoted-only']),
    /** Nodes that wait for an unfencing that has failed. crm_mon leaves out a failure that a success has followed. */
    notUnfenced: fencing('failed').flatMap(({ target = [], action }) => (action === 'on' ? target : [])),
    /** Nodes that are to be fenced, or whose fencing is under way. */
    toBeFenced: [...new Set([...wanted, ...pending])],
    /** Nodes that a fence device is switching off or rebooting. Unfencing (`on`) is part of a normal start. */
    beingFenced: fencing('pending').flatMap(({ target = [], action }) => (action === 'on' ? [] : target)),
    /** Fencing (`off`, `on` or `reboot`) that succeeded or that an administrator confirmed, with its wall time. */
    fenced: fencing('success').map(({ target: node = '', action, completed, delegate }) => {
      return { node, action, at: millisecondsOf(completed), isByHand: delegate === 'a human' };
    }),
    /** `stop`, `freeze`, `suicide`, `demote` or `ignore`. */
    noQuorumPolicy: options['no-quorum-policy'],
  };
});
export type CrmView = Readonly<Exclude<z.infer<typeof crmMon>, string>>;

/** This happens in the first moment after the start, and for good if corosync has died under pacemaker. */
function withoutCluster(error: string): string {
  // Pacemaker 2.0 tells nothing until its fencer is up.
  if (error.includes('stonith-history')) return `the fencer of pacemaker does not answer yet (crm_mon: ${error})`;
  if (/schema|valid/i.test(error)) return `pacemaker is running, but crm_mon cannot read its configuration: ${error}`;
  return `pacemaker is running, but has no connection to the cluster: ${error}`;
}

/** Why there is no view. `unmet`: pacemaker does not answer (yet); `unknown`: it could not be asked. */
interface CrmProblem {
  readonly status: 'unmet' | 'unknown';
  readonly reason: string;
  readonly hint?: string;
}

export type Tools = Pick<Ports, 'commands'>;
export const crmMonCommand = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'] as const;

/** Calls crm_mon once. Rejects only on abort. */
export async function askCrmMon(ports: Tools, signal: AbortSignal, timeout = 10_000): Promise<CrmView | CrmProblem> {
  // An instance of a resource takes about 700 bytes, so 300 nodes with five each have 1.4 MB.
  return readCrmMon(await ports.commands.run(crmMonCommand, { timeout, signal, maxOutput: 64 * 1024 * 1024 }));
}

/** The name of this node in the cluster, which may not be the host name. Undefined while the controller is silent. */
export async function askNodeName(ports: Tools, signal: AbortSignal, timeout = 10_000): Promise<string | undefined> {
  const { exitCode, stdout } = await ports.commands.run(['crm_node', '--name'], { timeout, signal });
  return exitCode === 0 ? stdout.trim() : undefined;
}

/** Exit statuses of crm_mon that no waiting changes. */
const refusals: Readonly<Partial<Record<number, { readonly reason: string; readonly hint: string }>>> = {
  4: { reason: 'crm_mon is not allowed to ask pacemaker', hint: 'run muster as root' },
  64: { reason: 'crm_mon does not know --output-as=xml', hint: 'muster needs pacemaker 2.0.3 or newer' },
};

/** crm_mon exits with 0 even if the cluster behind it is gone, so only the nodes that it lists count. */
export function readCrmMon({ spawnError, timedOut, exitCode, stdout }: CommandResult): CrmView | CrmProblem {
  if (spawnError !== undefined)
    return { status: 'unknown', reason: `crm_mon cannot be run (${spawnError})`, hint: installHints.crmTools };
  if (timedOut) return { status: 'unmet', reason: 'crm_mon did not answer within 10s, so pacemaker hangs' };
  const refusal = refusals[exitCode ?? 0];
  if (refusal !== undefined) return { status: 'unknown', ...refusal };
  if (exitCode !== 0) return { status: 'unmet', reason: 'pacemaker does not answer yet' };
  const { data } = crmMon.safeParse(parseXml(stdout));
  if (typeof data === 'string') return { status: 'unmet', reason: data };
  return data ?? { status: 'unknown', reason: 'crm_mon printed something other than its XML' };
}

/** Elements that may stand once or several times, whatever they are in. */
const lists = new Set([
  'node',
  'resource',
  ...Object.keys(nested),
  'attribute',
  'failure',
  'ban',
  'fence_event',
  'error',
]);

/** Undefined if it is not XML. dbus-next brings this parser along anyway. */
function parseXml(xml: string): unknown {
  const isArray = (name: string, _path: unknown, _leaf: boolean, isAttribute: boolean) =>
    !isAttribute && lists.has(name);
  const parser = new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '', isArray });
  try {
    const roots = parser.parse(xml) as Record<string, unknown>;
    return roots['pacemaker-result'] ?? roots['crm_mon'];
  } catch {
    return undefined;
  }
}

export function activeOn(node: string, { resources }: CrmView): ClusterResource[] {
  return resources.filter(({ nodes }) => nodes.includes(node));
}
