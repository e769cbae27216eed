import { expect, test } from 'vitest';
import { findUnitOfProcess } from '../../../src/system/systemd/process-unit.ts';

test.each([
  ['0::/system.slice/db.service/worker\n', 'db.service'],
  ['4:cpu:/other.service\n1:name=systemd:/user.slice/session-3.scope\n', 'session-3.scope'],
  [undefined, undefined],
])('the cgroups %j belong to the unit %s', async (cgroups, unit) => {
  expect(await findUnitOfProcess('7', { read: () => Promise.resolve(cgroups) })).toBe(unit);
});
