/**
 * Starts programs through /bin/sh, so that they behave the same by hand and under systemd. systemd alone would refuse a
 * script without `#!`, and add variables of its own. The shell also searches for the program, because a hanging file
 * system must not block muster.
 */
import type { CommandResult } from '../../ports.ts';

/** The shell begins its own error messages with this name, which sets them apart from those of the program. */
const shellName = 'muster-exec';
const shellErrorPattern = new RegExp(`^${shellName}: .*`, 'm');
/** The exit statuses of a POSIX shell for a program that it cannot start. */
const notExecuted = 126;
const notFound = 127;

/** Wraps argv in a shell that interprets none of the words, and that replaces itself with the program. */
export function wrapInShellExec(argv: readonly string[]): string[] {
  return ['/bin/sh', '-c', 'exec "$@"', shellName, ...argv];
}

/**
 * Builds the command line `sh` → `env -i` → `sh` → program, so that the program gets only the given environment
 * variables. The first shell gives the program the SELinux domain that muster itself gets from the shell in
 * muster.service. The second is needed because env would mistake a program path that contains `=` for a variable.
 */
export function wrapInCleanEnvironment(
  argv: readonly string[],
  environment: Readonly<Record<string, string>>,
): string[] {
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  return wrapInShellExec(['/usr/bin/env', '-i', ...variables, ...wrapInShellExec(argv)]);
}

/**
 * Detects that /bin/sh could not start the program, and replaces the shell's exit status 126 or 127 by a `spawnError`
 * such as ENOENT.
 */
export function convertShellExitToSpawnError(result: CommandResult): CommandResult {
  const { exitCode, stderr } = result;
  if (exitCode !== notExecuted && exitCode !== notFound) return result;
  const [message] = shellErrorPattern.exec(stderr) ?? [];
  if (message === undefined) return result;
  return { ...result, exitCode: undefined, stderr: '', spawnError: parseErrorCode(message, exitCode) };
}

function parseErrorCode(message: string, exitCode: number): string {
  // A reload garbles the "$@" of a transient unit that has not begun. systemd 252 makes it `$$@`, and 257 `PID@`.
  if (/exec: (\$+|\d+)@: /.test(message)) return 'systemd has reloaded in that moment';
  if (/(Permission denied|Is a directory)$/i.test(message)) return 'EACCES';
  if (exitCode === notFound || /(No such file or directory|Not a directory)$/.test(message)) return 'ENOENT';
  return 'ENOEXEC';
}
