/** The kinds for a network interface and its addresses. */
import * as z from 'zod/mini';
import { canonicalAddress } from '../lib/ip-address.ts';
import { met, unmet, type Observation } from './condition.ts';
import { firstOf, scopedAddressPattern, scopedIPv6, textField } from './fields.ts';
import { isUsable, localLinks, type Link } from './ip.ts';
import { eventKind } from './poll.ts';

// `link: IFACE`: the network interface has a carrier.

export const checkCarrier = 'check the cable, the switch port or the lower interface';
/** dev_valid_name() of the kernel, for short names and alternative names. */
const isValidName = (text: string) => /^[^\s/:]{1,127}$/.test(text) && text !== '.' && text !== '..';

export const interfaceName = textField({
  error: 'must be the name of a network interface, such as `eth1`',
  read: text => (isValidName(text) && !text.includes('@') ? text : undefined),
  explain: text =>
    isValidName(text)
      ? `write \`${text.split('@')[0]?.slice(0, 40)}\`: what \`ip link\` shows after the \`@\` is the interface below`
      : `\`${text.slice(0, 40)}\` cannot be the name of a network interface: write it as \`ip link\` shows it, such as \`eth1\``,
  pattern: '^[^\\s/:@]{1,127}$',
  examples: ['eth1', 'bond0'],
});

export const link = eventKind({
  key: 'link',
  metWhen: 'the network interface is up and has a carrier',
  schema: z.strictObject({ link: interfaceName }),
  describe: ({ link }) => `link ${link}`,
  condition: ({ link }, ports) => localLinks.condition(ports, ({ links }) => judgeLink(link, links)),
});

function judgeLink(name: string, links: readonly Link[]): Observation {
  const found = links.find(({ names }) => names.includes(name));
  if (!found) {
    const existing = links.map(link => link.name);
    return unmet(`${name} does not exist`, `existing interfaces: ${firstOf(existing, 12) || 'none'}`);
  }
  if (!found.up) return unmet(`${name} is down`, `configure it, or switch it on: ip link set ${name} up`);
  if (!found.carrier) return unmet(`${name} has no carrier`, checkCarrier);
  if (found.operstate === 'DORMANT')
    return unmet(`${name} is dormant`, 'it waits for 802.1X authentication or another protocol');
  return met(`${name} is up and has a carrier`);
}

// `address: IP`: an address of this machine can be used.

/** Gives the canonical form. An IPv6 address may name its interface: `fe80::1%eth1`. */
const readAddress = (text: string) => canonicalAddress(text) ?? scopedIPv6(text);

const localAddress = textField({
  error: 'must be an IP address, such as `10.77.0.11` or `fd00::11`',
  read: readAddress,
  explain(text, shown) {
    const bare = text.split('/')[0] ?? '';
    if (readAddress(bare) !== undefined)
      return `\`${shown}\` has a prefix length: write the address alone, \`${bare}\``;
    return `\`${shown}\` is not an IP address: write one such as \`10.77.0.11\` or \`fd00::11\` (for names there is \`tcp\`)`;
  },
  pattern: scopedAddressPattern,
  examples: ['10.77.0.11', 'fd00::11'],
});

export const address = eventKind({
  key: 'address',
  metWhen: 'the address is on an interface that is up, and is usable (not tentative)',
  schema: z.strictObject({ address: localAddress }),
  describe: ({ address }) => `address ${address}`,
  condition: ({ address }, ports) => localLinks.condition(ports, ({ links }) => judgeAddress(address, links)),
});

function judgeAddress(written: string, links: readonly Link[]): Observation {
  const [wanted = '', zone] = written.split('%');
  const places = links
    .filter(({ names }) => zone === undefined || names.includes(zone))
    .flatMap(link => link.addresses.filter(({ local }) => local === wanted).map(address => ({ ...link, address })));
  const place = places.find(({ up, address }) => up && isUsable(address)) ?? places[0];
  if (!place && zone !== undefined) return unmet(`${wanted} is not on ${zone}`, 'see all addresses: ip -brief address');
  if (!place) {
    // Only those that other machines can reach.
    const existing = links.flatMap(({ name, addresses }) =>
      addresses.filter(({ local }) => !/^(127\.|::1$|fe80:)/.test(local)).map(({ local }) => `${local} (${name})`),
    );
    return unmet(`${wanted} is on no interface`, `existing addresses: ${firstOf(existing, 6) || 'none'}`);
  }
  const { name, up, address } = place;
  const on = `${wanted} is on ${name}`;
  if (address.dadfailed) {
    const hint = `remove it from the other machine, then: ip link set ${name} down && ip link set ${name} up`;
    return unmet(`${on}, but another machine uses it too`, hint);
  }
  if (!up) return unmet(`${on}, which is down`, `switch the interface on: ip link set ${name} up`);
  if (!address.tentative) return met(on);
  const hint = 'this takes a second or two, but never ends without a carrier';
  return unmet(`${on}, but the kernel still checks it for duplicates`, hint);
}
