import { expect, test } from 'vitest';
import { hasSuspendedProcess } from '../../../src/start/daemons/unit-processes.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';

test.each([
  ['7 (corosync) T 1', true],
  ['7 (corosync) S 1', false],
  ['7 (odd) T name) S 1', false],
])('a unit whose process shows "%s" is suspended: %s', async (stat, isSuspended) => {
  const { files } = createVirtualHost();
  files.put('/sys/fs/cgroup/system.slice/corosync.service/cgroup.procs', { text: '7\n' });
  files.put('/proc/7/stat', { text: stat });
  expect(await hasSuspendedProcess('corosync.service', files)).toBe(isSuspended);
});
