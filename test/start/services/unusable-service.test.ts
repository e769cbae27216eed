import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { boot, dataComes, failsAtFirst, follows, waitsForData, type Boot } from '../gate/support/boot.ts';

const app = 'app.service';
const appFirst = waitsForData('services: [app, corosync, pacemaker]');

async function bootWithApp(loadState: 'masked' | 'not-found', file: string): Promise<Boot> {
  const node = await boot({ file, units: [{ name: app, loadState }] });
  dataComes(node, 21_000);
  return node;
}

test('a masked service before the daemons ends the run at once', async () => {
  const node = await bootWithApp('masked', appFirst);
  expect([(await node.run('up')).code, node.ports.clock.now()]).toEqual([4, 0]);
});

test('a masked service after pacemaker does not keep the cluster down', async () => {
  const node = await bootWithApp('masked', waitsForData('services: [corosync, pacemaker, app]'));
  await node.run('up');
  expect(node.startsOf(pacemaker)).toHaveLength(1);
});

describe('a unit that is missing when the boot begins', () => {
  test.each([
    { as: 'an earlier service', file: appFirst },
    { as: 'a prerequisite', file: 'version: 1\nprerequisites: { app: { unit: app.service, start: true } }' },
  ])('starts as $as if it appears during the wait', async ({ file }) => {
    const node = await bootWithApp('not-found', file);
    node.at(20_000, () => {
      node.world.systemd.write({ name: app });
      node.world.systemd.daemonReload();
    });
    const { code } = await node.run('up');
    expect(code === 124 ? (await node.run('up')).code : code).toBe(0);
    expect(node.startsOf(app)[0]).toBeLessThan(22_000);
  });

  test('ends the run before corosync starts if it does not appear', async () => {
    const node = await bootWithApp('not-found', waitsForData('services: [corosync, app, pacemaker]'));
    expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([4, []]);
  });

  test.each([10_000, 100_000])('does not undo a start by hand after %i ms', async time => {
    const node = await boot({ file: appFirst, units: [{ name: app, loadState: 'not-found' }] });
    node.systemctl(time, 'start', corosync);
    node.systemctl(time + 2000, 'start', pacemaker);
    await node.run('up');
    await node.pass(10_000);
    expect([node.startsOf(corosync).length, node.world.systemd.activeUnits([pacemaker])]).toEqual([1, [pacemaker]]);
  });
});

test.each([
  { what: 'is missing', unit: { name: app, loadState: 'not-found' } },
  { what: 'fails', unit: { name: app, ...failsAtFirst } },
] as const)('after a start by hand, a later service starts although an earlier one $what', async ({ unit }) => {
  const file = waitsForData('services: [{ unit: app, attempts: 1 }, corosync, pacemaker, follows]');
  const node = await boot({ file, units: [unit], enabled: [follows], gated: [follows.name] });
  node.systemctl(100_000, 'start', pacemaker);
  expect((await node.run('up')).code).not.toBe(0);
  expect(node.startsOf(follows.name)).toHaveLength(1);
});
