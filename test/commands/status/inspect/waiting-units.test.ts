import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { afterBoot, failsAtFirst, follows, lateBy, needs, type Boot } from '../../../start/gate/support/boot.ts';

const [first, last] = [needs.name, afterBoot.name];

test.each([
  {
    time: 10_000,
    queued: true,
    units: [first, last],
    line: `the boot waits, and these start with the cluster: ${first}, ${last}`,
  },
  {
    time: 100_000,
    queued: false,
    units: [first],
    line: `the boot no longer waits, and these start with the cluster: ${first} Daemon`,
  },
])('after $time ms, status names the units that wait', async ({ time, queued, units, line }) => {
  const machine = await lateBy(200_000, { enabled: [needs, afterBoot] });
  const run = await machine.begin('up');
  await machine.pass(time);
  machine.trigger = 'manual';
  expect((await machine.run('status')).out.replaceAll(/\s+/g, ' ')).toContain(line);
  const waiting = units.map(unit => ({ unit, queued }));
  expect(JSON.parse((await machine.run('status', '--format', 'json')).out)).toMatchObject({ waiting });

  await run.end();
  expect((await machine.run('status')).out).not.toContain('units:');
});

test('the job of a parked unit does not make status say that the boot waits', async () => {
  const machine = await lateBy(100_000, { enabled: [needs], daemons: { corosync: { starts: [{ takes: 20_000 }] } } });
  const run = await machine.begin('up');
  await machine.pass(105_000);
  machine.world.systemd.administrator.start(needs.name);
  machine.trigger = 'manual';
  const waiting = [{ unit: needs.name, queued: true }];
  expect(JSON.parse((await machine.run('status', '--format', 'json')).out)).toMatchObject({ waiting });
  expect((await machine.run('status')).out).toContain('the boot no longer waits');
  await run.end();
});

describe('once the cluster runs', () => {
  const check = async (node: Boot): Promise<string> => (await node.run('status', '--check')).out;
  async function startedWith(unit: VirtualUnit, dataAt = 200_000): Promise<Boot> {
    const node = await lateBy(dataAt, { enabled: [unit] });
    await node.run('up');
    await node.pass(100_000);
    return node;
  }

  test.each([10_000, 200_000])('a unit that has waited %ims in vain is a warning until it is stopped', async dataAt => {
    const node = await startedWith({ ...follows, ...failsAtFirst }, dataAt);
    expect(await check(node)).toMatch(
      /WARNING .*follows.service did not come up.*to do: systemctl start follows.service/,
    );
    node.world.systemd.administrator.stop(follows.name);
    await node.pass(1000);
    expect(await check(node)).not.toContain('did not come up');
  });

  test.each<[string, VirtualUnit, number]>([
    ['a finished oneshot', { ...follows, type: 'oneshot' }, 200_000],
    ['a unit that its condition has skipped', { ...follows, starts: [{ ends: 'condition-unmet' }] }, 200_000],
    ['a failed unit of a boot without a wait', { ...follows, ...failsAtFirst }, 0],
  ])('%s is no warning', async (_, unit, dataAt) => {
    expect(await check(await startedWith(unit, dataAt))).not.toContain('did not come up');
  });

  test('a job of a timer that fails weeks later is no warning after a new start of the cluster', async () => {
    const starts = [{}, { takes: 10, ends: { exitStatus: 1 } }];
    const node = await startedWith({ ...follows, type: 'oneshot', triggeredBy: ['follows.timer'], starts });
    const later = 21 * 86_400_000;
    node.systemctl(later, 'start', follows.name);
    node.systemctl(later + 10_000, 'stop', corosync);
    node.systemctl(later + 20_000, 'start', pacemaker);
    await node.pass(later + 60_000);
    expect(await check(node)).not.toContain('did not come up');
  });

  test('a unit that fails much later is no warning, even if its next start fails at once', async () => {
    const node = await startedWith(follows);
    node.world.systemd.kill(follows.name, { exitStatus: 1 });
    expect(await check(node)).not.toContain('did not come up');
    await node.pass(3_600_000);
    node.world.systemd.administrator.start(follows.name);
    await node.pass(1000);
    node.world.systemd.kill(follows.name, { exitStatus: 1 });
    expect(await check(node)).not.toContain('did not come up');
  });
});
