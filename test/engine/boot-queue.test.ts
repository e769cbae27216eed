/** Whole runs of muster.service in a boot whose gate is shut. Nothing plays muster-unpark.service or the fallback here. */
import { describe, expect, test, vi } from 'vitest';
import { writeParked } from '../../src/gate/parked-list.ts';
import { bootUnit, gateUnit, runFolder } from '../../src/gate/units.ts';
import { corosync, pacemaker, pcsd } from '../../src/cluster/units.ts';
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
import type { VirtualUnit } from '../harnesses/simulation/unit.ts';

const site = [follows, wants, needs];
const siteNames = site.map(({ name }) => name);
const failsOnce = { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }, { takes: 300 }] } };

const parksSoon = (more = '') => waitsForData(`bootWait: 3s\n${more}`);

describe('with the prerequisites there in time', () => {
  test.each([0, 2900, 89_000])('after %ims, the jobs of the boot run, and none is parked', async time => {
    const one = await lateBy(time, { ...withSbd, enabled: site });
    expect((await one.run('up')).code).toBe(0);
    expect(one.requests().filter(request => /^start (?!pcsd)/.test(request))).toEqual([]);
    expect(stops(one)).toEqual(['stop muster-gate']);
    expect(startsOfAll(one, [corosync, pacemaker, ...siteNames])).toEqual(Array(5).fill([time + 300]));
    expect(one.startsOf(multiUser)).toEqual([Math.max(time + 300, 1700)]);
  });

  test('a dry run leaves the gate shut', async () => {
    const one = await lateBy(10_000);
    one.trigger = 'manual';
    await one.run('up', '--dry-run');
    expect([one.requests(), await one.queued(gateUnit)]).toEqual([[], [gateUnit]]);
  });

  test('a unit between corosync and pacemaker is no job ahead of the cluster', async () => {
    const one = await lateBy(0, { enabled: [{ name: 'dlm.service', after: [corosync], before: [pacemaker] }] });
    expect((await one.run('up')).code).toBe(0);
    expect(startsOfAll(one, ['dlm.service', pacemaker])).toEqual([[300], [300]]);
  });

  test('a unit that was started by hand at the gate runs once, although systemd forgets that it ran', async () => {
    const one = await lateBy(1000, {
      units: [{ name: 'backup.service', type: 'oneshot', after: [pacemaker] }],
      daemons: { pcsd: { starts: [{ takes: 3000 }] } },
    });
    one.world.systemd.administrator.start('backup.service');
    expect((await one.run('up')).code).toBe(0);
    expect(one.requests()).not.toContain('start backup');
  });
});

describe('in a wait beyond `bootWait: 3s`', () => {
  test('the boot ends after 3s, and the parked units start after the cluster', async () => {
    const one = await lateBy(60_000, { file: parksSoon(), ...withSbd, enabled: site });
    const run = await one.begin('up');
    await one.pass(2999);
    expect(one.requests()).toEqual([]);
    await one.pass(1);
    expect(one.started()).toEqual([pcsd, multiUser]);
    expect(await one.queued(bootUnit, gateUnit, sbdUnit, corosync, pacemaker, ...siteNames)).toEqual([]);
    expect(await one.parked()).toHaveLength(5);

    expect([(await run.end()).code, await one.parked()]).toEqual([0, []]);
    expect(startsOfAll(one, [sbdUnit, pacemaker, ...siteNames])).toEqual([
      [60_000],
      ...Array<number[]>(4).fill([60_300]),
    ]);
    expect(await reportOf(one)).toContain('must start after the cluster, so the boot went on without them');
  });

  test('a dry run parks nothing', async () => {
    const one = await lateBy(10_000, { file: parksSoon(), enabled: site });
    one.trigger = 'manual';
    await one.run('up', '--dry-run');
    expect([one.requests(), await one.parked()]).toEqual([[], []]);
  });

  test('nothing is parked while another job is ahead of the daemons', async () => {
    const slow: VirtualUnit = { name: 'slow.service', before: [corosync], starts: [{ takes: 20_250 }] };
    const one = await lateBy(60_000, { file: parksSoon(), enabled: [slow] });
    await one.run('up');
    expect(one.startsOf(multiUser)).toEqual([23_000]);
  });

  test('a job ahead that hangs keeps the boot waiting for one deadline only', async () => {
    const hangs: VirtualUnit = {
      name: 'hangs.service',
      type: 'oneshot',
      before: [corosync],
      starts: [{ ends: 'never' }],
    };
    const one = await boot({ file: waitsForData('deadline: 30s\n'), enabled: [hangs] });
    const run = await one.begin('up');
    await one.pass(29_000);
    expect(await one.parked()).toEqual([]);
    expect((await run.end()).code).toBe(124);
    expect(await one.parked()).toEqual([`${corosync} own`, `${pacemaker} own`]);

    one.isolate();
    const next = await one.begin('up');
    await one.pass(3000);
    expect(await one.queued(gateUnit, corosync)).toEqual([]);
    await next.end();
  });

  test('a gate that shuts again is opened again, and the cluster still waits', async () => {
    const one = await lateBy(60_000, { file: parksSoon(), enabled: [needs] });
    one.at(20_000, () => one.isolate());
    const run = await one.begin('up');
    await one.pass(22_000);
    expect(await one.queued(gateUnit, pacemaker)).toEqual([gateUnit, pacemaker]);
    await one.pass(1000);
    expect([await one.queued(gateUnit, pacemaker), (await one.parked()).length]).toEqual([[], 3]);
    expect((await run.end()).code).toBe(0);
    expect(startsOfAll(one, [corosync, needs.name])).toEqual([[60_300], [60_300]]);
  });

  test('a bus that is away when the jobs are due only delays the parking', async () => {
    const one = await lateBy(60_000, { file: parksSoon() });
    one.at(1200, () => one.world.systemd.loseBus());
    one.at(40_000, () => one.world.systemd.restoreBus());
    expect((await one.run('up')).code).toBe(0);
    expect(startsOfAll(one, [multiUser, corosync])).toEqual([[40_000], [60_300]]);
  });

  test('a full /run loses no unit', async () => {
    const one = await lateBy(10_000, { file: parksSoon(), enabled: site });
    one.stores.fail(runFolder, 'ENOSPC');
    expect((await one.run('up')).code).toBe(0);
    expect(startsOfAll(one, siteNames)).toEqual(Array(3).fill([10_300]));
  });

  test.each([follows, wants])('$name starts without the cluster if it is a prerequisite', async unit => {
    const one = await boot({ file: `version: 1\nprerequisites: { it: { unit: ${unit.name} } }\n`, enabled: [unit] });
    const { code } = await one.run('up');
    expect([code, one.startsOf(unit.name), one.startsOf(corosync)]).toEqual([0, [3000], [3300]]);
    expect(await reportOf(one)).not.toContain('the boot went on without');
  });

  test('`pcs cluster stop` at the shut gate holds the node, and the boot ends', async () => {
    const one = await lateBy(60_000, { file: parksSoon() });
    one.at(1000, () => one.world.systemd.administrator.stop(corosync));
    expect((await one.run('up')).code).toBe(3);
    expect(one.started()).toEqual([pcsd, multiUser]);
  });
});

test('with nothing to wait for, muster reads the jobs behind the gate once', async () => {
  const node = await lateBy(0);
  const jobsAfter = vi.spyOn(node.world.systemd, 'jobsAfter');
  await node.run('up');
  const asked = jobsAfter.mock.calls.flat();
  expect(asked).toEqual([...new Set(asked)]);
});

test('a bug in the loop that watches the gate is an unhandled rejection, so that muster crashes', async () => {
  const node = await lateBy(10_000);
  const bug = new TypeError('a bug');
  node.at(5000, () => vi.spyOn(node.world.systemd, 'jobsAfter').mockRejectedValueOnce(bug));
  const unhandled = new Promise(resolve => process.once('unhandledRejection', resolve));
  await node.run('up');
  expect(await unhandled).toBe(bug);
});

test('a request that parking has cancelled still starts the cluster', async () => {
  const one = await lateBy(60_000, { file: parksSoon(), enabled: [needs] });
  const { systemd } = one.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  systemd.stopAlone = unit => {
    if (unit === pacemaker) systemd.administrator.start(pacemaker);
    return stopAlone(unit);
  };
  await one.run('up');
  expect(startsOfAll(one, [pacemaker, needs.name])).toEqual([[3300], [3300]]);
});

test('the parked units start even if muster was removed during the wait', async () => {
  const one = await lateBy(60_000, { file: parksSoon(), enabled: [needs] });
  one.at(10_000, () => {
    one.world.systemd.erase(gateUnit);
    one.world.systemd.daemonReload();
  });
  await one.run('up');
  expect(one.startsOf(needs.name)).toEqual([60_300]);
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
    const one = await boot({ ...options, enabled: [needs] });
    expect((await one.run('up')).code).toBe(code);
    await one.pass(1000);
    expect(one.started()).toEqual([pcsd, multiUser]);
    expect(await one.parked()).toContain(`${needs.name} needs`);
  });

  test('leaves the queue to the fallback if it is told to stop', async () => {
    const one = await lateBy(60_000);
    one.at(1000, () => one.world.signal('SIGTERM'));
    expect([(await one.run('up')).code, stops(one)]).toEqual([143, []]);
  });
});

describe('a corosync that fails once', () => {
  test('fails the job of a unit that needs it, which muster requests again', async () => {
    const one = await lateBy(0, { daemons: failsOnce, enabled: [needs, follows] });
    expect((await one.run('up')).code).toBe(0);
    expect([one.startsOf(pacemaker).length, one.startsOf(needs.name)]).toEqual([1, one.startsOf(pacemaker)]);
    expect(one.requests()).not.toContain('start follows');
  });

  test('loses no unit that an earlier attempt of muster.service has parked', async () => {
    const one = await lateBy(20_000, { file: waitsForData('deadline: 10s\n'), daemons: failsOnce, enabled: [needs] });
    expect((await one.run('up')).code).toBe(124);
    // This is what muster-unpark.service does while corosync starts.
    one.at(20_050, () => {
      one.world.systemd.administrator.start(needs.name);
      return writeParked([], one.ports);
    });
    expect((await one.run('up')).code).toBe(0);
    expect(one.startsOf(needs.name)).toHaveLength(1);
  });

  test('loses no unit that needs it if muster stops the stack for another attempt', async () => {
    const file = waitsForData('stack: { attempts: 2 }\nservices: [corosync, { unit: pacemaker, readyTimeout: 10s }]\n');
    const one = await lateBy(0, { file, enabled: [needs] });
    one.world.cluster.joins = Infinity;
    one.at(10_450, () => void (one.world.cluster.joins = 2000));
    expect((await one.run('up')).code).toBe(0);
    expect([one.startsOf(pacemaker).length, one.startsOf(needs.name).length]).toEqual([2, 2]);
  });

  test('is not parked in its next attempt by a gate that has shut again', async () => {
    const one = await lateBy(0, { daemons: failsOnce });
    one.at(200, () => one.isolate());
    expect((await one.run('up')).code).toBe(0);
    expect(stops(one).filter(request => request !== 'stop muster-gate')).toEqual([]);
    expect(one.requests().filter(request => request === 'start pacemaker')).toHaveLength(1);
  });

  test('starts as soon as lost storage is back, although the gate has shut again meanwhile', async () => {
    const one = await lateBy(0, { daemons: failsOnce });
    one.at(50, () => one.world.host.files.remove('/srv/data'));
    one.at(19_000, () => one.isolate());
    dataComes(one, 20_000);
    expect([(await one.run('up')).code, one.startsOf(pacemaker)]).toEqual([0, [20_300]]);
  });

  test('is not parked by a gate that shuts again during a slow second attempt', async () => {
    const daemons = { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }, { takes: 10_000 }] } };
    const one = await lateBy(0, { daemons, enabled: [needs] });
    one.at(2500, () => one.isolate());
    expect((await one.run('up')).code).toBe(0);
    expect(stops(one)).toEqual(['stop muster-gate']);
    expect(await reportOf(one)).not.toContain('parked');
  });
});
