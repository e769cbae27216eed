/** A daemon's own log file, read by the real programs. */
import { execFileSync, spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readDaemonLogFile } from '../../../../src/cluster/logs/unit-log.ts';
import type { CommandRunner } from '../../../../src/system/ports.ts';
import { temporaryFolder } from '../../../system/host/support/temporary-folder.ts';

const lineOf = (text: string): string => `Nov 22 11:40:47 [71] n1 corosync error   [MAIN  ] ${text}\n`;

const commands: CommandRunner = {
  run([program = '', ...args], { timeout }) {
    const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8', timeout });
    if (error) throw error;
    const end = { exitCode: status ?? undefined, signal: undefined, timedOut: false, spawnError: undefined };
    return Promise.resolve({ ...end, stdout, stderr });
  },
  follow: () => Promise.reject(new Error('a log file is not followed')),
};

function linesIn(path: string): Promise<string[]> {
  const files = { read: () => Promise.resolve(`logging {\n  to_syslog: no\n  logfile: ${path}\n}\n`) };
  const options = { timeout: 60_000, signal: new AbortController().signal };
  return readDaemonLogFile('corosync.service', { commands, files }, new Date('2026-11-22T11:40:46'), options);
}

test.each([3, 5000])('gives at most the last 50 of %i lines', async length => {
  const path = join(temporaryFolder(), 'log');
  const texts = Array.from({ length }, (_, index) => `line ${index}`);
  writeFileSync(path, texts.map(lineOf).join(''));
  expect(await linesIn(path)).toEqual(texts.slice(-50).map(text => `[MAIN  ] ${text}`));
});

test('follows no link', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'other'), lineOf('of another file'));
  symlinkSync('other', join(folder, 'log'));
  expect(await linesIn(join(folder, 'log'))).toEqual([]);
});

test('does not wait at a FIFO', async () => {
  const path = join(temporaryFolder(), 'log');
  execFileSync('mkfifo', [path]);
  expect(await linesIn(path)).toEqual([]);
});
