import { expect, it } from 'vitest';
import { checkFstab } from '../../../../src/advice/next-boot/storage/fstab.ts';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../support/cib.ts';
import { forecastCode, mergeSetups, summarizeCheck, type Setup } from '../support/running-node.ts';

const line = (text: string, more = {}): Setup => ({
  files: { '/etc/fstab': text, '/run/udev/control': '', ...more },
  commands: { '…defautls': { exitCode: 32 } },
});
const drbd = { '/dev/drbd0': '', [cibPath]: cib(primitive('data', 'ocf:linbit:drbd', { drbd_resource: 'r0' })) };
const stops = 'mount-not-at-boot';

it.each<[string, string, Setup]>([
  ['a tmpfs', 'starts', line('tmpfs /srv/a tmpfs defaults')],
  ['a typo in its options', stops, line('tmpfs /srv/a tmpfs defautls')],
  ['that typo with nofail', 'starts', line('tmpfs /srv/a tmpfs defautls,nofail')],
  ['a typo for bind', stops, line('/a /srv/a none bnid')],
  ['a missing image', stops, line('/root/a.iso /mnt iso9660 loop')],
  ['a missing disk that another unit wants', 'starts', line('/dev/sdx /srv/a xfs x-systemd.wanted-by=a.service')],
  ['an image that is there', 'starts', line('/root/a.iso /mnt iso9660 loop', { '/root/a.iso': '' })],
  ['a missing disk', stops, line('/dev/sdx /srv/a xfs defaults')],
  ['one that local-fs.target requires', stops, line('/dev/sdx /srv/a xfs x-systemd.required-by=local-fs.target')],
  ['a device of the cluster', stops, line('/dev/drbd0 /srv/a ext4 defaults', drbd)],
  [
    'a new disk that no boot has mounted',
    'unknown',
    { ...line('/dev/sdb /srv/a xfs defaults', { '/dev/sdb': '' }), changed: ['/etc/fstab'] },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode(setup)).toBe(answer);
});

type Row = [string, RegExp, Setup?];
const rows = (words: string, template: string, result: RegExp): Row[] =>
  words.split(' ').map(word => [template.replace('%', word), result]);
const generated = (options: string): Setup => ({
  files: { '/run/a.mount': `[Mount]\nOptions=${options}` },
  units: { 'a.mount': { requiredBy: ['local-fs.target'], fragmentPath: '/run/a.mount' } },
});
const mountedAt = (activeEnterAt: number): Setup => ({
  files: { '/dev/loop0': '' },
  units: { 'a.mount': { activeEnterAt }, 'local-fs.target': { activeEnterAt: 5 } },
});
const wanted = 'x-systemd.wanted-by=a.service';
const file = { files: { '/a': '', '/b': '', '/folder/a': '' } };

it.each<Row>([
  ...rows('gfs gfs2 ocfs2 lustre nfs nfs4 cifs smb3 ceph glusterfs fuse.sshfs davfs', '/dev/gone /a % rw', /^passed/),
  ...rows(
    'nofail _netdev noauto x-initrd.mount x-systemd.automount x-systemd.required-by=a.service',
    '/dev/gone /a xfs %',
    /^passed/,
  ),
  ...rows('ext2 ext3 ext4 xfs btrfs vfat iso9660 udf squashfs', '/gone /a % rw', /^failed.*emergency.*does not exist/),
  ...rows('bind rbind', '/gone /a none %', /^passed/),
  ['/dev/gone / xfs rw', /^passed/],
  ['a /a overlay defautls', /^passed/],
  ['/dev/gone /a xfs nofails', /^failed/],
  ['/dev/gone /a xfs rw', /^cannot-know.*does not exist/, { isDown: true }],
  [`/dev/gone /a xfs ${wanted}`, /^failed/, generated(wanted)],
  [`/dev/gone /a xfs ${wanted}`, /^passed/, generated('rw')],
  [`/dev/gone /a xfs ${wanted},nofail`, /^passed/, generated(wanted)],
  ['/dev/loop0 /a xfs rw', /^passed/, mountedAt(5)],
  ['/dev/loop0 /a xfs rw', /^failed.*loop device/, mountedAt(6)],
  ['/dev/loop0 /a xfs rw', /^failed.*loop device/, mountedAt(0)],
  ['tmpfs /a tmpfs defautls,nofail', /^failed: it: /, { it: 'mount: /a' }],
  ['tmpfs /a tmpfs defautls', /^failed: the boot/, { it: 'mount: /a' }],
  ['tmpfs /a tmpfs defautls,nofail', /^passed/, { it: 'any: [{ mount: /a }, { path: / }]' }],
  ['tmpfs /a tmpfs defautls,nofail', /^cannot-know/, { it: 'mount: /a, required: false, timeout: 5s' }],
  [
    'tmpfs /a tmpfs rw',
    /^failed/,
    { commands: { '…mount -n -t tmpfs -o "$1" tmpfs /run/trial sh rw': { exitCode: 32 } } },
  ],
  ['tmpfs /a tmpfs rw', /^cannot-know.*folder/, file],
  ['tmpfs /folder tmpfs rw', /^passed/, file],
  ['/b /a none bind', /^passed/, file],
  ['/b /folder none bind', /^cannot-know/, file],
])('the line %s gives %s', async (text, words, setup = {}) => {
  expect(await summarizeCheck(mergeSetups(line(text), setup), checkFstab)).toMatch(words);
});

it('waits for no device without udev', async () => {
  expect(await summarizeCheck({ files: { '/etc/fstab': '/dev/gone /a xfs rw' } }, checkFstab)).toBe('passed');
});
