/** Predicts whether an interface, an address or a route is there again after a boot. */
import { usualConf } from '../../cluster/corosync-conf.ts';
import { networkdSettings } from './networkd.ts';
import { networkManagerSettings } from './network-manager.ts';
import {
  byLastBoot,
  lost,
  lostUnlessUnchanged,
  orRemove,
  returns,
  unitFolder,
  type Lost,
  type Outlook,
  type RunningNode,
} from '../outlook.ts';
import type { SavedSettings } from './saved-settings.ts';
import { startsAtBoot } from '../units.ts';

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
   * True if the saved settings of NetworkManager or networkd set up this interface, address or route. Returns undefined
   * if muster cannot tell from them.
   */
  isIn(saved: SavedSettings): boolean | undefined;
}

/** Returns the saved settings of an interface, or undefined if neither NetworkManager nor networkd manages it. */
export function savedSettingsOf(link: string, node: RunningNode): Promise<SavedSettings | undefined> {
  return node.once(`settings of ${link}`, async () => {
    return (await networkdSettings(link, node)) ?? networkManagerSettings(link, node);
  });
}

export async function networkOutlook(thing: NetworkThing, node: RunningNode): Promise<Outlook> {
  const { name, link } = thing;
  if (link === 'lo' && /^(lo$|127\.|::1$)/.test(name)) return returns;

  const saved = await savedSettingsOf(link, node);
  if (saved === undefined)
    return byLastBoot(
      node,
      `neither NetworkManager nor networkd manages ${link}, so muster cannot tell what sets up ${name}`,
      allSettings,
    );
  if (saved.doubt !== undefined) return byLastBoot(node, saved.doubt, allSettings);

  const { manager, place, folders } = saved;
  if (!(await startsAtBoot(manager, node)))
    return byLastBoot(node, `${manager} manages ${link}, but no unit of the boot starts it`, allSettings);

  const isSaved = thing.isIn(saved);
  if (saved.isAutomatic && isSaved) return returns;
  if (saved.isAutomatic && isSaved === undefined)
    return byLastBoot(node, `muster cannot tell whether ${place} sets up ${name}`, allSettings);

  const loss = lossOf(thing, saved, node);
  const outlook = await lostUnlessUnchanged(node, loss, folders);
  return outlook.is === 'returns' ? byLastBoot(node, loss.reason, [usualConf]) : outlook;
}

/**
 * Says why the saved network settings would not restore an interface, address or route after a reboot, and how to
 * correct them.
 */
function lossOf({ name, link }: NetworkThing, saved: SavedSettings, node: RunningNode): Lost {
  const { place } = saved;
  if (!saved.isAutomatic)
    return lost('network-not-saved', `${place} does not bring ${link} up at boot`, saved.toMakeAutomatic);

  const reason = `${name} is on ${link} now, but it is not in ${place}`;
  return lost('network-not-saved', reason, orRemove(`add it to ${place}`, node));
}
