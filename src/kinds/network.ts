/**
 * Implements the prerequisites `tcp` and `unix`, which are met when a connection to a port or socket opens. muster
 * polls them, because no event reports that. Other network prerequisites, such as `ping`, use this file's hints and
 * helpers too.
 */
import * as z from 'zod/mini';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { NetworkReasonCode } from '../lib/reason-code.ts';
import { shellQuote } from '../lib/shell.ts';
import type { NetworkFailure } from '../ports.ts';
import { simplifyPath } from '../systemd/unit-name.ts';
import { met, polledKind, unknown, unmet, type Observation } from './condition.ts';
import { absolutePath, hostAndPortPattern, scopedIPv6, textField, tryTimeoutField } from './fields.ts';
import { hangingPathHint } from './path.ts';

export const checkNames = 'check /etc/hosts and the name servers in /etc/resolv.conf';
export const nameServers = 'check the name servers in /etc/resolv.conf and the route to them: ip route';

/** Maps the reason why a host does not answer to its remedy. */
const hints: Readonly<Partial<Record<NetworkReasonCode, (host: string) => string>>> = {
  refused: () => 'the host answers, but nothing listens on that port yet',
  silent: host => `${host} is down or unreachable, or a firewall drops the packets`,
  'no-route': host => `${host} does not answer on its network, or a firewall rejects it; see: ip neigh`,
  unreachable: host => `there is no route to ${host} yet; see: ip route`,
  'unknown-name': host => `${checkNames}: getent ahosts ${shellQuote(host)}`,
  'name-server-silent': () => nameServers,
  'name-server-failed': () => nameServers,
};

export const noAnswer: NetworkFailure = { reason: 'no answer', reasonCode: 'silent' };

/**
 * Builds the unmet result for a host that does not answer, with a remedy if one is known for the cause. `host` is
 * spelled as in muster.yaml.
 */
export function unanswered(name: string, { reason, reasonCode }: NetworkFailure, host = name): Observation {
  return unmet(`${name}: ${reason}`, reasonCode && hints[reasonCode]?.(host), reasonCode);
}

/** Returns a host name or a complete IPv4 address, and undefined for any other text. */
export function nameOrIPv4(text: string): string | undefined {
  if (text.length > 253) return undefined;
  // A host of only digits and dots must be a complete IPv4 address, so `10.9.1` does not pass as a name.
  if (/^[\d.]+$/.test(text)) return canonicalAddress(text);
  return /^[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_.])?$/.test(text) ? text : undefined;
}

export function readHostAndPort(text: string): { host: string; port: number } | undefined {
  const [, six, name = '', digits] = /^(?:\[([^\]]+)\]|([^:[\]/@\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = six === undefined ? nameOrIPv4(name) : scopedIPv6(six);
  const port = Number(digits);
  return host !== undefined && port > 0 && port < 65_536 ? { host, port } : undefined;
}

export function hostAndPort({ host, port }: { host: string; port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

// `tcp: HOST:PORT` is met when a TCP connection opens.

const connectTimeout = 5000;

const tcpTarget = textField({
  error: 'must be a host and a port, such as `nas.example.com:2049` or `"[fd00::1]:3260"`',
  read: readHostAndPort,
  explain(text, shown) {
    if (/^[a-z]+:\/\//i.test(text))
      return `\`${shown}\` is a URL: write the host and the port alone, such as \`nas.example.com:2049\``;
    if (canonicalAddress(text)?.includes(':'))
      return `\`${shown}\`: write an IPv6 address in brackets and then the port, all in quotes, such as \`"[fd00::1]:3260"\``;
    if (/^[^:\s]+\s+\d+$/.test(text))
      return `\`${shown}\`: a colon stands between host and port: \`${shown.replace(/\s+/, ':')}\``;
    if (/^[^:\s]+:[a-z]/i.test(text))
      return `\`${shown}\`: the port must be a number, such as \`${shown.replace(/:.*/, '')}:2049\``;
    if (/^[^:\s]+$/.test(text)) return `\`${shown}\` has no port: write it after a colon, such as \`${shown}:3260\``;
    return `\`${shown}\` is not a host and a port (1 to 65535): write them such as \`nas.example.com:2049\` or \`[fd00::1]:3260\``;
  },
  pattern: hostAndPortPattern,
  examples: ['nas.example.com:2049', '10.9.0.1:3260', '[fd00::1]:3260'],
});

export const tcp = polledKind({
  key: 'tcp',
  metWhen: 'a TCP connection to the host and port opens',
  schema: z.strictObject({ tcp: tcpTarget, tryTimeout: tryTimeoutField(connectTimeout) }),
  describe: ({ tcp }) => `tcp ${hostAndPort(tcp)}`,
  rehearsed: ({ tcp, tryTimeout = connectTimeout }) => [
    `${hostAndPort(tcp)} is open`,
    unanswered(hostAndPort(tcp), noAnswer, tcp.host),
    tryTimeout,
  ],
  poll: ({ tcp, tryTimeout = connectTimeout }, { network }) => ({
    tryTimeout,
    async look(signal) {
      const connection = await network.connect(tcp, tryTimeout, signal);
      return connection.open ? met(`${hostAndPort(tcp)} is open`) : unanswered(hostAndPort(tcp), connection, tcp.host);
    },
  }),
});

// `unix: PATH` is met when a connection to a unix socket opens.

/** The kernel has room for this many bytes of a socket path, without the NUL at the end. */
const longestPath = 107;
const isTooLong = (text: string) => new TextEncoder().encode(simplifyPath(text)).length > longestPath;

const socketPath = absolutePath('/run/postgresql/.s.PGSQL.5432', {
  error: 'must be the path of a socket, such as `/run/postgresql/.s.PGSQL.5432`',
  read: text => (isTooLong(text) ? undefined : simplifyPath(text)),
  explain(text, shown) {
    if (text.startsWith('@')) return `\`${shown}\` is an abstract socket: only sockets with a path can be asked`;
    if (isTooLong(text)) return `\`${shown}…\` is longer than the path of a socket can be (${longestPath} bytes)`;
    return undefined;
  },
});

export const unix = polledKind({
  key: 'unix',
  metWhen: 'a connection to the unix socket opens',
  schema: z.strictObject({ unix: socketPath, tryTimeout: tryTimeoutField(connectTimeout) }),
  describe: ({ unix }) => `unix ${unix}`,
  rehearsed: ({ unix }) => [`${unix} is open`, unmet(`${unix}: connection refused`)],
  poll: ({ unix: path, tryTimeout = connectTimeout }, { network }) => ({
    tryTimeout,
    async look(signal) {
      const connection = await network.connect({ path }, tryTimeout, signal);
      if (connection.open) return met(`${path} is open`);
      if (connection.reasonCode === 'silent') return unknown(`${path}: ${connection.reason}`, hangingPathHint);
      const hint = 'the socket exists, but its daemon is down or not ready yet';
      return unmet(`${path}: ${connection.reason}`, connection.reasonCode === 'refused' ? hint : undefined);
    },
  }),
});
