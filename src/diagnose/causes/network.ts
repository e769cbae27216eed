/** Why this node and its peers do not form one cluster. */
import type { Evidence } from '../../cluster/evidence.ts';
import { corosync } from '../../cluster/units.ts';
import {
  allOf,
  anyOf,
  endsFor,
  isCulprit,
  logged,
  notTogether,
  outputOf,
  printed,
  withoutQuorum,
  type Cause,
} from '../cause.ts';

/** corosync logs every pause. A pause explains the failure only if corosync failed or the nodes are not together. */
const starved = allOf(
  anyOf(notTogether, isCulprit(corosync)),
  logged(corosync, /main process was not scheduled .* for [\d.]+ ms/),
);

/** With the transports of corosync 2, corosync-cfgtool lists no peers, and only the membership shows that there are none. */
const alone: Cause['find'] = evidence =>
  printed('corosync-cfgtool', anyPeer)(evidence)
    ? printed('corosync-cfgtool', /nodeid:?\s+\d+:\s+disconnected/)(evidence)
    : printed('corosync-quorumtool', /^Nodes:\s+1$/)(evidence);

/** The colon after `nodeid` is there since corosync 3.1.1. */
const anyPeer = /nodeid:?\s+\d+:\s+(?:dis)?connected/;

export const keyCauses: readonly Cause[] = [
  {
    code: 'peers-have-another-key',
    of: 'cluster',
    message: 'this node cannot decrypt what its peers send, because their authkey or crypto settings differ',
    why: 'each node forms its own cluster. Without fencing, both may run the same resources',
    todo: 'compare on all nodes: sha256sum /etc/corosync/authkey; grep crypto_ /etc/corosync/corosync.conf; copy both files from a working node and stop the cluster here: systemctl stop pacemaker corosync',
    rerun: 'restart',
    find: allOf(alone, logged(corosync, /Digest does not match|invalid digest|Unable to decrypt packet from \S+/)),
  },
  {
    code: 'ring-mtu',
    of: 'cluster',
    message: "corosync's packets are larger than the network to a peer allows",
    why: 'small keep-alive packets arrive and data does not, so the nodes join and drop out again',
    todo: 'compare the MTU on all nodes and switches: ip link; find the largest packet that passes (plus 28 bytes of headers): ping -M do -s 1472 ADDRESS; set the same MTU everywhere, at least 1280',
    rerun: 'none',
    find: allOf(notTogether, logged(corosync, /pmtud: Invalid MTU detected for host: \d+ link: \d+ mtu: \d+/)),
  },
];

/** Looked for only if the run ends for lack of quorum, because a single node works without it. */
export const quorumCauses: readonly Cause[] = [
  {
    code: 'ring-address-lost',
    of: 'cluster',
    message: 'this node has lost its ring address {address}',
    why: 'corosync is running but cannot reach its peers',
    todo: 'find out what removed it: ip -brief address; journalctl -b -u NetworkManager -u systemd-networkd | tail -30; configure {address} again',
    rerun: 'restart',
    find: evidence => {
      const address = ringAddress(evidence);
      const { lines, cut } = outputOf(evidence, 'ip') ?? { lines: [], cut: 0 };
      const isThere = lines.some(line => line.includes(` ${address}/`));
      if (address === undefined || lines.length === 0 || cut > 0 || isThere || !notTogether(evidence)) return undefined;
      return { seen: `corosync-cfgtool: addr = ${address}; ip -brief address does not list it`, words: { address } };
    },
  },
  {
    code: 'waiting-for-peers',
    of: 'cluster',
    message: 'this node waits until it has seen all other nodes once (wait_for_all)',
    why: 'it runs no resources until then, which is correct, because it cannot know what its peers are running',
    todo: 'start the other nodes, and this one becomes quorate by itself; if they are up, check the firewall (UDP 5405) and the ring: corosync-cfgtool -s; if one is gone for good: muster explain peer-silent',
    rerun: 'none',
    find: endsFor('waits-for-all'),
  },
  {
    code: 'peers-unreachable',
    of: 'cluster',
    message: 'no other node answers on the ring',
    why: 'this node has no quorum and runs no resources. Its peers consider it dead and may fence it',
    todo: 'check the links: corosync-cfgtool -s; ping ADDRESS; check the switch, the firewall (UDP 5405-5412) and corosync on the peers. This node becomes quorate by itself',
    rerun: 'none',
    find: evidence => {
      const lines = outputOf(evidence, 'corosync-cfgtool')?.lines ?? [];
      const reached = lines.some(line => /nodeid:?\s+\d+:\s+connected/.test(line));
      return reached ? undefined : allOf(withoutQuorum, alone)(evidence);
    },
  },
  {
    code: 'quorum-lost',
    of: 'cluster',
    message: 'too few nodes are online for quorum',
    why: 'the cluster starts no resources without quorum',
    todo: 'find the missing nodes: corosync-quorumtool -s; crm_mon -1; start the cluster there: muster up; this node then becomes quorate by itself',
    rerun: 'none',
    find: allOf(withoutQuorum, printed('corosync-quorumtool', /^Quorate:\s+No/)),
  },
  {
    code: 'memory-not-locked',
    of: 'cluster',
    message: 'corosync was paused for longer than its token timeout, and its memory is not locked',
    why: 'its peers consider this node dead while corosync waits for swapped memory. An overloaded or paused machine has the same effect',
    todo: 'check swapping and load: vmstat 1 5; free -m; dmesg | tail; set LimitMEMLOCK=infinity: systemctl edit corosync.service; for a container, use --ulimit memlock=-1',
    rerun: 'restart',
    find: allOf(logged(corosync, /not locking memory|Could not lock memory of service/), starved),
  },
  {
    code: 'corosync-starved',
    of: 'cluster',
    message: 'corosync got no CPU time for longer than its token timeout',
    why: 'its peers consider this node dead meanwhile. Paused or migrated virtual machines, overloaded hosts and clock jumps cause this',
    todo: 'check the load and the host: uptime; dmesg | tail; journalctl -b -u corosync.service | grep "not scheduled"; if it cannot be avoided, raise token in corosync.conf on all nodes',
    rerun: 'restart',
    find: starved,
  },
];

/**
 * corosync-cfgtool shows it as `addr`, and that of corosync 2 as `id`. Since 3.1.1 it names the transport, and shows the
 * address of a peer with udp and udpu.
 */
function ringAddress(evidence: Evidence): string | undefined {
  const lines = outputOf(evidence, 'corosync-cfgtool')?.lines ?? [];
  if (lines.some(line => /^Local node ID \d+, transport (?!knet\b)/.test(line))) return undefined;
  return lines.map(line => /^\s*(?:addr|id)\s*=\s*(\S+)/.exec(line)?.[1]).find(Boolean);
}
