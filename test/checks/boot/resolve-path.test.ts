import { expect, it } from 'vitest';
import { resolvePath, tracePath } from '../../../src/checks/boot/resolve-path.ts';
import { look } from '../../../src/checks/node-facts.ts';
import type { FileEntry } from '../../../src/ports.ts';
import { noFiles } from '../../../src/rehearsal/script.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { config } from '../support/node.ts';

function nodeWith(links: Record<string, string>) {
  const entry = (path: string) => Promise.resolve({ target: links[path] } as FileEntry);
  const read = () => Promise.resolve('1 1 0:1 / /nas rw - nfs nas:/a rw');
  return look(config(''), { systemd: fakeSystemd({}), files: { ...noFiles, entry, read } });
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
  expect(await resolvePath(path, nodeWith(links))).toBe(resolved);
});

it('lists the links on the way', async () => {
  expect(await tracePath('/a/b', nodeWith({ '/a': 'x' }))).toEqual(['/a', '/x', '/x/b', '/x/b']);
});
