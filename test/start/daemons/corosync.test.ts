import { describe, expect, test } from 'vitest';
import {
  createCorosyncReadinessCheck,
  evaluateQuorumToolOutput,
  runQuorumTool,
} from '../../../src/start/daemons/corosync.ts';
import type { Ports } from '../../../src/system/ports.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { corosyncs, ended, fixture, notInstalled, timedOut } from './fixtures.ts';

describe.each(corosyncs)('%s', version => {
  test.each([
    ['three', 1, 'quorate'],
    ['wait-for-all', 0, 'not quorate'],
  ])('%s, as corosync before 3.0.2 ends with it: %i', async (name, exitCode, reason) => {
    const commands = createVirtualCommands(createVirtualClock());
    commands.answer(['corosync-quorumtool', '-s', '-i'], { stdout: fixture('corosync-3.1.7', name).stdout, exitCode });
    const look = evaluateQuorumToolOutput(
      await runQuorumTool({ commands }, new AbortController().signal),
      false,
      false,
    );
    expect(look).toMatchObject({ status: 'met', reason: expect.stringMatching(new RegExp(`, ${reason}$`)) as string });
  });

  test.each([
    ['single', false, 'met', /^in the membership \(1 node\), quorate$/, { quorate: true, waitForAll: false }],
    ['two', false, 'met', /^in the membership \(2 nodes\), quorate$/, { quorate: true, waitForAll: false }],
    ['two', true, 'met', /quorate$/, { quorate: true, waitForAll: false }],
    [
      'wait-for-all',
      false,
      'met',
      /^in the membership \(1 node\), not quorate .*wait_for_all/,
      { quorate: false, waitForAll: true },
    ],
    ['wait-for-all', true, 'unmet', /not quorate .*wait_for_all/, { quorate: false, waitForAll: true }],
    ['peer-lost', true, 'met', /^in the membership \(1 node\), quorate$/, { quorate: true, waitForAll: false }],
    ['down', false, 'unmet', /^corosync does not answer: Cannot initialize CMAP service$/, undefined],
    ['killed', false, 'unmet', /^corosync does not answer: Cannot initialize CMAP service$/, undefined],
    ['no-votequorum', false, 'broken', /without votequorum/, undefined],
  ])('%s, quorum required: %s', (...[name, requireQuorum, status, reason, cluster]) => {
    const look = evaluateQuorumToolOutput(fixture(version, name), requireQuorum, name === 'wait-for-all');
    expect(look).toMatchObject({ status, reason: expect.stringMatching(reason) as string });
    expect(look.cluster).toEqual(cluster);
  });
});

const table = (flags: string, rows: string) =>
  `Nodes:            2\nFlags:            ${flags}\n\n    Nodeid      Votes Name\n${rows}\n`;

test.each([
  [
    'not in the membership yet',
    ended(0, table('Quorate', '         2          1 n2')),
    'unmet',
    /^this node is not in the membership$/,
  ],
  [
    'a peer is called (local) something',
    ended(0, table('Quorate', '         2          1 (local) n2')),
    'unmet',
    /not in the membership/,
  ],
  [
    'not quorate for another reason',
    ended(2, table('', '         1          1 n1 (local)')),
    'met',
    /^in the membership \(2 nodes\), not quorate$/,
  ],
  [
    'with a quorum device',
    ended(
      0,
      table('Quorate Qdevice', '         1          1    A,V,NMW n1 (local)\n         0          1            Qdevice'),
    ),
    'met',
    /quorate$/,
  ],
  ['an exit status that is not known', ended(3, '', 'whatever\nmore'), 'unmet', /^corosync does not answer: whatever$/],
  ['no word at all', ended(1, ''), 'unmet', /^corosync does not answer$/],
  ['stopped: no answer', timedOut, 'unmet', /did not answer within 5s/],
  ['not installed', notInstalled, 'unknown', /cannot be run \(ENOENT\)/],
])('corosync-quorumtool: %s', (_, result, status, reason) => {
  expect(evaluateQuorumToolOutput(result, false, false)).toMatchObject({
    status,
    reason: expect.stringMatching(reason) as string,
  });
});

test.each([
  ['waits for the peers that it has not seen', 1, 'waits-for-all'],
  ['has lost peers that it had seen, and waits for nobody in particular', 0, 'not-quorate'],
])('with wait_for_all a corosync without quorum %s', async (_, waits, reasonCode) => {
  const commands = createVirtualCommands(createVirtualClock());
  const { exitCode = 0, stdout } = fixture('corosync-3.1.9', 'wait-for-all');
  commands.answer(['corosync-quorumtool', '-s', '-i'], { exitCode, stdout });
  commands.answer(['corosync-cmapctl', '-g', 'runtime.votequorum.wait_for_all_status'], {
    stdout: `runtime.votequorum.wait_for_all_status (u8) = ${waits}\n`,
  });
  commands.answer(['corosync-cfgtool', '-s'], { stdout: 'Local node ID 1, transport knet\nLINK ID 0 udp\n' });
  const ports: Partial<Ports> = { commands };
  const readiness = createCorosyncReadinessCheck(ports as Ports, { requireQuorum: true });
  expect(await readiness.check(new AbortController().signal)).toMatchObject({
    status: 'unmet',
    reasonCode,
    cluster: { quorate: false, waitForAll: waits === 1 },
  });
});

test.each([
  ['two', /^in the membership \(2 nodes\), quorate$/],
  ['wait-for-all', /^in the membership \(1 node\), not quorate .*wait_for_all/],
])('corosync 3.1.2, %s', (name, reason) => {
  const look = evaluateQuorumToolOutput(fixture('corosync-3.1.2', name), false, name === 'wait-for-all');
  expect(look).toMatchObject({ status: 'met', reason: expect.stringMatching(reason) as string });
});

describe('corosync 2.4.5', () => {
  test.each([
    ['three', 'met', /^in the membership \(3 nodes\), quorate$/],
    ['two-of-three', 'met', /^in the membership \(2 nodes\), quorate$/],
    ['wait-for-all', 'met', /^in the membership \(1 node\), not quorate$/],
    ['down', 'unmet', /^corosync does not answer: Cannot initialize CMAP service$/],
  ])('%s: %s', async (name, status, reason) => {
    const commands = createVirtualCommands(createVirtualClock());
    const { exitCode, stdout, stderr } = fixture('corosync-2.4.5', name);
    commands.answer(['corosync-quorumtool', '-s', '-i'], { exitCode, stdout, stderr });
    const look = evaluateQuorumToolOutput(
      await runQuorumTool({ commands }, new AbortController().signal),
      false,
      false,
    );
    expect(look).toMatchObject({ status, reason: expect.stringMatching(reason) as string });
  });
});
