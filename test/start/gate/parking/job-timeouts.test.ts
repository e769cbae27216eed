import { expect, test } from 'vitest';
import { follows, lateBy, multiUser, startsOfAll } from '../support/boot.ts';

test.each([
  { jobTimeout: 4000, parkedAt: 3000 },
  { jobTimeout: 59_500, parkedAt: 30_000 },
  { jobTimeout: 900_000, parkedAt: 90_000 },
])('a job timeout of $jobTimeout ms ends the boot at $parkedAt', async ({ jobTimeout, parkedAt }) => {
  const node = await lateBy(200_000, { enabled: [{ name: 'init.scope' }, { ...follows, jobTimeout }] });
  await node.run('up');
  expect(startsOfAll(node, [multiUser, follows.name])).toEqual([[parkedAt], [200_300]]);
});
