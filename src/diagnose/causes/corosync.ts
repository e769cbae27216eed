/** Why corosync does not start or does not answer. */
import { addQuorumProvider, correctHosts, getCorosyncConf } from '../../cluster/remedies.ts';
import { corosync } from '../../cluster/units.ts';
import {
  allOf,
  anyOf,
  corosyncSays,
  endsFor,
  logged,
  outputOf,
  printed,
  resumeOrFindLoad,
  type Cause,
} from '../cause.ts';

const noStart = 'corosync does not start, so this node cannot join the cluster';

/** Problems with corosync.conf and the cluster key. */
export const corosyncConfigCauses: readonly Cause[] = [
  {
    code: 'authkey-missing',
    of: 'cluster',
    message: 'the cluster key {file} is missing',
    why: noStart,
    todo: 'copy /etc/corosync/authkey from a working node (owner root, mode 0400). For a new cluster, create it on one node with corosync-keygen and copy it to the others',
    rerun: 'restart',
    find: corosyncSays(/Could not open (?<file>\S*authkey\S*): No such file/),
  },
  {
    code: 'authkey-invalid',
    of: 'cluster',
    message: 'the cluster key is too short or damaged',
    why: noStart,
    todo: 'copy /etc/corosync/authkey again from a working node (owner root, mode 0400)',
    rerun: 'restart',
    find: corosyncSays(/Could only read \d+ bits of |Could not read from \S*authkey|Invalid (?:auth)?key/),
  },
  {
    code: 'corosync-config-missing',
    of: 'cluster',
    message: '{file} is missing',
    why: noStart,
    todo: getCorosyncConf,
    rerun: 'restart',
    find: corosyncSays(/Can't read file (?<file>[^\s:]*corosync\.conf[^\s:]*)(?:: | reason = \()No such file/),
  },
  {
    code: 'nodelist-missing',
    of: 'cluster',
    message: 'corosync.conf has no nodelist, which corosync 3 needs',
    why: noStart,
    todo: 'add a nodelist with the name and the ring addresses of each node to /etc/corosync/corosync.conf, and copy the file to all nodes: man corosync.conf',
    rerun: 'restart',
    find: corosyncSays(/because it has no nodelist/),
  },
  {
    code: 'ring-loopback',
    of: 'cluster',
    message: 'the ring name of this node resolves to a loopback address',
    why: 'corosync would use that address, and never reach its peers',
    todo: correctHosts,
    rerun: 'restart',
    find: endsFor('ring-loopback'),
  },
  {
    code: 'ring-address-missing',
    of: 'cluster',
    message: 'no interface has the ring address of this node',
    why: 'corosync refuses to start, or finds no peers and forms a cluster of its own',
    todo: 'compare the addresses: ip -brief address; grep ring /etc/corosync/corosync.conf; configure the missing one, or correct the file on all nodes',
    rerun: 'restart',
    find: anyOf(
      corosyncSays(
        /No valid name found for local host|knet_link_set_config failed: Cannot assign requested address|ip addresses are now bound to localhost/,
      ),
      endsFor('no-ring-address'),
    ),
  },
  {
    code: 'node-name-unresolvable',
    of: 'cluster',
    message: 'the node address {address} in corosync.conf does not resolve',
    why: 'corosync starts only if it can resolve the names of all nodes, including its peers',
    todo: 'test the name: getent ahosts {address}; check the name servers, and that this file can be read: ls -lL /etc/hosts; add the name to /etc/hosts on all nodes, or use IP addresses in corosync.conf',
    rerun: 'restart',
    find: corosyncSays(/failed to parse (?:node|bindnet) address '(?<address>[^']+)'/),
  },
  {
    code: 'nodeid-twice',
    of: 'cluster',
    message: 'corosync.conf gives the node ID {id} to two nodes',
    why: noStart,
    todo: 'give each node in nodelist its own nodeid in /etc/corosync/corosync.conf, and copy the file to all nodes',
    rerun: 'restart',
    find: corosyncSays(/Nodeid (?<id>\d+) appears twice/),
  },
  {
    code: 'nodeid-missing',
    of: 'cluster',
    message: 'corosync.conf has no node ID for this node',
    why: noStart,
    todo: 'add a nodeid for each node in nodelist in /etc/corosync/corosync.conf, and copy the file to all nodes',
    rerun: 'restart',
    find: corosyncSays(/requires an explicit nodeid/),
  },
  {
    code: 'corosync-config-invalid',
    of: 'cluster',
    message: 'corosync cannot read its configuration',
    why: noStart,
    todo: 'find the error: corosync -t; correct /etc/corosync/corosync.conf, or copy it from a working node',
    rerun: 'restart',
    find: corosyncSays(/parse(?:r)? error|parse error in config/),
  },
  {
    code: 'quorum-options-refused',
    of: 'cluster',
    message: 'corosync rejects the quorum section of corosync.conf ({reason})',
    why: 'corosync exits at startup because of these options, which corosync -t does not check',
    todo: 'find the options that exclude each other: man votequorum; correct the section on all nodes. With a quorum device, remove two_node',
    rerun: 'restart',
    find: corosyncSays(
      /engine 'corosync_quorum' failed to load for reason '(?:configuration error: )?(?<reason>[^']*?)!?'/,
    ),
  },
  {
    code: 'config-version-differs',
    of: 'cluster',
    message: 'corosync.conf has version {own} on this node and version {other} on its peers',
    why: 'corosync exits when it meets a node with another version. The configuration was changed while this node was away',
    todo: 'copy /etc/corosync/corosync.conf from a working node',
    rerun: 'restart',
    find: corosyncSays(/config version \((?<other>\d+)\) is different than my config version \((?<own>\d+)\)/),
  },
];

/** Problems of the node and of corosync itself. */
export const corosyncCauses: readonly Cause[] = [
  {
    code: 'crypto-module-missing',
    of: 'cluster',
    message: 'corosync cannot load its encryption module',
    why: noStart,
    todo: 'install or reinstall the crypto plugins of kronosnet (Debian: libnss3 and libknet1 or libknet1t64, others: libknet1-crypto-nss-plugin)',
    rerun: 'restart',
    find: logged(corosync, /unable to dlopen \S*crypto|Unable to load (?:nss|openssl) lib/i),
  },
  {
    code: 'corosync-already-running',
    of: 'cluster',
    message: 'another corosync is running that systemd did not start',
    why: 'it blocks corosync.service, and nothing would stop it in order at shutdown',
    todo: 'find out who started it: pgrep -a corosync; if no resources run on this node, end it: kill PID',
    rerun: 'restart',
    find: logged(corosync, /Another Corosync instance is already running/),
  },
  {
    code: 'corosync-port-taken',
    of: 'cluster',
    message: "another program uses corosync's UDP port (5405, or mcastport)",
    why: 'corosync exits, or keeps running without seeing any other node',
    todo: 'find the program: ss -lunp "sport = :5405"; stop it, or set another mcastport on all nodes (corosync.conf, totem, interface)',
    rerun: 'restart',
    find: logged(
      corosync,
      /(?:knet_link_set_config failed|bind token socket failed|Unable to create sockets|Unable to bind \w+ socket).*: Address already in use/,
    ),
  },
  {
    code: 'shared-memory-full',
    of: 'cluster',
    message: '/dev/shm is full or too small',
    why: 'programs need space there to talk to corosync and pacemaker, so nothing can join or query the cluster',
    todo: 'free some space: df -h /dev/shm; ls -lS /dev/shm; a container needs at least 64 MB (--shm-size)',
    rerun: 'restart',
    find: anyOf(
      logged(corosync, /\/dev\/shm\/\S+: No space left on device/),
      logged('pacemaker.service', /\/dev\/shm\/\S+: No space left on device/),
    ),
  },
  {
    code: 'disk-full',
    of: 'cluster',
    message: 'the disk that holds {path} is full',
    why: 'corosync and pacemaker must save their state before they can join the cluster',
    todo: 'check space and inodes: df -h {path}; df -i {path}; see what fills it: du -xah $(stat -c %m {path}) | sort -h | tail -20; free some space; if the journal is on that disk: journalctl --vacuum-size=200M',
    rerun: 'restart',
    find: anyOf(
      logged(corosync, /'?(?<path>\/var\/\w+\/\w+)\S*: No space left on device/),
      logged('pacemaker.service', /(?<path>\/var\/\w+\/\w+)\S*: No space left on device/),
    ),
  },
  {
    code: 'disk-read-only',
    of: 'cluster',
    message: 'the file system of {path} is read-only',
    why: 'corosync and pacemaker must save their state before they can join the cluster. A failing disk often becomes read-only',
    todo: 'find the reason: dmesg | grep -i -e error -e remount; findmnt -T {path}; repair the disk and remount it: mount -o remount,rw MOUNTPOINT',
    rerun: 'restart',
    find: anyOf(
      logged(corosync, /'?(?<path>\/var\/\w+\/\w+)\S*: Read-only file system/),
      logged('pacemaker.service', /(?<path>\/var\/\w+\/\w+)\S*: Read-only file system/),
    ),
  },
  {
    code: 'corosync-hangs',
    of: 'cluster',
    message: 'corosync is running but does not answer',
    why: 'it is stopped or gets no CPU time, so its peers consider this node dead and may fence it',
    todo: resumeOrFindLoad('-C corosync'),
    rerun: 'restart',
    find: evidence => {
      const tools = ['corosync-quorumtool', 'corosync-cfgtool'].map(tool => outputOf(evidence, tool));
      const isSilent = tools.every(tool => tool && evidence.silent?.includes(tool.command));
      return isSilent ? { seen: `corosync-quorumtool and corosync-cfgtool: ${tools[0]?.problem}` } : undefined;
    },
  },
  {
    code: 'quorum-provider-missing',
    of: 'cluster',
    message: 'corosync runs without votequorum',
    why: 'pacemaker does not work with a corosync that has no quorum provider',
    todo: addQuorumProvider,
    rerun: 'restart',
    find: anyOf(
      logged('pacemaker.service', /Corosync quorum is not configured/),
      allOf(printed('corosync-quorumtool', /CS_ERR_BAD_HANDLE/)),
    ),
  },
];
