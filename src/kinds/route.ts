/** `route: default` or a prefix: a routing table has such a route, and it can be used. Lives on netlink events. */
import * as z from 'zod/mini';
import { canonicalAddress, networkAddress } from '../lib/ip-address.ts';
import { noted } from '../lib/schema.ts';
import type { Ports } from '../ports.ts';
import { checkCarrier, type Kind, type Observation } from './condition.ts';
import { addressPattern, interfaceName, prefixPattern } from './fields.ts';
import { askIp, networkCondition, readLinks, type IpProblem, type NetworkSubject } from './ip.ts';

const badRoute = 'must be `default` or a prefix, such as `10.9.0.0/24` or `fd00:9::/64`';

const destination = noted(
  z.string({ error: badRoute }).check(
    z.refine(text => text === 'default' || canonicalPrefix(text) !== undefined, {
      error: issue => whyNoPrefix(String(issue.input)) ?? badRoute,
    }),
  ),
  { pattern: prefixPattern, examples: ['default', '10.9.0.0/24', 'fd00:9::/64'] },
);

const badGateway = 'must be an IP address, such as `10.9.0.254`';

const gateway = noted(
  z.string({ error: badGateway }).check(
    z.refine(text => canonicalAddress(text) !== undefined, {
      error: ({ input }) =>
        interfaceName.safeParse(input).success ? `${badGateway}; an interface is named by \`dev\`` : badGateway,
    }),
  ),
  {
    description: 'the gateway of the route, or one of its gateways',
    pattern: addressPattern,
    examples: ['10.9.0.254', 'fd00:9::fe'],
  },
);

const badTable = 'must be the name or the number of a routing table, as `ip route show table all` shows it';

const table = noted(
  z._default(
    z.pipe(
      z.union(
        [
          z.int().check(z.gte(1, badTable), z.lte(4_294_967_295, badTable)),
          z.string().check(z.regex(/^[\w.-]{1,60}$/, badTable)),
        ],
        {
          error: badTable,
        },
      ),
      z.transform(String),
    ),
    'main',
  ),
  { description: 'the routing table', examples: ['san', 100], default: 'main' },
);

export const route: Kind<RouteSettings> = {
  key: 'route',
  metWhen: 'the route exists and is usable: not unreachable, and its interface is up with a carrier',
  polled: false,
  schema: z.pipe(
    z.strictObject({
      route: destination,
      via: z.optional(gateway),
      dev: noted(z.optional(interfaceName), { description: 'the interface of the route' }),
      table,
    }),
    z.transform(({ route, via, dev, table }): RouteSettings => {
      const next = via === undefined ? undefined : (canonicalAddress(via) ?? via);
      return {
        route: canonicalPrefix(route) ?? defaultPrefixes[next?.includes(':') ? 1 : 0],
        ...(next === undefined ? {} : { via: next }),
        ...(dev === undefined ? {} : { dev }),
        table,
      };
    }),
  ),
  describe: settings => `route ${routeName(settings)}`,
  condition: (settings, _polling, ports) =>
    networkCondition(
      (settings.dev === undefined ? routesSubject : namedRoutesSubject)[settings.route.includes(':') ? 6 : 4],
      known => judgeRoutes(settings, known.routes),
      ports,
    ),
};

// Judges whether the wanted route exists and can be used. Pure.

interface RouteSettings {
  /** In the canonical form, always with its length: the default of IPv4 is `0.0.0.0/0`. */
  readonly route: string;
  readonly via?: string;
  readonly dev?: string;
  readonly table: string;
}

/** Of IPv4 and IPv6. */
const defaultPrefixes = ['0.0.0.0/0', '::/0'] as const;

const mostShown = 3;

/** As `ip` writes it. */
function routeName({ route, via, dev, table }: RouteSettings): string {
  return `${shownPrefix(route)}${shownHop({ via, dev })}${table === 'main' ? '' : ` table ${table}`}`;
}

function judgeRoutes(settings: RouteSettings, routes: readonly Route[]): Observation {
  const everywhere = routes.filter(({ destination }) => destination === settings.route);
  const here = everywhere.filter(({ table }) => table === settings.table);
  const places = here.flatMap(({ type, hops }) =>
    hops.filter(hop => isWanted(hop, settings)).map(hop => ({ type, hop })),
  );
  const leading = places.filter(({ type }) => leads(type)).map(({ hop }) => hop);
  const usable = leading.find(hop => whyDown(hop) === undefined);
  const name = routeName(settings);
  if (usable) {
    return { status: 'met', reason: `the route ${shownPrefix(settings.route)}${shownHop(usable)} exists` };
  }
  const [down] = leading;
  if (down) {
    return { status: 'unmet', reason: `the route ${name} exists, but ${whyDown(down) ?? ''}`, hint: checkCarrier };
  }
  const [refusing] = places;
  if (refusing) {
    const hint = 'such a route drops packets on purpose; find out what sets it, and replace it';
    return { status: 'unmet', reason: `the route ${name} exists, but has the type ${refusing.type}`, hint };
  }
  return {
    status: 'unmet',
    reason: `the route ${name} does not exist`,
    hint: insteadOf(settings.route, here, everywhere),
  };
}

function isWanted(hop: Hop, { via, dev }: RouteSettings): boolean {
  const isOver = dev === undefined || hop.dev === dev || hop.alternativeNames?.includes(dev) === true;
  return isOver && (via === undefined || hop.via === via);
}

/** The other types (`unreachable`, `blackhole`, `prohibit`, `throw`) reject or drop packets. */
function leads(type: string): boolean {
  return type === 'unicast' || type === 'local';
}

function whyDown({ flags, dev = 'its interface' }: Hop): string | undefined {
  if (flags.includes('dead')) return `${dev} is down`;
  if (flags.includes('linkdown')) return `${dev} has no carrier`;
  return flags.includes('unresolved') ? `its gateway cannot be reached over ${dev}` : undefined;
}

function insteadOf(prefix: string, here: readonly Route[], everywhere: readonly Route[]): string {
  if (here.length > 0) {
    const ways = here.flatMap(({ type, hops }) =>
      hops.map(hop => `${leads(type) ? '' : `${type} `}${shownPrefix(prefix)}${shownHop(hop)}`),
    );
    return `existing routes: ${ways.slice(0, mostShown).join(', ')}${ways.length > mostShown ? ', …' : ''}`;
  }
  const other = everywhere.find(({ table }) => table !== 'local')?.table;
  if (other !== undefined) return `the table ${other} has this route; to use it, set \`table: ${other}\``;
  const setters = `${prefix.endsWith('/0') ? 'DHCP, ' : ''}the network configuration or a routing daemon`;
  const command = prefix.includes(':') ? 'ip -6 route' : 'ip route';
  return `it comes from ${setters}; see: ${command}${prefix === defaultPrefixes[0] ? ' (for IPv6, the default is `::/0`)' : ''}`;
}

function shownPrefix(prefix: string): string {
  return prefix === defaultPrefixes[0] ? 'default' : prefix;
}

function shownHop({ via, dev }: { readonly via?: string | undefined; readonly dev?: string | undefined }): string {
  return `${via === undefined ? '' : ` via ${via}`}${dev === undefined ? '' : ` dev ${dev}`}`;
}

// What `ip -json route show table all` says of one family, reduced to what prerequisites ask.

export type Family = 4 | 6;

interface Route {
  /** Always with its length, in the canonical form: `0.0.0.0/0` is the default. */
  readonly destination: string;
  /** As `ip` names it: `main`, a name of rt_tables, or a number. */
  readonly table: string;
  /** `unicast`, `unreachable`, `blackhole`, … */
  readonly type: string;
  /** Of a multipath route several. */
  readonly hops: readonly Hop[];
}

interface Hop {
  readonly via: string | undefined;
  readonly dev: string | undefined;
  /** Of that interface; read only where they are asked for. */
  readonly alternativeNames?: readonly string[];
  /** `linkdown`, `dead`, `onlink`, … */
  readonly flags: readonly string[];
}

/** All routes of a family, or why they could not be read. */
export type RouteReading = { readonly routes: readonly Route[] } | IpProblem;

const hop = z.object({
  gateway: z.optional(z.string()),
  via: z.optional(z.object({ host: z.optional(z.string()) })),
  dev: z.optional(z.string()),
  flags: z.optional(z.array(z.string())),
});

const row = z.extend(hop, {
  type: z.optional(z.string()),
  dst: z.optional(z.string()),
  table: z.optional(z.union([z.string(), z.number()])),
  nexthops: z.optional(z.array(hop)),
});

/** Asked per family, because a default route without a gateway does not name its family. */
const routesSubject = { 4: subject(4), 6: subject(6) } as const;

function subject(family: Family): NetworkSubject<RouteReading> {
  const read = async (ports: Pick<Ports, 'commands'>, signal: AbortSignal): Promise<RouteReading> => {
    const answer = await askIp([`-${family}`, 'route', 'show', 'table', 'all'], row, ports, signal);
    return 'rows' in answer ? { routes: answer.rows.flatMap(raw => toRoute(raw, family)) } : answer;
  };
  return { read, ofRoutes: true };
}

/** Adds the alternative names of each interface, because `ip` shows only the first. */
const namedRoutesSubject = { 4: withNames(routesSubject[4]), 6: withNames(routesSubject[6]) } as const;

function withNames({ read, ofRoutes }: NetworkSubject<RouteReading>): NetworkSubject<RouteReading> {
  return {
    ofRoutes,
    read: async (ports, signal) => {
      const [reading, known] = await Promise.all([read(ports, signal), readLinks(ports, signal)]);
      if (!('routes' in reading) || !('links' in known)) return reading;
      const names = new Map(known.links.map(({ name, alternativeNames }) => [name, alternativeNames]));
      const named = (hop: Hop): Hop => ({ ...hop, alternativeNames: names.get(hop.dev ?? '') ?? [] });
      return { routes: reading.routes.map(route => ({ ...route, hops: route.hops.map(named) })) };
    },
  };
}

function toRoute(raw: z.infer<typeof row>, family: Family): Route[] {
  if (raw.dst === undefined) return [];
  return [
    {
      destination: destinationOf(raw.dst, family),
      table: String(raw.table ?? 'main'),
      type: raw.type ?? 'unicast',
      hops: (raw.nexthops ?? [raw]).map(toHop),
    },
  ];
}

function toHop({ gateway, via, dev, flags }: z.infer<typeof hop>): Hop {
  const next = gateway ?? via?.host;
  return { via: next === undefined ? undefined : (canonicalAddress(next) ?? next), dev, flags: flags ?? [] };
}

function destinationOf(text: string, family: Family): string {
  if (text === 'default') return family === 4 ? '0.0.0.0/0' : '::/0';
  const [address = '', length = family === 4 ? '32' : '128'] = text.split('/');
  return `${canonicalAddress(address) ?? address}/${length}`;
}

// Networks as the file names them: `10.9.0.0/24`.

/** Undefined when it is none, or when bits are set behind its length. */
function canonicalPrefix(text: string): string | undefined {
  const { address, length } = partsOf(text) ?? {};
  return address !== undefined && length !== undefined && networkAddress(address, length) === address
    ? `${address}/${length}`
    : undefined;
}

/** `length` is undefined when there is none, or one that cannot be. */
function partsOf(text: string): { readonly address: string; readonly length: number | undefined } | undefined {
  const [host = '', written, ...more] = text.split('/');
  const address = canonicalAddress(host);
  if (address === undefined || more.length > 0) return undefined;
  const length = /^(0|[1-9]\d{0,2})$/.test(written ?? '') ? Number(written) : undefined;
  return { address, length: length !== undefined && length <= (address.includes(':') ? 128 : 32) ? length : undefined };
}

/** What to write instead; undefined when it is no address at all. */
function whyNoPrefix(text: string): string | undefined {
  const shown = text.slice(0, 60);
  const { address, length } = partsOf(text) ?? {};
  if (address === undefined) return undefined;
  const whole = address.includes(':') ? 128 : 32;
  if (length !== undefined) {
    return `\`${shown}\` has bits behind its length: write the network, \`${networkAddress(address, length)}/${length}\``;
  }
  const usual = whole === 128 ? 64 : 24;
  const network = `${networkAddress(address, usual)}/${usual}`;
  return `\`${shown}\` has no prefix length: write the network, such as \`${network}\`, or for a route to that host alone \`${address}/${whole}\``;
}
