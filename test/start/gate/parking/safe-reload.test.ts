/** test/units/muster-fallback/safe-reload.test.ts has the rule itself. */
import { expect, test, vi } from 'vitest';
import { reloadUnlessHarmful } from '../../../../src/start/gate/parking/safe-reload.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import { boot } from '../support/boot.ts';

test('a query that fails does not cost the reload', async () => {
  const { ports } = await boot();
  vi.spyOn(ports.systemd, 'changingUnits').mockRejectedValue(new Error('access denied'));
  const reload = vi.spyOn(ports.systemd, 'reload').mockResolvedValue();
  expect([await reloadUnlessHarmful(ports), reload.mock.calls.length]).toEqual([true, 1]);
});

test('a silent systemd is not waited for twice, and the reload counts as left out', async () => {
  const { ports } = await boot();
  vi.spyOn(ports.systemd, 'changingUnits').mockRejectedValue(new SystemdError('systemd-late'));
  const reload = vi.spyOn(ports.systemd, 'reload');
  expect([await reloadUnlessHarmful(ports), reload.mock.calls.length]).toEqual([false, 0]);
});
