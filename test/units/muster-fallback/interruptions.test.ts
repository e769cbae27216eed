/** Something changes between a decision of the script and its command. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { Machine } from './support/machine.ts';
import { clusterRuns, ended, fallBack, musterEnds, parkedNode, stopAlone, waitingNode } from './support/scenes.ts';

test('a stop that a re-exec has cut short is repeated before the daemons lose their jobs', () => {
  const node = waitingNode('app.service follows enabled watched', 'shop.service follows enabled watched');
  node.beforeCommand('stop', () => {
    node.set('shop.service', { Job: '' });
    node.begin('systemd-is-deaf');
  });
  node.at(1, () => node.end('systemd-is-deaf'));
  expect(node.run('gate-ended').orders.filter(order => order.startsWith('stop'))).toEqual([
    stopAlone('shop.service', 'app.service'),
    stopAlone('app.service'),
    stopAlone(corosync, pacemaker),
  ]);
});

test('a oneshot that has run since the decision gets no request', () => {
  const node = parkedNode('import.service follows', 'app.service follows');
  clusterRuns(node);
  node.beforeCommand('reset-failed', () => node.set('import.service', ended));
  expect(node.run('unpark').started).toEqual(['app.service']);
});

test('the fallback starts the cluster after a re-exec of a minute', () => {
  const node = parkedNode();
  node.beforeCommand('reset-failed', () => node.begin('systemd-is-deaf'));
  node.at(80, () => node.end('systemd-is-deaf'));
  const { calls } = node.run('watch', { seconds: 100, slowness: 5 });
  expect(calls.filter(({ command }) => command.startsWith('systemctl start'))).toMatchObject([{ at: 80 }]);
});

test('the removal ends even if systemd never answers', () => {
  const node = parkedNode();
  node.begin('systemd-is-deaf');
  expect(node.run('hand-back', { seconds: 200, slowness: 5 })).toMatchObject({ status: 0, at: 90 });
});

test('a refused unit delays nothing, and the others get no second request', () => {
  const node = parkedNode('bad.service follows', 'app.service follows');
  node.set('bad.service', { LoadState: 'bad-setting' });
  const { started, at } = fallBack(node);
  expect(started).toEqual([corosync, pacemaker, 'bad.service', 'app.service', 'bad.service', 'bad.service']);
  expect(at).toBe(fallBack(parkedNode()).at);
});

const lines = ['db.service needs enabled', 'app.service follows enabled'];
const nothing = (): void => undefined;

test.each([
  ['a killed gate', 'gate-ended', waitingNode, nothing],
  ['the removal', 'hand-back', waitingNode, nothing],
  ['a late start', 'unpark', parkedNode, clusterRuns],
  ['the fallback before parking', 'watch', waitingNode, nothing],
  ['the fallback after parking', 'watch', parkedNode, nothing],
  ['the end of the watch', 'watch', waitingNode, musterEnds],
] as const)('%s gives the same orders if the first try of each command is lost', (_, verb, createNode, arrange) => {
  const ordersOn = (node: Machine): readonly string[] => {
    arrange(node);
    node.set('app.service', { RefuseManualStart: 'yes' });
    return node.run(verb, { slowness: 5 }).orders;
  };
  const disturbed = createNode(...lines);
  disturbed.begin('first-tries-are-lost');
  const expected = ordersOn(createNode(...lines));
  expect(expected).not.toEqual([]);
  expect(ordersOn(disturbed)).toEqual(expected);
});
