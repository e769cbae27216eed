/** Whole runs of muster.service in a boot whose gate is shut. Nothing plays muster-unpark.service or the fallback here. */
import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import { writeParkedListAndUnparkFlag } from '../../../src/start/gate/parking/parked-list.ts';
import { gateUnit, musterRunFolder, musterServiceUnit } from '../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import {
  boot,
  dataComes,
  follows,
  lateBy,
  multiUser,
  needs,
  reportOf,
  sbdUnit,
  startsOfAll,
  stops,
  waitsForData,
  wants,
  withSbd,
  type BootOptions,
} from '../gate/support/boot.ts';

const site = [follows, wants, needs];
const siteNames = site.map(({ name }) => name);
const failsOnce = { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }, { takes: 300 }] } };

const parksSoon = (more = '') => waitsForData(`bootWait: 3s\n${more}`);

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

describe('in a wait beyond `bootWait: 3s`', () => {
  test('the boot ends after 3s, and the parked units start after the cluster', async () => {
    const node = await lateBy(60_000, { file: parksSoon(), ...withSbd, enabled: site });
    const run = await node.begin('up');
    await node.pass(2999);
    expect(node.requests()).toEqual([]);
    await node.pass(1);
    expect(node.started()).toEqual([pcsd, multiUser]);
    expect(await node.queued(musterServiceUnit, gateUnit, sbdUnit, corosync, pacemaker, ...siteNames)).toEqual([]);
    expect(await node.parked()).toHaveLength(5);

    expect([(await run.end()).code, await node.parked()]).toEqual([0, []]);
    expect(startsOfAll(node, [sbdUnit, pacemaker, ...siteNames])).toEqual([
      [60_000],
      ...Array<number[]>(4).fill([60_300]),
    ]);
    expect(await reportOf(node)).toContain('must start after the cluster, so the boot went on without them');
  });

  test('a dry run parks nothing', async () => {
    const node = await lateBy(10_000, { file: parksSoon(), enabled: site });
    node.trigger = 'manual';
    await node.run('up', '--dry-run');
    expect([node.requests(), await node.parked()]).toEqual([[], []]);
  });

  test('nothing is parked while another job is ahead of the daemons', async () => {
    const slow: VirtualUnit = { name: 'slow.service', before: [corosync], starts: [{ takes: 20_250 }] };
    const node = await lateBy(60_000, { file: parksSoon(), enabled: [slow] });
    await node.run('up');
    expect(node.startsOf(multiUser)).toEqual([23_000]);
  });

  test('a job ahead that hangs keeps the boot waiting for one deadline only', async () => {
    const hangs: VirtualUnit = {
      name: 'hangs.service',
      type: 'oneshot',
      before: [corosync],
      starts: [{ ends: 'never' }],
    };
    const node = await boot({ file: waitsForData('deadline: 30s\n'), enabled: [hangs] });
    const run = await node.begin('up');
    await node.pass(29_000);
    expect(await node.parked()).toEqual([]);
    expect((await run.end()).code).toBe(124);
    expect(await node.parked()).toEqual([`${corosync} own`, `${pacemaker} own`]);

    node.isolate();
    const next = await node.begin('up');
    await node.pass(3000);
    expect(await node.queued(gateUnit, corosync)).toEqual([]);
    await next.end();
  });

  test('a gate that shuts again is opened again, and the cluster still waits', async () => {
    const node = await lateBy(60_000, { file: parksSoon(), enabled: [needs] });
    node.at(20_000, () => node.isolate());
    const run = await node.begin('up');
    await node.pass(22_000);
    expect(await node.queued(gateUnit, pacemaker)).toEqual([gateUnit, pacemaker]);
    await node.pass(1000);
    expect([await node.queued(gateUnit, pacemaker), (await node.parked()).length]).toEqual([[], 3]);
    expect((await run.end()).code).toBe(0);
    expect(startsOfAll(node, [corosync, needs.name])).toEqual([[60_300], [60_300]]);
  });

  test('a bus that is away when the jobs are due only delays the parking', async () => {
    const node = await lateBy(60_000, { file: parksSoon() });
    node.at(1200, () => node.world.systemd.loseBus());
    node.at(40_000, () => node.world.systemd.restoreBus());
    expect((await node.run('up')).code).toBe(0);
    expect(startsOfAll(node, [multiUser, corosync])).toEqual([[40_000], [60_300]]);
  });

  test('a full /run loses no unit', async () => {
    const node = await lateBy(10_000, { file: parksSoon(), enabled: site });
    node.stores.fail(musterRunFolder, 'ENOSPC');
    expect((await node.run('up')).code).toBe(0);
    expect(startsOfAll(node, siteNames)).toEqual(Array(3).fill([10_300]));
  });

  test('`pcs cluster stop` at the shut gate holds the node, and multi-user.target is reached', async () => {
    const node = await lateBy(60_000, { file: parksSoon() });
    node.at(1000, () => node.world.systemd.administrator.stop(corosync));
    expect((await node.run('up')).code).toBe(3);
    expect(node.started()).toEqual([pcsd, multiUser]);
  });
});

test('a bug in the loop that watches the gate is an unhandled rejection, so that muster crashes', async () => {
  const node = await lateBy(10_000);
  const bug = new TypeError('a bug');
  node.at(5000, () => vi.spyOn(node.world.systemd, 'jobsAfter').mockRejectedValueOnce(bug));
  const unhandled = new Promise(resolve => process.once('unhandledRejection', resolve));
  await node.run('up');
  expect(await unhandled).toBe(bug);
});

test('the parked units start even if muster was removed during the wait', async () => {
  const node = await lateBy(60_000, { file: parksSoon(), enabled: [needs] });
  node.at(10_000, () => {
    node.world.systemd.erase(gateUnit);
    node.world.systemd.daemonReload();
  });
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([60_300]);
});

describe('a run that starts no cluster', () => {
  test.each<[string, number, BootOptions]>([
    ['is held', 3, { cmdline: 'nocluster' }],
    [
      'has a prerequisite that is named like systemd',
      124,
      { file: 'version: 1\ndeadline: 1s\nprerequisites: { systemd: { path: /srv/data } }\n' },
    ],
  ])('parks at once if it %s', async (_, code, options) => {
    const node = await boot({ ...options, enabled: [needs] });
    expect((await node.run('up')).code).toBe(code);
    await node.pass(1000);
    expect(node.started()).toEqual([pcsd, multiUser]);
    expect(await node.parked()).toContain(`${needs.name} needs`);
  });

  test('leaves the queue to the fallback if it is reported to stop', async () => {
    const node = await lateBy(60_000);
    node.at(1000, () => node.world.signal('SIGTERM'));
    expect([(await node.run('up')).code, stops(node)]).toEqual([143, []]);
  });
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
    expect(node.requests().filter(request => request === 'start pacemaker')).toHaveLength(1);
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

test('a service of the file stays down if somebody stops it between the wait and its turn', async () => {
  const slow = { name: 'slow.service', after: [pacemaker], starts: [{ takes: 10_000 }] };
  const app = { name: 'app.service', requires: [pacemaker], after: [pacemaker, slow.name] };
  const file = waitsForData('services: [corosync, pacemaker, slow, app]');
  const node = await lateBy(5000, { file, enabled: [slow, app] });
  node.systemctl(7000, 'stop', app.name);
  expect([(await node.run('up')).code, node.startsOf(app.name)]).toEqual([1, []]);
});
