/** `ping: HOST` is met when the host answers an ICMP echo. muster polls it. */
import * as z from 'zod/mini';
import { packageInstallHints } from '../../../cluster/remedies.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { NetworkReasonCode } from '../../../lib/reason-code.ts';
import type { Ports } from '../../../system/ports.ts';
import { broken, met, unknown, unmet, type Observation } from '../../condition.ts';
import { defineTextField, defineTryTimeoutField, parseScopedIPv6 } from '../../shared/fields.ts';
import { networkFailureToObservation, noAnswerFailure, parseHostnameOrIPv4 } from '../../shared/hosts.ts';
import { definePolledKind } from '../../shared/polling.ts';

/** `ping` waits this long for an answer. */
const waitSeconds = 2;
/**
 * The default time limit for one run of `ping`. It is long because `ping` first resolves the host name, which takes 5 s
 * or more with a dead name server.
 */
const echoTimeout = 15_000;

/**
 * The schema of the host in `ping: HOST`. It accepts a host name or an IP address, with IPv6 written without brackets.
 */
const pingTarget = defineTextField({
  error: 'must be a host, such as `gateway.example.com` or `10.9.0.1`',
  read: text => (text.includes(':') ? parseScopedIPv6(text) : parseHostnameOrIPv4(text)),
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

export const pingKind = definePolledKind({
  key: 'ping',
  metWhen: 'the host answers `ping`',
  schema: z.strictObject({ ping: pingTarget, tryTimeout: defineTryTimeoutField(echoTimeout) }),
  describe: ({ ping }) => `ping ${ping}`,
  simulateResults: ({ ping, tryTimeout = 1000 * waitSeconds }) => [
    `${ping} answers`,
    networkFailureToObservation(ping, noAnswerFailure),
    tryTimeout,
  ],
  poll: ({ ping, tryTimeout }, ports) => ({
    tryTimeout: tryTimeout ?? echoTimeout,
    check: signal => pingHost(ports, ping, signal, tryTimeout),
  }),
});

/**
 * Maps the error messages of `ping` to the reason and code that muster reports. The patterns match iputils 20221126 and
 * 20240905 with LANG=C.
 */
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
 * Sends one ICMP echo with the `ping` of iputils, and waits up to `timeoutMs` for the reply, or 2 s without it. The
 * result is `broken` if `ping` is not installed. Rejects only on abort.
 */
export async function pingHost(
  ports: Ports,
  host: string,
  signal: AbortSignal,
  timeoutMs?: Milliseconds,
): Promise<Observation> {
  // Older versions of `ping` accept whole seconds only.
  const wait = timeoutMs === undefined ? waitSeconds : Math.ceil(timeoutMs / 1000);
  const argv = ['ping', '-n', '-c', '1', '-W', String(wait), host];
  const result = await ports.commands.run(argv, { timeout: timeoutMs ?? echoTimeout, signal, outside: true });
  const { exitCode, spawnError, stdout, stderr } = result;
  if (exitCode === 0) return met(`${host} answers`);
  if (spawnError === 'ENOENT') return broken('ping is not installed', packageInstallHints.ping);
  if (spawnError !== undefined) return unknown(`${host}: ping could not be started (${spawnError})`);

  const silent = networkFailureToObservation(host, noAnswerFailure);
  if (result.timedOut || exitCode === undefined) return silent;

  const icmpError = /^From \S+ icmp_seq=\d+ (.{1,80})$/m.exec(stdout)?.[1];
  if (exitCode === 1) return icmpError === undefined ? silent : unmet(`${host}: no answer (${icmpError.trim()})`);
  return judgePingError(host, exitCode, stderr);
}

/** Explains a `ping` that ended with an error of its own, and not merely without an answer. */
function judgePingError(host: string, exitCode: number, stderr: string): Observation {
  const line = stderr.trim().split('\n').at(-1) ?? '';
  if (/not permitted|Permission denied|cap_net_raw/.test(line)) return unknown(`${host}: ping is not permitted here`);

  const known = pingErrors.find(([pattern]) => pattern.test(line));
  if (known) return networkFailureToObservation(host, { reason: known[1], reasonCode: known[2] });

  const reason = line.replace(/^ping6?: /, '').slice(0, 120) || `ping ended with ${exitCode}`;
  return networkFailureToObservation(host, { reason, reasonCode: undefined });
}
