import { expect, test } from 'vitest';
import { commandLine } from '../support/command-line.ts';

test('each step is listed with --verbose in the past tense, and in a dry run as a plan', async () => {
  const { run } = commandLine();
  expect((await run('install', '--dry-run')).out.split('\n')).toContain('would enable muster.service');
  expect((await run('install', '--verbose')).out.split('\n')).toContain('enabled muster.service');
});

test('an installation that fails half-way lists its changes, and says how to continue', async () => {
  const { run, node } = commandLine();
  node.killAfter(5);
  const { code, out, err } = await run('install');
  expect([code, out]).toEqual([1, 'wrote 3 files under /usr/local\n']);
  expect(err).toMatch(/^muster: install-unfinished: .*the steps above are done .*\n$/);
});
