/** Something changes between a decision of the script and its command. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import type { Machine } from './support/machine.ts';
import {
  active,
  clusterRuns,
  ended,
  fallBack,
  musterEnds,
  parkedNode,
  stopAlone,
  sysinitId,
  waitingNode,
} from './support/scenes.ts';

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

test('a retry after a re-exec leaves out what has got its job or has finished meanwhile', () => {
  const node = parkedNode('app.service follows', 'import.service follows', 'shop.service follows');
  clusterRuns(node);
  node.set('app.service', { RequestEndsWith: 're-exec' });
  node.at(1, () => {
    node.set('import.service', ended);
    node.end('systemd-is-deaf');
  });
  expect(node.run('unpark').started).toEqual(['app.service', 'import.service', 'shop.service', 'shop.service']);
});

test.each(['re-exec', 'SIGTERM'] as const)('a crossed stop is repeated although a %s ends the request', cause => {
  const node = parkedNode('app.service needs enabled watched', 'shop.service needs enabled');
  node.write(`/run/muster/watched.${sysinitId}`, 'app.service\ndb.service\n');
  clusterRuns(node);
  for (const unit of ['db.service', stopMarkerName('app.service'), stopMarkerName('db.service')])
    node.set(unit, active);
  node.set('app.service', { StoppedMeanwhile: 'db.service', RequestEndsWith: cause });
  node.at(1, () => node.end('systemd-is-deaf'));
  const { status, orders } = node.run('unpark');
  expect(status).toBe(cause === 'SIGTERM' ? 'terminated' : 0);
  expect(orders.filter(order => order.startsWith('stop --no-block --'))).toEqual(['stop --no-block -- db.service']);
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
