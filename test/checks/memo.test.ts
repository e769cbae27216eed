import { expect, it } from 'vitest';
import { memoPath } from '../../src/checks/memo.ts';
import { nextBootOf, type Setup } from '../outlook/support/running-node.ts';

it.each<[string, boolean, Setup, Setup]>([
  ['nothing has changed', false, {}, {}],
  ['an unrelated file has changed', false, {}, { changed: ['/etc/motd'] }],
  ['an input has changed', true, {}, { changed: ['/etc/hosts'] }],
  ['the prerequisites have changed', true, {}, { it: 'path: /etc' }],
  [
    'corosync has other members',
    true,
    {},
    { commands: { 'corosync-cmapctl': { stdout: 'runtime.members.2.status (str) = left' } } },
  ],
  ['the last answer was an alarm', true, { commands: { 'corosync -t': { exitCode: 8, stderr: 'parser error' } } }, {}],
  ['the memo is damaged', true, {}, { files: { [memoPath]: '{}' } }],
  ['muster plan asks', true, {}, { isQuick: false }],
])('if %s, the dear checks run again: %s', async (_, isRepeated, first, second) => {
  const written = new Map<string, string>();
  await nextBootOf({ written, ...first });
  const { calls } = await nextBootOf({ written, isQuick: true, ...second });
  expect(calls.includes('corosync -t')).toBe(isRepeated);
});
