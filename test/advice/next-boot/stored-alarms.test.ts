import { beforeEach, expect, it, vi } from 'vitest';
import {
  createNextBootWarning,
  isFinding,
  startsWithoutMusterResult,
  type CheckReport,
} from '../../../src/advice/checks/result.ts';
import {
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  labelOutcomePart,
  noAnswerOutcome,
  passedWithAdvice,
  unfinishedOutcome,
  type CheckOutcome,
} from '../../../src/advice/next-boot/check-outcome.ts';
import {
  getStoredAlarmsPath,
  storeAndCarryOverAlarms,
  storeAndCarryOverObstacles,
} from '../../../src/advice/next-boot/stored-alarms.ts';
import type { ClusterObstacle } from '../../../src/lib/messages/findings/findings.ts';
import { stoppedResource } from '../../commands/status/support/view.ts';
import { ChangingNode } from '../support/changing-node.ts';

let node: ChangingNode;
beforeEach(() => {
  node = new ChangingNode();
});

async function resultsAfter(...ends: Partial<CheckReport>[]): Promise<CheckReport['results']> {
  let checked: CheckReport[] = [];
  for (const end of ends)
    checked = await storeAndCarryOverAlarms([{ subject: 'agents', results: [], ...end }], node.files);
  return checked[0]!.results;
}

const fails = (message: string): CheckOutcome => failedWithAlarms(createNextBootWarning('unmet-now', message, ''));
const earlier = (message: string): string => `${message} (found earlier; the last check did not finish)`;
const both = combineCheckOutcomes([
  labelOutcomePart('db', fails('db')),
  failedWithAlarms({ ...createNextBootWarning('unmet-now', 'web', ''), prerequisite: 'web' }),
]);
const crash = { failure: 'bug' };
const slow = unfinishedOutcome('slow');

it.each<[string, Partial<CheckReport>[], string[]]>([
  ['a pass', [both, checkPassed], []],
  ['a pass and a crash', [both, checkPassed, crash], []],
  ['an answer that muster cannot judge', [both, inconclusiveOutcome('odd')], []],
  ['a missing tool', [both, { ...crash, cannotKnow: true }], []],
  ['two crashes', [both, crash, crash], [earlier('db'), earlier('web')]],
  ['a time-out', [both, slow], [earlier('db'), earlier('web')]],
  ['a time-out of one agent', [both, labelOutcomePart('db', noAnswerOutcome('slow'))], [earlier('db')]],
  ['a time-out of one prerequisite', [both, unfinishedOutcome({ doubt: '', prerequisite: 'web' })], [earlier('web')]],
  ['a time-out of another part', [both, labelOutcomePart('vip', slow)], []],
  ['a crash of another check', [both, { ...crash, subject: 'other' }], []],
  [
    'new words for one part',
    [both, combineCheckOutcomes([slow, labelOutcomePart('db', fails('new'))])],
    ['new', earlier('web')],
  ],
  [
    'another fault of one part',
    [
      both,
      labelOutcomePart(
        'db',
        combineCheckOutcomes([slow, failedWithAlarms(createNextBootWarning('conflict', 'new', ''))]),
      ),
    ],
    ['new', earlier('db')],
  ],
  [
    'the same alarm',
    [combineCheckOutcomes([fails('a'), fails('b')]), combineCheckOutcomes([slow, fails('a')])],
    ['a', earlier('b')],
  ],
  ['mere advice', [passedWithAdvice(stoppedResource), crash], []],
])('the alarms after %s', async (_, ends, messages) => {
  expect((await resultsAfter(...ends)).filter(isFinding).map(({ message }) => message)).toEqual(messages);
});

it('remembers that systemd starts the cluster', async () => {
  const systemd = passedWithAdvice(startsWithoutMusterResult);
  expect(await resultsAfter(systemd, combineCheckOutcomes([systemd, slow]), crash)).toEqual([
    startsWithoutMusterResult,
  ]);
});

it('writes only for an alarm, and for root alone', async () => {
  await resultsAfter(checkPassed, slow);
  expect(node.written.size).toBe(0);
  await resultsAfter(both);
  expect(node.written.get('/run/muster/alarms-boot.json')?.mode).toBe(0o600);
});

it.each(['{', 'null', '{"agents":1}'])('answers with the stored text %s on a full disk', async text => {
  node.written.set(getStoredAlarmsPath('boot'), { text });
  vi.spyOn(node.files, 'write').mockRejectedValue(new Error('ENOSPC'));
  expect(await resultsAfter(both)).toEqual(both.results);
});

it.each<[string, ClusterObstacle[], boolean, boolean]>([
  ['has finished', [], true, false],
  ['has not finished', [], false, true],
  ['has found it again', [stoppedResource], false, false],
  ['has come only as far as another', [{ ...stoppedResource, code: 'conflict', severity: 'warning' }], false, true],
])('an obstacle whose check %s', async (_, obstacles, isFinished, stands) => {
  await storeAndCarryOverObstacles(
    'cluster',
    [{ subject: 'a', obstacles: [stoppedResource], isFinished: true }],
    node.files,
  );
  await storeAndCarryOverObstacles('needs', [], node.files);
  const standing = await storeAndCarryOverObstacles('cluster', [{ subject: 'a', obstacles, isFinished }], node.files);
  expect(standing).toEqual(stands ? [{ ...stoppedResource, message: earlier(stoppedResource.message) }] : []);
});
