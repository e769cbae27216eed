/** `address: IP` is met when an address of this machine can be used. muster follows netlink events. */
import * as z from 'zod/mini';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { met, unmet, type Observation } from '../../condition.ts';
import { defineEventDrivenKind } from '../../shared/event-driven.ts';
import { defineTextField, joinFirstItems, parseScopedIPv6, scopedAddressPattern } from '../../shared/fields.ts';
import { isAddressUsable, networkLinkSource, type NetworkLink } from '../../shared/ip-command.ts';

/**
 * Returns the canonical form of an address without a prefix length. An IPv6 address may name its interface:
 * `fe80::1%eth1`.
 */
const parseBareAddress = (text: string) => canonicalizeIpAddress(text) ?? parseScopedIPv6(text);

/** Reads an address, and refuses a network. It accepts a prefix length, as `ip address` prints one, but ignores it. */
function parseAddress(text: string): string | undefined {
  const [, bare = text, length] = /^(.+)\/(\d{1,3})$/.exec(text) ?? [];
  const address = parseBareAddress(bare);
  if (address === undefined || length === undefined) return address;

  const hostBits = (address.includes(':') ? 128 : 32) - Number(length);
  if (hostBits < 0) return undefined;
  // A /31 or /127 has no network address, so both of its addresses are accepted as host addresses.
  return hostBits > 1 && isNetwork(address, hostBits) ? undefined : address;
}

function isNetwork(address: string, hostBits: number): boolean {
  if (address.includes(':')) return address.endsWith('::');
  const number = address.split('.').reduce((sum, octet) => 256 * sum + Number(octet), 0);
  return number % 2 ** hostBits === 0;
}

const localAddress = defineTextField({
  error: 'must be an IP address, such as `10.77.0.11` or `fd00::11`',
  read: parseAddress,
  explain(text, shown) {
    if (parseBareAddress(text.split('/')[0] ?? '') !== undefined)
      return `\`${shown}\` is a network or has a wrong prefix length: write the address of this node (for a network there is \`route\`)`;
    return `\`${shown}\` is not an IP address: write one such as \`10.77.0.11\` or \`fd00::11\` (for names there is \`tcp\`)`;
  },
  pattern: scopedAddressPattern.replace(/\$$/, String.raw`(/\d{1,3})?$`),
  examples: ['10.77.0.11', 'fd00::11'],
});

export const addressKind = defineEventDrivenKind({
  key: 'address',
  metWhen: 'the address is on an interface that is up, and is usable (not tentative)',
  schema: z.strictObject({ address: localAddress }),
  describe: ({ address }) => `address ${address}`,
  simulateResults: ({ address }) => [`${address} is on an interface`, judgeAddress(address, [])],
  condition: ({ address }, ports) => networkLinkSource.condition(ports, ({ links }) => judgeAddress(address, links)),
});

function judgeAddress(written: string, links: readonly NetworkLink[]): Observation {
  const [wanted = '', zone] = written.split('%');
  const assignments = links
    .filter(({ names }) => zone === undefined || names.includes(zone))
    .flatMap(link => link.addresses.filter(({ local }) => local === wanted).map(address => ({ ...link, address })));
  const assignment = assignments.find(({ up, address }) => up && isAddressUsable(address)) ?? assignments[0];
  if (!assignment) return explainMissingAddress(wanted, zone, links);

  const { name, up, address } = assignment;
  const on = `${wanted} is on ${name}`;
  if (address.dadfailed) {
    const hint = `remove it from the other machine, then: ip link set ${shellQuote(name)} down && ip link set ${shellQuote(name)} up`;
    return unmet(`${on}, but another machine uses it too`, hint);
  }

  if (!up) return unmet(`${on}, which is down`, `switch the interface on: ip link set ${shellQuote(name)} up`);
  if (!address.tentative) return met(on);

  const hint = 'this takes a second or two, but never ends without a carrier';
  return unmet(`${on}, but the kernel still checks it for duplicates`, hint);
}

function explainMissingAddress(wanted: string, zone: string | undefined, links: readonly NetworkLink[]): Observation {
  if (zone !== undefined) return unmet(`${wanted} is not on ${zone}`, 'see all addresses: ip -brief address');

  // The message for a missing address lists the existing ones, except loopback and link-local addresses.
  const existing = links.flatMap(({ name, addresses }) =>
    addresses.filter(({ local }) => !/^(127\.|::1$|fe80:)/.test(local)).map(({ local }) => `${local} (${name})`),
  );
  return unmet(`${wanted} is on no interface`, `existing addresses: ${joinFirstItems(existing, 6) || 'none'}`);
}
