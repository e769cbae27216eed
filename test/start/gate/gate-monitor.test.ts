/** Whole runs of muster.service in a boot whose gate is shut. Nothing plays muster-unpark.service or the fallback here. */
import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import { isGateShut, type RunContext } from '../../../src/start/context/run-context.ts';
import { GateMonitor } from '../../../src/start/gate/gate-monitor.ts';
import { gateUnit, musterRunFolder, musterServiceUnit } from '../../../src/system/muster-units.ts';
import { SystemdError } from '../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import {
  boot,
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

const parksSoon = waitsForData('bootWait: 3s\n');

describe('in a wait beyond `bootWait: 3s`', () => {
  test('the boot ends after 3s, and the parked units start after the cluster', async () => {
    const node = await lateBy(60_000, { file: parksSoon, ...withSbd, enabled: site });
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

  test('nothing is parked while another job is ahead of the daemons', async () => {
    const slow: VirtualUnit = { name: 'slow.service', before: [corosync], starts: [{ takes: 20_250 }] };
    const node = await lateBy(60_000, { file: parksSoon, enabled: [slow] });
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
    const node = await lateBy(60_000, { file: parksSoon, enabled: [needs] });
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
    const node = await lateBy(60_000, { file: parksSoon });
    node.at(1200, () => node.world.systemd.loseBus());
    node.at(40_000, () => node.world.systemd.restoreBus());
    expect((await node.run('up')).code).toBe(0);
    expect(startsOfAll(node, [multiUser, corosync])).toEqual([[40_000], [60_300]]);
  });

  test('no unit is lost if the list cannot be written', async () => {
    const node = await lateBy(10_000, { file: parksSoon, enabled: site });
    node.stores.fail(musterRunFolder, 'ENOSPC');
    expect((await node.run('up')).code).toBe(0);
    expect(startsOfAll(node, siteNames)).toEqual(Array(3).fill([10_300]));
  });

  test('`pcs cluster stop` at the shut gate holds the node, and multi-user.target is reached', async () => {
    const node = await lateBy(60_000, { file: parksSoon });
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

test('a gate that has ended is open, although its last signal so far shows the job', async () => {
  const job = { id: 7, type: 'start' };
  let gate: object = { activeState: 'deactivating', job };
  const { signal } = new AbortController();
  const context = {
    unitStates: { get: () => gate, refresh: () => (gate = { activeState: 'failed' }) },
    ports: { clock: { now: () => 0, sleep: () => (gate = { activeState: 'failed', job }) } },
    stop: { signal },
    finished: signal,
  } as unknown as RunContext;
  const unused = undefined as never;
  await new GateMonitor(context, unused, unused, unused).waitWhileGateIsEnding();
  expect(isGateShut(context)).toBe(false);
});

describe('if each step of the gate fails', () => {
  /** The steps fail from second 5 to 50. `stoppedAt` is when muster has first asked the gate to end. */
  async function play(
    bootWait: string,
    dataAt: Milliseconds,
    exitCode = 0,
  ): Promise<{ code: number; stoppedAt: Milliseconds | undefined }> {
    const node = await lateBy(dataAt, {
      file: waitsForData(`bootWait: ${bootWait}\ndeadline: 70s\nservices: [early, corosync, pacemaker]\n`),
      enabled: [{ name: 'early.service', before: [corosync] }],
      gated: ['early.service'],
    });
    const { systemd, host } = node.world;
    const jobsAfter = systemd.jobsAfter.bind(systemd);
    const refusal = new SystemdError('systemd-refused', { purpose: 'list jobs', reason: 'Access denied' });
    node.at(5000, () => Object.assign(systemd, { jobsAfter: () => Promise.reject(refusal) }));
    node.at(50_000, () => Object.assign(systemd, { jobsAfter }));
    node.at(100_000, () => node.world.signal('SIGTERM'));
    let stoppedAt: Milliseconds | undefined;
    host.commands.answer(['systemctl', 'stop', '--no-block', gateUnit], () => {
      stoppedAt ??= host.clock.now();
      return { exitCode };
    });
    const { code } = await node.run('up');
    expect(node.signs).toContain('48s alive');
    return { code, stoppedAt };
  }

  test('the gate has to park the jobs once a service waits to pass', async () => {
    expect(await play('1h', 20_000)).toEqual({ code: 0, stoppedAt: 20_000 });
  });

  test('the gate has to park them after `bootWait`', async () => {
    expect(await play('30s', 60_000)).toEqual({ code: 0, stoppedAt: 30_000 });
  });

  test('a fault that ends before then changes nothing', async () => {
    expect(await play('1h', 60_000)).toEqual({ code: 0, stoppedAt: undefined });
  });

  test('muster crashes if systemctl fails too while a service waits, so that the fallback comes', async () => {
    const unhandled = new Promise(resolve => process.once('unhandledRejection', resolve));
    await play('1h', 20_000, 1);
    expect(String(await unhandled)).toContain(`could not stop ${gateUnit}`);
  });
});

test('the boot ends after `bootWait` although systemd refuses every stop', async () => {
  const node = await lateBy(10_000, { file: parksSoon, enabled: site });
  node.world.systemd.stopAlone = () => Promise.resolve({ error: 'AccessDenied', message: 'Access denied' });
  expect((await node.run('up')).code).toBe(0);
  expect(startsOfAll(node, [multiUser, pacemaker])).toEqual([[3000], [10_300]]);
});

test('the restart of a service that has passed the gate does not wait for the next service', async () => {
  const link = { name: 'link.service', restartAfter: 100, starts: [{ dies: { after: 10_000, exitStatus: 1 } }, {}] };
  const store = { name: 'store.service', after: [link.name], before: [corosync], starts: [{ takes: 60_000 }] };
  const file = 'version: 1\nservices: [link, store, corosync, pacemaker]';
  const node = await boot({ file, enabled: [link, store], gated: [link.name, store.name] });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(link.name)[1]).toBeLessThan(11_000);
});
