/** The fallback beside a stop that has not ended, a cluster that runs in part, and a typed run. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { stopNotePath } from '../../../src/start/gate/stops/stop-notes.ts';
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
  musterEnds,
  musterLives,
  musterRuns,
  parkedNode,
  queued,
  waitingNode,
  wantedTarget,
  writeHeartbeat,
} from './support/scenes.ts';

const untilSilence = { slowness: 5, seconds: 170 };

function beginStopOfMuster(node: Machine): void {
  node.set(musterServiceUnit, { ActiveState: 'deactivating', Job: '80', JobType: 'stop', JobState: 'running' });
  node.set(wantedTarget, { Job: '81', JobType: 'stop' });
}

test.each([
  ['the jobs are parked', parkedNode],
  ['the gate is shut', waitingNode],
])('a stop of a hanging muster counts before it has ended, if %s', (_, createNode) => {
  const node = createNode();
  musterLives(node, 3);
  node.at(60, () => beginStopOfMuster(node));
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

describe('a typed run has stopped muster.service to take over', () => {
  function takeOverAt(second: number, node: Machine, stop: () => void): void {
    node.at(second, () => {
      node.write(stopNotePath('takeover', 4711), '');
      stop();
    });
  }

  test('if it dies, the fallback starts muster.service again', () => {
    const node = waitingNode();
    musterRuns(node);
    takeOverAt(5, node, () => {
      musterEnds(node);
      node.set(wantedTarget, inactive);
    });
    expect(node.run('watch').orders[0]).toBe(`start --no-block ${musterServiceUnit}`);
    expect(node.read(stopNotePath('takeover', 4711))).toBeUndefined();
  });

  test('if muster.service hangs, that is no stop of the cluster', () => {
    const node = parkedNode();
    node.write('/proc/4711/stat', '');
    musterLives(node, 3);
    takeOverAt(60, node, () => beginStopOfMuster(node));
    expect(node.run('watch', untilSilence).started).toEqual(daemons);
  });

  test('if muster.service has kept running, the note does not wait for a later stop', () => {
    const node = parkedNode();
    musterLives(node, 60);
    node.at(40, () => node.write(stopNotePath('takeover', 4711), ''));
    node.run('watch', { seconds: 55 });
    expect(node.read(stopNotePath('takeover', 4711))).toBeUndefined();
  });

  test('the note of an earlier watch undoes no stop', () => {
    const node = waitingNode();
    node.write(stopNotePath('takeover', 4711), '');
    musterEnds(node);
    node.set(wantedTarget, inactive);
    expect(node.run('watch')).toMatchObject({ status: 0, started: [] });
  });
});

describe('beside a muster that hangs and keeps its lock', () => {
  function hungNode(): Machine {
    const node = parkedNode('app.service own enabled', 'web.service beyond enabled queued');
    node.set('web.service', { ActiveState: 'failed', ConditionTimestampMonotonic: 5 });
    musterLives(node, 3);
    node.write('/run/muster/lock', '{"pid":101,"verb":"up","trigger":"boot"}');
    return node;
  }

  function startCluster(node: Machine): string[] {
    for (const unit of daemons) node.set(unit, queued);
    const { started } = node.run('unpark');
    clusterRuns(node);
    return [...started, ...node.run('catch-up').started];
  }

  test('a start of the cluster brings all waiting units once muster.service is being stopped', () => {
    const node = hungNode();
    beginStopOfMuster(node);
    expect(startCluster(node)).toEqual(['app.service', 'web.service']);
  });

  test('a restart of muster.service leaves them to the next run', () => {
    const node = hungNode();
    node.set(musterServiceUnit, { ActiveState: 'deactivating', Job: '80', JobType: 'restart', JobState: 'running' });
    expect(startCluster(node)).toEqual([]);
  });

  test('the fallback starts them if somebody has started the cluster before', () => {
    const node = hungNode();
    clusterRuns(node);
    expect(node.run('watch', untilSilence).started).toEqual(['app.service', 'web.service']);
  });
});

test('without waiting units, the watch outlasts the restarts of muster and steps in for none', () => {
  const node = idleNode();
  musterRuns(node);
  writeHeartbeat(node, 'alive');
  for (let attempt = 2; attempt <= 8; attempt += 1) {
    node.at(3 * attempt - 3, () => {
      musterRuns(node, attempt);
      writeHeartbeat(node, 'alive', 1, attempt);
    });
  }
  node.at(30, () => node.remove('/proc/108'));
  node.at(30, () => musterEnds(node));
  const { status, at, orders } = node.run('watch');
  expect([status, at >= 30, orders]).toEqual([0, true, []]);
});
