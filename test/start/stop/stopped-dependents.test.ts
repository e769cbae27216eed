/** `muster up --recover` brings back the units that stop with a service. */
import { expect, test } from 'vitest';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { gateUnit } from '../../../src/system/muster-units.ts';
import { cib, primitive } from '../../advice/support/cib.ts';
import { node, type CliNode, type NodeOptions } from '../../commands/support/node.ts';

const up = { initially: 'active' } as const;
const running: NodeOptions = { daemons: { corosync: up, pacemaker: up, pcsd: up } };
const withHungPacemaker: NodeOptions = { ...running, cluster: { joins: Infinity } };

const recover = (testNode: CliNode): ReturnType<CliNode['run']> => testNode.run('up', '--recover', '--yes');

test('an enabled unit that has stopped with pacemaker starts again, but a possible resource does not', async () => {
  const needsPacemaker = { ...up, requires: ['pacemaker.service'], after: ['pacemaker.service'] };
  const testNode = node({
    ...withHungPacemaker,
    units: [
      { name: 'agent.service', ...needsPacemaker, unitFileState: 'enabled' },
      { name: 'database.service', ...needsPacemaker, unitFileState: 'disabled' },
    ],
  });
  testNode.world.host.clock.schedule(31_000, () => (testNode.world.cluster.joins = 2000));
  const { code, err } = await recover(testNode);
  expect([code, testNode.requests()]).toEqual([0, ['stop pacemaker', 'start pacemaker', 'start agent']]);
  expect(err).toContain('starting agent.service again');
});

test.each([
  { link: 'wants', said: 'starting agent.service again', active: ['agent.service'] },
  {
    link: 'requires',
    said: 'agent.service stays down: muster leaves db.service to the cluster resource db',
    active: [],
  },
])('such a unit starts no resource that it $link', async ({ link, said, active }) => {
  const links = { requires: [], wants: [], [link]: ['db.service'] };
  const agent = { name: 'agent.service', ...up, ...links, after: ['db.service'], partOf: ['pacemaker.service'] };
  const testNode = node({
    ...withHungPacemaker,
    units: [{ ...agent, unitFileState: 'enabled' }, { name: 'db.service' }],
  });
  const { host, systemd } = testNode.world;
  host.files.put(cibPath, { text: cib(primitive('db', 'systemd:db')) });
  host.clock.schedule(31_000, () => (testNode.world.cluster.joins = 2000));
  expect((await recover(testNode)).err).toContain(said);
  await host.clock.advance(5000);
  expect(systemd.activeUnits([agent.name, 'db.service'])).toEqual(active);
});

test.each([
  { units: [{ name: gateUnit }], starts: ['start store', 'start app', 'start pacemaker'] },
  { units: [], starts: ['start store', 'start pacemaker', 'start app'] },
])('a unit before pacemaker keeps its place if muster is installed: $starts', async ({ units, starts }) => {
  const links = { requires: ['store.service'], after: ['store.service'], before: ['pacemaker.service'] };
  const testNode = node({
    ...running,
    file: 'version: 1\nservices: [corosync, { unit: store, ready: { path: /run/ok } }, pacemaker]\n',
    units: [
      ...units,
      { name: 'store.service', ...up },
      { name: 'app.service', ...up, ...links, unitFileState: 'enabled' },
    ],
  });
  const { clock, files } = testNode.world.host;
  clock.schedule(30_500, () => files.put('/run/ok'));
  await recover(testNode);
  expect(testNode.requests().filter(request => !request.includes('muster'))).toEqual([
    'stop pacemaker',
    'stop store',
    ...starts,
  ]);
});

test('a failed run names the command for the units that have stopped with pacemaker', async () => {
  const agent = { ...up, name: 'agent.service', requires: ['pacemaker.service'], unitFileState: 'enabled' } as const;
  const { code, err } = await recover(node({ ...withHungPacemaker, units: [agent] }));
  expect([code, err]).toEqual([1, expect.stringContaining('once the services work: systemctl start agent.service')]);
});

test.each([
  { cloneStartsAt: 50_000, said: 'starting agent.service again' },
  { cloneStartsAt: 90_000, said: 'agent.service stays down' },
])('a unit waits a while for the clone that it requires: $said', async ({ cloneStartsAt, said }) => {
  const links = { requires: ['db.service'], after: ['db.service'], partOf: ['pacemaker.service'] };
  const testNode = node({
    ...withHungPacemaker,
    units: [{ name: 'agent.service', ...up, ...links, unitFileState: 'enabled' }, { name: 'db.service' }],
  });
  const { host, systemd } = testNode.world;
  host.files.put(cibPath, { text: cib(`<clone id="all">${primitive('db', 'systemd:db')}</clone>`) });
  host.clock.schedule(31_000, () => (testNode.world.cluster.joins = 2000));
  host.clock.schedule(cloneStartsAt, () => systemd.administrator.start('db.service'));
  expect((await recover(testNode)).err).toContain(said);
});

function withAppBeforePacemaker(): CliNode {
  const links = { requires: ['store.service'], after: ['store.service'], before: ['pacemaker.service'] };
  return node({
    ...running,
    file: 'version: 1\nservices: [corosync, { unit: store, ready: { path: /run/ok } }, pacemaker]\n',
    units: [
      { name: gateUnit },
      { name: 'store.service', ...up },
      { name: 'app.service', ...up, ...links, unitFileState: 'enabled' },
    ],
  });
}

test('a unit that is back stays down if somebody stops it during the run', async () => {
  const testNode = withAppBeforePacemaker();
  const { host, systemd } = testNode.world;
  host.clock.schedule(50_000, () => systemd.administrator.stop('app.service'));
  host.clock.schedule(60_000, () => host.files.put('/run/ok'));
  expect((await recover(testNode)).code).toBe(0);
  await host.clock.advance(5000);
  expect(systemd.activeUnits(['app.service'])).toEqual([]);
});

test('a failed run does not call a unit down that is back', async () => {
  const testNode = withAppBeforePacemaker();
  const { code, err } = await recover(testNode);
  expect([code, testNode.world.systemd.activeUnits(['app.service'])]).toEqual([1, ['app.service']]);
  expect(err).not.toContain('other units stay down');
});
