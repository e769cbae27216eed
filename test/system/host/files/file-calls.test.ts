import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { getErrorCode } from '../../../../src/system/host/error-code.ts';
import { createFileToolRunner } from '../../../../src/system/host/files/file-access.ts';
import {
  createLimitedReadCall,
  lstat,
  readdir,
  readlink,
  realpath,
  stat,
  statfs,
  type FileCall,
  type FileStatus,
} from '../../../../src/system/host/files/file-calls.ts';
import { findMountForPath } from '../../../../src/system/host/files/mounts.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const odd = "-größe: it's\n%n *";
const allNames = ['missing\nname', odd, 'loop', 'link', 'link/below', 'dangling', 'empty', 'fifo', '.'];

async function expectSameResults<Value>(
  call: FileCall<Value>,
  pick: (value: Value) => unknown,
  names = allNames,
): Promise<void> {
  const folder = temporaryFolder();
  writeFileSync(`${folder}/${odd}`, Buffer.from([0xff, 0xfe, 0, 0x80, 10, 1, 2]));
  for (const [name, target] of Object.entries({ link: odd, loop: 'loop', dangling: 'nothing' }))
    symlinkSync(target, `${folder}/${name}`);
  mkdirSync(`${folder}/empty`);
  execFileSync('mkfifo', [`${folder}/fifo`]);

  const paths = names.map(name => `${folder}/${name}`);
  const results = await call.inChild(paths, createFileToolRunner(findMountForPath(folder)));
  const inChild = results.map(result => (result instanceof Error ? getErrorCode(result) : pick(result)));
  expect(inChild).toEqual(await Promise.all(paths.map(path => call.inProcess(path).then(pick, getErrorCode))));
}

const fields = ({ mode, uid, ino, mtimeMs, ctimeMs }: FileStatus) => [mode, uid, ino, mtimeMs, ctimeMs];

test.each([
  ['stat', () => expectSameResults(stat, fields)],
  ['lstat', () => expectSameResults(lstat, fields)],
  ['readlink', () => expectSameResults(readlink, String, ['link', 'dangling', 'missing'])],
  ['realpath', () => expectSameResults(realpath, String)],
  ['readdir', () => expectSameResults(readdir, names => names)],
  ['statfs', () => expectSameResults(statfs, ({ bsize, blocks }) => [bsize, blocks])],
  ['read without a limit', () => expectSameResults(createLimitedReadCall(Infinity), bytes => [...bytes])],
  ['read', () => expectSameResults(createLimitedReadCall(5), bytes => [...bytes])],
])('%s has the same results and errors in a child process', (_name, compare) => compare());

test('a missing tool is not taken for a missing path', async () => {
  await expect(createFileToolRunner(findMountForPath('/'))(['no-such-tool'])).rejects.toThrow(
    'the program no-such-tool could not be run',
  );
});
