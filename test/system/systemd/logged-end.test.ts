import { expect, test } from 'vitest';
import { readLoggedEnd } from '../../../src/system/systemd/logged-end.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { systemdOf } from '../../units/muster-fallback/support/both-sides.ts';
import { formatLoggedEnd } from './support/logged-ends.ts';

const softRebootAt = 5;

test.for([
  { has: 'nothing', stdout: '' },
  { has: 'a success', stdout: formatLoggedEnd('success', 9), found: { at: 9, hasSucceeded: true } },
  { has: 'a failure', stdout: formatLoggedEnd('failure', 9), found: { at: 9, hasSucceeded: false } },
  { has: 'a skipped start', stdout: formatLoggedEnd('skipped', 9), found: { at: 9, hasSucceeded: false } },
  { has: 'a success before a soft-reboot', stdout: formatLoggedEnd('success', softRebootAt - 1) },
])('a journal that has $has proves $found', async ({ stdout, found }) => {
  const systemd = systemdOf({ 'sysinit.target': { inactiveEnterAt: softRebootAt } }) as Systemd;
  const commands = createVirtualCommands(createVirtualClock(), () => ({ stdout }));
  expect(await readLoggedEnd('route.service', { systemd, commands }, new AbortController().signal)).toEqual(found);
});
