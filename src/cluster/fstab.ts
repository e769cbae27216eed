/** The lines of /etc/fstab, and what the source of a mount says about its device or its servers. */
import { mountUnitName, simplifyPath } from '../systemd/unit-name.ts';

export const fstabPath = '/etc/fstab';

export interface Mount {
  readonly source: string;
  readonly path: string;
  readonly type: string;
  readonly options: readonly string[];
  readonly unit: string | undefined;
}

export function readFstab(text: string): Mount[] {
  return text.split('\n').flatMap(line => {
    const [first = '', target = '', type = '', options = 'defaults'] = line.trim().split(/\s+/);
    const path = simplifyPath(unescapeOctal(target));
    if (first.startsWith('#') || path === undefined) return [];
    return [{ source: unescapeOctal(first), path, type, options: options.split(','), unit: mountUnitName(path) }];
  });
}

/** fstab and the kernel's table of mounts write a space as `\040`. */
export function unescapeOctal(word: string): string {
  return word.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
}

/** systemd reads the older word as well. */
export function isAutomount({ options }: Mount): boolean {
  return options.some(option => /^(x-|comment=)systemd\.automount$/.test(option));
}

/** The last of the two words counts. */
export function isNoauto({ options }: Mount): boolean {
  return options.findLast(option => option === 'auto' || option === 'noauto') === 'noauto';
}

/** The block device of a source as `mount` takes it. Undefined for any other source. */
export function deviceOf(source: string): string | undefined {
  const [, tag, flag, label] = /^(?:((?:PART)?(?:UUID|LABEL))=|-([UL]) ?)"?(.+?)"?$/.exec(source) ?? [];
  if (label === undefined) return source.startsWith('/dev/') && source !== '/dev/null' ? source : undefined;
  const folder = tag?.toLowerCase() ?? (flag === 'U' ? 'uuid' : 'label');
  return `/dev/disk/by-${folder}/${nameByUdev(label)}`;
}

/** udev escapes characters that a device name must not contain: `my\x20data`. */
export function nameByUdev(label: string): string {
  const escape = (sign: string) => `\\x${sign.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return label.replaceAll(/[^\w#+\-.:=@\u0080-\u{10FFFF}]/gu, escape);
}

export interface Server {
  /** A name or an address, without brackets. */
  readonly host: string;
  /** Undefined if no single TCP port shows that the server works. */
  readonly port: string | undefined;
}

/** The servers of a network file system. Empty for one on a disk. */
export function serversOf({ source, type }: Pick<Mount, 'source' | 'type'>): Server[] {
  const share = /^\/\/([\w.-]+)\//.exec(source)?.[1];
  if (/^(cifs|smb3)$/.test(type)) return share === undefined ? [] : [{ host: share, port: '445' }];
  if (source.startsWith('/') || deviceOf(source) !== undefined) return [];

  // Lustre writes `10.0.0.1@tcp:10.0.0.2@tcp:/fs`, Ceph `mon1:6789,mon2:/`, and Gluster also `host:volume`.
  const before = /^(.+?):\//.exec(source)?.[1] ?? (type.endsWith('glusterfs') ? source.replace(/:[^:]*$/, '') : '');
  const words = [...before.matchAll(/\[([\dA-Fa-f:.]+)\]|([\w.-]+)(?:@\w+)?/g)].map(
    ([, six, name]) => six ?? name ?? '',
  );
  const hosts = words.filter(word => !/^\d+$/.test(word));
  // NFS 3 asks the portmapper for its ports, but the server listens on this one as well.
  const isNfs = /^nfs4?$/.test(type) || (type === '' && !before.includes('@'));
  return hosts.map(host => ({ host, port: isNfs ? '2049' : undefined }));
}
