/** Whether corosync.conf fits the file and the other nodes. */
import * as z from 'zod/mini';
import {
  clusterNodes,
  differingKeys,
  nodeNamed,
  quorumOptions,
  readCorosyncConf,
  usualConf,
} from '../cluster/corosync-conf.ts';
import { addQuorumDevice, addQuorumProvider, correctHosts, hasOnlyCrmsh } from '../cluster/remedies.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import { qdeviceUnit } from '../config/fields.ts';
import { shortList } from '../lib/words.ts';
import type { Finding } from '../messages/findings.ts';
import type { Commands } from '../ports.ts';
import type { Sight } from './sight.ts';

/** corosync accepts a file without a quorum provider, but pacemaker's controller exits again and again. */
export async function checkQuorumProvider({ services, files }: Sight): Promise<Finding[]> {
  if (!services.includes(corosync) || !services.includes(pacemaker)) return [];
  const conf = await readCorosyncConf(files);
  if (conf === undefined || quorumOptions(conf).provider === 'corosync_votequorum') return [];
  const message =
    'corosync.conf has no quorum provider. corosync starts without one, but pacemaker does not join such a cluster';
  const remedy = `${addQuorumProvider}; with two nodes, also add \`two_node: 1\``;
  return [{ code: 'quorum-provider', severity: 'error', message, remedy }];
}

/**
 * With wait_for_all, a node has no quorum until it has seen all others. `requireQuorum` then lets the first node fail,
 * and `attempts` or `onFailure: stop` ask muster to stop a healthy node.
 */
export async function checkRequireQuorum(sight: Sight): Promise<Finding[]> {
  const { requireQuorum, attempts, onFailure } = sight.config.stack;
  if (!requireQuorum || !(await sight.quorum()).waitForAll) return [];
  const wouldStop = attempts > 1 || onFailure === 'stop';
  const leads = wouldStop
    ? 'muster does not restart it for that, whatever attempts: and onFailure: say'
    : 'its run fails although nothing is wrong';
  const message = `requireQuorum: true conflicts with wait_for_all in corosync.conf, which two_node implies. The first node to boot has no quorum until it has seen all others, and ${leads}`;
  const remedy = 'remove requireQuorum: from the file. The report always says whether the node is quorate';
  return [{ code: 'require-quorum', severity: wouldStop ? 'error' : 'warning', message, remedy }];
}

/** corosync.conf and `services:` must agree on whether there is a quorum device. */
export async function checkQuorumDevice(sight: Sight): Promise<Finding[]> {
  if (!sight.services.includes(corosync)) return [];
  const { hasDevice } = await sight.quorum();
  if (hasDevice === sight.services.includes(qdeviceUnit)) return [];
  const message = hasDevice
    ? 'corosync.conf has a quorum device, but services: lacks corosync-qdevice. Without the vote of the device, this node loses quorum sooner'
    : 'services: has corosync-qdevice, but corosync.conf has no quorum device, so corosync-qdevice exits at once';
  const remedy = hasDevice
    ? 'add corosync-qdevice to services: between corosync and pacemaker, or remove services: from the file, because the default includes it'
    : `remove corosync-qdevice from services:, or ${addQuorumDevice}`;
  return [{ code: 'quorum-device', severity: 'warning', message, remedy }];
}

/** Debian's corosync package installs a corosync.conf with a loopback address, which no other node can reach. */
export async function checkRingLoopback({ services, files }: Sight): Promise<Finding[]> {
  if (!services.includes(corosync)) return [];
  const isLoopback = (address: string) => /^(127\.\d+\.\d+\.\d+|::1|localhost)$/i.test(address);
  const nodes = clusterNodes((await readCorosyncConf(files)) ?? '');
  const addresses = nodes.flatMap(node => node.addresses.filter(isLoopback).map(each => `${each} (${node.name})`));
  if (addresses.length > 0) {
    const message = `corosync.conf has the ring address ${shortList(addresses)}, which no other node can reach. This looks like the sample file of the package`;
    const remedy =
      'set up the cluster: pcs cluster setup NAME NODE NODE; or write the real ring addresses into /etc/corosync/corosync.conf on all nodes';
    return [{ code: 'ring-loopback', severity: 'warning', message, remedy }];
  }
  // A cluster of one node needs no other address.
  if (nodes.length < 2) return [];
  const hosts = ((await files.read('/etc/hosts')) ?? '').toLowerCase();
  const names = nodes.flatMap(node => node.addresses);
  return names.flatMap(name => {
    const address = addressesInHosts(name.toLowerCase(), hosts).find(isLoopback);
    if (address === undefined) return [];
    const message = `/etc/hosts gives the ring name ${name} the address ${address}, which no other node can reach`;
    return [{ code: 'ring-loopback', severity: 'warning', message, remedy: correctHosts }];
  });
}

export function addressesInHosts(name: string, hosts: string): string[] {
  // Most lines of a long file are about other hosts.
  const lines = hosts.split('\n').filter(line => line.includes(name));
  const rows = lines.map(line => line.replace(/#.*/, '').trim().split(/\s+/));
  return rows.flatMap(([address = '', ...names]) => (names.includes(name) ? address : []));
}

/** The keys from `pcs host auth`, which let pcs ask other nodes. Only root can read them. */
const knownHostsPath = '/var/lib/pcsd/known-hosts';
const knownHostsFile = z.object({ known_hosts: z.record(z.string(), z.unknown()) });
/** Each question costs half a second of a processor. */
const atOnce = 8;

type Answer = { readonly peer: string; readonly conf: string } | { readonly problem: string };

/** Compares corosync.conf with that of all nodes that pcs can ask. pcs 0.11 and 0.12 compare nothing themselves. */
export async function checkPeers(sight: Sight, commands: Commands, signal: AbortSignal): Promise<Finding[]> {
  const own = await sight.files.read(usualConf);
  if (own === undefined) return [];
  const left = (await peersOf(own, sight)).entries();
  const answers: Answer[] = [];
  const askOnAndOn = async () => {
    for (const [i, peer] of left) answers[i] = await ask(peer, commands, signal);
  };
  await Promise.all(Array.from({ length: atOnce }, askOnAndOn));
  const told = answers.filter(answer => 'conf' in answer);
  const differing = Map.groupBy(told, ({ conf }) => differingKeys(own, conf).join(', '));
  differing.delete('');
  const found = [...differing].map(([keys, alike]): Finding => {
    const peers = alike.map(({ peer }) => peer);
    const message = `corosync.conf on ${shortList(peers)} differs from the one here (${shortList(keys.split(', '))}). The nodes may not join, or count votes differently`;
    const remedy = `compare: pcs cluster corosync ${peers[0] ?? ''} | diff ${usualConf} -; on a node with the correct file: pcs cluster sync corosync && pcs cluster reload corosync`;
    return { code: 'corosync-conf-differs', severity: 'warning', message, remedy };
  });
  const problems = answers.flatMap(answer => ('problem' in answer ? answer.problem : []));
  if (problems.length === 0) return found;
  const message = `not checked: whether the peers have the same corosync.conf (${shortList(problems, 5, '; ')})`;
  const remedy =
    'start pcsd on these nodes, or let pcs log in to them (pcs host auth NODE), and run again: muster plan';
  return [...found, { code: 'not-visible', severity: 'note', message, remedy }];
}

async function peersOf(own: string, { files }: Sight): Promise<string[]> {
  const text = await files.read(knownHostsPath);
  if (text === undefined || (await hasOnlyCrmsh(files))) return [];
  const known = knownHosts(text);
  const nodes = clusterNodes(own);
  const itself = nodeNamed((await files.read('/proc/sys/kernel/hostname'))?.trim() ?? '', nodes);
  return nodes.filter(node => node !== itself && Object.hasOwn(known, node.name)).map(({ name }) => name);
}

function knownHosts(text: string): Readonly<Record<string, unknown>> {
  try {
    return knownHostsFile.parse(JSON.parse(text)).known_hosts;
  } catch {
    throw new Error(`${knownHostsPath} has an unknown format`);
  }
}

async function ask(peer: string, commands: Commands, signal: AbortSignal): Promise<Answer> {
  // Without the option, pcs waits 60 s for a node that is down.
  const argv = ['pcs', '--request-timeout=2', 'cluster', 'corosync', peer];
  const { exitCode, stdout, stderr, spawnError, timedOut } = await commands.run(argv, { timeout: 10_000, signal });
  if (exitCode === 0) return { peer, conf: stdout };
  if (timedOut) return { problem: `no answer from ${peer}` };
  // Only the first half of the sentence. The second is advice.
  const said = /^Error: (.*?)(, |\n|$)/m.exec(stderr)?.[1];
  return { problem: said ?? `pcs failed for ${peer}: ${spawnError ?? `exit status ${exitCode ?? 'unknown'}`}` };
}
