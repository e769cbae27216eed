import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker, pacemakerRemote } from '../../../src/cluster/unit-names.ts';
import { SystemdError } from '../../../src/system/systemd/systemd.ts';
import { failsAtFirst, lateBy, needs, waitsForData, type Boot, type BootOptions } from '../gate/support/boot.ts';

const all = [corosync, pacemaker, needs.name];
const rival = { name: 'rival.service', initially: 'active', stopTakes: 3000 } as const;

/** muster requests the parked cluster at 200 s, and learns of each change 50 ms late. */
async function bootWithLateSignals(options: BootOptions = {}): Promise<Boot> {
  const node = await lateBy(200_000, { enabled: [needs], units: [{ name: pacemakerRemote }], ...options });
  node.at(199_000, () => node.world.systemd.delaySignals(50));
  return node;
}

test.each([corosync, pacemaker])("a stop of %s just before muster's request wins, and costs no unit", async unit => {
  const node = await bootWithLateSignals();
  node.systemctl(199_990, 'stop', unit);
  expect((await node.run('up')).code).toBe(3);
  await node.pass(5000);
  expect(node.startsOf(corosync)).toEqual([]);

  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test('a stop wins even if its signal takes seconds', async () => {
  const node = await bootWithLateSignals();
  node.at(199_500, () => node.world.systemd.delaySignals(3000));
  node.systemctl(199_990, 'stop', corosync);
  expect((await node.run('up')).code).toBe(3);
  expect(node.startsOf(corosync)).toEqual([]);
});

test('a stop of pacemaker just before a request of its own wins', async () => {
  const units = [{ name: 'dlm.service', starts: [{ takes: 1000 }] }];
  const node = await bootWithLateSignals({ file: waitsForData('services: [corosync, dlm, pacemaker]'), units });
  const { systemd } = node.world;
  const prepareStart = systemd.prepareStart.bind(systemd);
  vi.spyOn(systemd, 'prepareStart').mockImplementation((unit, ...others) => {
    if (unit === pacemaker) systemd.administrator.stop(pacemaker);
    return prepareStart(unit, ...others);
  });
  expect((await node.run('up')).code).toBe(3);
  expect(node.startsOf(pacemaker)).toEqual([]);
});

test("a stop and a start just before muster's request bring the cluster up", async () => {
  const node = await bootWithLateSignals();
  node.systemctl(199_980, 'stop', pacemaker);
  node.systemctl(199_990, 'start', pacemaker);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test.each([
  { what: 'an unused daemon', unit: pacemakerRemote, status: 'installed' },
  { what: 'pacemaker by its package', unit: pacemaker, status: 'unpacked' },
])('a stop of $what just before the request keeps nothing down', async ({ unit, status }) => {
  const node = await bootWithLateSignals();
  node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], {
    stdout: `Status: install ok ${status}\n`,
  });
  node.systemctl(199_990, 'stop', unit);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

/** The command comes after muster's last check, right before the request with that number. */
function runBeforeRequest({ world: { systemd } }: Boot, command: () => unknown, number = 1): void {
  const prepareStart = systemd.prepareStart.bind(systemd);
  let count = 0;
  const prepareWithCommand: typeof prepareStart = async (...parameters) => {
    const start = await prepareStart(...parameters);
    const send = async (): ReturnType<typeof start.send> => {
      count += 1;
      if (count === number) await command();
      return start.send();
    };
    return { ...start, send };
  };
  vi.spyOn(systemd, 'prepareStart').mockImplementation(prepareWithCommand);
}

test.each([[corosync], [pacemaker], [pacemakerRemote, pacemaker]])(
  'systemd drops the request after a stop of %s that follows the last check',
  async (...units) => {
    const node = await bootWithLateSignals();
    runBeforeRequest(node, () => units.forEach(unit => node.world.systemd.administrator.stop(unit)));
    const { code, out, err } = await node.run('up');
    expect(code).toBe(3);
    expect(out + err).toContain('corosync.service: not started');
    expect(out + err).not.toContain('start requested');
    expect(node.startsOf(corosync)).toEqual([]);
  },
);

test.each([
  { state: 'runs', wants: [] },
  { state: 'is queued', wants: ['slow.service'] },
])('a conflict that follows the last check wins if its unit $state', async ({ wants }) => {
  const slow = { name: 'slow.service', type: 'notify', starts: [{ takes: 20_000 }] } as const;
  const other = { name: 'maintenance.service', type: 'simple', conflicts: [pacemaker], wants, after: wants } as const;
  const node = await bootWithLateSignals({ units: [other, slow] });
  const { host } = node.world;
  runBeforeRequest(node, async () => {
    node.systemctl(host.clock.now() + 1, 'start', other.name);
    await host.clock.sleep(5, new AbortController().signal);
  });
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test('a stop just before a retry leaves no attempt in progress', async () => {
  const node = await bootWithLateSignals({ daemons: { corosync: failsAtFirst } });
  runBeforeRequest(node, () => node.world.systemd.administrator.stop(corosync), 2);
  expect((await node.run('up')).code).toBe(3);
  expect(node.startsOf(corosync)).toEqual([]);
  const { out } = await node.run('report');
  expect(out).toContain('it exited with an error');
  expect(out).not.toMatch(/attempt 2, |in progress/);
});

test('muster reports no request if it is told to stop before systemd has got one', async () => {
  const node = await bootWithLateSignals();
  runBeforeRequest(node, () => node.world.signal('SIGTERM'));
  const { code, out, err } = await node.run('up');
  expect([code, node.startsOf(corosync)]).toEqual([143, []]);
  expect(out + err).not.toMatch(/start requested|still starting/);
});

test.each([
  { call: 'the preparation', mayHaveStarted: false },
  { call: 'the request', mayHaveStarted: true },
])('if $call gets no answer, corosync may have started: $mayHaveStarted', async ({ mayHaveStarted }) => {
  const node = await bootWithLateSignals();
  const fail = (): Promise<never> => Promise.reject(new SystemdError('bus-lost'));
  const unanswered = { send: fail, [Symbol.dispose]: () => undefined };
  vi.spyOn(node.world.systemd, 'prepareStart').mockImplementation(mayHaveStarted ? async () => unanswered : fail);
  const { code, out, err } = await node.run('up');
  expect([code, (out + err).includes('it may have started')]).toEqual([124, mayHaveStarted]);
});

test('an error of systemd right after the request does not end the start', async () => {
  const node = await bootWithLateSignals();
  const { systemd } = node.world;
  runBeforeRequest(node, () => vi.spyOn(systemd, 'unit').mockRejectedValueOnce(new SystemdError('bus-lost')));
  expect((await node.run('up')).code).toBe(0);
});

test('muster requests again after a stop that does not count', async () => {
  const node = await bootWithLateSignals();
  node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], { stdout: 'Status: install ok unpacked\n' });
  runBeforeRequest(node, () => node.world.systemd.administrator.stop(pacemaker));
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test('the cluster starts where systemd takes no conditional request', async () => {
  const node = await bootWithLateSignals();
  const dispose = vi.fn<() => void>();
  const neverSent = { send: () => Promise.resolve(undefined), [Symbol.dispose]: dispose };
  const prepareStart = vi.spyOn(node.world.systemd, 'prepareStart').mockResolvedValue(neverSent);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
  expect(dispose).toHaveBeenCalledTimes(prepareStart.mock.calls.length);
});

test('a boot with nothing to wait for needs no request', async () => {
  const node = await lateBy(0);
  const prepareStart = vi.spyOn(node.world.systemd, 'prepareStart');
  expect((await node.run('up')).code).toBe(0);
  expect(prepareStart).not.toHaveBeenCalled();
});

test('a daemon that has just come up gets no request, which would run its oneshots again', async () => {
  const node = await bootWithLateSignals();
  runBeforeRequest(node, () => {
    node.world.systemd.administrator.start(pacemaker);
    return node.ports.clock.sleep(1000, new AbortController().signal);
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.requests()).not.toContain('start pacemaker');
});

describe.each([0, 10_000])('after a wait of %i ms, a service that is not enabled', time => {
  const setup = {
    name: 'setup.service',
    type: 'oneshot',
    starts: [{ takes: 100 }, { ends: { exitStatus: 2 } }],
  } as const;
  const app = { name: 'app.service', requires: [setup.name], after: [setup.name] };

  test.each([
    { services: 'setup, app, corosync, pacemaker', units: [setup, app], enabled: [] },
    { services: 'app, corosync, pacemaker', units: [app], enabled: [setup] },
    { services: 'corosync, pacemaker, app', units: [app], enabled: [setup] },
  ])('does not repeat the finished oneshot that it requires, in [$services]', async ({ services, ...units }) => {
    const gated = units.units.map(({ name }) => name);
    const node = await lateBy(time, { file: waitsForData(`services: [${services}]`), gated, ...units });
    expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([0, 1]);
  });

  test('first stops the unit that it conflicts with, and still repeats no oneshot', async () => {
    const units = [{ ...app, conflicts: [rival.name], after: [setup.name, rival.name] }, rival];
    const file = waitsForData('services: [app, corosync, pacemaker]');
    const node = await lateBy(time, { file, enabled: [setup], units, gated: [app.name] });
    await node.run('up');
    expect(node.world.systemd.activeUnits([app.name, rival.name])).toEqual([app.name]);
    expect(node.startsOf(app.name)[0]).toBeGreaterThanOrEqual(time + rival.stopTakes);
  });
});

test('a conflict of a service that is not enabled does not undo the stop of one that it wants', async () => {
  const helper = { name: 'helper.service' };
  const app = { name: 'app.service', wants: [helper.name], conflicts: [rival.name] };
  const services = '{ unit: helper, required: false }, { unit: app, required: false }, corosync, pacemaker';
  const file = waitsForData(`services: [${services}]`);
  const node = await lateBy(10_000, { file, enabled: [helper], units: [app, rival], gated: [helper.name, app.name] });
  node.systemctl(7000, 'stop', helper.name);
  await node.run('up');
  await node.pass(rival.stopTakes);
  expect(node.world.systemd.activeUnits([helper.name, app.name, rival.name])).toEqual([app.name]);
});
