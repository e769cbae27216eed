/** Finds reasons not to stop the cluster on this node. Every stop without `--force` asks for them first. */
import { activeOn, askCrmMon, askNodeName, type ClusterResource, type CrmView } from '../cluster/crm-mon.ts';
import { inOwnTool } from '../cluster/remedies.ts';
import { shortList } from '../lib/words.ts';
import type { Coded } from '../messages/entry.ts';
import type { Ports } from '../ports.ts';
import { isUp, type UnitState } from '../systemd/systemd.ts';
import { losesQuorum, quorumAfterLeaving, quorumLook, tieBreakerOf } from './corosync.ts';

export interface Objection {
  readonly code: keyof typeof objections;
  /** What, and why it matters. */
  readonly message: string;
  readonly remedy: string;
}

const timeout = 10_000;
const namePatience = 5000;
/** Resource agents that hold locks on this node for others. */
const lockUnits = ['dlm.service', 'lvmlockd.service'];
const lockAgents = ['ocf:pacemaker:controld', 'ocf:heartbeat:lvmlockd'];
const askTieBreaker = ['corosync-cmapctl', '-g', 'quorum.auto_tie_breaker_node'];

/**
 * All of them, those that cannot be known included. Without `votes` those of this node are not looked at. Bounded in time;
 * rejects only on abort or without systemd.
 */
export async function objectionsToStop(
  ports: Ports,
  signal: AbortSignal,
  { votes } = { votes: true },
): Promise<Objection[]> {
  const [corosync, pacemaker, remote, ...locks] = await ports.systemd.list([
    'corosync.service',
    'pacemaker.service',
    'pacemaker_remote.service',
    ...lockUnits,
  ]);
  const [quorum, resources] = await Promise.all([
    votes && runs(corosync) ? quorumObjections(ports, signal) : undefined,
    runs(pacemaker) || runs(remote) ? lookAtResources(ports, signal) : undefined,
  ]);
  const seen = resources !== undefined && 'here' in resources ? resources : undefined;
  const lockServices = locks.filter(isUp).map(({ id }) => id);
  const policy = seen?.view.noQuorumPolicy;
  const found = [
    ...(resources !== undefined && 'reason' in resources ? [unseen(resources.reason)] : []),
    ...(seen ? unmanaged(seen.here) : []),
    ...(seen ? fencing(seen.view) : []),
    ...(quorum?.(policy) ?? []),
    ...(await lockObjections([...lockServices, ...(seen ? lockResources(seen.here) : [])], ports, signal)),
  ];
  return Promise.all(found.map(async each => ({ ...each, remedy: await inOwnTool(each.remedy, ports.files) })));
}

export interface ResourcesHere {
  readonly view: CrmView;
  /** Active on this node. */
  readonly here: readonly ClusterResource[];
}

/** The resources that pacemaker runs on this node, or why they are unknown. */
export async function lookAtResources(
  ports: Pick<Ports, 'commands'>,
  signal: AbortSignal,
): Promise<ResourcesHere | { readonly reason: string }> {
  const [view, told] = await Promise.all([askCrmMon(ports, signal), askNodeName(ports, signal, namePatience)]);
  if ('reason' in view) return { reason: view.reason };
  if (view.nodes.length === 0) return { reason: 'pacemaker knows no nodes, because its controller has not joined' };
  const name = told ?? (await nameByCorosync(ports.commands, view, signal));
  if (name === undefined || name === '') {
    return { reason: 'neither crm_node nor corosync-quorumtool reports the name of this node' };
  }
  return { view, here: activeOn(name, view) };
}

/** If the controller hangs, the name of the node comes from corosync. */
async function nameByCorosync(
  commands: Ports['commands'],
  { nodes }: CrmView,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { stdout } = await quorumLook({ commands }, signal, timeout);
  const id = /^Node ID:\s*(\d+)/m.exec(stdout)?.[1];
  return id === undefined ? undefined : nodes.find(node => node.id === id)?.name;
}

/** False only if it is certainly down. */
function runs(state: UnitState | undefined): boolean {
  return state !== undefined && state.activeState !== 'inactive' && state.activeState !== 'failed';
}

async function quorumObjections(
  { commands }: Ports,
  signal: AbortSignal,
): Promise<(policy: string | undefined) => Objection[]> {
  const result = await quorumLook({ commands }, signal, timeout);
  const after = quorumAfterLeaving(result);
  if (after === undefined) {
    const why = result.timedOut
      ? 'corosync-quorumtool did not answer within 10s: corosync hangs or is stopped'
      : `corosync-quorumtool does not report the votes: ${firstLine(result.stderr) || 'corosync does not answer'}`;
    return () => [unseen(why)];
  }
  const decider = after.hasTieBreaker
    ? tieBreakerOf(after, await commands.run(askTieBreaker, { timeout, signal }))
    : undefined;
  if (!losesQuorum(after, decider)) return () => [];
  const { remainingVotes, quorum, own } = after;
  const tie = decider === own ? ' (auto_tie_breaker prefers this node)' : '';
  return policy => {
    if (policy === 'ignore') return [];
    return [
      {
        code: 'quorum',
        message: `without this node the rest of the cluster has ${plural(remainingVotes, 'vote')} and needs ${quorum}${tie}, so it loses quorum and ${withoutQuorum(policy)}`,
        remedy:
          'start another node first (corosync-quorumtool -s lists them), or stop the whole cluster: pcs cluster stop --all',
      },
    ];
  };
}

function withoutQuorum(policy: string | undefined): string {
  switch (policy) {
    case 'freeze':
      return 'cannot start, move or recover anything (no-quorum-policy: freeze)';
    case 'suicide':
    case 'fence':
      return `fences itself (no-quorum-policy: ${policy})`;
    case 'demote':
      return 'demotes its promotable resources and stops all others (no-quorum-policy: demote)';
    default:
      return `stops all its resources (no-quorum-policy: ${policy ?? 'stop'})`;
  }
}

function unmanaged(here: readonly ClusterResource[]): Objection[] {
  const unseenLater = here.filter(({ managed, agent }) => !managed && !agent.startsWith('stonith:'));
  if (unseenLater.length === 0) return [];
  return [
    {
      code: 'unmanaged',
      message: `resources that are unmanaged or in maintenance are active here: ${names(unseenLater.map(({ id }) => id))}. They would keep running without Pacemaker, and another node may start them a second time once they are managed again`,
      remedy:
        'let the cluster manage them again (pcs resource manage …; pcs property set maintenance-mode=false; pcs node unmaintenance …; if the resource itself is in maintenance: crm_resource --resource … --meta --delete-parameter maintenance), or stop them by hand',
    },
  ];
}

function fencing({ toBeFenced }: CrmView): Objection[] {
  if (toBeFenced.length === 0) return [];
  const who = names(toBeFenced);
  return [
    {
      code: 'fencing',
      message: `fencing of ${who} is pending. Until it is done, Pacemaker does not stop on this node, and no node recovers what ran there`,
      remedy: `wait until it is done (crm_mon; stonith_admin --history "*"). If it cannot succeed, first make sure that the peer is powered off, then run: stonith_admin --confirm ${toBeFenced[0] ?? 'NODE'}`,
    },
  ];
}

function lockResources(here: readonly ClusterResource[]): string[] {
  return here.filter(({ agent }) => lockAgents.includes(agent)).map(({ id, agent }) => `${id} (${agent})`);
}

async function lockObjections(
  holders: readonly string[],
  { commands }: Ports,
  signal: AbortSignal,
): Promise<Objection[]> {
  if (holders.length === 0) return [];
  const { exitCode, stdout } = await commands.run(['dlm_tool', 'ls'], { timeout, signal });
  const spaces = exitCode === 0 ? [...stdout.matchAll(/^name\s+(\S+)/gm)].map(match => match[1] ?? '') : [];
  const inUse = spaces.length > 0 ? ` (lockspaces: ${names(spaces)})` : '';
  return [
    {
      code: 'locks',
      message: `${names(holders)}${inUse} may hold locks of the cluster here. A GFS2 mounted by hand or a volume activated by hand would keep them from stopping, and then this node would be fenced`,
      remedy:
        'move everything away first: pcs node standby, and wait until crm_mon shows nothing here; if only resources use the locks: --force',
    },
  ];
}

function unseen(reason: string): Objection {
  return {
    code: 'unseen',
    message: `muster cannot find out what a stop would do to the cluster: ${reason}`,
    remedy:
      'check systemctl status corosync pacemaker, and what is running here (processes, mounts, addresses); if it may be stopped: --force',
  };
}

function names(all: readonly string[]): string {
  return shortList([...new Set(all)]);
}

function plural(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}

function firstLine(text: string): string {
  return text.trim().split('\n')[0] ?? '';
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
    words: 'dlm or lvmlockd hold locks here',
    cause:
      'A user of these locks that is not a resource, such as a GFS2 mounted by hand, keeps them from stopping. A node that fails to stop is fenced.',
    remedy: 'Run `pcs node standby`, and wait until `crm_mon` shows no resources on this node.',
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
