/** The daemons start anew while muster verifies the node, so its verdict on the old ones no longer counts. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { dataComes, needs, stops, type Boot } from '../../gate/support/boot.ts';
import {
  app,
  bootWith,
  isActive,
  runUntilEnd,
  stopAndStartCluster,
  webWaitsForData,
  withSlowWeb,
} from '../../support/verifying.ts';

const daemonStops = (node: Boot): string[] => stops(node).filter(request => /corosync|pacemaker/.test(request));

describe.each(['{}', '{ onFailure: stop }', '{ attempts: 2 }'])('with stack: %s, muster stops nothing', stack => {
  test('after a repair and a restart shortly before readyTimeout', async () => {
    const node = await bootWith(`stack: ${stack}`);
    node.world.cluster.joins = Infinity;
    node.at(165_000, () => node.world.systemd.tryRestart(corosync));
    node.at(167_000, () => void (node.world.cluster.joins = 22_000));
    expect([(await node.run('up')).code, daemonStops(node)]).toEqual([0, []]);
  });

  test("if pacemaker's Restart= has brought a crashed corosync back", async () => {
    const node = await bootWith(`stack: ${stack}\n${withSlowWeb}`);
    node.at(15_000, () => node.world.systemd.kill(corosync, { signal: 11 }));
    node.at(16_000, () => node.world.systemd.kill(pacemaker, { exitStatus: 107 }));
    expect([(await node.run('up')).code, daemonStops(node)]).toEqual([0, []]);
  });

  test('if somebody has started a pacemaker that had died', async () => {
    const node = await bootWith(`stack: ${stack}\n${withSlowWeb}`, { daemons: {} });
    node.at(1500, () => node.world.systemd.kill(pacemaker, { exitStatus: 1 }));
    node.systemctl(40_000, 'start', pacemaker);
    expect([(await node.run('up')).code, daemonStops(node)]).toEqual([0, []]);
  });
});

test("a pacemaker that only its own Restart= brings back is still muster's to stop", async () => {
  const node = await bootWith('stack: { onFailure: stop }');
  node.world.cluster.joins = Infinity;
  node.at(15_000, () => node.world.systemd.kill(pacemaker, { signal: 11 }));
  expect([(await node.run('up')).code, isActive(node, corosync)]).toEqual([1, false]);
});

test('a run ends although the daemons keep starting anew', async () => {
  const node = await bootWith('');
  node.world.cluster.joins = Infinity;
  for (let minute = 1; minute < 120; minute += 1)
    node.at(minute * 61_000, () => node.world.systemd.tryRestart(corosync));
  expect((await node.run('up')).code).toBe(1);
  expect(node.world.host.clock.now()).toBeLessThan(30 * 60_000);
});

describe('pacemaker stays down after its exit status 100', () => {
  test('if somebody has stopped and started the cluster before', async () => {
    const node = await bootWith(withSlowWeb);
    stopAndStartCluster(node, 20_000);
    node.at(60_000, () => node.world.systemd.kill(pacemaker, { exitStatus: 100 }));
    expect([(await node.run('up')).code, isActive(node, pacemaker)]).toEqual([1, false]);
  });

  test('if corosync fails too, and the stack has another attempt', async () => {
    const node = await bootWith('stack: { requireQuorum: true, attempts: 2 }');
    node.world.cluster.quorate = false;
    node.at(30_000, () => node.world.systemd.kill(pacemaker, { exitStatus: 100 }));
    expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([1, 1]);
  });
});

test('muster does not start a corosync again that has crashed after a restart', async () => {
  const node = await bootWith(withSlowWeb, { daemons: {} });
  node.at(20_000, () => node.world.systemd.tryRestart(corosync));
  node.at(60_000, () => node.world.systemd.kill(corosync, { signal: 11 }));
  expect([(await node.run('up')).code, isActive(node, corosync)]).toEqual([1, false]);
});

test.each([
  { restartAt: 590_000, isAppStopped: false },
  { restartAt: 300_000, isAppStopped: true },
])('a slow restart at $restartAt ms does not end the wait of a service', async ({ restartAt, isAppStopped }) => {
  const node = await bootWith(webWaitsForData('app'), { daemons: { pacemaker: { stopTakes: 60_000 } } });
  if (isAppStopped) node.systemctl(50_000, 'stop', app.name);
  node.at(restartAt, () => node.world.systemd.tryRestart(pacemaker));
  dataComes(node, 900_000);
  await runUntilEnd(node);
  expect(node.startsOf('web.service')[0]).toBeGreaterThanOrEqual(900_000);
});

test('a start that cancels a queued stop of pacemaker lets the later services start', async () => {
  const services =
    'services: [corosync, pacemaker, { unit: app, ready: { path: /srv/web } }, { unit: web, requires: [data] }]';
  const enabled = [app, { ...app, name: 'web.service' }, { ...needs, stopTakes: 60_000 }];
  const node = await bootWith(`prerequisites: { data: { path: /srv/data } }\n${services}`, { enabled });
  node.systemctl(20_000, 'stop', pacemaker);
  dataComes(node, 30_000);
  node.systemctl(40_000, 'start', pacemaker);
  expect([await runUntilEnd(node), isActive(node, 'web.service')]).toEqual([0, true]);
});
