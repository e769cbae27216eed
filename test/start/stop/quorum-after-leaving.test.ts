import { describe, expect, test } from 'vitest';
import { runQuorumTool } from '../../../src/start/daemons/corosync.ts';
import {
  countVotesAfterLeaving,
  findTieBreakerNodeId,
  wouldPeersLoseQuorum,
} from '../../../src/start/stop/quorum-after-leaving.ts';
import type { CommandResult } from '../../../src/system/ports.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { corosyncs, ended, fixture, timedOut } from '../daemons/fixtures.ts';

describe.each(corosyncs)('%s', version => {
  test.each([
    ['three', [2, 3], 2, 2, false],
    ['two-of-three', [2], 1, 2, true],
    // two_node: the other one goes on
    ['two', [1], 1, 1, false],
    ['single', [], 0, 1, false],
    ['peer-lost', [], 0, 1, false],
    ['wait-for-all', [], 0, 1, false],
    // Each of these was seen to go on, or to lose quorum, when the node left.
    ['last-man-two-at-once', [2], 1, 2, true],
    ['last-man-two', [2], 1, 2, true],
    ['device-ffsplit', [2], 2, 2, false],
    ['device-lms', [2, 3], 4, 3, false],
    ['device-lms-two', [2], 3, 3, false],
    ['tie-breaker-of-three', [2, 3], 2, 2, false],
    ['tie-breaker-four', [2, 3, 4], 3, 3, false],
  ])('%s', (...[name, staying, remainingVotes, quorum, loses]) => {
    const after = countVotesAfterLeaving(fixture(version, name));
    expect(after).toMatchObject({ staying, remainingVotes, quorum });
    expect(after && wouldPeersLoseQuorum(after, undefined)).toBe(loses);
  });

  const isNotSet = (): CommandResult => fixture(version, 'tie-breaker-node-not-set');
  const is = (value: string) => () => ended(0, `quorum.auto_tie_breaker_node (str) = ${value}\n`);
  test.each([
    ['the lowest leaves', 'tie-breaker-two', isNotSet, 1, true],
    ['the highest leaves, and the lowest decides', 'tie-breaker-two-n2', isNotSet, 1, false],
    ['the lowest leaves, and the highest decides', 'tie-breaker-two', is('highest'), 2, false],
    ['of four three are there: the highest of them stays', 'tie-breaker-three-of-four-n3', is('highest'), 4, false],
    ['of four three are there: the highest of them leaves', 'tie-breaker-three-of-four', is('highest'), 4, true],
    ['of four two are there: one is no half', 'tie-breaker-two-of-four-n3', is('highest'), 4, true],
    ['the first of the list leaves: the second does not step in', 'tie-breaker-three-of-four', is('4 3'), 4, true],
    ['the first of the list was gone before', 'tie-breaker-three-of-four', is('1 3 4'), 3, false],
    ['nobody of the list is there', 'tie-breaker-three-of-four', is('7 8'), undefined, true],
    ['which node decides cannot be known', 'tie-breaker-two-n2', () => timedOut, undefined, true],
  ])('%s', (...[, name, asked, decider, loses]) => {
    const after = countVotesAfterLeaving(fixture(version, name));
    expect(after?.hasTieBreaker).toBe(true);
    expect(after && findTieBreakerNodeId(after, asked())).toBe(decider);
    expect(after && wouldPeersLoseQuorum(after, decider)).toBe(loses);
  });

  test.each(['down', 'killed', 'no-votequorum'])('%s: cannot be known', name => {
    expect(countVotesAfterLeaving(fixture(version, name))).toBeUndefined();
  });
});

const answer = (...[nodes, total, quorum, rows, exitCode = 0]: [number, number, string, string, number?]) =>
  ended(
    exitCode,
    `Nodes:            ${nodes}\nExpected votes:   5\nHighest expected: 5\nTotal votes:      ${total}\nQuorum:           ${quorum}  \nFlags:            Quorate \n\n${rows}\n`,
  );
const qdevice =
  '         1          1    A,V,NMW n1 (local)\n         2          1    A,V,NMW n2\n         0          1            Qdevice';

test('the tie breaker rounds half of an odd cluster down', () => {
  const three = answer(3, 3, '3', '  1   1 n1 (local)\n  2   1 n2\n  3   1 n3');
  const after = countVotesAfterLeaving({
    ...three,
    stdout: three.stdout.replace('Quorate ', 'Quorate AutoTieBreaker '),
  });
  expect(after && [wouldPeersLoseQuorum(after, 2), wouldPeersLoseQuorum(after, 1)]).toEqual([false, true]);
});

test('the default tie breaker is recognised before corosync 3.1 too', () => {
  const after = countVotesAfterLeaving(fixture('corosync-3.1.7', 'tie-breaker-two'));
  expect(after && findTieBreakerNodeId(after, fixture('corosync-2.4.5', 'tie-breaker-node-not-set'))).toBe(1);
});

test.each([
  [
    'a node with more votes than others takes them all along',
    answer(3, 5, '3', '  1   3 n1 (local)\n  2   1 n2\n  3   1 n3'),
    true,
  ],
  ['a quorum device votes for the one that stays', answer(2, 3, '2', qdevice), false],
  ['a quorum device that does not vote saves nobody', answer(2, 2, '2', qdevice.replace(/A,V/g, 'A,NV')), true],
  // Both were seen so, after corosync-qdevice had been killed on one of two nodes.
  [
    'a quorum device that the other node has lost does not vote for it',
    answer(2, 3, '2', `1 1 A,V,NMW n1 (local)\n2 1 NR n2\n0 1 Qdevice`),
    true,
  ],
  [
    'a quorum device that only this node has lost votes for the other one',
    answer(2, 2, '2', `1 1 NR n1 (local)\n2 1 A,V,NMW n2\n0 0 Qdevice (votes 1)`),
    false,
  ],
  ['without quorum already there is none to lose', answer(2, 2, '3 Activity blocked', '  1  1 n1 (local)', 2), false],
])('%s', (_, result, loses) => {
  const after = countVotesAfterLeaving(result);
  expect(after && wouldPeersLoseQuorum(after, undefined)).toBe(loses);
});

test('the votes are unknown if corosync hangs', () => {
  expect(countVotesAfterLeaving(timedOut)).toBeUndefined();
});

test.each([
  ['three', false],
  ['two', false],
  ['two-of-three', true],
])('corosync 2.4.5, whose exit status is another one: %s', async (name, loses) => {
  const commands = createVirtualCommands(createVirtualClock());
  const { exitCode, stdout } = fixture('corosync-2.4.5', name);
  commands.answer(['corosync-quorumtool', '-s', '-i'], { exitCode, stdout });
  const after = countVotesAfterLeaving(await runQuorumTool({ commands }, new AbortController().signal));
  expect(after && wouldPeersLoseQuorum(after, undefined)).toBe(loses);
});
