import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, test, vi } from 'vitest';
import { clearMountCache } from '../../../../src/system/host/files/mounts.ts';
import { findRemoteSearchPathFolders } from '../../../../src/system/host/programs/search-path.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  clearMountCache();
});

test.each([
  ['nfs4', ['/usr/local/sbin', '/usr/local/bin']],
  ['xfs', []],
])('with /usr/local on %s, the remote folders are %j', async (type, folders) => {
  vi.spyOn(fs, 'readFileSync').mockReturnValue(`30 1 0:50 / /usr/local rw - ${type} source rw\n`);
  syncBuiltinESMExports();
  clearMountCache();
  expect(await findRemoteSearchPathFolders()).toEqual(folders);
});
