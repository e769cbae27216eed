import { expect, test } from 'vitest';
import { hostCommands } from '../../../../src/system/host/programs/run-program.ts';
import { captureDebugLog } from '../../../support/debug-lines.ts';

const options = { timeout: 60_000, signal: new AbortController().signal };

test.each([
  [['false', '--one-shot'], {}, '`false --one-shot`', 'exit 1'],
  [['true', '--password', 'hunter2'], {}, '`true --password ***`', 'exit 0'],
  [['echo', 'hunter2'], { outside: true }, '`echo`', 'exit 0'],
  [['/bin/login-to hunter2'], { outside: true }, '`/bin/login-to`', 'not run (ENOENT)'],
  [['true', 'muster-look-0123abcd-7-1.service'], {}, '`true muster-look-*-7-1.service`', 'exit 0'],
  [['cat'], { input: 'hunter2' }, '`cat`', 'exit 0'],
  [['sleep', '1000'], { timeout: 1 }, '`sleep 1000`', 'timed out'],
])('%j is logged with its time and result, and without secrets', async (argv, more, name, result) => {
  const lines = captureDebugLog();
  await hostCommands.run(argv, { ...options, ...more });
  expect(lines).toEqual([`program ${name}: started`, `program ${name}: ${result} after 2.0 ms`]);
});
