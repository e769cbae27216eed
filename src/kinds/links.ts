/** The kinds for a network interface and its addresses. */
import * as z from 'zod/mini';
import { canonicalAddress } from '../lib/ip-address.ts';
import { noted } from '../lib/schema.ts';
import { checkCarrier, type Kind, type Observation } from './condition.ts';
import { interfaceName, scopedAddressPattern, scopedIPv6 } from './fields.ts';
import { linksSubject, networkCondition, type Link } from './ip.ts';

// `link: IFACE`: the network interface has a carrier. Lives on netlink events.

export interface LinkSettings {
  readonly link: string;
}

export const link: Kind<LinkSettings> = {
  key: 'link',
  metWhen: 'the network interface is up and has a carrier',
  polled: false,
  schema: z.strictObject({ link: interfaceName }),
  describe: ({ link }) => `link ${link}`,
  condition: ({ link }, _polling, ports) =>
    networkCondition(linksSubject, known => judgeLink(link, known.links), ports),
};

function judgeLink(name: string, links: readonly Link[]): Observation {
  const found = links.find(link => link.name === name || link.alternativeNames.includes(name));
  if (!found)
    return { status: 'unmet', reason: `${name} does not exist`, hint: `existing interfaces: ${namesOf(links)}` };
  if (!found.up) {
    return {
      status: 'unmet',
      reason: `${name} is down`,
      hint: `configure it, or switch it on: ip link set ${name} up`,
    };
  }
  if (!found.carrier) {
    return {
      status: 'unmet',
      reason: `${name} has no carrier`,
      hint: checkCarrier,
    };
  }
  if (found.operationalState === 'DORMANT') {
    return {
      status: 'unmet',
      reason: `${name} is dormant`,
      hint: 'it waits for 802.1X authentication or another protocol',
    };
  }
  return { status: 'met', reason: `${name} is up and has a carrier` };
}

function namesOf(links: readonly Link[]): string {
  const names = links.map(link => link.name);
  return names.length > 12 ? `${names.slice(0, 12).join(', ')}, …` : names.join(', ') || 'none';
}

// `address: IP`: an address of this machine can be used. Lives on netlink events.

export interface AddressSettings {
  /** In its canonical text form. An IPv6 address may name its interface: `fe80::1%eth1`. */
  readonly address: string;
}

const localAddress = z.pipe(
  noted(
    z
      .string({ error: 'must be an IP address, such as `10.77.0.11` or `fd00::11`' })
      .check(z.refine(text => readAddress(text) !== undefined, { error: issue => badAddress(String(issue.input)) })),
    { pattern: scopedAddressPattern, examples: ['10.77.0.11', 'fd00::11'] },
  ),
  z.transform(text => readAddress(text) ?? text),
);

export const address: Kind<AddressSettings> = {
  key: 'address',
  metWhen: 'the address is on an interface that is up, and is usable (not tentative)',
  polled: false,
  schema: z.strictObject({ address: localAddress }),
  describe: ({ address }) => `address ${address}`,
  condition: ({ address }, _polling, ports) =>
    networkCondition(linksSubject, known => judgeAddress(address, known.links), ports),
};

function readAddress(text: string): string | undefined {
  return canonicalAddress(text) ?? scopedIPv6(text);
}

function badAddress(text: string): string {
  const shown = text.slice(0, 60);
  const bare = text.split('/')[0] ?? '';
  if (readAddress(bare) !== undefined) return `\`${shown}\` has a prefix length: write the address alone, \`${bare}\``;
  return `\`${shown}\` is not an IP address: write one such as \`10.77.0.11\` or \`fd00::11\` (for names there is \`tcp\`)`;
}

function judgeAddress(written: string, links: readonly Link[]): Observation {
  const [wanted = '', zone] = written.split('%');
  const meant = links.filter(link => zone === undefined || [link.name, ...link.alternativeNames].includes(zone));
  const places = meant.flatMap(link =>
    link.addresses.filter(({ local }) => local === wanted).map(address => ({ link, address })),
  );
  const usable = places.find(({ link, address }) => link.up && !address.tentative && !address.duplicate);
  if (usable) return { status: 'met', reason: `${wanted} is on ${usable.link.name}` };
  const place = places[0];
  if (!place && zone !== undefined)
    return { status: 'unmet', reason: `${wanted} is not on ${zone}`, hint: 'see all addresses: ip -brief address' };
  if (!place)
    return { status: 'unmet', reason: `${wanted} is on no interface`, hint: `existing addresses: ${listed(links)}` };
  const on = `${wanted} is on ${place.link.name}`;
  if (place.address.duplicate) {
    return {
      status: 'unmet',
      reason: `${on}, but another machine uses it too`,
      hint: `remove it from the other machine, then: ip link set ${place.link.name} down && ip link set ${place.link.name} up`,
    };
  }
  if (!place.link.up) {
    const hint = `switch the interface on: ip link set ${place.link.name} up`;
    return { status: 'unmet', reason: `${on}, which is down`, hint };
  }
  return {
    status: 'unmet',
    reason: `${on}, but the kernel still checks it for duplicates`,
    hint: 'this takes a second or two, but never ends without a carrier',
  };
}

const mostListed = 6;

/** Addresses that other machines can reach, each with its interface. */
function listed(links: readonly Link[]): string {
  const all = links.flatMap(({ name, addresses }) =>
    addresses.filter(({ local }) => !/^(127\.|::1$|fe80:)/.test(local)).map(({ local }) => `${local} (${name})`),
  );
  return all.length > mostListed ? `${all.slice(0, mostListed).join(', ')}, …` : all.join(', ') || 'none';
}
