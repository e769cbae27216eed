/** How long the watcher waits for muster, and what that wait costs. */
import { describe, expect, test } from 'vitest';
import { heartbeatPath, type HeartbeatStatus } from '../../../src/system/heartbeat-file.ts';
import { musterServiceUnit } from '../../../src/system/muster-units.ts';
import type { Machine, Run, RunOptions } from './support/machine.ts';
import {
  daemons,
  fallBack,
  writeHeartbeat,
  inactive,
  musterExits,
  musterLives,
  musterRuns,
  openedAt,
  parkedNode,
  queued,
  waitingNode,
} from './support/scenes.ts';

describe('a muster that cannot run', () => {
  test.each<[string, (node: Machine) => void]>([
    ['has failed', () => undefined],
    ['waits for its restart without a sign', node => musterExits(node, 'activating')],
    ['has a job that only waits for the gate', node => node.set(musterServiceUnit, { ...inactive, ...queued })],
    ['has only the last sign of an earlier attempt', node => writeHeartbeat(node, 'ended')],
  ])('gets 15s from the first poll that finds it so, if it %s', (_, prepare) => {
    const node = waitingNode();
    prepare(node);
    const run = fallBack(node);
    // A sign that the watcher has not seen before costs one more look.
    expect([run.status, openedAt(run)]).toEqual([1, node.has(heartbeatPath) ? 25 : 20]);
    expect(run.said).toContain('muster could not run for 15s');
  });

  test('gets 15s if it runs but cannot reach systemd', () => {
    const node = parkedNode();
    musterLives(node, 30, 'unable');
    expect(node.run('watch')).toMatchObject({ status: 1, at: 18, started: daemons });
  });

  test('gets 15s if it crashes so fast that it has a new process at each poll', () => {
    const node = parkedNode();
    for (let attempt = 1; attempt <= 6; attempt++) node.at(5 * attempt, () => musterRuns(node, attempt));
    expect(fallBack(node)).toMatchObject({ status: 1, at: 25 });
  });

  test('gets another 15s after a heartbeat', () => {
    const node = parkedNode();
    node.at(15, () => {
      musterRuns(node);
      writeHeartbeat(node, 'alive');
    });
    node.at(20, () => musterExits(node, 'failed'));
    expect(node.run('watch', { slowness: 5, seconds: 60 })).toMatchObject({ status: 1, at: 35 });
  });

  test('is charged only 5s for a minute in which the whole node stood still', () => {
    expect(parkedNode().run('watch', { slowness: 60, seconds: 600 })).toMatchObject({ status: 1, at: 240 });
  });
});

describe('silence', () => {
  const long: RunOptions = { slowness: 5, seconds: 130 };

  test('a muster that hangs gets 2min from its last heartbeat', () => {
    const node = parkedNode();
    musterLives(node, 3);
    const run = node.run('watch', long);
    expect(run).toMatchObject({ status: 1, at: 125, started: daemons });
    expect(run.said).toContain('no heartbeat for 2min');
  });

  test('no limit runs while muster waits for another job, such as a file system check', () => {
    const node = parkedNode();
    node.set(musterServiceUnit, { ...inactive, ...queued });
    node.set('fsck.service', { ...queued, JobState: 'running' });
    expect(node.run('watch', long)).toMatchObject({ status: 'still runs', orders: [] });
  });

  test.each([
    ['brings the fallback if the network is online', {}, 1],
    ['has no limit while the network comes up', queued, 'still runs'],
  ])('a late mount of the program %s', (_, network, status) => {
    const node = parkedNode();
    node.set(musterServiceUnit, { ...inactive, ...queued, After: 'basic.target usr-local.mount' });
    node.set('usr-local.mount', { ...queued, JobState: 'running' });
    node.set('network-online.target', network);
    expect(node.run('watch', long).status).toBe(status);
  });

  test.each([
    ['starts the cluster without the guard', '', daemons],
    ['counts as a crash', 'crash', []],
  ])('a late mount of the marks %s', (_, holds, started) => {
    const node = parkedNode();
    node.environment['MUSTER_HOLDS'] = holds;
    node.set(musterServiceUnit, { ...inactive, ...queued, After: 'basic.target var-lib-muster.mount' });
    node.set('var-lib-muster.mount', { ...queued, JobState: 'running' });
    expect(node.run('watch', long)).toMatchObject({ status: 1, started });
  });

  test('a slow stop of muster may take longer than 15s', () => {
    const node = parkedNode();
    musterExits(node, 'deactivating');
    expect(fallBack(node)).toMatchObject({ status: 'still runs', orders: [] });
  });

  test.each([1, 6])('the gate stays shut while systemd does not answer from second %i on', second => {
    const node = waitingNode();
    node.at(second, () => node.begin('systemd-is-deaf'));
    node.at(40, () => node.end('systemd-is-deaf'));
    expect(openedAt(node.run('watch', long))).toBeGreaterThanOrEqual(50);
  });
});

describe('crashes', () => {
  function watchAttempts(lastSigns: readonly HeartbeatStatus[]): Run {
    const node = parkedNode();
    musterRuns(node);
    lastSigns.forEach((sign, index) => {
      node.at(2 * index + 1, () => writeHeartbeat(node, sign, 1, index + 1));
      node.at(2 * index + 2, () => musterRuns(node, index + 2));
    });
    return node.run('watch', { seconds: 2 * lastSigns.length + 1 });
  }

  test('the fifth crash in a row starts the cluster', () => {
    const run = watchAttempts(['alive', 'alive', 'alive', 'alive', 'alive']);
    expect(run).toMatchObject({ status: 1, at: 10, started: daemons });
    expect(run.said).toContain('muster has crashed 5 times in a row');
  });

  test('an invocation that ends cleanly resets the count', () => {
    expect(watchAttempts(['alive', 'alive', 'alive', 'alive', 'again', 'alive']).status).toBe('still runs');
  });
});

describe('a long wait', () => {
  test('costs one pause in 5s and no systemctl once the jobs are parked', () => {
    const node = parkedNode();
    musterLives(node, 200);
    const { status, calls } = node.run('watch', { seconds: 200 });
    const during = (from: number, to: number): string[] => [
      ...new Set(calls.filter(({ at }) => at >= from && at < to).map(({ command }) => command)),
    ];
    expect([status, during(3, 20), during(25, 200)]).toEqual(['still runs', ['sleep 1'], ['sleep 5']]);
  });

  test('still ends within 20s of the death of muster', () => {
    const node = parkedNode();
    musterLives(node, 58);
    node.at(59, () => musterExits(node, 'failed'));
    expect(node.run('watch', { seconds: 79 })).toMatchObject({ status: 1, started: daemons });
  });
});
