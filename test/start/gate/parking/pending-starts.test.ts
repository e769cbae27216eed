import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { afterBoot, failsAtFirst, follows, lateBy } from '../support/boot.ts';

test('a unit that has reached its start limit without the cluster still starts with it', async () => {
  const unit = { ...afterBoot, ...failsAtFirst, startLimit: { burst: 1, interval: 3_600_000 } };
  const node = await lateBy(100_000, { enabled: [unit] });
  await node.run('up');
  expect(node.startsOf(unit.name)).toEqual([100_300]);
});

test('a unit whose own dependency has failed during the wait starts with the cluster', async () => {
  const mount: VirtualUnit = { name: 'srv.mount', starts: [{ takes: 20_000, ends: { exitStatus: 32 } }, {}] };
  const node = await lateBy(60_000, { units: [mount], enabled: [{ ...follows, requires: [mount.name] }] });
  await node.run('up');
  expect(node.startsOf(follows.name)).toEqual([60_300]);
});

test('a stop counts even if it comes while muster requests an earlier unit', async () => {
  const second = { ...follows, name: 'second.service', after: [follows.name] };
  const third = { ...follows, name: 'third.service', after: [second.name], wants: [second.name] };
  const node = await lateBy(100_000, { enabled: [follows, second, third] });
  const { systemd, host } = node.world;
  const start = systemd.start.bind(systemd);
  vi.spyOn(systemd, 'start').mockImplementation(async unit => {
    if (unit === follows.name) {
      systemd.administrator.stop(second.name);
      await host.clock.sleep(10, new AbortController().signal);
    }
    return start(unit);
  });
  await node.run('up');
  expect(node.startsOf(follows.name)).toHaveLength(1);
  expect(node.startsOf(second.name)).toEqual([]);
  expect(node.startsOf(third.name)).toHaveLength(1);
});

test.each([follows.name, 'db.service'])('a stop of %s wins although it comes after the last check', async stopped => {
  const db = { name: 'db.service', type: 'simple' } as const;
  const app = { ...follows, requires: [db.name, pacemaker] };
  const node = await lateBy(100_000, { enabled: [db, app] });
  const { systemd, host } = node.world;
  const list = systemd.list.bind(systemd);
  let hasStopped = false;
  // muster checks the daemons last.
  vi.spyOn(systemd, 'list').mockImplementation(async names => {
    if (!hasStopped && host.clock.now() > 100_000 && names.join() === `${corosync},${pacemaker}`) {
      hasStopped = true;
      systemd.administrator.stop(stopped);
      await host.clock.sleep(10, new AbortController().signal);
    }
    return list(names);
  });
  await node.run('up');
  expect([hasStopped, systemd.activeUnits([pacemaker, app.name, stopped])]).toEqual([true, [pacemaker]]);
});

test('the stop of a helper that is not needed yet does not keep the unit down that requires it', async () => {
  const helper = { ...follows, name: 'helper.service', stopWhenUnneeded: true };
  const app = { ...follows, requires: [helper.name], after: [helper.name] };
  const node = await lateBy(100_000, { enabled: [helper, app] });
  const { systemd, host } = node.world;
  const start = systemd.start.bind(systemd);
  vi.spyOn(systemd, 'start').mockImplementation(async unit => {
    const request = await start(unit);
    if (unit === helper.name) {
      systemd.administrator.stop(helper.name);
      await host.clock.sleep(10, new AbortController().signal);
    }
    return request;
  });
  await node.run('up');
  expect(node.startsOf(app.name)).toHaveLength(1);
});

describe('a unit that has lost its job to its mount starts with the cluster', () => {
  const name = 'srv.mount';
  const enabled = [{ ...follows, requires: [name] }];

  test('if the mount has failed while muster could not reach systemd', async () => {
    const mount: VirtualUnit = { name, starts: [{ takes: 20_000, ends: { exitStatus: 32 } }, {}] };
    const node = await lateBy(60_000, { units: [mount], enabled });
    node.at(19_000, () => node.world.systemd.loseBus());
    node.at(30_000, () => node.world.systemd.restoreBus());
    await node.run('up');
    expect(node.startsOf(follows.name)).toEqual([60_300]);
  });

  test('if the mount has never begun, because its disk did not come', async () => {
    const disk: VirtualUnit = { name: 'disk.service', starts: [{ takes: 20_000, ends: { exitStatus: 1 } }, {}] };
    const node = await lateBy(60_000, { units: [disk, { name, requires: [disk.name], after: [disk.name] }], enabled });
    await node.run('up');
    expect(node.startsOf(follows.name)).toEqual([60_300]);
  });
});
