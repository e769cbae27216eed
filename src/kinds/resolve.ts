/** `resolve: NAME` is met when a name resolves, with `to:` to that address. `server:` names the name server to ask. */
import * as z from 'zod/mini';
import { canonicalAddress } from '../lib/ip-address.ts';
import { count } from '../lib/text.ts';
import type { NameAnswer } from '../ports.ts';
import { met, unmet, type Observation } from './condition.ts';
import { addressPattern, firstOf, oneOf, optional, textField, tryTimeoutField, withRules } from './fields.ts';
import { canonical } from './ip.ts';
import { checkNames, hostAndPort, nameOrIPv4, nameServers, readHostAndPort, unanswered } from './network.ts';
import { polledKind } from './polling.ts';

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

/** The schema of `server:`. It adds port 53 if none is given, so the parsed value always looks like `10.0.0.53:53`. */
const nameServer = textField({
  error: 'must be the IP address of a name server, with a port if it is not 53: `10.0.0.53` or `[fd00::53]:5353`',
  read(text) {
    const { host, port } = readHostAndPort(text) ?? { host: text, port: 53 };
    const address = canonicalAddress(host);
    return address && hostAndPort({ host: address, port });
  },
});

const recordType = oneOf(['A', 'AAAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT']);
const getRecordType = (address: string) => (address.includes(':') ? 'AAAA' : 'A');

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

export const resolveKind = polledKind({
  key: 'resolve',
  metWhen: 'the name resolves; with `to:`, that address is among the answers',
  schema: withRules(resolveFields, ({ to, type }, refuse) => {
    if (to !== undefined && type !== undefined && type !== getRecordType(to)) refuse('to', otherType);
  }),
  describe({ resolve, to, server, type }) {
    const record = type ? ` ${type}` : '';
    const target = to === undefined ? '' : ` to ${to}`;
    return `resolve ${resolve}${record}${target}${formatServerSuffix(server)}`;
  },
  rehearsed: settings => [
    `${settings.resolve} resolves`,
    unmet(`${settings.resolve}${formatServerSuffix(settings.server)}: the name server does not answer`, nameServers),
    settings.tryTimeout ?? resolveTimeout,
  ],
  poll(settings, { network }) {
    const { resolve: name, to, server, tryTimeout = resolveTimeout } = settings;
    // With `server:` and `to:`, muster asks only for the record type of that address (A or AAAA). Some name servers
    // never answer for the other type.
    const type = settings.type ?? (server !== undefined && to !== undefined ? getRecordType(to) : undefined);
    const query = { name, type, server } as const;
    return { tryTimeout, look: async signal => judgeName(settings, await network.resolve(query, tryTimeout, signal)) };
  },
});

function formatServerSuffix(server: string | undefined): string {
  return server === undefined ? '' : ` (server ${server.replace(/:53$/, '').replace(/^\[(.*)\]$/, '$1')})`;
}

function judgeName(
  { resolve, to, server, type = 'A' }: z.infer<typeof resolveFields>,
  answer: NameAnswer,
): Observation {
  const name = `${resolve}${formatServerSuffix(server)}`;
  if ('reason' in answer) {
    if (server === undefined) return unanswered(name, answer);
    return unmet(`${name}: ${answer.reason}`, undefined, answer.reasonCode);
  }
  if (type !== 'A' && type !== 'AAAA') return met(`${name} has ${count(answer.answers.length, `${type} record`)}`);

  // The addresses are sorted, so that the message stays the same when a name server rotates its answers.
  const addresses = answer.answers.map(canonical).toSorted();
  const shown = firstOf(addresses, 4);
  if (to === undefined || addresses.includes(to)) return met(`${name} resolves to ${to ?? shown}`);
  return unmet(`${name} resolves to ${shown}, not to ${to}`, server ? 'check the zone on that server' : checkNames);
}
