import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { findRecentDependencies } from '../../../src/start/services/recent-oneshots.ts';
import { catchUpUnit, musterRunFolder } from '../../../src/system/muster-units.ts';
import { node, type CliNode, type NodeOptions } from '../../commands/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { failsAtFirst } from '../gate/support/boot.ts';

const [route, shop] = ['route.service', 'shop.service'];
const needsRoute = { requires: [route], after: [route] };

/** Returns the node, and a function that counts the runs of route.service. */
async function nodeWith(fields: string, { units = [], ...options }: NodeOptions): Promise<[CliNode, () => number]> {
  const oneshot: VirtualUnit = {
    type: 'oneshot',
    starts: [{ takes: 10 }],
    ...units.find(({ name }) => name === route),
    name: route,
  };
  const others = units.filter(({ name }) => name !== route);
  const machine = node({ file: `version: 1\n${fields}\n`, ...options, units: [oneshot, ...others] });
  const states: string[] = [];
  machine.world.systemd.watch(route, ({ activeState }) => states.push(activeState), new AbortController().signal);
  await machine.world.host.clock.advance(1000);
  return [machine, () => states.filter((state, index) => state === 'activating' && states[index - 1] !== state).length];
}

test.each([
  { others: [{ name: 'site.target', wants: [route] }], runs: 2 },
  { others: [{ name: 'app.service', ...needsRoute }], runs: 1 },
])('a retry repeats a oneshot unless another unit requires it: $runs runs', async ({ others, runs }) => {
  const units = [{ name: shop, ...needsRoute, ...failsAtFirst }, ...others];
  const [machine, countRuns] = await nodeWith('services: [shop, corosync, pacemaker]', { units });
  expect([(await machine.run('up')).code, countRuns()]).toEqual([0, runs]);
});

test('a retry spares the oneshot of a corosync that has been stopped', async () => {
  const starts = [{}, ...failsAtFirst.starts];
  const options = { units: [{ name: shop, ...needsRoute, starts }], daemons: { corosync: needsRoute } };
  const [machine, countRuns] = await nodeWith('services: [shop, corosync, pacemaker]', options);
  await machine.run('up');
  await machine.run('down', '--force');
  await machine.world.host.clock.advance(5000);
  const earlier = countRuns();
  const runsAtRequests: number[] = [];
  const noteRuns = ({ activeState }: { activeState: string }): unknown =>
    activeState === 'active' && runsAtRequests.push(countRuns() - earlier);
  machine.world.systemd.watch(shop, noteRuns, new AbortController().signal);
  await machine.run('up');
  expect(runsAtRequests[0]).toBe(1);
});

test('a unit that has just come up still has the oneshots that a request would repeat', async () => {
  const [machine] = await nodeWith('', { units: [{ name: shop, ...needsRoute }] });
  const { systemd, host } = machine.world;
  systemd.administrator.start(shop);
  await host.clock.advance(1000);
  const finding = systemd.unit(shop).then(unit => findRecentDependencies(unit, 0, systemd));
  await host.clock.advance(1000);
  expect((await finding).map(({ oneshot }) => oneshot.id)).toEqual([route]);
});

describe('a unit that requires a oneshot', () => {
  const units = [{ name: shop, ...needsRoute }];
  const chain = `prerequisites:
  route: { unit: route, state: finished, start: true }
  shop: { unit: shop, start: true, after: [route] }`;

  test.each(['services: [route, shop, corosync, pacemaker]', 'services: [corosync, pacemaker, route, shop]', chain])(
    'does not repeat it, but the next start does: %s',
    async fields => {
      const [machine, countRuns] = await nodeWith(fields, { units });
      expect([(await machine.run('up')).code, countRuns()]).toEqual([0, 1]);
      for (const unit of [shop, pacemaker, corosync]) machine.world.systemd.administrator.stop(unit);
      await machine.world.host.clock.advance(1000);
      expect([(await machine.run('up')).code, countRuns()]).toEqual([0, 2]);
    },
  );

  test('runs it once in each attempt of the stack', async () => {
    const fields = 'stack: { attempts: 2 }\nservices: [route, shop, corosync, { unit: pacemaker, attempts: 1 }]';
    const [machine, countRuns] = await nodeWith(fields, { units, daemons: { pacemaker: failsAtFirst } });
    expect([(await machine.run('up')).code, countRuns()]).toEqual([0, 2]);
  });

  test('does not repeat it ahead of pacemaker', async () => {
    const early = [
      { name: shop, wants: [route] },
      { name: 'early.service', wants: [route] },
      { name: route, after: [pacemaker] },
    ];
    const [machine, countRuns] = await nodeWith('services: [early, shop, corosync, pacemaker]', { units: early });
    expect([(await machine.run('up')).code, countRuns()]).toEqual([0, 1]);
  });

  test.each([
    { puller: 'another prerequisite', login: needsRoute, runs: 1 },
    { puller: 'an unlisted unit', login: { wants: ['scan.service'], after: ['scan.service'] }, runs: 2 },
  ])('runs it $runs times as a prerequisite if $puller has pulled it in', async ({ login, runs }) => {
    const fields = chain.replace('unit: route, state: finished', 'unit: login');
    const others = [
      { name: 'login.service', ...login },
      { name: 'scan.service', ...needsRoute },
    ];
    const [machine, countRuns] = await nodeWith(fields, { units: [...units, ...others] });
    expect([(await machine.run('up')).code, countRuns()]).toEqual([0, runs]);
  });

  test('repeats it if an earlier service has run it ahead of pacemaker', async () => {
    const early = [...units, { name: 'early.service', wants: [route] }, { name: route, after: [pacemaker] }];
    const [machine, countRuns] = await nodeWith('services: [early, corosync, pacemaker, shop]', { units: early });
    expect([(await machine.run('up')).code, countRuns()]).toEqual([0, 2]);
  });
});

describe('a daemon that requires a oneshot', () => {
  const listed = 'services: [route, corosync, pacemaker]';
  const olderCatchUp: VirtualUnit = { name: catchUpUnit, type: 'oneshot' };
  const conditions = [{ type: 'ConditionPathExistsGlob', parameter: `${musterRunFolder}/finished.*` }];
  const catchUp: VirtualUnit = { ...olderCatchUp, conditions };
  const isFlag = (path: string): boolean => /finished\..*route\.service$/.test(path);

  async function countFlags(
    fields: string,
    units: readonly VirtualUnit[],
    more: Partial<VirtualUnit> = {},
  ): Promise<number> {
    const [machine] = await nodeWith(fields, { units, daemons: { corosync: { ...needsRoute, ...more } } });
    machine.world.systemd.administrator.start(route);
    await machine.world.host.clock.advance(1000);
    const write = vi.spyOn(machine.stores.files, 'write');
    expect((await machine.run('up')).code).toBe(0);
    expect(machine.stores.names().filter(path => isFlag(path) || path.endsWith('/once'))).toEqual([]);
    return write.mock.calls.filter(([path]) => isFlag(path)).length;
  }

  test('gets a flag for it, which is gone by the end of the run', async () => {
    expect(await countFlags(listed, [catchUp])).toBe(1);
  });

  test('gets none for its retry', async () => {
    expect(await countFlags(listed, [catchUp], failsAtFirst)).toBe(1);
  });

  test('gets none if the oneshot has finished before the run', async () => {
    expect(await countFlags('prerequisites: { route: { unit: route, state: finished, start: true } }', [catchUp])).toBe(
      0,
    );
  });

  test('gets none if no unit would remove it after a kill', async () => {
    expect([await countFlags(listed, []), await countFlags(listed, [olderCatchUp])]).toEqual([0, 0]);
  });
});
