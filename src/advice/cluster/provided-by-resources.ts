/** Lists the paths, addresses, links and units that resources provide. A prerequisite must not wait for them. */
import { listResourceSystemdUnits, type Cib, type CibResource } from '../../cluster/pacemaker/cib.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { canonicalizeIpAddress } from '../../lib/ip-address.ts';
import type { Ports } from '../../system/ports.ts';
import { simplifyPath } from '../../system/systemd/unit-name.ts';

export interface ProvidedByResource {
  readonly by: CibResource;
  /**
   * The paths that the cluster resource provides, each with everything under it. A regular expression covers names that
   * are not known in advance, such as partitions.
   */
  readonly paths: readonly (string | RegExp)[];
  readonly addresses: readonly string[];
  readonly links: readonly string[];
  /** The unit that the resource starts, if any. The list has at most one entry. */
  readonly units: readonly string[];
}

/**
 * Lists the paths, addresses, links and units that each cluster resource provides. `drbdConfigs` holds the texts of DRBD's
 * configuration files, which name the devices of DRBD resources.
 */
export function listProvidedByResources(
  cib: Cib | undefined,
  drbdConfigs: readonly string[] = [],
): ProvidedByResource[] {
  return (cib?.resources ?? []).map(by => {
    const type = by.agent.split(':').at(-1) ?? '';
    const value = (name: string) => by.parameters.get(name) ?? '';
    const paths = listProvidedPaths(type, value, drbdConfigs);
    return {
      by,
      paths,
      addresses: listProvidedAddresses(by),
      links: listProvidedLinks(type, value),
      units: listResourceSystemdUnits(by),
    };
  });
}

function listProvidedPaths(
  type: string,
  value: (name: string) => string,
  drbdConfigs: readonly string[],
): ProvidedByResource['paths'] {
  switch (type) {
    case 'Filesystem':
      return [value('directory')].flatMap(path => simplifyPath(path) ?? []);
    case 'mdraid':
    case 'Raid1':
      return (value('md_dev') || value('raiddev')).split(/\s+/).flatMap(raidPaths);
    case 'LVM':
    case 'LVM-activate':
      return volumePaths(value('vgname') || value('volgrpname'), value('lvname'));
    case 'drbd':
      return value('drbd_resource') ? drbdPaths(value('drbd_resource'), drbdConfigs) : [];
    case 'crypt':
      return mappedPaths(value('crypt_dev'));
    case 'vdo-vol':
      return mappedPaths(value('volume'));
    case 'rbd':
      return value('name') ? [`/dev/rbd/${value('pool') || 'rbd'}/${value('name')}`] : [];
    case 'gcp-pd-move':
      return withPartitions(`/dev/disk/by-id/google-${value('device_name') || value('disk_name')}`);
    case 'iscsi':
      return [new RegExp(`^/dev/disk/by-path/ip-.*-iscsi-${RegExp.escape(value('target'))}-lun-`)];
    case 'ZFS':
      // By default, ZFS mounts the pool `tank` at /tank, so the resource provides that path too.
      return value('pool') ? [`/dev/zvol/${value('pool')}`, `/${value('pool')}`] : [];
    default:
      return [];
  }
}

/**
 * Returns the device paths that a software RAID resource provides. The device `auto` covers all md devices, because the
 * resource agent then assembles every array in its mdadm.conf.
 */
function raidPaths(device: string): ProvidedByResource['paths'] {
  if (device === 'auto') return [/^\/dev\/md[\d/_]/];
  const path = simplifyPath(device);
  return path === undefined ? [] : withPartitions(path);
}

function withPartitions(path: string): ProvidedByResource['paths'] {
  return [path, new RegExp(`^${RegExp.escape(path)}(p|-part)\\d+$`)];
}

function mappedPaths(name: string): ProvidedByResource['paths'] {
  return name === '' ? [] : [`/dev/mapper/${name}`, `/dev/disk/by-id/dm-name-${name}`];
}

/**
 * Returns the device paths of an LVM volume or a whole volume group. Under /dev/mapper, volume `data` of group `my-vg`
 * is `my--vg-data`.
 */
function volumePaths(group: string, volume: string): ProvidedByResource['paths'] {
  if (group === '') return [];
  const mapped = (name: string) => name.replaceAll('-', '--');
  if (volume !== '') return [`/dev/${group}/${volume}`, ...mappedPaths(`${mapped(group)}-${mapped(volume)}`)];
  return [`/dev/${group}`, new RegExp(`^/dev/(mapper/|disk/by-id/dm-name-)${RegExp.escape(mapped(group))}-(?!-)`)];
}

/**
 * Returns the device paths of a DRBD resource. If DRBD's configuration names none, every /dev/drbd device counts,
 * because any may belong to it.
 */
function drbdPaths(resource: string, texts: readonly string[]): ProvidedByResource['paths'] {
  // The configuration writes `device /dev/drbd0;`, `device minor 0;` or `device drbd_r0 minor 0;`.
  const devices = [...findDrbdSection(texts, 'resource', resource).matchAll(/\bdevice\s+([^;{}]+);/g)]
    .flatMap(([, words = '']) => [/^"?(?:\/dev\/)?drbd(\w*)/.exec(words)?.[1], /\bminor\s+(\d+)/.exec(words)?.[1]])
    .flatMap(suffix => (suffix === undefined ? [] : `/dev/drbd${suffix}`));
  return [`/dev/drbd/by-res/${resource}`, ...(devices.length > 0 ? devices : [/^\/dev\/drbd\w+$/])];
}

/** Maps each resource agent for a floating IP address to the name of the parameter that holds the address. */
const addressParameters: Readonly<Record<string, string>> = {
  IPaddr: 'ip',
  IPaddr2: 'ip',
  IPv6addr: 'ipv6addr',
  'aws-vpc-move-ip': 'ip',
  awsvip: 'secondary_private_ip',
  'gcp-vpc-move-ip': 'ip',
  'gcp-vpc-move-vip': 'alias_ip',
  'aliyun-vpc-move-ip': 'address',
  'openstack-virtual-ip': 'ip',
};

function listProvidedAddresses({ agent, parameters }: CibResource): string[] {
  const [standard, , type = ''] = agent.split(':');
  const text = standard === 'ocf' ? (parameters.get(addressParameters[type] ?? '') ?? '') : '';
  const address = canonicalizeIpAddress(text.split('/')[0] ?? '');
  return address === undefined ? [] : [address];
}

function listProvidedLinks(type: string, value: (name: string) => string): string[] {
  if (type === 'iface-vlan') return [value('vlan_name') || `${value('vlan_interface')}.${value('vlan_id')}`];
  return type === 'iface-bridge' ? [value('bridge_name')] : [];
}

/** True if the resource provides `path` or a folder above it. */
export function isPathProvidedBy(path: string, { paths }: ProvidedByResource): boolean {
  const isIn = (folder: string) => path === folder || path.startsWith(folder === '/' ? '/' : `${folder}/`);
  return paths.some(provided => (typeof provided === 'string' ? isIn(provided) : provided.test(path)));
}

export const drbdConfigFolder = '/etc/drbd.d';

export async function listDrbdConfigFiles(files: Pick<Ports['files'], 'list'>): Promise<string[]> {
  return ((await files.list(drbdConfigFolder)) ?? []).flatMap(name =>
    name.endsWith('.res') ? `${drbdConfigFolder}/${name}` : [],
  );
}

/** Returns the texts of DRBD's resource files, or an empty list if they cannot be read. */
export async function readDrbdConfigs(files: Ports['files']): Promise<readonly string[]> {
  const paths = await listDrbdConfigFiles(files).catch(logErrorAndUse([]));
  return Promise.all(paths.map(async path => (await files.read(path)) ?? '')).catch(logErrorAndUse([]));
}

/** Returns the DRBD settings of a resource or of one host, or an empty string if there are none. */
export function findDrbdSection(texts: readonly string[], keyword: 'resource' | 'on', name: string): string {
  return texts.map(text => extractSection(text, `${keyword}\\s+"?${RegExp.escape(name)}"?`)).find(Boolean) ?? '';
}

/** Returns the text in the braces after `head`, including nested braces, or an empty string if `head` is missing. */
function extractSection(text: string, head: string): string {
  const plain = text.replaceAll(/#.*$/gm, '');
  const begin = new RegExp(`\\b${head}\\s*\\{`).exec(plain);
  if (!begin) return '';

  const from = begin.index + begin[0].length;
  let depth = 1;
  for (let at = from; at < plain.length; at += 1) {
    if (plain[at] === '{') depth += 1;
    if (plain[at] === '}') depth -= 1;
    if (depth === 0) return plain.slice(from, at);
  }
  return plain.slice(from);
}
