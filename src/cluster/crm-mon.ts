/** What pacemaker says of the whole cluster: crm_mon's XML, asked for and read. */
import { XMLParser } from 'fast-xml-parser';
import * as z from 'zod/mini';
import { millisecondsOf } from '../lib/iso-time.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { installHints } from './remedies.ts';

// The resources in crm_mon's XML: groups, clones and bundles nest. Pure.

/** A primitive resource, or one instance of it. */
export interface ClusterResource {
  readonly id: string;
  /** The ids of what it is part of, the outermost first. */
  readonly partOf: readonly string[];
  /** What it shares with the rest of its replica of a bundle, which runs on one node as a whole; undefined outside of bundles. */
  readonly replica: string | undefined;
  /** `ocf:pacemaker:controld` */
  readonly agent: string;
  /** `Started`, `Stopped`, `Promoted`, `Unpromoted`, `Starting`, … */
  readonly role: string;
  /** It is to be stopped: `target-role: Stopped` of it or of what it is part of. */
  readonly disabled: boolean;
  readonly managed: boolean;
  /** The node that it may only run on, until that one is back from its shutdown (shutdown-lock). */
  readonly lockedTo: string | undefined;
  readonly failed: boolean;
  /** Pacemaker will do nothing more about it by itself. */
  readonly blocked: boolean;
  /** The nodes where it is active. One that is `Starting` is told as active, too. */
  readonly nodes: readonly string[];
  /** Being stopped: crm_mon does not say where. */
  readonly stopping: boolean;
}

const yes = z.optional(z.string());
const primitive = z.object({
  id: z.string(),
  resource_agent: z.optional(z.string()),
  role: z.optional(z.string()),
  target_role: z.optional(z.string()),
  active: yes,
  managed: yes,
  locked_to: yes,
  failed: yes,
  blocked: yes,
  node: z.optional(z.array(z.object({ name: z.string() }))),
});
/** A group, clone, bundle or replica, or the list of all: nested as deep as pacemaker allows. */
interface Container {
  readonly id?: string | undefined;
  readonly resource?: readonly z.infer<typeof primitive>[] | undefined;
  readonly group?: readonly (Container | '')[] | undefined;
  readonly clone?: readonly (Container | '')[] | undefined;
  readonly bundle?: readonly (Container | '')[] | undefined;
  readonly replica?: readonly (Container | '')[] | undefined;
}
const parts = z.optional(z.array(z.union([z.literal(''), z.lazy((): z.ZodMiniType<Container> => container)])));
const container: z.ZodMiniType<Container> = z.object({
  id: z.optional(z.string()),
  resource: z.optional(z.array(primitive)),
  group: parts,
  clone: parts,
  bundle: parts,
  replica: parts,
});

/** All in it, in its order. */
function instancesOf(whole: Container, partOf: readonly string[] = [], ofReplica?: string): ClusterResource[] {
  const { resource = [], group = [], clone = [], bundle = [], replica = [] } = whole;
  const within = (part: Container) => (part.id === undefined ? partOf : [...partOf, part.id]);
  const own = resource.map((each): ClusterResource => {
    const { id, resource_agent: agent = '', role = '', active, node = [] } = each;
    return {
      ...{ id, partOf, replica: ofReplica, role },
      // Before 2.1, and on RHEL 8 always, it writes `ocf::pacemaker:controld`.
      agent: agent.replace('::', ':'),
      disabled: each.target_role?.toLowerCase() === 'stopped',
      managed: each.managed !== 'false',
      lockedTo: each.locked_to,
      failed: each.failed === 'true',
      blocked: each.blocked === 'true',
      nodes: active === 'true' ? node.map(({ name }) => name) : [],
      stopping: role === 'Stopping',
    };
  });
  return [
    ...[...clone, ...group, ...bundle].flatMap(part => (part === '' ? [] : instancesOf(part, within(part), ofReplica))),
    ...replica.flatMap(part => (part === '' ? [] : instancesOf(part, within(part), within(part).join('/')))),
    ...own,
  ];
}

/** Those that are active on `node`. */
export function activeOn(
  node: string,
  { resources }: { readonly resources: readonly ClusterResource[] },
): ClusterResource[] {
  return resources.filter(({ nodes }) => nodes.includes(node));
}

const timeout = 10_000;
/** Some 700 bytes an instance of a resource: 300 nodes with five each have 1.4 MB. */
const maxOutput = 64 * 1024 * 1024;
export const crmMonCommand = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'] as const;

export interface CrmView {
  readonly dc: string | undefined;
  /** Of the whole cluster; a node can be in maintenance by itself, too. */
  readonly maintenanceMode: boolean;
  /** `stop-all-resources`: no node runs any. */
  readonly stopsAll: boolean;
  readonly nodes: readonly CrmNode[];
  /** Primitive resources, those in groups, clones and bundles included: one entry an instance. */
  readonly resources: readonly ClusterResource[];
  /** Transient and permanent attributes by node, as `crm_mon -A` shows them: only of nodes that are online. */
  readonly attributes: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** Operations of resources that failed, until they are cleaned up. */
  readonly failures: readonly CrmFailure[];
  /** Nodes that are to be fenced, or whose fencing is under way. */
  readonly toBeFenced: readonly string[];
  /** Fencing that succeeded, or that an administrator confirmed. */
  readonly fenced: readonly Fencing[];
  /** `stop`, `freeze`, `suicide`, `demote` or `ignore`. */
  readonly noQuorumPolicy: string | undefined;
}

export interface Fencing {
  readonly node: string;
  /** `off`, `on` or `reboot`. */
  readonly action: string;
  /** On the wall clock. */
  readonly at: number;
  readonly isByHand: boolean;
}

export interface CrmFailure {
  /** `vip_start_0` */
  readonly operation: string;
  readonly node: string;
  /** In the words of the agent, else of pacemaker. */
  readonly reason: string;
}

/** Why there is no view. `unmet`: pacemaker does not answer (yet); `unknown`: it could not be asked. */
export interface CrmProblem {
  readonly status: 'unmet' | 'unknown';
  readonly reason: string;
  readonly hint?: string;
}

/** One call of crm_mon, which ends within 10 s. Rejects only on abort. */
export async function askCrmMon(
  { commands }: Pick<Ports, 'commands'>,
  signal: AbortSignal,
  patience = timeout,
): Promise<CrmView | CrmProblem> {
  return readCrmMon(await commands.run(crmMonCommand, { timeout: patience, signal, maxOutput }));
}

/** The name of this node in the cluster, which is not always the host's; undefined while the controller does not answer. */
export async function askNodeName(
  { commands }: Pick<Ports, 'commands'>,
  signal: AbortSignal,
  patience = timeout,
): Promise<string | undefined> {
  const { exitCode, stdout } = await commands.run(['crm_node', '--name'], { timeout: patience, signal });
  return exitCode === 0 ? stdout.trim() : undefined;
}

const flag = z.pipe(
  z.optional(z.string()),
  z.transform(text => text === 'true'),
);
const crmNode = z.object({
  name: z.string(),
  id: z.optional(z.string()),
  /** `member`, or `remote`, which a guest node and a bundle's container are as well. */
  type: z.optional(z.string()),
  online: flag,
  pending: flag,
  unclean: flag,
  /** `true` for a node that has not left in order and was not fenced. */
  expected_up: z.optional(z.string()),
  standby: flag,
  maintenance: flag,
  /** `red` and `yellow` only where node-health-strategy goes by it; since pacemaker 2.1.3. */
  health: z.optional(z.string()),
});
export type CrmNode = z.infer<typeof crmNode>;

/** The parser gives an empty element as empty text: with a new CIB, `<nodes/>` is the answer of the first seconds. */
const empty = z.pipe(
  z.literal(''),
  z.transform(() => undefined),
);
const orEmpty = <T extends z.ZodMiniType>(schema: T) => z.optional(z.union([empty, schema]));
const options = z.object({
  'maintenance-mode': flag,
  'stop-all-resources': flag,
  'no-quorum-policy': z.optional(z.string()),
  'stonith-enabled': z.optional(z.string()),
  'fencing-enabled': z.optional(z.string()),
});
const summary = z.object({
  current_dc: z.optional(z.object({ present: flag, name: z.optional(z.string()) })),
  cluster_options: z.optional(options),
});
const attribute = z.object({ name: z.string(), value: z.optional(z.string()) });
const nodeAttributes = z.object({
  node: z.optional(z.array(z.object({ name: z.string(), attribute: z.optional(z.array(attribute)) }))),
});
const fenceHistory = z.object({
  fence_event: z.optional(
    z.array(
      z.partial(
        z.object({
          target: z.string(),
          status: z.string(),
          action: z.string(),
          completed: z.string(),
          delegate: z.string(),
        }),
      ),
    ),
  ),
});
const crmFailure = z.object({
  op_key: z.optional(z.string()),
  /** In the place of op_key for operations of an old CIB. */
  id: z.optional(z.string()),
  status: z.optional(z.string()),
  node: z.optional(z.string()),
  exitstatus: z.optional(z.string()),
  exitreason: z.optional(z.string()),
});
const failures = z.object({ failure: z.optional(z.array(crmFailure)) });
const crmMon = z.object({
  summary: orEmpty(summary),
  nodes: orEmpty(z.object({ node: z.optional(z.array(crmNode)) })),
  resources: orEmpty(container),
  node_attributes: orEmpty(nodeAttributes),
  failures: orEmpty(failures),
  fence_history: orEmpty(fenceHistory),
  status: orEmpty(z.object({ errors: z.optional(z.object({ error: z.optional(z.array(z.string())) })) })),
});

/** Exit statuses of crm_mon that no waiting changes. */
const refusals: Readonly<Partial<Record<number, { readonly reason: string; readonly hint: string }>>> = {
  4: { reason: 'crm_mon is not allowed to ask pacemaker', hint: 'run muster as root' },
  64: { reason: 'crm_mon does not know --output-as=xml', hint: 'muster needs pacemaker 2.0.3 or newer' },
};

/** Reads crm_mon's XML. It exits with 0 even when the cluster behind it is gone: only the nodes that it lists count. */
export function readCrmMon(result: CommandResult): CrmView | CrmProblem {
  if (result.spawnError !== undefined) {
    return {
      status: 'unknown',
      reason: `crm_mon cannot be run (${result.spawnError})`,
      hint: installHints.crmTools,
    };
  }
  if (result.timedOut) return { status: 'unmet', reason: 'crm_mon did not answer within 10s, so pacemaker hangs' };
  const refusal = refusals[result.exitCode ?? 0];
  if (refusal !== undefined) return { status: 'unknown', ...refusal };
  if (result.exitCode !== 0) return { status: 'unmet', reason: 'pacemaker does not answer yet' };
  const parsed = crmMon.safeParse(parseXml(result.stdout));
  if (!parsed.success) return { status: 'unknown', reason: 'crm_mon printed something other than its XML' };
  const { summary, nodes, resources, node_attributes, fence_history, status } = parsed.data;
  const [error] = status?.errors?.error ?? [];
  if (nodes === undefined && error !== undefined) return { status: 'unmet', reason: withoutCluster(error) };
  const dc = summary?.current_dc?.present === true ? summary.current_dc.name : undefined;
  const settings = summary?.cluster_options;
  const all = nodes?.node ?? [];
  const fences = settings?.['stonith-enabled'] !== 'false' && settings?.['fencing-enabled'] !== 'false';
  // Without a DC, crm_mon reports every node as unclean. Without fencing, a node can stay unclean.
  const wanted = dc === undefined || !fences ? [] : all.filter(({ unclean }) => unclean).map(({ name }) => name);
  const pending = (fence_history?.fence_event ?? []).flatMap(event =>
    event.status === 'pending' ? (event.target ?? []) : [],
  );
  return {
    dc,
    maintenanceMode: settings?.['maintenance-mode'] ?? false,
    stopsAll: settings?.['stop-all-resources'] ?? false,
    nodes: all,
    resources: resources ? instancesOf(resources) : [],
    attributes: new Map(
      (node_attributes?.node ?? []).map(({ name, attribute = [] }) => [
        name,
        new Map(attribute.map(each => [each.name, each.value ?? ''])),
      ]),
    ),
    failures: (parsed.data.failures?.failure ?? []).map(readFailure),
    toBeFenced: [...new Set([...wanted, ...pending])],
    fenced: (fence_history?.fence_event ?? []).flatMap(
      ({ target = '', status, action = '', completed = '', delegate }) =>
        status === 'success'
          ? { node: target, action, at: millisecondsOf(completed), isByHand: delegate === 'a human' }
          : [],
    ),
    noQuorumPolicy: settings?.['no-quorum-policy'],
  };
}

function readFailure(failure: z.infer<typeof crmFailure>): CrmFailure {
  const { op_key, id = '', node = '', status, exitstatus = '', exitreason = '' } = failure;
  const said = exitreason === 'none' ? '' : exitreason;
  // Before Pacemaker 2.1.3, only the status shows a timeout.
  const ended = status === 'Timed Out' ? 'it timed out' : exitstatus;
  return { operation: op_key ?? id, node, reason: said === '' ? ended : said };
}

/** So it is in the first moment after the start, and for good when corosync has died below it. */
function withoutCluster(error: string): string {
  // Pacemaker 2.0 tells nothing until its fencer is up.
  if (error.includes('stonith-history')) return `the fencer of pacemaker does not answer yet (crm_mon: ${error})`;
  return `pacemaker is running, but has no connection to the cluster: ${error}`;
}

/** Elements that may stand once or several times, whatever they are in. */
const lists = new Set([
  ...['node', 'resource', 'group', 'clone', 'bundle', 'replica'],
  ...['attribute', 'failure', 'fence_event', 'error'],
]);

/** crm_mon's XML as plain data: attributes and elements alike are keys. Undefined when it is no XML. */
function parseXml(xml: string): unknown {
  try {
    const parser = new XMLParser({
      ignoreAttributes: false,
      attributeNamePrefix: '',
      parseAttributeValue: false,
      isArray: (name, _path, _isLeaf, isAttribute) => !isAttribute && lists.has(name),
    });
    const document = parser.parse(xml) as Record<string, unknown>;
    return document['pacemaker-result'] ?? document['crm_mon'];
  } catch {
    return undefined;
  }
}
