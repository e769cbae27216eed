/** D-Bus is away in the middle of a boot, while systemd goes on with its jobs. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import { boot, failsAtFirst, lateBy, type Boot } from '../../gate/support/boot.ts';
import { app, bootWith, runUntilEnd } from '../../support/verifying.ts';

function loseBus(node: Boot, from: Milliseconds, until: Milliseconds): void {
  node.at(from, () => node.world.systemd.loseBus());
  node.at(until, () => node.world.systemd.restoreBus());
}

test('a oneshot that finishes meanwhile does not run again', async () => {
  const starts = [{ takes: 5000 }, { takes: 10, ends: { exitStatus: 1 } }];
  const node = await boot({
    file: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    enabled: [{ name: 'route.service', type: 'oneshot', before: [corosync], starts }],
    gated: ['route.service'],
  });
  loseBus(node, 1000, 11_000);
  expect((await node.run('up')).code).toBe(0);
});

test('a oneshot whose requirement fails meanwhile has not finished, although it has run for an earlier start', async () => {
  const disk = 'disk.service';
  const node = await boot({
    file: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    enabled: [{ name: 'route.service', type: 'oneshot', before: [corosync], requires: [disk], after: [disk] }],
    gated: ['route.service'],
    units: [{ name: disk, type: 'oneshot', starts: [{ takes: 10 }, { takes: 3000, ends: { exitStatus: 1 } }] }],
  });
  expect((await node.run('up')).code).toBe(0);
  node.world.systemd.administrator.stop(corosync);
  await node.pass(20_000);

  node.trigger = 'manual';
  const now = node.ports.clock.now();
  loseBus(node, now + 1000, now + 8000);
  expect((await node.run('up')).code).toBe(1);
  expect(node.startsOf(corosync)).toHaveLength(1);
});

test('a oneshot does not run again if its requirement fails after it', async () => {
  const disk = 'disk.service';
  const starts = [{ takes: 5000 }, { takes: 10, ends: { exitStatus: 1 } }];
  const node = await boot({
    file: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    enabled: [{ name: 'route.service', type: 'oneshot', before: [corosync], requires: [disk], after: [disk], starts }],
    gated: ['route.service'],
    units: [{ name: disk }],
  });
  loseBus(node, 1000, 11_000);
  node.at(8000, () => node.world.systemd.kill(disk, { signal: 9 }));
  expect((await node.run('up')).code).toBe(0);
});

async function timeOutBetweenDaemons(stopped: readonly string[], exitStatus?: number): Promise<Boot> {
  const node = await boot({
    file: 'version: 1\nservices: [corosync, middle, pacemaker]\n',
    enabled: [{ name: 'middle.service', starts: [{ takes: 5000, ...(exitStatus && { ends: { exitStatus } }) }] }],
    gated: ['middle.service'],
  });
  loseBus(node, 2000, 45_000);
  node.systemctl(44_000, 'stop', ...stopped);
  expect((await node.run('up')).code).toBe(124);
  await node.pass(1000);
  return node;
}

test('a timeout between the daemons leaves corosync to the next run', async () => {
  const node = await timeOutBetweenDaemons([]);
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(corosync)).toHaveLength(1);
});

test('the next run stops that corosync if pacemaker cannot start', async () => {
  const node = await timeOutBetweenDaemons([], 1);
  expect((await node.run('up')).code).toBe(1);
  expect(await node.ports.systemd.list([corosync])).toMatchObject([{ activeState: 'inactive' }]);
});

test('the next run leaves that corosync if pacemaker has been active meanwhile', async () => {
  const node = await timeOutBetweenDaemons([], 1);
  node.world.systemd.administrator.start(pacemaker);
  await node.pass(10_000);
  node.world.systemd.administrator.stop(pacemaker);
  await node.pass(10_000);
  expect((await node.run('up')).code).toBe(3);
  expect(await node.ports.systemd.list([corosync])).toMatchObject([{ activeState: 'active' }]);
});

test.for([
  { trigger: 'boot', corosyncEnds: 'active' },
  { trigger: 'manual', corosyncEnds: 'inactive' },
] as const)(
  'after a lasting error of systemd, a $trigger run leaves corosync $corosyncEnds',
  async ({ trigger, corosyncEnds }) => {
    const node = await boot({
      file: 'version: 1\nservices: [corosync, middle, pacemaker]\n',
      units: [{ name: 'middle.service' }],
    });
    const { systemd } = node.world;
    const start = systemd.start.bind(systemd);
    systemd.start = (unit, signal) =>
      unit === 'middle.service'
        ? Promise.reject(new SystemdError('systemd-refused', { purpose: `start ${unit}`, reason: 'Out of memory' }))
        : start(unit, signal);
    node.trigger = trigger;
    expect((await node.run('up')).code).toBe(1);
    expect(node.startsOf(corosync)).toHaveLength(1);
    expect(await systemd.list([corosync])).toMatchObject([{ activeState: corosyncEnds }]);
  },
);

test('a stop of the cluster before the end of such a run holds the next one', async () => {
  const node = await timeOutBetweenDaemons([corosync]);
  expect((await node.run('up')).code).toBe(3);
  expect(node.startsOf(pacemaker)).toEqual([]);
});

test.each([true, false])('a prerequisite gets one start if a request times out and has arrived: %s', async arrives => {
  const node = await boot({
    file: 'version: 1\nprerequisites: { store: { unit: store.service, start: true } }\n',
    units: [{ name: 'store.service', starts: [{ takes: 500 }] }],
  });
  const { systemd } = node.world;
  const start = systemd.start.bind(systemd);
  systemd.start = async (unit, signal) => {
    if (unit !== 'store.service') return start(unit, signal);
    systemd.start = start;
    if (arrives) await start(unit, signal);
    await node.ports.clock.sleep(100, new AbortController().signal);
    throw new SystemdError('systemd-silent', { call: 'StartUnit', socket: 'the bus', waited: '25s' });
  };
  expect((await node.run('up')).code).toBe(0);
  expect(node.requests().filter(request => request.includes('start store'))).toHaveLength(1);
});

test('a prerequisite whose requirement fails meanwhile gets another start in the same run', async () => {
  const node = await boot({
    file: 'version: 1\nprerequisites: { store: { unit: store.service, start: true } }\n',
    units: [
      { name: 'disk.service', ...failsAtFirst },
      { name: 'store.service', requires: ['disk.service'], after: ['disk.service'] },
    ],
  });
  loseBus(node, 5, 10_000);
  expect((await node.run('up')).code).toBe(0);
});

test.each([26_000, 106_000])(
  'a service that crashes during the verification is not ready: back at %i ms',
  async time => {
    const node = await bootWith('services: [corosync, pacemaker, app]');
    node.world.cluster.joins = 15_000;
    loseBus(node, 6000, time);
    node.at(8000, () => node.world.systemd.kill(app.name, { signal: 9 }));
    expect((await node.run('up')).code).not.toBe(0);
  },
);

test('a service that Restart= brings up meanwhile is no failure', async () => {
  const fails = { takes: 100, ends: { exitStatus: 1 } };
  const flaky = { ...app, type: 'notify', restartAfter: 10_000, starts: [fails, fails, fails, {}] } as const;
  const node = await bootWith('stack: { settle: 30s }\nservices: [corosync, pacemaker, app]', { enabled: [flaky] });
  loseBus(node, 10_000, 50_000);
  expect(await runUntilEnd(node)).toBe(0);
});

test('a parked oneshot that runs meanwhile does not count as stopped in the next run', async () => {
  const job = { name: 'job.service', type: 'oneshot', after: [pacemaker] } as const;
  const prerequisites = 'prerequisites: { data: { path: /srv/data }, share: { path: /srv/share } }';
  const file = `version: 1\n${prerequisites}\nservices: [corosync, pacemaker, job, { unit: app, requires: [share] }]`;
  const node = await lateBy(200_000, { file, enabled: [job, app], gated: [job.name, app.name] });
  const { systemd, host } = node.world;
  const start = systemd.start.bind(systemd);
  systemd.start = async (unit, ...rest) => {
    const result = await start(unit, ...rest);
    if (unit === job.name) {
      systemd.loseBus();
      node.at(host.clock.now() + 2000, () => systemd.restoreBus());
    }
    return result;
  };
  node.at(900_000, () => host.files.put('/srv/share'));
  expect([await runUntilEnd(node), node.startsOf(app.name).length]).toEqual([0, 1]);
});
