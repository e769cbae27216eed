/** Describes what a network manager would set up on one interface at the next boot. */
import { canonicalizeIpAddress, computeNetworkAddress } from '../../../lib/ip-address.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { monotonicToWallTime } from '../../../system/wall-time.ts';
import { readLatestChangeTimeInTree } from '../file-changes.ts';
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';

export interface SavedLinkSettings extends LinkAddressing {
  /** The unit of the manager. */
  readonly manager: string;
  /** The file or connection that holds these settings, worded for a message. */
  readonly place: string;
  /** The folders in which the manager keeps all its settings. */
  readonly folders: readonly string[];
  /** True if this manager has set the interface up in this boot. */
  readonly isCurrent: boolean;
  /** True if it has a lease of DHCP for the interface now. */
  readonly hasLease: boolean;
  /** The reason why these settings may not be those of the next boot. */
  readonly doubt?: string | undefined;
  /** Why the interface may fail some minutes after a boot, so that a good start does not disprove it. */
  readonly lateFailure?: string | undefined;
  /** True if the next boot would choose another file or connection than the one in use. */
  readonly isReplaced?: boolean;
  readonly obstacle?: LinkSetupFailure | undefined;
  /** The zone of firewalld that the manager puts the interface into. */
  readonly zone?: string | undefined;
}

/** Why a manager would not bring the interface up at all. */
export interface LinkSetupFailure {
  readonly reason: string;
  readonly remedy: string;
  /** True if the manager would not use these files even on request. */
  readonly isRefusal?: boolean;
}

export interface LinkAddressing {
  /** The IP versions (4, 6) for which the interface gets its addresses from DHCP or router advertisements. */
  readonly dynamicFamilies: readonly (4 | 6)[];
  readonly addresses: readonly string[];
  /** The routes, including those to the networks of the addresses. */
  readonly routes: readonly SavedRoute[];
  /** True if the manager derives further routes, which muster does not know. */
  readonly hasOtherRoutes?: boolean;
  /** The first address or gateway that muster does not wholly understand, and has therefore left out. */
  readonly unparsed?: string | undefined;
}

export const emptyLinkAddressing: LinkAddressing = { dynamicFamilies: [], addresses: [], routes: [] };

/** An empty destination means the default route, and an empty gateway a direct one. */
export type UnparsedRoute = readonly [destination: string, gateway: string];

/** Each entry of `addresses` includes its prefix length, as in `10.0.0.5/24`. */
export function parseStaticAddressing(
  addresses: readonly string[],
  routes: readonly UnparsedRoute[],
): Omit<LinkAddressing, 'dynamicFamilies'> {
  const all = [...addresses.map((address): UnparsedRoute => [address, '']), ...routes];
  return {
    addresses: addresses.flatMap(text => parseCidr(text)?.address ?? []),
    routes: all.flatMap(route => parseRoute(route) ?? []),
    unparsed: all.flat().find(text => text !== '' && parseCidr(text) === undefined),
  };
}

export function describeDisabledNetworkService(manager: string, link: string): LinkSetupFailure {
  const reason = `${manager} manages ${link}, but the boot does not start it`;
  return {
    reason,
    remedy: `start it at boot: systemctl unmask ${shellQuote(manager)} && systemctl enable ${shellQuote(manager)}`,
  };
}

export interface SavedRoute {
  /** The destination in its canonical form, always with its length. */
  readonly prefix: string;
  readonly via: string | undefined;
}

/** Parses `10.0.0.5/24` or a bare address. Any further text makes it invalid, as it does for the managers. */
export function parseCidr(text: string): { readonly address: string; readonly length: number } | undefined {
  const [, written = '', digits] = /^([^/]+)(?:\/(0|[1-9]\d*))?$/.exec(text) ?? [];
  const address = canonicalizeIpAddress(written);
  if (address === undefined) return undefined;
  const hostLength = address.includes(':') ? 128 : 32;
  const length = Number(digits ?? hostLength);
  return length > hostLength ? undefined : { address, length };
}

function parseRoute([destination, gateway]: UnparsedRoute): SavedRoute | undefined {
  const via = canonicalizeIpAddress(gateway);
  if (via === undefined && gateway !== '') return undefined;
  if (via !== undefined && destination === '') return { prefix: via.includes(':') ? '::/0' : '0.0.0.0/0', via };

  const parsed = parseCidr(destination);
  if (parsed === undefined) return undefined;
  const isDirect = via === '0.0.0.0' || via === '::';
  return {
    prefix: `${computeNetworkAddress(parsed.address, parsed.length)}/${parsed.length}`,
    via: isDirect ? undefined : via,
  };
}

/** True if the address lies in a prefix such as `10.0.0.0/24`, or is that address if there is no length. */
export function isAddressInCidr(address: string, prefix: string): boolean {
  const parsed = parseCidr(prefix);
  return (
    parsed !== undefined &&
    computeNetworkAddress(address, parsed.length) === computeNetworkAddress(parsed.address, parsed.length)
  );
}

/** True if the manager has read these files or folders at its start as they are now. */
export async function areFilesUnchangedSinceUnitStart(
  paths: readonly string[],
  manager: string,
  node: PrerequisiteForecastContext,
): Promise<boolean> {
  const { files, clock } = node.ports;
  const changes = await Promise.all(paths.map(path => readLatestChangeTimeInTree(path, files)));
  return Math.max(...changes) <= monotonicToWallTime((await node.unit(manager)).inactiveExitAt, clock);
}
