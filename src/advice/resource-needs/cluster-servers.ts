/** Recognises the servers that Pacemaker runs. If nodes waited for them, none would start after a power cut. */
import { parseCorosyncNodes } from '../../cluster/corosync-conf.ts';
import { resolveHostWithoutDns } from '../../cluster/host-names.ts';
import type { Cib, CibResource } from '../../cluster/pacemaker/cib.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { ProvidedByResource } from '../cluster/provided-by-resources.ts';

export interface ClusterHostFacts {
  readonly hostname: string;
  readonly corosyncConf: string | undefined;
  /** The text of /etc/hosts. */
  readonly hosts: string;
  readonly cib: Cib | undefined;
  readonly provided: readonly ProvidedByResource[];
  readonly ownAddresses: readonly { readonly local: string }[];
  /** Maps the name of a server to its addresses. */
  readonly resolved: ReadonlyMap<string, readonly string[]>;
}

export const servedByClusterReason = 'Pacemaker runs its server';

/** True if the server has a floating address, or a resource serves `type`, which is that of a file system or `iscsi`. */
export function isServerRunByPacemaker(host: string, type: string, cluster: ClusterHostFacts): boolean {
  const floating = cluster.provided.flatMap(({ addresses }) => addresses);
  if (lookUpAddresses(host, cluster).some(address => floating.includes(address))) return true;
  if (!cluster.cib?.resources.some(resource => serves(resource, type))) return false;
  // These servers often use a network that the configuration of the cluster does not name.
  return /^lustre$|glusterfs$/.test(type) || isClusterNode(host, cluster);
}

export function isClusterNode(host: string, cluster: ClusterHostFacts): boolean {
  const { corosyncConf = '', cib, hostname, hosts, ownAddresses } = cluster;
  const members = parseCorosyncNodes(corosyncConf).flatMap(({ names, addresses }) => [...names, ...addresses]);
  const names = ['localhost', hostname, ...members, ...(cib?.nodes ?? [])].filter(name => name !== '');
  if (names.some(name => name.toLowerCase() === host.toLowerCase())) return true;

  const nodeAddresses = [
    ...ownAddresses.map(({ local }) => local),
    ...names.flatMap(name => resolveHostWithoutDns(name, hosts)),
  ];
  return lookUpAddresses(host, cluster).some(address => isLoopback(address) || nodeAddresses.includes(address));
}

function lookUpAddresses(host: string, { resolved, hosts }: ClusterHostFacts): readonly string[] {
  return resolved.get(host) ?? resolveHostWithoutDns(host, hosts);
}

const serverAgents: readonly (readonly [type: RegExp, agent: RegExp])[] = [
  [/^(nfs4?|auto|)$/, /:(nfsserver|exportfs|ganesha_nfsd|nfs(-server|-kernel-server|-ganesha)?)(\.service)?$/],
  [/^(cifs|smb3)$/, /:(smbd?|samba|smb-share|ctdb)(\.service)?$/i],
  [/^iscsi$/, /:(iSCSITarget|iSCSILogicalUnit|SCST\w+|scst|tgtd?|target|rtslib-fb-targetctl)(\.service)?$/],
  [/glusterfs$/, /:(glusterd|glusterfs-server|glusterfs:volume)(\.service)?$/],
  [/ceph$/, /:ceph([:-](mon|osd|mds))?([@.].*)?$/],
  [/^lustre$/, /:Lustre$/],
];

function serves({ agent, parameters }: CibResource, type: string): boolean {
  if (type === 'lustre' && parameters.get('fstype') === 'lustre') return !parameters.get('device')?.includes(':/');
  return serverAgents.some(([types, agents]) => types.test(type) && agents.test(agent));
}
