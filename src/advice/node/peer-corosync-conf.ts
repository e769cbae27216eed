/** Checks whether the other nodes have the same corosync.conf as this one. */
import * as z from 'zod/mini';
import {
  defaultCorosyncConfPath,
  diffCorosyncConfKeys,
  matchNodeToHostname,
  parseCorosyncNodes,
} from '../../cluster/corosync-conf.ts';
import { hasOnlyCrmsh } from '../../cluster/remedies.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { CommandRunner } from '../../system/ports.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/** This file holds the keys from `pcs host auth`, which let pcs ask other nodes. Only root can read it. */
const knownHostsPath = '/var/lib/pcsd/known-hosts';
const knownHostsFile = z.object({ known_hosts: z.record(z.string(), z.unknown()) });
/** muster asks only this many peers in parallel, because each call of pcs costs half a second of CPU time. */
const concurrency = 8;

type Answer = { readonly peer: string; readonly conf: string } | { readonly problem: string };

/**
 * Fetches corosync.conf from each peer that pcs is authenticated to, and reports differences from the local file. pcs
 * 0.11 and 0.12 have no such comparison.
 */
export async function compareCorosyncConfWithPeers(
  node: NodeFacts,
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<Finding[]> {
  const own = await node.files.read(defaultCorosyncConfPath);
  if (own === undefined) return [];

  const peers = await listAuthenticatedPeers(own, node);
  const queue = peers.entries();
  const answers: Answer[] = [];
  const worker = async () => {
    for (const [i, peer] of queue) answers[i] = await fetchPeerConf(peer, commands, signal);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));

  const received = answers.filter(answer => 'conf' in answer);
  const differing = Map.groupBy(received, ({ conf }) => diffCorosyncConfKeys(own, conf).join(', '));
  differing.delete('');
  const found = [...differing].map(([keys, alike]): Finding => {
    const names = alike.map(({ peer }) => peer);
    const message = `corosync.conf on ${formatShortList(names)} differs from the one here (${formatShortList(keys.split(', '))}). The nodes may not join, or count votes differently`;
    const remedy = `compare: pcs cluster corosync ${shellQuote(names[0] ?? '')} | diff ${defaultCorosyncConfPath} -; on a node with the correct file: pcs cluster sync corosync && pcs cluster reload corosync`;
    return { code: 'corosync-conf-differs', severity: 'warning', message, remedy };
  });

  const problems = answers.flatMap(answer => ('problem' in answer ? answer.problem : []));
  if (problems.length === 0) return found;
  const message = `not checked: whether the peers have the same corosync.conf (${formatShortList(problems, 5, '; ')})`;
  const silent = peers.filter(peer => !received.some(answer => answer.peer === peer));
  const remedy = `start pcsd on these nodes, or log in to them: pcs host auth ${silent.map(shellQuote).join(' ')}; then: muster plan`;
  return [...found, { code: 'not-visible', severity: 'note', message, remedy }];
}

async function listAuthenticatedPeers(own: string, { files }: NodeFacts): Promise<string[]> {
  const text = await files.read(knownHostsPath);
  if (text === undefined || (await hasOnlyCrmsh(files))) return [];
  const known = parseKnownHosts(text);
  const nodes = parseCorosyncNodes(own);
  const itself = matchNodeToHostname((await files.read('/proc/sys/kernel/hostname'))?.trim() ?? '', nodes);
  return nodes.filter(member => member !== itself && Object.hasOwn(known, member.name)).map(({ name }) => name);
}

function parseKnownHosts(text: string): Readonly<Record<string, unknown>> {
  try {
    return knownHostsFile.parse(JSON.parse(text)).known_hosts;
  } catch (error) {
    logError(error);
    throw new Error(`${knownHostsPath} has an unknown format`);
  }
}

async function fetchPeerConf(peer: string, commands: CommandRunner, signal: AbortSignal): Promise<Answer> {
  // Without --request-timeout, pcs waits 60 s for a node that is down.
  const argv = ['pcs', '--request-timeout=2', 'cluster', 'corosync', peer];
  const { exitCode, stdout, stderr, spawnError, timedOut } = await commands.run(argv, { timeout: 10_000, signal });
  if (exitCode === 0) return { peer, conf: stdout };
  if (timedOut) return { problem: `no answer from ${peer}` };

  // muster cuts pcs's error message at its first comma, because the rest is only advice.
  const error = /^Error: (.*?)(, |\n|$)/m.exec(stderr)?.[1];
  return { problem: error ?? `pcs failed for ${peer}: ${spawnError ?? `exit status ${exitCode ?? 'unknown'}`}` };
}
