import { expect, test } from 'vitest';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData } from '../support/boot.ts';

const app = 'app.service';
const spare: VirtualUnit = { name: 'spare.service', conflicts: [app] };
const file = waitsForData('services: [corosync, pacemaker, app]');

test.each<{ settings: Partial<VirtualUnit>; winner: string }>([
  { settings: {}, winner: app },
  { settings: { requires: ['missing.service'] }, winner: spare.name },
  { settings: { refuseManualStart: true }, winner: spare.name },
])('after `muster up` for a service with $settings, only $winner runs', async ({ settings, winner }) => {
  const node = await lateBy(0, { file, units: [{ name: app, ...settings }, spare] });
  node.systemctl(1000, 'start', spare.name);
  await node.pass(2000);
  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits([app, spare.name])).toEqual([winner]);
});

test('a last service stays down if the other unit has started since `muster up`', async () => {
  const node = await lateBy(60_000, { file, units: [{ name: app }, spare] });
  node.trigger = 'manual';
  node.systemctl(30_000, 'start', spare.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([app, spare.name])).toEqual([spare.name]);
});

test('another attempt does not stop the replacement of a failed service', async () => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [app, corosync, pacemaker]'),
    enabled: [{ name: app, starts: [{ takes: 10, ends: { exitStatus: 1 } }] }],
    gated: [app],
    units: [spare],
  });
  node.systemctl(200_300, 'start', spare.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([app, spare.name])).toEqual([spare.name]);
});
