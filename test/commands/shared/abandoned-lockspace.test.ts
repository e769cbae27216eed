/** A start of the cluster would reset a node with a lockspace that no dlm_controld serves. */
import { expect, test } from 'vitest';
import { node, type NodeOptions } from '../support/node.ts';

type Node = ReturnType<typeof node>;

function abandon({ world }: Node): void {
  for (const path of ['/sys/kernel/dlm/spool/id', '/proc/1/comm']) world.host.files.put(path);
}

function nodeWithLockspace(options: NodeOptions = {}): Node {
  const testNode = node(options);
  abandon(testNode);
  return testNode;
}

test.each([[['up']], [['up', '--recover', '--yes']], [['release']]])(
  'muster %j starts nothing, and says to reboot',
  async argv => {
    const testNode = nodeWithLockspace();
    const { code, err } = await testNode.run(...argv);
    expect([code, testNode.requests()]).toEqual([1, []]);
    expect(err).toMatch(/^muster: needs-reboot: .*\(spool\).*systemctl reboot/);
  },
);

test.each<[string, NodeOptions]>([
  ['down', {}],
  ['left with corosync alone', { daemons: { corosync: { initially: 'active' } } }],
])('status has no other advice for a node that is %s', async (_, options) => {
  const testNode = nodeWithLockspace(options);
  for (const format of ['text', 'json']) {
    const { out } = await testNode.run('status', '--format', format);
    expect(out).toContain('reboot this node');
    expect(out).not.toContain('muster up');
  }
  expect((await testNode.run('status', '--check')).code).toBe(2);
});

test('a run that leaves an abandoned lockspace does not retry the stack, and advises a reboot', async () => {
  const file = 'version: 1\nstack: { attempts: 2 }\nservices: [corosync, { unit: pacemaker, attempts: 1 }]\n';
  const testNode = node({ file, daemons: { pacemaker: { starts: [{ takes: 2000, ends: { exitStatus: 1 } }] } } });
  testNode.world.host.clock.schedule(1000, () => abandon(testNode));
  const report = JSON.parse((await testNode.run('up', '--format', 'json')).out) as { advice: string };
  expect(report.advice).toMatch(/^reboot this node.*--force$/);
  expect(testNode.requests().filter(request => request.startsWith('start pacemaker'))).toHaveLength(1);
});
