/** Resolves a host name to its addresses. */
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalizeIpAddress } from '../lib/ip-address.ts';
import type { NetworkPort } from '../system/ports.ts';

/** Returns the addresses that `hostsFileText`, the text of /etc/hosts, lists for a name. Letter case does not matter. */
export function findAddressesInHostsFile(name: string, hostsFileText: string): string[] {
  const wanted = name.toLowerCase();
  // For speed with a long /etc/hosts, only the lines that contain the name are split into fields.
  const lines = hostsFileText
    .toLowerCase()
    .split('\n')
    .filter(line => line.includes(wanted));
  const rows = lines.map(line => line.replace(/#.*/, '').trim().split(/\s+/));
  return rows.flatMap(([address = '', ...names]) => (names.includes(wanted) ? address : []));
}

/** Returns `host` itself if it is an address, or else its addresses in /etc/hosts, in canonical form. */
export function resolveHostWithoutDns(host: string, hostsFileText: string): string[] {
  // Drop the interface suffix of an IPv6 address, such as the `%2` in `fe80::1%2`, because interface numbers may change
  // with the next boot.
  const literal = canonicalizeIpAddress(host.replace(/%.*/, ''));
  if (literal !== undefined) return [literal];
  return findAddressesInHostsFile(host, hostsFileText).flatMap(address => canonicalizeIpAddress(address) ?? []);
}

const resolveTimeout: Milliseconds = 5000;

/**
 * Works like `resolveHostWithoutDns`, but asks the name server for other names. A name that does not resolve has no addresses.
 */
export async function resolveHostWithDnsFallback(
  host: string,
  hostsFileText: string,
  network: Pick<NetworkPort, 'resolve'>,
  signal: AbortSignal,
): Promise<string[]> {
  const known = resolveHostWithoutDns(host, hostsFileText);
  if (known.length > 0) return known;
  const answer = await network.resolve({ name: host, type: undefined, server: undefined }, resolveTimeout, signal);
  return 'answers' in answer ? answer.answers.flatMap(address => canonicalizeIpAddress(address) ?? []) : [];
}
