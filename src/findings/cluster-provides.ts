/** What only the cluster provides. A prerequisite must not wait for it. Pure. */
import type { Cib, Resource } from '../cluster/cib.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { Ports } from '../ports.ts';
import { completeUnitName, simplifyPath } from '../systemd/unit-name.ts';

export interface Provided {
  readonly by: Resource;
  /** These paths and everything under them. */
  readonly paths: readonly string[];
  /** Paths that cannot be listed, such as the volumes of a group. */
  readonly pathsLike: readonly RegExp[];
  readonly addresses: readonly string[];
  readonly links: readonly string[];
  readonly units: readonly string[];
}

/** `drbd`: DRBD's configuration files, which say which resource owns a device. */
export function clusterProvides({ resources }: Cib, drbd: readonly string[] = []): Provided[] {
  return resources.map(by => ({
    ...{ by, ...pathsOf(by, drbd) },
    ...{ addresses: addressesOf(by), links: linksOf(by), units: unitsOf(by) },
  }));
}

function pathsOf({ agent, parameters }: Resource, drbd: readonly string[]): Pick<Provided, 'paths' | 'pathsLike'> {
  const value = (name: string) => parameters.get(name) ?? '';
  const only = (paths: readonly string[]) => ({ paths, pathsLike: [] });
  switch (agent.split(':').at(-1)) {
    case 'Filesystem':
      return only(simplified(value('directory')));
    case 'LVM-activate':
    case 'LVM':
      return volumePaths(value('vgname') || value('volgrpname'), value('lvname'));
    case 'drbd':
      return drbdPaths(value('drbd_resource'), drbd);
    case 'crypt':
      return only(value('crypt_dev') === '' ? [] : [`/dev/mapper/${value('crypt_dev')}`]);
    case 'mdraid':
    case 'Raid1':
      return only((value('md_dev') || value('raiddev')).split(/\s+/).flatMap(simplified));
    case 'ZFS':
      // By default, a pool is mounted at its own name.
      return only(value('pool') === '' ? [] : [`/dev/zvol/${value('pool')}`, `/${value('pool')}`]);
    default:
      return only([]);
  }
}

/** The device mapper doubles each hyphen in a name and joins the names with one. */
function volumePaths(group: string, volume: string): Pick<Provided, 'paths' | 'pathsLike'> {
  if (group === '') return { paths: [], pathsLike: [] };
  const mapped = (name: string) => name.replaceAll('-', '--');
  if (volume !== '') {
    return { paths: [`/dev/${group}/${volume}`, `/dev/mapper/${mapped(group)}-${mapped(volume)}`], pathsLike: [] };
  }
  return { paths: [`/dev/${group}`], pathsLike: [new RegExp(`^/dev/mapper/${escapeExpression(mapped(group))}-(?!-)`)] };
}

/** If the configuration does not name the devices of a resource, it may own any DRBD device. */
function drbdPaths(resource: string, texts: readonly string[]): Pick<Provided, 'paths' | 'pathsLike'> {
  if (resource === '') return { paths: [], pathsLike: [] };
  const devices = drbdDevices(drbdSection(texts, resource));
  return {
    paths: [`/dev/drbd/by-res/${resource}`, ...devices],
    pathsLike: devices.length > 0 ? [] : [/^\/dev\/drbd\w+$/],
  };
}

function simplified(path: string): string[] {
  const simple = simplifyPath(path);
  return simple === undefined ? [] : [simple];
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

function linksOf({ agent, parameters }: Resource): string[] {
  const value = (name: string) => parameters.get(name) ?? '';
  switch (agent.split(':').at(-1)) {
    case 'iface-vlan':
      return [value('vlan_name') || `${value('vlan_interface')}.${value('vlan_id')}`];
    case 'iface-bridge':
      return [value('bridge_name')];
    default:
      return [];
  }
}

function unitsOf({ agent }: Resource): string[] {
  const [kind, ...name] = agent.split(':');
  if (agent === 'ocf:heartbeat:nfsserver') return ['nfs-server.service'];
  return (kind === 'systemd' || kind === 'service') && name.length > 0 ? [completeUnitName(name.join(':'))] : [];
}

/** True if `path` is one of them or under one. */
export function isBelow(path: string, { paths, pathsLike }: Provided): boolean {
  return (
    paths.some(each => path === each || path.startsWith(each === '/' ? '/' : `${each}/`)) ||
    pathsLike.some(each => each.test(path))
  );
}

// Reads from DRBD's configuration which resource owns which device.

const folder = '/etc/drbd.d';

/** The files in /etc/drbd.d. Empty if they cannot be read. */
export async function readDrbd(files: Ports['files']): Promise<readonly string[]> {
  try {
    const names = ((await files.list(folder)) ?? []).filter(name => name.endsWith('.res'));
    const texts = await Promise.all(names.map(name => files.read(`${folder}/${name}`)));
    return texts.filter(text => text !== undefined);
  } catch {
    return [];
  }
}

/** The settings of a resource. Empty if there are none. */
export function drbdSection(texts: readonly string[], resource: string): string {
  const head = `resource\\s+"?${escapeExpression(resource)}"?`;
  return texts.map(text => sectionOf(text, head)).find(text => text !== '') ?? '';
}

/** `device /dev/drbd0;`, `device minor 0;`, `device drbd_r0 minor 0;` */
function drbdDevices(section: string): readonly string[] {
  const all = Array.from(section.matchAll(/\bdevice\s+([^;{}]+);/g), ([, words = '']) => words);
  const named = all.flatMap(words => {
    const name = /^"?(?:\/dev\/)?(drbd\w*)/.exec(words)?.[1];
    const minor = /\bminor\s+(\d+)/.exec(words)?.[1];
    return [...(name === undefined ? [] : [name]), ...(minor === undefined ? [] : [`drbd${minor}`])];
  });
  return [...new Set(named)].map(name => `/dev/${name}`);
}

/** The text in the braces after `head`, including nested braces. Empty if there is none. */
export function sectionOf(text: string, head: string): string {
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

export function escapeExpression(text: string): string {
  return text.replaceAll(/[^\w]/g, '\\$&');
}
