import { expect, test, vi } from 'vitest';
import { corosync, pacemaker, resourceAgentsDepsTarget } from '../../../src/cluster/unit-names.ts';
import { LateStartPreparer } from '../../../src/start/gate/parking/late-start-preparer.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, follows, lateBy, needs, startsOfAll, stops, waitsForData } from '../gate/support/boot.ts';

test('with nothing to wait for, muster reads the jobs behind the gate once', async () => {
  const node = await lateBy(0);
  const jobsAfter = vi.spyOn(node.world.systemd, 'jobsAfter');
  await node.run('up');
  const asked = jobsAfter.mock.calls.flat();
  expect(asked).toEqual([...new Set(asked)]);
});

test('a request that parking has cancelled still starts the cluster', async () => {
  const node = await lateBy(60_000, { file: waitsForData('bootWait: 3s\n'), enabled: [needs] });
  const { systemd } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  systemd.stopAlone = unit => {
    if (unit === pacemaker) systemd.administrator.start(pacemaker);
    return stopAlone(unit);
  };
  await node.run('up');
  expect(startsOfAll(node, [pacemaker, needs.name])).toEqual([[3300], [3300]]);
});

test('a prerequisite behind the gate starts although pacemaker pulls it in', async () => {
  const app = { name: 'app.service' };
  const store = { name: 'store.service', after: [app.name], before: [pacemaker] };
  const file = 'version: 1\nprerequisites: [store.service]\nservices: [app, corosync, pacemaker]';
  const daemons = { pacemaker: { wants: [store.name] } };
  const node = await boot({ file, enabled: [app, store], gated: [app.name], daemons });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(5000);
});

test('parking leaves a service before the daemons the jobs that it requires', async () => {
  const db = { name: 'db.service', after: [corosync] };
  const app = { name: 'app.service', requires: [db.name], after: [db.name] };
  const file = 'version: 1\nservices: [app, corosync, pacemaker]';
  const node = await boot({ file, enabled: [app], units: [db], gated: [app.name] });
  expect((await node.run('up')).code).toBe(0);
  const units = [db.name, app.name, corosync];
  expect(node.started().filter(unit => units.includes(unit))).toEqual(units);
});

test('parking takes a job that such a service only wants, without waiting for it', async () => {
  const app = { name: 'app.service', wants: [follows.name], after: [corosync] };
  const node = await boot({
    file: 'version: 1\nservices: [app, corosync, pacemaker]',
    enabled: [follows],
    units: [app],
    gated: [app.name],
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.requests()).toContain('stop follows');
});

const depsTarget = (...units: string[]): VirtualUnit => ({
  name: resourceAgentsDepsTarget,
  wants: units,
  after: units,
});

test('a later service that pacemaker needs parks no unit after pacemaker', async () => {
  const db = { name: 'db.service' };
  const file = 'version: 1\nservices: [corosync, pacemaker, db]';
  const node = await boot({ file, enabled: [db, follows], units: [depsTarget(db.name)], gated: [db.name] });
  expect((await node.run('up')).code).toBe(0);
  expect(stops(node)).toEqual(['stop muster-gate']);
});

test('corosync waits for an optional unit ahead of a parked resource-agents-deps.target', async () => {
  const replica = { name: 'replica.service' };
  const slow: VirtualUnit = {
    name: 'slow.service',
    type: 'notify',
    timeoutStart: Infinity,
    starts: [{ takes: 200_000 }],
  };
  const prerequisites = '{ data: { path: /srv/data }, slow: { unit: slow.service, required: false, timeout: 10s } }';
  const file = `version: 1\nprerequisites: ${prerequisites}\nservices: [replica, corosync, pacemaker]`;
  const units = [depsTarget(replica.name, slow.name), slow];
  const node = await lateBy(100_000, { file, enabled: [replica], units, gated: [replica.name] });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(corosync)[0]).toBeGreaterThan(200_000);
});

test('a request that comes while muster prepares to park for the order keeps its jobs', async () => {
  const locks = { name: 'locks.service' };
  const file = waitsForData('services: [corosync, locks, pacemaker]');
  const node = await lateBy(60_000, { file, enabled: [locks], gated: [locks.name] });
  using preparing = vi.spyOn(LateStartPreparer.prototype, 'prepareParking');
  node.at(59_000, () => {
    preparing.mockImplementationOnce(() => {
      node.world.systemd.administrator.start(pacemaker);
      return node.ports.clock.sleep(100, new AbortController().signal);
    });
  });
  expect((await node.run('up')).code).toBe(0);
  expect(stops(node)).not.toContain('stop pacemaker');
});

test('a run that finds corosync running leaves the job of pacemaker behind a gate that has shut again', async () => {
  const locks = { name: 'locks.service' };
  const file = 'version: 1\nservices: [corosync, locks, pacemaker]';
  const daemons = { corosync: { initially: 'active' } } as const;
  const node = await boot({ file, daemons, enabled: [locks, follows], gated: [locks.name] });
  expect((await node.run('up')).code).toBe(0);
  expect(stops(node)).toEqual(['stop muster-gate']);
  expect(node.started().filter(unit => [pacemaker, follows.name].includes(unit))).toEqual([pacemaker, follows.name]);
});

test('a gate that shuts again leaves the job of a later service that the run follows', async () => {
  const [slow, agent] = ['slow.service', 'agent.service'];
  const node = await lateBy(0, {
    file: waitsForData('services: [corosync, pacemaker, slow, agent]'),
    gated: [slow, agent],
    enabled: [
      { name: slow, after: [pacemaker], starts: [{ takes: 20_000 }] },
      { name: agent, after: [pacemaker, slow] },
    ],
  });
  node.at(10_000, () => node.isolate());
  expect([(await node.run('up')).code, node.startsOf(agent).length]).toEqual([0, 1]);
});

test.each([1, 2, 3, 4, 5])('a stop at query %d after that of a requirement of pacemaker counts', async query => {
  const app = { name: 'app.service', requires: [corosync], after: [corosync] };
  const store = 'store.service';
  const daemons = { pacemaker: { requires: [store], after: [store, corosync] } };
  const node = await lateBy(20_000, { enabled: [app], units: [{ name: store }], daemons });
  const { systemd } = node.world;
  const jobsAfter = systemd.jobsAfter.bind(systemd);
  let count = 0;
  node.at(10_000, () => {
    systemd.administrator.stop(store);
    systemd.jobsAfter = async id => {
      const jobs = await jobsAfter(id);
      count += 1;
      if (count === query) systemd.administrator.stop(app.name);
      return jobs;
    };
  });
  node.systemctl(12_000, 'start', store);
  const { code } = await node.run('up');
  await node.pass(10_000);
  expect([code, node.startsOf(app.name)]).toEqual([0, []]);
});
