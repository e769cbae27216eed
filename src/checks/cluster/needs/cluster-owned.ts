/** Recognises the mounts and units that belong to the cluster, or that cannot start without it. */
import type { Resource } from '../../../cluster/cib.ts';
import { readCorosyncConf } from '../../../cluster/corosync-conf.ts';
import { deviceOf, serversOf, type Mount } from '../../../cluster/fstab.ts';
import { clusterSoftware } from '../../../cluster/units.ts';
import { isOfMuster } from '../../../gate/units.ts';
import { isUnitName, pathOfUnit } from '../../../systemd/unit-name.ts';
import { clusterProvides, isBelow, readDrbd, type Provided } from '../../cluster-provides.ts';
import { collect } from '../../../lib/flat-map-async.ts';
import type { NodeFacts } from '../../node-facts.ts';
import { readMount } from './mounts.ts';
import { isRunByPacemaker, servedByCluster, type ClusterHosts } from './own-servers.ts';

/** Returns why only the cluster may bring up this mount, or undefined if the mount is independent of it. */
export function whyOfCluster(mount: Mount, cluster: ClusterHosts): string | undefined {
  if (cluster.provided.some(provided => providesMount(provided, mount))) return 'a resource of the cluster provides it';
  if (serversOf(mount).some(({ host }) => isRunByPacemaker(host, mount.type, cluster))) return servedByCluster;
  if (/^(gfs2|ocfs2)$/.test(mount.type)) return `${mount.type} may need the lock manager of the cluster (dlm)`;
  return undefined;
}

function providesMount(provided: Provided, { path, source, type, unit = '' }: Mount): boolean {
  if (provided.units.includes(unit) || isBelow(path, provided) || isBelow(source, provided)) return true;
  const { agent, parameters } = provided.by;
  return type === 'zfs' && agent.endsWith(':ZFS') && source.split('/')[0] === parameters.get('pool');
}

export function providedOn(node: NodeFacts): Promise<Provided[]> {
  return node.once('provided', async () => clusterProvides(await node.cib(), await readDrbd(node.files)));
}

/** True if the unit is part of the cluster software, or a resource provides it. */
export function isClusterUnit(name: string, node: NodeFacts): Promise<boolean> {
  return node.once(`cluster unit ${name}`, async () => {
    if (isOfMuster(name) || clusterSoftware.includes(name) || (await readResourceUnits(node)).includes(name))
      return true;
    if (!/\.(mount|device)$/.test(name)) return false;
    if ((await providedOn(node)).some(provided => isBelow(pathOfUnit(name), provided))) return true;

    const mount = await readMount(name, node);
    if (mount === undefined) return false;
    return whyOfCluster(mount, await readHosts(mount, node)) !== undefined || isOnClusterDisk(mount, node);
  });
}

/** These OCF agents run a daemon without its unit, which a package may have left enabled. */
const servicesOfAgents: readonly (readonly [agent: RegExp, services: readonly string[]])[] = [
  [/^(mysql|mariadb|galera)$/, ['mariadb', 'mysql', 'mysqld']],
  [/^pgsql(ms)?$/, ['postgresql']],
  [/^apache$/, ['apache2', 'httpd']],
  [/^redis$/, ['redis', 'redis-server']],
  [/^rabbitmq/, ['rabbitmq-server']],
];
const namedLikeService = /^lsb:|^ocf:.*:(drbd|named|nginx|postfix|slapd)$/;

export function servicesRunBy({ agent }: Resource): string[] {
  const [standard, ...rest] = agent.split(':');
  const type = rest.at(-1) ?? '';
  if (namedLikeService.test(agent)) return [`${type}.service`].filter(isUnitName);
  if (standard !== 'ocf') return [];
  const [, services = []] = servicesOfAgents.find(([agents]) => agents.test(type)) ?? [];
  return services.map(name => `${name}.service`);
}

/** Includes the real names, because a resource may name its unit by an alias. */
function readResourceUnits(node: NodeFacts): Promise<string[]> {
  return node.once('resource units', async () => {
    const names = (await providedOn(node)).flatMap(({ by, units }) => [...units, ...servicesRunBy(by)]);
    const states = await node.states(names);
    return [...states.values()].flatMap(({ name, id }) => [name, id]);
  });
}

/** Compares real paths, because /etc/fstab and a resource may have different names for one disk. */
async function isOnClusterDisk({ source }: Mount, node: NodeFacts): Promise<boolean> {
  const realDevices = async (text: string): Promise<string[]> => {
    const device = deviceOf(text);
    return device === undefined ? [] : [(await node.files.realPath(device)) ?? device];
  };
  const [device] = await realDevices(source);
  if (device === undefined) return false;

  const provided = await providedOn(node);
  const resourceDisks = await node.once('resource disks', () =>
    collect(
      provided.flatMap(({ by }) => [...by.parameters.values()]),
      realDevices,
    ),
  );
  return resourceDisks.includes(device) || provided.some(byResource => isBelow(device, byResource));
}

async function readHosts(mount: Mount, node: NodeFacts): Promise<ClusterHosts> {
  const resolving = serversOf(mount).map(async ({ host }) => [host, await node.addressesOf(host)] as const);
  return {
    resolved: new Map(await Promise.all(resolving)),
    hostname: await readHostname(node),
    corosyncConf: await readCorosyncConf(node.files),
    hosts: (await node.files.read('/etc/hosts')) ?? '',
    cib: await node.cib(),
    provided: await providedOn(node),
    ownAddresses: [],
  };
}

export async function readHostname({ files }: NodeFacts): Promise<string> {
  return ((await files.read('/proc/sys/kernel/hostname')) ?? '').trim();
}
