/** Predicts whether an address of this node is there again after a boot. */
import { matchNodeToHostname, parseCorosyncNodes, readCorosyncConf } from '../../../cluster/corosync-conf.ts';
import { resolveHostWithoutDns } from '../../../cluster/host-names.ts';
import { getIpFamily, type NetworkLink } from '../../../prerequisites/shared/ip-command.ts';
import { readCachedNetworkLinks } from '../network/current-links.ts';
import { forecastNetworkRequirement, readSavedLinkSettings } from '../network/forecast-network.ts';
import type { SavedLinkSettings } from '../network/saved-settings.ts';
import {
  lostAfterReboot,
  setEffectIfUnmetNow,
  unknownAfterReboot,
  type LostAfterReboot,
  type PrerequisiteForecast,
  type PrerequisiteForecastContext,
} from './prerequisite-forecast.ts';

export async function forecastAddress(
  scopedAddress: string,
  node: PrerequisiteForecastContext,
): Promise<PrerequisiteForecast> {
  const [address = ''] = scopedAddress.split('%');
  const links = await readCachedNetworkLinks(node);
  const link = links.find(({ addresses }) => addresses.some(({ local }) => local === address));
  if (link)
    return forecastNetworkRequirement(
      { name: address, link: link.name, isConfiguredIn: saved => isSaved(address, link, saved) },
      node,
    );

  // No interface has the IP address now, but the network configuration on disk may still assign it at the next boot.
  // Somebody may have removed the address by hand, or configured it without applying it.
  for (const { name } of links) {
    if (!(await readSavedLinkSettings(name, node))?.addresses.includes(address)) continue;
    return setEffectIfUnmetNow(
      unknownAfterReboot(`${address} is in the settings of ${name}, but not on that interface now`),
      'harmless',
    );
  }

  return (await findRingAddressConflict(address, node)) ?? unknownAfterReboot(`${address} is on no interface`);
}

function isSaved(
  address: string,
  link: NetworkLink,
  { addresses, dynamicFamilies, hasLease }: SavedLinkSettings,
): boolean | undefined {
  if (addresses.includes(address) || address.startsWith('fe80:')) return true;
  const family = getIpFamily(address);
  if (!dynamicFamilies.includes(family)) return false;
  const leased = link.addresses.filter(({ local, dynamic }) => dynamic && getIpFamily(local) === family);
  // The interface uses DHCP, but none of its IPv4 addresses expires. A DHCP lease may be endless, as on Azure, so
  // muster cannot tell whether the address came from DHCP and returns after a reboot.
  if (leased.length === 0 && family === 4 && hasLease) return undefined;
  return leased.some(({ local }) => local === address);
}

/**
 * Reports an `address:` prerequisite that names a ring address which corosync.conf does not give to this node. That
 * happens after the node was moved, restored or cloned.
 */
async function findRingAddressConflict(
  address: string,
  node: PrerequisiteForecastContext,
): Promise<LostAfterReboot | undefined> {
  const { files } = node.ports;
  const [conf = '', hosts = '', hostname = ''] = await Promise.all([
    readCorosyncConf(files),
    files.read('/etc/hosts'),
    files.read('/proc/sys/kernel/hostname'),
  ]);
  const nodes = parseCorosyncNodes(conf);
  const own = matchNodeToHostname(hostname.trim(), nodes);
  const owner = nodes.find(({ addresses }) =>
    addresses.some(ring => resolveHostWithoutDns(ring, hosts).includes(address)),
  );
  if (own === undefined || owner === own) return undefined;
  if (owner === undefined && !/^ring\d*$/.test(node.name)) return undefined;

  const inConf = owner ? `gives it to ${owner.name}` : `has ${own.addresses.join(' and ')} for this node`;
  const reason = `the prerequisites file has the ring address ${address}, but corosync.conf ${inConf}`;
  return lostAfterReboot(
    'ring-changed',
    reason,
    `remove ${node.name} from the prerequisites, because muster waits for the ring address by itself`,
  );
}
