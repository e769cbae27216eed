import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const store: VirtualUnit = { name: 'store.service', type: 'simple', initially: 'active' };
const disk: VirtualUnit = { ...store, name: 'disk.service' };
const device: VirtualUnit = { name: 'dev-sdb.device', initially: 'active' };

function bootWith(units: readonly VirtualUnit[], file = waitsForData()): Promise<Boot> {
  return lateBy(200_000, { file, units, daemons: { pacemaker: { requires: [corosync, store.name] } } });
}

describe.each([
  { when: 'while the boot waits', at: 30_000 },
  { when: 'after parking', at: 120_000 },
])('a stop $when', ({ at }) => {
  test.each(['requires', 'bindsTo', 'partOf'])('keeps down a pacemaker that has %s on the unit', async key => {
    const node = await lateBy(200_000, { units: [store], daemons: { pacemaker: { [key]: [store.name] } } });
    node.systemctl(at, 'stop', store.name);
    const { code, out, err } = await node.run('up');
    expect([code, node.world.systemd.activeUnits([store.name, corosync, pacemaker])]).toEqual([3, []]);
    expect(out + err).toContain('store.service was stopped while muster waited');
  });

  test('counts through another unit', async () => {
    const node = await bootWith([{ ...store, requires: [disk.name] }, disk]);
    node.systemctl(at, 'stop', disk.name);
    const { code, out, err } = await node.run('up');
    expect(code).toBe(3);
    expect(out + err).toContain('disk.service was stopped');
  });

  test('ends with a start of the stopped unit, even if a unit in between is still down', async () => {
    const node = await bootWith([{ ...store, requires: [disk.name] }, disk]);
    node.systemctl(at, 'stop', disk.name);
    node.systemctl(at + 30_000, 'start', disk.name);
    expect((await node.run('up')).code).toBe(0);
  });

  test('is overruled by a later `muster up`', async () => {
    const node = await bootWith([store]);
    node.systemctl(at, 'stop', store.name);
    await node.run('up');
    node.trigger = 'manual';
    expect((await node.run('up')).code).toBe(0);
  });

  test('is overruled by a `muster up` that takes over the wait', async () => {
    const node = await bootWith([store], waitsForData('deadline: 150s'));
    node.systemctl(at, 'stop', store.name);
    expect((await node.run('up')).code).toBe(124);
    node.trigger = 'manual';
    expect((await node.run('up')).code).toBe(0);
  });

  test('holds nothing if the file lists the unit', async () => {
    const node = await bootWith([store], waitsForData('services: [store, corosync, pacemaker]'));
    node.systemctl(at, 'stop', store.name);
    expect((await node.run('up')).code).toBe(0);
  });

  test('holds nothing if systemd may have stopped the unit for being idle', async () => {
    const node = await bootWith([{ ...store, triggeredBy: ['store.automount'] }]);
    node.systemctl(at, 'stop', store.name);
    expect((await node.run('up')).code).toBe(0);
  });

  test.each(['requires', 'bindsTo'])('holds nothing if it has followed the loss of a device with %s', async key => {
    const node = await bootWith([{ ...store, [key]: [device.name] }, device]);
    node.systemctl(at, 'stop', device.name);
    node.systemctl(at + 30_000, 'start', device.name);
    expect((await node.run('up')).code).toBe(0);
  });

  test('counts if the device goes only later', async () => {
    const node = await bootWith([{ ...store, bindsTo: [device.name] }, device]);
    node.systemctl(at, 'stop', store.name);
    node.systemctl(at + 30_000, 'stop', device.name);
    expect((await node.run('up')).code).toBe(3);
  });

  test('holds nothing if the device has come only later', async () => {
    const node = await bootWith([{ ...store, bindsTo: [device.name] }, { name: device.name }]);
    node.systemctl(at, 'stop', store.name);
    node.systemctl(at + 30_000, 'start', device.name);
    expect((await node.run('up')).code).toBe(0);
  });

  test('stays overruled after a `muster up` that has timed out', async () => {
    const node = await bootWith([store], waitsForData('deadline: 15s'));
    node.systemctl(at, 'stop', store.name);
    expect((await node.run('up')).code).toBe(124);
    await node.pass(at);
    node.trigger = 'manual';
    expect((await node.run('up')).code).toBe(124);
    node.trigger = 'boot';
    await node.pass(200_000);
    expect((await node.run('up')).code).toBe(0);
  });
});

test('a start of the cluster overrules the stop for the next attempt too', async () => {
  const daemons = { corosync: failsAtFirst, pacemaker: { partOf: [store.name] } };
  const node = await lateBy(200_000, { units: [store], daemons });
  node.systemctl(120_000, 'stop', store.name);
  node.systemctl(150_000, 'start', pacemaker);
  expect((await node.run('up')).code).toBe(0);
});

test('a separate /var costs no reload of systemd', async () => {
  const mount: VirtualUnit = { name: 'var.mount', initially: 'active' };
  const node = await lateBy(60_000, { units: [mount], daemons: { corosync: { requires: [mount.name] } } });
  const reload = vi.spyOn(node.world.systemd, 'reload');
  await node.run('up');
  expect(reload).not.toHaveBeenCalled();
});

test('a unit that has ended without a stop holds nothing', async () => {
  const node = await bootWith([store]);
  node.at(120_000, () => node.world.systemd.vanish(store.name));
  expect((await node.run('up')).code).toBe(0);
});

test('the stop of a unit that pacemaker only wants holds nothing', async () => {
  const node = await lateBy(200_000, { units: [store], daemons: { pacemaker: { wants: [store.name] } } });
  node.systemctl(120_000, 'stop', store.name);
  expect((await node.run('up')).code).toBe(0);
});

test('a short wait leaves no stop marker', async () => {
  const node = await lateBy(2000, { units: [store], daemons: { pacemaker: { requires: [corosync, store.name] } } });
  await node.run('up');
  expect(node.world.systemd.activeUnits([pacemaker, stopMarkerName(store.name)])).toEqual([pacemaker]);
});

test('a stop counts if it comes between the request for corosync and its start', async () => {
  const slow: VirtualUnit = {
    name: 'slow.service',
    starts: [failsAtFirst.starts[0], { takes: 5000 }],
    before: [corosync],
  };
  const daemons = { corosync: { wants: [slow.name] }, pacemaker: { requires: [corosync, store.name] } };
  const node = await lateBy(200_000, { units: [store, slow], daemons });
  node.systemctl(202_000, 'stop', store.name);
  expect([(await node.run('up')).code, node.startsOf(corosync).length]).toEqual([3, 1]);
  expect(node.world.systemd.activeUnits([store.name, corosync, pacemaker])).toEqual([]);
});
