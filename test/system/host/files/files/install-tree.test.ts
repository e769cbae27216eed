import { mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hostFiles } from '../../../../../src/system/host/files/files.ts';

let folder = '';
const at = (name: string) => join(folder, name);
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-tree-'));
});
afterEach(() => rm(folder, { recursive: true }));

test('writes with its folders and exactly the permissions asked for, and leaves nothing else behind', async () => {
  await hostFiles.write(at('a/b/file'), 'text', 0o666);
  expect(await readFile(at('a/b/file'), 'utf8')).toBe('text');
  expect((await stat(at('a/b/file'))).mode & 0o7777).toBe(0o666);
  await hostFiles.copy(at('a/b/file'), at('a/b/other'), 0o755);
  await hostFiles.copy(at('a/b/file'), at('a/b/other'), 0o711);
  expect(await hostFiles.digest(at('a/b/other'))).toEqual({ ...(await hostFiles.digest(at('a/b/file'))), mode: 0o711 });
  expect((await readdir(at('a/b'))).sort()).toEqual(['file', 'other']);
});

test('returns the SHA-256 of a file', async () => {
  await writeFile(at('file'), 'abc', { mode: 0o640 });
  expect(await hostFiles.digest(at('file'))).toEqual({
    sha256: 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad',
    mode: 0o640,
  });
});

test('a copy that fails leaves the old file and no other', async () => {
  await writeFile(at('file'), 'old');
  await expect(hostFiles.copy(at('missing'), at('file'), 0o644)).rejects.toThrow(/ENOENT/);
  expect(await readdir(folder)).toEqual(['file']);
  expect(await readFile(at('file'), 'utf8')).toBe('old');
});

test('a missing file is no error, but a mask or a folder in its place is', async () => {
  await symlink('/dev/null', at('mask'));
  expect(await hostFiles.digest(at('none/of/this'))).toBeUndefined();
  expect(await hostFiles.read(at('none'))).toBeUndefined();
  expect(await hostFiles.realPath(at('none'))).toBeUndefined();
  await hostFiles.remove(at('none'));
  await hostFiles.removeFolder(at('none'));
  await hostFiles.syncFolder(at('none'));
  await expect(hostFiles.digest(at('mask'))).rejects.toThrow(/is there and is not a plain file/);
  await expect(hostFiles.digest(folder)).rejects.toThrow(/is there and is not a plain file/);
});

test('only an empty folder is removed', async () => {
  await hostFiles.write(at('full/file'), '', 0o644);
  await hostFiles.removeFolder(at('full'));
  await hostFiles.syncFolder(at('full'));
  expect(await readdir(folder)).toEqual(['full']);
  await hostFiles.remove(at('full/file'));
  await hostFiles.removeFolder(at('full'));
  expect(await readdir(folder)).toEqual([]);
});

test('links are followed to where the file really is', async () => {
  await writeFile(at('file'), '');
  await symlink(at('file'), at('link'));
  expect(await hostFiles.realPath(at('link'))).toBe(await hostFiles.realPath(at('file')));
});
