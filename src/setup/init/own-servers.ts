/**
 * Recognises servers that work only once this cluster runs. If nodes waited for them, none would start after a power
 * cut.
 */
import { clusterNodes } from '../../cluster/corosync-conf.ts';
import type { Mount } from '../../cluster/fstab.ts';
import { knownAddresses } from '../../cluster/host-names.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { NodeEvidence } from './evidence.ts';

/**
 * Returns a function that says whether a host name or address belongs to this cluster: to this node, a peer or a
 * floating IP resource.
 */
export function clusterHostTest(evidence: NodeEvidence): (host: string) => boolean {
  const { corosyncConf = '', cib, hostname, hosts, provided, ownAddresses, resolved } = evidence;
  const members = clusterNodes(corosyncConf).flatMap(({ names, addresses }) => [...names, ...addresses]);
  const names = new Set(['localhost', hostname, ...members, ...(cib?.nodes ?? [])].map(name => name.toLowerCase()));
  const addresses = new Set([
    ...provided.flatMap(each => each.addresses),
    ...ownAddresses.map(({ local }) => local),
    ...[...names].flatMap(name => (name === '' ? [] : knownAddresses(name, hosts))),
  ]);

  return host => {
    if (names.has(host.toLowerCase())) return true;
    const behind = resolved.get(host) ?? knownAddresses(host, hosts);
    return behind.some(address => isLoopback(address) || addresses.has(address));
  };
}

/**
 * True if the mount is Lustre or Gluster and this cluster has resources that serve that type. Comparing addresses is
 * not enough, because such servers often use a network that the cluster's configuration does not name.
 */
export function servesThatType({ type }: Pick<Mount, 'type'>, { cib }: NodeEvidence): boolean {
  const resources = cib?.resources ?? [];
  if (type.endsWith('glusterfs')) return resources.some(({ agent }) => /:(glusterd|glusterfs:volume)\b/.test(agent));
  if (type !== 'lustre') return false;
  return resources.some(({ agent, parameters }) => {
    const isTarget = parameters.get('fstype') === 'lustre' && !parameters.get('device')?.includes(':/');
    return isTarget || agent.endsWith(':Lustre');
  });
}

export const servedByCluster = 'its server is part of this cluster';
