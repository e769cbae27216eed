/** Why this node and its peers do not form one cluster. */
import type { Evidence } from '../../cluster/evidence.ts';
import { corosync } from '../../cluster/units.ts';
import {
  anyOf,
  causes,
  endsFor,
  logged,
  ofCluster,
  outputOf,
  printed,
  unless,
  when,
  withoutQuorum,
  type Find,
} from '../cause.ts';

const notTogether = anyOf(withoutQuorum, endsFor('pending', 'no-dc', 'offline', 'unclean'));

/** corosync logs every pause. A pause explains the failure only if corosync failed or the nodes are not together. */
const starved = when(
  evidence => evidence.culprit === corosync || notTogether(evidence),
  logged(corosync, /main process was not scheduled .* for [\d.]+ ms/),
);

// The colon after `nodeid` is there since corosync 3.1.1.
const peerConnected = printed('corosync-cfgtool', /nodeid:?\s+\d+:\s+connected/);
const peerDisconnected = printed('corosync-cfgtool', /nodeid:?\s+\d+:\s+disconnected/);
/** With the transports of corosync 2, corosync-cfgtool lists no peers. Only the membership shows that none is there. */
const alone = anyOf(peerDisconnected, unless(peerConnected, printed('corosync-quorumtool', /^Nodes:\s+1$/)));

export const keyCauses = causes(ofCluster, {
  'peers-have-another-key': {
    message: 'this node cannot decrypt what its peers send, because their authkey or crypto settings differ',
    why: 'each node forms its own cluster. Without fencing, both may run the same resources',
    todo: 'compare on all nodes: sha256sum /etc/corosync/authkey; grep crypto_ /etc/corosync/corosync.conf; copy both files from a working node and stop the cluster here: systemctl stop pacemaker corosync',
    find: when(alone, logged(corosync, /Digest does not match|invalid digest|Unable to decrypt packet from \S+/)),
  },
  'ring-mtu': {
    message: "corosync's packets are larger than the network to a peer allows",
    why: 'small keep-alive packets arrive and data does not, so the nodes join and drop out again',
    todo: 'compare the MTU on all nodes and switches: ip link; find the largest packet that passes (plus 28 bytes of headers): ping -M do -s 1472 ADDRESS; set the same MTU everywhere, at least 1280',
    rerun: 'none',
    find: when(notTogether, logged(corosync, /pmtud: Invalid MTU detected for host: \d+ link: \d+ mtu: \d+/)),
  },
});

/** Looked for only if the run ends for lack of quorum, because a single node works without it. */
export const quorumCauses = causes(ofCluster, {
  'ring-address-lost': {
    message: 'this node has lost its ring address {address}',
    why: 'corosync is running but cannot reach its peers',
    todo: 'find out what removed it: ip -brief address; journalctl -b -u NetworkManager -u systemd-networkd | tail -30; configure {address} again',
    find: when(notTogether, lostAddress),
  },
  'waiting-for-peers': {
    message: 'this node waits until it has seen all other nodes once (wait_for_all)',
    why: 'it runs no resources until then, which is correct, because it cannot know what its peers are running',
    todo: 'start the other nodes, and this one becomes quorate by itself; if they are up, check the firewall (UDP 5405) and the ring: corosync-cfgtool -s; if one is gone for good: muster explain peer-silent',
    rerun: 'none',
    find: endsFor('waits-for-all'),
  },
  'peers-unreachable': {
    message: 'no other node answers on the ring',
    why: 'this node has no quorum and runs no resources. Its peers consider it dead and may fence it',
    todo: 'check the links: corosync-cfgtool -s; ping ADDRESS; check the switch, the firewall (UDP 5405-5412) and corosync on the peers. This node becomes quorate by itself',
    rerun: 'none',
    find: unless(peerConnected, when(withoutQuorum, alone)),
  },
  'quorum-lost': {
    message: 'too few nodes are online for quorum',
    why: 'the cluster starts no resources without quorum',
    todo: 'find the missing nodes: corosync-quorumtool -s; crm_mon -1; start the cluster there: muster up; this node then becomes quorate by itself',
    rerun: 'none',
    find: when(withoutQuorum, printed('corosync-quorumtool', /^Quorate:\s+No/)),
  },
  'memory-not-locked': {
    message: 'corosync was paused for longer than its token timeout, and its memory is not locked',
    why: 'its peers consider this node dead while corosync waits for swapped memory. An overloaded or paused machine has the same effect',
    todo: 'check swapping and load: vmstat 1 5; free -m; dmesg | tail; set LimitMEMLOCK=infinity: systemctl edit corosync.service; for a container, use --ulimit memlock=-1',
    find: when(logged(corosync, /not locking memory|Could not lock memory of service/), starved),
  },
  'corosync-starved': {
    message: 'corosync got no CPU time for longer than its token timeout',
    why: 'its peers consider this node dead meanwhile. Paused or migrated virtual machines, overloaded hosts and clock jumps cause this',
    todo: 'check the load and the host: uptime; dmesg | tail; journalctl -b -u corosync.service | grep "not scheduled"; if it cannot be avoided, raise token in corosync.conf on all nodes',
    find: starved,
  },
});

function lostAddress(evidence: Evidence): ReturnType<Find> {
  const links = outputOf(evidence, 'corosync-cfgtool')?.lines ?? [];
  // Since 3.1.1 the tool names the transport, and with udp and udpu it shows the address of a peer.
  if (links.some(line => /^Local node ID \d+, transport (?!knet\b)/.test(line))) return undefined;
  // corosync 2 calls the ring address `id`.
  const address = links.map(line => /^\s*(?:addr|id)\s*=\s*(\S+)/.exec(line)?.[1]).find(Boolean);
  const { lines = [], cut = 0 } = outputOf(evidence, 'ip') ?? {};
  if (!address || lines.length === 0 || cut > 0 || lines.some(line => line.includes(` ${address}/`))) return undefined;
  return { seen: `corosync-cfgtool: addr = ${address}; ip -brief address does not list it`, words: { address } };
}
