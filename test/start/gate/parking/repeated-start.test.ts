import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { resolvePerBootPath } from '../../../../src/start/gate/parking/parked-list.ts';
import { musterRunFolder, unparkUnit } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData, type BootOptions } from '../support/boot.ts';

const list = `${musterRunFolder}/once`;
const route: VirtualUnit = { name: 'route.service', type: 'oneshot', before: [corosync] };
const fails = { takes: 100, ends: { exitStatus: 8 } } as const;

function requiringRoute(more: Partial<VirtualUnit> = {}): BootOptions {
  return { units: [route], daemons: { corosync: { requires: [route.name], wants: [unparkUnit], ...more } } };
}

test.each([
  { boot: 'has failed', starts: [fails, fails, fails, {}], isSkipped: false },
  { boot: 'was held before corosync', starts: [{}], isSkipped: true },
])('if the boot $boot, `muster up` skips the oneshot: $isSkipped', async ({ starts, isSkipped }) => {
  const node = await lateBy(200_000, requiringRoute({ starts }));
  if (isSkipped) node.systemctl(100_000, 'stop', pacemaker, corosync);
  await node.run('up');
  await node.pass(200_000);
  const flag = `${await resolvePerBootPath('finished', node.ports)}/${route.name}`;
  await node.ports.files.write(flag, '');
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.stores.names().includes(flag)]).toEqual([0, isSkipped]);
  const setAside = node.stores.text(await resolvePerBootPath('once', node.ports));
  expect([node.stores.text(list), setAside]).toEqual(
    isSkipped ? [`${route.name}\n`, undefined] : [undefined, `${route.name}\n`],
  );
});

test('the retry of such a `muster up` skips the oneshot again', async () => {
  const node = await lateBy(0, requiringRoute({ starts: [fails, fails, fails, fails, {}] }));
  await node.run('up');
  await node.pass(60_000);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.stores.text(list)]).toEqual([0, `${route.name}\n`]);
});

test('`muster up` skips the oneshot of a corosync that muster has stopped because it was alone', async () => {
  const { units, daemons } = requiringRoute();
  const pacemakerStarts = { type: 'notify', starts: [fails, fails, fails, {}] } as const;
  const node = await lateBy(200_000, { units: units ?? [], daemons: { ...daemons, pacemaker: pacemakerStarts } });
  expect((await node.run('up')).code).toBe(1);
  await node.pass(60_000);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.stores.text(list)]).toEqual([0, `${route.name}\n`]);
});

test('a second stop of the stack without a running daemon does not hide the first', async () => {
  const services = '[login, { unit: check, attempts: 1 }, corosync, { unit: pacemaker, attempts: 1 }]';
  const { units = [], daemons } = requiringRoute();
  const node = await lateBy(200_000, {
    file: waitsForData(`stack: { attempts: 2, onFailure: stop }\nservices: ${services}`),
    units: [...units, { name: 'login.service' }, { name: 'check.service', starts: [{}, fails, {}] }],
    daemons: { ...daemons, pacemaker: { type: 'notify', starts: [fails, {}] } },
  });
  expect((await node.run('up')).code).toBe(1);
  await node.pass(60_000);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.stores.text(list)]).toEqual([0, `${route.name}\n`]);
});
