/** A gate that ends although nobody has opened it parks the jobs behind it. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync, pacemaker, qdevice } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import {
  fallbackUnit,
  gateUnit,
  isMusterUnit,
  musterBootTarget,
  musterWaitingTarget,
  startRequestedTarget,
} from '../../../src/system/muster-units.ts';
import type { Machine } from './support/machine.ts';
import {
  active,
  daemonLines,
  escapedMount,
  inactive,
  list,
  listPath,
  queued,
  startMarkers,
  stopAlone,
  sysinitId,
  unparkMark,
  waitingNode,
} from './support/scenes.ts';

test.each<[string, (node: Machine) => void]>([
  ['muster has opened the gate', node => node.set(musterBootTarget, inactive)],
  ['the gate only restarts', node => node.set(gateUnit, { JobType: 'restart' })],
  ['the fallback has failed', node => node.set(fallbackUnit, { Result: 'exit-code' })],
  ['the fallback cannot start', node => node.set(fallbackUnit, { Result: 'resources' })],
  ['the node shuts down', node => node.begin('node-shuts-down')],
  [
    'the node shuts down during its boot, which systemd 239 calls starting',
    node => node.set('shutdown.target', queued),
  ],
  ['the node votes already', node => node.set(corosync, active)],
  ['the remote node runs already', node => node.set('pacemaker_remote.service', active)],
  [
    'somebody has requested the waiting cluster',
    node => {
      node.write(`/run/muster/boot-waits.${sysinitId}`, '7 3000\n');
      node.set(startRequestedTarget, active);
    },
  ],
  ['the gate has no job', node => node.set(gateUnit, inactive)],
])('the jobs stay if %s', (_, prepare) => {
  const node = waitingNode();
  prepare(node);
  expect(node.run('gate-ended')).toMatchObject({ status: 0, orders: [] });
});

test.each<[string, (node: Machine) => void]>([
  ['the watcher is killed', node => node.set(fallbackUnit, { Result: 'signal' })],
  [
    'somebody stops all units of muster',
    node => {
      node.set(musterBootTarget, inactive);
      node.set(fallbackUnit, { ...queued, JobType: 'stop' });
    },
  ],
  [
    'the stop of all units of muster reaches the fallback last',
    node => {
      node.set(musterBootTarget, inactive);
      node.set(fallbackUnit, active);
      node.at(1, () => node.set(fallbackUnit, { Job: '99', JobType: 'stop' }));
    },
  ],
])('the daemons are parked if %s', (_, prepare) => {
  const node = waitingNode();
  prepare(node);
  expect(node.run('gate-ended').orders).toContain(stopAlone(corosync, pacemaker));
  expect(node.lines(listPath)).toEqual(daemonLines);
});

test.each<[string, number, (node: Machine) => void]>([
  ['the daemons are queued', 2, () => undefined],
  ['somebody has requested them', 0, node => node.set(startRequestedTarget, active)],
  ['they are parked', 0, node => node.set(pacemaker, inactive)],
  ['corosync runs', 0, node => node.set(corosync, active)],
  ['the fallback has ended', 0, node => node.set(fallbackUnit, inactive)],
])('if %s, an opened gate waits %i s for a stop of the fallback', (_, seconds, prepare) => {
  const node = waitingNode();
  node.set(musterBootTarget, inactive);
  node.set(fallbackUnit, active);
  prepare(node);
  expect(node.run('gate-ended')).toMatchObject({ status: 0, orders: [], at: seconds });
});

test('listed jobs are parked in reverse order and before the daemons, except those that run or come beyond the boot', () => {
  const node = waitingNode(`${escapedMount} needs`, 'b.service follows', 'c.service wants', 'web.service beyond');
  node.set('c.service', { JobState: 'running' });
  expect(node.run('gate-ended').orders).toEqual([
    startMarkers(corosync, pacemaker),
    'daemon-reload',
    startMarkers(escapedMount),
    startMarkers('b.service'),
    `stop --no-block --job-mode=ignore-dependencies -- b.service ${escapedMount}`,
    stopAlone(corosync, pacemaker),
  ]);
  expect(node.lines(listPath)).toEqual([
    ...daemonLines,
    `${escapedMount} needs watched`,
    'b.service follows watched',
    'c.service wants queued',
    'web.service beyond queued',
  ]);
});

test('a service that has passed the gate goes on starting', () => {
  const node = waitingNode('early.service own');
  node.set('early.service', { ActiveState: 'activating', JobState: 'running' });
  node.set(gateUnit, { Before: `early.service ${corosync} ${pacemaker}` });
  const stops = node.run('gate-ended').orders.filter(order => order.startsWith('stop'));
  expect(stops).toEqual([stopAlone(corosync, pacemaker)]);
});

function nodeWithListedDaemons(): Machine {
  const node = waitingNode();
  list(
    node,
    daemonLines.map(line => `${line} queued`),
  );
  return node;
}

test('each further unit that loses its job is listed, unless it has run or comes back with corosync', () => {
  const node = nodeWithListedDaemons();
  const lost = ['app.service', 'ran.service', 'transient.service', 'sbd.service', 'muster-guard.service'];
  for (const unit of [...lost, escapedMount, qdevice, 'other.service']) node.set(unit, queued);
  node.set('app.service', { UnitFileState: 'static' });
  node.set('ran.service', { ConditionTimestampMonotonic: 5 });
  node.set('transient.service', { LoadState: 'not-found' });
  node.set(pacemaker, { RequiredBy: lost.join(' ') });
  node.set(gateUnit, { Before: `${corosync} ${pacemaker} ${qdevice} "srv-my\\\\x2ddata.mount" multi-user.target` });
  node.run('gate-ended');
  expect(node.lines(listPath)).toEqual([
    ...daemonLines,
    'app.service needs',
    `${escapedMount} own enabled`,
    `${qdevice} needs enabled`,
  ]);
  expect(node.has(unparkMark)).toBe(true);
});

test('only the exact names of muster and sbd stay off the list', () => {
  const node = nodeWithListedDaemons();
  const ofTheSite = ['muster-metrics.service', 'sbd-disks.service'];
  const own = readdirSync('units').filter(name => /^muster.*\./.test(name));
  expect([...own, ...ofTheSite].filter(isMusterUnit)).toEqual(own);

  const lost = [...ofTheSite, ...own.filter(unit => ![gateUnit, 'muster-boot.target'].includes(unit))];
  for (const unit of lost) node.set(unit, queued);
  node.set(pacemaker, { RequiredBy: lost.join(' ') });
  node.run('gate-ended');
  expect(node.lines(listPath)).toEqual([...daemonLines, ...ofTheSite.map(unit => `${unit} needs enabled`)]);
});

test('a running service behind the gate is not stopped', () => {
  const node = waitingNode();
  node.set('agent.service', { ...active, ...queued });
  node.set(gateUnit, { Before: `agent.service ${corosync} ${pacemaker}` });
  expect(node.run('gate-ended').orders).toEqual([startMarkers(corosync, pacemaker), stopAlone(corosync, pacemaker)]);
});

test('an ordinary stop goes only to units that cannot pass it on to a daemon', () => {
  const node = waitingNode();
  for (const unit of ['app.service', 'ring.service']) node.set(unit, queued);
  node.set(corosync, { Requires: 'ring.service', ConsistsOf: 'ring.service app.service' });
  expect(node.run('gate-ended').orders).toEqual([
    startMarkers(corosync, pacemaker),
    'stop --no-block -- app.service',
    stopAlone('ring.service', corosync, pacemaker),
  ]);
});

test('a service with a stop marker has lost its job before an ordinary stop can reach it', () => {
  const node = waitingNode('web.service own watched');
  node.set(gateUnit, { Before: `web.service ${corosync} ${pacemaker}` });
  node.set(pacemaker, { RequiredBy: 'agent.service' });
  node.set('agent.service', { ...queued, RequiredBy: 'web.service' });
  const stops = node.run('gate-ended').orders.filter(order => order.startsWith('stop'));
  expect(stops).toEqual([stopAlone('web.service'), 'stop --no-block -- agent.service', stopAlone(corosync, pacemaker)]);
});

test('any other service of the file goes after the daemons, and then the job of a unit that refuses a stop is cancelled', () => {
  const node = waitingNode('early.service own');
  node.set('sbd.service', { Job: '33', RefuseManualStop: 'yes' });
  node.set(gateUnit, { Before: `early.service sbd.service ${corosync} ${pacemaker}` });
  const { calls } = node.run('gate-ended');
  const changes = calls
    .map(({ command }) => command.replace('systemctl ', ''))
    .filter(text => /^(stop|cancel)/.test(text));
  expect(changes).toEqual([stopAlone(corosync, pacemaker, 'early.service', 'sbd.service'), 'cancel 33']);
});

test('a unit that refuses a stop loses its job before the units ahead of it do', () => {
  const node = waitingNode('api.service wants', 'guests.service wants', 'backup.service follows');
  node.set('guests.service', { Job: '77', RefuseManualStop: 'yes' });
  const changes = node
    .run('gate-ended')
    .calls.map(({ command }) => command.replace('systemctl ', ''))
    .filter(text => /^(stop|cancel)/.test(text));
  expect(changes.slice(0, 3)).toEqual([stopAlone('backup.service'), 'cancel 77', stopAlone('api.service')]);
});

test('a request for the cluster in the moment of parking is made again', () => {
  const node = waitingNode();
  node.set(corosync, { StartedMeanwhile: startRequestedTarget });
  expect(node.run('gate-ended').started).toEqual([corosync, pacemaker]);
});

test.each([
  { first: 'the cluster', role: 'needs', clusterStopAt: 19, isRestored: true },
  { first: 'the cluster', role: 'own', clusterStopAt: 19, isRestored: true },
  { first: 'the unit', role: 'needs', clusterStopAt: 21, isRestored: false },
  { first: 'the unit', role: 'own', clusterStopAt: 21, isRestored: false },
])(
  'if $first stops first during parking, the stop marker for $role starts again: $isRestored',
  ({ role, clusterStopAt, isRestored }) => {
    const node = waitingNode(`app.service ${role} watched`);
    if (role === 'own') node.set(gateUnit, { Before: `${corosync} ${pacemaker} app.service` });
    const marker = stopMarkerName('app.service');
    node.set(pacemaker, { ...inactive, RequiredBy: 'app.service' });
    node.set(marker, { ActiveExitTimestampMonotonic: 20 });
    node.set(musterWaitingTarget, { ...inactive, ActiveExitTimestampMonotonic: clusterStopAt });
    expect(node.run('gate-ended').orders.includes(`start --job-mode=ignore-dependencies ${marker}`)).toBe(isRestored);
  },
);
