/** Recognises the mounts and units that belong to the cluster, or that cannot start without it. */
import { readCorosyncConf } from '../../cluster/corosync-conf.ts';
import type { CibResource } from '../../cluster/pacemaker/cib.ts';
import { getMountSourceDevice, parseMountServers, type FstabEntry } from '../../cluster/storage/fstab.ts';
import { clusterSoftwareUnits } from '../../cluster/unit-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import { isUnitName, unitNameToPath } from '../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import {
  isPathProvidedBy,
  listProvidedByResources,
  readDrbdConfigs,
  type ProvidedByResource,
} from '../cluster/provided-by-resources.ts';
import { isServerRunByPacemaker, servedByClusterReason, type ClusterHostFacts } from './cluster-servers.ts';
import { readMountUnitSettings } from './mounts.ts';

/** Returns why only the cluster may bring up this mount, or undefined if the mount is independent of it. */
export function explainWhyClusterOwnsMount(mount: FstabEntry, cluster: ClusterHostFacts): string | undefined {
  if (cluster.provided.some(provided => providesMount(provided, mount))) return 'a resource of the cluster provides it';
  if (parseMountServers(mount).some(({ host }) => isServerRunByPacemaker(host, mount.type, cluster)))
    return servedByClusterReason;
  if (/^(gfs2|ocfs2)$/.test(mount.type)) return `${mount.type} may need the lock manager of the cluster (dlm)`;
  return undefined;
}

function providesMount(provided: ProvidedByResource, mount: FstabEntry): boolean {
  const { path, linkedPath = path, source, type, unit = '' } = mount;
  if (provided.units.includes(unit)) return true;
  if ([path, linkedPath, source].some(named => isPathProvidedBy(named, provided))) return true;
  const { agent, parameters } = provided.by;
  return type === 'zfs' && agent.endsWith(':ZFS') && source.split('/')[0] === parameters.get('pool');
}

export function readProvidedByResources(node: NodeFacts): Promise<ProvidedByResource[]> {
  return node.cached('provided', async () =>
    listProvidedByResources(await node.cib(), await readDrbdConfigs(node.files)),
  );
}

/** True if the unit is part of the cluster software, or a resource provides it. */
export function isUnitOwnedByCluster(name: string, node: NodeFacts): Promise<boolean> {
  return node.cached(`cluster unit ${name}`, async () => {
    if (isMusterUnit(name) || clusterSoftwareUnits.includes(name) || (await readResourceUnits(node)).includes(name))
      return true;
    if (!/\.(mount|device)$/.test(name)) return false;
    if ((await readProvidedByResources(node)).some(provided => isPathProvidedBy(unitNameToPath(name), provided)))
      return true;

    const mount = await readMountUnitSettings(name, node);
    if (mount === undefined) return false;
    return (
      explainWhyClusterOwnsMount(mount, await readHosts(mount, node)) !== undefined || isOnClusterDisk(mount, node)
    );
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

export function listServicesRunByAgent({ agent }: CibResource): string[] {
  const [standard, ...rest] = agent.split(':');
  const type = rest.at(-1) ?? '';
  if (namedLikeService.test(agent)) return [`${type}.service`].filter(isUnitName);
  if (standard !== 'ocf') return [];
  const [, services = []] = servicesOfAgents.find(([agents]) => agents.test(type)) ?? [];
  return services.map(name => `${name}.service`);
}

/** Includes the real names, because a resource may name its unit by an alias. */
function readResourceUnits(node: NodeFacts): Promise<string[]> {
  return node.cached('resource units', async () => {
    const names = (await readProvidedByResources(node)).flatMap(({ by, units }) => [
      ...units,
      ...listServicesRunByAgent(by),
    ]);
    const states = await node.states(names);
    return [...states.values()].flatMap(({ name, id }) => [name, id]);
  });
}

/** Compares real paths, because /etc/fstab and a resource may have different names for one disk. */
async function isOnClusterDisk({ source }: FstabEntry, node: NodeFacts): Promise<boolean> {
  const realDevices = async (text: string): Promise<string[]> => {
    const device = getMountSourceDevice(text);
    return device === undefined ? [] : [(await node.files.realPath(device)) ?? device];
  };
  const [device] = await realDevices(source);
  if (device === undefined) return false;

  const provided = await readProvidedByResources(node);
  const resourceDisks = await node.cached('resource disks', () =>
    flatMapAsync(
      provided.flatMap(({ by }) => [...by.parameters.values()]),
      realDevices,
    ),
  );
  return resourceDisks.includes(device) || provided.some(byResource => isPathProvidedBy(device, byResource));
}

async function readHosts(mount: FstabEntry, node: NodeFacts): Promise<ClusterHostFacts> {
  const resolving = parseMountServers(mount).map(async ({ host }) => [host, await node.addressesOf(host)] as const);
  return {
    resolved: new Map(await Promise.all(resolving)),
    hostname: await readHostname(node),
    corosyncConf: await readCorosyncConf(node.files),
    hosts: (await node.files.read('/etc/hosts')) ?? '',
    cib: await node.cib(),
    provided: await readProvidedByResources(node),
    ownAddresses: [],
  };
}

export async function readHostname({ files }: NodeFacts): Promise<string> {
  return ((await files.read('/proc/sys/kernel/hostname')) ?? '').trim();
}
