/** `tcp: HOST:PORT` is met when a TCP connection opens. muster polls it. */
import * as z from 'zod/mini';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { met } from '../../condition.ts';
import { defineTextField, defineTryTimeoutField, hostAndPortPattern } from '../../shared/fields.ts';
import {
  defaultConnectTimeoutMs,
  formatHostAndPort,
  networkFailureToObservation,
  noAnswerFailure,
  parseHostAndPort,
} from '../../shared/hosts.ts';
import { definePolledKind } from '../../shared/polling.ts';

const tcpTarget = defineTextField({
  error: 'must be a host and a port, such as `nas.example.com:2049` or `"[fd00::1]:3260"`',
  read: parseHostAndPort,
  explain(text, shown) {
    if (/^[a-z]+:\/\//i.test(text))
      return `\`${shown}\` is a URL: write the host and the port alone, such as \`nas.example.com:2049\``;
    if (canonicalizeIpAddress(text)?.includes(':'))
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

export const tcpKind = definePolledKind({
  key: 'tcp',
  metWhen: 'a TCP connection to the host and port opens',
  schema: z.strictObject({ tcp: tcpTarget, tryTimeout: defineTryTimeoutField(defaultConnectTimeoutMs) }),
  describe: ({ tcp }) => `tcp ${formatHostAndPort(tcp)}`,
  simulateResults: ({ tcp, tryTimeout = defaultConnectTimeoutMs }) => [
    `${formatHostAndPort(tcp)} is open`,
    networkFailureToObservation(formatHostAndPort(tcp), noAnswerFailure, tcp.host),
    tryTimeout,
  ],
  poll: ({ tcp, tryTimeout = defaultConnectTimeoutMs }, { network }) => ({
    tryTimeout,
    async check(signal) {
      const connection = await network.connect(tcp, tryTimeout, signal);
      return connection.open
        ? met(`${formatHostAndPort(tcp)} is open`)
        : networkFailureToObservation(formatHostAndPort(tcp), connection, tcp.host);
    },
  }),
});
