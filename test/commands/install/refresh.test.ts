import { expect, test } from 'vitest';
import { config } from '../../advice/support/node.ts';
import { commandLine } from '../support/command-line.ts';
import { stopOrder } from './support/lines.ts';
import { machine } from './support/machine.ts';

test('install --refresh rewrites the stop order after a change of the file', async () => {
  const { run, node } = commandLine();
  await run('install');
  node.tree.put('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { store: { unit: store } }\n');
  expect((await run('install', '--refresh')).code).toBe(0);
  expect(node.tree.text(stopOrder)).toContain('After=store.service');
});

test('the next refresh repeats a reload that has not taken place, and only that once', async () => {
  const node = machine({ 'store.service': {} });
  await node.install(config('prerequisites: { san: { path: /srv/san } }'));
  const changed = config('prerequisites: { store: { unit: store } }');
  // The flag and the drop-in are the two changes before the reload.
  node.killAfter(2);
  await expect(node.refresh(changed)).rejects.toThrow('before: reload');
  node.killAfter(Infinity);

  node.changes.length = 0;
  await node.refresh(changed);
  await node.refresh(changed);
  expect(node.changes.filter(change => change.startsWith('reload'))).toHaveLength(1);
});
