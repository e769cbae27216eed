import { mkdirSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { orderHolderPrefix } from '../../../src/system/muster-units.ts';
import type { Machine } from './support/machine.ts';
import { clusterRuns, ended, fallBack, parkedNode, stopCluster, sysinitId } from './support/scenes.ts';

const units = ['app.service', 'queue.service', 'worker.service'];
const runtimeUnits = '/run/systemd/system';

function nodeWithParkedUnits(): Machine {
  const node = parkedNode(...units.map(unit => `${unit} follows`));
  mkdirSync(`${node.root}${runtimeUnits}`, { recursive: true });
  return node;
}

function wantWorker(node: Machine): void {
  node.set('app.service', { Wants: 'worker.service' });
}

function wantStoppedUnit(node: Machine): void {
  node.write(`/run/muster/watched.${sysinitId}`, 'stopped.service\n');
  node.set('stopped.service', { WantedBy: 'app.service' });
}

/** Returns the steps of the holder, with one `requests` for all requests between them. */
function listSteps(orders: readonly string[]): string[] {
  const steps = orders.flatMap(order => {
    if (order.includes(orderHolderPrefix)) return order.replace(/ .*/, '');
    return order.includes('--show-transaction') ? 'requests' : [];
  });
  return steps.filter((step, index) => step !== steps[index - 1]);
}

test.each([
  { cause: 'another parked one', arrange: wantWorker },
  { cause: 'a stopped one', arrange: wantStoppedUnit },
])('if a unit wants $cause, the jobs wait for the last request', ({ arrange }) => {
  const node = nodeWithParkedUnits();
  arrange(node);
  const { orders, started } = fallBack(node);
  expect([listSteps(orders), started]).toEqual([
    ['start', 'requests', 'stop'],
    [corosync, pacemaker, ...units],
  ]);
  expect(node.readWrittenSetting('Before')).toEqual(units);
  expect(readdirSync(`${node.root}${runtimeUnits}`)).toEqual([]);
});

test('the holder also names a unit that is only pulled in, but no device', () => {
  const node = nodeWithParkedUnits();
  node.set('app.service', { Wants: 'db.service dev-sdb.device' });
  fallBack(node);
  expect(node.readWrittenSetting('Before')).toEqual([...units, 'db.service']);
});

test.each([
  { change: 'finished', facts: ended },
  { change: 'begun', facts: { ActiveState: 'activating' } },
])('a oneshot that has $change since the choice of the units gets no single request', ({ facts }) => {
  const node = nodeWithParkedUnits();
  wantStoppedUnit(node);
  node.beforeCommand('start', () => node.set('worker.service', facts));
  expect(fallBack(node).started).toEqual([corosync, pacemaker, 'app.service', 'queue.service']);
});

test('units that do not pull each other in need no holder', () => {
  expect(listSteps(fallBack(nodeWithParkedUnits()).orders)).toEqual(['requests']);
});

test('muster-unpark.service holds the jobs too, because a running daemon does not', () => {
  const node = nodeWithParkedUnits();
  wantWorker(node);
  clusterRuns(node);
  expect(listSteps(node.run('unpark').orders)).toEqual(['start', 'requests', 'stop']);
});

test('the holder also ends if a stop withholds the requests', () => {
  const node = nodeWithParkedUnits();
  wantWorker(node);
  node.beforeCommand('start', () => stopCluster(node));
  expect(listSteps(fallBack(node).orders)).toEqual(['start', 'stop', 'start', 'requests', 'stop']);
});

test('the units start even if the script cannot write the holder', () => {
  const node = parkedNode(...units.map(unit => `${unit} follows`));
  wantWorker(node);
  expect(fallBack(node).started).toEqual([corosync, pacemaker, ...units]);
});
