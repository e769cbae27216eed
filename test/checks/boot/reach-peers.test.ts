import { expect, it } from 'vitest';
import { usualConf } from '../../../src/cluster/corosync-conf.ts';
import { cmap, conf, network, networkFile, ring } from './support/ring.ts';
import { answerOf, merged, type Setup } from '../../outlook/support/running-node.ts';

/** n2 has left. `present` are the ids of the members, and `needed` is the quorum. */
function withoutPeer(option: string, present: readonly number[], needed: number): Setup {
  const votes = `Quorate: ${present.length >= needed ? 'Yes' : 'No'}\nExpected votes: ${present.length + 1}\nTotal votes: ${present.length}\nQuorum: ${needed}\n`;
  const rows = present.map(id => ` ${id} 1 n${id}${id === 1 ? ' (local)' : ''}\n`).join('');
  return {
    files: { [usualConf]: conf.replace('quorum {', `quorum {\n${option}`) },
    commands: {
      'corosync-cmapctl': { stdout: cmap.replace(/joined\n$/, 'left\n') },
      'corosync-quorumtool': { stdout: votes + rows },
    },
  };
}
const narrow = network.replace('/24', '/32');

it.each<[string, string, Setup]>([
  ['the lone node of two', 'would-lack-quorum', withoutPeer('two_node: 1', [1], 1)],
  ['that node without wait_for_all', 'starts', withoutPeer('two_node: 1\nwait_for_all: 0', [1], 1)],
  ['that node without two_node', 'would-lack-quorum', withoutPeer('', [1], 2)],
  ['two of three', 'starts', withoutPeer('', [1, 3], 2)],
  ['two of three with wait_for_all', 'would-lack-quorum', withoutPeer('wait_for_all: 1', [1, 3], 2)],
  ['four of five with wait_for_all', 'starts', withoutPeer('wait_for_all: 1', [1, 3, 4, 5], 3)],
  ['a prefix without the peer', 'network-not-saved', { files: { [networkFile]: narrow } }],
  ['that prefix and a gateway', 'starts', { files: { [networkFile]: `${narrow}Gateway=10.77.0.1\n` } }],
])('%s: %s', async (_, answer, setup) => {
  expect(await answerOf(merged(ring, setup))).toBe(answer);
});
