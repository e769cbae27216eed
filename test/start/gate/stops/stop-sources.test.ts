import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker, pacemakerRemote } from '../../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import { musterWaitingTarget } from '../../../../src/system/muster-units.ts';
import { lateBy, needs, startsOfAll, waitsForData } from '../support/boot.ts';

function stopAtNextStartOfTarget({ world }: Awaited<ReturnType<typeof lateBy>>, ...stopped: string[]): void {
  const { systemd, host } = world;
  const start = systemd.start.bind(systemd);
  const spy = vi.spyOn(systemd, 'start').mockImplementation(async unit => {
    if (unit === musterWaitingTarget) {
      spy.mockRestore();
      for (const name of stopped) systemd.administrator.stop(name);
      await host.clock.sleep(10, new AbortController().signal);
    }
    return start(unit);
  });
}

describe('a unit that pacemaker requires', () => {
  const store = { name: 'store.service', type: 'simple' } as const;
  const options = { enabled: [store, needs], daemons: { pacemaker: { requires: [corosync, store.name] } } };

  test('can be stopped for a repair, and the next invocation takes that for no stop request either', async () => {
    const node = await lateBy(60_000, { ...options, file: waitsForData('deadline: 30s\n') });
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(15_000, 'start', store.name);
    expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
    expect(startsOfAll(node, [pacemaker, needs.name])).toEqual([[60_300], [60_300]]);
  });

  test.each(['bindsTo', 'requisite', 'partOf'])('can be stopped for a repair if the dependency is %s', async key => {
    const daemons = { pacemaker: { [key]: [store.name] } };
    const node = await lateBy(60_000, { units: [{ ...store, initially: 'active' }], daemons });
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(15_000, 'start', store.name);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([0, [60_300]]);
  });

  test('can be stopped for a repair after an isolate has queued the jobs again', async () => {
    const node = await lateBy(200_000, options);
    node.at(120_000, () => node.isolate());
    node.systemctl(120_600, 'stop', store.name);
    node.systemctl(130_000, 'start', store.name);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([0, [200_300]]);
  });

  test('can be stopped for a repair before muster has begun', async () => {
    const node = await lateBy(60_000, options);
    node.systemctl(1000, 'stop', store.name);
    await node.pass(2000);
    expect((await node.run('up')).code).toBe(0);
  });

  test('does not hide a stop of the cluster before muster has begun', async () => {
    const node = await lateBy(60_000, options);
    node.systemctl(1000, 'stop', pacemaker, corosync);
    node.systemctl(1500, 'stop', store.name);
    await node.pass(2000);
    expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([3, []]);
  });

  test('does not hide a stop of the cluster in the same command', async () => {
    const node = await lateBy(60_000, options);
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(10_005, 'stop', pacemaker);
    expect((await node.run('up')).code).toBe(3);
  });

  test('does not hide a stop of the cluster by starting just before it', async () => {
    const node = await lateBy(60_000, options);
    node.at(5000, () => node.world.systemd.vanish(store.name));
    node.systemctl(10_000, 'start', store.name);
    node.systemctl(10_100, 'stop', pacemaker);
    expect((await node.run('up')).code).toBe(3);
  });

  test('does not hide a stop of the cluster by a start that changes nothing', async () => {
    const node = await lateBy(60_000, options);
    node.systemctl(10_000, 'start', store.name);
    node.systemctl(10_100, 'stop', pacemaker);
    expect((await node.run('up')).code).toBe(3);
  });
});

describe('with a requirement for each daemon', () => {
  const store = { name: 'store.service', type: 'simple' } as const;
  const route = { name: 'route.service', type: 'simple' } as const;
  const daemons = { pacemaker: { requires: [corosync, store.name] }, corosync: { requires: [route.name] } };
  const cases = [
    { stopped: route.name, code: 0 },
    { stopped: corosync, code: 3 },
  ];

  test.each(cases)('a repair that also stops $stopped ends the run with $code', async ({ stopped, code }) => {
    const node = await lateBy(60_000, { enabled: [store, route], daemons });
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(10_005, 'start', route.name);
    node.systemctl(10_010, 'stop', stopped);
    node.systemctl(15_000, 'start', store.name, route.name);
    expect((await node.run('up')).code).toBe(code);
  });

  test.each(cases)('a stop of $stopped just as muster dismisses the first ends it with $code', async given => {
    const node = await lateBy(60_000, { enabled: [store, route], daemons });
    node.at(5000, () => stopAtNextStartOfTarget(node, given.stopped));
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(15_000, 'start', store.name, route.name);
    expect((await node.run('up')).code).toBe(given.code);
  });

  test('a skipped start of a requirement does not excuse the stop of corosync', async () => {
    const skipped = { name: route.name, starts: [{ takes: 0, ends: 'condition-unmet' }] } as const;
    const node = await lateBy(60_000, { enabled: [store], units: [skipped], daemons });
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(10_005, 'start', route.name);
    node.systemctl(10_010, 'stop', corosync);
    node.systemctl(15_000, 'start', store.name);
    expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([3, []]);
  });

  test('a second requirement does not excuse the stop of a daemon that has lost its job already', async () => {
    const pacemakerNeedsBoth = { pacemaker: { requires: [corosync, store.name, route.name] } };
    const node = await lateBy(60_000, { enabled: [store, route], daemons: pacemakerNeedsBoth });
    node.at(5000, () => stopAtNextStartOfTarget(node, route.name, pacemaker));
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(15_000, 'start', store.name, route.name);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  });

  test.each([
    { delay: 250, daemon: pacemaker, stopTakes: 0 },
    { delay: 500, daemon: pacemaker, stopTakes: 0 },
    { delay: 900, daemon: corosync, stopTakes: 2000 },
    { delay: 1300, daemon: corosync, stopTakes: 2000 },
  ])('a stop of $daemon counts $delay ms after the first, behind a second requirement', async given => {
    const node = await lateBy(60_000, { enabled: [store, { ...route, stopTakes: given.stopTakes }], daemons });
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(10_000 + given.delay, 'stop', route.name);
    node.systemctl(10_005 + given.delay, 'stop', given.daemon);
    node.systemctl(20_000, 'start', store.name, route.name);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  });

  test('a stop that muster has dismissed along with the first does not excuse a later one of pacemaker', async () => {
    const node = await lateBy(60_000, { enabled: [store, route], daemons });
    node.at(5000, () => stopAtNextStartOfTarget(node, route.name));
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(10_700, 'stop', pacemaker);
    node.systemctl(20_000, 'start', store.name, route.name);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  });
});

test('a skipped start of a unit that corosync requires does not hide a stop of the pacemaker that is still down', async () => {
  const route = { name: 'route.service', starts: [{ takes: 0, ends: 'condition-unmet' }] } as const;
  const dlm = { name: 'dlm.service', starts: [{ takes: 5000 }] };
  const node = await lateBy(100_000, {
    file: waitsForData('services: [corosync, dlm, pacemaker]'),
    units: [route, dlm],
    daemons: { corosync: { requires: [route.name], after: [route.name] } },
  });
  node.systemctl(100_500, 'stop', pacemaker);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

describe.each([
  { stack: 'the cluster is down', started: [] },
  { stack: 'corosync runs alone', started: [corosync] },
])('between two runs, while $stack and pacemaker_remote is installed too', ({ started }) => {
  test.each([
    { stopped: [pacemakerRemote], code: 0, starts: 1 },
    { stopped: [pacemaker], code: 3, starts: 0 },
    { stopped: [pacemakerRemote, pacemaker], code: 3, starts: 0 },
    { stopped: [pacemakerRemote, corosync], code: 3, starts: 0 },
  ])('a stop of $stopped ends the next run with $code', async ({ stopped, code, starts }) => {
    const node = await lateBy(21_000, { file: waitsForData('deadline: 20s\n'), units: [{ name: pacemakerRemote }] });
    expect((await node.run('up')).code).toBe(124);
    node.systemctl(22_000, 'start', ...started);
    node.systemctl(23_000, 'stop', ...stopped);
    await node.pass(5000);
    expect((await node.run('up')).code).toBe(code);
    expect(node.startsOf(pacemaker)).toHaveLength(starts);
  });
});

test.each([
  { stopped: [pacemakerRemote], code: 0, starts: 1 },
  { stopped: [pacemakerRemote, pacemaker], code: 3, starts: 0 },
])('a stop of $stopped before the first run ends that run with $code', async ({ stopped, code, starts }) => {
  const node = await lateBy(21_000, { units: [{ name: pacemakerRemote }] });
  node.systemctl(1000, 'stop', ...stopped);
  await node.pass(2000);
  expect((await node.run('up')).code).toBe(code);
  expect(node.startsOf(pacemaker)).toHaveLength(starts);
});

test('a stop of the cluster counts even while muster dismisses that of an unused daemon', async () => {
  const node = await lateBy(200_000, { units: [{ name: pacemakerRemote }] });
  stopAtNextStartOfTarget(node, pacemaker);
  node.systemctl(100_000, 'stop', pacemakerRemote);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test('the jobs of parking do not turn a stop of an unused daemon into one of the cluster', async () => {
  const node = await lateBy(200_000, { units: [{ name: pacemakerRemote }] });
  node.systemctl(90_300, 'stop', pacemakerRemote);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([0, [200_300]]);
});

test('a stop counts even if systemd runs its jobs only after muster has begun to watch', async () => {
  const markers = [corosync, pacemaker].map(stopMarkerName);
  const slow = { name: 'slow.service', type: 'simple', initially: 'active', stopTakes: 2000 } as const;
  const node = await lateBy(200_000, {
    units: [{ name: pacemakerRemote }, { ...slow, partOf: [pacemaker], after: [musterWaitingTarget, ...markers] }],
  });
  for (const marker of markers) node.world.systemd.administrator.start(marker);
  node.systemctl(100, 'stop', pacemaker);
  await node.pass(200);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});
