import { expect, it } from 'vitest';
import { listFilesRecursively, readLatestChangeTimeInTree } from '../../../src/advice/next-boot/file-changes.ts';
import { askNode } from './support/running-node.ts';

it.each([
  ['/a', true],
  ['/a/b', true],
  ['/a/b/c/d', true],
  ['/a/b/c/d/e', false],
  ['/b', false],
])('a change of %s is one of /a: %s', async (path, counts) => {
  const setup = { files: { '/a/b/c/d/e': '', '/a/old': '' }, changeTimes: { [path]: 0 } };
  expect((await askNode(setup, ({ files }) => readLatestChangeTimeInTree('/a', files))) > 0).toBe(counts);
});

it('a missing path has never changed', async () => {
  expect(await askNode({}, ({ files }) => readLatestChangeTimeInTree('/a', files))).toBe(0);
});

it('lists files without their backups', async () => {
  const names = 'b/c b.old.conf b~ b.bak b.old b.orig b.swp b.dpkg-new b.rpmnew b.rpmsave .b scripts/b'.split(' ');
  const listed = await askNode({ changed: names.map(name => `/a/${name}`) }, ({ files }) =>
    listFilesRecursively(['/a', '/gone'], files),
  );
  expect(listed).toEqual(['/a/b/c', '/a/b.old.conf']);
});
