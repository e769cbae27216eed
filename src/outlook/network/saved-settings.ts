/** Describes what NetworkManager or networkd would set up on one interface at the next boot. */
import { canonicalAddress, networkAddress } from '../../lib/ip-address.ts';

export interface SavedSettings {
  /** The unit of the network manager. */
  readonly manager: string;
  /** The networkd file or NetworkManager connection that holds these settings, worded for a message. */
  readonly place: string;
  /** The folders in which the manager keeps all its settings. */
  readonly folders: readonly string[];
  /** The reason why these settings may not be those of the next boot. */
  readonly doubt: string | undefined;
  /** True if the network manager brings the interface up by itself at boot. */
  readonly isAutomatic: boolean;
  readonly toMakeAutomatic: string;
  /** The IP versions (4, 6) for which the interface gets its addresses from DHCP or router advertisements. */
  readonly dynamicFamilies: readonly (4 | 6)[];
  readonly addresses: readonly string[];
  readonly routes: readonly SavedRoute[];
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
