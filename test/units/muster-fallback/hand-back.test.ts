/** The removal of muster starts nothing early, and the parked units still start with the cluster. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { clusterDaemonUnits, corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import {
  catchUpUnit,
  fallbackUnit,
  musterServiceUnit,
  musterWaitingTarget,
  skipOneshotsUnit,
  unparkUnit,
} from '../../../src/system/muster-units.ts';
import type { Machine, Run } from './support/machine.ts';
import {
  active,
  clusterRuns,
  daemonLines,
  daemons,
  listPath,
  musterEnds,
  musterRuns,
  opening,
  parkedNode,
  queued,
  sysinitId,
  waitingNode,
  wantedTarget,
} from './support/scenes.ts';

const copy = '/run/muster/muster-fallback';
const runtimeUnits = '/run/systemd/system';
const units = [unparkUnit, skipOneshotsUnit, catchUpUnit, musterWaitingTarget, wantedTarget];

function handBack(node: Machine, installed: readonly string[] = units): Run {
  for (const unit of installed) {
    const text = readFileSync(`units/${unit}`, 'utf8');
    node.write(`/etc/systemd/system/${unit}`, text.replace('@fallback@', '/etc/systemd/muster-fallback'));
  }
  return node.run('hand-back');
}

function leftInRun(node: Machine): string[] {
  const entries = readdirSync(`${node.root}/run`, { recursive: true, withFileTypes: true });
  return entries.filter(entry => !entry.isDirectory()).map(({ name }) => name);
}

/** Runs the copy of the script for a unit, if one of the conditions of that unit holds. */
function startCopy(node: Machine, unit: string): Run | undefined {
  const text = node.read(`${runtimeUnits}/${unit}`) ?? '';
  const paths = text.match(/(?<=^ConditionPathExists=\|?)\/.*/gm) ?? [];
  if (paths.length > 0 && !paths.some(path => node.has(path))) return undefined;
  const verb = /(?<=^ExecStart=.* )\S+$/m.exec(text)?.[0] ?? '';
  return node.run(verb, { program: node.root + copy });
}

test('a waiting boot is parked before the gate opens', () => {
  const node = waitingNode('log.service follows');
  const { status, started, orders } = handBack(node);
  expect([status, started, orders.at(-1)]).toEqual([0, [], opening]);
  expect(node.lines(listPath)).toEqual([...daemonLines, 'log.service follows watched']);
});

test('each daemon wants a unit in /run that runs a copy of the script', () => {
  const node = parkedNode('app.service needs');
  handBack(node);
  for (const daemon of clusterDaemonUnits)
    expect(node.read(`${runtimeUnits}/${daemon}.d/80-muster.conf`)).toBe(`[Unit]\nWants=${unparkUnit}\n`);
  expect(node.read(`${runtimeUnits}/${unparkUnit}`)).toContain(`ExecStart=/bin/sh ${node.root}${copy} unpark\n`);
  expect(units.filter(unit => node.has(`${runtimeUnits}/${unit}`))).toEqual(units);
});

test('a unit that is not installed gets no empty file, which would mask it', () => {
  const node = parkedNode('app.service needs');
  handBack(node, [unparkUnit]);
  expect(units.filter(unit => node.has(`${runtimeUnits}/${unit}`))).toEqual([unparkUnit]);
});

test.each<[string, string[]]>([
  ['with only parked units', []],
  ['with a unit beyond the boot', ['web.service beyond queued']],
])('the copies start the parked units with the cluster, and then remove themselves: %s', (_, more) => {
  const node = parkedNode('app.service needs', ...more);
  handBack(node);
  for (const unit of daemons) node.set(unit, queued);
  expect(startCopy(node, unparkUnit)?.started).toEqual(['app.service']);
  clusterRuns(node);
  const orders = startCopy(node, catchUpUnit)?.orders;
  const endStandIns = 'stop --job-mode=ignore-dependencies parked-by-muster@*.target';
  expect([leftInRun(node), orders]).toEqual([[], [endStandIns, endStandIns, 'daemon-reload']]);
});

test.each<[string, (node: Machine) => void]>([
  ['nothing is parked', node => node.remove(listPath)],
  ['the cluster runs', clusterRuns],
])('nothing is copied if %s', (_, prepare) => {
  const node = parkedNode();
  prepare(node);
  expect([handBack(node).status, node.has(copy), node.has(runtimeUnits)]).toEqual([0, false, false]);
});

test('a running corosync leaves nothing to hand back if it is the whole cluster', () => {
  const node = parkedNode();
  musterEnds(node);
  node.set(corosync, active);
  node.set(fallbackUnit, { Environment: 'PATH=/bin MUSTER_CLUSTER=corosync.service' });
  handBack(node);
  expect(node.has(copy)).toBe(false);
});

test('the drop-ins for the stop markers are removed, even if no list names their units', () => {
  const node = parkedNode();
  const dropIns = ['70-muster.conf', 'other.conf'].map(name => `${runtimeUnits}/app.service.d/${name}`);
  for (const path of dropIns) node.write(path, '[Unit]\n');
  clusterRuns(node);
  handBack(node);
  expect(dropIns.map(path => node.has(path))).toEqual([false, true]);
});

test.each<[string, (node: Machine) => void]>([
  ['the cluster', () => undefined],
  ['a later service', clusterRuns],
  ['the cluster after the boot', node => node.remove(listPath)],
])('a run that waits for %s keeps its unit file until it has ended', (_, prepare) => {
  const node = parkedNode();
  prepare(node);
  node.write(`/usr/${musterServiceUnit}`, 'TimeoutStartSec=1h');
  node.set(musterServiceUnit, { FragmentPath: `${node.root}/usr/${musterServiceUnit}` });
  musterRuns(node);
  handBack(node);
  expect(node.read(`${runtimeUnits}/${musterServiceUnit}`)).toBe('TimeoutStartSec=1h');

  clusterRuns(node);
  node.at(20, () => musterEnds(node));
  expect([startCopy(node, catchUpUnit)?.at, node.has(`${runtimeUnits}/${musterServiceUnit}`)]).toEqual([20, false]);
});

test('the stop markers outlast the fallback, which may still have to start a service', () => {
  const node = parkedNode();
  handBack(node);
  clusterRuns(node);
  node.set(fallbackUnit, active);
  node.at(20, () => node.set(fallbackUnit, { ActiveState: 'failed' }));
  expect(startCopy(node, catchUpUnit)?.at).toBe(20);
});

test.for([
  ['active', true],
  ['inactive', false],
] as const)('a prerequisite that is bound to pacemaker and %s decides whether the jobs stay', ([ActiveState, stay]) => {
  const node = waitingNode();
  node.write(`/run/muster/in-file.${sysinitId}`, 'store.service\n');
  node.set('store.service', { ActiveState });
  node.set(pacemaker, { BoundBy: 'store.service' });
  const { orders } = handBack(node);
  expect(orders).toContain(opening);
  expect(orders.some(order => order.includes(pacemaker))).toBe(!stay);
});

test('a prerequisite that only the marker of corosync wants no longer stops when it is unneeded', () => {
  const node = parkedNode();
  clusterRuns(node);
  node.set(stopMarkerName(corosync), { ...active, Wants: 'store.service needed.service' });
  node.set('store.service', { WantedBy: stopMarkerName(corosync) });
  node.set('needed.service', { WantedBy: `${stopMarkerName(corosync)} ${pacemaker}` });
  expect(handBack(node).orders.slice(1, 3)).toEqual(['daemon-reload', expect.stringContaining('parked-by-muster@*')]);
  const dropIns = ['store', 'needed'].map(name => node.read(`${runtimeUnits}/${name}.service.d/80-muster.conf`));
  expect(dropIns).toEqual(['[Unit]\nStopWhenUnneeded=no\n', undefined]);
});
