import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, test, vi } from 'vitest';
import { forgetMounts } from '../../src/host/mounts.ts';
import { remoteSearchFolders } from '../../src/host/search-path.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  forgetMounts();
});

test.each([
  ['nfs4', ['/usr/local/sbin', '/usr/local/bin']],
  ['xfs', []],
])('with /usr/local on %s, the remote folders are %j', async (type, folders) => {
  vi.spyOn(fs, 'readFileSync').mockReturnValue(`30 1 0:50 / /usr/local rw - ${type} source rw\n`);
  syncBuiltinESMExports();
  forgetMounts();
  expect(await remoteSearchFolders()).toEqual(folders);
});
