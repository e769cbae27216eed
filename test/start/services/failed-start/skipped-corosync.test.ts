/** systemd skips corosync at boot. pacemaker exits after 15 s without it, and each restart tries corosync again. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData, type Boot } from '../../gate/support/boot.ts';

const conditions = [{ type: 'ConditionPathExists', parameter: '/etc/maintenance', negated: true }];
const locks: VirtualUnit = { name: 'locks.service', after: [corosync], before: [pacemaker] };
const app: VirtualUnit = { name: 'app.service', after: [pacemaker] };

interface Skips {
  readonly count: number;
  readonly ends?: 'condition-unmet' | 'exec-condition';
  readonly lateness?: Milliseconds;
  readonly between?: readonly VirtualUnit[];
  readonly stack?: string;
}

function bootWith({ count, ends = 'condition-unmet', lateness = 0, between = [], stack = '' }: Skips): Promise<Boot> {
  const repeat = <Item>(item: Item): Item[] => Array.from({ length: count }, () => item);
  const own = [...between, app].map(({ name }) => name);
  return lateBy(lateness, {
    file: waitsForData(
      `services: [${own.toSpliced(-1, 0, pacemaker).toSpliced(0, 0, corosync).join(', ')}]\nstack: { ${stack} }`,
    ),
    enabled: [...between, app],
    gated: own,
    daemons: {
      corosync: { conditions: ends === 'condition-unmet' ? conditions : [], starts: [...repeat({ ends }), {}] },
      pacemaker: { restartAfter: 1000, starts: [...repeat({ dies: { after: 15_000, exitStatus: 69 } }), {}] },
    },
  });
}

const all = [corosync, pacemaker, app.name];

test.for<[string, Skips]>([
  ['a condition', { count: 1 }],
  ['a condition after parking', { count: 1, lateness: 120_000 }],
  ['ExecCondition=', { count: 1, ends: 'exec-condition' }],
  ['ExecCondition= after parking', { count: 1, ends: 'exec-condition', lateness: 120_000 }],
  ['a condition with a service between the daemons', { count: 3, lateness: 120_000, between: [locks] }],
])('the run succeeds if %s soon holds', async ([, skips]) => {
  const node = await bootWith(skips);
  expect([(await node.run('up')).code, node.world.systemd.activeUnits(all)]).toEqual([0, all]);
});

test('otherwise it names the condition, and leaves pacemaker to its restarts', async () => {
  const node = await bootWith({ count: 30 });
  const { code, err } = await node.run('up');
  expect([code, err]).toEqual([1, expect.stringMatching(/failed after .*: corosync.* unmet condition/)]);
  expect(err).toContain('tries it again at each of its restarts');
  await node.pass(600_000);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test('`muster up` then starts corosync under that pacemaker', async () => {
  const node = await bootWith({ count: 30 });
  expect((await node.run('up')).code).toBe(1);
  const betweenLastSkipAndRestart = 470_000;
  await node.pass(betweenLastSkipAndRestart - node.ports.clock.now());
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.requests()]).toEqual([0, expect.arrayContaining(['start corosync'])]);
});

test('a stop of pacemaker ends its restarts and the run', async () => {
  const node = await bootWith({ count: 30 });
  node.systemctl(20_000, 'stop', pacemaker);
  await node.run('up');
  await node.pass(600_000);
  expect([node.startsOf(pacemaker).length, node.world.systemd.activeUnits([corosync, pacemaker])]).toEqual([2, []]);
});

test('with `onFailure: stop`, no pacemaker is left', async () => {
  const node = await bootWith({ count: 30, stack: 'onFailure: stop' });
  expect((await node.run('up')).code).toBe(1);
  await node.pass(600_000);
  expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([]);
});

test('but the report says so if pacemaker keeps its job behind a service', async () => {
  const slow = { ...locks, starts: [{ takes: 3000 }] };
  const node = await bootWith({ count: 30, stack: 'onFailure: stop', between: [slow] });
  const { code, err } = await node.run('up');
  expect([code, err]).toEqual([1, expect.stringContaining('left as it is: pacemaker.service did not stop')]);
  await node.pass(600_000);
  expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([corosync, pacemaker]);
});

test('a corosync that a failing service has pulled in does not stay alone', async () => {
  const failing = { ...locks, requires: [corosync], starts: [{ takes: 10, ends: { exitStatus: 1 } }] };
  const node = await bootWith({ count: 1, lateness: 120_000, between: [failing] });
  expect([(await node.run('up')).code, node.startsOf(corosync).length]).toEqual([1, 1]);
  expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([]);
});
