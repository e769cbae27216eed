import type * as Fs from 'node:fs';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../support/temporary-folder.ts';

let mountTable = '';
vi.doMock('node:fs', async original => {
  const fs = await original<typeof Fs>();
  const readFileSync = (path: string, encoding: BufferEncoding): string =>
    path === '/proc/self/mountinfo' ? mountTable : fs.readFileSync(path, encoding);
  return { ...fs, readFileSync };
});

// Test files share their modules, so this one loads its own and discards them afterwards.
vi.resetModules();
const { hostFiles } = await import('../../../../src/system/host/files/files.ts');
const { systemClock } = await import('../../../../src/system/host/clock.ts');
const { clearMountCache } = await import('../../../../src/system/host/files/mounts.ts');
const { createPathWatcher } = await import('../../../../src/system/host/files/watchers.ts');
afterAll(() => {
  vi.doUnmock('node:fs');
  vi.resetModules();
});

function pretendMount(path: string, type: string): void {
  mountTable = `2 1 0:2 / ${path} rw - ${type} source rw\n`;
  clearMountCache();
}

test.each(['xfs', 'nfs4', 'autofs'])('on %s, muster finds every path that the kernel finds', async type => {
  const folder = temporaryFolder();
  pretendMount(folder, type);
  mkdirSync(`${folder}/releases/1`, { recursive: true });
  writeFileSync(`${folder}/releases/ready`, '');
  symlinkSync('releases/1', `${folder}/current`);
  symlinkSync('current/../ready', `${folder}/upwards`);
  const latin1Name = Buffer.from(`${folder}/größe`, 'latin1');
  writeFileSync(latin1Name, '');
  symlinkSync(latin1Name, `${folder}/latin1`);

  const types = ['upwards', 'latin1', 'missing/file'].map(name => hostFiles.type(`${folder}/${name}`));
  expect(await Promise.all(types)).toEqual(['file', 'file', undefined]);
});

test('no call goes below an automount that has just failed', async () => {
  const folder = `${temporaryFolder()}/auto`;
  pretendMount(folder, 'autofs');
  expect(await hostFiles.type(`${folder}/ready`)).toBeUndefined();
  mkdirSync(`${folder}/ready`, { recursive: true });
  vi.spyOn(systemClock, 'now').mockReturnValue(0);
  onTestFinished(() => void vi.restoreAllMocks());
  const seen = [await hostFiles.type(`${folder}/ready`), await hostFiles.entry(`${folder}/ready`)];
  expect(seen).toEqual([undefined, undefined]);

  vi.spyOn(systemClock, 'now').mockReturnValue(Number.MAX_SAFE_INTEGER);
  expect(await hostFiles.type(`${folder}/ready`)).toBe('directory');
});

test('a path on an NFS root is polled', async () => {
  pretendMount('/', 'nfs4');
  const watching = new AbortController();
  onTestFinished(() => watching.abort());
  const changed = vi.fn();
  createPathWatcher({ listen: () => undefined }, 1)(`${temporaryFolder()}/ready`, changed, watching.signal);
  await expect.poll(() => changed.mock.calls.length, { timeout: 20_000 }).toBeGreaterThan(2);
});
