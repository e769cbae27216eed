import { expect, it } from 'vitest';
import { checkQuorumAfterReboot, checkRoutesToPeers } from '../../../../src/advice/next-boot/corosync/reach-peers.ts';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cmap, conf, network, networkFile, ring } from '../support/ring.ts';
import { forecastCode, mergeSetups, summarizeCheck, type Setup } from '../support/running-node.ts';

/** n2 has left. `present` are the ids of the members, and `needed` is the quorum. */
function withoutPeer(option: string, present: readonly number[], needed: number): Setup {
  const votes = `Quorate: ${present.length >= needed ? 'Yes' : 'No'}\nExpected votes: ${present.length + 1}\nTotal votes: ${present.length}\nQuorum: ${needed}\n`;
  const rows = present.map(id => ` ${id} 1 n${id}${id === 1 ? ' (local)' : ''}\n`).join('');
  return {
    files: { [defaultCorosyncConfPath]: conf.replace('quorum {', `quorum {\n${option}`) },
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
  ['that prefix and a gateway', 'unknown', { files: { [networkFile]: `${narrow}Gateway=10.77.0.1\n` } }],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode(mergeSetups(ring, setup))).toBe(answer);
});

const lone = withoutPeer('', [1], 2);
const ignoring =
  '<cib><configuration><crm_config><cluster_property_set><nvpair name="no-quorum-policy" value="ignore"/></cluster_property_set></crm_config></configuration></cib>';
const lowered = 'Quorate: Yes\nExpected votes: 1\nTotal votes: 1\nQuorum: 1\n 1 1 n1 (local)\n';

it.each<[string, RegExp, Setup]>([
  ['a cluster that ignores quorum', /^passed/, { files: { [cibPath]: ignoring } }],
  ['a stopped corosync', /^passed/, { isDown: true }],
  [
    'votes that were lowered by hand',
    /^failed: without n2,.*start$/,
    { commands: { 'corosync-quorumtool': { stdout: lowered } } },
  ],
  ['an answer without votes', /^cannot-know/, { commands: { 'corosync-quorumtool': {} } }],
])('the votes of %s', async (_, words, setup) => {
  expect(await summarizeCheck(mergeSetups(mergeSetups(ring, lone), setup), checkQuorumAfterReboot)).toMatch(words);
});

it('does not finish while corosync hangs', async () => {
  const setup = mergeSetups(mergeSetups(ring, lone), { commands: { 'corosync-quorumtool': { takes: Infinity } } });
  await expect(summarizeCheck(setup, checkQuorumAfterReboot)).rejects.toThrow('no answer');
});

const twoRings = (address: string): Setup => ({
  links: { eth0: ['10.77.0.11', '10.78.0.11'] },
  files: { [networkFile]: `${narrow}Address=${address}/24` },
  commands: { 'corosync-cmapctl': { stdout: cmap.replaceAll(/ip\(10.77.0.(\d+)\)/g, '$& r(1) ip(10.78.0.$1)') } },
});

it.each<[string, RegExp, Setup]>([
  ['no route now', /^cannot-know: muster finds no route to 10.77.0.12/, { commands: { 'ip route get': {} } }],
  ['no known manager', /^passed/, { enabled: [] }],
  [
    'a lost address, which another check reports',
    /^passed/,
    { files: { [networkFile]: network.replace('.77.', '.66.') } },
  ],
  ['no evidence of a boot', /^cannot-know: a route/, { file: 'implicit: false', files: { [networkFile]: narrow } }],
  ['a second ring that comes back', /^passed/, twoRings('10.78.0.11')],
  ['one ring without its route and one without its address', /^failed/, twoRings('10.78.0.99')],
])('the way to the peer with %s', async (_, words, setup) => {
  expect(await summarizeCheck(mergeSetups(ring, setup), checkRoutesToPeers)).toMatch(words);
});
