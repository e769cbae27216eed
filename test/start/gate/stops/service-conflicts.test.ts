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

test('a wanted unit that cannot start stops nothing', async () => {
  const keys = { name: 'keys.service', conflicts: [spare.name], requires: ['missing.service'] };
  const units = [{ name: app, wants: [keys.name], conflicts: ['other.service'] }, keys, { name: spare.name }];
  const node = await lateBy(0, { file, units });
  node.systemctl(1000, 'start', spare.name);
  await node.pass(2000);
  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits([app, spare.name])).toEqual([app, spare.name]);
});

test('a required first service stops a unit that has taken its job behind the gate', async () => {
  const first = waitsForData('services: [app, corosync, pacemaker]');
  const node = await lateBy(60_000, { file: first, enabled: [{ name: app }], gated: [app], units: [spare] });
  node.systemctl(30_000, 'start', spare.name);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([app, spare.name])).toEqual([app]);
});

const link = { name: 'link.service' };

test.each<{ rival: string; ofApp?: Partial<VirtualUnit>; ofSpare?: Partial<VirtualUnit> }>([
  { rival: 'has started during the wait' },
  { rival: 'is still starting', ofSpare: { timeoutStart: Infinity, starts: [{ takes: 40_000 }] } },
  { rival: 'conflicts with its requirement', ofApp: { requires: [link.name] }, ofSpare: { conflicts: [link.name] } },
])('in a typed run, a required first service stops a unit that $rival', async ({ ofApp, ofSpare }) => {
  const units = [{ name: app, ...ofApp }, { ...spare, ...ofSpare }, link];
  const node = await lateBy(60_000, { file: waitsForData('services: [app, corosync, pacemaker]'), units });
  await node.pass(1000);
  node.trigger = 'manual';
  node.systemctl(30_000, 'start', spare.name);
  await node.run('up');
  await node.pass(60_000);
  expect(node.world.systemd.activeUnits([app, spare.name])).toEqual([app]);
});

test.each<{ ofApp: Partial<VirtualUnit>; ofLink: Partial<VirtualUnit>; running: string[] }>([
  { ofApp: { wants: [link.name] }, ofLink: {}, running: [app, spare.name] },
  { ofApp: { requires: [link.name] }, ofLink: {}, running: [app, link.name] },
  {
    ofApp: { requires: [link.name] },
    ofLink: { type: 'oneshot', starts: [{ takes: 10 }] },
    running: [app, spare.name],
  },
])('after a conflict with the dependency $ofLink of a parked service with $ofApp, $running run', async scene => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [app, corosync, pacemaker]'),
    enabled: [
      { name: app, ...scene.ofApp },
      { ...link, ...scene.ofLink },
    ],
    gated: [app],
    units: [{ ...spare, conflicts: [link.name] }],
  });
  node.systemctl(100_000, 'start', spare.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([app, link.name, spare.name])).toEqual(scene.running);
});

test('`muster up` stops an older unit that conflicts with a wanted one', async () => {
  const units = [{ name: app, wants: [link.name] }, link, { ...spare, conflicts: [link.name] }];
  const node = await lateBy(0, { file, units });
  node.systemctl(1000, 'start', spare.name);
  await node.pass(2000);
  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits([app, link.name, spare.name])).toEqual([app, link.name]);
});
