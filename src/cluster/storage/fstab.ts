/** Parses /etc/fstab, and finds the device or the servers in the source of a mount. */
import { unescapeOctal } from '../../lib/text/octal-escapes.ts';
import { logError } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { mountUnitName, simplifyPath, unitNameToPath } from '../../system/systemd/unit-name.ts';

export const fstabPath = '/etc/fstab';

export interface FstabEntry {
  readonly source: string;
  readonly path: string;
  /** The path as the line has it, if that leads to `path` through a symbolic link. */
  readonly linkedPath?: string;
  readonly type: string;
  readonly options: readonly string[];
  readonly unit: string | undefined;
}

type FstabFiles = Pick<FileSystemPort, 'read' | 'list'>;

const generatedUnitsFolder = '/run/systemd/generator';

export async function readFstab(files: FstabFiles): Promise<FstabEntry[]> {
  return await resolveMountPoints(parseFstab((await files.read(fstabPath)) ?? ''), files);
}

/**
 * systemd resolves the symbolic links in a mount point, and notes the original path in the unit that it generates. muster
 * reads that note, because the path itself may hang.
 */
export async function resolveMountPoints(lines: readonly FstabEntry[], files: FstabFiles): Promise<FstabEntry[]> {
  if (lines.length === 0) return [];
  const expected = new Set(lines.map(({ unit }) => unit));
  const generated = (await files.list(generatedUnitsFolder).catch(logError)) ?? [];
  const unitByLinkedPath = new Map<string | undefined, string>();
  for (const unit of generated.filter(name => name.endsWith('.mount') && !expected.has(name))) {
    const text = await files.read(`${generatedUnitsFolder}/${unit}`).catch(logError);
    const linkedPath = /^# Canonicalized from (.+)/m.exec(text ?? '')?.[1];
    if (linkedPath !== undefined) unitByLinkedPath.set(simplifyPath(linkedPath), unit);
  }
  return lines.map(line => {
    const unit = unitByLinkedPath.get(line.path);
    return unit === undefined ? line : { ...line, unit, path: unitNameToPath(unit), linkedPath: line.path };
  });
}

export function parseFstab(text: string): FstabEntry[] {
  return text.split('\n').flatMap(line => {
    const [first = '', target = '', type = '', options = 'defaults'] = line.trim().split(/\s+/);
    const path = simplifyPath(unescapeOctal(target));
    if (first.startsWith('#') || path === undefined) return [];
    return [{ source: unescapeOctal(first), path, type, options: options.split(','), unit: mountUnitName(path) }];
  });
}

/**
 * True if systemd mounts the file system on first access. systemd also accepts the older `comment=systemd.automount`.
 */
export function isAutomount({ options }: FstabEntry): boolean {
  return options.some(option => /^(x-|comment=)systemd\.automount$/.test(option));
}

/** True if the boot skips the mount. If the options have both `auto` and `noauto`, the last one counts. */
export function isNoauto({ options }: FstabEntry): boolean {
  return options.findLast(option => option === 'auto' || option === 'noauto') === 'noauto';
}

/** Returns the block device that the source of a mount names, or undefined for any other source. */
export function getMountSourceDevice(source: string): string | undefined {
  const [, tag, flag, label] = /^(?:((?:PART)?(?:UUID|LABEL))=|-([UL]) ?)"?(.+?)"?$/.exec(source) ?? [];
  if (label === undefined) return source.startsWith('/dev/') && source !== '/dev/null' ? source : undefined;
  const folder = tag?.toLowerCase() ?? (flag === 'U' ? 'uuid' : 'label');
  return `/dev/disk/by-${folder}/${escapeLabelLikeUdev(label)}`;
}

/** Escapes a file system label as udev does for its links under /dev/disk: `my data` becomes `my\x20data`. */
export function escapeLabelLikeUdev(label: string): string {
  const escape = (character: string) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return label.replaceAll(/[^\w#+\-.:=@\u0080-\u{10FFFF}]/gu, escape);
}

export interface FileServerAddress {
  /** The file server's host name or IP address. An IPv6 address has no brackets. */
  readonly host: string;
  /**
   * The TCP port on which muster can check the file server, such as 2049 for NFS. It is undefined if the file system
   * has no single such port.
   */
  readonly port: string | undefined;
}

/** Returns the servers of a network file system. A file system on a disk has none. */
export function parseMountServers({ source, type }: Pick<FstabEntry, 'source' | 'type'>): FileServerAddress[] {
  const share = /^\/\/([\w.-]+)\//.exec(source)?.[1];
  if (/^(cifs|smb3)$/.test(type)) return share === undefined ? [] : [{ host: share, port: '445' }];
  if (source.startsWith('/') || getMountSourceDevice(source) !== undefined) return [];

  // The servers stand before `:/` in the source, as in `10.0.0.1@tcp:10.0.0.2@tcp:/fs` (Lustre) or `mon1:6789,mon2:/`
  // (Ceph). Gluster also allows `host:volume`.
  const before = /^(.+?):\//.exec(source)?.[1] ?? (type.endsWith('glusterfs') ? source.replace(/:[^:]*$/, '') : '');
  const words = [...before.matchAll(/\[([\dA-Fa-f:.]+)\]|([\w.-]+)(?:@\w+)?/g)].map(
    ([, ipv6, name]) => ipv6 ?? name ?? '',
  );
  const hosts = words.filter(word => !/^\d+$/.test(word));

  // Port 2049 suits every NFS version. NFS 3 clients ask the portmapper for ports, but the server listens on 2049 as
  // well.
  const isNfs = /^nfs4?$/.test(type) || (type === '' && !before.includes('@'));
  return hosts.map(host => ({ host, port: isNfs ? '2049' : undefined }));
}
