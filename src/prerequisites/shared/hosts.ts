/** Parses host names and ports, and explains why a host does not answer. The kinds that ask a server share this. */
import { canonicalizeIpAddress } from '../../lib/ip-address.ts';
import type { NetworkReasonCode } from '../../lib/reason-code.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { NetworkFailure } from '../../system/ports.ts';
import { unmet, type Observation } from '../condition.ts';
import { parseScopedIPv6 } from './fields.ts';

export const defaultConnectTimeoutMs = 5000;

export const nameResolutionHint = 'check /etc/hosts and the name servers in /etc/resolv.conf';
export const nameServerHint = 'check the name servers in /etc/resolv.conf and the route to them: ip route';

/** Maps the reason why a host does not answer to its remedy. */
const hints: Readonly<Partial<Record<NetworkReasonCode, (host: string) => string>>> = {
  refused: () => 'the host answers, but nothing listens on that port yet',
  silent: host => `${host} is down or unreachable, or a firewall drops the packets`,
  'no-route': host => `${host} does not answer on its network, or a firewall rejects it; see: ip neigh`,
  unreachable: host => `there is no route to ${host} yet; see: ip route`,
  'unknown-name': host => `${nameResolutionHint}: getent ahosts ${shellQuote(host)}`,
  'name-server-silent': () => nameServerHint,
  'name-server-failed': () => nameServerHint,
};

export const noAnswerFailure: NetworkFailure = { reason: 'no answer', reasonCode: 'silent' };

/**
 * Builds the unmet result for a host that does not answer, with a remedy if one is known for the cause. `host` is
 * spelled as in muster.yaml.
 */
export function networkFailureToObservation(
  name: string,
  { reason, reasonCode }: NetworkFailure,
  host = name,
): Observation {
  return unmet(`${name}: ${reason}`, reasonCode && hints[reasonCode]?.(host), reasonCode);
}

/** Returns a host name or a complete IPv4 address, and undefined for any other text. */
export function parseHostnameOrIPv4(text: string): string | undefined {
  if (text.length > 253) return undefined;
  // A host of only digits and dots must be a complete IPv4 address, so `10.9.1` does not pass as a name.
  if (/^[\d.]+$/.test(text)) return canonicalizeIpAddress(text);
  return /^[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_.])?$/.test(text) ? text : undefined;
}

export function parseHostAndPort(text: string): { host: string; port: number } | undefined {
  const [, ipv6, name = '', digits] = /^(?:\[([^\]]+)\]|([^:[\]/@\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = ipv6 === undefined ? parseHostnameOrIPv4(name) : parseScopedIPv6(ipv6);
  const port = Number(digits);
  return host !== undefined && port > 0 && port < 65_536 ? { host, port } : undefined;
}

export function formatHostAndPort({ host, port }: { host: string; port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
