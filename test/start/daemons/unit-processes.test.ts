import { expect, test } from 'vitest';
import { hasSuspendedProcess, listUnitProcessIds } from '../../../src/start/daemons/unit-processes.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { plainService, plainUnit } from '../../support/unit-details.ts';

function systemdWithSlice(slice: string): Pick<Systemd, 'details'> {
  return { details: unit => Promise.resolve({ ...plainUnit(unit), service: plainService({ slice }) }) };
}

test.each([
  ['7 (corosync) T 1', true],
  ['7 (corosync) S 1', false],
  ['7 (odd) T name) S 1', false],
])('a unit whose process shows "%s" is suspended: %s', async (stat, isSuspended) => {
  const { files } = createVirtualHost();
  files.put('/sys/fs/cgroup/system.slice/corosync.service/cgroup.procs', { text: '7\n' });
  files.put('/proc/7/stat', { text: stat });
  const systemd = systemdWithSlice('system.slice');
  expect(await hasSuspendedProcess('corosync.service', { files, systemd })).toBe(isSuspended);
});

test.each([
  ['-.slice', '/sys/fs/cgroup'],
  ['ha-core.slice', '/sys/fs/cgroup/ha.slice/ha-core.slice'],
  ['ha.slice', '/sys/fs/cgroup/systemd/ha.slice'],
])('a unit in %s has its processes in %s', async (slice, folder) => {
  const { files } = createVirtualHost();
  files.put(`${folder}/pacemaker.service/cgroup.procs`, { text: '7\n8\n' });
  expect(await listUnitProcessIds('pacemaker.service', { files, systemd: systemdWithSlice(slice) })).toEqual([
    '7',
    '8',
  ]);
});
