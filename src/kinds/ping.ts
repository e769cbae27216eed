/** `ping: HOST`: an ICMP answer comes. Polled. */
import * as z from 'zod/mini';
import { installHints } from '../cluster/remedies.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { noted } from '../lib/schema.ts';
import type { NetworkWhy } from '../lib/why.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { networkHint, withHint, type Kind, type Observation } from './condition.ts';
import { nameOrIPv4, scopedIPv6, tryTimeoutField } from './fields.ts';
import { pollingCondition } from './poll.ts';

// One ICMP echo, by the `ping` of iputils.

type Echo =
  | { readonly answered: true }
  /** `cannot`: the question could not be sent. `missing`: `ping` is not installed. */
  | { readonly answered: false; readonly reason: string; readonly why?: 'cannot' | 'missing' | NetworkWhy | undefined };

/** How long an answer may take. */
const waitSeconds = 2;
/** Includes name resolution. `ping` resolves the name each time, which takes 5 s and more with a dead name server. */
const echoTimeout = 15_000;

/** With `limit`, the answer may take all of it. Rejects only on abort. */
export async function echo(
  ports: Pick<Ports, 'commands'>,
  host: string,
  signal: AbortSignal,
  limit?: Milliseconds,
): Promise<Echo> {
  // Older versions accept whole seconds only.
  const wait = limit === undefined ? waitSeconds : Math.ceil(limit / 1000);
  const argv = ['ping', '-n', '-c', '1', '-W', String(wait), host];
  const result = await ports.commands.run(argv, { timeout: limit ?? echoTimeout, signal, outside: true });
  if (result.exitCode === 0) return { answered: true };
  if (result.spawnError === 'ENOENT') return { answered: false, reason: 'ping is not installed', why: 'missing' };
  if (result.spawnError !== undefined)
    return { answered: false, reason: `ping could not be started (${result.spawnError})`, why: 'cannot' };
  if (result.timedOut || result.exitCode === undefined) return silent;
  return failure(result);
}

const silent: Echo = { answered: false, reason: 'no answer', why: 'silent' };

/** Messages of iputils, the same in 20221126 and 20240905, and of the C library with LANG=C. */
const words: readonly (readonly [RegExp, string, NetworkWhy])[] = [
  [/Name or service not known|No address associated|Name does not resolve/, 'name does not resolve', 'unknown-name'],
  [
    /Temporary failure in name resolution/,
    'name does not resolve: the name server does not answer',
    'name-server-silent',
  ],
  [/Network is unreachable/, 'network unreachable', 'unreachable'],
  [/Cannot assign requested address/, 'no local address to ask from', 'no-local-address'],
];

function failure({ exitCode, stdout, stderr }: CommandResult): Echo {
  const said = /^From \S+ icmp_seq=\d+ (.{1,80})$/m.exec(stdout)?.[1];
  if (exitCode === 1) return said === undefined ? silent : { answered: false, reason: `no answer (${said.trim()})` };
  const line = stderr.trim().split('\n').at(-1) ?? '';
  if (/not permitted|Permission denied|cap_net_raw/.test(line))
    return { answered: false, reason: 'ping is not permitted here', why: 'cannot' };
  const [, known, why] = words.find(([pattern]) => pattern.test(line)) ?? [];
  const own = line.replace(/^ping6?: /, '').slice(0, 120);
  return { answered: false, reason: known ?? (own || `ping ended with ${exitCode ?? 'nothing said'}`), why };
}

export interface PingSettings {
  /** A name or an address, IPv6 without brackets. */
  readonly ping: string;
  readonly tryTimeout?: Milliseconds | undefined;
}

const host = z.pipe(
  noted(
    z
      .string({ error: 'must be a host, such as `gateway.example.com` or `10.9.0.1`' })
      .check(z.refine(text => hostOf(text) !== undefined, { error: issue => badHost(String(issue.input)) })),
    { pattern: '^[A-Za-z0-9_.:%-]{1,253}$', examples: ['gateway.example.com', '10.9.0.1', 'fe80::1%eth1'] },
  ),
  z.transform(text => hostOf(text) ?? text),
);

export const ping: Kind<PingSettings> = {
  key: 'ping',
  metWhen: 'the host answers `ping`',
  polled: true,
  schema: z.strictObject({ ping: host, tryTimeout: tryTimeoutField(echoTimeout) }),
  describe: ({ ping }) => `ping ${ping}`,
  condition: ({ ping, tryTimeout }, polling, ports) => {
    const look = async (signal: AbortSignal) => judge(ping, await echo(ports, ping, signal, tryTimeout));
    return pollingCondition({ look, tryTimeout: tryTimeout ?? echoTimeout, polling }, ports);
  },
};

function hostOf(text: string): string | undefined {
  return text.includes(':') ? scopedIPv6(text) : nameOrIPv4(text);
}

function badHost(text: string): string {
  const shown = text.slice(0, 60);
  if (/^[a-z]+:\/\//i.test(text)) return 'is a URL: write the host alone, such as `gateway.example.com`';
  if (/^(\[.+\]|[^:]+):\d+$/.test(text))
    return `\`${shown}\` has a port, and ICMP has none: write the host alone, or \`tcp\``;
  if (text.includes('/')) return `\`${shown}\` has a prefix length: write the address alone`;
  return `\`${shown}\` is not a host: write a name or an address, such as \`gateway.example.com\`, \`10.9.0.1\` or \`fd00::1\``;
}

function judge(host: string, answer: Echo): Observation {
  if (answer.answered) return { status: 'met', reason: `${host} answers` };
  const { reason, why } = answer;
  if (why === 'missing') {
    return { status: 'broken', reason: 'ping is not installed', hint: installHints.ping };
  }
  if (why === 'cannot') return { status: 'unknown', reason: `${host}: ${reason}` };
  return { status: 'unmet', reason: `${host}: ${reason}`, why, ...withHint(networkHint(why, host)) };
}
