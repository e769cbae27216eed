/** Whether an interface, an address or a route is there again after a boot. */
import { usualConf } from '../cluster/corosync-conf.ts';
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
} from './outlook.ts';
import type { SavedSettings } from './saved-settings.ts';
import { startsAtBoot } from './units.ts';

/** Where any manager of the network keeps its settings. corosync.conf says which address is a ring. */
const allSettings = [
  ...['/etc/network', '/etc/netplan', '/etc/sysconfig/network', '/etc/sysconfig/network-scripts'],
  ...['/etc/systemd/network', '/etc/NetworkManager/system-connections', unitFolder, usualConf],
];

export interface NetworkThing {
  /** `10.0.0.5`, `the route default`. */
  readonly name: string;
  readonly link: string;
  /** Undefined if the settings do not tell. */
  isIn(saved: SavedSettings): boolean | undefined;
}

/** Undefined unless NetworkManager or networkd manages this interface. */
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

  const loss = saved.isAutomatic
    ? lost(
        'network-not-saved',
        `${name} is on ${link} now, but it is not in ${place}`,
        orRemove(`add it to ${place}`, node),
      )
    : lost('network-not-saved', `${place} does not bring ${link} up at boot`, saved.toMakeAutomatic);
  const outlook = await lostUnlessUnchanged(node, loss, folders);
  return outlook.is === 'returns' ? byLastBoot(node, loss.reason, [usualConf]) : outlook;
}
