import { describe, expect, test } from 'vitest';
import { explainMissingPeers, simulateNoQuorumWarning } from '../../../src/advice/cluster/missing-peers.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import type { CrmMonStatus } from '../../../src/cluster/pacemaker/crm-mon.ts';
import type { ClusterObstacle } from '../../../src/lib/messages/findings/findings.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { stopped, viewOf } from '../resources/support/cluster.ts';

interface Situation {
  readonly conf?: string;
  /** The number of members, with one vote each, second by second. A search for a silent peer takes one second. */
  readonly members?: readonly number[];
  readonly expected?: number;
  readonly quorum?: number;
  readonly waits?: boolean;
  /** The hosts of the peers that answer on the network. */
  readonly alive?: readonly string[];
  readonly view?: CrmMonStatus;
  /** What corosync-cmapctl says about the members that corosync has seen. */
  readonly runtime?: string;
  readonly log?: string;
  readonly carrier?: boolean;
}

function quorumText(members: number, expected: number, quorum: number): string {
  const rows = Array.from({ length: members }, (_, place) => `${place + 1} 1 10.77.0.1${place + 1}`);
  const votes = `Expected votes: ${expected}\nTotal votes: ${members}\nQuorum: ${quorum}`;
  return `Nodes: ${members}\nQuorate: ${members >= quorum ? 'Yes' : 'No'}\n${votes}\n${rows[0]} (local)\n${rows.slice(1).join('\n')}`;
}

/** By default, n1 is alone and without quorum in a cluster of three, whose other nodes are silent. */
async function obstaclesIn(situation: Situation): Promise<ClusterObstacle[]> {
  const { conf = corosyncConf(3), members = [1], expected = 3, quorum = 2, alive = [], view } = situation;
  const { waits = false, runtime = '', log = '' } = situation;
  const host = createVirtualHost({
    otherCommands: ([program]) => (program === 'journalctl' ? { stdout: log } : { exitCode: 1 }),
  });
  const { commands, files, network, clock } = host;
  files.put(defaultCorosyncConfPath, { text: conf });
  for (const peer of [n2, n3]) network.set(`${peer}:2224`, alive.includes(peer) ? 'refused' : 'silent');
  network.setName('n2', [n2]);
  host.links.set('host0', { up: true, carrier: situation.carrier ?? true, addresses: ['10.77.0.11'] });

  commands.answer(['corosync-quorumtool', '-s', '-i'], () => ({
    stdout: quorumText(members[Math.min(Math.floor(clock.now() / 1000), members.length - 1)] ?? 1, expected, quorum),
  }));
  commands.answer(['corosync-cmapctl', 'runtime.'], { stdout: runtime });
  commands.answer(['corosync-cmapctl', '-g', 'runtime.votequorum.wait_for_all_status'], {
    stdout: `runtime.votequorum.wait_for_all_status (u8) = ${waits ? 1 : 0}\n`,
  });

  const systemd = createVirtualSystemd(clock, [{ name: 'corosync.service', initially: 'active' }]);
  const views = { view: undefined, askView: () => Promise.resolve(view) };
  return clock.run(explainMissingPeers(views, { ...host, systemd }, new AbortController().signal));
}

async function codesIn(situation: Situation): Promise<string[]> {
  return (await obstaclesIn(situation)).map(({ code }) => code);
}

async function remedyIn(situation: Situation): Promise<string | undefined> {
  return (await obstaclesIn(situation))[0]?.remedy;
}

function withN2(state: string, shown = ''): CrmMonStatus {
  return viewOf({ shown, states: ['expected_up="true"', `online="false" ${state}`] });
}

const n2 = '10.77.0.12';
const n3 = '10.77.0.13';
const pair = { conf: corosyncConf(2), expected: 2, quorum: 1 };
const withDevice = (nodes: number): string =>
  corosyncConf(nodes).replace('quorum {', 'quorum {\ndevice {\nmodel: net\n}');
const device = (agent: string): string => stopped(agent, '', `stonith:${agent}`);

describe('a node that has quorum while a peer answers outside the membership', () => {
  const left = 'runtime.members.12.status (str) = left\n';

  test.each<[string, Situation, string[]]>([
    ['corosync has never seen that peer', {}, ['peer-unseen']],
    ['that peer has left', { runtime: left }, []],
    ['that peer has shut down cleanly', { runtime: left, view: withN2('expected_up="false"') }, []],
    [
      'that peer has left, but is expected to run',
      { runtime: left, view: withN2('expected_up="true"') },
      ['peer-unseen'],
    ],
    [
      'it has half of the nodes on its side',
      { conf: corosyncConf(3), members: [2], expected: 4, quorum: 2, alive: [n3] },
      [],
    ],
  ])('judges the danger of a split brain if %s', async (_, more, codes) => {
    expect(await codesIn({ ...pair, alive: [n2], ...more })).toEqual(codes);
  });

  test('says that both sides may run the same resources', async () => {
    expect(await obstaclesIn({ ...pair, alive: [n2] })).toMatchObject([
      {
        blocks: false,
        effect: 'corosync does not see n2',
        message: expect.stringMatching(/both sides may run the same resources or fence each other$/),
      },
    ]);
  });
});

test('a survivor of two nodes has no obstacle while its peer is silent', async () => {
  expect(await obstaclesIn(pair)).toEqual([]);
});

test.each([
  [false, 'This node has no quorum (1 of the 2 votes needed), so it starts no resources'],
  [true, 'This node has no quorum until it has seen all nodes once (wait_for_all), so it starts no resources'],
])('says why quorum is missing if wait_for_all is %s', async (waits, words) => {
  expect(await obstaclesIn({ waits })).toMatchObject([{ blocks: true, message: expect.stringContaining(words) }]);
});

test('probes the peers only twice if the membership keeps changing', async () => {
  const members = [1, 2, 3];
  expect(await obstaclesIn({ members, quorum: 3 })).toMatchObject([{ effect: expect.stringContaining('for n3,') }]);
});

describe('more expected votes than nodes', () => {
  const all = { members: [3], expected: 7, quorum: 4 };
  const lower = 'if no removed node still runs its cluster: corosync-cfgtool -R && corosync-quorumtool -e 3';

  test('are the reason for the lack of quorum if all nodes are here', async () => {
    expect(await obstaclesIn(all)).toMatchObject([
      {
        code: 'votes-too-high',
        blocks: true,
        message: expect.stringMatching(/^corosync expects 7 votes, but corosync.conf lists only 3 nodes, with 3 votes/),
        remedy: lower,
      },
    ]);
  });

  test('have to be removed from corosync.conf if it sets them', async () => {
    const conf = corosyncConf(3).replace('quorum {', 'quorum {\nexpected_votes: 7');
    expect(await remedyIn({ ...all, conf })).toBe(
      `remove expected_votes from ${defaultCorosyncConfPath} on all nodes; ${lower}`,
    );
  });

  test('are not looked for in another section of corosync.conf', async () => {
    const conf = corosyncConf(3).replace('totem {', 'totem {\nexpected_votes: 7');
    expect(await remedyIn({ ...all, conf })).toBe(lower);
  });

  test('are not claimed if all expected votes are here', async () => {
    expect(await codesIn({ members: [3], expected: 3, quorum: 4 })).not.toContain('votes-too-high');
  });

  test.each<[string, Situation]>([
    ['a node is missing', { members: [2] }],
    ['a quorum device has the other votes', { conf: withDevice(3) }],
    ['corosync.conf lists no nodes', { conf: 'totem {\nversion: 2\n}\n' }],
  ])('are not to be lowered if %s', async (_, more) => {
    expect(await codesIn({ ...all, ...more })).toEqual(['peer-silent']);
  });
});

test.each<[string, Situation, boolean]>([
  ['lacks quorum in spite of it', { conf: withDevice(3) }, true],
  ['has none', {}, false],
  ['waits for all nodes anyway', { conf: withDevice(3), waits: true }, false],
  ['has quorum', { ...pair, conf: withDevice(2), alive: [n2] }, false],
])('the remedy begins with the quorum device only where it may help: a node that %s', async (_, more, isFirst) => {
  expect((await remedyIn(more))?.startsWith('check whether the quorum device votes')).toBe(isFirst);
});

describe('the remedy for silent peers', () => {
  test('offers to fence them if the fence devices cut the power', async () => {
    const view = withN2('', device('fence_ipmilan') + stopped('disk', '', 'ocf:heartbeat:iscsi'));
    expect(await remedyIn({ view })).toContain(
      'fence first: stonith_admin --fence n2 && stonith_admin --fence n3 && muster status; if that fails',
    );
  });

  test.each([
    ['there is no fence device', stopped('app')],
    ['one device only cuts off the storage', device('fence_ipmilan') + device('fence_scsi')],
  ])('does not offer to fence them if %s', async (_, shown) => {
    expect(await remedyIn({ view: withN2('', shown) })).toMatch(/gone for good: muster explain peer-silent$/);
  });

  test('leaves out the peer that an administrator has confirmed as off', async () => {
    const at = createVirtualHost().clock.wallTime().getTime();
    const view = { ...withN2(''), fenced: [{ node: 'n2', action: 'off', at, isByHand: true }] };
    expect(await remedyIn({ view })).toMatch(/^start n3, or repair/);
  });

  test.each([
    [5404, '5405-5412 and 5404'],
    [5405, '5405-5412'],
    [5412, '5405-5412'],
    [5413, '5405-5412 and 5413'],
  ])('with mcastport %i names the UDP ports %s', async (port, ports) => {
    const conf = corosyncConf(3).replace('totem {', `totem {\ninterface {\nmcastport: ${port}\n}`);
    expect(await remedyIn({ conf })).toContain(`(UDP ${ports})`);
  });
});

test.each([
  ['no node IDs', corosyncConf(2).replaceAll(/nodeid: \d/g, '')],
  ['an ID for only one node', corosyncConf(2).replace('nodeid: 1', '')],
  ['no nodelist', 'totem {\nversion: 2\n}\n'],
])('takes the peers from pacemaker, without its remote nodes, if corosync.conf has %s', async (_, conf) => {
  const otherNodes = '<node name="r1" id="r1" type="remote"/>';
  const view = viewOf({ shown: '', states: ['', 'online="false"'], otherNodes });
  expect(await obstaclesIn({ conf, view, alive: [n2] })).toMatchObject([
    { effect: 'corosync does not see n2, so no resource starts' },
  ]);
});

describe('a fault that looks like a firewall', () => {
  const badKey = '  [KNET  ] nsscrypto: Digest does not match';

  test.each([[[n2]], [[]]])('is named if the authkey differs and the hosts %j answer', async alive => {
    expect(await obstaclesIn({ alive, log: badKey })).toMatchObject([
      {
        message: expect.stringMatching(/^this node cannot decrypt what its peers send.*; .*n2/),
        remedy: expect.stringMatching(/sha256sum .*; then: systemctl restart corosync && muster up$/),
      },
    ]);
  });

  test('needs no restart if it is the MTU', async () => {
    const log = '  [KNET  ] pmtud: Invalid MTU detected for host: 2 link: 0 mtu: 350';
    expect(await remedyIn({ alive: [n2], log })).toMatch(/^compare the MTU .* at least 1280$/);
  });

  test('does not replace the remedy for too many expected votes', async () => {
    const log = '  [KNET  ] pmtud: Invalid MTU detected for host: 2 link: 0 mtu: 350';
    expect(await remedyIn({ members: [3], expected: 7, quorum: 4, log })).toMatch(/corosync-quorumtool -e 3$/);
  });
});

test.each([
  [true, 'peer-unseen', 'corosync does not see n2', 'corosync gets no packets from there'],
  [false, 'peer-silent', 'this node waits for n2', 'there is no answer from n2'],
])('a rehearsal with a peer whose answer is %s gives %s', (answers, code, effect, words) => {
  expect(simulateNoQuorumWarning({ name: 'n2', answers }, false)).toMatchObject([
    { code, blocks: true, effect: `${effect}, so no resource starts`, message: expect.stringContaining(words) },
  ]);
});

test('probes the ring address of a peer, and not its name, if corosync.conf has no node IDs', async () => {
  const conf = corosyncConf(2)
    .replaceAll(/nodeid: \d/g, '')
    .replace(n2, n3);
  const view = viewOf({ shown: '', states: ['', 'online="false"'] });
  expect(await codesIn({ conf, view, alive: [n3] })).toEqual(['peer-unseen']);
});

test('a lone node names the interface without a carrier, and keeps the way out for a dead peer', async () => {
  const [obstacle] = await obstaclesIn({ carrier: false });
  expect(obstacle?.code).toBe('peer-silent');
  expect(obstacle?.message).toMatch(/^host0 has no carrier, so this node cannot reach n2 and n3/);
  expect(obstacle?.remedy).toMatch(/^check the cable.* muster explain peer-silent$/);
});
