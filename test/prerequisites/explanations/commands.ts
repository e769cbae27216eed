import type { ScriptedAnswer } from '../../harnesses/simulation/commands.ts';
import { specOf, type Explanation, type SettingsOf } from '../support/explain.ts';

type Row = Omit<Explanation, 'spec' | 'world'> & {
  readonly settings?: Partial<SettingsOf<'command'>>;
  readonly answer: ScriptedAnswer;
};

function rows(list: readonly Row[]): Explanation[] {
  return list.map(({ settings, answer, ...row }) => {
    const argv = settings?.command ?? ['san-check', 'lun0'];
    return {
      ...row,
      spec: specOf('command', { tryTimeout: 10_000, exit: [0], contains: undefined, ...settings, command: argv }),
      world: ({ commands }) => commands.answer(argv, answer),
    };
  });
}

export const commands: readonly Explanation[] = rows([
  { title: 'exits as wanted', answer: {}, status: 'met', reason: 'san-check lun0 exited with 0' },
  {
    title: 'exits with a code of `exit:`',
    settings: { exit: [0, 3] },
    answer: { exitCode: 3 },
    status: 'met',
    reason: 'san-check lun0 exited with 3',
  },
  {
    title: 'its output matches `contains:`',
    settings: { contains: '^paths: [2-9]' },
    answer: { stdout: 'lun0\npaths: 4\n' },
    status: 'met',
    reason: 'san-check lun0 exited with 0',
  },
  {
    title: 'another exit code, with the last line it said',
    answer: { exitCode: 1, stderr: 'looking\nlun0 has no path\n' },
    status: 'unmet',
    reason: 'san-check lun0 exited with 1: lun0 has no path',
  },
  {
    title: 'its output does not match',
    settings: { contains: '^paths: [2-9]' },
    answer: { stdout: 'paths: 1\n' },
    status: 'unmet',
    reason: 'the output of san-check lun0 does not match /^paths: [2-9]/: paths: 1',
  },
  {
    title: 'too slow',
    answer: { takes: Infinity },
    status: 'unmet',
    reason: 'san-check lun0 did not finish within 10s and was killed',
    hint: 'if it needs more time, raise `tryTimeout`',
  },
  {
    title: 'secrets among its arguments, and where it repeats them',
    settings: { command: ['san-check', '--password', 'hunter2'] },
    answer: { exitCode: 1, stderr: 'login with hunter2 refused\n' },
    status: 'unmet',
    reason: 'san-check --password *** exited with 1: login with *** refused',
  },
  {
    title: 'killed',
    answer: { exitCode: undefined, signal: 'SIGSEGV' },
    status: 'unmet',
    reason: 'san-check lun0 was killed by SIGSEGV',
  },
  {
    title: 'a path where nothing is yet',
    settings: { command: ['/srv/data/check'] },
    answer: { exitCode: undefined, spawnError: 'ENOENT' },
    status: 'unmet',
    reason: '/srv/data/check does not exist',
    hint: 'mount or install what contains it, or correct the path',
  },
  {
    title: 'not executable',
    settings: { command: ['/usr/local/bin/check'] },
    answer: { exitCode: undefined, spawnError: 'EACCES' },
    status: 'unmet',
    reason: '/usr/local/bin/check is not executable',
    hint: 'make it executable: chmod +x /usr/local/bin/check',
  },
  {
    title: 'no such program',
    answer: { exitCode: undefined, spawnError: 'ENOENT' },
    status: 'broken',
    reason: 'san-check does not exist',
    hint: 'install it, or give its full path',
  },
  {
    title: 'cannot be started',
    answer: { exitCode: undefined, spawnError: 'EAGAIN' },
    status: 'unknown',
    reason: 'san-check could not be started (EAGAIN)',
  },
]);
