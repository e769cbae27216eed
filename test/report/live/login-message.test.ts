import { expect, test } from 'vitest';
import { loginMessagePath } from '../../../src/start/gate/login-message.ts';
import { memoryTree } from '../../commands/install/support/memory-tree.ts';
import { bootId, node, type CliNode, type NodeOptions } from '../../commands/support/node.ts';

const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data } }\n';
const identity = () => ({ host: 'n1', bootId, trigger: 'boot' as const, pid: 401, version: '0.1.0' });

function booting(options: NodeOptions): { machine: CliNode; login: () => string | undefined } {
  const tree = memoryTree();
  return {
    machine: node({ ...options, tree, system: { identity } }),
    login: () => (tree.content.has(loginMessagePath) ? tree.text(loginMessagePath) : undefined),
  };
}

test('a boot that waits has a login message until its cluster runs', async () => {
  const { machine, login } = booting({ file: waiting });
  const run = await machine.begin('up');
  await machine.world.host.clock.advance(2000);
  expect(login()).toBeUndefined();
  await machine.world.host.clock.advance(2000);
  expect(login()).toMatch(/^muster waits for its prerequisites .*\nTo see why: muster status\n.*: muster down\n$/);
  machine.world.host.files.put('/srv/data');
  await run.end();
  expect(login()).toBeUndefined();
});

test.each<[string, NodeOptions]>([
  ['muster holds this node', { cmdline: 'nocluster' }],
  ['muster could not start', { daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } }],
])('"%s" stays after the run, until muster down', async (words, options) => {
  const { machine, login } = booting(options);
  await machine.run('up');
  expect(login()).toContain(words);
  await machine.run('down');
  expect(login()).toBeUndefined();
});

test('a node in its cluster has none, even if pcsd fails', async () => {
  const { machine, login } = booting({ daemons: { pcsd: { starts: [{ ends: { exitStatus: 1 } }] } } });
  expect((await machine.run('up')).code).toBe(1);
  expect(login()).toBeUndefined();
});
