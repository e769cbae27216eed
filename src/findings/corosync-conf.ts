/** Whether corosync.conf fits the file and the other nodes. */
import * as z from 'zod/mini';
import {
  clusterNodes,
  differingKeys,
  nodeNamed,
  quorumOptions,
  readCorosyncConf,
  usualConf,
  type ClusterNode,
} from '../cluster/corosync-conf.ts';
import { addQuorumDevice, addQuorumProvider, correctHosts, hasOnlyCrmsh } from '../cluster/remedies.ts';
import { qdeviceUnit } from '../config/fields.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { shortList } from '../lib/words.ts';
import type { Finding } from '../messages/findings.ts';
import type { Commands } from '../ports.ts';
import type { Sight } from './sight.ts';

const votequorum = 'corosync_votequorum';

/** corosync accepts a file without a quorum provider, but pacemaker's controller exits again and again. */
export async function checkQuorumProvider({ config, files }: Sight): Promise<Finding[]> {
  const units = config.services.map(({ unit }) => unit);
  if (!units.includes('corosync.service') || !units.includes('pacemaker.service')) return [];
  const conf = await readCorosyncConf(files);
  if (conf === undefined || quorumOptions(conf).provider === votequorum) return [];
  return [
    {
      code: 'quorum-provider',
      severity: 'error',
      message:
        'corosync.conf has no quorum provider. corosync starts without one, but pacemaker does not join such a cluster',
      remedy: `${addQuorumProvider}; with two nodes, also add \`two_node: 1\``,
    },
  ];
}

/**
 * With wait_for_all, a node has no quorum until it has seen all others. `requireQuorum` then lets the first node fail, and
 * `attempts` or `onFailure: stop` ask muster to stop a healthy node.
 */
export async function checkRequireQuorum({ config, files }: Sight): Promise<Finding[]> {
  const { requireQuorum, attempts, onFailure } = config.stack;
  if (!requireQuorum) return [];
  const { waitForAll } = quorumOptions((await readCorosyncConf(files)) ?? '');
  if (!waitForAll) return [];
  const wouldStop = attempts > 1 || onFailure === 'stop';
  const leads = wouldStop
    ? 'muster does not restart it for that, whatever attempts: and onFailure: say'
    : 'its run fails although nothing is wrong';
  return [
    {
      code: 'require-quorum',
      severity: wouldStop ? 'error' : 'warning',
      message: `requireQuorum: true conflicts with wait_for_all in corosync.conf, which two_node implies. The first node to boot has no quorum until it has seen all others, and ${leads}`,
      remedy: 'remove requireQuorum: from the file. The report always says whether the node is quorate',
    },
  ];
}

/** corosync.conf and `services:` must agree on whether there is a quorum device. */
export async function checkQuorumDevice({ config, files }: Sight): Promise<Finding[]> {
  const units = config.services.map(({ unit }) => unit);
  if (!units.includes('corosync.service')) return [];
  const { hasDevice } = quorumOptions((await readCorosyncConf(files)) ?? '');
  if (hasDevice === units.includes(qdeviceUnit)) return [];
  return [hasDevice ? nobodyVotes : noDevice];
}

const nobodyVotes: Finding = {
  code: 'quorum-device',
  severity: 'warning',
  message:
    'corosync.conf has a quorum device, but services: lacks corosync-qdevice. Without the vote of the device, this node loses quorum sooner',
  remedy:
    'add corosync-qdevice to services: between corosync and pacemaker, or remove services: from the file, because the default includes it',
};

const noDevice: Finding = {
  code: 'quorum-device',
  severity: 'warning',
  message: 'services: has corosync-qdevice, but corosync.conf has no quorum device, so corosync-qdevice exits at once',
  remedy: `remove corosync-qdevice from services:, or ${addQuorumDevice}`,
};

/** Debian's corosync package installs a corosync.conf with a loopback address, which no other node can reach. */
export async function checkRingLoopback({ config, files }: Sight): Promise<Finding[]> {
  if (!config.services.some(({ unit }) => unit === 'corosync.service')) return [];
  const conf = await readCorosyncConf(files);
  const nodes = clusterNodes(conf ?? '').filter(({ addresses }) => addresses.some(isLoopback));
  if (nodes.length === 0) return byHosts(clusterNodes(conf ?? ''), files);
  const addresses = nodes.flatMap(node =>
    node.addresses.filter(isLoopback).map(address => `${address} (${node.name})`),
  );
  return [
    {
      code: 'ring-loopback',
      severity: 'warning',
      message: `corosync.conf has the ring address ${shortList(addresses)}, which no other node can reach. This looks like the sample file of the package`,
      remedy:
        'set up the cluster: pcs cluster setup NAME NODE NODE; or write the real ring addresses into /etc/corosync/corosync.conf on all nodes',
    },
  ];
}

/** A cluster of one node needs no other address. */
async function byHosts(nodes: readonly ClusterNode[], files: Sight['files']): Promise<Finding[]> {
  if (nodes.length < 2) return [];
  const hosts = ((await files.read('/etc/hosts')) ?? '').toLowerCase().split('\n');
  const lines = hosts.map(line => line.replace(/#.*/, '').trim().split(/\s+/));
  return nodes
    .flatMap(({ addresses }) => addresses)
    .flatMap((name): Finding[] => {
      const [address] =
        lines.find(([first = '', ...names]) => isLoopback(first) && names.includes(name.toLowerCase())) ?? [];
      if (address === undefined) return [];
      const message = `/etc/hosts gives the ring name ${name} the address ${address}, which no other node can reach`;
      return [{ code: 'ring-loopback', severity: 'warning', message, remedy: correctHosts }];
    });
}

function isLoopback(address: string): boolean {
  return /^(127\.\d+\.\d+\.\d+|::1|localhost)$/i.test(address);
}

/** The keys from `pcs host auth`, which let pcs ask other nodes. Only root can read them. */
const knownHostsPath = '/var/lib/pcsd/known-hosts';
/** Without this, pcs waits 60 s for a node that is down. */
const requestTimeout = '--request-timeout=2';
const timeout: Milliseconds = 10_000;
const atOnce = 8;

/** Compares corosync.conf with that of all nodes that pcs can ask. */
export async function checkPeers(sight: Sight, commands: Commands, signal: AbortSignal): Promise<Finding[]> {
  const own = await sight.files.read(usualConf);
  const peers = own === undefined ? [] : await peersOf(own, sight);
  const answers = await askAll(peers, peer => ask(peer, commands, signal));
  const silent = answers.filter(answer => 'problem' in answer);
  const told = answers.filter(answer => 'conf' in answer);
  const keysOf = ({ conf }: Told) => differingKeys(own ?? '', conf).join(', ');
  const differing = Map.groupBy(told, keysOf);
  differing.delete('');
  return [...[...differing].map(([keys, of]) => differs(keys, of)), ...(silent.length > 0 ? [notAsked(silent)] : [])];
}

async function peersOf(own: string, { files }: Sight): Promise<string[]> {
  const text = await files.read(knownHostsPath);
  if (text === undefined || (await hasOnlyCrmsh(files))) return [];
  const known = knownHosts(text);
  const hostname = (await files.read('/proc/sys/kernel/hostname'))?.trim() ?? '';
  const nodes = clusterNodes(own);
  const named = nodeNamed(hostname, nodes);
  const peers = nodes.filter(node => node !== named);
  return peers.map(({ name }) => name).filter(name => Object.hasOwn(known, name));
}

const knownHostsFile = z.object({ known_hosts: z.record(z.string(), z.unknown()) });

function knownHosts(text: string): Readonly<Record<string, unknown>> {
  try {
    return knownHostsFile.parse(JSON.parse(text)).known_hosts;
  } catch {
    throw new Error(`${knownHostsPath} has an unknown format`);
  }
}

interface Told {
  readonly peer: string;
  readonly conf: string;
}

interface Silent {
  readonly problem: string;
}

async function ask(peer: string, commands: Commands, signal: AbortSignal): Promise<Told | Silent> {
  const argv = ['pcs', requestTimeout, 'cluster', 'corosync', peer];
  const { exitCode, stdout, stderr, spawnError, timedOut } = await commands.run(argv, { timeout, signal });
  if (exitCode === 0) return { peer, conf: stdout };
  if (timedOut) return { problem: `no answer from ${peer}` };
  // Only the first half of the sentence. The second is advice.
  const said = /^Error: (.*?)(, |\n|$)/m.exec(stderr)?.[1];
  return { problem: said ?? `pcs failed for ${peer}: ${spawnError ?? `exit status ${exitCode ?? 'unknown'}`}` };
}

async function askAll<Answer>(peers: readonly string[], one: (peer: string) => Promise<Answer>): Promise<Answer[]> {
  const left = peers.entries();
  const answers: Answer[] = [];
  const askOnAndOn = async () => {
    for (const [i, peer] of left) answers[i] = await one(peer);
  };
  await Promise.all(Array.from({ length: atOnce }, askOnAndOn));
  return answers;
}

function differs(keys: string, told: readonly Told[]): Finding {
  const peers = told.map(({ peer }) => peer);
  return {
    code: 'corosync-conf-differs',
    severity: 'warning',
    message: `corosync.conf on ${shortList(peers)} differs from the one here (${shortList(keys.split(', '))}). The nodes may not join, or count votes differently`,
    remedy: `compare: pcs cluster corosync ${peers[0] ?? ''} | diff ${usualConf} -; on a node with the correct file: pcs cluster sync corosync && pcs cluster reload corosync`,
  };
}

function notAsked(silent: readonly Silent[]): Finding {
  return {
    code: 'not-visible',
    severity: 'note',
    message: `not checked: whether the peers have the same corosync.conf (${shortList(
      silent.map(({ problem }) => problem),
      5,
      '; ',
    )})`,
    remedy: 'start pcsd on these nodes, or let pcs log in to them (pcs host auth NODE), and run again: muster plan',
  };
}
