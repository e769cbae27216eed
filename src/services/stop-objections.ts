/** Finds reasons not to stop the cluster on this node. Every stop without `--force` asks for them first. */
import { readCib } from '../cluster/cib.ts';
import {
  activeOn,
  askCrmMon,
  askNodeName,
  type ClusterResource,
  type CrmView,
  type Tools,
} from '../cluster/crm-mon.ts';
import { lockUsersBeside } from '../cluster/dlm.ts';
import { inOwnTool } from '../cluster/remedies.ts';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { clauses, count, messageOf, shortList } from '../lib/text.ts';
import type { Coded } from '../messages/entry.ts';
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { shellQuote } from '../systemd/unit-name.ts';
import { firstLine, losesQuorum, quorumAfterLeaving, quorumLook, tieBreakerOf } from './corosync.ts';

export interface Objection {
  readonly code: keyof typeof objections;
  /** What, and why it matters. */
  readonly message: string;
  readonly remedy: string;
}

const timeout = 10_000;
const namePatience = 5000;
/** Units and resource agents that hold locks on this node for others. */
const lockUnits = ['dlm.service', 'lvmlockd.service'];
const lockAgents = ['ocf:pacemaker:controld', 'ocf:heartbeat:lvmlockd'];
const askTieBreaker = ['corosync-cmapctl', '-g', 'quorum.auto_tie_breaker_node'];

/**
 * All of them, including what cannot be known. Without `votes`, quorum is not checked. Bounded in time; rejects only on
 * abort or without systemd.
 */
export async function objectionsToStop(ports: Ports, signal: AbortSignal, { votes = true } = {}): Promise<Objection[]> {
  const daemons = [corosync, pacemaker, pacemakerRemote];
  const states = await ports.systemd.list([...daemons, ...lockUnits]);
  // A daemon counts as running unless it is certainly down.
  const down = ['inactive', 'failed'];
  const [corosyncRuns, pacemakerRuns, remoteRuns] = states.map(unit => !down.includes(unit.activeState));
  const [quorum, resources] = await Promise.all([
    votes && corosyncRuns ? lossOfQuorum(ports, signal) : undefined,
    pacemakerRuns || remoteRuns ? lookAtResources(ports, signal) : undefined,
  ]);
  const { view, here = [] } = resources && 'here' in resources ? resources : {};
  const hasLocks = states.slice(daemons.length).some(isUp) || here.some(({ agent }) => lockAgents.includes(agent));
  const found = [
    resources && 'reason' in resources ? unseen(resources) : undefined,
    unmanaged(here),
    view && fencing(view),
    quorum && ('reason' in quorum ? unseen(quorum) : withoutQuorum(quorum.lack, view?.noQuorumPolicy)),
    hasLocks ? await locks(here, ports.files) : undefined,
  ].filter(each => each !== undefined);
  return Promise.all(found.map(async each => ({ ...each, remedy: await inOwnTool(each.remedy, ports.files) })));
}

type ResourcesHere = { readonly view: CrmView; readonly name: string; readonly here: readonly ClusterResource[] };
type Unseen = { readonly reason: string };

/** The resources that are active on this node, or why they are unknown. */
export async function lookAtResources(ports: Tools, signal: AbortSignal): Promise<ResourcesHere | Unseen> {
  const [view, told] = await Promise.all([askCrmMon(ports, signal), askNodeName(ports, signal, namePatience)]);
  if ('reason' in view) return { reason: view.reason };
  if (view.nodes.length === 0) return noNodes;
  const name = told ?? (await nameByCorosync(ports, view, signal));
  if (!name) return { reason: 'neither crm_node nor corosync-quorumtool reports the name of this node' };
  return { view, name, here: activeOn(name, view) };
}

/** The resources of this node, if no other node could take any. That is no objection, because a cluster has a last node. */
export async function resourcesWithoutOtherNode(ports: Tools, signal: AbortSignal): Promise<string[]> {
  const seen = await lookAtResources(ports, signal);
  if ('reason' in seen) return [];
  const others = seen.view.nodes.filter(({ name }) => name !== seen.name);
  if (others.some(({ online, standby, maintenance }) => online && !standby && !maintenance)) return [];
  return seen.here.filter(({ agent }) => !agent.startsWith('stonith:')).map(({ id }) => id);
}

/** If the controller hangs, the name of the node comes from corosync. */
async function nameByCorosync(ports: Tools, { nodes }: CrmView, signal: AbortSignal): Promise<string | undefined> {
  const id = /^Node ID:\s*(\d+)/m.exec((await quorumLook(ports, signal, timeout)).stdout)?.[1];
  return id === undefined ? undefined : nodes.find(node => node.id === id)?.name;
}

/** Undefined if the other nodes keep quorum. */
async function lossOfQuorum(ports: Tools, signal: AbortSignal): Promise<{ lack: string } | Unseen | undefined> {
  const result = await quorumLook(ports, signal, timeout);
  const after = quorumAfterLeaving(result);
  if (after === undefined) {
    if (result.timedOut)
      return { reason: 'corosync-quorumtool did not answer within 10s: corosync hangs or is stopped' };
    const said = firstLine(result.stderr) || 'corosync does not answer';
    return { reason: `corosync-quorumtool does not report the votes: ${said}` };
  }
  const setting = after.hasTieBreaker ? await ports.commands.run(askTieBreaker, { timeout, signal }) : undefined;
  const decider = setting && tieBreakerOf(after, setting);
  if (!losesQuorum(after, decider)) return undefined;
  const tie = decider === after.own ? ' (auto_tie_breaker prefers this node)' : '';
  return { lack: `has ${count(after.remainingVotes, 'vote')} and needs ${after.quorum}${tie}` };
}

const policyEffects: Readonly<Record<string, string>> = {
  freeze: 'cannot start, move or recover anything',
  suicide: 'fences itself',
  fence: 'fences itself',
  demote: 'demotes its promotable resources and stops all others',
};

function withoutQuorum(lack: string, policy = 'stop'): Objection | undefined {
  if (policy === 'ignore') return undefined;
  const effect = `${policyEffects[policy] ?? 'stops all its resources'} (no-quorum-policy: ${policy})`;
  const message = `without this node the rest of the cluster ${lack}, so it loses quorum and ${effect}`;
  const remedy =
    'start another node first; to see which ones run: corosync-quorumtool -s; or stop the whole cluster: pcs cluster stop --all';
  return { code: 'quorum', message, remedy };
}

function unmanaged(here: readonly ClusterResource[]): Objection | undefined {
  const unseenLater = here.filter(({ managed, agent }) => !managed && !agent.startsWith('stonith:'));
  if (unseenLater.length === 0) return undefined;
  const message = `resources that are unmanaged or in maintenance are active here: ${names(unseenLater.map(({ id }) => id))}. They would keep running without Pacemaker, and another node may start them a second time once they are managed again`;
  const id = shellQuote(unseenLater[0]?.id.replace(/:\d+$/, '') ?? '');
  const remedy = clauses(
    'stop them by hand, or let the cluster manage each of them again',
    `if it is unmanaged: pcs resource manage ${id}`,
    `if it is in maintenance: crm_resource --resource ${id} --meta --delete-parameter maintenance`,
    'if this node is in maintenance: pcs node unmaintenance',
    'if the cluster is in maintenance: pcs property set maintenance-mode=false',
  );
  return { code: 'unmanaged', message, remedy };
}

export function fencing({ toBeFenced }: Pick<CrmView, 'toBeFenced'>): Objection | undefined {
  if (toBeFenced.length === 0) return undefined;
  const message = `fencing of ${names(toBeFenced)} is pending. Until it is done, Pacemaker does not stop on this node, and no node recovers what ran there`;
  const remedy = `wait until it is done: crm_mon; stonith_admin --history "*"; if it cannot succeed, first make sure that the peer is powered off, and only then confirm that: stonith_admin --confirm ${shellQuote(toBeFenced[0] ?? 'NODE')}`;
  return { code: 'fencing', message, remedy };
}

/** Pacemaker releases the locks of its own resources before it stops dlm, so only other users matter. */
async function locks(here: readonly ClusterResource[], files: Ports['files']): Promise<Objection | undefined> {
  // An instance of a clone may have its number after its name.
  const ids = new Set(here.map(({ id }) => id.replace(/:\d+$/, '')));
  try {
    const active = ((await readCib(files))?.resources ?? []).filter(({ id }) => ids.has(id));
    const users = await lockUsersBeside(active, files);
    if (users.length === 0) return undefined;
    const message = `locks of the cluster are in use outside of its resources: ${names(users)}. dlm could not stop, and this node would be fenced`;
    const remedy = 'unmount or deactivate that first (umount; lvchange -an), and repeat the command; see: dlm_tool ls';
    return { code: 'locks', message, remedy };
  } catch (error) {
    return unseen({ reason: `it cannot read who holds locks of the cluster here (${messageOf(error)})` });
  }
}

export const noNodes: Unseen = { reason: 'pacemaker knows no nodes, because its controller has not joined' };

export function unseen({ reason }: Unseen): Objection {
  const message = `muster cannot find out what a stop would do to the cluster: ${reason}`;
  const remedy =
    'check the daemons: systemctl status corosync pacemaker; check what is running here (processes, mounts, addresses); if it may be stopped, add --force';
  return { code: 'unseen', message, remedy };
}

function names(all: readonly string[]): string {
  return shortList([...new Set(all)]);
}

/** Every reason why `muster down` and `muster up --recover` refuse to stop this node. */
export const objections = {
  unmanaged: {
    words: 'resources that pacemaker does not manage are active here',
    cause:
      'They are unmanaged or in maintenance. A stopped pacemaker leaves them running unwatched, and another node may start them a second time.',
    remedy:
      'Let the cluster manage them again with `pcs resource manage`, or stop them by hand. To end a maintenance, run `pcs node unmaintenance`. For that of the whole cluster, run `pcs property set maintenance-mode=false`. For that of one resource, run `crm_resource --resource NAME --meta --delete-parameter maintenance`.',
  },
  quorum: {
    words: 'the rest of the cluster would lose quorum',
    cause:
      'Without the votes of this node, `corosync-quorumtool -s` shows too few. The other nodes then follow `no-quorum-policy`.',
    remedy: 'Bring back another node first, or stop all nodes with `pcs cluster stop --all`.',
  },
  locks: {
    words: 'something other than a resource holds locks of dlm here',
    cause:
      'A GFS2 that was mounted by hand, or a shared volume that was activated by hand, keeps dlm from stopping. A node that fails to stop is fenced.',
    remedy: 'Unmount or deactivate what the message names. `dlm_tool ls` lists the lockspaces.',
  },
  fencing: {
    words: 'another node is waiting to be fenced',
    cause:
      'Until that is done, pacemaker does not stop on this node, and no node recovers the resources of the other one.',
    remedy:
      'Wait until `stonith_admin --history "*"` shows it. If fencing can never succeed, first make sure that the other node is powered off.',
  },
  unseen: {
    words: 'muster cannot tell what a stop would do',
    cause: 'crm_mon or corosync does not answer, or corosync is down under a running pacemaker.',
    remedy:
      'See `systemctl status corosync pacemaker`, and check what really runs here. If it may be stopped, add `--force`.',
  },
} as const satisfies Readonly<Record<string, Coded>>;
