import { expect, test } from 'vitest';
import { runForExitCode } from '../../../../src/system/host/programs/exit-code.ts';

test.each([
  ['exit 3', 3],
  ['kill -KILL $$', null],
])('`%s` gives the exit code %s', async (script, code) => {
  expect(await runForExitCode('/bin/sh', ['-c', script], { stdio: 'ignore' })).toBe(code);
});

test('rejects if the program is missing', async () => {
  await expect(runForExitCode('/no/such/program', [], { stdio: 'ignore' })).rejects.toThrow('ENOENT');
});
