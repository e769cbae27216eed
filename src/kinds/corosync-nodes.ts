/** Finds this node in corosync.conf, and resolves the ring addresses of the nodes. */
import { nodeNamed, type ClusterNode } from '../cluster/corosync-conf.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { Ports } from '../ports.ts';
import { canonical } from './ip.ts';

export async function nodeByHostname(nodes: readonly ClusterNode[], ports: Ports): Promise<ClusterNode | undefined> {
  const hostname = await ports.files.read('/proc/sys/kernel/hostname').catch(logError);
  return nodeNamed(hostname?.trim() ?? '', nodes);
}

/** Resolves a ring address of corosync.conf. The list is empty if the name does not resolve. */
export async function addressesOf(
  name: string,
  timeoutMs: Milliseconds,
  { network }: Ports,
  signal: AbortSignal,
): Promise<string[]> {
  const literal = canonicalAddress(name);
  if (literal !== undefined) return [literal];
  const answer = await network.resolve({ name, type: undefined, server: undefined }, timeoutMs, signal);
  return 'answers' in answer ? answer.answers.map(canonical) : [];
}
