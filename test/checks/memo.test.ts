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

it.each<[string, boolean, Setup, Setup]>([
  ['nothing has changed', false, {}, {}],
  ['its program has changed', true, {}, { changed: ['/opt/probe'] }],
  ['it has failed', true, { commands: { '/opt/probe': { exitCode: 1 } } }, {}],
])('if %s, monitoring runs the command of a prerequisite again: %s', async (_, isRepeated, first, second) => {
  const always: Setup = {
    it: 'command: [/opt/probe]',
    commands: { '/opt/probe': {} },
    files: { '/opt/probe': '' },
    lastBoot: 'met',
    written: new Map(),
  };
  await nextBootOf({ ...always, ...first });
  const { calls } = await nextBootOf({ ...always, isQuick: true, ...second });
  expect(calls.includes('/opt/probe')).toBe(isRepeated);
});
