/** Finds the devices, links and servers that the resources of the CIB need, but not what a resource provides itself. */
import { nameByUdev } from '../conditions/device.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import { cibPath, type Resource } from '../cluster/cib.ts';
import { isBelow, type Provided } from '../plan/cluster-provides.ts';
import { drbdSection, escapeExpression, sectionOf } from '../plan/drbd.ts';
import type { Evidence } from './evidence.ts';
import { nameFrom, optional, thingOf, type Part, type Proposal } from './proposal.ts';
import { sanProposals } from './san.ts';
import { sbdDisks } from './sbd.ts';
import { isOfCluster, serverName, serverOf } from './servers.ts';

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
