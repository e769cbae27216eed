import { expect, test } from 'vitest';
import { usualConf } from '../../src/cluster/corosync-conf.ts';
import { droppedByDevice, onSampleFile } from '../../src/diagnose/lone-node.ts';
import type { QuorumAfter } from '../../src/services/quorum-after.ts';
import { createWorld, type World } from '../engine/support/world.ts';
import { corosyncConf } from '../harnesses/lab/cluster-files.ts';
import { viewOf } from './resources/support/cluster.ts';

function worldWith(conf: string): World {
  const world = createWorld({ needs: {}, daemons: {}, units: [], cluster: {}, cmdline: '' });
  world.host.files.put(usualConf, { text: conf });
  return world;
}

const alone: QuorumAfter = {
  ...{ own: 1, address: '127.0.0.1', staying: [], totalVotes: 1, remainingVotes: 0, expectedVotes: 1, quorum: 1 },
  ...{ isQuorateNow: true, hasTieBreaker: false },
};
const ownFile = corosyncConf(1);
const sample = ownFile.replace('name: lab', 'name: debian').replace('name: n1', 'name: node1');

test.each([
  ['the sample file', sample, undefined, 'ring-loopback'],
  ['a file of its own, in a cluster that knows other nodes', ownFile, viewOf({ shown: '' }), 'ring-loopback'],
  ['a file of its own, in a cluster of one node', ownFile, undefined, undefined],
])('a node on 127.0.0.1 with %s', async (_, conf, view, code) => {
  expect((await onSampleFile(alone, view, worldWith(conf).ports))?.code).toBe(code);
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
  const found = await world.host.clock.run(droppedByDevice(world.ports, new AbortController().signal));
  expect(found?.code).toBe(code);
});
