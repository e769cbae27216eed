import { expect, test } from 'vitest';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import { unparkUnit } from '../../../../src/system/muster-units.ts';
import { lateBy, waitsForData } from '../support/boot.ts';

const [tunnel, routes] = ['tunnel.service', 'routes.service'];

test.each([
  { after: [tunnel], waits: true },
  { after: [tunnel, corosync], waits: false },
  { after: [], waits: false },
])('a unit of corosync after $after waits for the unparking: $waits', async ({ after, waits }) => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [tunnel, corosync, pacemaker]'),
    enabled: [{ name: tunnel }, { name: routes, after }],
    gated: [tunnel],
    daemons: { corosync: { wants: [unparkUnit, routes] } },
  });
  await node.run('up');
  expect((await node.world.systemd.unit(routes)).after.includes(unparkUnit)).toBe(waits);
});
