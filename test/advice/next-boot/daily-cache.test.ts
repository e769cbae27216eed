import { beforeEach, expect, it, vi } from 'vitest';
import { runWithDailyCache, type DailyCacheRequest } from '../../../src/advice/next-boot/daily-cache.ts';
import { ChangingNode } from '../support/changing-node.ts';

const minute = 60_000;
const question: DailyCacheRequest<string> = {
  key: 'db',
  paths: ['/agent'],
  values: [1],
  isAlarm: answer => answer === 'bad',
};
let node: ChangingNode;
beforeEach(() => {
  node = new ChangingNode();
  node.touch('/agent', { type: 'symlink', target: '/script' });
});

async function runs(
  answer: string | undefined,
  changes: Partial<typeof question> = {},
  isThorough = false,
): Promise<boolean> {
  const run = vi.fn(() => Promise.resolve(answer));
  expect(await runWithDailyCache({ ...question, ...changes }, { ports: node.ports, isThorough }, run)).toBe(answer);
  return run.mock.calls.length > 0;
}

it.each([
  ['/agent', true],
  ['/script', true],
  ['/var/lib/dpkg/status', true],
  ['/var/lib/rpm/rpmdb.sqlite', true],
  ['/var/lib/rpm/Packages', true],
  ['/var/lib/rpm/Packages.db', true],
  ['/var/lib/pacemaker/cib/cib.xml', false],
])('after a change of %s, the program runs again: %s', async (path, isRepeated) => {
  await runs('good');
  node.touch(path);
  expect(await runs('good')).toBe(isRepeated);
});

it.each([undefined, '/older'])('runs it again if a link now leads to %s', async target => {
  await runs('good');
  node.touch('/agent', { type: 'symlink', target });
  expect(await runs('good')).toBe(true);
});

it.each([{ key: 'web' }, { values: [2] }, { paths: ['/other'] }])('runs it again for %j', async changes => {
  await runs('good', { paths: ['/missing'] });
  expect(await runs('good', { paths: ['/missing'], ...changes })).toBe(true);
});

it.each<[(string | undefined)[], number]>([
  [['good'], 1440],
  [['bad'], 0],
  [['bad', 'good'], 1440],
  [[undefined], 0],
  [[undefined, undefined], 10],
  [Array.from({ length: 3 }), 60],
  [Array.from({ length: 4 }), 360],
  [Array.from({ length: 5 }), 1440],
  [[undefined, 'good', undefined], 0],
  [['bad', undefined, undefined, undefined], 10],
])('after the answers %j, monitoring waits %i minutes', async (answers, minutes) => {
  for (const answer of answers) expect(await runs(answer, {}, true)).toBe(true);
  node.now += minutes * minute - 1;
  expect(await runs(answers.at(-1))).toBe(false);
  node.now++;
  expect(await runs('good')).toBe(true);
});

it('counts time-outs anew after a change', async () => {
  await runs(undefined);
  node.touch('/script');
  expect([await runs(undefined), await runs(undefined)]).toEqual([true, true]);
});

it('caches nothing if the program crashes', async () => {
  const asking = runWithDailyCache<string>(question, { ports: node.ports, isThorough: false }, () =>
    Promise.reject(new Error('bug')),
  );
  await expect(asking).rejects.toThrow('bug');
  expect(node.written.size).toBe(0);
});

it('writes the cache for root only, and without the input values', async () => {
  await runs('good', { values: 'secret' });
  expect([...node.written]).toEqual([
    [expect.stringMatching(/^\/run\/muster\/answer-/), { text: expect.not.stringContaining('secret'), mode: 0o600 }],
  ]);
});

it('answers with a damaged file on a full disk', async () => {
  vi.spyOn(node.files, 'read').mockResolvedValue('{');
  vi.spyOn(node.files, 'write').mockRejectedValue(new Error('ENOSPC'));
  expect(await runs('good')).toBe(true);
});
