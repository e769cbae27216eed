import { expect, it, onTestFinished } from 'vitest';
import { connectSystemd } from '../../../src/system/systemd/dbus/client.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { suites } from '../../harnesses/lab/debian-tree.ts';
import { poll } from '../../harnesses/lab/poll.ts';
import { PrivateManager } from './support/private-manager.ts';

// systemd loads such a unit and makes it active in one step, as it does with a device.
it.each(suites)('a watch sees a mount without a unit file whose name has a backslash, on %s', async suite => {
  const manager = await PrivateManager.start({ suite, scope: 'system' });
  onTestFinished(() => manager.stop());
  const systemd = connectSystemd({ bus: 'system', address: manager.busAddress });
  onTestFinished(() => systemd.close());
  let latest: UnitState | undefined;
  systemd.watch('tmp-my\\x2ddata.mount', state => (latest = state), new AbortController().signal);
  await poll('the first state', 30_000, () => latest);
  await poll('systemd has dropped the unit', 30_000, async () => {
    return !(await manager.systemctlChecked('list-units', '--all', '--type=mount')).includes('x2ddata');
  });

  await manager.exec(['sh', '-c', 'mkdir /tmp/my-data && mount -t tmpfs tmpfs /tmp/my-data']);
  await poll('the mount', 30_000, () => latest?.activeState === 'active');
  expect(latest).toMatchObject({ activeState: 'active', subState: 'mounted' });
});
