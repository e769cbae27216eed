/** Finds mounts of fstab that the cluster needs. */
import { isBelow, type Provided } from '../../findings/cluster-provides.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { mountUnitName, simplifyPath } from '../../systemd/unit-name.ts';
import { keyOf, nameFrom, optional, type Evidence, type Part, type Proposal } from './evidence.ts';

export interface Mount {
  readonly source: string;
  readonly path: string;
  readonly type: string;
  readonly options: readonly string[];
  readonly unit: string | undefined;
  readonly server: string | undefined;
}

/** No cluster needs them, or systemd does not get as far as muster without them. */
const ofTheSystem = /^\/((boot|dev|proc|sys|run|media)(\/.*)?|var\/log\/audit|etc|tmp|root)?$/;
/** They may hold what the cluster runs. systemd waits for them too, unless they are on the network or `nofail`. */
const ofPrograms = /^\/(home|opt|(usr|var)(\/\w+)?)$/;
/** Sites share these among many machines, so a network mount here may have nothing to do with the cluster. */
const ofTheSite = /^\/(home|opt|usr\/sap)(\/|$)/;
const virtual = new Set(['swap', 'tmpfs', 'proc', 'sysfs', 'devpts', 'devtmpfs', 'cgroup', 'cgroup2', 'debugfs']);

export function readFstab(text: string): Mount[] {
  // fstab(5): a space is `\040`.
  const unescape = (word: string) =>
    word.replaceAll(/\\[0-7]{3}/g, code => String.fromCharCode(parseInt(code.slice(1), 8)));
  return text.split('\n').flatMap(line => {
    const [first = '', target = '', type = '', options = 'defaults'] = line.trim().split(/\s+/);
    const [source, path] = [unescape(first), simplifyPath(unescape(target))];
    if (first.startsWith('#') || path === undefined) return [];
    const server = serverOf(source, type);
    return [{ source, path, type, options: options.split(','), unit: mountUnitName(path), server }];
  });
}

export function fstabPart({ fstab, provided }: Evidence): Part {
  const mounts = readFstab(fstab).filter(mount => !virtual.has(mount.type) && !isThereBefore(mount));
  const whyNotOwn = (mount: Mount) => {
    const owner = provided.find(each => isBelow(mount.path, each) || isInPool(mount, each));
    return owner && `the cluster resource ${owner.by.id} provides it`;
  };
  const own = mounts.filter(mount => !whyNotOwn(mount) && mount.unit);
  const isServed = ({ server }: Mount) => server !== undefined && isOfCluster(server, provided);
  const whyNot = (mount: Mount) => (isServed(mount) ? 'its server is an address of the cluster' : whyLeftOut(mount));
  const wanted = own.filter(mount => !whyNot(mount));
  // The first access fails if the server is not there yet.
  const onAccess = own.filter(mount => isAutomount(mount) && mount.server && !isServed(mount));
  const servers = onAccess.map(({ server = '', path }) => optional(serverProposal(server, `the server of ${path}`)));
  const remark = ({ path }: Mount, why: string | undefined) => (why ? [`${path} is left out, because ${why}.`] : []);
  return {
    heading: 'File systems of /etc/fstab that the cluster does not mount itself.',
    proposals: [...wanted.flatMap(one => (isGuess(one) ? proposals(one).map(optional) : proposals(one))), ...servers],
    stopAfterPacemaker: onAccess.flatMap(({ unit }) => unit ?? []),
    remarks: [...mounts.flatMap(one => remark(one, whyNotOwn(one))), ...own.flatMap(one => remark(one, whyNot(one)))],
    taken: [`/etc/fstab: ${wanted.map(({ path }) => path).join(', ') || 'nothing that the cluster needs'}`],
  };
}

function isThereBefore({ path, server, options }: Mount): boolean {
  const isLate = server !== undefined || options.includes('_netdev') || options.includes('nofail');
  return ofTheSystem.test(path) || (ofPrograms.test(path) && !isLate);
}

function isGuess({ path, server, options }: Mount): boolean {
  return path === '/home' || (ofTheSite.test(path) && (server !== undefined || options.includes('_netdev')));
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
  const { path, options, unit, server } = mount;
  const noted = options.filter(option => ['_netdev', 'nofail'].includes(option));
  const place = `${path} in /etc/fstab, from ${mount.source}${noted.length > 0 ? ` (${noted.join(', ')})` : ''}`;
  // Only the administrator knows whether it is nofail because it may be late, or because it may be missing.
  const ifMissing = '; add `required: false` if the cluster may start without it';
  const why = options.includes('nofail') && !isGuess(mount) ? `${place}${ifMissing}` : place;
  const name = nameFrom(path.slice(1), 'mount');
  if (server === undefined || unit === undefined) return [{ name, fields: { mount: path }, why }];
  const first = serverProposal(server, `the server of ${path}`);
  // systemd tries the mount only once, so start it again after the server is there.
  return [first, { name, fields: { unit, start: true }, after: [keyOf(first)], why }];
}

/** The server of a network file system as `host:port`; undefined for one on a disk. */
export function serverOf(source: string, type: string): string | undefined {
  const host = /^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9_.-]+):\//.exec(source)?.[1];
  // NFS 3 asks the portmapper for its ports, but the server listens on this one as well.
  if (/^nfs4?$/.test(type) || (type === '' && host !== undefined)) return host && `${host}:2049`;
  const share = /^\/\/([A-Za-z0-9_.-]+)\//.exec(source)?.[1];
  return /^(cifs|smb3)$/.test(type) && share !== undefined ? `${share}:445` : undefined;
}

/** Waits for `host:port`. */
export function serverProposal(tcp: string, why: string): Proposal {
  return { name: nameFrom(`server-${tcp.replace(/:\d+$/, '')}`, 'server'), fields: { tcp }, why };
}

/** True for an address that the cluster itself provides. Waiting for it at boot would never end. */
export function isOfCluster(target: string, provided: readonly Provided[]): boolean {
  const host = target.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return provided.some(({ addresses }) => addresses.includes(canonicalAddress(host) ?? host));
}
