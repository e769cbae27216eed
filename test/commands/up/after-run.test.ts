import { expect, test } from 'vitest';
import { bootId, node, type NodeOptions } from '../support/node.ts';

async function toldAtBoot(options: NodeOptions) {
  const lines: string[] = [];
  const testNode = node({
    ...options,
    system: {
      writeToSystemConsole: line => Promise.resolve(void lines.push(line)),
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 401, version: '0.1.0' }),
    },
  });
  await testNode.run('up');
  return lines;
}

test('a failed boot writes its reason and remedy on the console', async () => {
  const lines = await toldAtBoot({ daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } });
  expect(lines).toEqual([
    expect.stringMatching(/^muster: failed: corosync\.service/),
    'to do: see why:',
    '    systemctl status corosync.service',
    '    journalctl -b -u corosync.service',
    'then:',
    '    muster up',
  ]);
});

test.each<[string, NodeOptions]>([
  ['that is ready', {}],
  ['that begins again by itself', { file: 'version: 1\ndeadline: 5s\nprerequisites: { gone: { path: /srv/gone } }\n' }],
])('a boot %s writes nothing on the console', async (_, options) => {
  expect(await toldAtBoot(options)).toEqual([]);
});
