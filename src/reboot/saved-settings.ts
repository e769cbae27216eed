/** What NetworkManager or networkd would set up on one interface at the next boot. */
import { canonicalAddress, networkAddress } from '../lib/ip-address.ts';

export interface SavedSettings {
  /** Its unit. */
  readonly manager: string;
  /** The file or the connection, as a message names it. */
  readonly place: string;
  /** Where the manager keeps all its settings. */
  readonly folders: readonly string[];
  /** Why these settings may not be those of the next boot. */
  readonly doubt: string | undefined;
  /** The interface comes up without anybody asking. */
  readonly isAutomatic: boolean;
  readonly toMakeAutomatic: string;
  /** The families for which it asks DHCP or a router. */
  readonly dynamicFamilies: readonly (4 | 6)[];
  readonly addresses: readonly string[];
  readonly routes: readonly SavedRoute[];
}

export interface SavedRoute {
  /** In its canonical form, always with its length. */
  readonly prefix: string;
  readonly via: string | undefined;
}

/** Takes the address of `10.0.0.5/24`. Empty if there is none. */
export function addressIn(text: string): string[] {
  const address = canonicalAddress(text.trim().split(/[/\s]/)[0] ?? '');
  return address === undefined ? [] : [address];
}

/** Without a destination, a gateway stands for the default route. Empty if both are missing. */
export function routeOf(destination: string, gateway: string): SavedRoute[] {
  const [[address], [via]] = [addressIn(destination), addressIn(gateway)];
  if (address === undefined)
    return via === undefined ? [] : [{ prefix: via.includes(':') ? '::/0' : '0.0.0.0/0', via }];
  const length = Number(/^\s*\S+?\/(\d+)/.exec(destination)?.[1] ?? (address.includes(':') ? 128 : 32));
  return [{ prefix: `${networkAddress(address, length)}/${length}`, via }];
}
