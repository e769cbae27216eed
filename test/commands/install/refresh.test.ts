import { expect, test } from 'vitest';
import { commandLine } from '../support/command-line.ts';
import { stopOrder } from './support/lines.ts';

test('install --refresh rewrites the stop order after a change of the file', async () => {
  const { run, node } = commandLine();
  await run('install');
  node.tree.put('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { store: { unit: store } }\n');
  expect((await run('install', '--refresh')).code).toBe(0);
  expect(node.tree.text(stopOrder)).toContain('After=store.service');
});
