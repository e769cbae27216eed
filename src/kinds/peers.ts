/**
 * `peers: N|all`: that many other nodes of corosync.conf answer on the network. Polled, and checked again when the file
 * changes. It never asks a daemon that muster starts: every waiting node has those down, and all would wait for each
 * other. A refused connection is an answer too.
 */
import * as z from 'zod/mini';
import { readCib } from '../cluster/cib.ts';
import { clusterNodes, nodeNamed, readCorosyncConf, type ClusterNode } from '../cluster/corosync-conf.ts';
import { getCorosyncConf, installHints } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { noted } from '../lib/schema.ts';
import { messageOf, shortList } from '../lib/words.ts';
import type { Ports } from '../ports.ts';
import type { Kind, Observation } from './condition.ts';
import { readLinks, unseen } from './ip.ts';
import { echo } from './ping.ts';
import { onChange, pollingCondition } from './poll.ts';

export interface PeersSettings {
  readonly peers: number | 'all';
  /** The TCP port that is tried first. It need not be open. */
  readonly port: number;
}

const file = '/etc/corosync/corosync.conf';
const tryTimeout = 15_000;
const nameTimeout = 5000;
const connectTimeout = 2000;
const mostNamed = 8;

const badCount = 'must be `all` or a number of other nodes, such as `1`';
const badPort = 'must be a TCP port from 1 to 65535';

export const peers: Kind<PeersSettings> = {
  key: 'peers',
  metWhen: 'that many other nodes of corosync.conf answer on one of their ring addresses',
  polled: true,
  schema: z.strictObject({
    peers: noted(
      z.union([z.literal('all'), z.int().check(z.gte(1, badCount), z.lte(1000, badCount))], { error: badCount }),
      {
        examples: ['all', 1],
      },
    ),
    port: noted(z._default(z.int({ error: badPort }).check(z.gte(1, badPort), z.lte(65_535, badPort)), 2224), {
      description: 'the TCP port to try before ping; a refused connection counts as an answer',
    }),
  }),
  describe: ({ peers }) => `peers ${peers}`,
  condition: (settings, polling, ports) =>
    pollingCondition(
      {
        look: signal => look(settings, ports, signal),
        tryTimeout,
        polling,
        nudges(again, signal) {
          const fileAgain = onChange(again);
          const readAgain = () => void ports.files.read(file).then(fileAgain, again);
          readAgain();
          ports.files.watch(file, readAgain, signal);
        },
      },
      ports,
    ),
};

async function look({ peers, port }: PeersSettings, ports: Ports, signal: AbortSignal): Promise<Observation> {
  const nodes = await readNodes(ports);
  if ('status' in nodes) return nodes;
  const hostname = await ports.files.read('/proc/sys/kernel/hostname').catch(() => undefined);
  const named = nodeNamed(hostname?.trim() ?? '', nodes);
  const unnamed = nodes.filter(node => node !== named);
  const probes = await Promise.all(unnamed.map(node => probe(node, { port }, ports, signal)));
  // Read after the probes, because an address of this node that appeared meanwhile has answered too.
  const reading = await readLinks(ports, signal);
  if (!('links' in reading)) return unseen(reading);
  const local = reading.links.flatMap(({ addresses }) => addresses.map(address => address.local));
  const isOwn = (address: string) => local.includes(address) || isLoopback(address);
  return judge(
    peers,
    probes.filter(({ addresses }) => !addresses.some(isOwn)),
  );
}

async function readNodes({ files }: Ports): Promise<readonly ClusterNode[] | Observation> {
  try {
    const conf = await readCorosyncConf(files);
    if (conf === undefined) {
      return { status: 'unmet', reason: `${file} does not exist`, hint: getCorosyncConf };
    }
    const nodes = clusterNodes(conf);
    if (nodes.length > 0) return nodes;
    // With multicast, the file of corosync 2 names no nodes, but pacemaker knows them.
    const seen = (await readCib(files).catch(() => undefined))?.nodes ?? [];
    if (seen.length > 0) return seen.map(name => ({ name, names: [name], addresses: [name] }));
    return {
      status: 'unmet',
      reason: `${file} lists no nodes`,
      hint: 'add a `nodelist`, because the nodes in it are the peers',
    };
  } catch (error) {
    const why = messageOf(error);
    return { status: 'unknown', reason: `${file} cannot be read: ${why}` };
  }
}

interface Probe {
  readonly node: ClusterNode;
  /** What its ring addresses resolve to. */
  readonly addresses: readonly string[];
  readonly answers: boolean;
  readonly withoutPing: boolean;
}

/** `limit` is for each step: the name, the connection and the echo. */
export async function probe(
  node: ClusterNode,
  { port, limit }: { readonly port: number; readonly limit?: Milliseconds },
  ports: Ports,
  signal: AbortSignal,
): Promise<Probe> {
  const resolved = await Promise.all(
    node.addresses.map(address => resolve(address, limit ?? nameTimeout, ports, signal)),
  );
  const addresses = [...new Set(resolved.flat())];
  const connections = await Promise.all(
    addresses.map(host => ports.network.connect({ host, port }, limit ?? connectTimeout, signal)),
  );
  if (connections.some(connection => connection.open || connection.why === 'refused'))
    return { node, addresses, answers: true, withoutPing: false };
  // Each ping is a process, so only hosts that do not answer TCP get one.
  const echoes = await Promise.all(addresses.map(host => echo(ports, host, signal, limit)));
  const withoutPing = echoes.some(one => !one.answered && one.why === 'missing');
  return { node, addresses, answers: echoes.some(({ answered }) => answered), withoutPing };
}

async function resolve(
  address: string,
  limit: Milliseconds,
  { network }: Ports,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const literal = canonicalAddress(address);
  if (literal !== undefined) return [literal];
  const answer = await network.resolve({ name: address, type: undefined, server: undefined }, limit, signal);
  return 'answers' in answer ? answer.answers.map(text => canonicalAddress(text) ?? text) : [];
}

function judge(peers: number | 'all', others: readonly Probe[]): Observation {
  const wanted = peers === 'all' ? others.length : peers;
  const there = others.filter(({ answers }) => answers);
  if (others.length === 0 && peers === 'all') return { status: 'met', reason: `${file} has no other node` };
  if (wanted > others.length) {
    const reason = `${file} has ${count(others.length)}, but ${wanted} ${wanted === 1 ? 'is' : 'are'} needed`;
    return { status: 'unmet', reason, hint: 'correct `peers`, or add the nodes to the cluster' };
  }
  const share = `${there.length} of ${count(others.length)} answered`;
  if (there.length >= wanted)
    return {
      status: 'met',
      reason: `${share}: ${shortList(
        there.map(({ node }) => node.name),
        mostNamed,
      )}`,
    };
  const missing = others.filter(({ answers }) => !answers);
  const reason = `${share}, ${wanted} needed; no answer from ${shortList(missing.map(describeMissing), mostNamed)}`;
  return missing.some(({ withoutPing }) => withoutPing)
    ? { status: 'unmet', reason, hint: `muster tried only TCP, because ping is missing; ${installHints.ping}` }
    : { status: 'unmet', reason };
}

function describeMissing({ node, addresses }: Probe): string {
  return `${node.name} (${addresses.length === 0 ? 'name does not resolve' : addresses.join(', ')})`;
}

function count(others: number): string {
  return `${others} other ${others === 1 ? 'node' : 'nodes'}`;
}
