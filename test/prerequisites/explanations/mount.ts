import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import type { UnitDetails } from '../../../src/system/systemd/systemd.ts';
import { cib, primitive } from '../../advice/support/cib.ts';
import { specOf, type Explanation } from '../support/explain.ts';
import type { World } from '../support/world.ts';

const path = '/srv/data';
const unit = 'srv-data.mount';
const device = 'dev-disk-by\\x2dlabel-data\\x201.device';
const check = 'systemd-fsck@dev-sdb1.service';
const failedCheck = 'systemd-fsck@dev-sdc1.service';

type Row = Omit<Explanation, 'spec' | 'world'> & { readonly is: Partial<UnitDetails> };

function rows(list: readonly Row[]): Explanation[] {
  return list.map(({ is, ...row }) => ({
    ...row,
    spec: specOf('mount', { mount: path }),
    world: ({ systemd }) => {
      systemd.set(unit, is);
      systemd.set(device, {});
      systemd.set(check, {});
      systemd.set(failedCheck, { activeState: 'failed', subState: 'failed' });
      systemd.set('srv-data.automount', { activeState: 'active', subState: 'waiting' });
    },
  }));
}

export const mount: readonly Explanation[] = rows([
  { title: 'mounted', is: { activeState: 'active', subState: 'mounted' }, status: 'met', reason: `${path} is mounted` },
  {
    title: 'nothing mounts it',
    is: { loadState: 'not-found' },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `it has no line in /etc/fstab and no unit ${unit}; after adding one: systemctl daemon-reload; if the path has a symbolic link in it, give the real path; if autofs mounts it, use command: [ls, ${path}]`,
  },
  {
    title: 'noauto in fstab',
    is: { fragmentPath: `/run/systemd/generator/${unit}` },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `it is in /etc/fstab with noauto, so nothing mounts it; to mount it: systemctl start ${unit}`,
  },
  {
    title: 'a unit of its own that is not enabled',
    is: { fragmentPath: `/etc/systemd/system/${unit}` },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `no other unit pulls it in, so nothing mounts it; to mount it: systemctl start ${unit}`,
  },
  {
    title: 'unmounted again',
    is: { requiredBy: ['local-fs.target'], activeExitAt: 6, inactiveEnterAt: 7 },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `it was mounted and has been unmounted; to mount it: systemctl start ${unit}`,
  },
  {
    title: 'its failure has been reset',
    is: { requiredBy: ['local-fs.target'], inactiveEnterAt: 7 },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `local-fs.target gave up mounting it, or it was added after the boot; to mount it: systemctl start ${unit}`,
  },
  {
    title: 'new in fstab, or given up at boot',
    is: { wantedBy: ['local-fs.target'] },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `local-fs.target gave up mounting it, or it was added after the boot; to mount it: systemctl start ${unit}`,
  },
  {
    title: 'its device is missing',
    is: { wantedBy: ['local-fs.target'], bindsTo: [device], requires: [device, check] },
    status: 'unmet',
    reason: `${path} is not mounted, because its device /dev/disk/by-label/data 1 is not there`,
    hint: `systemd will not mount it by itself; once the device is there: systemctl start ${unit}`,
  },
  {
    title: 'its device is still awaited',
    is: { job: { id: 3, type: 'start' }, bindsTo: [device] },
    status: 'unmet',
    reason: `${path} is not mounted yet, because its mount waits for the device /dev/disk/by-label/data 1`,
    hint: 'systemd gives up after 90s, or after x-systemd.device-timeout=; see: lsblk',
  },
  {
    title: 'fsck found what it could not mend',
    is: { wantedBy: ['local-fs.target'], requires: [failedCheck] },
    status: 'unmet',
    reason: `${path} is not mounted, because the check of its file system failed`,
    hint: `see why: journalctl -b -u systemd-fsck@dev-sdc1.service; after the repair: systemctl start ${unit}`,
  },
  {
    title: 'its mount is queued',
    is: { job: { id: 3, type: 'start' } },
    status: 'unmet',
    reason: `${path} is not mounted yet, because its mount is queued`,
    hint: `see what it waits for: systemctl list-jobs --before ${unit}`,
  },
  {
    title: 'being mounted',
    is: { activeState: 'activating', subState: 'mounting' },
    status: 'unmet',
    reason: `${path} is being mounted`,
  },
  {
    title: 'being unmounted',
    is: { activeState: 'deactivating', subState: 'unmounting' },
    status: 'unmet',
    reason: `${path} is being unmounted`,
  },
  {
    title: 'an automount that nobody has touched',
    is: { triggeredBy: ['srv-data.automount'] },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: `srv-data.automount mounts it only at the first access; to mount it now: systemctl start ${unit}`,
  },
  {
    title: 'skipped by a condition',
    is: {
      conditionAt: 5,
      conditions: [
        { type: 'ConditionPathExists', triggering: false, negated: false, parameter: '/etc/san', result: 'unmet' },
      ],
    },
    status: 'unmet',
    reason: `${path} is not mounted, because ${unit} has an unmet condition (ConditionPathExists=/etc/san)`,
    hint: `meet that condition, then: systemctl start ${unit}`,
  },
  {
    title: 'skipped by a condition, before a daemon-reload',
    is: {
      conditionAt: 5,
      conditions: ['/etc/san', '/etc/lun'].map(parameter => ({
        type: 'ConditionPathExists',
        triggering: false,
        negated: false,
        parameter,
        result: 'untested' as const,
      })),
    },
    status: 'unmet',
    reason: `${path} is not mounted, because ${unit} has an unmet condition (one of ConditionPathExists=/etc/san, ConditionPathExists=/etc/lun)`,
    hint: `meet that condition, then: systemctl start ${unit}`,
  },
  {
    title: 'mounting it failed',
    is: { activeState: 'failed', subState: 'failed' },
    status: 'unmet',
    reason: `${path} could not be mounted`,
    hint: `systemd does not try again; see why: systemctl status ${unit}; journalctl -b -u ${unit}; then: systemctl restart ${unit}`,
  },
  {
    title: 'masked',
    is: { loadState: 'masked' },
    status: 'broken',
    reason: `${path} is not mounted, because ${unit} is masked`,
    hint: `find out who masked it and why; to unmask it: systemctl unmask ${unit}`,
  },
  {
    title: 'its fstab line or unit cannot be used',
    is: { loadState: 'bad-setting', loadError: "Where= setting doesn't match unit name." },
    status: 'broken',
    reason: `${path} is not mounted, because ${unit} cannot be loaded: Where= setting doesn't match unit name.`,
    hint: `find the error in its unit file: systemd-analyze verify ${unit}; after correcting it: systemctl daemon-reload; if it comes from /etc/fstab, correct its line there`,
  },
]);

export const mountOfCluster: readonly Explanation[] = [
  {
    title: 'a resource mounts it',
    spec: specOf('mount', { mount: path }),
    world: ({ systemd, files }) => {
      systemd.set(unit, { loadState: 'not-found' });
      files.put(cibPath, { text: cib(primitive('data', 'ocf:heartbeat:Filesystem', { directory: `${path}/` })) });
    },
    status: 'unmet',
    reason: `${path} is not mounted`,
    hint: 'the cluster resource data mounts it; see: crm_mon -1 --inactive',
  },
];

/** A line of mountinfo as the kernel writes it, with some of other mounts around it. */
export const mountedAs =
  (fstype: string, options: string, superOptions: string) =>
  (world: World): void => {
    world.systemd.failing = undefined;
    world.systemd.set(unit, { activeState: 'active', subState: 'mounted' });
    const line = `${fstype} ${fstype === 'tmpfs' ? 'tmpfs' : '/dev/mapper/data'} ${superOptions}`;
    world.files.put('/proc/1/mountinfo', {
      text: [
        '22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro',
        `90 22 0:50 / ${path} rw,relatime shared:9 - autofs systemd-1 rw,fd=48`,
        `91 90 253:0 / ${path} ${options} shared:50 - ${line}`,
        `92 91 0:60 / ${path}/deeper ro - tmpfs tmpfs ro`,
      ].join('\n'),
    });
  };

const wanted = specOf('mount', { mount: path, fstype: 'xfs', options: ['noatime', 'prjquota'], writable: true });

export const mountedHow: readonly Explanation[] = [
  {
    title: 'mounted as wanted',
    spec: wanted,
    world: mountedAs('xfs', 'rw,noatime', 'rw,attr2,prjquota'),
    status: 'met',
    reason: `${path} is mounted (xfs)`,
  },
  {
    title: 'NFS version 4, and `fstype` is `nfs`, as /etc/fstab has it',
    spec: specOf('mount', { mount: path, fstype: 'nfs' }),
    world: mountedAs('nfs4', 'rw,relatime', 'rw,vers=4.2,hard'),
    status: 'met',
    reason: `${path} is mounted (nfs4)`,
  },
  {
    title: 'by FUSE, and `fstype` has the name alone',
    spec: specOf('mount', { mount: path, fstype: 'glusterfs' }),
    world: mountedAs('fuse.glusterfs', 'rw,relatime', 'rw,user_id=0'),
    status: 'met',
    reason: `${path} is mounted (fuse.glusterfs)`,
  },
  {
    title: 'another file system',
    spec: wanted,
    world: mountedAs('ext4', 'rw,noatime', 'rw'),
    status: 'unmet',
    reason: `${path} is mounted, but as ext4, not xfs`,
    hint: 'mount the right file system there, or correct the prerequisite to `fstype: ext4`',
  },
  {
    title: 'read-only, or its file system is',
    spec: wanted,
    world: mountedAs('xfs', 'rw,noatime', 'ro,prjquota'),
    status: 'unmet',
    reason: `${path} is mounted read-only`,
    hint: `the kernel does that after a disk error, so see: journalctl -k; if there was none: mount -o remount,rw ${path}`,
  },
  {
    title: 'read-only, where `options` has `rw`',
    spec: specOf('mount', { mount: path, options: ['rw'] }),
    world: mountedAs('ext4', 'rw,relatime', 'rw,errors=remount-ro,emergency_ro'),
    status: 'unmet',
    reason: `${path} is mounted read-only`,
    hint: `the kernel does that after a disk error, so see: journalctl -k; if there was none: mount -o remount,rw ${path}`,
  },
  {
    title: 'without an option',
    spec: wanted,
    world: mountedAs('xfs', 'rw,relatime', 'rw,attr2,prjquota'),
    status: 'unmet',
    reason: `${path} is mounted without noatime`,
    hint: `correct its options in /etc/fstab, then: mount -o remount ${path}; to see the present ones: findmnt ${path}`,
  },
  {
    title: 'out of sight',
    spec: wanted,
    world: world => {
      mountedAs('xfs', 'rw', 'rw')(world);
      world.files.fail('/proc/1/mountinfo', 'EACCES: permission denied');
      world.files.fail('/proc/self/mountinfo', 'EIO: i/o error');
    },
    status: 'unknown',
    reason: `${path} is mounted, but the table of mounts cannot be read: EIO: i/o error`,
  },
];
