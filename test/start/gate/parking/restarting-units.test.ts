import { expect, test } from 'vitest';
import { lateBy, waitsForData, wants } from '../support/boot.ts';

const keys = 'keys.service';
const fails = { starts: [{ takes: 10, ends: { exitStatus: 1 } }] } as const;
const restarts = { ...wants, name: 'restarts.service', restartAfter: 100 };

test.each([
  { culprit: keys, role: 'needs' },
  { culprit: 'corosync', role: 'wants' },
])('if $culprit fails, a unit with Restart= stays parked with the role $role', async ({ culprit, role }) => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [keys, corosync, pacemaker]'),
    enabled: [{ name: keys, ...(culprit === keys && fails) }, wants, restarts],
    daemons: { corosync: fails },
    gated: [keys],
  });
  expect((await node.run('up')).code).toBe(1);
  expect(await node.parked()).toEqual(expect.arrayContaining([`${wants.name} wants`, `${restarts.name} ${role}`]));
});
