/** `muster up --recover` must leave the node no worse off than a restart of the broken service by systemd. */
import { expect, test } from 'vitest';
import { resource } from '../../../start/support/crm-elements.ts';
import { node, type CliNode, type NodeOptions } from '../../support/node.ts';

const up = { initially: 'active' } as const;
const running: NodeOptions = { daemons: { corosync: up, pacemaker: up, pcsd: up } };
const withHungPacemaker: NodeOptions = { ...running, cluster: { joins: Infinity } };
const quorumtool = ['corosync-quorumtool', '-s', '-i'];

const recover = (testNode: CliNode) => testNode.run('up', '--recover', '--yes');

test('a finished oneshot does not run again under a working cluster', async () => {
  const testNode = node({
    units: [{ name: 'prepare.service', type: 'oneshot' }],
    file: 'version: 1\nservices: [prepare, corosync, pacemaker, pcsd]\n',
  });
  await testNode.run('up');
  const before = testNode.requests();
  expect([(await recover(testNode)).code, testNode.requests()]).toEqual([0, before]);
});

test('a oneshot before a restarted pacemaker runs again', async () => {
  const testNode = node({
    ...withHungPacemaker,
    units: [{ name: 'prepare.service', type: 'oneshot' }],
    file: 'version: 1\nservices: [corosync, prepare, pacemaker, pcsd]\n',
  });
  testNode.world.systemd.administrator.start('prepare.service');
  testNode.world.host.clock.schedule(31_000, () => (testNode.world.cluster.joins = 2000));
  await recover(testNode);
  expect(testNode.requests()).toEqual(['stop pacemaker', 'start prepare', 'start pacemaker']);
});

test.each([
  ['pacemaker has recovered', { joins: 2000 }, 0],
  ['a resource has become unmanaged', { resources: resource('db', { managed: false }) }, 1],
])('nothing stops if %s while the question was open', async (_, change, exitCode) => {
  const confirm = () => Promise.resolve(Boolean(Object.assign(testNode.world.cluster, change)));
  const testNode: CliNode = node({ ...withHungPacemaker, console: { confirm } });
  expect([(await testNode.run('up', '--recover')).code, testNode.requests()]).toEqual([exitCode, []]);
});

test('a corosync that fails its check keeps running if the other node needs its vote', async () => {
  const testNode = node({
    ...running,
    cluster: { members: 2, quorum: 2 },
    file: 'version: 1\nservices: [{ unit: corosync, ready: { path: /run/links-ok } }, pacemaker, pcsd]\n',
  });
  const { code, err } = await recover(testNode);
  expect([code, testNode.requests()]).toEqual([1, []]);
  expect(err).toContain('loses quorum');
});

test.each([
  ['without a timeout prevents', '', []],
  ['with a timeout allows', ', timeout: 5s', ['stop pacemaker', 'stop corosync']],
])('an unmet optional prerequisite %s a stop of corosync', async (_, timeout, stops) => {
  const file = `version: 1\nprerequisites: { nas: { path: /srv/nas, required: false${timeout} } }\n`;
  const testNode = node({ ...running, file });
  testNode.world.host.commands.answer(quorumtool, { exitCode: 2, stdout: 'Nodes: 1\nFlags: \n  2  1 n2\n' });
  await recover(testNode);
  expect(testNode.requests().slice(0, 2)).toEqual(stops);
});

test('after Ctrl-C during the stop, muster says how to start all that has stopped', async () => {
  const testNode = node({
    ...withHungPacemaker,
    daemons: { ...running.daemons, pacemaker: { ...up, stopTakes: 60_000 } },
    units: [{ name: 'agent.service', ...up, requires: ['pacemaker.service'], unitFileState: 'enabled' }],
  });
  testNode.world.host.clock.schedule(50_000, () => testNode.world.signal('SIGINT'));
  const { code, err } = await recover(testNode);
  expect([code, err]).toEqual([
    130,
    expect.stringContaining('to start the services again: muster up; systemctl start agent.service'),
  ]);
});
