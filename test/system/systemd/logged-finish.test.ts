import { expect, test } from 'vitest';
import { readLoggedFinish } from '../../../src/system/systemd/logged-finish.ts';
import { SystemdError, type Systemd } from '../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { systemdOf } from '../../units/muster-fallback/support/both-sides.ts';
import { formatLoggedEnd } from './support/logged-ends.ts';

const softRebootAt = 5;

test.for([
  { has: 'nothing', stdout: '', found: 0 },
  { has: 'a success', stdout: formatLoggedEnd('success', 9), found: 9 },
  { has: 'a failure', stdout: formatLoggedEnd('failure', 9), found: 0 },
  { has: 'a skipped start', stdout: formatLoggedEnd('skipped', 9), found: 0 },
  { has: 'a stop', stdout: formatLoggedEnd('stopped', 9), found: 0 },
  { has: 'a success before a soft-reboot', stdout: formatLoggedEnd('success', softRebootAt - 1), found: 0 },
])('a journal that ends with $has gives the time $found', async ({ stdout, found }) => {
  const systemd = systemdOf({ 'sysinit.target': { inactiveEnterAt: softRebootAt } }) as Systemd;
  const commands = createVirtualCommands(createVirtualClock(), () => ({ stdout }));
  expect(await readLoggedFinish('route.service', { systemd, commands }, new AbortController().signal)).toEqual(found);
});

test('a success counts if systemd does not say when the boot began', async () => {
  const systemd = { unit: () => Promise.reject(new SystemdError('bus-lost')) } as unknown as Systemd;
  const commands = createVirtualCommands(createVirtualClock(), () => ({ stdout: formatLoggedEnd('success', 9) }));
  expect(await readLoggedFinish('route.service', { systemd, commands }, new AbortController().signal)).toEqual(9);
});
