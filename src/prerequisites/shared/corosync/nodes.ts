/** Finds this node in corosync.conf, and resolves the ring addresses of the nodes. */
import { matchNodeToHostname, type CorosyncNode } from '../../../cluster/corosync-conf.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import type { Ports } from '../../../system/ports.ts';
import { canonicalizeIpOrKeep } from '../ip-command.ts';

export async function findLocalNodeByHostname(
  nodes: readonly CorosyncNode[],
  ports: Ports,
): Promise<CorosyncNode | undefined> {
  const hostname = await ports.files.read('/proc/sys/kernel/hostname').catch(logError);
  return matchNodeToHostname(hostname?.trim() ?? '', nodes);
}

/** Resolves a ring address of corosync.conf. The list is empty if the name does not resolve. */
export async function resolveHostAddresses(
  name: string,
  timeoutMs: Milliseconds,
  { network }: Ports,
  signal: AbortSignal,
): Promise<string[]> {
  const literal = canonicalizeIpAddress(name);
  if (literal !== undefined) return [literal];
  const answer = await network.resolve({ name, type: undefined, server: undefined }, timeoutMs, signal);
  return 'answers' in answer ? answer.answers.map(canonicalizeIpOrKeep) : [];
}

/** corosync accepts an IPv6 zone, as in `fe80::1%eth0`, but no interface shows its address with one. */
export function dropZone(address: string): string {
  return address.replace(/%.*/, '');
}
