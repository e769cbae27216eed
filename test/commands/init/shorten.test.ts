import { describe, expect, it } from 'vitest';
import { primitive } from '../../advice/support/cib.ts';
import { disabled, group, lun, ocf, onDevice } from './support/resources.ts';
import { requireStorage, written } from './support/written.ts';

describe('with 500 file systems', () => {
  const manyLines = (make: (n: number) => string): string => Array.from({ length: 500 }, (_, n) => make(n)).join('\n');

  it.each<[string, string, string]>([
    [
      'on LUNs',
      manyLines(n => onDevice(`/dev/mapper/lun${n}`, `fs${n}`)),
      manyLines(n => `/dev/mapper/lun${n} /srv/fs${n} xfs noauto`),
    ],
    ['on volume groups', manyLines(n => ocf(`vg${n}`, 'LVM-activate', { vgname: `vg${n}` })), ''],
    [
      'on servers',
      manyLines(n => ocf(`fs${n}`, 'Filesystem', { device: `nas${n}:/x`, directory: `/x${n}`, fstype: 'nfs' })),
      '',
    ],
    ['that are disabled', manyLines(n => disabled(onDevice(`/dev/mapper/lun${n}`, `fs${n}`))), ''],
    ['in fstab', '', manyLines(n => `nas:/x${n} /srv/x${n} nfs _netdev`)],
  ])('%s, the file stays short', async (_, resources, fstab) => {
    const { text, taken } = await written(resources, { files: { '/etc/fstab': fstab } });
    expect(text.split('\n').length).toBeLessThan(60);
    expect(Math.max(...taken.map(line => line.length))).toBeLessThan(250);
  });

  it('a pattern stands for all the LUNs', async () => {
    const { required } = await written(
      manyLines(n => onDevice(`/dev/mapper/lun${n}`, `fs${n}`)),
      {},
      requireStorage,
    );
    expect(required).toEqual([{ device: '/dev/mapper/lun*', count: 500 }]);
  });
});

describe('a section with more than twelve entries', () => {
  const many = (amount: number, make: (n: number) => string): string =>
    Array.from({ length: amount }, (_, n) => make(n + 1)).join('');
  const onServer = (n: number): string =>
    ocf(`fs${n}`, 'Filesystem', { device: `nas${n}:/x`, directory: `/x${n}`, fstype: 'nfs' });
  const onLun = (n: number): string => onDevice(`/dev/mapper/lun${n}`, `lun${n}`);

  it('stays unchanged with exactly twelve', async () => {
    expect((await written(many(12, onLun))).optional).toHaveLength(12);
  });

  it('keeps twelve optional ones, and names the others beside its earlier remarks', async () => {
    const { optional, text } = await written(many(14, onServer) + disabled(onDevice(lun, 'old')));
    expect(optional.map(fields => fields['tcp']).slice(-1)).toEqual(['nas12:2049']);
    expect(text).toContain('# Each of nas13:2049 and nas14:2049 is left out, because this file has to stay short');
    expect(text).toContain('# old is left out, because it is disabled.');
  });

  it('keeps every required one', async () => {
    expect((await written(many(14, onServer), {}, requireStorage)).required).toHaveLength(14);
  });

  it('has one pattern for each folder of devices, and none for a single device', async () => {
    const byId = many(3, n => onDevice(`/dev/disk/by-id/${['wwn-1', 'wwn-2', 'scsi-3'][n - 1]}`, `id${n}`));
    const byLabel = many(2, n => onDevice(`/dev/disk/by-label/data${n}`, `label${n}`));
    const { required } = await written(many(10, onLun) + byId + byLabel + onDevice('/dev/vg/one'), {}, requireStorage);
    expect(required).toEqual([
      { device: '/dev/mapper/lun*', count: 10 },
      { device: '/dev/disk/by-id/*', count: 3 },
      { device: '/dev/disk/by-label/data*', count: 2 },
      { device: '/dev/vg/one' },
    ]);
  });

  it('counts no doubtful device among the required ones', async () => {
    const doubtful = group(primitive('own', 'ocf:site:attach'), onLun(99));
    expect(await written(many(13, onLun) + doubtful, {}, requireStorage)).toMatchObject({
      required: [{ device: '/dev/mapper/lun*', count: 13 }],
      optional: [{ device: '/dev/mapper/lun99' }],
    });
  });
});

it.each(['first', 'last'])(
  'a disk that two resources use gets the longer time if the sure one comes %s',
  async place => {
    const [sure, doubtful] = [onDevice(lun, 'sure'), group(primitive('own', 'ocf:site:attach'), onDevice(lun))];
    const { optional } = await written(place === 'first' ? sure + doubtful : doubtful + sure);
    expect(optional).toMatchObject([{ device: lun, timeout: '5min' }]);
  },
);
