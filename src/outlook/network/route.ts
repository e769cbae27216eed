/** Predicts whether the route of a `route:` prerequisite exists again after a boot. */
import { addressOutlook } from '../../kinds/address-outlook.ts';
import { familyOf, isInNetwork } from '../../kinds/ip.ts';
import { goesThrough, readRoutes, routeName, type RouteSettings } from '../../kinds/route.ts';
import { byLastBoot, notKnown, returns, unitFolder, type Outlook, type RunningNode } from '../outlook.ts';
import { linksNow } from './current-links.ts';
import { networkOutlook } from './network.ts';
import type { SavedSettings } from './saved-settings.ts';

export async function routeOutlook({ route, via, dev, table }: RouteSettings, node: RunningNode): Promise<Outlook> {
  const hops = await node.once(`routes ${familyOf(route)}`, () =>
    readRoutes(familyOf(route), true, node.ports, node.signal),
  );
  if ('problem' in hops) return notKnown(hops.problem);

  const hop = hops.find(
    candidate => candidate.route === route && candidate.table === table && goesThrough(candidate, { via, dev }),
  );
  const name = `the route ${routeName({ route, via, dev, table })}`;
  if (hop?.dev === undefined) return notKnown(`${name} does not exist`);

  const { dev: link, protocol } = hop;
  if (protocol === 'kernel') {
    // The kernel adds a `proto kernel` route for the network of each local address. So the route returns after a reboot
    // if that address does.
    const addresses = (await linksNow(node)).find(candidate => candidate.name === link)?.addresses ?? [];
    const source = addresses.find(address => isInNetwork(address, route.split('/')[0] ?? ''));
    return source ? addressOutlook(source.local, node) : returns;
  }

  if (!/^(boot|static|dhcp|ra)$/.test(protocol))
    return byLastBoot(node, `a routing daemon sets ${name} (proto ${protocol})`, [unitFolder]);

  const isLearnt = protocol === 'dhcp' || protocol === 'ra';
  function isConfiguredIn({ routes, dynamicFamilies, hasOtherRoutes }: SavedSettings): boolean | undefined {
    if (isLearnt) return dynamicFamilies.includes(familyOf(route));
    const isSaved = routes.some(saved => saved.prefix === route && (via === undefined || saved.via === via));
    if (!isSaved && hasOtherRoutes) return undefined;
    // When muster reads the routes configured in NetworkManager or networkd, it does not learn which routing table they
    // go into. So it cannot predict whether a route in a table other than `main` returns after a reboot.
    return isSaved && table !== 'main' ? undefined : isSaved;
  }

  return networkOutlook({ name, link, isConfiguredIn }, node);
}
