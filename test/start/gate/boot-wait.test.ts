/** How long a boot waits with its jobs queued, and what ends that wait. */
import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { readBootWaitRecord } from '../../../src/start/gate/wait-record.ts';
import { rejoinGuardFolder } from '../../../src/start/rejoin/crash-records.ts';
import { gateUnit, musterBootTarget, musterRunFolder, unparkUnit } from '../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import {
  afterBoot,
  boot,
  failsAtFirst,
  follows,
  lateBy,
  multiUser,
  reportOf,
  startsOfAll,
  waitsForData,
  type Boot,
} from '../gate/support/boot.ts';

const login: VirtualUnit = { name: 'login.service', type: 'oneshot', remainAfterExit: true, ...failsAtFirst };
const waitsForLogin = (more = '') => `version: 1\nprerequisites: [${login.name}]\n${more}`;

/** Runs muster.service as systemd does, and returns the times at which the boot ended and pacemaker started. */
async function timesOf(node: Boot): Promise<number[]> {
  while ((await node.run('up')).code === 124) await node.pass(1000);
  return startsOfAll(node, [multiUser, pacemaker]).flat();
}

describe('the boot stops waiting', () => {
  test.each([
    ['after 90s', '', 90_000],
    ['after `bootWait`', 'bootWait: 2min\n', 120_000],
    ['at the deadline', 'deadline: 20s\n', 20_000],
    ['with the cluster', 'bootWait: 1h\n', 200_300],
  ])('%s', async (_, more, time) => {
    expect(await timesOf(await lateBy(200_000, { file: waitsForData(more) }))).toEqual([time, 200_300]);
  });

  test.each([20_000, 200_000])('as usual with the signals of systemd 239, if the data is %i ms late', async late => {
    const node = await lateBy(late);
    node.world.systemd.sendOnlySignalsOf239();
    const [ended = 0, started = 0] = await timesOf(node);
    expect(ended - Math.min(late, 90_000)).toBeLessThan(1000);
    expect(started - late).toBeLessThan(1000);
  });

  test('90s after the last other job ahead of the daemons', async () => {
    const slow: VirtualUnit = { name: 'slow.service', before: [corosync], starts: [{ takes: 20_250 }] };
    expect(await timesOf(await lateBy(200_000, { enabled: [slow] }))).toEqual([110_000, 200_300]);
  });

  test('with the cluster if only an optional prerequisite lasts until the deadline', async () => {
    const file = 'version: 1\ndeadline: 20s\nprerequisites: { data: { path: /srv/data, required: false } }\n';
    expect(await timesOf(await boot({ file }))).toEqual([20_300, 20_300]);
  });

  test('at once if the unit of a prerequisite waits for the gate through a target', async () => {
    const node = await boot({ file: `version: 1\nprerequisites: [${afterBoot.name}]\n`, enabled: [afterBoot] });
    expect(await timesOf(node)).toEqual([3000, 3300]);
  });

  test.each([
    ['at once in the pause after a crash', 'running', [3000, 60_300]],
    ['with the cluster if an orderly stop has spared the node that pause', 'clean', [20_300, 20_300]],
  ])('%s', async (_, mark, times) => {
    const node = await lateBy(20_000, { file: waitsForData('rejoin: { pause: 60s }\n') });
    node.stores.put(`${rejoinGuardFolder}/${mark}`, 'run-1\n');
    expect(await timesOf(node)).toEqual(times);
  });

  test('at once if a daemon has lost its job', async () => {
    const node = await lateBy(60_000);
    node.at(10_000, () => node.world.systemd.stopAlone(pacemaker));
    expect(await timesOf(node)).toEqual([10_000, 60_300]);
  });

  test.each<[string, (node: Boot) => void]>([
    ['/run is full', node => node.stores.fail(musterRunFolder, 'ENOSPC')],
    ['an older version has shut the gate', node => node.world.systemd.vanish(musterBootTarget)],
    [
      'an edited unit reports no request',
      ({ world }) => {
        world.systemd.write({ name: unparkUnit, type: 'oneshot' });
        world.systemd.daemonReload();
      },
    ],
  ])('at once if %s, because a request might block', async (_, arrange) => {
    const node = await lateBy(60_000);
    arrange(node);
    expect(await timesOf(node)).toEqual([3000, 60_300]);
  });

  test('at once if a daemon does not want muster-unpark.service', async () => {
    expect(await timesOf(await lateBy(60_000, { daemons: { corosync: { wants: [] } } }))).toEqual([3000, 60_300]);
  });
});

describe('across restarts of muster.service', () => {
  test.each([
    ['a login that works at the second try costs no order', '', 30_000, 30_300],
    ['the deadline of the file still ends the boot', 'deadline: 20s\n', 30_000, 20_010],
    ['the 90s count on', '', 200_000, 90_010],
  ])('%s', async (_, more, repairedAt, endsAt) => {
    const node = await boot({ file: waitsForLogin(more), enabled: [login], daemons: { pcsd: { starts: [{}] } } });
    node.systemctl(repairedAt, 'start', login.name);
    expect(await timesOf(node)).toEqual([endsAt, repairedAt + 300]);
  });

  test('a pcsd behind the gate causes parking, because each invocation has to start it', async () => {
    const node = await boot({ file: waitsForLogin(), enabled: [login], daemons: { pcsd: { after: [pacemaker] } } });
    await node.run('up');
    expect(node.world.host.clock.now()).toBeLessThan(3000);
  });
});

describe('a request for a daemon', () => {
  test.each([corosync, pacemaker])('lets the whole cluster through at once: %s', async unit => {
    const node = await lateBy(60_000, { enabled: [follows] });
    node.systemctl(10_100, 'start', unit);
    expect([await timesOf(node), node.startsOf(follows.name)]).toEqual([[10_400, 10_400], [10_400]]);
    expect(await reportOf(node)).not.toContain('corosync-alone');
  });

  test.each([corosync, pacemaker])('after parking gives no warning that corosync is alone: %s', async unit => {
    const node = await lateBy(600_000);
    node.systemctl(100_100, 'start', unit);
    await node.run('up');
    expect(await reportOf(node)).not.toContain('corosync-alone');
  });

  test('skips no prerequisite in the first seconds, and does not block the boot', async () => {
    const node = await lateBy(60_000);
    node.systemctl(1000, 'start', pacemaker);
    expect(await timesOf(node)).toEqual([3000, 60_300]);
  });

  test('is accepted by the fallback from the same moment on', async () => {
    const node = await lateBy(60_000);
    const run = await node.begin('up');
    await node.pass(2999);
    expect(await readBootWaitRecord(node.ports)).toBeUndefined();
    await node.pass(1);
    const [gate] = await node.world.systemd.list([gateUnit]);
    expect(await readBootWaitRecord(node.ports)).toEqual({ gateJob: gate?.job?.id, since: 0 });
    await run.end();
  });
});

test('a boot waits only once, even if the gate shuts again before systemd has finished it', async () => {
  const hangs: VirtualUnit = {
    name: 'hangs.service',
    type: 'oneshot',
    initially: 'starting',
    starts: [{ ends: 'never' }],
  };
  const node = await lateBy(60_000, { units: [hangs] });
  node.systemctl(1000, 'start', pacemaker);
  node.at(10_000, () => node.isolate());
  const run = await node.begin('up');
  await node.pass(13_000);
  expect(await node.queued(gateUnit, pacemaker)).toEqual([]);
  await run.end();
});

test.each([
  ['waits beyond bootWait and deadline for a bound service before pacemaker', [pacemaker], 200_300],
  ['ends in time beside a bound service that the cluster does not need', [], 20_000],
])('the boot %s', async (_, before, endsAt) => {
  const enabled = [{ name: 'store.service', bindsTo: [pacemaker], before }];
  const node = await lateBy(200_000, { file: waitsForData('bootWait: 20s\ndeadline: 1min\n'), enabled });
  expect(await timesOf(node)).toEqual([endsAt, 200_300]);
});

describe('beside a unit that delays multi-user.target for 15s, the boot stops waiting', () => {
  const store: VirtualUnit = {
    name: 'store.service',
    type: 'oneshot',
    remainAfterExit: true,
    starts: [{ takes: 15_250 }],
  };
  const logins: VirtualUnit = { ...follows, name: 'systemd-user-sessions.service' };
  const awaitsStore =
    'version: 1\nbootWait: 10s\nprerequisites: { store: { unit: store }, data: { path: /srv/data } }\n';

  test.each([
    ['with the cluster if it is the last prerequisite', { file: awaitsStore, enabled: [store] }, 0, 15_550],
    ['3s after it if another prerequisite is missing', { file: awaitsStore, enabled: [store] }, 20_000, 18_000],
    ['parked if the deadline passes', { file: `${awaitsStore}deadline: 12s\n`, enabled: [store] }, 20_000, 15_250],
    ['parked if logins wait for the cluster', { file: awaitsStore, enabled: [store, logins] }, 20_000, 15_250],
    ['parked if it is no prerequisite', { file: waitsForData('bootWait: 10s\n'), enabled: [store] }, 20_000, 15_250],
  ])('%s', async (_, options, dataAt, endsAt) => {
    const [ended] = await timesOf(await lateBy(dataAt, options));
    expect(ended).toBe(endsAt);
  });
});

describe('while another job stays ahead of the daemons', () => {
  const login: VirtualUnit = { name: 'login.service', before: [corosync], starts: [{ takes: 80_000 }] };
  const agent: VirtualUnit = { name: 'agent.service' };

  test.each([
    ['a running unit', agent.name],
    ['that job', login.name],
  ])('a stop of %s counts, although pacemaker wants it', async (_, unit) => {
    const daemons = { pacemaker: { wants: [unparkUnit, agent.name, login.name] } };
    const node = await lateBy(400_000, { units: [login, agent], daemons });
    node.systemctl(40_000, 'stop', unit);
    await node.run('up');
    expect(node.world.systemd.activeUnits([pacemaker, unit])).toEqual([pacemaker]);
  });

  test.each([
    [corosync, ''],
    [corosync, ', stable: 5s'],
    [pacemaker, ''],
  ])('a job before %s gets no second start after its late timeout%s', async (daemon, more) => {
    const file = `version: 1\nprerequisites: { data: { path: /srv/data${more} } }\n`;
    const hanging = { ...login, before: [daemon], starts: [{ ends: 'never' }], timeoutStart: 900_000 } as const;
    const node = await lateBy(0, {
      file,
      units: [hanging],
      daemons: { pacemaker: { wants: [unparkUnit, login.name] } },
    });
    expect((await timesOf(node)).map(time => Math.round(time / 1000))).toEqual([900, 900]);
  });

  test.each([
    ['a service, which that job may need', 'services: [agent, corosync, pacemaker]', 0],
    ['a missing prerequisite', '', 900_000],
  ])('the deadline still parks the jobs for %s', async (_, more, dataAt) => {
    const enabled = [{ ...login, starts: [{ takes: 800_000 }], timeoutStart: Infinity }, agent];
    const node = await lateBy(dataAt, { file: waitsForData(more), enabled, gated: more ? [agent.name] : [] });
    await node.run('up');
    expect(await node.queued(corosync, agent.name)).toEqual([]);
  });

  test('a trigger that comes up only after that job is started again if it fails', async () => {
    const socket: VirtualUnit = { name: 'api.socket', after: [login.name] };
    const api: VirtualUnit = { ...follows, requires: [pacemaker], triggeredBy: [socket.name] };
    const node = await lateBy(300_000, { enabled: [login, socket, api] });
    node.at(250_000, () => node.world.systemd.fail(socket.name));
    await node.run('up');
    expect(node.startsOf(socket.name)).toHaveLength(2);
  });

  test('a boot of 25s needs no reload', async () => {
    const daemons = { pacemaker: { wants: [unparkUnit, agent.name] } };
    const enabled = [{ ...login, starts: [{ takes: 25_000 }] }];
    const node = await lateBy(0, { enabled, units: [agent], daemons });
    const reload = vi.spyOn(node.world.systemd, 'reload');
    expect([(await node.run('up')).code, reload.mock.calls.length]).toEqual([0, 0]);
  });
});
