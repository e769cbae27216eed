/** Every reason why `muster down` and `muster up --recover` refuse to stop this node. */
import type { ExplainedMessage } from './entry.ts';

export type StopObjectionCode = keyof typeof stopObjectionCatalogue;

export const stopObjectionCatalogue = {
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
  resources: {
    words: 'a resource would run nowhere or lose its primary',
    cause: "Pacemaker's scheduler finds no other node for it. Only `--strict` refuses for that.",
    remedy: 'Follow the advice in the message. For a resource that belongs to this node alone, add `--may-stop NAME`.',
  },
  busy: {
    words: 'pacemaker is still starting or moving resources',
    cause:
      'Those actions may fail, so nobody knows yet whether the other nodes can take over. Only `--strict` refuses for that.',
    remedy: 'Run `crm_resource --wait`, and repeat the command.',
  },
  'no-return': {
    words: 'this node would not start its cluster after a reboot, or would harm its peers',
    cause:
      'The next boot would wait for a prerequisite, hold this node, start nothing, or take a disk or service that a peer uses. Only `--strict` refuses for that.',
    remedy: '`muster plan` names the reason and its remedy.',
  },
  unseen: {
    words: 'muster cannot tell what a stop would do',
    cause:
      'crm_mon or corosync does not answer, or corosync is down under a running pacemaker. With `--strict`, the scheduler must answer too, and each check of the next boot must finish.',
    remedy:
      'See `systemctl status corosync pacemaker`, and check what really runs here. If it may be stopped, add `--force`.',
  },
} as const satisfies Readonly<Record<string, ExplainedMessage>>;
