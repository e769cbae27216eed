/** Predicts whether an interface, an address or a route is there again after a boot. */
import { usualConf } from '../../cluster/corosync-conf.ts';
import { ifupdownSettings } from './ifupdown.ts';
import { networkdSettings } from './networkd.ts';
import { networkManagerSettings } from './network-manager.ts';
import {
  byLastBoot,
  lost,
  lostUnlessUnchanged,
  orRemove,
  returns,
  unitFolder,
  type Outlook,
  type RunningNode,
} from '../outlook.ts';
import type { SavedSettings } from './saved-settings.ts';

/**
 * The paths that configure the network, and corosync.conf, which names the ring addresses. If one has changed, the last
 * boot no longer proves that an address or route comes back.
 */
const allSettings = [
  ...['/etc/network', '/etc/netplan', '/etc/sysconfig/network', '/etc/sysconfig/network-scripts'],
  ...['/etc/systemd/network', '/etc/NetworkManager/system-connections', unitFolder, usualConf],
];

export interface NetworkThing {
  /** The name for messages, such as `10.0.0.5` or `the route default`. */
  readonly name: string;
  readonly link: string;
  /**
   * True if the saved settings set up this interface, address or route. Returns undefined
   * if muster cannot tell from them.
   */
  isIn(saved: SavedSettings): boolean | undefined;
}

/** Asks every manager, because another one may take the interface over at the boot. Returns undefined if none has it. */
export function savedSettingsOf(link: string, node: RunningNode): Promise<SavedSettings | undefined> {
  return node.once(`settings of ${link}`, async () => {
    const answers = await Promise.all(
      [networkdSettings, networkManagerSettings, ifupdownSettings].map(ask => ask(link, node)),
    );
    const all = answers.filter(one => one !== undefined).toSorted((a, b) => Number(b.isCurrent) - Number(a.isCurrent));
    const working = all.filter(({ obstacle }) => obstacle === undefined);
    const current = all.find(({ isCurrent }) => isCurrent);
    if (current && working.includes(current)) return current;
    const successor = working.find(
      one => one.addresses.length > 0 || (current?.hasLease && one.dynamicFamilies.includes(4)),
    );
    return successor ?? current;
  });
}

export async function networkOutlook(thing: NetworkThing, node: RunningNode): Promise<Outlook> {
  const { name, link } = thing;
  if (link === 'lo' && /^(lo$|127\.|::1$)/.test(name)) return returns;

  const saved = await savedSettingsOf(link, node);
  if (saved === undefined)
    return byLastBoot(
      node,
      `muster knows no network manager of ${link}, so it cannot tell what sets up ${name}`,
      allSettings,
    );

  const { obstacle, doubt, place, folders } = saved;
  if (obstacle)
    return lostUnlessUnchanged(node, lost('network-not-saved', obstacle.reason, obstacle.remedy), [
      ...folders,
      unitFolder,
    ]);
  if (doubt !== undefined) return byLastBoot(node, doubt, allSettings);

  const isSaved = thing.isIn(saved);
  if (isSaved) return returns;
  if (isSaved === undefined)
    return byLastBoot(node, `muster cannot tell whether ${place} sets up ${name}`, allSettings);

  const reason = `${name} is on ${link} now, but it is not in ${place}`;
  const outlook = await lostUnlessUnchanged(
    node,
    lost('network-not-saved', reason, orRemove(`add it to ${place}`, node)),
    folders,
  );
  return outlook.is === 'returns' ? byLastBoot(node, reason, [usualConf]) : outlook;
}
