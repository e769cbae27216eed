import { describe, expect, it } from 'vitest';
import { primitive } from '../../../advice/support/cib.ts';
import { disabled, group, lun, ocf, onDevice, pool, stopped } from '../support/resources.ts';
import { nothing, requireStorage, written } from '../support/written.ts';

const automatic = 'node.startup = automatic\n';

describe('the storage of a resource', () => {
  const resources = onDevice(lun) + ocf('web', 'Filesystem', { device: 'nas:/web', directory: '/web', fstype: 'nfs' });

  it('gets a timeout of five minutes, and init names --require-storage', async () => {
    const { required, optional, choice } = await written(resources);
    expect(required).toEqual([]);
    expect(optional).toMatchObject([
      { device: lun, timeout: '5min' },
      { tcp: 'nas:2049', timeout: '5min' },
    ]);
    expect(choice.at(-1)).toContain('muster init --force --require-storage');
  });

  it('is required on request, unlike the mounts of fstab', async () => {
    const site = { files: { '/etc/fstab': '/dev/sdb1 /backup xfs nofail' } };
    const { required, optional } = await written(resources, site, requireStorage);
    expect([required, optional]).toMatchObject([[{ device: lun }, { tcp: 'nas:2049' }], [{ mount: '/backup' }]]);
  });

  it.each([
    ['itself', disabled(onDevice(lun))],
    ['its group', group(stopped, onDevice(lun))],
    ['its clone', `<clone id="c">${stopped}${group(onDevice(lun))}</clone>`],
    ['a resource before it', group(disabled(ocf('first', 'Dummy')), onDevice(lun))],
  ])('is left out if %s is disabled', async (_, resource) => {
    const file = await written(resource, {}, requireStorage);
    expect(file).toMatchObject(nothing);
    expect(file.text).toContain('fs is left out, because it is disabled.');
  });

  it('stays if only a later member of its group is disabled', async () => {
    const { required } = await written(group(onDevice(lun), disabled(ocf('last', 'Dummy'))), {}, requireStorage);
    expect(required).toEqual([{ device: lun }]);
  });

  it('is left out if the cluster runs without it', async () => {
    const site = { isUp: true, files: { [lun]: '' } };
    const { required, text } = await written(onDevice(lun) + onDevice('/dev/mapper/gone', 'old'), site, requireStorage);
    expect(required).toEqual([{ device: lun }]);
    expect(text).toContain('/dev/mapper/gone is left out, because the cluster runs without it on this node.');
  });

  it('is the disks of a volume group, if udev has a link for each', async () => {
    const link = (id: string): string => `/dev/disk/by-id/lvm-pv-uuid-${id}`;
    const groups = ocf('a', 'LVM-activate', { vgname: 'db' }) + ocf('b', 'LVM-activate', { vgname: 'logs' });
    const pvs = '  db   A1\n  db   A2\n  logs B1\n  root C1\n       D1\n';
    const files = Object.fromEntries(['A1', 'A2', 'C1'].map(id => [link(id), '']));
    const { required, text } = await written(groups, { pvs, files }, requireStorage);
    expect(required).toEqual([{ device: link('A1') }, { device: link('A2') }]);
    expect(text).toContain('does not know the disks of the volume group logs');
  });
});

describe('shared disks', () => {
  const targets = Object.fromEntries(
    [1, 2].map(n => [`/etc/iscsi/nodes/iqn.t${n}/10.9.0.${n},3260,1/default`, automatic]),
  );
  const onLun = primitive('fs', 'ocf:heartbeat:Filesystem', { device: '/dev/mapper/data', directory: '/srv/data' });

  it.each(['open-iscsi.service', 'iscsi.service', 'iscsi-starter.service'])(
    'lets the LUN decide, with %s',
    async unit => {
      const site = { enabled: [unit], files: targets };
      const { required, optional } = await written(onLun, site, { requireStorage: true });
      expect([required, optional]).toMatchObject([[{ device: '/dev/mapper/data' }], [{ iscsi: 'any' }]]);
    },
  );

  it('proposes no iSCSI login if the boot does none', async () => {
    expect((await written(onLun, { files: targets })).text).not.toContain('iscsi');
  });

  it('waits for no target that the cluster serves itself', async () => {
    const vips = [1, 2].map(n => primitive(`vip${n}`, 'ocf:heartbeat:IPaddr2', { ip: `10.9.0.${n}` }));
    expect(await written(pool + vips.join(''), { enabled: ['iscsi.service'], files: targets })).toMatchObject(nothing);
  });

  it('takes the bare UUID of an encrypted disk', async () => {
    const uuid = '0b3f7c52-9d1e-4a6b-8c2d-5e7f90a1b2c3';
    const { text } = await written(
      primitive('safe', 'ocf:heartbeat:crypt', { encrypted_dev: uuid, crypt_dev: 'safe' }),
    );
    expect(text).toContain(`device: /dev/disk/by-uuid/${uuid}`);
  });

  it.each([
    ['# none\n', []],
    ['# one\n/3600a0980/\n', [{ unit: 'multipathd.service' }]],
  ])('never requires multipathd without multipath.conf: %j', async (wwids, optional) => {
    const site = { enabled: ['multipathd.service'], files: { '/etc/multipath/wwids': wwids } };
    expect(await written(pool, site)).toMatchObject({ required: [], optional });
  });

  it('asks for the disks of a ZFS pool, and leaves out its file systems', async () => {
    const file = await written(pool, { files: { '/etc/fstab': 'tank/db /srv/db zfs nofail 0 0\n' } });
    expect(file).toMatchObject(nothing);
    expect(file.text).toContain('does not know the disks of the ZFS pool tank');
  });
});

describe('the portal of an iscsi resource', () => {
  it.each([
    ['10.9.0.1', '10.9.0.1:3260'],
    ['array.example.com:3261', 'array.example.com:3261'],
    ['[fd00::9]:3261', '[fd00::9]:3261'],
    ['fd00::9', '[fd00::9]:3260'],
  ])('%s is waited for as %s', async (portal, tcp) => {
    const { required } = await written(ocf('login', 'iscsi', { portal, target: 'iqn.t' }), {}, requireStorage);
    expect(required).toEqual([{ tcp }]);
  });

  it('is not required if its name does not resolve, because the cluster may serve it', async () => {
    const file = await written(ocf('login', 'iscsi', { portal: 'gone' }), { names: {} }, requireStorage);
    expect(file).toMatchObject({ required: [], optional: [{ tcp: 'gone:3260', timeout: '5min' }] });
  });

  it('is left to the agent if the resource names none', async () => {
    expect(await written(ocf('login', 'iscsi', { target: 'iqn.t' }))).toMatchObject(nothing);
  });
});

it.each([
  ['a disk', onDevice(lun), /^the storage of the resources is required/],
  [
    'a disk beside a doubtful one',
    onDevice(lun) + group(primitive('own', 'ocf:site:attach'), onDevice('/dev/sdx', 'x')),
    /is required/,
  ],
  [
    'only a doubtful disk',
    group(primitive('own', 'ocf:site:attach'), onDevice(lun)),
    /^--require-storage had no effect/,
  ],
])('--require-storage says what it did with %s', async (_, resources, says) => {
  expect((await written(resources, {}, requireStorage)).choice).toEqual([expect.stringMatching(says)]);
});

it('does not require the server of a resource that is this node itself', async () => {
  const onItself = ocf('fs', 'Filesystem', { device: 'n1:/x', directory: '/x', fstype: 'nfs' });
  expect(await written(onItself, {}, requireStorage)).toMatchObject({ required: [], optional: [{ tcp: 'n1:2049' }] });
});

it('waits for the disk that the cluster exports over iSCSI', async () => {
  const { required } = await written(ocf('lu', 'iSCSILogicalUnit', { path: lun }), {}, requireStorage);
  expect(required).toEqual([{ device: lun }]);
});

it.each([
  ['a named disk', onDevice(lun), ['15s']],
  ['disks that muster cannot name', pool, ['5min']],
  ['a named disk beside a file server', onDevice(lun) + onDevice('nas:/x', 'nfs'), ['15s']],
  ['a file server beside a volume of DRBD', onDevice('nas:/x', 'nfs') + onDevice('/dev/drbd0'), ['5min']],
  ['only a disabled disk', disabled(onDevice(lun)), []],
  ['only a file server', ocf('fs', 'Filesystem', { device: 'nas:/x', directory: '/x', fstype: 'nfs' }), []],
])('the time of the iSCSI login fits a cluster with %s', async (_, resources, timeouts) => {
  const files = { '/etc/iscsi/nodes/iqn.t/10.9.0.1,3260,1/default': automatic };
  const { optional } = await written(resources, { enabled: ['iscsi.service'], files });
  expect(optional.filter(fields => 'iscsi' in fields).map(fields => fields['timeout'])).toEqual(timeouts);
});

it('says that it does not know the disk of a DRBD resource without configuration', async () => {
  const { text } = await written(primitive('d0', 'ocf:linbit:drbd', { drbd_resource: 'r0' }));
  expect(text.replaceAll('\n  # ', ' ')).toContain("does not know the disks of DRBD's r0 (d0)");
});

it('asks for the iSCSI login if only sbd has a disk', async () => {
  const files = {
    '/etc/iscsi/nodes/iqn.t/10.9.0.1,3260,1/default': automatic,
    '/etc/default/sbd': `SBD_DEVICE=${lun}\n`,
  };
  const { optional } = await written('', { enabled: ['iscsi.service', 'sbd.service'], files });
  expect(optional).toContainEqual(expect.objectContaining({ iscsi: 'any' }));
});

it.each([
  ['a named disk', onDevice(lun), '10s'],
  ['disks that muster cannot name', pool, '2min'],
])('the time of multipathd fits a cluster with %s', async (_, resources, timeout) => {
  const site = { enabled: ['multipathd.service'], files: { '/etc/multipath/wwids': '/3600a0980/\n' } };
  expect((await written(resources, site)).optional).toContainEqual({
    unit: 'multipathd.service',
    timeout,
    required: false,
  });
});

it.each([
  ['its own disk', 'on n1 { disk /dev/vg/a; } on n2 { disk /dev/vg/b; }', ['/dev/vg/a']],
  ['the disk of the resource', 'disk /dev/vg/a; on n2 { disk /dev/vg/b; } on n1 { node-id 0; }', ['/dev/vg/a']],
  ['a section of two hosts', 'on "n3" "n1" { disk /dev/vg/a; } on n2 { disk /dev/vg/b; }', ['/dev/vg/a']],
  ['floating hosts', 'disk /dev/vg/a; floating 10.0.0.1:7789; floating 10.0.0.2:7789;', ['/dev/vg/a']],
  ['no disk', 'on n1 { disk none; } on n2 { disk /dev/vg/b; }', []],
  ['no section', 'disk /dev/vg/a; on n2 { node-id 0; } on n3 { node-id 1; }', []],
])('a node of DRBD with %s waits only for what it has', async (_, lines, devices) => {
  const files = { '/etc/drbd.d/r0.res': `resource r0 { meta-disk internal; ${lines} }` };
  const resource = primitive('d0', 'ocf:linbit:drbd', { drbd_resource: 'r0' });
  expect((await written(resource, { files }, requireStorage)).required).toEqual(devices.map(device => ({ device })));
});

it.each([
  ['a guest', ocf('a', 'VirtualDomain'), false],
  ['a route', ocf('a', 'Route'), false],
  ['another file system', ocf('a', 'Filesystem', { device: 'tmpfs', directory: '/a', fstype: 'tmpfs' }), true],
])('whether the server of a resource after %s is required', async (_, first, isRequired) => {
  const { required } = await written(group(first, onDevice('10.9.0.5:/x', 'nfs')), {}, requireStorage);
  expect(required).toEqual(isRequired ? [{ tcp: '10.9.0.5:2049' }] : []);
});
