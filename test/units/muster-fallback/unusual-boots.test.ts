/** The fallback beside a stop that has not ended, a cluster that runs in part, and the remains of an earlier boot. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { musterServiceUnit, musterWaitingTarget } from '../../../src/system/muster-units.ts';
import type { Machine } from './support/machine.ts';
import {
  active,
  clusterRuns,
  daemons,
  fallBack,
  idleNode,
  inactive,
  list,
  musterExits,
  musterLives,
  parkedNode,
  waitingNode,
  wantedTarget,
  writeHeartbeat,
} from './support/scenes.ts';

const untilSilence = { slowness: 5, seconds: 170 };

test.each([
  ['the jobs are parked', parkedNode],
  ['the gate is shut', waitingNode],
])('a stop of a hanging muster counts before it has ended, if %s', (_, createNode) => {
  const node = createNode();
  musterLives(node, 3);
  node.at(60, () => {
    node.set(musterServiceUnit, { ActiveState: 'deactivating', Job: '80', JobType: 'stop', JobState: 'running' });
    node.set(wantedTarget, { Job: '81', JobType: 'stop' });
  });
  expect(node.run('watch', untilSilence).said).toContain('because somebody has stopped it');
});

test('a stop of pacemaker counts although corosync still runs', () => {
  const node = parkedNode('app.service own');
  clusterRuns(node);
  musterLives(node, 3);
  node.at(60, () => {
    node.set(pacemaker, { ...inactive, ActiveExitTimestampMonotonic: 160e6 });
    node.set(musterWaitingTarget, { ...inactive, ActiveExitTimestampMonotonic: 160e6 });
  });
  expect(node.run('watch', untilSilence)).toMatchObject({ status: 1, started: [] });
});

describe('if the file lists no daemon, corosync does not start alone', () => {
  function createNode(): Machine {
    const node = idleNode();
    list(node, [`${corosync} needs watched`, `${pacemaker} needs enabled watched`]);
    for (const unit of daemons) node.set(stopMarkerName(unit), active);
    return node;
  }

  test('after the cluster was disabled', () => {
    const node = createNode();
    for (const unit of daemons) node.set(unit, { UnitFileState: 'disabled' });
    expect(fallBack(node)).toMatchObject({ started: [], said: expect.stringContaining('it is disabled') as string });
  });

  test('beside a unit that conflicts with pacemaker', () => {
    const node = createNode();
    node.set(pacemaker, { ConflictedBy: 'maintenance.service' });
    node.set('maintenance.service', { ...active, Conflicts: pacemaker, InactiveExitTimestampMonotonic: 9000 });
    expect(fallBack(node)).toMatchObject({ started: [], said: expect.stringContaining('conflicts with it') as string });
  });
});

test('the end of a run before a soft-reboot does not keep the cluster down', () => {
  const node = waitingNode();
  musterExits(node, 'inactive');
  writeHeartbeat(node, 'ended');
  node.set('sysinit.target', { InactiveEnterTimestampMonotonic: 50e6 });
  node.set(musterServiceUnit, { InactiveExitTimestampMonotonic: 5e6 });
  expect(fallBack(node).said).toContain('has started the enabled cluster');
});
