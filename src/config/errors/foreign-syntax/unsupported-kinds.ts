/** Says how muster waits for things that have no kind of their own, such as a ZFS pool or a container. */
import { parseUnitType } from '../../../system/systemd/unit-name.ts';
import { scalarToString, type PlainMapping } from '../../yaml/plain-values.ts';
import type { HintRemarks } from './keys.ts';

interface Substitute {
  readonly keys: RegExp;
  readonly as: (subject: string) => PlainMapping;
  readonly remark?: string;
}

const device = (folder: string) => (name: string) => ({ device: name.startsWith('/') ? name : `${folder}${name}` });
const program =
  (...words: string[]) =>
  (name: string) => ({ command: [...words, name] });
const server = (port: number) => (text: string) => ({ tcp: text.replace(/^([\w.-]+)(:\/.*)?$/, `$1:${port}`) });

const substitutes: readonly Substitute[] = [
  {
    keys: /^drbd$/,
    as: name => ({ device: name.startsWith('/') ? name : `/dev/drbd/by-res/${name}/0` }),
    remark: 'if the cluster manages DRBD, name the disk under it instead, which `drbdadm sh-ll-dev all` prints',
  },
  {
    keys: /^(lvm|lv|vg|volume_?group|logical_?volume)$/i,
    as: name => (name.includes('/') ? device('/dev/')(name) : { device: `/dev/${name}/*`, count: 1 }),
    remark: 'if the cluster activates the volume, name the disk under it instead',
  },
  {
    keys: /^(zfs|zpool)$/,
    as: program('zfs', 'list'),
    remark: 'if the cluster imports the pool, name the disks under it instead',
  },
  { keys: /^(multipath|mpath|luks|crypt|cryptsetup)$/, as: device('/dev/mapper/') },
  { keys: /^(md|mdadm|mdraid|raid)$/, as: device('/dev/') },
  { keys: /^uuid$/i, as: device('/dev/disk/by-uuid/') },
  { keys: /^wwid$/i, as: device('/dev/disk/by-id/dm-uuid-mpath-') },
  {
    keys: /^nfs$/,
    as: server(2049),
    remark: '`tcp` checks only the server; if this node mounts the export, use `mount` with its mount point',
  },
  {
    keys: /^(qnetd|qdevice)$/,
    as: server(5403),
    remark: 'add `required: false`, or the third site decides whether this node starts',
  },
  {
    keys: /^portal$/,
    as: server(3260),
    remark: 'with multipath, leave the portal out, or one dead path keeps this node down',
  },
  {
    keys: /^sysctl$/,
    as: name => ({ path: `/proc/sys/${name.replaceAll('.', '/')}` }),
    remark: 'for its value, add `contains`',
  },
  { keys: /^process$/, as: program('pgrep', '-x') },
  { keys: /^(docker|container)$/, as: program('docker', 'top') },
  { keys: /^podman$/, as: program('podman', 'top') },
  { keys: /^(module|kmod|kernel[-_]?module)$/i, as: name => ({ path: `/sys/module/${name.replaceAll('-', '_')}` }) },
];

export const hasSubstituteKind = (key: string): boolean => substitutes.some(({ keys }) => keys.test(key));

/** These say that a thing should be there, but not which one. */
const noSubject = /^(|true|false|yes|no|running|started|active|enabled|connected|online|up|any|all)$/i;

/** Returns the prerequisite for `key: subject`, followed by those fields of `rest` that it does not cover. */
export function translateUnsupportedKind(
  key: string,
  subject: string,
  remarks: HintRemarks,
  rest: PlainMapping = {},
): PlainMapping | undefined {
  if (key === 'network' && /^(true|yes|up|online)$/.test(subject)) return { unit: 'network-online.target', ...rest };
  const { lv, ...beside } = rest;
  if (key === 'vg' && lv !== undefined)
    return translateUnsupportedKind('lv', `${subject}/${scalarToString(lv)}`, remarks, beside);

  const substitute = substitutes.find(({ keys }) => keys.test(key));
  if (!substitute || noSubject.test(subject) || parseUnitType(subject) !== undefined) return undefined;
  if (substitute.remark !== undefined) remarks.add(substitute.remark);

  const { state, ...others } = rest;
  if (key === 'drbd' && /^connected$/i.test(scalarToString(state))) {
    remarks.add('one node can start alone only with `required: false`');
    return { command: ['drbdadm', 'cstate', subject], contains: '^Connected', ...others };
  }
  return { ...substitute.as(subject), ...rest };
}
