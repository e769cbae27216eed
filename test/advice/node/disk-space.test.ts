import { expect, it } from 'vitest';
import { findFullDaemonDisk, isFileSystemFull } from '../../../src/advice/node/disk-space.ts';
import { files } from '../support/node.ts';

it.each([
  [256 * 1024 - 1, true],
  [256 * 1024, false],
])('whether a file system with %d free bytes is full: %s', async (free, expected) => {
  const space = () => Promise.resolve({ free, size: 2 ** 30, hasInodes: true });
  expect(await isFileSystemFull('/var/lib', { space })).toBe(expected);
});

it('a full disk is a warning that does not block the cluster', async () => {
  const found = await findFullDaemonDisk(['corosync.service'], files({ '/var/lib/corosync': 'full' }));
  expect(found).toMatchObject([{ code: 'disk-full', severity: 'warning', blocks: false }]);
});

it('a disk that cannot be read is not checked, unless only the rights of root are missing', async () => {
  const failingWith = (code: string) => ({ space: () => Promise.reject(Object.assign(new Error(code), { code })) });
  await expect(findFullDaemonDisk(['corosync.service'], failingWith('EIO'))).rejects.toThrow('EIO');
  expect(await findFullDaemonDisk(['corosync.service'], failingWith('EACCES'))).toEqual([]);
});
