/** `tcp`, `unix`, `ping` and `resolve` ask whether the other side answers. Polled, because none has an event. */
import * as z from 'zod/mini';
import { knownAddresses } from '../cluster/host-names.ts';
import { installHints } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import type { NetworkReasonCode } from '../lib/reason-code.ts';
import { count } from '../lib/text.ts';
import type { NameAnswer, NetworkFailure, Ports } from '../ports.ts';
import { listenerOutlook } from '../reboot/listeners.ts';
import { returns, type Outlook, type RunningNode } from '../reboot/outlook.ts';
import { simplifyPath } from '../systemd/unit-name.ts';
import { broken, met, polledKind, unknown, unmet, type Observation } from './condition.ts';
import {
  absolutePath,
  addressPattern,
  firstOf,
  hostAndPortPattern,
  oneOf,
  optional,
  scopedIPv6,
  textField,
  tryTimeoutField,
  withRules,
} from './fields.ts';
import { canonical, linksNow } from './ip.ts';

const checkNames = 'check /etc/hosts and the name servers in /etc/resolv.conf';
const nameServers = 'check the name servers in /etc/resolv.conf and the route to them: ip route';

/** What to do about a host that does not answer, by the reason. */
const hints: Readonly<Partial<Record<NetworkReasonCode, (host: string) => string>>> = {
  refused: () => 'the host answers, but nothing listens on that port yet',
  silent: host => `${host} is down or unreachable, or a firewall drops the packets`,
  'no-route': host => `${host} does not answer on its network, or a firewall rejects it; see: ip neigh`,
  unreachable: host => `there is no route to ${host} yet; see: ip route`,
  'unknown-name': host => `${checkNames}: getent ahosts ${host}`,
  'name-server-silent': () => nameServers,
  'name-server-failed': () => nameServers,
};

export const noAnswer: NetworkFailure = { reason: 'no answer', reasonCode: 'silent' };

/** Adds a hint, unless the reason says enough. `host` is as in the file. */
export function unanswered(name: string, { reason, reasonCode }: NetworkFailure, host = name): Observation {
  return unmet(`${name}: ${reason}`, reasonCode && hints[reasonCode]?.(host), reasonCode);
}

/** A name or a whole IPv4 address; undefined for anything else. */
function nameOrIPv4(text: string): string | undefined {
  if (text.length > 253) return undefined;
  // Text of digits and dots must be a complete address.
  if (/^[\d.]+$/.test(text)) return canonicalAddress(text);
  return /^[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_.])?$/.test(text) ? text : undefined;
}

function readHostAndPort(text: string): { host: string; port: number } | undefined {
  const [, six, name = '', digits] = /^(?:\[([^\]]+)\]|([^:[\]/@\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = six === undefined ? nameOrIPv4(name) : scopedIPv6(six);
  const port = Number(digits);
  return host !== undefined && port > 0 && port < 65_536 ? { host, port } : undefined;
}

function hostAndPort({ host, port }: { host: string; port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

// `tcp: HOST:PORT`: a TCP connection opens.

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
  afterReboot: ({ tcp }, node) => serverOutlook(tcp, node),
  poll: ({ tcp, tryTimeout = connectTimeout }, { network }) => ({
    tryTimeout,
    async look(signal) {
      const connection = await network.connect(tcp, tryTimeout, signal);
      return connection.open ? met(`${hostAndPort(tcp)} is open`) : unanswered(hostAndPort(tcp), connection, tcp.host);
    },
  }),
});

/** A reboot of this node does not change a server on another machine. */
export async function serverOutlook(
  { host, port }: { host: string; port: number },
  node: RunningNode,
): Promise<Outlook> {
  const hosts = await node.once('hosts', () => node.ports.files.read('/etc/hosts'));
  const own = (await linksNow(node)).flatMap(({ addresses }) => addresses.map(({ local }) => local));
  const isOwn = (address: string) => isLoopback(address) || own.includes(address);
  const isHere = host === 'localhost' || knownAddresses(host, hosts ?? '').some(isOwn);
  return isHere ? listenerOutlook({ port }, node) : returns;
}

// `unix: PATH`: a connection to a unix socket opens.

/** What the kernel has room for, in bytes, less the NUL at the end. */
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
  afterReboot: ({ unix: path }, node) => listenerOutlook({ path }, node),
  poll: ({ unix: path, tryTimeout = connectTimeout }, { network }) => ({
    tryTimeout,
    async look(signal) {
      const connection = await network.connect({ path }, tryTimeout, signal);
      if (connection.open) return met(`${path} is open`);
      const hint = 'the socket exists, but its daemon is down or not ready yet';
      return unmet(`${path}: ${connection.reason}`, connection.reasonCode === 'refused' ? hint : undefined);
    },
  }),
});

// `ping: HOST`: an ICMP answer comes.

/** How long an answer may take. */
const waitSeconds = 2;
/** Includes name resolution. `ping` resolves the name each time, which takes 5 s and more with a dead name server. */
const echoTimeout = 15_000;

/** A name or an address, IPv6 without brackets. */
const pingTarget = textField({
  error: 'must be a host, such as `gateway.example.com` or `10.9.0.1`',
  read: text => (text.includes(':') ? scopedIPv6(text) : nameOrIPv4(text)),
  explain(text, shown) {
    if (/^[a-z]+:\/\//i.test(text)) return 'is a URL: write the host alone, such as `gateway.example.com`';
    if (/^(\[.+\]|[^:]+):\d+$/.test(text))
      return `\`${shown}\` has a port, and ICMP has none: write the host alone, or \`tcp\``;
    if (text.includes('/')) return `\`${shown}\` has a prefix length: write the address alone`;
    return `\`${shown}\` is not a host: write a name or an address, such as \`gateway.example.com\`, \`10.9.0.1\` or \`fd00::1\``;
  },
  pattern: '^[A-Za-z0-9_.:%-]{1,253}$',
  examples: ['gateway.example.com', '10.9.0.1', 'fe80::1%eth1'],
});

export const ping = polledKind({
  key: 'ping',
  metWhen: 'the host answers `ping`',
  schema: z.strictObject({ ping: pingTarget, tryTimeout: tryTimeoutField(echoTimeout) }),
  describe: ({ ping }) => `ping ${ping}`,
  rehearsed: ({ ping, tryTimeout = 1000 * waitSeconds }) => [`${ping} answers`, unanswered(ping, noAnswer), tryTimeout],
  afterReboot: () => returns,
  poll: ({ ping, tryTimeout }, ports) => ({
    tryTimeout: tryTimeout ?? echoTimeout,
    look: signal => echo(ports, ping, signal, tryTimeout),
  }),
});

/** Messages of iputils, the same in 20221126 and 20240905, and of the C library with LANG=C. */
const pingErrors: readonly (readonly [RegExp, string, NetworkReasonCode])[] = [
  [/Name or service not known|No address associated|Name does not resolve/, 'name does not resolve', 'unknown-name'],
  [
    /Temporary failure in name resolution/,
    'name does not resolve: the name server does not answer',
    'name-server-silent',
  ],
  [/Network is unreachable/, 'network unreachable', 'unreachable'],
  [/Cannot assign requested address/, 'no local address to ask from', 'no-local-address'],
];

/**
 * One ICMP echo, by the `ping` of iputils. With `limit`, the answer may take all of it. Broken if `ping` is missing.
 * Rejects only on abort.
 */
export async function echo(
  ports: Ports,
  host: string,
  signal: AbortSignal,
  limit?: Milliseconds,
): Promise<Observation> {
  // Older versions accept whole seconds only.
  const wait = limit === undefined ? waitSeconds : Math.ceil(limit / 1000);
  const argv = ['ping', '-n', '-c', '1', '-W', String(wait), host];
  const result = await ports.commands.run(argv, { timeout: limit ?? echoTimeout, signal, outside: true });
  const { exitCode, spawnError, stdout, stderr } = result;
  if (exitCode === 0) return met(`${host} answers`);
  if (spawnError === 'ENOENT') return broken('ping is not installed', installHints.ping);
  if (spawnError !== undefined) return unknown(`${host}: ping could not be started (${spawnError})`);
  const silent = unanswered(host, noAnswer);
  if (result.timedOut || exitCode === undefined) return silent;
  const said = /^From \S+ icmp_seq=\d+ (.{1,80})$/m.exec(stdout)?.[1];
  if (exitCode === 1) return said === undefined ? silent : unmet(`${host}: no answer (${said.trim()})`);
  const line = stderr.trim().split('\n').at(-1) ?? '';
  if (/not permitted|Permission denied|cap_net_raw/.test(line)) return unknown(`${host}: ping is not permitted here`);
  const own = line.replace(/^ping6?: /, '').slice(0, 120) || `ping ended with ${exitCode}`;
  const [, reason = own, reasonCode] = pingErrors.find(([pattern]) => pattern.test(line)) ?? [];
  return unanswered(host, { reason, reasonCode });
}

// `resolve: NAME`: a name resolves, with `to:` to that address, at the name server `server:`.

const resolveTimeout = 10_000;

const hostName = textField({
  error: 'must be a host name, such as `nas.example.com`',
  read: text => (canonicalAddress(text) === undefined ? nameOrIPv4(text) : undefined),
  explain: (text, shown) =>
    canonicalAddress(text) === undefined
      ? `\`${shown}\` is not a host name: write one such as \`nas.example.com\``
      : `\`${shown}\` is an address, and only names are resolved: for addresses there are \`tcp\` and \`ping\``,
  pattern: '^[A-Za-z0-9_.-]{1,254}$',
  examples: ['nas.example.com'],
});

const badAddress = 'must be an IP address, such as `10.9.0.5`';
const wantedAddress = textField({ error: badAddress, read: canonicalAddress, pattern: addressPattern });

/** The value has its port: `10.0.0.53:53`. */
const nameServer = textField({
  error: 'must be the IP address of a name server, with a port if it is not 53: `10.0.0.53` or `[fd00::53]:5353`',
  read(text) {
    const { host, port } = readHostAndPort(text) ?? { host: text, port: 53 };
    const address = canonicalAddress(host);
    return address && hostAndPort({ host: address, port });
  },
});

const recordType = oneOf(['A', 'AAAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT']);
const typeOf = (address: string) => (address.includes(':') ? 'AAAA' : 'A');

const resolveFields = z.strictObject({
  resolve: hostName,
  to: optional(wantedAddress, 'the expected address', { examples: ['10.9.0.5'] }),
  server: optional(
    nameServer,
    'the address of the name server to ask; without it, the resolver of the system, which corosync uses too',
    { examples: ['10.0.0.53', '[fd00::53]:5353'] },
  ),
  type: optional(recordType, 'the record type; without it `A` or `AAAA`'),
  tryTimeout: tryTimeoutField(resolveTimeout),
});

const otherType =
  'can only be an IPv4 address for `type: A` and an IPv6 address for `type: AAAA`, and none for other types';

export const resolve = polledKind({
  key: 'resolve',
  metWhen: 'the name resolves; with `to:`, that address is among the answers',
  schema: withRules(resolveFields, ({ to, type }, refuse) => {
    if (to !== undefined && type !== undefined && type !== typeOf(to)) refuse('to', otherType);
  }),
  describe: ({ resolve, to, server, type }) =>
    `resolve ${resolve}${type ? ` ${type}` : ''}${to === undefined ? '' : ` to ${to}`}${asked(server)}`,
  rehearsed: settings => [
    `${settings.resolve} resolves`,
    unmet(`${settings.resolve}${asked(settings.server)}: the name server does not answer`, nameServers),
    settings.tryTimeout ?? resolveTimeout,
  ],
  afterReboot: () => returns,
  poll(settings, { network }) {
    const { resolve: name, to, server, tryTimeout = resolveTimeout } = settings;
    // muster asks only for the wanted family, because some name servers never answer for the other one.
    const type = settings.type ?? (server !== undefined && to !== undefined ? typeOf(to) : undefined);
    const query = { name, type, server } as const;
    return { tryTimeout, look: async signal => judgeName(settings, await network.resolve(query, tryTimeout, signal)) };
  },
});

function asked(server: string | undefined): string {
  return server === undefined ? '' : ` (server ${server.replace(/:53$/, '').replace(/^\[(.*)\]$/, '$1')})`;
}

function judgeName(
  { resolve, to, server, type = 'A' }: z.infer<typeof resolveFields>,
  answer: NameAnswer,
): Observation {
  const name = `${resolve}${asked(server)}`;
  if ('reason' in answer)
    return server === undefined
      ? unanswered(name, answer)
      : unmet(`${name}: ${answer.reason}`, undefined, answer.reasonCode);
  if (type !== 'A' && type !== 'AAAA') return met(`${name} has ${count(answer.answers.length, `${type} record`)}`);
  // Name servers change the order of their answers.
  const addresses = answer.answers.map(canonical).toSorted();
  const shown = firstOf(addresses, 4);
  if (to === undefined || addresses.includes(to)) return met(`${name} resolves to ${to ?? shown}`);
  return unmet(`${name} resolves to ${shown}, not to ${to}`, server ? 'check the zone on that server' : checkNames);
}
