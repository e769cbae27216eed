/** The kinds that open a connection. */
import * as z from 'zod/mini';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import { noted } from '../lib/schema.ts';
import type { Connection } from '../ports.ts';
import { simplifyPath } from '../systemd/unit-name.ts';
import { networkHint, withHint, type Kind, type Observation } from './condition.ts';
import {
  absolutePathPattern,
  hostAndPort,
  hostAndPortPattern,
  nameOrIPv4,
  scopedIPv6,
  tryTimeoutField,
} from './fields.ts';
import { pollingCondition } from './poll.ts';

// `tcp: HOST:PORT`: a TCP connection opens. Polled.

export interface TcpSettings {
  readonly tcp: { readonly host: string; readonly port: number };
  readonly tryTimeout?: Milliseconds | undefined;
}

const normally = 5000;

const target = z.pipe(
  noted(
    z
      .string({ error: 'must be a host and a port, such as `nas.example.com:2049` or `[fd00::1]:3260`' })
      .check(z.refine(text => parse(text) !== undefined, { error: issue => badTarget(String(issue.input)) })),
    { pattern: hostAndPortPattern, examples: ['nas.example.com:2049', '10.9.0.1:3260', '[fd00::1]:3260'] },
  ),
  z.transform(text => parse(text) ?? { host: text, port: 0 }),
);

export const tcp: Kind<TcpSettings> = {
  key: 'tcp',
  metWhen: 'a TCP connection to the host and port opens',
  polled: true,
  schema: z.strictObject({ tcp: target, tryTimeout: tryTimeoutField(normally) }),
  describe: ({ tcp }) => `tcp ${hostAndPort(tcp.host, tcp.port)}`,
  condition: ({ tcp, tryTimeout = normally }, polling, ports) => {
    const look = async (signal: AbortSignal) => judgePort(tcp, await ports.network.connect(tcp, tryTimeout, signal));
    return pollingCondition({ look, tryTimeout, polling }, ports);
  },
};

function parse(text: string): TcpSettings['tcp'] | undefined {
  const match = /^(?:\[(?<six>[^\]]+)\]|(?<host>[^:[\]/@\s]+)):(?<port>\d{1,5})$/.exec(text);
  const port = Number(match?.groups?.['port'] ?? 0);
  const host = hostOf(match?.groups?.['six'], match?.groups?.['host']);
  return host !== undefined && port > 0 && port < 65_536 ? { host, port } : undefined;
}

function hostOf(six: string | undefined, host: string | undefined): string | undefined {
  return six === undefined ? host && nameOrIPv4(host) : scopedIPv6(six);
}

function badTarget(text: string): string {
  const shown = text.slice(0, 60);
  if (/^[a-z]+:\/\//i.test(text))
    return `\`${shown}\` is a URL: write the host and the port alone, such as \`nas.example.com:2049\``;
  if (canonicalAddress(text)?.includes(':'))
    return `\`${shown}\`: write an IPv6 address in brackets and then the port, such as \`[fd00::1]:3260\``;
  if (/^[^:\s]+\s+\d+$/.test(text))
    return `\`${shown}\`: a colon stands between host and port: \`${shown.replace(/\s+/, ':')}\``;
  if (/^[^:\s]+:[a-z]/i.test(text))
    return `\`${shown}\`: the port must be a number, such as \`${shown.replace(/:.*/, '')}:2049\``;
  if (/^[^:\s]+$/.test(text)) return `\`${shown}\` has no port: write it after a colon, such as \`${shown}:3260\``;
  return `\`${shown}\` is not a host and a port (1 to 65535): write them such as \`nas.example.com:2049\` or \`[fd00::1]:3260\``;
}

function judgePort({ host, port }: TcpSettings['tcp'], connection: Connection): Observation {
  const name = hostAndPort(host, port);
  if (connection.open) return { status: 'met', reason: `${name} is open` };
  const { reason, why } = connection;
  return { status: 'unmet', reason: `${name}: ${reason}`, why, ...withHint(networkHint(why, host)) };
}

// `unix: PATH`: a connection to a unix socket opens. Polled.

export interface UnixSettings {
  readonly unix: string;
  readonly tryTimeout?: Milliseconds | undefined;
}

/** What the kernel has room for, in bytes, less the NUL at the end. */
const longestPath = 107;

const socketPath = z.pipe(
  noted(
    z
      .string({ error: 'must be the path of a socket, such as `/run/postgresql/.s.PGSQL.5432`' })
      .check(z.refine(text => problemOf(text) === undefined, { error: issue => problemOf(String(issue.input)) ?? '' })),
    { pattern: absolutePathPattern, examples: ['/run/postgresql/.s.PGSQL.5432'] },
  ),
  z.transform(text => simplifyPath(text) ?? text),
);

export const unix: Kind<UnixSettings> = {
  key: 'unix',
  metWhen: 'a connection to the unix socket opens',
  polled: true,
  schema: z.strictObject({ unix: socketPath, tryTimeout: tryTimeoutField(normally) }),
  describe: ({ unix }) => `unix ${unix}`,
  condition: ({ unix, tryTimeout = normally }, polling, ports) => {
    const look = async (signal: AbortSignal) =>
      judgeSocket(unix, await ports.network.connect({ path: unix }, tryTimeout, signal));
    return pollingCondition({ look, tryTimeout, polling }, ports);
  },
};

function problemOf(text: string): string | undefined {
  const shown = text.slice(0, 60);
  if (text.startsWith('@')) return `\`${shown}\` is an abstract socket: only sockets with a path can be asked`;
  const path = simplifyPath(text);
  if (path === undefined)
    return `\`${shown}\` must be a path from the root without \`..\`, such as \`/run/postgresql/.s.PGSQL.5432\``;
  if (new TextEncoder().encode(path).length > longestPath)
    return `\`${shown}…\` is longer than the path of a socket can be (${longestPath} bytes)`;
  return undefined;
}

function judgeSocket(path: string, connection: Connection): Observation {
  if (connection.open) return { status: 'met', reason: `${path} is open` };
  const reason = `${path}: ${connection.reason}`;
  return connection.why === 'refused'
    ? {
        status: 'unmet',
        reason,
        hint: 'the socket exists, but its daemon is down or not ready yet',
      }
    : { status: 'unmet', reason };
}
