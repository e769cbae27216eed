/** What `muster init` leaves out, or waits for only briefly, because the node would be worse off otherwise. */
import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/cib.ts';
import { cib, primitive } from '../../findings/support/cib.ts';
import { sites, type Site } from './support/sites.ts';
import { written } from './support/written.ts';

const requireStorage = { requireStorage: true };
const nothing = { required: [], optional: [] };
const lun = '/dev/disk/by-id/wwn-0x600a';
const stopped = '<meta_attributes id="m"><nvpair id="r" name="target-role" value="Stopped"/></meta_attributes>';

const ocf = (id: string, type: string, parameters = {}): string => primitive(id, `ocf:heartbeat:${type}`, parameters);
const onDevice = (device: string, id = 'fs'): string => ocf(id, 'Filesystem', { device, directory: `/srv/${id}` });
const group = (...members: readonly string[]): string => `<group id="g">${members.join('')}</group>`;
const disabled = (resource: string): string =>
  resource.replace('<instance_attributes', `${stopped}<instance_attributes`);

describe('the storage of a resource', () => {
  const resources = onDevice(lun) + ocf('web', 'Filesystem', { device: 'nas:/web', directory: '/web', fstype: 'nfs' });

  it('is worth five minutes, and init names the other choice', async () => {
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

describe('a disk that only the cluster attaches', () => {
  it.each([
    [ocf('a', 'gcp-pd-move', { disk_name: 'data' }), '/dev/disk/by-id/google-data'],
    [ocf('a', 'gcp-pd-move', { disk_name: 'data' }), 'UUID=0af1'],
    [ocf('a', 'iscsi', { target: 'iqn.t' }), '/dev/disk/by-path/ip-10.9.0.1:3260-iscsi-iqn.t-lun-1'],
    [primitive('a', 'ocf:ceph:rbd', { name: 'data' }), '/dev/rbd/rbd/data'],
    [ocf('a', 'vdo-vol', { volume: 'dedup' }), '/dev/mapper/dedup'],
    [ocf('a', 'mdraid', { md_dev: '/dev/md0' }), '/dev/md0p1'],
    [ocf('a', 'Raid1', { raiddev: 'auto' }), '/dev/md3'],
    [ocf('a', 'LVM-activate', { vgname: 'vg-db' }), '/dev/disk/by-id/dm-name-vg--db-data'],
    [ocf('a', 'LVM-activate', { vgname: 'vg-db' }), '/dev/disk/by-id/dm-uuid-LVM-abc'],
  ])('is left out by its name: %#, %s', async (agent, device) => {
    expect(await written(agent + onDevice(device), {}, requireStorage)).toMatchObject(nothing);
  });

  const cinder = ocf('a', 'openstack-cinder-volume');
  const between = ocf('b', 'Dummy');
  const set = (id: string): string => `<resource_set id="s-${id}"><resource_ref id="${id}"/></resource_set>`;
  it.each([
    ['a group', group(cinder, between, onDevice(lun)), ''],
    ['a constraint', cinder + group(between, onDevice(lun)), '<rsc_order id="o" first="a" then="g"/>'],
    ['sets', cinder + onDevice(lun), `<rsc_order id="o">${set('a')}${set('fs')}</rsc_order>`],
  ])('is left out by the order of %s', async (_, resources, constraint) => {
    const files = { [cibPath]: cib(resources).replace('<constraints/>', `<constraints>${constraint}</constraints>`) };
    expect(await written('', { files }, requireStorage)).toMatchObject(nothing);
  });

  it('is never required behind an agent that muster does not know', async () => {
    const file = await written(group(primitive('own', 'ocf:site:attach'), onDevice(lun)), {}, requireStorage);
    expect(file).toMatchObject({ required: [], optional: [{ device: lun, timeout: '10s' }] });
    expect(file.text).toContain('which the resource own may attach');
  });
});

describe('a server that is part of the cluster', () => {
  const resources = [
    ocf('vip', 'IPaddr2', { ip: '10.77.0.100' }),
    ocf('ost', 'Filesystem', { device: '/dev/drbd0', directory: '/ost', fstype: 'lustre' }),
  ].join('');
  const site = (line: string): Partial<Site> => ({
    links: { eth0: ['10.77.0.11'], ib0: ['10.70.0.11'] },
    names: { 'vip.example.com': ['10.77.0.100'], nas: ['10.9.0.9'] },
    files: {
      '/etc/corosync/corosync.conf': sites['fencing']?.files['/etc/corosync/corosync.conf'] ?? '',
      '/etc/hosts': '10.77.0.100 NFS-VIP\n',
      '/etc/fstab': line,
    },
  });

  it.each([
    'nfs-vip:/export /mnt/x nfs _netdev,nofail',
    'vip.example.com:/export /mnt/x nfs4 _netdev',
    '//nfs-vip/share /mnt/x cifs _netdev',
    'n2:/export /mnt/x nfs _netdev',
    'localhost:/vol /mnt/x glusterfs _netdev',
    '10.77.0.12:vol /mnt/x glusterfs _netdev',
    '10.70.0.12@o2ib:10.70.0.13@o2ib:/fs1 /mnt/x lustre _netdev',
    '10.9.0.1:6789,10.70.0.11:6789:/ /mnt/x ceph _netdev',
  ])('is left out: %s', async line => {
    const file = await written(resources, site(line));
    expect(file).toMatchObject(nothing);
    expect(file.text).toContain('/mnt/x is left out, because its server is part of this cluster.');
  });

  it('is not any other server', async () => {
    const { optional } = await written(resources, site('nas:/x /mnt/x nfs _netdev'));
    expect(optional).toMatchObject([{ tcp: 'nas:2049' }, { unit: 'mnt-x.mount' }]);
  });

  it('may hide behind a name that does not resolve, which the file says', async () => {
    const onUnknown = ocf('fs', 'Filesystem', { device: 'gone:/x', directory: '/x', fstype: 'nfs' });
    const { required, text } = await written(onUnknown, site(''), requireStorage);
    expect(required).toEqual([]);
    expect(text).toContain('This file may be incomplete: gone: no address found');
  });
});

describe('what a node can work without', () => {
  it.each([
    [undefined, '10s'],
    ['8s', '4s'],
    ['2min', '10s'],
  ])('is worth less than a dc-deadtime of %s', async (time, timeout) => {
    const resources =
      primitive('bmc', 'stonith:fence_ipmilan', { ip: '10.9.0.52' }) + ocf('ip', 'IPaddr2', { nic: 'eth1' });
    const files = { [cibPath]: cib(resources, time ? { 'dc-deadtime': time } : {}) };
    const { optional } = await written('', { enabled: ['chrony.service'], files });
    expect(optional.map(fields => fields['timeout'])).toEqual([timeout, timeout, timeout, timeout]);
  });
});

it('waits for the address by which a floating one finds its interface, unless that is a ring', async () => {
  const vips = ['192.0.2.100', '10.77.0.100'].map((ip, place) => ocf(`vip${place}`, 'IPaddr2', { ip }));
  const files = { '/etc/corosync/corosync.conf': sites['fencing']?.files['/etc/corosync/corosync.conf'] ?? '' };
  const links = { eth0: ['10.77.0.11'], eth1: ['192.0.2.100', '192.0.2.11'] };
  expect((await written(vips.join(''), { files, links })).optional).toMatchObject([{ address: '192.0.2.11' }]);
});

it('takes a device from a drop-in', async () => {
  const text =
    '[Unit]\nWants=dev-cloud-vol1.device\nAfter=dev-cloud-vol1.device sys-subsystem-net-devices-eth1.device\n';
  const files = { '/etc/systemd/system/pacemaker.service.d/override.conf': text };
  expect((await written('', { files })).optional).toMatchObject([{ device: '/dev/cloud/vol1' }]);
});

describe('with 500 file systems', () => {
  const each = (make: (n: number) => string): string => Array.from({ length: 500 }, (_, n) => make(n)).join('\n');

  it.each<[string, string, string]>([
    [
      'on LUNs',
      each(n => onDevice(`/dev/mapper/lun${n}`, `fs${n}`)),
      each(n => `/dev/mapper/lun${n} /srv/fs${n} xfs noauto`),
    ],
    ['on volume groups', each(n => ocf(`vg${n}`, 'LVM-activate', { vgname: `vg${n}` })), ''],
    [
      'on servers',
      each(n => ocf(`fs${n}`, 'Filesystem', { device: `nas${n}:/x`, directory: `/x${n}`, fstype: 'nfs' })),
      '',
    ],
    ['that are disabled', each(n => disabled(onDevice(`/dev/mapper/lun${n}`, `fs${n}`))), ''],
    ['in fstab', '', each(n => `nas:/x${n} /srv/x${n} nfs _netdev`)],
  ])('%s, the file stays short', async (_, resources, fstab) => {
    const { text, taken } = await written(resources, { files: { '/etc/fstab': fstab } });
    expect(text.split('\n').length).toBeLessThan(60);
    expect(Math.max(...taken.map(line => line.length))).toBeLessThan(250);
  });

  it('a pattern stands for all the LUNs', async () => {
    const { required } = await written(
      each(n => onDevice(`/dev/mapper/lun${n}`, `fs${n}`)),
      {},
      requireStorage,
    );
    expect(required).toEqual([{ device: '/dev/mapper/lun*', count: 500 }]);
  });
});
