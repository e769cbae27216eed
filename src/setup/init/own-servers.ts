/**
 * Recognises servers that work only once this cluster runs. If nodes waited for them, none would start after a power
 * cut.
 */
import { clusterNodes } from '../../cluster/corosync-conf.ts';
import type { Mount } from '../../cluster/fstab.ts';
import { knownAddresses } from '../../cluster/host-names.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { NodeEvidence } from './evidence.ts';

/** Makes a test for whether a host, by address or by name, is this node, a peer or an address of a resource. */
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
 * True if the cluster itself serves Lustre or Gluster. Their servers often have addresses in a network of their own,
 * which no file of the cluster names.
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
