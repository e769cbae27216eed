import { expect, test } from 'vitest';
import { commandLine } from '../support/command-line.ts';
import { distribution } from './support/machine.ts';

test.each([
  ['install', ['install'], /^muster: needs-root: muster install changes what systemd starts at boot: run it as root/],
  ['uninstall', ['uninstall'], /run it as root, or only look with: muster uninstall --dry-run/],
  ['plan --fix', ['plan', '--fix'], /^muster: needs-root: muster plan --fix writes below .*: run it as root/],
])('%s needs root, and says so', async (_, argv, message) => {
  const { run, node } = commandLine({ userId: 1000 });
  const { code, err } = await run(...argv);
  expect([code, err]).toEqual([2, expect.stringMatching(message)]);
  expect(node.enabledUnits()).toEqual(distribution);
});

test('a dry run needs no root and no lock', async () => {
  const { run, released } = commandLine({ userId: 1000 });
  expect(await run('install', '--dry-run')).toMatchObject({ code: 0, err: 'dry run: nothing was changed\n' });
  expect(released).toEqual([]);
});

test('two at once: the second one ends with 75', async () => {
  const { run } = commandLine({ lock: () => Promise.resolve({ acquired: false, holder: '' }) });
  expect(await run('install')).toMatchObject({
    code: 75,
    err: 'muster: install-in-progress: nothing was done, because another muster install or uninstall is in progress; try again when it has finished\n',
  });
});
