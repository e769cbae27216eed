import { expect, test } from 'vitest';
import {
  detectLoopbackCluster,
  detectQdeviceDisconnects,
  detectUnconnectedRemoteNode,
} from '../../../src/advice/cluster/isolated-node.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import type { ClusterObstacle } from '../../../src/lib/messages/findings/findings.ts';
import type { VotesAfterLeaving } from '../../../src/start/stop/quorum-after-leaving.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { createWorld, type World } from '../../start/support/world.ts';
import { viewOf } from '../resources/support/cluster.ts';

function worldWith(conf: string): World {
  const world = createWorld({ needs: {}, daemons: {}, units: [], cluster: {}, cmdline: '' });
  world.host.files.put(defaultCorosyncConfPath, { text: conf });
  return world;
}

const alone: VotesAfterLeaving = {
  ...{ own: 1, address: '127.0.0.1', staying: [], totalVotes: 1, remainingVotes: 0, expectedVotes: 1, quorum: 1 },
  ...{ isQuorateNow: true, hasTieBreaker: false },
};
const ownFile = corosyncConf(1);
const sample = ownFile.replace('name: lab', 'name: debian').replace('name: n1', 'name: node1');
const withRemoteNode = {
  ...viewOf({ shown: '' }),
  nodes: viewOf({ shown: '', otherNodes: '<node name="r1" type="remote"/>' }).nodes.filter(({ name }) => name !== 'n2'),
};

test.each([
  ['the sample file', sample, undefined, 'ring-loopback'],
  ['a file of its own, in a cluster that knows other nodes', ownFile, viewOf({ shown: '' }), 'ring-loopback'],
  ['a file of its own, in a cluster of one node', ownFile, undefined, undefined],
  ['a cluster that is merely named debian', ownFile.replace('name: lab', 'name: debian'), undefined, undefined],
  ['a node that is merely named node1', ownFile.replace('name: n1', 'name: node1'), undefined, undefined],
  ['the sample file after its logging section', `logging {\n}\n${sample}`, undefined, 'ring-loopback'],
  ['a cluster of one node and a remote node', ownFile, withRemoteNode, undefined],
])('a node on 127.0.0.1 with %s', async (_, conf, view, code) => {
  expect((await detectLoopbackCluster(alone, view, worldWith(conf).ports))?.code).toBe(code);
});

const dropped = 'Unhandled error when reading from server. Disconnecting from server';

test.each([
  ['hangs up again and again', 'Connecting', [dropped, dropped], 'qdevice-dropped'],
  ['has another certificate', 'Connecting', ['Server certificate verification failure.', dropped], 'qdevice-dropped'],
  ['was switched off', 'Connect failed', [dropped, 'Connect timeout'], undefined],
  ['has been repaired', 'Connected', [dropped, dropped], undefined],
])('a quorum server that %s', async (_, state, log, code) => {
  const world = worldWith(corosyncConf(2).replace('two_node: 1', 'device {\nmodel: net\n}'));
  world.journal = log.join('\n');
  world.host.commands.answer(['corosync-qdevice-tool', '-s'], { stdout: `QNetd host: q:5403\nState: ${state}\n` });
  const found = await world.host.clock.run(detectQdeviceDisconnects(world.ports, new AbortController().signal));
  expect(found?.code).toBe(code);
});

async function droppedBy(conf: string): Promise<ClusterObstacle | undefined> {
  const world = worldWith(conf);
  world.journal = `${dropped}\n${dropped}`;
  world.host.commands.answer(['corosync-qdevice-tool', '-s'], {
    stdout: 'QNetd host: arbiter:5403\nState: Connecting\n',
  });
  return world.host.clock.run(detectQdeviceDisconnects(world.ports, new AbortController().signal));
}

test('a quorum server that hangs up is named without its port, and keeps no resource from starting', async () => {
  expect(await droppedBy(corosyncConf(2).replace('two_node: 1', 'device {\nmodel: net\n}'))).toMatchObject({
    blocks: false,
    remedy: expect.stringMatching(/^see the reason on arbiter: journalctl -u corosync-qnetd/),
  });
});

test('a quorum server is not checked once corosync.conf has no device', async () => {
  expect(await droppedBy(corosyncConf(2))).toBeUndefined();
});

test('the sample file keeps no resource from starting', async () => {
  expect(await detectLoopbackCluster(alone, undefined, worldWith(sample).ports)).toMatchObject({ blocks: false });
});

const listening = '0: 00000000:0C31 00000000:0000 0A';
const connected = '1: 0B004D0A:0C31 0C004D0A:9C40 01';

async function onRemoteNode(
  sockets: string | undefined,
  age: number,
  hostname?: string,
): Promise<ClusterObstacle | undefined> {
  const { host, ports } = worldWith('');
  await host.files.remove('/proc');
  if (sockets !== undefined) host.files.put('/proc/net/tcp', { text: sockets });
  await host.files.remove('/proc/sys');
  if (hostname !== undefined) host.files.put('/proc/sys/kernel/hostname', { text: hostname });

  const activeEnterAt = 100_000;
  const details = await host.clock.run(ports.systemd.details('pacemaker_remote.service'));
  const systemd = { ...ports.systemd, details: () => Promise.resolve({ ...details, activeEnterAt }) };
  return detectUnconnectedRemoteNode({ ...ports, systemd, clock: { ...ports.clock, now: () => activeEnterAt + age } });
}

test.each([
  ['the cluster is connected', `${listening}\n${connected}`, 60_000],
  ['it has just started', listening, 29_000],
  ['its sockets cannot be read', undefined, 60_000],
])('a remote node gets no warning if %s', async (_, sockets, age) => {
  expect(await onRemoteNode(sockets, age)).toBeUndefined();
});

test.each([
  ['web-1.example.com\n', 'web-1'],
  [undefined, 'NODE'],
])('a remote node with the host name %j and no connection for 30 s advises to clean up %s', async (hostname, name) => {
  expect(await onRemoteNode(listening, 30_000, hostname)).toMatchObject({
    code: 'remote-unconnected',
    severity: 'warning',
    blocks: false,
    command: `pcs resource cleanup ${name}`,
  });
});
