/** The devices, links, servers and mounts that the cluster needs, without what a resource provides itself. */
import { cibPath, type Resource } from '../../cluster/cib.ts';
import { loginUnits, type IscsiTarget } from '../../cluster/iscsi.ts';
import { sbdDisksOf } from '../../cluster/sbd.ts';
import { drbdSection, isBelow, type Provided } from '../../findings/cluster-provides.ts';
import { nameByUdev } from '../../kinds/device.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { count } from '../../lib/words.ts';
import { mountUnitName, simplifyPath } from '../../systemd/unit-name.ts';
import { isEnabled, keyOf, nameFrom, optional, thingOf, type Evidence, type Part, type Proposal } from './evidence.ts';

const byTag = /^\/dev\/disk\/by-(uuid|label)\//;

export function storagePart(evidence: Evidence): Part {
  const heading = "What the cluster's resources need, without what a resource provides itself.";
  if (!evidence.cib) return { heading, proposals: sanProposals(evidence, 'none'), taken: [`${cibPath}: missing`] };
  const resources = [...new Map(evidence.cib.resources.map(resource => [resource.id, resource])).values()];
  const needs = resources.flatMap(resource => needsOf(resource, evidence));
  const onDisks = resources.some(({ agent }) => /:(Filesystem|LVM(-activate)?|iSCSILogicalUnit|ZFS)$/.test(agent));
  const own = needs.filter(need => typeof need !== 'string');
  const remarks = needs.filter(need => typeof need === 'string');
  const naming = remarks.length === 0 && own.some(({ fields }) => 'device' in fields) ? 'named' : 'unnamed';
  const proposals = [...sanProposals(evidence, onDisks ? naming : 'none'), ...own];
  const things = [...new Set(proposals.map(thingOf))].join(', ');
  const result = things ? `; to wait for: ${things}` : ', so nothing to wait for';
  const taken = [`${cibPath}: ${count(resources.length, 'resource')}${result}`];
  return { heading, proposals, remarks, taken };
}

/** A text is a remark on what only the administrator can name. */
type Need = Proposal | string;

function needsOf({ id, agent, parameters }: Resource, evidence: Evidence): Need[] {
  const value = (name: string) => parameters.get(name) ?? '';
  const device = (text: string, why: string): Proposal[] => {
    const path = devicePath(text);
    // A resource does not bring the device that it needs itself.
    const ofOthers = evidence.provided.filter(({ by }) => by.id !== id);
    if (path === undefined || isBroughtByCluster(path, ofOthers)) return [];
    const name = path.split('/').at(-1) ?? '';
    return [{ name: nameFrom(byTag.test(path) ? `disk-${name}` : name, 'disk'), fields: { device: path }, why }];
  };
  const fenceDevice = (path: string) => device(path, `a device of the fence agent ${id}`);
  const nameDisks = (does: string, how: string) =>
    `${id} ${does}. Name its disks here (${how}), such as lun: { device: /dev/disk/by-id/... }.`;
  switch (agent.split(':').at(-1)) {
    case 'Filesystem': {
      const server = serverOf(value('device'), value('fstype'));
      if (server === undefined) return device(value('device'), `the device of ${id}`);
      return isOfCluster(server, evidence.provided) ? [] : [serverProposal(server, `the server of ${id}`)];
    }
    case 'iSCSILogicalUnit':
      return device(value('path'), `what ${id} exports`);
    case 'iscsi': {
      const portal = value('portal');
      // The last group of a bare IPv6 address is no port.
      const hasPort = /:\d+$/.test(portal) && !/^[0-9A-Fa-f:]+$/.test(portal);
      return portal === '' ? [] : [serverProposal(hasPort ? portal : `${portal}:3260`, `the portal of ${id}`)];
    }
    case 'LVM-activate':
    case 'LVM':
      return [nameDisks(`activates the volume group ${value('vgname') || value('volgrpname')}`, 'pvs lists them')];
    case 'ZFS':
      return [nameDisks(`imports the ZFS pool ${value('pool')}`, 'zpool status -P lists them where it runs')];
    case 'crypt':
      // The agent takes a UUID without `UUID=`.
      return device(value('encrypted_dev').replace(/^(?=[\da-f-]{36}$)/i, 'UUID='), `what ${id} opens`);
    case 'drbd':
      return drbdNeeds(id, value('drbd_resource'), evidence);
    case 'fence_sbd':
    case 'external/sbd':
      // Only the settings of sbd itself say which disks this node cannot start without.
      return (value('devices') || value('sbd_device'))
        .split(/[\s,;]+/)
        .flatMap(path => (sbdDisks(evidence).includes(path) ? [] : fenceDevice(path).map(optional)));
    case 'fence_scsi':
    case 'fence_mpath':
      // Fencing by several devices does without one of them.
      return value('devices')
        .split(/[\s,]+/)
        .flatMap((path, index) => (index === 0 ? fenceDevice(path) : fenceDevice(path).map(optional)));
    case 'IPaddr2':
    case 'IPaddr': {
      const [link = ''] = value('nic').split(':');
      if (link === '' || link === 'lo') return [];
      return [optional({ name: nameFrom(`link-${link}`, 'link'), fields: { link }, why: `the interface of ${id}` })];
    }
    default:
      return [];
  }
}

/** As `mount` takes it; undefined for what is no block device. */
function devicePath(text: string): string | undefined {
  const [, tag, flag, label] = /^(?:(UUID|LABEL)=|-([UL]) ?)"?(.+?)"?$/.exec(text) ?? [];
  if (label) return `/dev/disk/by-${(tag ?? flag)?.startsWith('U') ? 'uuid' : 'label'}/${nameByUdev(label)}`;
  return text.startsWith('/dev/') && text !== '/dev/null' ? text : undefined;
}

/** True in case of doubt, which only means that the device is not proposed. */
function isBroughtByCluster(path: string, provided: readonly Provided[]): boolean {
  // A volume of its own beside one that the cluster activates is not activated at boot either.
  const isOfGroup = provided.some(({ by: { parameters } }) => {
    const group = (parameters.get('vgname') ?? parameters.get('volgrpname') ?? '').replaceAll('-', '--');
    return group !== '' && path.startsWith(`/dev/mapper/${group}-`);
  });
  // A UUID or label may be on any device that the cluster brings.
  const bringsDevices = /:(LVM-activate|LVM|drbd|crypt|Raid1|mdraid|iscsi|ZFS)$/;
  const isHidden = byTag.test(path) && provided.some(({ by }) => bringsDevices.test(by.agent));
  return isOfGroup || isHidden || /^\/dev\/drbd/.test(path) || provided.some(each => isBelow(path, each));
}

/** Reads the disk and the replication address of this node from the resource's own file. */
function drbdNeeds(id: string, resource: string, { drbd, hostname }: Evidence): Need[] {
  const section = drbdSection(drbd, 'resource', resource);
  const own = drbdSection([section], 'on', hostname);
  // Each volume has one. A section `disk { … }` and `meta-disk` are something else.
  const disk = /(?<=(?<![-\w])disk\s+"?)\/dev\/[^\s;"]+/g;
  const disks = [...new Set(own.match(disk) ?? section.match(disk))].map((device, index) => {
    const name = nameFrom(index === 0 ? `drbd-${resource}` : `drbd-${resource}-${index + 1}`, 'drbd');
    return { name, fields: { device }, why: `the disk under DRBD's ${resource} (${id})` };
  });
  const remark = `${id} needs the disk under DRBD's ${resource}. Name it here, such as disk: { device: /dev/vg0/${resource || 'r0'} }.`;
  const needs = disks.length > 0 ? disks : [remark];
  const address = canonicalAddress(/\baddress\s+(?:ipv[46]\s+)?\[?([0-9A-Fa-f:.]+?)\]?:\d+\s*;/.exec(own)?.[1] ?? '');
  if (address === undefined) return needs;
  const name = nameFrom(`replication-${resource}`, 'replication');
  return [...needs, optional({ name, fields: { address }, why: `the replication address of DRBD's ${resource}` })];
}

/** The way to shared disks: the iSCSI login and multipath. `disks` says whether the file names those of the resources. */
function sanProposals(evidence: Evidence, disks: 'none' | 'named' | 'unnamed'): Proposal[] {
  const ofSbd = sbdDisks(evidence).length;
  if (disks === 'none' && ofSbd === 0) return [];
  const multipath = { name: 'multipathd', fields: { unit: 'multipathd.service' }, why: 'enabled on this node' };
  const logins = loginProposals(evidence, disks === 'unnamed');
  const hasMaps = evidence.hasMultipathConf || evidence.hasMultipathTraces;
  if (!isEnabled(evidence, multipath.fields.unit) || !hasMaps) return logins;
  // On RHEL, systemd skips multipathd without multipath.conf. sbd has several disks so that one may be missing.
  const isNeeded = evidence.hasMultipathConf && disks !== 'none' && ofSbd < 2;
  return [...logins, isNeeded ? multipath : optional(multipath)];
}

/** RHEL enables iscsi-starter.service, which starts the login unit. */
const loginStarters = [...loginUnits, 'iscsi-starter.service'];

/** Any target is enough, and none is required, because muster does not know which one holds which disk. */
function loginProposals(evidence: Evidence, hasUnnamedDisks: boolean): Proposal[] {
  const isServed = ({ hosts }: IscsiTarget) => hosts.every(host => isOfCluster(`[${host}]`, evidence.provided));
  const targets = evidence.iscsiTargets.filter(target => !isServed(target));
  if (targets.length === 0 || !loginStarters.some(unit => isEnabled(evidence, unit))) return [];
  const why = 'a login that muster repeats while it waits, with a scan for LUNs';
  // muster goes on logging in while it waits for a named disk. Without one, only this entry gives a late array time.
  const timeout = hasUnnamedDisks ? '5min' : '15s';
  return [{ name: 'iscsi', fields: { iscsi: 'any', timeout, required: false }, why }];
}

export function sbdPart(evidence: Evidence): Part {
  const heading = 'The disks of sbd. pacemaker does not start without sbd.';
  const { file, values } = evidence.sbd;
  if (file === undefined || !values.has('SBD_DEVICE')) return { heading, proposals: [], taken: [] };
  const disks = sbdDisks(evidence);
  const whyNot = evidence.unitFiles ? 'sbd is not enabled' : 'muster cannot tell whether sbd is enabled';
  const found = hasSbd(evidence) ? disks.join(', ') || 'no disks' : `left out, because ${whyNot}`;
  return { heading, proposals: sbdProposals(disks, `SBD_DEVICE in ${file}`), taken: [`${file}: ${found}`] };
}

/** Empty if sbd does not run on this node, or runs with a watchdog alone. */
function sbdDisks(evidence: Evidence): readonly string[] {
  return hasSbd(evidence) ? sbdDisksOf(evidence.sbd.values) : [];
}

function hasSbd(evidence: Evidence): boolean {
  return isEnabled(evidence, 'sbd.service') || isEnabled(evidence, 'sbd_remote.service');
}

/** muster requires as many disks as sbd does: one of two, or the majority of more. */
function sbdProposals(paths: readonly string[], why: string): Proposal[] {
  // sbd also opens links made by hand and single paths of a multipath map, for which systemd never has a device.
  const disks = paths.map(path => (/^\/dev\/(disk\/by-id|mapper)\/./.test(path) ? { device: path } : { path }));
  if (disks.length < 2) return disks.map(fields => ({ name: 'sbd-disk', fields, why }));
  const atLeast = { count: disks.length === 2 ? 1 : Math.floor(disks.length / 2) + 1, of: disks };
  const whyEach = 'the report names this disk if it is missing';
  const each = disks.map((fields, index) => optional({ name: `sbd-disk-${index + 1}`, fields, why: whyEach }));
  return [{ name: 'sbd-disks', fields: { atLeast }, why: `${why}, as many as sbd needs` }, ...each];
}

// Finds mounts of fstab that the cluster needs.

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
    proposals: [
      ...wanted.flatMap(one => (isGuess(one) ? mountProposals(one).map(optional) : mountProposals(one))),
      ...servers,
    ],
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

function mountProposals(mount: Mount): Proposal[] {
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
function serverOf(source: string, type: string): string | undefined {
  const host = /^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9_.-]+):\//.exec(source)?.[1];
  // NFS 3 asks the portmapper for its ports, but the server listens on this one as well.
  if (/^nfs4?$/.test(type) || (type === '' && host !== undefined)) return host && `${host}:2049`;
  const share = /^\/\/([A-Za-z0-9_.-]+)\//.exec(source)?.[1];
  return /^(cifs|smb3)$/.test(type) && share !== undefined ? `${share}:445` : undefined;
}

/** Waits for `host:port`. */
function serverProposal(tcp: string, why: string): Proposal {
  return { name: nameFrom(`server-${tcp.replace(/:\d+$/, '')}`, 'server'), fields: { tcp }, why };
}

/** True for an address that the cluster itself provides. Waiting for it at boot would never end. */
function isOfCluster(target: string, provided: readonly Provided[]): boolean {
  const host = target.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return provided.some(({ addresses }) => addresses.includes(canonicalAddress(host) ?? host));
}
