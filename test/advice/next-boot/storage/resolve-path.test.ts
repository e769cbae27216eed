import { expect, it } from 'vitest';
import { createNodeFacts } from '../../../../src/advice/checks/node-facts.ts';
import { resolveSymlinks, traceSymlinkResolution } from '../../../../src/advice/next-boot/storage/resolve-path.ts';
import { emptyFileSystem } from '../../../../src/commands/rehearse/fake-checks.ts';
import type { FileEntry } from '../../../../src/system/ports.ts';
import { fakeSystemd } from '../../support/fake-systemd.ts';
import { config } from '../../support/node.ts';

function nodeWith(links: Record<string, string>) {
  const entry = (path: string) => Promise.resolve({ target: links[path] } as FileEntry);
  const read = () => Promise.resolve('1 1 0:1 / /nas rw - nfs nas:/a rw');
  return createNodeFacts(config(''), { systemd: fakeSystemd({}), files: { ...emptyFileSystem, entry, read } });
}

it.each([
  ['//a/./b/', {}, '/a/b'],
  ['/a/b/c', { '/a/b': 'x' }, '/a/x/c'],
  ['/a/b/c', { '/a/b': '/x', '/x': 'y' }, '/y/c'],
  ['/a/../c', { '/a': '/x/y' }, '/x/c'],
  ['/a', { '/a': '/' }, '/'],
  ['/loop', { '/loop': 'loop' }, '/loop'],
  ['/nas', { '/nas': 'never read' }, '/nas'],
])('%s with the links %o is %s', async (path, links, resolved) => {
  expect(await resolveSymlinks(path, nodeWith(links))).toBe(resolved);
});

it('lists the links on the way', async () => {
  expect(await traceSymlinkResolution('/a/b', nodeWith({ '/a': 'x' }))).toEqual(['/a', '/x', '/x/b', '/x/b']);
});
