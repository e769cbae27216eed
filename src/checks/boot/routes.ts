/** Compares the route that the kernel takes to an address with the one that the saved settings would give it. */
import { familyOf } from '../../kinds/ip.ts';
import { linksNow } from '../../outlook/network/current-links.ts';
import { savedSettingsOf, type NetworkThing } from '../../outlook/network/network.ts';
import {
  isInPrefix,
  isUnchangedSinceStart,
  type SavedRoute,
  type SavedSettings,
} from '../../outlook/network/saved-settings.ts';
import { askOwner } from '../../outlook/owners.ts';
import { collect } from '../../lib/flat-map-async.ts';
import type { BootNode } from './boot-node.ts';

interface NextHop {
  readonly link: string;
  readonly via: string | undefined;
}

/** Returns undefined if there is no route. This sends no packet. */
export function nextHopTo(address: string, node: BootNode): Promise<NextHop | undefined> {
  return node.once(`next hop to ${address}`, async () => {
    const { stdout } = await askOwner(['ip', 'route', 'get', address], node);
    const link = /\bdev (\S+)/.exec(stdout)?.[1];
    return link === undefined ? undefined : { link, via: /\bvia (\S+)/.exec(stdout)?.[1] };
  });
}

const getPrefixLength = ({ prefix }: SavedRoute): number => Number(prefix.split('/')[1]);

/** Only the way that is in use is known to work, so any other saved one leaves a doubt. */
export async function routeTo(address: string, { link, via }: NextHop, node: BootNode): Promise<NetworkThing> {
  const family = familyOf(address);
  const leadsThere = ({ prefix }: SavedRoute): boolean => isInPrefix(address, prefix);
  const saved = await savedSettingsOf(link, node);
  const isUnchanged = saved === undefined || (await isUnchangedSinceStart(saved.folders, saved.manager, node));
  const competingRoutes = isUnchanged ? [] : (await readRoutesOfOtherLinks(link, node)).filter(leadsThere);
  const addresses = (await linksNow(node)).find(({ name }) => name === link)?.addresses ?? [];
  const hasDynamicAddress = addresses.some(({ local, dynamic }) => dynamic && familyOf(local) === family);
  // Routers announce themselves with a link-local address.
  const isLinkLocal = (via ?? address).startsWith('fe80:');
  const learnsRoutes = ({ dynamicFamilies, hasLease }: SavedSettings): boolean =>
    dynamicFamilies.includes(family) && (hasLease || hasDynamicAddress || isLinkLocal);

  function isConfiguredIn(settings: SavedSettings): boolean | undefined {
    const { routes, hasOtherRoutes } = settings;
    const isLearnt = learnsRoutes(settings);
    const own = routes.filter(leadsThere);
    if (own.length === 0 && isLearnt) return true;
    if (own.length === 0) return hasOtherRoutes || competingRoutes.length > 0 ? undefined : false;

    const longest = Math.max(...own.map(getPrefixLength));
    if (competingRoutes.some(route => getPrefixLength(route) >= longest)) return undefined;
    const gateways = own.filter(route => getPrefixLength(route) === longest).map(route => route.via);
    if (isUnchanged && gateways.includes(via)) return true;
    if (gateways.some(gateway => gateway !== via)) return undefined;
    if (via === undefined || isLearnt || isLinkLocal) return true;
    const reachesGateway = routes.some(route => route.via === undefined && isInPrefix(via, route.prefix));
    return reachesGateway ? true : undefined;
  }

  return { name: `a route to ${address}${via === undefined ? '' : ` via ${via}`}`, link, isConfiguredIn };
}

/** Returns the saved routes of the other interfaces that have an address. */
async function readRoutesOfOtherLinks(link: string, node: BootNode): Promise<SavedRoute[]> {
  const others = (await linksNow(node)).filter(
    ({ name, addresses }) =>
      name !== link && name !== 'lo' && addresses.some(({ local }) => !local.startsWith('fe80:')),
  );
  return collect(others, async ({ name }) => [...((await savedSettingsOf(name, node))?.routes ?? [])]);
}
