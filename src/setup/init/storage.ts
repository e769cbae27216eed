/** Finds the devices, links and servers that the resources of the CIB need, but not what a resource provides itself. */
import { cibPath, type Resource } from '../../cluster/cib.ts';
import { drbdSection, escapeExpression, isBelow, sectionOf, type Provided } from '../../findings/cluster-provides.ts';
import { nameByUdev } from '../../kinds/device.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { isEnabled, keyOf, nameFrom, optional, thingOf, type Evidence, type Part, type Proposal } from './evidence.ts';
import { isOfCluster, serverName, serverOf } from './fstab.ts';

const heading = "What the cluster's resources need, without what a resource provides itself.";

export function storagePart(evidence: Evidence, provided: readonly Provided[]): Part {
  const { cib } = evidence;
  if (!cib) return { heading, proposals: sanProposals(evidence, false), remarks: [], taken: [`${cibPath}: missing`] };
  const resources = unique(cib.resources);
  const beneath = resources.flatMap(resource => beneathOf(resource, { evidence, provided }));
  const onDisks = resources.some(({ agent }) => /:(Filesystem|LVM(-activate)?|iSCSILogicalUnit|ZFS)$/.test(agent));
  const proposals = [...sanProposals(evidence, onDisks), ...beneath.flatMap(each => each.proposals ?? [])];
  return {
    heading,
    proposals,
    remarks: beneath.flatMap(({ remark }) => remark ?? []),
    taken: [
      `${cibPath}: ${resources.length} ${resources.length === 1 ? 'resource' : 'resources'}${
        proposals.length === 0
          ? ', so nothing to wait for'
          : `; to wait for: ${[...new Set(proposals.map(thingOf))].join(', ')}`
      }`,
    ],
  };
}

interface Sight {
  readonly evidence: Evidence;
  readonly provided: readonly Provided[];
}

interface Beneath {
  readonly proposals?: readonly Proposal[];
  readonly remark?: string;
}

function beneathOf({ id, agent, parameters }: Resource, sight: Sight): readonly Beneath[] {
  const value = (name: string) => parameters.get(name) ?? '';
  switch (agent.split(':').at(-1)) {
    case 'Filesystem':
      return [fileSystem(id, value('device'), value('fstype'), sight)];
    case 'iSCSILogicalUnit':
      return [device(value('path'), `what ${id} exports`, sight)];
    case 'iscsi':
      return value('portal') === '' ? [] : [server(withPort(value('portal'), 3260), `the portal of ${id}`)];
    case 'LVM-activate':
    case 'LVM':
      return [
        {
          remark: `${id} activates the volume group ${value('vgname') || value('volgrpname')}. Name its disks here (pvs lists them), such as lun: { device: /dev/disk/by-id/... }.`,
        },
      ];
    case 'ZFS':
      return [
        {
          remark: `${id} imports the ZFS pool ${value('pool')}. Name its disks here (zpool status -P lists them where it runs), such as lun: { device: /dev/disk/by-id/... }.`,
        },
      ];
    case 'crypt':
      return [device(value('encrypted_dev'), `what ${id} opens`, sight)];
    case 'drbd':
      return drbd(id, value('drbd_resource'), sight.evidence);
    case 'fence_sbd':
    case 'external/sbd':
      // Only the settings of sbd itself say which disks this node cannot start without.
      return (value('devices') || value('sbd_device'))
        .split(/[\s,;]+/)
        .filter(path => !sbdDisks(sight.evidence).includes(path))
        .map(path => spare(device(path, `a device of the fence agent ${id}`, sight)));
    case 'fence_scsi':
    case 'fence_mpath':
      return value('devices')
        .split(/[\s,]+/)
        .map((path, index) => lateIfSpare(device(path, `a device of the fence agent ${id}`, sight), index));
    case 'IPaddr2':
    case 'IPaddr':
      return link(value('nic'), `the interface of ${id}`);
    default:
      return [];
  }
}

function fileSystem(id: string, source: string, type: string, sight: Sight): Beneath {
  const found = serverOf({ source, type });
  if (found !== undefined && isOfCluster(found, sight.provided)) return {};
  return found === undefined ? device(source, `the device of ${id}`, sight) : server(found, `the server of ${id}`);
}

function server(target: string, why: string): Beneath {
  return { proposals: [{ name: serverName(target), fields: { tcp: target }, why }] };
}

function device(text: string, why: string, { provided }: Sight): Beneath {
  const path = devicePath(text);
  if (path === undefined || isBroughtByCluster(path, provided)) return {};
  const proposal = { name: diskName(path), fields: { device: path }, why };
  return { proposals: [proposal] };
}

/** Fencing by several devices does without one of them. */
function lateIfSpare(found: Beneath, index: number): Beneath {
  return index === 0 ? found : spare(found);
}

function spare({ proposals = [] }: Beneath): Beneath {
  return { proposals: proposals.map(optional) };
}

function diskName(path: string): string {
  const name = path.split('/').at(-1) ?? '';
  return nameFrom(/^\/dev\/disk\/by-(uuid|label)\//.test(path) ? `disk-${name}` : name, 'disk');
}

/** As `mount` takes it; undefined for what is no block device. */
function devicePath(text: string): string | undefined {
  const [, tag, flag, label] = /^(?:(UUID|LABEL)=|-([UL]) ?)"?(.+?)"?$/.exec(text) ?? [];
  if (label !== undefined)
    return `/dev/disk/by-${(tag ?? flag)?.startsWith('U') === true ? 'uuid' : 'label'}/${nameByUdev(label)}`;
  return text.startsWith('/dev/') && text !== '/dev/null' ? text : undefined;
}

/** More than it surely brings: what is left out here is only not proposed. */
function isBroughtByCluster(path: string, provided: readonly Provided[]): boolean {
  // A volume of its own beside one that the cluster activates is not activated at boot either.
  const isOfGroup = provided.some(({ by: { parameters } }) => {
    const group = (parameters.get('vgname') ?? parameters.get('volgrpname') ?? '').replaceAll('-', '--');
    return group !== '' && path.startsWith(`/dev/mapper/${group}-`);
  });
  // What lies on a tag may lie on anything that the cluster brings.
  const isHidden = /^\/dev\/disk\/by-(uuid|label)\//.test(path) && provided.some(({ by }) => bringsDevices(by));
  return isOfGroup || isHidden || /^\/dev\/drbd/.test(path) || provided.some(each => isBelow(path, each));
}

function bringsDevices({ agent }: Resource): boolean {
  return /:(LVM-activate|LVM|drbd|crypt|Raid1|mdraid|iscsi|ZFS)$/.test(agent);
}

/** Reads the disk and the replication address of this node from the resource's own file. */
function drbd(id: string, name: string, { drbd: files, hostname }: Evidence): readonly Beneath[] {
  const section = drbdSection(
    files.map(({ text }) => text),
    name,
  );
  const remark = `${id} needs the disk under DRBD's ${name}. Name it here, such as disk: { device: /dev/vg0/${name || 'r0'} }.`;
  if (section === '') return [{ remark }];
  const own = sectionOf(section, `on\\s+"?${escapeExpression(hostname)}"?`);
  const disks = [own, section].map(disksIn).find(found => found.length > 0) ?? [];
  const address = own === '' ? undefined : addressOf(own);
  return [
    disks.length === 0
      ? { remark }
      : {
          proposals: disks.map((device, index) => ({
            name: nameFrom(index === 0 ? `drbd-${name}` : `drbd-${name}-${index + 1}`, 'drbd'),
            fields: { device },
            why: `the disk under DRBD's ${name} (${id})`,
          })),
        },
    address === undefined
      ? {}
      : {
          proposals: [
            {
              name: nameFrom(`replication-${name}`, 'replication'),
              fields: { address, timeout: '1min', required: false },
              why: `the replication address of DRBD's ${name}`,
            },
          ],
        },
  ];
}

/** Each volume has one. A section `disk { … }` and `meta-disk` are something else. */
function disksIn(text: string): readonly string[] {
  return [...new Set([...text.matchAll(/(?<![-\w])disk\s+"?(\/dev\/[^\s;"]+)/g)].map(([, disk = '']) => disk))];
}

function addressOf(section: string): string | undefined {
  const [, text = ''] = /\baddress\s+(?:ipv[46]\s+)?\[?([0-9A-Fa-f:.]+?)\]?:\d+\s*;/.exec(section) ?? [];
  return canonicalAddress(text);
}

function link(nic: string, why: string): readonly Beneath[] {
  const name = nic.split(':')[0] ?? '';
  if (name === '' || name === 'lo') return [];
  return [
    {
      proposals: [
        { name: nameFrom(`link-${name}`, 'link'), fields: { link: name, timeout: '1min', required: false }, why },
      ],
    },
  ];
}

function withPort(portal: string, port: number): string {
  return /:\d+$/.test(portal) && !/^[0-9A-Fa-f:]+$/.test(portal.replace(/:\d+$/, '') + ':')
    ? portal
    : `${portal}:${port}`;
}

function unique(resources: readonly Resource[]): readonly Resource[] {
  return [...new Map(resources.map(resource => [resource.id, resource])).values()];
}

// Finds the way to shared disks: iSCSI portals, the login and multipath.

/** They log in to the storage network before any resource starts. systemd skips them where no portal is known. */
const loginUnits = ['open-iscsi.service', 'iscsi.service'];
const why = 'enabled on this node';

/** `onDisks`: a resource of the cluster uses a disk. */
function sanProposals(evidence: Evidence, onDisks: boolean): readonly Proposal[] {
  const ofSbd = sbdDisks(evidence).length;
  if (!onDisks && ofSbd === 0) return [];
  const all = [...iscsi(evidence), ...multipath(evidence)];
  // muster does not know which target holds which disk, and sbd has several disks so that one target may be down.
  return onDisks && ofSbd < 2 ? all : all.map(optional);
}

function iscsi(evidence: Evidence): readonly Proposal[] {
  const portals = evidence.iscsiPortals.map(portal);
  // A login gives up after two minutes, and systemd does not begin it again.
  const logins = (portals.length > 0 ? loginUnits : [])
    .filter(unit => isEnabled(evidence, unit))
    .map(unit => ({
      name: unit.replace('.service', ''),
      fields: { unit, start: true },
      after: portals.map(keyOf),
      why,
    }));
  return [...portals, ...logins];
}

/** One portal of each target has to answer: several are paths to the same storage. */
function portal(paths: readonly string[]): Proposal {
  const [first = '', ...others] = paths;
  return others.length === 0
    ? { name: 'portal', fields: { tcp: first }, why: 'an iSCSI portal that this node logs in to' }
    : {
        name: 'portal',
        fields: { any: paths.map(tcp => ({ tcp })) },
        why: 'the paths to an iSCSI target that this node logs in to; one is enough',
      };
}

function multipath(evidence: Evidence): readonly Proposal[] {
  const unit = 'multipathd.service';
  if (!isEnabled(evidence, unit)) return [];
  const proposal: Proposal = { name: 'multipathd', fields: { unit }, why };
  if (evidence.hasMultipathConf) return [proposal];
  // On RHEL, systemd skips multipathd without multipath.conf.
  return evidence.hasMultipathTraces ? [optional(proposal)] : [];
}

// Finds the disks without which sbd, and so pacemaker, does not start.

const sbdHeading = 'The disks of sbd. pacemaker does not start without sbd.';

export function sbdPart(evidence: Evidence): Part {
  const { file, values } = evidence.sbd;
  if (file === undefined || !values.has('SBD_DEVICE'))
    return { heading: sbdHeading, proposals: [], remarks: [], taken: [] };
  const disks = sbdDisks(evidence);
  return {
    heading: sbdHeading,
    proposals: proposals(disks, `SBD_DEVICE in ${file}`),
    remarks: [],
    taken: [`${file}: ${hasSbd(evidence) ? disks.join(', ') || 'no disks' : 'left out, because sbd is not enabled'}`],
  };
}

/** Empty if sbd does not run on this node, or runs with a watchdog alone. */
function sbdDisks(evidence: Evidence): readonly string[] {
  const listed = hasSbd(evidence) ? (evidence.sbd.values.get('SBD_DEVICE') ?? '').split(';') : [];
  return [...new Set(listed.map(path => path.trim()).filter(path => path.startsWith('/')))];
}

function hasSbd(evidence: Evidence): boolean {
  return isEnabled(evidence, 'sbd.service') || isEnabled(evidence, 'sbd_remote.service');
}

/** muster requires as many disks as sbd does: one of two, or the majority of more. */
function proposals(disks: readonly string[], why: string): Proposal[] {
  if (disks.length < 2) return disks.map(path => ({ name: 'sbd-disk', fields: diskAt(path), why }));
  const count = disks.length === 2 ? 1 : Math.floor(disks.length / 2) + 1;
  return [
    { name: 'sbd-disks', fields: { atLeast: { count, of: disks.map(diskAt) } }, why: `${why}, as many as sbd needs` },
    ...disks.map((path, index) =>
      optional({
        name: `sbd-disk-${index + 1}`,
        fields: diskAt(path),
        why: 'the report names this disk if it is missing',
      }),
    ),
  ];
}

/** sbd also opens links made by hand and single paths of a multipath map, for which systemd never has a device. */
function diskAt(path: string): Proposal['fields'] {
  return /^\/dev\/(disk\/by-id|mapper)\/./.test(path) ? { device: path } : { path };
}
