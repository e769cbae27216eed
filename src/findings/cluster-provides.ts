/** What only the cluster provides. A prerequisite must not wait for it. */
import type { Cib, Resource } from '../cluster/cib.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { Ports } from '../ports.ts';
import { completeUnitName, simplifyPath } from '../systemd/unit-name.ts';

export interface Provided {
  readonly by: Resource;
  /** These paths and everything under them. An expression stands for paths that cannot be listed. */
  readonly paths: readonly (string | RegExp)[];
  readonly addresses: readonly string[];
  readonly links: readonly string[];
  /** At most one. */
  readonly units: readonly string[];
}

/** `drbd`: DRBD's configuration files, which say which resource owns a device. */
export function clusterProvides(cib: Cib | undefined, drbd: readonly string[] = []): Provided[] {
  return (cib?.resources ?? []).map(by => {
    const type = by.agent.split(':').at(-1) ?? '';
    const value = (name: string) => by.parameters.get(name) ?? '';
    const paths = pathsOf(type, value, drbd);
    return { by, paths, addresses: addressesOf(by), links: linksOf(type, value), units: unitsOf(by) };
  });
}

function pathsOf(type: string, value: (name: string) => string, drbd: readonly string[]): Provided['paths'] {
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
      return value('drbd_resource') ? drbdPaths(value('drbd_resource'), drbd) : [];
    case 'crypt':
      return mappedPaths(value('crypt_dev'));
    case 'vdo-vol':
      return mappedPaths(value('volume'));
    case 'rbd':
      return value('name') ? [`/dev/rbd/${value('pool') || 'rbd'}/${value('name')}`] : [];
    case 'gcp-pd-move':
      return withPartitions(`/dev/disk/by-id/google-${value('device_name') || value('disk_name')}`);
    case 'iscsi':
      return [new RegExp(`^/dev/disk/by-path/ip-.*-iscsi-${escapeExpression(value('target'))}-lun-`)];
    case 'ZFS':
      // By default, a pool is mounted at its own name.
      return value('pool') ? [`/dev/zvol/${value('pool')}`, `/${value('pool')}`] : [];
    default:
      return [];
  }
}

/** With `auto`, the agent assembles every array of its own mdadm.conf. */
function raidPaths(device: string): Provided['paths'] {
  if (device === 'auto') return [/^\/dev\/md[\d/_]/];
  const path = simplifyPath(device);
  return path === undefined ? [] : withPartitions(path);
}

function withPartitions(path: string): Provided['paths'] {
  return [path, new RegExp(`^${escapeExpression(path)}(p|-part)\\d+$`)];
}

function mappedPaths(name: string): Provided['paths'] {
  return name === '' ? [] : [`/dev/mapper/${name}`, `/dev/disk/by-id/dm-name-${name}`];
}

/** The device mapper doubles each hyphen in a name and joins the names with one. */
function volumePaths(group: string, volume: string): Provided['paths'] {
  if (group === '') return [];
  const mapped = (name: string) => name.replaceAll('-', '--');
  if (volume !== '') return [`/dev/${group}/${volume}`, ...mappedPaths(`${mapped(group)}-${mapped(volume)}`)];
  return [`/dev/${group}`, new RegExp(`^/dev/(mapper/|disk/by-id/dm-name-)${escapeExpression(mapped(group))}-(?!-)`)];
}

/** If the configuration does not name the devices of a resource, it may own any DRBD device. */
function drbdPaths(resource: string, texts: readonly string[]): Provided['paths'] {
  // `device /dev/drbd0;`, `device minor 0;`, `device drbd_r0 minor 0;`
  const devices = [...drbdSection(texts, 'resource', resource).matchAll(/\bdevice\s+([^;{}]+);/g)]
    .flatMap(([, words = '']) => [/^"?(?:\/dev\/)?drbd(\w*)/.exec(words)?.[1], /\bminor\s+(\d+)/.exec(words)?.[1]])
    .flatMap(suffix => (suffix === undefined ? [] : `/dev/drbd${suffix}`));
  return [`/dev/drbd/by-res/${resource}`, ...(devices.length > 0 ? devices : [/^\/dev\/drbd\w+$/])];
}

/** The parameter of each agent that holds an address of this node, or one that leads to it. */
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

function addressesOf({ agent, parameters }: Resource): string[] {
  const [standard, , type = ''] = agent.split(':');
  const text = standard === 'ocf' ? (parameters.get(addressParameters[type] ?? '') ?? '') : '';
  const address = canonicalAddress(text.split('/')[0] ?? '');
  return address === undefined ? [] : [address];
}

function linksOf(type: string, value: (name: string) => string): string[] {
  if (type === 'iface-vlan') return [value('vlan_name') || `${value('vlan_interface')}.${value('vlan_id')}`];
  return type === 'iface-bridge' ? [value('bridge_name')] : [];
}

function unitsOf({ agent }: Resource): string[] {
  const [kind, ...name] = agent.split(':');
  if (agent === 'ocf:heartbeat:nfsserver') return ['nfs-server.service'];
  return (kind === 'systemd' || kind === 'service') && name.length > 0 ? [completeUnitName(name.join(':'))] : [];
}

/** True if `path` is one of them or under one. */
export function isBelow(path: string, { paths }: Provided): boolean {
  const isIn = (folder: string) => path === folder || path.startsWith(folder === '/' ? '/' : `${folder}/`);
  return paths.some(each => (typeof each === 'string' ? isIn(each) : each.test(path)));
}

export const drbdFolder = '/etc/drbd.d';

export async function drbdFiles(files: Pick<Ports['files'], 'list'>): Promise<string[]> {
  return ((await files.list(drbdFolder)) ?? []).flatMap(name => (name.endsWith('.res') ? `${drbdFolder}/${name}` : []));
}

/** Empty if the files cannot be read. */
export async function readDrbd(files: Ports['files']): Promise<readonly string[]> {
  const paths = await drbdFiles(files).catch(() => []);
  return Promise.all(paths.map(async path => (await files.read(path)) ?? '')).catch(() => []);
}

/** The settings of a resource, or those of one host in it. Empty if there are none. */
export function drbdSection(texts: readonly string[], keyword: 'resource' | 'on', name: string): string {
  return texts.map(text => sectionOf(text, `${keyword}\\s+"?${escapeExpression(name)}"?`)).find(Boolean) ?? '';
}

/** The text in the braces after `head`, including nested braces. Empty if there is none. */
function sectionOf(text: string, head: string): string {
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

function escapeExpression(text: string): string {
  return text.replaceAll(/[^\w]/g, '\\$&');
}
