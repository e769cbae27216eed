/** `resolve: NAME` is met when a name resolves, with `to:` to that address. `server:` names the name server to ask. */
import * as z from 'zod/mini';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { formatCount } from '../../../lib/text/phrasing.ts';
import type { DnsResult } from '../../../system/ports.ts';
import { met, unmet, type Observation } from '../../condition.ts';
import {
  addCrossFieldRules,
  defineEnumField,
  defineOptionalField,
  defineTextField,
  defineTryTimeoutField,
  ipAddressPattern,
  joinFirstItems,
} from '../../shared/fields.ts';
import {
  formatHostAndPort,
  nameResolutionHint,
  nameServerHint,
  networkFailureToObservation,
  parseHostAndPort,
  parseHostnameOrIPv4,
} from '../../shared/hosts.ts';
import { canonicalizeIpOrKeep } from '../../shared/ip-command.ts';
import { definePolledKind } from '../../shared/polling.ts';

const resolveTimeout = 10_000;

const hostName = defineTextField({
  error: 'must be a host name, such as `nas.example.com`',
  read: text => (canonicalizeIpAddress(text) === undefined ? parseHostnameOrIPv4(text) : undefined),
  explain: (text, shown) =>
    canonicalizeIpAddress(text) === undefined
      ? `\`${shown}\` is not a host name: write one such as \`nas.example.com\``
      : `\`${shown}\` is an address, and only names are resolved: for addresses there are \`tcp\` and \`ping\``,
  pattern: '^[A-Za-z0-9_.-]{1,254}$',
  examples: ['nas.example.com'],
});

const badAddress = 'must be an IP address, such as `10.9.0.5`';
const wantedAddress = defineTextField({ error: badAddress, read: canonicalizeIpAddress, pattern: ipAddressPattern });

/** The schema of `server:`. It adds port 53 if none is given, so the parsed value always looks like `10.0.0.53:53`. */
const nameServer = defineTextField({
  error: 'must be the IP address of a name server, with a port if it is not 53: `10.0.0.53` or `[fd00::53]:5353`',
  read(text) {
    const { host, port } = parseHostAndPort(text) ?? { host: text, port: 53 };
    const address = canonicalizeIpAddress(host);
    return address && formatHostAndPort({ host: address, port });
  },
});

const recordType = defineEnumField(['A', 'AAAA', 'CNAME', 'MX', 'NS', 'PTR', 'SRV', 'TXT']);
const getRecordType = (address: string) => (address.includes(':') ? 'AAAA' : 'A');

const resolveFields = z.strictObject({
  resolve: hostName,
  to: defineOptionalField(wantedAddress, 'the expected address', { examples: ['10.9.0.5'] }),
  server: defineOptionalField(
    nameServer,
    'the address of the name server to ask; without it, the resolver of the system, which corosync uses too',
    { examples: ['10.0.0.53', '[fd00::53]:5353'] },
  ),
  type: defineOptionalField(recordType, 'the record type; without it `A` or `AAAA`'),
  tryTimeout: defineTryTimeoutField(resolveTimeout),
});

const otherType =
  'can only be an IPv4 address for `type: A` and an IPv6 address for `type: AAAA`, and none for other types';

export const resolveKind = definePolledKind({
  key: 'resolve',
  metWhen: 'the name resolves; with `to:`, that address is among the answers',
  schema: addCrossFieldRules(resolveFields, ({ to, type }, refuse) => {
    if (to !== undefined && type !== undefined && type !== getRecordType(to)) refuse('to', otherType);
  }),
  describe({ resolve, to, server, type }) {
    const record = type ? ` ${type}` : '';
    const target = to === undefined ? '' : ` to ${to}`;
    return `resolve ${resolve}${record}${target}${formatServerSuffix(server)}`;
  },
  simulateResults: settings => [
    `${settings.resolve} resolves`,
    unmet(`${settings.resolve}${formatServerSuffix(settings.server)}: the name server does not answer`, nameServerHint),
    settings.tryTimeout ?? resolveTimeout,
  ],
  poll(settings, { network }) {
    const { resolve: name, to, server, tryTimeout = resolveTimeout } = settings;
    // With `server:` and `to:`, muster asks only for the record type of that address (A or AAAA). Some name servers
    // never answer for the other type.
    const type = settings.type ?? (server !== undefined && to !== undefined ? getRecordType(to) : undefined);
    const query = { name, type, server } as const;
    return { tryTimeout, check: async signal => judgeName(settings, await network.resolve(query, tryTimeout, signal)) };
  },
});

function formatServerSuffix(server: string | undefined): string {
  return server === undefined ? '' : ` (server ${server.replace(/:53$/, '').replace(/^\[(.*)\]$/, '$1')})`;
}

function judgeName({ resolve, to, server, type = 'A' }: z.infer<typeof resolveFields>, answer: DnsResult): Observation {
  const name = `${resolve}${formatServerSuffix(server)}`;
  if ('reason' in answer) {
    if (server === undefined) return networkFailureToObservation(name, answer);
    return unmet(`${name}: ${answer.reason}`, undefined, answer.reasonCode);
  }
  if (type !== 'A' && type !== 'AAAA')
    return met(`${name} has ${formatCount(answer.answers.length, `${type} record`)}`);

  // The addresses are sorted, so that the message stays the same when a name server rotates its answers.
  const addresses = answer.answers.map(canonicalizeIpOrKeep).toSorted();
  const shown = joinFirstItems(addresses, 4);
  if (to === undefined || addresses.includes(to)) return met(`${name} resolves to ${to ?? shown}`);
  return unmet(
    `${name} resolves to ${shown}, not to ${to}`,
    server ? 'check the zone on that server' : nameResolutionHint,
  );
}
