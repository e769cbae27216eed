/** READY says so if the cluster cannot do its work. */
import { describe, expect, test } from 'vitest';
import { checkRunningNode, findClusterObstacles } from '../../../src/advice/checks/run.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { crmMonCommand } from '../../../src/cluster/pacemaker/crm-mon.ts';
import type { StatusDocument } from '../../../src/commands/status/output/json-and-metrics.ts';
import type { ClusterObstacle } from '../../../src/lib/messages/findings/findings.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { node, type CliNode, type NodeOptions } from '../../commands/support/node.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { service } from '../../support/cib-configuration.ts';
import { cibOf, crmMonOf, failures, stopped } from '../resources/support/cluster.ts';

const active = { initially: 'active' } as const;
const waiting = { quorate: false, waitForAll: true };
const dangerous = /unblock|--confirm|cancel_wait_for_all|quorumtool -e/;

type Peer = 'refused' | 'silent';

function among(peers: readonly Peer[], cluster: NodeOptions['cluster'] = waiting): CliNode {
  const machine = node({
    cluster: { ...cluster, joins: 0 },
    daemons: { corosync: active, pacemaker: active, pcsd: active },
  });
  const { files, network } = machine.world.host;
  files.put('/etc/corosync/corosync.conf', { text: corosyncConf(peers.length + 1) });
  peers.forEach((peer, index) => network.set(`10.77.0.${12 + index}:2224`, peer));
  return machine;
}

function pacemakerSays(machine: CliNode, { options = '', nodes = '', more = '' }): void {
  const summary = `<summary><current_dc present="true" name="n1"/><cluster_options stonith-enabled="true" ${options}/></summary>`;
  const stdout = `<pacemaker-result>${summary}<nodes><node name="n1" id="1" online="true"/>${nodes}</nodes>${more}</pacemaker-result>`;
  machine.world.host.commands.answer(crmMonCommand, { stdout });
}

function fencing(
  machine: CliNode,
  { targets = ['n2'], actions = ['off'], status = 'success', age = 0, nodes = '', agent = 'fence_ipmilan' },
): void {
  const at = (index: number) => new Date(machine.world.host.clock.wallTime().getTime() - age + index).toISOString();
  const events = targets.flatMap(target =>
    actions.map(
      (action, index) =>
        `<fence_event action="${action}" target="${target}" status="${status}" completed="${at(index)}"/>`,
    ),
  );
  const device = `<resources><resource id="fence" resource_agent="stonith:${agent}" role="Stopped"/></resources>`;
  pacemakerSays(machine, { nodes, more: `${device}<fence_history>${events.join('')}</fence_history>` });
}

async function status(machine: CliNode): Promise<StatusDocument> {
  return JSON.parse((await machine.run('status', '--format', 'json')).out) as StatusDocument;
}

test.each([
  ['refused', 'corosync does not see n2', 'UDP 5405'],
  ['silent', 'this node waits for n2', 'start n2'],
] as const)(
  'a peer that is %s: the first line and the advice say it, and the outcome stays',
  async (peer, effect, step) => {
    const machine = among([peer]);
    const { code, out } = await machine.run('up');
    expect(code).toBe(0);
    for (const text of [out, (await machine.run('report')).out, (await machine.run('status')).out]) {
      expect(text.split('\n')[0]).toMatch(new RegExp(`^READY .*on n1, but ${effect}`));
      expect(text).not.toMatch(dangerous);
    }
    const { outcome, advice } = JSON.parse((await machine.run('report', '--format', 'json')).out) as Report;
    expect([outcome, advice]).toEqual(['ready', expect.stringContaining(step)]);
    Object.assign(machine.world.cluster, { quorate: true, members: 2 });
    expect((await status(machine)).headline).toEqual({
      word: 'READY',
      message: 'every service works',
      steps: [],
      why: '',
      remedy: '',
    });
  },
);

test('a peer that joins while muster looks for it is no obstacle', async () => {
  const machine = among(['silent']);
  machine.world.host.clock.schedule(500, () => Object.assign(machine.world.cluster, { quorate: true, members: 2 }));
  expect((await machine.run('up')).out).toMatch(/^READY .*: every service works/);
});

describe('muster advises to continue without a peer', () => {
  test.each<[string, Peer[], Parameters<typeof fencing>[1]]>([
    ['still answers', ['refused'], {}],
    ['was only rebooted', ['silent'], { actions: ['reboot'] }],
    ['was switched on again', ['silent'], { actions: ['off', 'on'] }],
    ['has only lost its storage', ['silent'], { agent: 'fence_scsi' }],
    ['could not be fenced', ['silent'], { status: 'failed' }],
    ['was fenced long ago', ['silent'], { age: 3_600_000 }],
    ['was lost again since', ['silent'], { nodes: '<node name="n2" id="2" unclean="true"/>' }],
    ['is not the only one', ['silent', 'silent'], {}],
  ])('not if that %s', async (_, peers, event) => {
    const machine = among(peers);
    fencing(machine, event);
    const { obstacles } = await status(machine);
    expect(obstacles).toHaveLength(1);
    expect(obstacles[0]?.remedy).not.toMatch(dangerous);
  });

  test.each<[Peer[], number, string]>([
    [['silent'], 1, ': pcs quorum unblock'],
    [['silent', 'silent'], 2, ': pcs quorum unblock && corosync-quorumtool -e 1'],
  ])('if all of %j were switched off', async (peers, quorum, steps) => {
    const machine = among(peers, { ...waiting, quorum });
    fencing(machine, { targets: ['n2', 'n3'] });
    expect((await status(machine)).obstacles[0]?.remedy).toContain(`${steps}; the next boot waits again`);
  });
});

test.each<[string, Peer[], NodeOptions['cluster'], Parameters<typeof pacemakerSays>[1], string, string[]]>([
  ['a majority without one node', ['refused', 'refused'], { members: 2, quorum: 2 }, {}, 'OK', []],
  [
    'a member that is to be fenced',
    ['refused'],
    { members: 2 },
    { nodes: '<node name="n2" id="2" online="true" unclean="true"/>' },
    'CRITICAL',
    ['peer-unclean'],
  ],
  ['a survivor with quorum', ['silent'], { quorum: 2 }, {}, 'OK', []],
  ['a node with quorum beside a living peer', ['refused'], { quorum: 2 }, {}, 'WARNING', ['peer-unseen']],
  [
    'a cluster that ignores quorum',
    ['silent'],
    waiting,
    { options: 'no-quorum-policy="ignore"' },
    'WARNING',
    ['peer-silent'],
  ],
  [
    'a survivor that cannot fence',
    ['silent'],
    { quorum: 2 },
    { nodes: '<node name="n2" id="2" unclean="true"/>' },
    'CRITICAL',
    ['peer-unclean'],
  ],
])('%s', async (...[, peers, cluster, says, level, codes]) => {
  const machine = among(peers, cluster);
  pacemakerSays(machine, says);
  const { health, obstacles } = await status(machine);
  expect([health, obstacles.map(({ code }) => code)]).toEqual([level, codes]);
});

test.each([
  ['reboot', 'n1', 'WARNING', ', but the fencing of n1 is pending'],
  ['off', 'n2', 'WARNING', ', but the fencing of n2 is pending'],
  ['on', 'n1', 'OK', ': every service works'],
  ['reboot', 'n3', 'OK', ': every service works'],
])('a pending %s of %s while n1 and n2 are online is %s', async (...[action, target, level, words]) => {
  const machine = among(['refused'], { members: 2 });
  const nodes = '<node name="n2" id="2" online="true"/><node name="n3" id="3"/>';
  fencing(machine, { targets: [target], actions: [action], status: 'pending', nodes });
  const { code, out } = await machine.run('up');
  expect(out).toMatch(new RegExp(`^READY .*on n1${words}`));
  expect([code, (await status(machine)).health]).toEqual([0, level]);
});

test('the name of a peer leads to this node itself', async () => {
  const machine = among(['silent']);
  const { files, network } = machine.world.host;
  files.put('/etc/corosync/corosync.conf', { text: corosyncConf(2).replace('10.77.0.12', 'n2') });
  network.setName('n2', ['127.0.1.1']);
  network.set('127.0.1.1:2224', 'refused');
  expect((await status(machine)).obstacles[0]?.message).toContain('the ring address of n2 is 127.0.1.1 here');
});

test('a corosync that dies while muster looks for the peer fails the run', async () => {
  const machine = among(['silent']);
  machine.world.host.clock.schedule(500, () => machine.world.systemd.kill('corosync.service', { signal: 9 }));
  expect((await machine.run('up')).out).toMatch(/^FAILED /);
});

test.each(['up', 'status'])('%s runs crm_mon once on a healthy cluster', async verb => {
  const machine = among(['refused'], { members: 2 });
  await machine.run(verb);
  expect(machine.world.host.commands.calls.filter(call => call.startsWith('crm_mon'))).toHaveLength(1);
});

test.each([
  ['refused', 'Its cluster is stopped, or it uses another port'],
  ['silent', 'corosync gets no packets from there'],
] as const)('a peer that answers, and whose ring port is %s', async (port, words) => {
  const machine = among(['refused']);
  machine.world.host.network.setUdp('10.77.0.12:5405', port);
  expect((await status(machine)).obstacles[0]?.message).toContain(words);
});

test('peers without IDs are no reason to lower the expected votes', async () => {
  const machine = among(['silent', 'silent'], { quorate: false, quorum: 2 });
  machine.world.host.files.put('/etc/corosync/corosync.conf', { text: corosyncConf(3).replaceAll(/nodeid: \d/g, '') });
  expect((await status(machine)).obstacles.map(({ code }) => code)).toEqual(['peer-silent']);
});

test('a missing peer is reported although crm_mon does not answer', async () => {
  const machine = among(['silent']);
  machine.world.host.commands.answer(crmMonCommand, { exitCode: 102 });
  expect((await status(machine)).obstacles.map(({ code }) => code)).toEqual(['peer-silent']);
});

function obstaclesOn({ world }: CliNode, daemon: string): Promise<ClusterObstacle[]> {
  const running = { units: [`${daemon}.service`], view: undefined };
  return world.host.clock.run(findClusterObstacles(running, world.ports, new AbortController().signal));
}

test.each([
  ['throws', () => Promise.reject(new TypeError('bad')), 'bad'],
  ['hangs', () => new Promise<never>(() => undefined), 'no answer within 4s'],
])('a check of the running node that %s leaves a note, and no obstacle', async (_, run, reason) => {
  const { ports, host } = among([], {}).world;
  const faulty = { ...ports, commands: { ...ports.commands, run } };
  const notes: string[] = [];
  const running = { units: ['pacemaker.service'], view: undefined };

  const asking = findClusterObstacles(running, faulty, new AbortController().signal, note => notes.push(note.message));

  expect(await host.clock.run(asking)).toEqual([]);
  expect(notes).toEqual([`not checked: the disk of the daemons (${reason})`]);
});

describe('the configuration of pacemaker', () => {
  function withEpochs(log: string, saved: number | undefined, live: number): CliNode {
    const machine = among([], {});
    const { files, commands } = machine.world.host;
    const cib = (epoch: number): string => `<cib admin_epoch="0" epoch="${epoch}" num_updates="0"/>`;
    machine.world.journal = log;
    if (saved === undefined) void files.remove(cibPath);
    else files.put(cibPath, { text: cib(saved) });
    commands.answer(['cibadmin', '--query', '--xpath', '/cib', '--no-children'], { stdout: cib(live) });
    return machine;
  }

  const disabled = 'error: Disabling disk writes after write failure';

  test.each([
    ['an older file after a failed write', disabled, 9, 12],
    ['an older file in the words of another version', 'error: Disabling CIB disk writes after failure', 11, 12],
    ['no file after a failed write', disabled, undefined, 12],
  ])('counts as unsaved with %s', async (_, log, saved, live) => {
    expect(await obstaclesOn(withEpochs(log, saved, live), 'pacemaker')).toMatchObject([
      { code: 'cib-unsaved', blocks: false, remedy: expect.stringContaining('pkill -PIPE -x pacemaker-based') },
    ]);
  });

  test.each([
    ['it was written again after the failure', disabled, 12, 'pacemaker'],
    ['only its version was raised', '', 9, 'pacemaker'],
    ['pacemaker does not run', disabled, 9, 'pcsd'],
  ])('is no obstacle if %s', async (_, log, saved, daemon) => {
    expect(await obstaclesOn(withEpochs(log, saved, 12), daemon)).toEqual([]);
  });

  test('is not checked if cibadmin fails', async () => {
    const machine = withEpochs(disabled, 9, 12);
    machine.world.host.commands.answer(['cibadmin', '--query', '--xpath', '/cib', '--no-children'], { exitCode: 102 });
    expect((await status(machine)).unchecked).toContainEqual({
      subject: 'the disk of the daemons',
      reason: 'no answer from cibadmin',
    });
  });

  test('is left out if its file system hangs', async () => {
    const machine = withEpochs(disabled, 9, 12);
    Object.assign(machine.world.ports.files, { space: () => new Promise(() => undefined) });
    expect(await obstaclesOn(machine, 'pacemaker')).toEqual([]);
  });

  test('is not reported beside the full disk that is its cause', async () => {
    const machine = withEpochs(disabled, 9, 12);
    machine.world.host.files.setSpace('/var/lib/pacemaker', { free: 0, size: 2 ** 30, hasInodes: true });
    expect(await obstaclesOn(machine, 'pacemaker')).toMatchObject([{ code: 'disk-full' }]);
  });
});

describe('a resource that has failed everywhere', () => {
  function withFailure(machine: CliNode): CliNode {
    const cluster = {
      resources: service('app'),
      shown: stopped('app'),
      besides: failures('app_start_0', ['n1', 'n2']),
    };
    const { commands } = machine.world.host;
    commands.answer(crmMonCommand, { stdout: crmMonOf(cluster) });
    commands.answer(['cibadmin', '--query'], { stdout: cibOf(cluster) });
    commands.answer(['crmadmin', '--status', 'n1'], { stdout: 'S_IDLE' });
    return machine;
  }

  test('gets the command of crmsh on a node without pcs', async () => {
    const machine = withFailure(among(['refused'], { members: 2 }));
    await machine.world.host.files.remove('/usr/sbin/pcs');
    machine.world.host.files.put('/usr/sbin/crm');
    expect((await status(machine)).obstacles).toMatchObject([
      { command: 'crm resource cleanup app', remedy: expect.stringMatching(/: crm resource cleanup app$/) },
    ]);
  });

  test('is not reported while the node has no quorum', async () => {
    const { obstacles } = await status(withFailure(among(['silent'])));
    expect(obstacles.map(({ code }) => code)).toEqual(['peer-silent']);
  });
});

test.each([
  ['crm_mon', 'the resources'],
  ['corosync-quorumtool', 'the peers'],
  ['journalctl', 'the disk of the daemons'],
])('if %s gives no answer, muster has not checked %s', async (program, subject) => {
  const machine = among([], {});
  await machine.run('up');
  const { ports, host } = machine.world;
  const run: typeof ports.commands.run = async (argv, options) => ({
    ...(await ports.commands.run(argv, options)),
    ...(argv[0] === program && { timedOut: true, exitCode: undefined, stdout: '' }),
  });
  const running = { units: ['corosync.service', 'pacemaker.service'], view: undefined };
  const slow = { ...ports, commands: { ...ports.commands, run } };
  const { failures: unchecked } = await host.clock.run(checkRunningNode(running, slow, new AbortController().signal));
  expect(unchecked).toMatchObject([{ subject, failure: `no answer from ${program}` }]);
});
