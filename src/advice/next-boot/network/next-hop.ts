/** Compares the route that the kernel takes to an address with the one that the saved settings would give it. */
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { getIpFamily } from '../../../prerequisites/shared/ip-command.ts';
import type { NextBootContext } from '../context.ts';
import { runForecastTool } from '../run-tool.ts';
import { readCachedNetworkLinks } from './current-links.ts';
import { readSavedLinkSettings, type NetworkRequirement } from './forecast-network.ts';
import {
  areFilesUnchangedSinceUnitStart,
  isAddressInCidr,
  type SavedLinkSettings,
  type SavedRoute,
} from './saved-settings.ts';

interface NextHop {
  readonly link: string;
  readonly via: string | undefined;
}

/** Returns undefined if there is no route. This sends no packet. */
export function findNextHop(address: string, node: NextBootContext): Promise<NextHop | undefined> {
  return node.cached(`next hop to ${address}`, async () => {
    const { stdout } = await runForecastTool(['ip', 'route', 'get', address], node);
    const link = /\bdev (\S+)/.exec(stdout)?.[1];
    return link === undefined ? undefined : { link, via: /\bvia (\S+)/.exec(stdout)?.[1] };
  });
}

const getPrefixLength = ({ prefix }: SavedRoute): number => Number(prefix.split('/')[1]);

/** Only the way that is in use is known to work, so any other saved one leaves a doubt. */
export async function createRouteRequirement(
  address: string,
  { link, via }: NextHop,
  node: NextBootContext,
): Promise<NetworkRequirement> {
  const family = getIpFamily(address);
  const leadsThere = ({ prefix }: SavedRoute): boolean => isAddressInCidr(address, prefix);
  const saved = await readSavedLinkSettings(link, node);
  const isUnchanged =
    saved === undefined || (await areFilesUnchangedSinceUnitStart(saved.folders, saved.manager, node));
  const competingRoutes = isUnchanged ? [] : (await readRoutesOfOtherLinks(link, node)).filter(leadsThere);
  const addresses = (await readCachedNetworkLinks(node)).find(({ name }) => name === link)?.addresses ?? [];
  const hasDynamicAddress = addresses.some(({ local, dynamic }) => dynamic && getIpFamily(local) === family);
  // Routers announce themselves with a link-local address.
  const isLinkLocal = (via ?? address).startsWith('fe80:');
  const learnsRoutes = ({ dynamicFamilies, hasLease }: SavedLinkSettings): boolean =>
    dynamicFamilies.includes(family) && (hasLease || hasDynamicAddress || isLinkLocal);

  function isConfiguredIn(settings: SavedLinkSettings): boolean | undefined {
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
    const reachesGateway = routes.some(route => route.via === undefined && isAddressInCidr(via, route.prefix));
    return reachesGateway ? true : undefined;
  }

  return { name: `a route to ${address}${via === undefined ? '' : ` via ${via}`}`, link, isConfiguredIn };
}

/** Returns the saved routes of the other interfaces that have an address. */
async function readRoutesOfOtherLinks(link: string, node: NextBootContext): Promise<SavedRoute[]> {
  const others = (await readCachedNetworkLinks(node)).filter(
    ({ name, addresses }) =>
      name !== link && name !== 'lo' && addresses.some(({ local }) => !local.startsWith('fe80:')),
  );
  return flatMapAsync(others, async ({ name }) => [...((await readSavedLinkSettings(name, node))?.routes ?? [])]);
}
