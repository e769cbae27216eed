/** These causes explain why corosync does not start, does not answer, or does not find its peers. */
import type { StartFailureEvidence } from '../../cluster/failure-evidence.ts';
import { logQuotePrefixes } from '../../cluster/logs/unit-log.ts';
import {
  addQuorumProviderRemedy,
  chooseIpVersionRemedy,
  loopbackHostsEntryRemedy,
  missingCorosyncConfRemedy,
  suggestRemedyForHungDaemon,
} from '../../cluster/remedies.ts';
import { corosync, pacemaker } from '../../cluster/unit-names.ts';
import {
  clusterCauseDefaults,
  defineCauses,
  findLastMatchingLine,
  findToolOutput,
  matchAny,
  matchIf,
  matchReasonCode,
  matchToolOutput,
  matchUnitLog,
  matchUnless,
  noQuorumMatcher,
  type CauseMatcher,
  type CollectedEvidence,
} from './matchers.ts';

const noStart = { ...clusterCauseDefaults, effect: 'corosync does not start, so this node cannot join the cluster' };

/**
 * Searches the log of corosync for `pattern`, and then muster's own failure message, which may quote the output of
 * `corosync -t`.
 */
function matchCorosyncOutput(pattern: RegExp): CauseMatcher {
  return matchAny(matchUnitLog(corosync, pattern), ({ reason }) => findLastMatchingLine([reason], pattern));
}

function matchEitherLog(pattern: RegExp): CauseMatcher {
  return matchAny(matchUnitLog(corosync, pattern), matchUnitLog(pacemaker, pattern));
}

const toolsTimedOut: CauseMatcher = evidence => {
  const tools = ['corosync-quorumtool', 'corosync-cfgtool'].map(tool => findToolOutput(evidence, tool));
  if (!tools.every(tool => tool && evidence.silent?.includes(tool.command))) return undefined;
  return { seen: `corosync-quorumtool and corosync-cfgtool: ${tools[0]?.problem}` };
};

const compareMtu =
  'compare the MTU on all nodes and switches: ip link; find the largest packet that passes (plus 28 bytes of headers): ping -M do -s 1472 ADDRESS; set the same MTU everywhere, at least 1280';

/**
 * The causes of a corosync that does not start or work. muster tries problems of corosync.conf and the authkey first,
 * then those of the node and the daemon.
 */
export const corosyncFailureCauses = defineCauses(noStart, {
  'authkey-missing': {
    message: 'the cluster key {file} is missing',
    remedy:
      'copy /etc/corosync/authkey from a working node (owner root, mode 0400); for a new cluster, create it on one node: corosync-keygen; copy it to the others',
    find: matchCorosyncOutput(/Could not open (?<file>\S*authkey\S*): No such file/),
  },
  'authkey-invalid': {
    message: 'the cluster key is too short or damaged',
    remedy: 'copy /etc/corosync/authkey again from a working node (owner root, mode 0400)',
    find: matchCorosyncOutput(/Could only read \d+ bits of |Could not read from \S*authkey|Invalid (?:auth)?key/),
  },
  'corosync-config-missing': {
    message: '{file} is missing',
    remedy: missingCorosyncConfRemedy,
    find: matchCorosyncOutput(/Can't read file (?<file>[^\s:]*corosync\.conf[^\s:]*)(?:: | reason = \()No such file/),
  },
  'nodelist-missing': {
    message: 'corosync.conf has no nodelist, which corosync 3 needs',
    remedy:
      'add a nodelist with the name and the ring addresses of each node to /etc/corosync/corosync.conf, and copy the file to all nodes: man corosync.conf',
    find: matchCorosyncOutput(/because it has no nodelist/),
  },
  'ring-loopback': {
    message: 'the ring name of this node resolves to a loopback address',
    effect: 'corosync would use that address, and never reach its peers',
    remedy: loopbackHostsEntryRemedy,
    find: matchReasonCode('ring-loopback'),
  },
  'ring-address-missing': {
    message: 'no interface has the ring address of this node',
    effect: 'corosync refuses to start, or finds no peers and forms a cluster of its own',
    remedy:
      'compare the addresses: ip -brief address; grep ring /etc/corosync/corosync.conf; configure the missing one, or correct the file on all nodes',
    find: matchAny(
      matchCorosyncOutput(
        /No valid name found for local host|knet_link_set_config failed: Cannot assign requested address|ip addresses are now bound to localhost/,
      ),
      matchReasonCode('no-ring-address'),
    ),
  },
  'node-name-unresolvable': {
    message: 'the node address {address} in corosync.conf does not resolve',
    effect: 'corosync starts only if it can resolve the names of all nodes, including its peers',
    remedy:
      'test the name: getent ahosts {address}; check the name servers, and that this file can be read: ls -lL /etc/hosts; add the name to /etc/hosts on all nodes, or use IP addresses in corosync.conf',
    find: matchCorosyncOutput(/failed to parse (?:node|bindnet) address '(?<address>[^']+)'/),
  },
  'ring-families-differ': {
    message: 'some ring names resolve to IPv6 addresses and others to IPv4 addresses',
    effect:
      'corosync takes the IPv6 address of a name first, and starts only if all nodes of a ring have the same family',
    remedy: chooseIpVersionRemedy,
    find: matchCorosyncOutput(/Nodes for link \d+ have different IP families/),
  },
  'nodeid-twice': {
    message: 'corosync.conf gives the node ID {id} to two nodes',
    remedy: 'give each node in nodelist its own nodeid in /etc/corosync/corosync.conf, and copy the file to all nodes',
    find: matchCorosyncOutput(/Nodeid (?<id>\d+) appears twice/),
  },
  'nodeid-missing': {
    message: 'corosync.conf has no node ID for this node',
    remedy: 'add a nodeid for each node in nodelist in /etc/corosync/corosync.conf, and copy the file to all nodes',
    find: matchCorosyncOutput(/requires an explicit nodeid/),
  },
  'corosync-config-invalid': {
    message: 'corosync cannot read its configuration',
    remedy: 'find the error: corosync -t; correct /etc/corosync/corosync.conf, or copy it from a working node',
    find: matchCorosyncOutput(/parse(?:r)? error|parse error in config/),
  },
  'quorum-options-refused': {
    message: `the quorum section of corosync.conf is not valid; ${logQuotePrefixes.corosync}{reason}`,
    effect: 'corosync exits at startup because of these options, which corosync -t does not check',
    remedy:
      'find the options that exclude each other: man votequorum; correct the section on all nodes. With a quorum device, remove two_node',
    find: matchCorosyncOutput(
      /engine 'corosync_quorum' failed to load for reason '(?:configuration error: )?(?<reason>[^']*?)!?'/,
    ),
  },
  'config-version-differs': {
    message: 'corosync.conf has version {own} on this node and version {other} on its peers',
    effect:
      'corosync exits when it meets a node with another version. The configuration was changed while this node was away',
    remedy: 'copy /etc/corosync/corosync.conf from a working node',
    find: matchCorosyncOutput(/config version \((?<other>\d+)\) is different than my config version \((?<own>\d+)\)/),
  },
  'crypto-module-missing': {
    message: 'corosync cannot load its encryption module',
    remedy:
      'install or reinstall the crypto plugins of kronosnet (Debian: libnss3 and libknet1 or libknet1t64, others: libknet1-crypto-nss-plugin)',
    find: matchUnitLog(corosync, /unable to dlopen \S*crypto|Unable to load (?:nss|openssl) lib/i),
  },
  'corosync-already-running': {
    message: 'another corosync is running that systemd did not start',
    effect: 'it blocks corosync.service, and nothing would stop it in order at shutdown',
    remedy: 'find out who started it: pgrep -a corosync; if no resources run on this node, end it: kill PID',
    find: matchUnitLog(corosync, /Another Corosync instance is already running/),
  },
  'corosync-port-taken': {
    message: "another program uses corosync's UDP port (5405, or mcastport)",
    effect: 'corosync exits, or keeps running without seeing any other node',
    remedy:
      'find the program: ss -lunp "sport = :5405"; stop it, or set another mcastport on all nodes (corosync.conf, totem, interface)',
    find: matchUnitLog(
      corosync,
      /(?:knet_link_set_config failed|bind token socket failed|Unable to create sockets|Unable to bind \w+ socket).*: Address already in use/,
    ),
  },
  'shared-memory-full': {
    message: '/dev/shm is full or too small',
    effect: 'programs need space there to talk to corosync and pacemaker, so nothing can join or query the cluster',
    remedy: 'free some space: df -h /dev/shm; ls -lS /dev/shm; a container needs at least 64 MB (--shm-size)',
    find: matchEitherLog(/\/dev\/shm\/\S+: No space left on device/),
  },
  'disk-full': {
    message: 'the disk that holds {path} is full',
    effect: 'corosync and pacemaker must save their state before they can join the cluster',
    remedy:
      'check space and inodes: df -h {path}; df -i {path}; see what fills it: du -xah $(stat -c %m {path}) | sort -h | tail -20; free some space; if the journal is on that disk: journalctl --vacuum-size=200M',
    find: matchEitherLog(/(?<path>\/var\/\w+\/\w+)\S*: No space left on device/),
  },
  'disk-read-only': {
    message: 'the file system of {path} is read-only',
    effect:
      'corosync and pacemaker must save their state before they can join the cluster. A failing disk often becomes read-only',
    remedy:
      'find the reason: dmesg | grep -i -e error -e remount; findmnt -T {path}; repair the disk and remount it: mount -o remount,rw MOUNTPOINT',
    find: matchEitherLog(/(?<path>\/var\/\w+\/\w+)\S*: Read-only file system/),
  },
  'ring-never-forms': {
    message: 'corosync hears its peers, but the network loses its larger packets, so no membership forms',
    effect:
      'corosync answers no program until it has a membership. A switch port without jumbo frames has this effect, and so has a firewall on this node',
    remedy: `${compareMtu}; for jumbo frames, also try: ping -M do -s 8972 ADDRESS; if all sizes pass, check the firewall of this node (UDP 5405-5412)`,
    rerun: 'up',
    find: matchIf(toolsTimedOut, matchUnitLog(corosync, /totem is continuously in gather state/i)),
  },
  'corosync-hangs': {
    message: 'corosync is running but does not answer',
    effect: 'it is stopped or gets no CPU time, so its peers consider this node dead and may fence it',
    remedy: suggestRemedyForHungDaemon('-C corosync'),
    find: toolsTimedOut,
  },
  'quorum-provider-missing': {
    message: 'corosync runs without votequorum',
    effect: 'pacemaker does not work with a corosync that has no quorum provider',
    remedy: addQuorumProviderRemedy,
    find: matchAny(
      matchUnitLog(pacemaker, /Corosync quorum is not configured/),
      matchToolOutput('corosync-quorumtool', /CS_ERR_BAD_HANDLE/),
    ),
  },
});

// The remaining causes explain why this node and its peers do not form one cluster.

const noCommonCluster = matchAny(noQuorumMatcher, matchReasonCode('pending', 'no-dc', 'offline', 'unclean'));

/**
 * Matches corosync's warning that it got no CPU time. That can be harmless, so it counts only if corosync failed or the
 * nodes formed no cluster.
 */
const starved = matchIf(
  evidence => evidence.culprit === corosync || noCommonCluster(evidence),
  matchUnitLog(corosync, /main process was not scheduled .* for [\d.]+ ms/),
);

// The colon after `nodeid` is optional in these patterns, because corosync-cfgtool prints it only since corosync 3.1.1.
const peerConnected = matchToolOutput('corosync-cfgtool', /nodeid:?\s+\d+:\s+connected/);
const peerDisconnected = matchToolOutput('corosync-cfgtool', /nodeid:?\s+\d+:\s+disconnected/);
/**
 * Matches if this node is cut off from a peer. With corosync 2's transports, corosync-cfgtool lists no peers, so
 * `Nodes: 1` from corosync-quorumtool counts too.
 */
const alone = matchAny(
  peerDisconnected,
  matchUnless(peerConnected, matchToolOutput('corosync-quorumtool', /^Nodes:\s+1$/)),
);

/**
 * Matches `invalid digest` in corosync's log, which suggests that a peer has another authkey. muster ignores it if the
 * log also has `message is too short`, because muster's own empty UDP probes make corosync 2 log both.
 */
const badDigest = matchUnless(matchUnitLog(corosync, /message is too short/), matchUnitLog(corosync, /invalid digest/));

export const authkeyAndMtuCauses = defineCauses(clusterCauseDefaults, {
  'peers-have-another-key': {
    message: 'this node cannot decrypt what its peers send, because their authkey or crypto settings differ',
    effect: 'each node forms its own cluster. Without fencing, both may run the same resources',
    remedy:
      'compare on all nodes: sha256sum /etc/corosync/authkey; grep crypto_ /etc/corosync/corosync.conf; copy both files from a working node',
    find: matchIf(
      alone,
      matchAny(matchUnitLog(corosync, /Digest does not match|Unable to decrypt packet from \S+/), badDigest),
    ),
  },
  'ring-mtu': {
    message: "corosync's packets are larger than the network to a peer allows",
    effect: 'small keep-alive packets arrive and data does not, so the nodes join and drop out again',
    remedy: compareMtu,
    rerun: 'none',
    find: matchIf(
      noCommonCluster,
      matchUnitLog(corosync, /pmtud: Invalid MTU detected for host: \d+ link: \d+ mtu: \d+/),
    ),
  },
});

/**
 * The causes of a node that lacks quorum or loses its peers. Most match only if `muster up` failed for lack of quorum,
 * because a node can start without it.
 */
export const quorumLossCauses = defineCauses(clusterCauseDefaults, {
  'ring-address-lost': {
    message: 'this node has lost its ring address {address}',
    effect: 'corosync is running but cannot reach its peers',
    remedy:
      'find out what removed it: ip -brief address; journalctl -b -u NetworkManager -u systemd-networkd | tail -30; configure {address} again',
    find: matchIf(noCommonCluster, matchLostAddress),
  },
  'ring-no-carrier': {
    message: 'no ring is connected, because {carrier}',
    effect: 'corosync is running but cannot reach its peers',
    remedy:
      'check the cable, the switch port or the lower interface: ip -brief link; if the cable leads straight to a peer, start that node; this node then joins by itself; if a peer is gone for good: muster explain peer-silent',
    rerun: 'none',
    find: matchIf(noQuorumMatcher, matchUnless(peerConnected, matchNoCarrier)),
  },
  'waiting-for-peers': {
    message: 'this node waits until it has seen all other nodes once (wait_for_all)',
    effect: 'it runs no resources until then, which is correct, because it cannot know what its peers are running',
    remedy:
      'start the other nodes, and this one becomes quorate by itself; if they are up, check the firewall (UDP 5405) and the ring: corosync-cfgtool -s; if one is gone for good: muster explain peer-silent',
    rerun: 'none',
    find: matchReasonCode('waits-for-all'),
  },
  'peers-unreachable': {
    message: 'no other node answers on the ring',
    effect: 'this node has no quorum and runs no resources. Its peers consider it dead and may fence it',
    remedy:
      'check the links: corosync-cfgtool -s; ping ADDRESS; check the switch, the firewall (UDP 5405-5412) and corosync on the peers; this node then becomes quorate by itself',
    rerun: 'none',
    find: matchUnless(peerConnected, matchIf(noQuorumMatcher, alone)),
  },
  'quorum-lost': {
    message: 'too few nodes are online for quorum',
    effect: 'the cluster starts no resources without quorum',
    remedy:
      'find the missing nodes: corosync-quorumtool -s; crm_mon -1; start the cluster there: muster up; this node then becomes quorate by itself',
    rerun: 'none',
    find: matchIf(noQuorumMatcher, matchToolOutput('corosync-quorumtool', /^Quorate:\s+No/)),
  },
  'memory-not-locked': {
    message: 'corosync was paused for longer than its token timeout, and its memory is not locked',
    effect:
      'its peers consider this node dead while corosync waits for swapped memory. An overloaded or paused machine has the same effect',
    remedy:
      'check swapping and load: vmstat 1 5; free -m; dmesg | tail; set LimitMEMLOCK=infinity: systemctl edit corosync.service; for a container, use --ulimit memlock=-1',
    find: matchIf(matchUnitLog(corosync, /not locking memory|Could not lock memory of service/), starved),
  },
  'corosync-starved': {
    message: 'corosync got no CPU time for longer than its token timeout',
    effect:
      'its peers consider this node dead meanwhile. Paused or migrated virtual machines, overloaded hosts and clock jumps cause this',
    remedy:
      'check the load and the host: uptime; dmesg | tail; journalctl -b -u corosync.service | grep "not scheduled"; if it cannot be avoided, raise token in corosync.conf on all nodes',
    find: starved,
  },
});

function matchNoCarrier({ missingCarrier: reason }: CollectedEvidence): ReturnType<CauseMatcher> {
  return reason === undefined ? undefined : { seen: `ip address: ${reason}`, values: { carrier: reason } };
}

function matchLostAddress(evidence: StartFailureEvidence): ReturnType<CauseMatcher> {
  const links = findToolOutput(evidence, 'corosync-cfgtool')?.lines ?? [];
  // muster can check whether this node has lost its ring address only with the transport knet. With udp and udpu,
  // corosync-cfgtool shows a peer's address instead. It prints the transport since corosync 3.1.1.
  if (links.some(line => /^Local node ID \d+, transport (?!knet\b)/.test(line))) return undefined;

  // corosync-cfgtool prints this node's ring address as `addr = …`, or in corosync 2 as `id = …`.
  const address = links.map(line => /^\s*(?:addr|id)\s*=\s*(\S+)/.exec(line)?.[1]).find(Boolean);
  const { lines = [], cut = 0 } = findToolOutput(evidence, 'ip') ?? {};
  if (!address || lines.length === 0 || cut > 0 || lines.some(line => line.includes(` ${address}/`))) return undefined;
  return { seen: `corosync-cfgtool: addr = ${address}; ip -brief address does not list it`, values: { address } };
}
