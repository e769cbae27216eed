import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { succeeded } from '../../harnesses/simulation/commands.ts';
import { reportOf } from '../gate/support/boot.ts';
import { app, bootWith } from '../support/verifying.ts';

const settleMs = 300_000;
const settles = 'stack: { settle: 5min }';

test.each([15_000, 290_000])('settle begins anew after a crash at %i ms that Restart= repairs', async time => {
  const node = await bootWith(settles);
  node.at(time, () => node.world.systemd.kill(pacemaker, { signal: 11 }));
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.host.clock.now()).toBeGreaterThan(time + settleMs);
});

test('the third crash fails the run', async () => {
  const node = await bootWith(settles);
  for (const time of [15_000, 45_000, 75_000]) node.at(time, () => node.world.systemd.kill(pacemaker, { signal: 11 }));
  expect((await node.run('up')).code).toBe(1);
  expect(await reportOf(node)).toContain('pacemaker.service does not work, because it failed again and again');
});

test('the stop of an optional service does not cut settle short', async () => {
  const node = await bootWith(`${settles}\nservices: [corosync, pacemaker, { unit: app, required: false }]`);
  node.systemctl(15_000, 'stop', app.name);
  await node.run('up');
  expect(JSON.parse(await reportOf(node))).toMatchObject({ outcome: 'degraded' });
  expect(node.world.host.clock.now()).toBeGreaterThan(settleMs);
});

test('standby: clear keeps a standby that somebody sets before a restart of pacemaker', async () => {
  const node = await bootWith('stack: { standby: clear, settle: 2min }');
  const deletions: string[] = [];
  node.world.takesAttributes = argv => {
    if (argv.includes('--delete')) deletions.push(argv.join(' '));
    return Promise.resolve(succeeded);
  };
  node.at(30_000, () => void (node.world.cluster.standby = true));
  node.at(60_000, () => node.world.systemd.tryRestart(pacemaker));
  await node.run('up');
  expect(deletions.filter(command => command.includes('standby'))).toEqual([]);
});

test('a stopped service stays down although its stop ends as a failure', async () => {
  const enabled = [{ ...app, stopFails: 'exit-code' }];
  const node = await bootWith(`${settles}\nservices: [corosync, pacemaker, app]`, { enabled });
  node.systemctl(30_000, 'stop', app.name);
  expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([1, 1]);
});

test('one crash that takes three services down is one loss for each', async () => {
  const locks = { name: 'locks.service', type: 'simple', after: [corosync], restartAfter: 700 } as const;
  const daemons = { corosync: { restartAfter: 100 }, pacemaker: { restartAfter: 1000 } };
  const options = { daemons, enabled: [locks], gated: [locks.name] };
  const node = await bootWith(`${settles}\nservices: [corosync, locks, pacemaker]`, options);
  node.at(20_000, () => node.world.systemd.kill(corosync, { signal: 9 }));
  for (const unit of [locks.name, pacemaker]) node.at(20_050, () => node.world.systemd.kill(unit, { exitStatus: 1 }));
  expect((await node.run('up')).code).toBe(0);
});

test('one crm_mon that hangs at the end of settle does not fail the run', async () => {
  const node = await bootWith(settles);
  node.at(settleMs + 1000, () => void (node.world.cluster.hangs = true));
  node.at(settleMs + 4000, () => void (node.world.cluster.hangs = false));
  expect((await node.run('up')).code).toBe(0);
});

test('nor does an election of 14 s', async () => {
  const node = await bootWith(settles);
  node.at(settleMs + 1000, () => void (node.world.cluster.joins = Infinity));
  node.at(settleMs + 15_000, () => void (node.world.cluster.joins = 0));
  expect((await node.run('up')).code).toBe(0);
});

const withCheck = 'stack: { settle: 30s }\nservices: [corosync, pacemaker, { unit: app, ready: { path: /srv/app } }]';

test.each([
  { worksUntil: 103_000, code: 1 },
  { worksUntil: 1_000_000, code: 0 },
])('settle counts from zero after a long failure of a check: $worksUntil ms', async ({ worksUntil, code }) => {
  const node = await bootWith(withCheck);
  const { files, clock } = node.world.host;
  files.put('/srv/app');
  node.at(5000, () => files.remove('/srv/app'));
  node.at(100_000, () => files.put('/srv/app'));
  node.at(worksUntil, () => files.remove('/srv/app'));
  expect((await node.run('up')).code).toBe(code);
  expect(clock.now()).toBeGreaterThan(130_000);
});
