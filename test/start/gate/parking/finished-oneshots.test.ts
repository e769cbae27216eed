import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { preventOneshotRerun } from '../../../../src/start/gate/parking/finished-oneshots.ts';
import { resolvePerBootPath } from '../../../../src/start/gate/parking/parked-list.ts';
import { musterRunFolder, unparkUnit } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, failsAtFirst, lateBy, waitsForData, type BootOptions } from '../support/boot.ts';

const list = `${musterRunFolder}/once`;
const route: VirtualUnit = { name: 'route.service', type: 'oneshot', before: [corosync] };

function requiring(unit: VirtualUnit, more: Partial<VirtualUnit> = {}): BootOptions {
  return {
    units: [unit, ...(unit.name === route.name ? [] : [route])],
    daemons: { corosync: { requires: [unit.name], wants: [unparkUnit], ...more } },
  };
}

test('a finished oneshot gets a condition that only a flag of this boot fails', async () => {
  const node = await boot(requiring(route));
  const awaitsReload = await preventOneshotRerun([corosync, pacemaker], node.ports);
  const marks = await resolvePerBootPath('finished', node.ports);
  expect(node.stores.text('/run/systemd/system/route.service.d/60-muster-once.conf')).toContain(
    `After=muster-once.service\nConditionPathExists=!${marks}/%n\n`,
  );
  expect([node.stores.text(list), awaitsReload]).toEqual(['route.service\n', true]);
});

test.each<[string, VirtualUnit]>([
  ['one that stays active', { ...route, remainAfterExit: true, starts: [{ takes: 1000 }] }],
  ['a daemon', { ...route, type: 'notify', starts: [{ takes: 1000 }] }],
  ['one that only an active unit pulls in', { name: 'up.target', wants: [route.name] }],
])('%s costs no reload', async (_, unit) => {
  const node = await boot(requiring(unit));
  const awaitsReload = await preventOneshotRerun([corosync, pacemaker], node.ports);
  expect([node.stores.names(), node.requests(), awaitsReload]).toEqual([[], [], false]);
});

test.each([
  { when: 'a boot without a wait', time: 0, corosync: {}, listed: undefined },
  { when: 'a wait in which somebody may request the cluster', time: 10_000, corosync: {}, listed: 'route.service\n' },
  { when: 'another attempt of corosync', time: 0, corosync: failsAtFirst, listed: 'route.service\n' },
])('$when lists $listed', async ({ time, corosync, listed }) => {
  const node = await lateBy(time, requiring(route, corosync));
  expect([(await node.run('up')).code, node.stores.text(list)]).toEqual([0, listed]);
});

test('a oneshot that is still queued is listed too, because it may finish before the cluster starts', async () => {
  const slow: VirtualUnit = { name: 'slow.service', before: [route.name], starts: [{ takes: 20_000 }] };
  const node = await boot({ ...requiring(route), enabled: [slow] });
  await preventOneshotRerun([corosync, pacemaker], node.ports);
  expect([await node.queued(route.name), node.stores.text(list)]).toEqual([[route.name], 'route.service\n']);
});

test('the request for a parked service skips it, but a `muster up` after a failure runs it again', async () => {
  const app: VirtualUnit = { name: 'app.service', requires: [route.name], after: [route.name], ...failsAtFirst };
  const file = waitsForData('services: [{ unit: app, attempts: 1 }, corosync, pacemaker]');
  const node = await lateBy(200_000, { file, enabled: [app], units: [route], gated: [app.name] });
  const countSkips = (): number => node.requests().filter(request => request.includes('muster-once')).length;
  expect([(await node.run('up')).code, countSkips()]).toEqual([1, 1]);
  await node.pass(1000);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, countSkips()]).toEqual([0, 1]);
});

test('a oneshot between the daemons is listed, although a boot without a wait parks it', async () => {
  const prepare = 'prepare.service';
  const node = await lateBy(0, {
    file: waitsForData('services: [corosync, prepare, pacemaker]'),
    enabled: [{ name: prepare, type: 'oneshot', before: [pacemaker] }],
    gated: [prepare],
    daemons: { pacemaker: { requires: [corosync, prepare] } },
  });
  await node.run('up');
  expect(node.stores.text(list)).toBe(`${prepare}\n`);
});
