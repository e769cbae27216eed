import { spawnSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  convertShellExitToSpawnError,
  wrapInCleanEnvironment,
} from '../../../../src/system/host/programs/through-shell.ts';
import type { CommandResult } from '../../../../src/system/ports.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

function script(text: string, name = 'check'): string {
  const path = join(temporaryFolder(), name);
  writeFileSync(path, text, { mode: 0o755 });
  return path;
}

// /bin/sh is dash on Debian, and bash on RHEL and SLES.
describe.each(['/bin/sh', '/bin/bash'])('a program that %s starts', shell => {
  function run(...argv: string[]): CommandResult {
    const sh = join(temporaryFolder(), 'sh');
    symlinkSync(shell, sh);
    const words = wrapInCleanEnvironment(argv, { PATH: '/usr/bin:/bin' }).map(word => (word === '/bin/sh' ? sh : word));
    const env = { PATH: '/usr/bin:/bin', http_proxy: 'of the caller' };
    const { status, stdout, stderr } = spawnSync(sh, words.slice(1), { encoding: 'utf8', env });
    const end = { exitCode: status ?? undefined, signal: undefined, timedOut: false, spawnError: undefined };
    return convertShellExitToSpawnError({ ...end, stdout, stderr });
  }

  it('gets its arguments as they are', () => {
    expect(run('printf', '[%s]', '$HOME', 'a  b', '', '*', '; true').stdout).toBe('[$HOME][a  b][][*][; true]');
  });

  it('gets no variable of the caller', () => {
    expect(run('printenv', 'PATH', 'http_proxy').stdout).toBe('/usr/bin:/bin\n');
  });

  it('needs no #! line, and may have = in its name', () => {
    expect(run(script('echo yes\n', 'a=b'))).toMatchObject({ exitCode: 0, stdout: 'yes\n' });
  });

  it.each([
    ['no-such-program', 'ENOENT'],
    ['/no/such/program', 'ENOENT'],
    ['/etc/passwd/none', 'ENOENT'],
    ['/etc/passwd', 'EACCES'],
    ['/etc', 'EACCES'],
  ])('and that is %s could not be started: %s', (program, spawnError) => {
    expect(run(program)).toMatchObject({ exitCode: undefined, spawnError });
  });

  it('could not be started without its interpreter', () => {
    expect(run(script('#!/no/such/shell\n'))).toMatchObject({ exitCode: undefined, spawnError: 'ENOENT' });
  });

  it.each([
    ['no-such-program', 127],
    ['/etc/passwd', 126],
  ])('and that itself cannot start %s keeps its exit status', (line, exitCode) => {
    expect(run(script(`${line}\n`))).toMatchObject({ exitCode, spawnError: undefined });
  });
});
