import { expect, test } from 'vitest';
import { readMountTable } from '../../../src/cluster/storage/mount-table.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';

test("prefers systemd's mounts to those of muster, and decodes their paths", async () => {
  const { files } = createVirtualHost();
  files.put('/proc/1/mountinfo', { text: '30 1 8:1 / /my\\040data rw shared:1 - xfs /dev/sda1 noquota\n' });
  files.put('/proc/self/mountinfo', { text: '31 1 0:2 / /tmp rw - tmpfs tmpfs rw\n' });
  expect(await readMountTable(files)).toEqual([
    { path: '/my data', type: 'xfs', source: '/dev/sda1', options: ['rw', 'noquota'] },
  ]);
});
