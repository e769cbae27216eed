import { expect, test } from 'vitest';
import { pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import { dataComes, reportOf } from '../gate/support/boot.ts';
import {
  app,
  bootWith,
  isActive,
  runUntilEnd,
  stopAndStartCluster,
  webWaitsForData,
  withSlowWeb,
} from '../support/verifying.ts';

const twoAttempts = 'stack: { attempts: 2 }\nservices: [corosync, pacemaker, pcsd, app]';

test.each([pcsd, app.name])('a stopped %s stays down at the next attempt of the stack', async unit => {
  const node = await bootWith(twoAttempts);
  node.world.cluster.joins = Infinity;
  node.systemctl(30_000, 'stop', unit);
  await node.run('up');
  expect([node.startsOf(pacemaker).length, node.startsOf(unit).length]).toEqual([2, 1]);
});

test.each([12_000, 60_000])('a service that is stopped at %i ms stays down after a new start at 26 s', async time => {
  const node = await bootWith(withSlowWeb);
  node.systemctl(time, 'stop', app.name);
  stopAndStartCluster(node, 20_000);
  const { out, err } = await node.run('up');
  expect([isActive(node, pacemaker), isActive(node, app.name)]).toEqual([true, false]);
  expect(out + err).toContain('app.service stays down, because somebody has stopped it');
});

test('a service that has stopped with the cluster starts again, also after an earlier stop and start of its own', async () => {
  const node = await bootWith(twoAttempts, { enabled: [{ ...app, requires: [pacemaker] }] });
  node.world.cluster.joins = Infinity;
  node.systemctl(30_000, 'stop', app.name);
  node.systemctl(40_000, 'start', app.name);
  await node.run('up');
  expect([node.startsOf(pacemaker).length, isActive(node, app.name)]).toEqual([2, true]);
});

test('the stop of a service counts during a slow restart of pacemaker', async () => {
  const node = await bootWith(withSlowWeb, { daemons: { pacemaker: { stopTakes: 20_000 } } });
  node.at(20_000, () => node.world.systemd.tryRestart(pacemaker));
  node.systemctl(30_000, 'stop', app.name);
  await node.run('up');
  expect([node.startsOf(pacemaker).length, isActive(node, app.name)]).toEqual([2, false]);
});

test.each([true, false])('an optional service before corosync returns unless it was stopped: %s', async isStopped => {
  const services = 'services: [{ unit: app, required: false }, corosync, pacemaker]';
  const node = await bootWith(`stack: { attempts: 2 }\n${services}`, { enabled: [{ name: app.name }] });
  node.world.cluster.joins = Infinity;
  if (isStopped) node.systemctl(30_000, 'stop', app.name);
  await node.run('up');
  expect([node.startsOf(pacemaker).length, isActive(node, app.name)]).toEqual([2, !isStopped]);
});

test('nobody is blamed for a service that has stopped at the crash of a unit that it is bound to', async () => {
  const db = { name: 'db.service' };
  const enabled = [db, { ...app, bindsTo: [db.name], after: [pacemaker, db.name] }, { ...app, name: 'web.service' }];
  const node = await bootWith(webWaitsForData('app'), { enabled });
  node.at(10_000, () => node.world.systemd.kill(db.name, { signal: 9 }));
  dataComes(node, 700_000);
  await runUntilEnd(node);
  expect(await reportOf(node)).toContain(
    'app.service stays down, because it is bound to db.service, which has gone down',
  );
});
