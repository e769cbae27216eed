import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

/** A file system whose program answers nothing, as a network file system whose server is gone; it ends with this shell. */
const mounted = `
exec 3<>/dev/fuse
mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 silent "$1/silent"
shift
"$@" 3>&-`;
const program = new URL('../../../src/main.ts', import.meta.url).pathname;

test('paths on a file system that hangs are told as such, and hold up neither the others nor the end', () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'silent'));
  const file = join(folder, 'muster.yaml');
  const path = (name: string) => `  ${name}: { path: ${folder}/silent/${name} }\n`;
  writeFileSync(file, `version: 1\nprerequisites:\n${['a', 'b', 'c', 'd'].map(path).join('')}  here: { path: /etc }\n`);
  const check = [process.execPath, program, 'check', '--config', file, 'a', 'b', 'c', 'd', 'here'];
  const { status, stdout, error } = spawnSync('unshare', ['--mount', 'bash', '-c', mounted, 'bash', folder, ...check], {
    encoding: 'utf8',
    timeout: 60_000,
    killSignal: 'SIGKILL',
  });
  expect([error, status], stdout).toEqual([undefined, 1]);
  expect(stdout.match(/^unknown .* did not answer within 5s$/gm)).toHaveLength(4);
  expect(stdout).toMatch(/^met +here /m);
});
