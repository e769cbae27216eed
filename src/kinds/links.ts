/** `link`, `address` and `route` look at the network of this node. They live on netlink events. */
import * as z from 'zod/mini';
import { canonicalAddress, networkAddress } from '../lib/ip-address.ts';
import { noted } from '../lib/schema.ts';
import type { Ports } from '../ports.ts';
import { networkOutlook } from '../reboot/network.ts';
import { byLastBoot, notKnown, returns, unitFolder, type Outlook, type RunningNode } from '../reboot/outlook.ts';
import type { SavedSettings } from '../reboot/saved-settings.ts';
import { shellQuote } from '../systemd/unit-name.ts';
import { addressOutlook } from './address-outlook.ts';
import { eventKind, met, unmet, type Observation } from './condition.ts';
import {
  addressPattern,
  firstOf,
  mapped,
  optional,
  prefixPattern,
  scopedAddressPattern,
  scopedIPv6,
  textField,
} from './fields.ts';
import {
  askIp,
  canonical,
  familyOf,
  isInNetwork,
  isUsable,
  linksNow,
  localLinks,
  readLinks,
  subject,
  type IpProblem,
  type Link,
  type Subject,
} from './ip.ts';

// `link: IFACE`: the network interface has a carrier.

const checkCarrier = 'check the cable, the switch port or the lower interface';
/** dev_valid_name() of the kernel, for short names and alternative names. */
const isValidName = (text: string) => /^[^\s/:]{1,127}$/.test(text) && text !== '.' && text !== '..';

const interfaceName = textField({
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
  rehearsed: ({ link }) => [`${link} is up and has a carrier`, unmet(`${link} has no carrier`, checkCarrier)],
  async afterReboot({ link }, node) {
    const name = (await linksNow(node)).find(({ names }) => names.includes(link))?.name;
    return name === undefined
      ? notKnown(`${link} does not exist`)
      : networkOutlook({ name, link: name, isIn: () => true }, node);
  },
  condition: ({ link }, ports) => localLinks.condition(ports, ({ links }) => judgeLink(link, links)),
});

function judgeLink(name: string, links: readonly Link[]): Observation {
  const found = links.find(({ names }) => names.includes(name));
  if (!found) {
    const existing = links.map(link => link.name);
    return unmet(`${name} does not exist`, `existing interfaces: ${firstOf(existing, 12) || 'none'}`);
  }
  if (!found.up) return unmet(`${name} is down`, `configure it, or switch it on: ip link set ${shellQuote(name)} up`);
  if (!found.carrier) return unmet(`${name} has no carrier`, checkCarrier);
  if (found.operstate === 'DORMANT')
    return unmet(`${name} is dormant`, 'it waits for 802.1X authentication or another protocol');
  return met(`${name} is up and has a carrier`);
}

// `address: IP`: an address of this machine can be used.

/** Gives the canonical form. An IPv6 address may name its interface: `fe80::1%eth1`. */
const readBare = (text: string) => canonicalAddress(text) ?? scopedIPv6(text);

/** `ip address` prints an address with the length of its prefix, which makes no difference here. A network is no address. */
function readAddress(text: string): string | undefined {
  const [, bare = text, length] = /^(.+)\/(\d{1,3})$/.exec(text) ?? [];
  const address = readBare(bare);
  if (address === undefined || length === undefined) return address;

  const hostBits = (address.includes(':') ? 128 : 32) - Number(length);
  if (hostBits < 0) return undefined;
  // Both addresses of a /31 or /127 are those of hosts.
  return hostBits > 1 && isNetwork(address, hostBits) ? undefined : address;
}

function isNetwork(address: string, hostBits: number): boolean {
  if (address.includes(':')) return address.endsWith('::');
  const number = address.split('.').reduce((sum, octet) => 256 * sum + Number(octet), 0);
  return number % 2 ** hostBits === 0;
}

const localAddress = textField({
  error: 'must be an IP address, such as `10.77.0.11` or `fd00::11`',
  read: readAddress,
  explain(text, shown) {
    if (readBare(text.split('/')[0] ?? '') !== undefined)
      return `\`${shown}\` is a network or has a wrong prefix length: write the address of this node (for a network there is \`route\`)`;
    return `\`${shown}\` is not an IP address: write one such as \`10.77.0.11\` or \`fd00::11\` (for names there is \`tcp\`)`;
  },
  pattern: scopedAddressPattern.replace(/\$$/, String.raw`(/\d{1,3})?$`),
  examples: ['10.77.0.11', 'fd00::11'],
});

export const address = eventKind({
  key: 'address',
  metWhen: 'the address is on an interface that is up, and is usable (not tentative)',
  schema: z.strictObject({ address: localAddress }),
  describe: ({ address }) => `address ${address}`,
  rehearsed: ({ address }) => [`${address} is on an interface`, judgeAddress(address, [])],
  afterReboot: ({ address }, node) => addressOutlook(address, node),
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
    const hint = `remove it from the other machine, then: ip link set ${shellQuote(name)} down && ip link set ${shellQuote(name)} up`;
    return unmet(`${on}, but another machine uses it too`, hint);
  }
  if (!up) return unmet(`${on}, which is down`, `switch the interface on: ip link set ${shellQuote(name)} up`);
  if (!address.tentative) return met(on);
  const hint = 'this takes a second or two, but never ends without a carrier';
  return unmet(`${on}, but the kernel still checks it for duplicates`, hint);
}

// `route: default` or a prefix: a routing table has such a route, and it can be used.

const defaultPrefix = { 4: '0.0.0.0/0', 6: '::/0' };
const addressBits = { 4: 32, 6: 128 };

const destination = textField({
  error: 'must be `default` or a prefix, such as `10.9.0.0/24` or `fd00:9::/64`',
  read(text) {
    if (text === 'default') return text;
    const { address, length } = splitPrefix(text);
    const isNetwork = address !== undefined && length !== undefined && networkAddress(address, length) === address;
    return isNetwork ? `${address}/${length}` : undefined;
  },
  explain(text, shown) {
    const { address, length } = splitPrefix(text);
    if (address === undefined) return undefined;
    const meant = length ?? (familyOf(address) === 6 ? 64 : 24);
    const network = `${networkAddress(address, meant)}/${meant}`;
    if (length !== undefined) return `\`${shown}\` has bits behind its length: write the network, \`${network}\``;
    return `\`${shown}\` has no prefix length: write the network, such as \`${network}\`, or for a route to that host alone \`${address}/${addressBits[familyOf(address)]}\``;
  },
  pattern: prefixPattern,
  examples: ['default', '10.9.0.0/24', 'fd00:9::/64'],
});

/** Leaves out a part that is missing or impossible. */
function splitPrefix(text: string): { readonly address?: string; readonly length?: number } {
  const [host = '', digits = '', ...more] = text.split('/');
  const address = canonicalAddress(host);
  if (address === undefined || more.length > 0) return {};
  const isLength = /^(0|[1-9]\d{0,2})$/.test(digits) && Number(digits) <= addressBits[familyOf(address)];
  return isLength ? { address, length: Number(digits) } : { address };
}

const badGateway = 'must be an IP address, such as `10.9.0.254`';
const gateway = textField({
  error: badGateway,
  read: canonicalAddress,
  explain: text =>
    interfaceName.safeParse(text).success ? `${badGateway}; an interface is named by \`dev\`` : undefined,
  description: 'the gateway of the route, or one of its gateways',
  pattern: addressPattern,
  examples: ['10.9.0.254', 'fd00:9::fe'],
});

const badTable = 'must be the name or the number of a routing table, as `ip route show table all` shows it';
const tableNumber = z.int().check(z.gte(1, badTable), z.lte(4_294_967_295, badTable));
const table = mapped(z.union([tableNumber, z.string().check(z.regex(/^[\w.-]{1,60}$/, badTable))], badTable), String);

const routeFields = z.strictObject({
  /** In the settings it is canonical and always has its length: the default of IPv4 is `0.0.0.0/0`. */
  route: destination,
  via: z.optional(gateway),
  dev: optional(interfaceName, 'the interface of the route'),
  table: noted(z._default(table, 'main'), {
    description: 'the routing table',
    examples: ['san', 100],
    default: 'main',
  }),
});
type RouteSettings = z.infer<typeof routeFields>;

export const route = eventKind({
  key: 'route',
  metWhen: 'the route exists and is usable: not unreachable, and its interface is up with a carrier',
  // Without `via`, `default` means IPv4, because an IPv6 default that a router advertises would hide that DHCP is late.
  schema: mapped(routeFields, given =>
    given.route === 'default' ? { ...given, route: defaultPrefix[given.via ? familyOf(given.via) : 4] } : given,
  ),
  describe: settings => `route ${routeName(settings)}`,
  rehearsed: settings => [`the route ${routeName(settings)} exists`, judgeRoute(settings, [])],
  afterReboot: routeOutlook,
  condition(settings, ports) {
    const routes = (settings.dev === undefined ? plainRoutes : namedRoutes)[familyOf(settings.route)];
    return routes.condition(ports, hops => judgeRoute(settings, hops));
  },
});

async function routeOutlook({ route, via, dev, table }: RouteSettings, node: RunningNode): Promise<Outlook> {
  const hops = await node.once(`routes ${familyOf(route)}`, () =>
    readRoutes(familyOf(route), true, node.ports, node.signal),
  );
  if ('problem' in hops) return notKnown(hops.problem);
  const hop = hops.find(one => one.route === route && one.table === table && isOver(one, { via, dev }));
  const name = `the route ${routeName({ route, via, dev, table })}`;
  if (hop?.dev === undefined) return notKnown(`${name} does not exist`);

  const { dev: link, protocol } = hop;
  if (protocol === 'kernel') {
    // The kernel makes such a route for the network of an address.
    const addresses = (await linksNow(node)).find(each => each.name === link)?.addresses ?? [];
    const source = addresses.find(address => isInNetwork(address, route.split('/')[0] ?? ''));
    return source ? addressOutlook(source.local, node) : returns;
  }
  if (!/^(boot|static|dhcp|ra)$/.test(protocol))
    return byLastBoot(node, `a routing daemon sets ${name} (proto ${protocol})`, [unitFolder]);
  const isLearnt = protocol === 'dhcp' || protocol === 'ra';
  function isIn({ routes, dynamicFamilies }: SavedSettings): boolean | undefined {
    if (isLearnt) return dynamicFamilies.includes(familyOf(route));
    const isSaved = routes.some(saved => saved.prefix === route && (via === undefined || saved.via === via));
    // muster does not read which table a saved route is for.
    return isSaved && table !== 'main' ? undefined : isSaved;
  }
  return networkOutlook({ name, link, isIn }, node);
}

function isOver(hop: Hop, { via, dev }: Pick<RouteSettings, 'via' | 'dev'>): boolean {
  const isOverDev = dev === undefined || hop.dev === dev || hop.devNames?.includes(dev) === true;
  return isOverDev && (via === undefined || hop.via === via);
}

/** As `ip` writes it. */
function routeName({ route, via, dev, table }: RouteSettings, showsTable = table !== 'main'): string {
  const way = [via && `via ${via}`, dev && `dev ${dev}`, showsTable && `table ${table}`].filter(Boolean);
  return [route === defaultPrefix[4] ? 'default' : route, ...way].join(' ');
}

function judgeRoute(settings: RouteSettings, hops: readonly Hop[]): Observation {
  const { route, table } = settings;
  const everywhere = hops.filter(hop => hop.route === route);
  const here = everywhere.filter(hop => hop.table === table);
  const wanted = here.filter(hop => isOver(hop, settings));
  const usable = wanted.find(hop => leads(hop) && whyDown(hop) === undefined);
  if (usable) return met(`the route ${routeName(usable, false)} exists`);
  const name = `the route ${routeName(settings)}`;
  const best = wanted.find(leads) ?? wanted[0];
  if (!best) return unmet(`${name} does not exist`, insteadOf(route, here, everywhere));
  if (leads(best)) return unmet(`${name} exists, but ${whyDown(best) ?? ''}`, checkCarrier);
  const hint = 'such a route drops packets on purpose; find out what sets it, and replace it';
  return unmet(`${name} exists, but has the type ${best.type}`, hint);
}

/** The other types (`unreachable`, `blackhole`, `prohibit`, `throw`) reject or drop packets. */
function leads({ type }: Hop): boolean {
  return type === 'unicast' || type === 'local';
}

function whyDown({ flags, dev = 'its interface' }: Hop): string | undefined {
  if (flags.includes('dead')) return `${dev} is down`;
  if (flags.includes('linkdown')) return `${dev} has no carrier`;
  return flags.includes('unresolved') ? `its gateway cannot be reached over ${dev}` : undefined;
}

function insteadOf(prefix: string, here: readonly Hop[], everywhere: readonly Hop[]): string {
  const ways = here.map(hop => `${leads(hop) ? '' : `${hop.type} `}${routeName(hop, false)}`);
  if (ways.length > 0) return `existing routes: ${firstOf(ways, 3)}`;
  const other = everywhere.find(({ table }) => table !== 'local')?.table;
  if (other !== undefined) return `the table ${other} has this route; to use it, set \`table: ${other}\``;
  const setters = `${prefix.endsWith('/0') ? 'DHCP, ' : ''}the network configuration or a routing daemon`;
  const command = prefix.includes(':') ? 'ip -6 route' : 'ip route';
  return `it comes from ${setters}; see: ${command}${prefix === defaultPrefix[4] ? '; for IPv6, the default is `::/0`' : ''}`;
}

/** A route, or one way of a multipath route. Its table is `main`, a name of rt_tables, or a number. */
interface Hop extends RouteSettings {
  readonly type: string;
  /** Who has set it: `kernel`, `dhcp`, `static`, or `boot` for `ip route add`. */
  readonly protocol: string;
  /** `linkdown`, `dead`, `onlink`, … */
  readonly flags: readonly string[];
  /** All names of the interface, because `ip route` shows only the first. Read only for prerequisites with `dev`. */
  readonly devNames: readonly string[] | undefined;
}

const hopRow = z.object({
  gateway: z.optional(z.string()),
  via: z.optional(z.object({ host: z.optional(z.string()) })),
  dev: z.optional(z.string()),
  flags: z.optional(z.array(z.string())),
});

const routeRow = z.extend(hopRow, {
  type: z.optional(z.string()),
  protocol: z.optional(z.string()),
  dst: z.optional(z.string()),
  table: z.optional(z.union([z.string(), z.number()])),
  nexthops: z.optional(z.array(hopRow)),
});

/** Asked per family, because a default route without a gateway does not name its family. */
const plainRoutes = { 4: routesOf(4, false), 6: routesOf(6, false) };
const namedRoutes = { 4: routesOf(4, true), 6: routesOf(6, true) };

function routesOf(family: 4 | 6, withNames: boolean): Subject<Hop[]> {
  return subject<Hop[]>('routes', (ports, signal) => readRoutes(family, withNames, ports, signal));
}

async function readRoutes(
  family: 4 | 6,
  withNames: boolean,
  ports: Ports,
  signal: AbortSignal,
): Promise<Hop[] | IpProblem> {
  const asking = askIp(`-${family} route show table all`, routeRow, ports.commands, signal);
  const [rows, known] = await Promise.all([asking, withNames ? readLinks(ports, signal) : { links: [] }]);
  if ('problem' in rows) return rows;
  const names = new Map('links' in known ? known.links.map(link => [link.name, link.names]) : []);
  return rows.flatMap(row => {
    const { dst, table = 'main', type = 'unicast', protocol = 'boot', nexthops = [row] } = row;
    if (dst === undefined) return [];
    const [address = '', length = addressBits[family]] = dst.split('/');
    const route = dst === 'default' ? defaultPrefix[family] : `${canonical(address)}/${length}`;
    return nexthops.map(({ dev, flags = [], ...hop }) => {
      const via = hop.gateway ?? hop.via?.host;
      return {
        route,
        table: String(table),
        type,
        protocol,
        via: via && canonical(via),
        dev,
        flags,
        devNames: names.get(dev ?? ''),
      };
    });
  });
}
