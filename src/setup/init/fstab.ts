/** Finds mounts of fstab that the cluster needs. */
import { isBelow, type Provided } from '../../findings/cluster-provides.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { mountUnitName, simplifyPath } from '../../systemd/unit-name.ts';
import { keyOf, nameFrom, optional, type Part, type Proposal } from './evidence.ts';

export interface Mount {
  readonly source: string;
  readonly path: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** No cluster needs them, or systemd does not get as far as muster without them. */
const ofTheSystem = /^\/((boot|dev|proc|sys|run|media)(\/.*)?|var\/log\/audit|etc|tmp|root)?$/;
/** They may hold what the cluster runs. systemd waits for them too, unless they are on the network or `nofail`. */
const ofPrograms = /^\/(home|opt|(usr|var)(\/\w+)?)$/;
/** Sites share these among many machines, so a network mount here may have nothing to do with the cluster. */
const ofTheSite = /^\/(home|opt|usr\/sap)(\/|$)/;
const virtual = new Set(['swap', 'tmpfs', 'proc', 'sysfs', 'devpts', 'devtmpfs', 'cgroup', 'cgroup2', 'debugfs']);

export function readFstab(text: string): Mount[] {
  const rows = text.split('\n').map(line => line.trim().split(/\s+/));
  return rows.flatMap(([source = '', target = '', type = '', options = 'defaults']) => {
    const path = simplifyPath(unescape(target));
    if (source === '' || source.startsWith('#') || path === undefined) return [];
    return [{ source: unescape(source), path, type, options: options.split(',') }];
  });
}

export function fstabPart(text: string, provided: readonly Provided[]): Part {
  const mounts = readFstab(text).filter(mount => !virtual.has(mount.type) && !isThereBefore(mount));
  const owner = (mount: Mount) => provided.find(each => isBelow(mount.path, each) || isInPool(mount, each));
  const own = mounts.filter(mount => owner(mount) === undefined && mountUnitName(mount.path) !== undefined);
  const whyNot = (mount: Mount) => {
    const server = serverOf(mount);
    if (server !== undefined && isOfCluster(server, provided)) return 'its server is an address of the cluster';
    return whyLeftOut(mount);
  };
  const wanted = own.filter(mount => whyNot(mount) === undefined);
  // The first access fails if the server is not there yet.
  const onAccess = own.filter(isAutomount).flatMap(mount => {
    const server = serverOf(mount);
    return server === undefined || isOfCluster(server, provided) ? [] : [{ path: mount.path, server }];
  });
  return {
    heading: 'File systems of /etc/fstab that the cluster does not mount itself.',
    proposals: [
      ...wanted.flatMap(mount => (isGuess(mount) ? proposals(mount).map(optional) : proposals(mount))),
      ...onAccess.map(({ server, path }) => optional(serverProposal(server, path))),
    ],
    stopAfterPacemaker: onAccess.flatMap(({ path }) => mountUnitName(path) ?? []),
    remarks: [
      ...mounts.flatMap(mount => {
        const by = owner(mount)?.by;
        return by ? [`${mount.path} is left out, because the cluster resource ${by.id} provides it.`] : [];
      }),
      ...own.flatMap(mount => {
        const why = whyNot(mount);
        return why === undefined ? [] : [`${mount.path} is left out, because ${why}.`];
      }),
    ],
    taken: [`/etc/fstab: ${wanted.map(({ path }) => path).join(', ') || 'nothing that the cluster needs'}`],
  };
}

function isThereBefore(mount: Mount): boolean {
  const isLate = serverOf(mount) !== undefined || ['_netdev', 'nofail'].some(option => mount.options.includes(option));
  return ofTheSystem.test(mount.path) || (ofPrograms.test(mount.path) && !isLate);
}

function isGuess(mount: Mount): boolean {
  const isRemote = serverOf(mount) !== undefined || mount.options.includes('_netdev');
  return mount.path === '/home' || (isRemote && ofTheSite.test(mount.path));
}

function isInPool({ type, source }: Mount, { by }: Provided): boolean {
  return type === 'zfs' && by.agent.endsWith(':ZFS') && source.split('/')[0] === by.parameters.get('pool');
}

/** systemd reads the older word as well. */
function isAutomount({ options }: Mount): boolean {
  return options.some(option => /^(x-|comment=)systemd\.automount$/.test(option));
}

/** What is not mounted by the time that the cluster is to be started. */
export function whyLeftOut(mount: Mount): string | undefined {
  const { type, options } = mount;
  if (isAutomount(mount)) return 'systemd mounts it at the first access';
  if (options.includes('noauto')) return 'it is noauto in fstab';
  if (type === 'gfs2' || type === 'ocfs2') return `${type} may need the lock manager of the cluster (dlm)`;
  return undefined;
}

function proposals(mount: Mount): Proposal[] {
  const { path, options } = mount;
  const noted = options.filter(option => ['_netdev', 'nofail'].includes(option));
  const place = `${path} in /etc/fstab, from ${mount.source}${noted.length > 0 ? ` (${noted.join(', ')})` : ''}`;
  // Only the administrator knows whether it is nofail because it may be late, or because it may be missing.
  const ifMissing = '; add `required: false` if the cluster may start without it';
  const why = options.includes('nofail') && !isGuess(mount) ? `${place}${ifMissing}` : place;
  const name = nameFrom(path.slice(1), 'mount');
  const target = serverOf(mount);
  const unit = mountUnitName(path);
  if (target === undefined || unit === undefined) return [{ name, fields: { mount: path }, why }];
  const server = serverProposal(target, path);
  // systemd tries the mount only once, so start it again after the server is there.
  return [server, { name, fields: { unit, start: true }, after: [keyOf(server)], why }];
}

function serverProposal(target: string, path: string): Proposal {
  return { name: serverName(target), fields: { tcp: target }, why: `the server of ${path}` };
}

/** fstab(5): a space is `\040`. */
function unescape(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}

/** The server of a network file system as `host:port`; undefined for one on a disk. */
export function serverOf({ source, type }: { readonly source: string; readonly type: string }): string | undefined {
  const [, six, name] = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9_.-]+)):\//.exec(source) ?? [];
  const host = six === undefined ? name : `[${six}]`;
  // NFS 3 asks the portmapper for its ports, but the server listens on this one as well.
  if (/^nfs4?$/.test(type) || (type === '' && host !== undefined)) return host && `${host}:2049`;
  const share = /^\/\/([A-Za-z0-9_.-]+)\//.exec(source)?.[1];
  return /^(cifs|smb3)$/.test(type) && share !== undefined ? `${share}:445` : undefined;
}

/** For a prerequisite that waits for `host:port`. */
export function serverName(target: string): string {
  return nameFrom(`server-${target.replace(/:\d+$/, '')}`, 'server');
}

/** True for an address that the cluster itself provides. Waiting for it at boot would never end. */
export function isOfCluster(target: string, provided: readonly Provided[]): boolean {
  const host = target.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return provided.some(({ addresses }) => addresses.includes(canonicalAddress(host) ?? host));
}
