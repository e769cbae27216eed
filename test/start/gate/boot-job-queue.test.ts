/** Whole runs of muster.service in a boot whose gate is shut. Nothing plays muster-unpark.service or the fallback here. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { writeParkedListAndUnparkFlag } from '../../../src/start/gate/parking/parked-list.ts';
import { gateUnit } from '../../../src/system/muster-units.ts';
import {
  dataComes,
  follows,
  lateBy,
  multiUser,
  needs,
  reportOf,
  startsOfAll,
  stops,
  waitsForData,
  wants,
  withSbd,
} from '../gate/support/boot.ts';

const site = [follows, wants, needs];
const siteNames = site.map(({ name }) => name);
const failsOnce = { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }, { takes: 300 }] } };

const parksSoon = waitsForData('bootWait: 3s\n');

describe('with the prerequisites there in time', () => {
  test.each([0, 2900, 89_000])('after %ims, the jobs of the boot run, and none is parked', async time => {
    const node = await lateBy(time, { ...withSbd, enabled: site });
    expect((await node.run('up')).code).toBe(0);
    expect(node.requests().filter(request => /^start (?!pcsd)/.test(request))).toEqual([]);
    expect(stops(node)).toEqual(['stop muster-gate']);
    expect(startsOfAll(node, [corosync, pacemaker, ...siteNames])).toEqual(Array(5).fill([time + 300]));
    expect(node.startsOf(multiUser)).toEqual([Math.max(time + 300, 1700)]);
  });

  test('a dry run leaves the gate shut', async () => {
    const node = await lateBy(10_000);
    node.trigger = 'manual';
    await node.run('up', '--dry-run');
    expect([node.requests(), await node.queued(gateUnit)]).toEqual([[], [gateUnit]]);
  });

  test('a unit between corosync and pacemaker is no job ahead of the cluster', async () => {
    const node = await lateBy(0, { enabled: [{ name: 'dlm.service', after: [corosync], before: [pacemaker] }] });
    expect((await node.run('up')).code).toBe(0);
    expect(startsOfAll(node, ['dlm.service', pacemaker])).toEqual([[300], [300]]);
  });

  test('a unit that was started by hand at the gate runs once, although systemd forgets that it ran', async () => {
    const node = await lateBy(1000, {
      units: [{ name: 'backup.service', type: 'oneshot', after: [pacemaker] }],
      daemons: { pcsd: { starts: [{ takes: 3000 }] } },
    });
    node.world.systemd.administrator.start('backup.service');
    expect((await node.run('up')).code).toBe(0);
    expect(node.requests()).not.toContain('start backup');
  });
});

test('a dry run parks nothing', async () => {
  const node = await lateBy(10_000, { file: parksSoon, enabled: site });
  node.trigger = 'manual';
  await node.run('up', '--dry-run');
  expect([node.requests(), await node.parked()]).toEqual([[], []]);
});

test('the parked units start even if muster was removed during the wait', async () => {
  const node = await lateBy(60_000, { file: parksSoon, enabled: [needs] });
  node.at(10_000, () => {
    node.world.systemd.erase(gateUnit);
    node.world.systemd.daemonReload();
  });
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([60_300]);
});

describe('a corosync that fails once', () => {
  test('fails the job of a unit that needs it, which muster requests again', async () => {
    const node = await lateBy(0, { daemons: failsOnce, enabled: [needs, follows] });
    expect((await node.run('up')).code).toBe(0);
    expect([node.startsOf(pacemaker).length, node.startsOf(needs.name)]).toEqual([1, node.startsOf(pacemaker)]);
    expect(node.requests()).not.toContain('start follows');
  });

  test('loses no unit that an earlier invocation of muster.service has parked', async () => {
    const node = await lateBy(20_000, { file: waitsForData('deadline: 10s\n'), daemons: failsOnce, enabled: [needs] });
    expect((await node.run('up')).code).toBe(124);
    // This is what muster-unpark.service does while corosync starts.
    node.at(20_050, () => {
      node.world.systemd.administrator.start(needs.name);
      return writeParkedListAndUnparkFlag([], node.ports);
    });
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(needs.name)).toHaveLength(1);
  });

  test('loses no unit that needs it if muster stops the stack for another attempt', async () => {
    const file = waitsForData('stack: { attempts: 2 }\nservices: [corosync, { unit: pacemaker, readyTimeout: 10s }]\n');
    const node = await lateBy(0, { file, enabled: [needs] });
    node.world.cluster.joins = Infinity;
    node.at(10_450, () => void (node.world.cluster.joins = 2000));
    expect((await node.run('up')).code).toBe(0);
    expect([node.startsOf(pacemaker).length, node.startsOf(needs.name).length]).toEqual([2, 2]);
  });

  test('is not parked in its next attempt by a gate that has shut again', async () => {
    const node = await lateBy(0, { daemons: failsOnce });
    node.at(200, () => node.isolate());
    expect((await node.run('up')).code).toBe(0);
    expect(stops(node).filter(request => request !== 'stop muster-gate')).toEqual([]);
    expect(node.startsOf(pacemaker)).toHaveLength(1);
  });

  test('starts as soon as lost storage is back, although the gate has shut again meanwhile', async () => {
    const node = await lateBy(0, { daemons: failsOnce });
    node.at(50, () => node.world.host.files.remove('/srv/data'));
    node.at(19_000, () => node.isolate());
    dataComes(node, 20_000);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([0, [20_300]]);
  });

  test('is not parked by a gate that shuts again during a slow second attempt', async () => {
    const daemons = { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }, { takes: 10_000 }] } };
    const node = await lateBy(0, { daemons, enabled: [needs] });
    node.at(2500, () => node.isolate());
    expect((await node.run('up')).code).toBe(0);
    expect(stops(node)).toEqual(['stop muster-gate']);
    expect(await reportOf(node)).not.toContain('parked');
  });
});

test('a typed run with another file leaves the units after a service of the boot to muster.service', async () => {
  const app = { name: 'app.service', after: [pacemaker] };
  const front = { name: 'front.service', after: [app.name] };
  const file = waitsForData('services: [corosync, pacemaker, app]');
  const node = await lateBy(900_000, { file, enabled: [app, front], gated: [app.name] });
  node.at(150_000, () => node.world.signal('SIGTERM'));
  await node.run('up');
  node.world.host.files.put('/root/other.yaml', { text: 'version: 1\n' });
  node.trigger = 'manual';
  expect((await node.run('up', '--config', '/root/other.yaml')).code).toBe(0);
  node.trigger = 'boot';
  await node.run('up');
  expect(node.started().filter(unit => [app.name, front.name].includes(unit))).toEqual([app.name, front.name]);
});
