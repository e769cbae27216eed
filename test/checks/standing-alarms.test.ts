import { beforeEach, expect, it, vi } from 'vitest';
import {
  asPart,
  cannotKnow,
  combine,
  failed,
  noAnswer,
  passed,
  passedWith,
  unfinished,
  type Outcome,
} from '../../src/checks/outcome.ts';
import { alarm, isFinding, withoutMuster, type Checked } from '../../src/checks/result.ts';
import { alarmsPath, standingObstacles, withStandingAlarms } from '../../src/checks/standing-alarms.ts';
import type { Obstacle } from '../../src/messages/findings.ts';
import { stoppedResource } from '../status/support/view.ts';
import { ChangingNode } from './support/changing-node.ts';

let node: ChangingNode;
beforeEach(() => {
  node = new ChangingNode();
});

async function resultsAfter(...ends: Partial<Checked>[]): Promise<Checked['results']> {
  let checked: Checked[] = [];
  for (const end of ends) checked = await withStandingAlarms([{ subject: 'agents', results: [], ...end }], node.files);
  return checked[0]!.results;
}

const fails = (message: string): Outcome => failed(alarm('unmet-now', message, ''));
const earlier = (message: string): string => `${message} (found earlier; the last check did not finish)`;
const both = combine([asPart('db', fails('db')), failed({ ...alarm('unmet-now', 'web', ''), prerequisite: 'web' })]);
const crash = { failure: 'bug' };
const slow = unfinished('slow');

it.each<[string, Partial<Checked>[], string[]]>([
  ['a pass', [both, passed], []],
  ['a pass and a crash', [both, passed, crash], []],
  ['an answer that muster cannot judge', [both, cannotKnow('odd')], []],
  ['a missing tool', [both, { ...crash, cannotKnow: true }], []],
  ['two crashes', [both, crash, crash], [earlier('db'), earlier('web')]],
  ['a time-out', [both, slow], [earlier('db'), earlier('web')]],
  ['a time-out of one agent', [both, asPart('db', noAnswer('slow'))], [earlier('db')]],
  ['a time-out of one prerequisite', [both, unfinished({ doubt: '', prerequisite: 'web' })], [earlier('web')]],
  ['a time-out of another part', [both, asPart('vip', slow)], []],
  ['a crash of another check', [both, { ...crash, subject: 'other' }], []],
  ['new words for one part', [both, combine([slow, asPart('db', fails('new'))])], ['new', earlier('web')]],
  [
    'another fault of one part',
    [both, asPart('db', combine([slow, failed(alarm('conflict', 'new', ''))]))],
    ['new', earlier('db')],
  ],
  ['the same alarm', [combine([fails('a'), fails('b')]), combine([slow, fails('a')])], ['a', earlier('b')]],
  ['mere advice', [passedWith(stoppedResource), crash], []],
])('the alarms after %s', async (_, ends, messages) => {
  expect((await resultsAfter(...ends)).filter(isFinding).map(({ message }) => message)).toEqual(messages);
});

it('remembers that systemd starts the cluster', async () => {
  const systemd = passedWith(withoutMuster);
  expect(await resultsAfter(systemd, combine([systemd, slow]), crash)).toEqual([withoutMuster]);
});

it('writes only for an alarm, and for root alone', async () => {
  await resultsAfter(passed, slow);
  expect(node.written.size).toBe(0);
  await resultsAfter(both);
  expect(node.written.get('/run/muster/alarms-boot.json')?.mode).toBe(0o600);
});

it.each(['{', 'null', '{"agents":1}'])('answers with the stored text %s on a full disk', async text => {
  node.written.set(alarmsPath('boot'), { text });
  vi.spyOn(node.files, 'write').mockRejectedValue(new Error('ENOSPC'));
  expect(await resultsAfter(both)).toEqual(both.results);
});

it.each<[string, Obstacle[], boolean, boolean]>([
  ['has finished', [], true, false],
  ['has not finished', [], false, true],
  ['has found it again', [stoppedResource], false, false],
  ['has come only as far as another', [{ ...stoppedResource, code: 'conflict', severity: 'warning' }], false, true],
])('an obstacle whose check %s', async (_, obstacles, isFinished, stands) => {
  await standingObstacles('cluster', [{ subject: 'a', obstacles: [stoppedResource], isFinished: true }], node.files);
  await standingObstacles('needs', [], node.files);
  const standing = await standingObstacles('cluster', [{ subject: 'a', obstacles, isFinished }], node.files);
  expect(standing).toEqual(stands ? [{ ...stoppedResource, message: earlier(stoppedResource.message) }] : []);
});
