import { expect, it } from 'vitest';
import { checkRejoinGuardEnabled, checkRejoinGuardRunning } from '../../../src/advice/node/rejoin-guard.ts';
import type { FakeUnit } from '../support/fake-systemd.ts';
import { factsWith } from '../support/node-facts.ts';

const pause = 'rejoin: { pause: 1min }';
const enabled: FakeUnit = { unitFileState: 'enabled' };

it('an enabled guard that systemd cannot load notices no crash', async () => {
  const units = { 'muster-guard.service': { ...enabled, loadState: 'bad-setting' } } as const;
  expect(await checkRejoinGuardEnabled(factsWith({ file: pause, units }))).toMatchObject([
    { code: 'guard-missing', message: expect.stringContaining('muster-guard.service is bad-setting') as string },
  ]);
});

it('a guard that is enabled only until the next boot notices no crash after it', async () => {
  const units = { 'muster-guard.service': { unitFileState: 'enabled-runtime' } };
  expect(await checkRejoinGuardEnabled(factsWith({ file: pause, units }))).toMatchObject([{ code: 'guard-missing' }]);
});

it.each<[string, string, FakeUnit]>([
  ['the file has no pause', '', enabled],
  ['it runs already', pause, { ...enabled, activeState: 'active' }],
  ['it has to be enabled first', pause, { unitFileState: 'disabled' }],
])('does not advise starting the guard beside a running corosync if %s', async (_, file, guard) => {
  const units = { 'muster-guard.service': guard, 'corosync.service': { activeState: 'active' } } as const;
  expect(await checkRejoinGuardRunning(factsWith({ file, units }))).toEqual([]);
});
