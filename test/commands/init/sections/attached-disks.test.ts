import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import { group, lun, ocf, onDevice } from '../support/resources.ts';
import { nothing, requireStorage, written } from '../support/written.ts';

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

it.each([
  ['/dev/vg-db/logs', 'vgname'],
  ['/dev/mapper/vg--db-logs', 'vgname'],
  ['/dev/vg-db/logs', 'volgrpname'],
])('%s is left out if a resource activates another volume of its group by %s', async (device, parameter) => {
  const other = ocf('a', 'LVM-activate', { [parameter]: 'vg-db', lvname: 'data' });
  expect(await written(other + onDevice(device), {}, requireStorage)).toMatchObject(nothing);
});

it.each([
  ['an address', ocf('a', 'IPaddr2')],
  ['a volume group of other disks', ocf('a', 'LVM-activate', { vgname: 'vg-db' })],
])('a disk behind %s comes from outside the cluster', async (_, first) => {
  expect((await written(group(first, onDevice(lun)), {}, requireStorage)).required).toEqual([{ device: lun }]);
});

it.each([
  ['an array', ocf('a', 'Raid1', { raiddev: '/dev/md0' }), false],
  ['a LUKS device', ocf('a', 'crypt', { crypt_dev: 'c' }), false],
  ['another volume group', ocf('a', 'LVM-activate', { vgname: 'other' }), true],
])('whether a physical volume behind %s is required', async (_, first, isRequired) => {
  const device = '/dev/disk/by-id/lvm-pv-uuid-A1';
  const site = { isUp: true, pvs: '  vg A1\n', files: { [device]: '' } };
  const { required } = await written(group(first, ocf('lvm', 'LVM-activate', { vgname: 'vg' })), site, requireStorage);
  expect(required).toEqual(isRequired ? [{ device }] : []);
});
