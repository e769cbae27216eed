import { describe, expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { follows, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const slowly = { type: 'notify', starts: [{ takes: 20_000 }] } as const;
const app = { name: 'app.service', after: [pacemaker] };
const slow = { ...app, ...slowly, name: 'slow.service' };
const db = { name: 'db.service' };
const onDb = { requires: [db.name], after: [pacemaker, db.name] };
const file = waitsForData('services: [corosync, pacemaker, slow, app]');

describe.each([0, 200_000])(
  'after a wait of %i ms, somebody stops a hanging later service that is not enabled',
  time => {
    test('the next service starts', async () => {
      const node = await lateBy(time, { file, units: [slow], enabled: [app], gated: [app.name] });
      node.systemctl(time + 5000, 'stop', slow.name);
      expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([1, 1]);
    });

    test('a next service that only wants it starts without it', async () => {
      const node = await lateBy(time, { file, units: [slow, { ...app, wants: [slow.name] }] });
      node.systemctl(time + 5000, 'stop', slow.name);
      await node.run('up');
      await node.pass(60_000);
      expect([node.startsOf(slow.name), node.startsOf(app.name).length]).toEqual([[], 1]);
    });

    test('a next service that requires it stays down, and the report says why', async () => {
      const node = await lateBy(time, { file, units: [slow, { ...app, requires: [slow.name] }] });
      node.systemctl(time + 5000, 'stop', slow.name);
      const { err } = await node.run('up');
      expect([node.startsOf(slow.name), node.startsOf(app.name)]).toEqual([[], []]);
      expect(err).toContain('somebody seems to have stopped slow.service, which it depends on');
    });

    test('a stop of a unit that both are part of stays in force', async () => {
      const site = { name: 'site.target' };
      const units = [slow, app].map(unit => ({ ...unit, partOf: [site.name] }));
      const node = await lateBy(time, { file, units, enabled: [site] });
      node.systemctl(time + 5000, 'stop', site.name);
      await node.run('up');
      expect(node.startsOf(app.name)).toEqual([]);
    });

    test('a stop of a unit that both require stays in force', async () => {
      const units = [slow, app].map(unit => ({ ...unit, ...onDb }));
      const node = await lateBy(time, { file, units, enabled: [db] });
      node.systemctl(time + 5000, 'stop', db.name);
      await node.run('up');
      await node.pass(60_000);
      expect(node.world.systemd.activeUnits([db.name, app.name])).toEqual([]);
    });

    test('so does a start of a unit that conflicts with both', async () => {
      const maintenance = { name: 'maintenance.service', conflicts: [slow.name, app.name] };
      const node = await lateBy(time, { file, units: [slow, app, maintenance] });
      node.systemctl(time + 5000, 'start', maintenance.name);
      await node.run('up');
      await node.pass(60_000);
      expect(node.world.systemd.activeUnits([maintenance.name, app.name])).toEqual([maintenance.name]);
    });

    test('a stop of the cluster that cancels it holds the node', async () => {
      const units = [{ ...slow, requires: [pacemaker], stopTakes: 15_000 }];
      const node = await lateBy(time, { file, units, enabled: [{ ...app, wants: [pacemaker] }], gated: [app.name] });
      node.systemctl(time + 5000, 'stop', pacemaker);
      const { code } = await node.run('up');
      await node.pass(60_000);
      expect([code, node.world.systemd.activeUnits([pacemaker])]).toEqual([3, []]);
    });
  },
);

test.each<[string, VirtualUnit, Partial<VirtualUnit>]>([
  ['a finished oneshot', { ...db, type: 'oneshot' }, onDb],
  ['a unit that still starts', { ...db, ...slowly }, onDb],
  ['a skipped unit', { ...db, starts: [{ ends: 'condition-unmet' }] }, onDb],
  ['an idle target', { name: 'site.target' }, { partOf: ['site.target'] }],
])('the next service starts although the stopped one depends on %s', async (_, dependency, relation) => {
  const node = await lateBy(0, { file, units: [{ ...slow, ...relation }, app, dependency] });
  node.systemctl(8000, 'stop', slow.name);
  await node.run('up');
  expect(node.startsOf(app.name)).toHaveLength(1);
});

test('the stop of a dependency leaves the other waiting units their start', async () => {
  const waiting = { ...follows, after: [pacemaker, slow.name] };
  const node = await lateBy(200_000, { file, units: [{ ...slow, ...onDb }, app], enabled: [db, waiting] });
  node.systemctl(208_000, 'stop', db.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([db.name, waiting.name])).toEqual([waiting.name]);
});

test.each([0, 1])('a dependency that has exited with %i is not taken for stopped', async exitStatus => {
  const exits = { ...db, type: 'simple', starts: [{ dies: { after: 500, exitStatus } }, {}] } as const;
  const node = await lateBy(0, { file, units: [{ ...slow, ...onDb }, { ...app, wants: [db.name] }, exits] });
  node.systemctl(8000, 'stop', slow.name);
  await node.run('up');
  expect(node.startsOf(app.name)).toHaveLength(1);
});

test('the stop of a dependency that still starts stays in force', async () => {
  const units = [slow, app].map(unit => ({ ...unit, ...onDb }));
  const node = await lateBy(0, { file, units: [...units, { ...db, ...slowly }] });
  node.systemctl(8000, 'stop', db.name);
  await node.run('up');
  await node.pass(60_000);
  expect(node.startsOf(db.name)).toEqual([]);
});

describe('somebody stops a running service that is not enabled while the next one starts', () => {
  const first = { name: 'first.service', after: [pacemaker], stopTakes: 100 };

  test.each([
    { relation: 'wants', starts: 1 },
    { relation: 'requires', starts: 0 },
  ])('a later one that $relation it gets $starts starts', async ({ relation, starts }) => {
    const units = [first, slow, { ...app, [relation]: [first.name] }];
    const node = await lateBy(0, { file: waitsForData('services: [corosync, pacemaker, first, slow, app]'), units });
    node.systemctl(8000, 'stop', first.name);
    await node.run('up');
    expect([node.startsOf(first.name).length, node.startsOf(app.name).length]).toEqual([1, starts]);
  });
});

describe('a later service that is not enabled', () => {
  const mid = { ...slow, name: 'mid.service' };
  const bootWith = (units: readonly VirtualUnit[], enabled: readonly VirtualUnit[] = []): Promise<Boot> => {
    const names = units.map(({ name }) => name).join(', ');
    return lateBy(0, { file: waitsForData(`services: [corosync, pacemaker, ${names}]`), units, enabled });
  };
  async function runAndListActive(node: Boot, ...units: readonly VirtualUnit[]): Promise<readonly string[]> {
    await node.run('up');
    await node.pass(60_000);
    return node.world.systemd.activeUnits(units.map(({ name }) => name));
  }

  test.each([db, slow])('does not undo the second stop of $name', async stopped => {
    const node = await bootWith([{ ...slow, ...onDb }, mid, { ...app, requires: [stopped.name] }], [db]);
    node.systemctl(5000, 'stop', stopped.name);
    node.systemctl(10_000, 'start', stopped.name);
    node.systemctl(15_000, 'stop', stopped.name);
    expect(await runAndListActive(node, stopped, app)).toEqual([]);
  });

  test('starts although it is part of a service that has crashed', async () => {
    const first = { ...app, name: 'first.service', type: 'notify', remainAfterExit: true } as const;
    const node = await bootWith([first, slow, { ...app, partOf: [first.name] }]);
    node.at(8000, () => node.world.systemd.kill(first.name, { signal: 9 }));
    expect(await runAndListActive(node, app)).toEqual([app.name]);
  });

  test.each<[string, VirtualUnit]>([
    ['finished', { ...db, type: 'oneshot', starts: [{ takes: 100 }] }],
    ['crashed', { ...db, type: 'simple', starts: [{ dies: { after: 300, exitStatus: 1 } }, {}] }],
  ])('starts although its dependency has %s just before the stop of another service', async (_, dependency) => {
    const units = [{ ...slow, ...onDb }, { ...app, ...onDb }, dependency];
    const node = await lateBy(0, { file, units });
    node.systemctl(900, 'stop', slow.name);
    expect(await runAndListActive(node, app)).toEqual([app.name]);
  });
});

describe.each([
  ['before the cluster', 'app'],
  ['under the running cluster', '{ unit: app, requires: [data] }'],
])('a service that is not enabled waits %s', (_, service) => {
  async function startsApp(
    enabled: readonly VirtualUnit[],
    installed: readonly VirtualUnit[],
    stopsDb: boolean,
  ): Promise<boolean> {
    const units = [{ ...app, ...onDb }, ...installed];
    const node = await lateBy(200_000, {
      file: waitsForData(`services: [corosync, pacemaker, ${service}]`),
      enabled,
      units,
    });
    if (stopsDb) node.systemctl(30_000, 'stop', db.name);
    await node.run('up');
    return node.startsOf(app.name).length > 0;
  }

  test('the stop of its running dependency counts', async () => {
    expect([await startsApp([db], [], false), await startsApp([db], [], true)]).toEqual([true, false]);
  });

  test('that of an idle one does not, because an upgrade stops it too', async () => {
    expect(await startsApp([], [db], true)).toBe(true);
  });

  test('nor does its conflict with a unit that the boot has started', async () => {
    const rival = { name: 'rival.service', after: ['slow.service'] };
    const enabled = [rival, { name: 'slow.service', ...slowly }];
    expect(await startsApp(enabled, [{ ...db, conflicts: [rival.name] }], false)).toBe(true);
  });
});
