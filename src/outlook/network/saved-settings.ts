/** Describes what a network manager would set up on one interface at the next boot. */
import { canonicalAddress, networkAddress } from '../../lib/ip-address.ts';
import { shellQuote } from '../../lib/shell.ts';

export interface SavedSettings extends Addressing {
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
  readonly obstacle?: NetworkObstacle | undefined;
  /** The zone of firewalld that the manager puts the interface into. */
  readonly zone?: string | undefined;
}

/** Why a manager would not bring the interface up at all. */
export type NetworkObstacle = Readonly<Record<'reason' | 'remedy', string>>;

export interface Addressing {
  /** The IP versions (4, 6) for which the interface gets its addresses from DHCP or router advertisements. */
  readonly dynamicFamilies: readonly (4 | 6)[];
  readonly addresses: readonly string[];
  /** The routes, including those to the networks of the addresses. */
  readonly routes: readonly SavedRoute[];
  /** True if the manager derives further routes, which muster does not know. */
  readonly hasOtherRoutes?: boolean;
}

export const noAddressing: Addressing = { dynamicFamilies: [], addresses: [], routes: [] };

/** `written` are addresses with their prefix length. */
export function staticAddressing(
  written: readonly string[],
  routes: readonly SavedRoute[],
): Omit<Addressing, 'dynamicFamilies'> {
  return { addresses: written.flatMap(addressIn), routes: [...written.flatMap(one => routeOf(one, '')), ...routes] };
}

export function notStarted(manager: string, link: string): NetworkObstacle {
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

/** Returns the address of a text such as `10.0.0.5/24` as a list, which is empty if there is none. */
export function addressIn(text: string): string[] {
  const address = canonicalAddress(text.trim().split(/[/\s]/)[0] ?? '');
  return address === undefined ? [] : [address];
}

/**
 * Builds a route from the configured destination and gateway, as a list of one, or an empty list if both are missing. A
 * gateway without a destination means the default route.
 */
export function routeOf(destination: string, gateway: string): SavedRoute[] {
  const [address] = addressIn(destination);
  const [via] = addressIn(gateway);
  if (address === undefined) {
    if (via === undefined) return [];
    return [{ prefix: via.includes(':') ? '::/0' : '0.0.0.0/0', via }];
  }

  const hostLength = address.includes(':') ? 128 : 32;
  const length = Number(/^\s*\S+?\/(\d+)/.exec(destination)?.[1] ?? hostLength);
  return [{ prefix: `${networkAddress(address, length)}/${length}`, via }];
}

/** True if the address lies in a prefix such as `10.0.0.0/24`, or is that address if there is no length. */
export function isInPrefix(address: string, prefix: string): boolean {
  const [route] = routeOf(prefix, '');
  const [network = '', length] = route?.prefix.split('/') ?? [];
  return network.includes(':') === address.includes(':') && networkAddress(address, Number(length)) === network;
}
