/** Something changes between a decision of the script and its command. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { clusterRuns, ended, parkedNode, stopAlone, waitingNode } from './support/scenes.ts';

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
