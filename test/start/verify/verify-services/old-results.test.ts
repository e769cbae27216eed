/** Something changes after a daemon has passed its check, while muster still waits for another service. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { dataComes, needs, reportOf, type Boot } from '../../gate/support/boot.ts';
import { app, bootWith, isActive, webWaitsForData, withSlowWeb } from '../../support/verifying.ts';

test('a node that has lost its quorum is not ready with requireQuorum', async () => {
  const node = await bootWith('stack: { requireQuorum: true }');
  node.world.cluster.joins = 25_000;
  node.at(10_000, () => void (node.world.cluster.quorate = false));
  expect((await node.run('up')).code).toBe(1);
});

test('the node is ready once that quorum is back', async () => {
  const node = await bootWith('stack: { requireQuorum: true }');
  node.world.cluster.joins = 25_000;
  node.at(10_000, () => void (node.world.cluster.quorate = false));
  node.at(90_000, () => void (node.world.cluster.quorate = true));
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.host.clock.now()).toBeGreaterThanOrEqual(90_000);
});

test('a node that has become unclean is not ready', async () => {
  const node = await bootWith(withSlowWeb);
  node.at(20_000, () => void (node.world.cluster.unclean = true));
  expect((await node.run('up')).code).toBe(1);
});

test('the report has the standby of the end', async () => {
  const node = await bootWith(withSlowWeb);
  node.world.cluster.standby = true;
  node.at(20_000, () => void (node.world.cluster.standby = false));
  await node.run('up');
  expect(JSON.parse(await reportOf(node))).toMatchObject({ outcome: 'ready', cluster: { standby: false } });
});

test('a node is held, and not ready, while the stop of pacemaker waits for another unit', async () => {
  const node = await bootWith('', { enabled: [{ ...needs, stopTakes: 60_000 }] });
  node.world.cluster.joins = 25_000;
  node.systemctl(10_000, 'stop', pacemaker);
  expect((await node.run('up')).code).toBe(3);
});

test('a service whose own check has failed for minutes is not ready', async () => {
  const node = await bootWith(webWaitsForData('{ unit: app, ready: { path: /srv/app } }'));
  node.world.host.files.put('/srv/app');
  node.at(50_000, () => node.world.host.files.remove('/srv/app'));
  dataComes(node, 400_000);
  expect((await node.run('up')).code).toBe(1);
});

test('a pacemaker that has come online after its readyTimeout is no failure', async () => {
  const node = await bootWith(webWaitsForData(''));
  node.world.cluster.joins = 240_000;
  dataComes(node, 400_000);
  expect((await node.run('up')).code).toBe(0);
});

test('nor is an election at the end of a long wait', async () => {
  const node = await bootWith(`stack: { onFailure: stop }\n${webWaitsForData('')}`);
  node.at(395_000, () => void (node.world.cluster.joins = Infinity));
  node.at(420_000, () => void (node.world.cluster.joins = 0));
  dataComes(node, 400_000);
  expect((await node.run('up')).code).toBe(0);
});

test('nor is a failed service that somebody has started since', async () => {
  const fails = { takes: 10, ends: { exitStatus: 1 } } as const;
  const web = { ...app, name: 'web.service' };
  const enabled = [{ ...app, type: 'notify', starts: [fails, fails, fails, {}] } as const, web];
  const node = await bootWith(webWaitsForData('app'), { enabled });
  node.systemctl(100_000, 'start', app.name);
  dataComes(node, 400_000);
  expect((await node.run('up')).code).toBe(0);
});

test('a later failure of the check of a service before corosync stops no cluster', async () => {
  const first = '{ unit: app, ready: { path: /srv/app } }';
  const enabled = [{ name: app.name }, { ...app, name: 'web.service' }];
  const node = await bootWith(`stack: { onFailure: stop }\n${webWaitsForData('', first)}`, { enabled });
  node.world.host.files.put('/srv/app');
  node.at(50_000, () => node.world.host.files.remove('/srv/app'));
  dataComes(node, 400_000);
  await node.run('up');
  expect(isActive(node, pacemaker)).toBe(true);
});

test.each(['', 'stack: { onFailure: stop }'])(
  'a pacemaker that systemd restarts after its readyTimeout has time to join again, with %j',
  async stack => {
    const node = await bootWith(`${webWaitsForData('')}\n${stack}`);
    node.world.cluster.joins = 20_000;
    node.at(290_000, () => node.world.systemd.kill(pacemaker, { signal: 9 }));
    dataComes(node, 300_000);
    expect([(await node.run('up')).code, isActive(node, pacemaker)]).toEqual([0, true]);
  },
);

test('a service that went down in its first seconds is ready once it is back', async () => {
  const node = await bootWith(webWaitsForData('app'));
  node.systemctl(2000, 'stop', app.name);
  node.systemctl(20_000, 'start', app.name);
  dataComes(node, 100_000);
  expect((await node.run('up')).code).toBe(0);
});

test('so is a service that Restart= brings up after its attempts, while pacemaker still joins', async () => {
  const fails = { takes: 100, ends: { exitStatus: 1 } };
  const flaky = { ...app, type: 'notify', restartAfter: 10_000, starts: [fails, fails, fails, {}] } as const;
  const node = await bootWith('services: [corosync, pacemaker, app]', { enabled: [flaky] });
  node.world.cluster.joins = 20_000;
  expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([0, 1]);
});

test.each([
  { cause: 'a restart', disturb: (node: Boot) => node.world.systemd.kill(pacemaker, { signal: 9 }) },
  { cause: 'an election', disturb: (node: Boot) => void (node.world.cluster.joins = 350_000) },
])('a service that breaks while pacemaker recovers from $cause is not ready', async ({ disturb }) => {
  const node = await bootWith(webWaitsForData('{ unit: app, ready: { path: /srv/app } }'));
  node.world.host.files.put('/srv/app');
  node.world.cluster.joins = 40_000;
  node.at(298_000, () => disturb(node));
  dataComes(node, 300_000);
  node.at(308_000, () => node.world.host.files.remove('/srv/app'));
  expect((await node.run('up')).code).toBe(1);
  expect(await reportOf(node)).toContain('app.service does not work');
});
