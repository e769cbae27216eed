/** The watcher hears `pcs cluster start` while the boot waits, even if muster does not. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { fallbackUnit, musterWaitingTarget, startRequestedTarget } from '../../../src/system/muster-units.ts';
import type { Machine, Run } from './support/machine.ts';
import {
  active,
  daemonLines,
  gateJob,
  inactive,
  list,
  musterExits,
  musterLives,
  musterRuns,
  openedAt,
  opening,
  sysinitId,
  waitingNode,
} from './support/scenes.ts';

function requestAt(node: Machine, second: number): Run {
  node.at(second, () => node.set(startRequestedTarget, active));
  return node.run('watch', { seconds: second + 2 });
}

function listeningNode(): Machine {
  const node = waitingNode();
  node.write(`/run/muster/boot-waits.${sysinitId}`, `${gateJob} 3000\n`);
  return node;
}

test('a running muster gets one second to let a request through by itself', () => {
  const node = listeningNode();
  musterLives(node, 10);
  expect(openedAt(requestAt(node, 5))).toBe(6);
});

test('a request that a stop takes back in that second opens nothing', () => {
  const node = listeningNode();
  musterRuns(node);
  node.at(2, () => node.set(startRequestedTarget, inactive));
  expect(requestAt(node, 1).orders).toEqual([]);
});

test('a request passes at once if muster has died during its wait, also under fallback: hold', () => {
  const node = listeningNode();
  node.environment['MUSTER_HOLDS'] = 'always';
  expect(openedAt(requestAt(node, 1))).toBe(1);
});

test.each([
  { when: 'before', startedAt: 1999, opened: 1 },
  { when: 'after', startedAt: 2001, opened: undefined },
])('with a conflict $when the request, the gate opens in second $opened', ({ startedAt, opened }) => {
  const node = listeningNode();
  list(node, daemonLines);
  node.set(fallbackUnit, { ActiveEnterTimestampMonotonic: 1000 });
  node.set(startRequestedTarget, { ActiveEnterTimestampMonotonic: 2000 });
  node.set(pacemaker, { ConflictedBy: 'maintenance.service' });
  node.set('maintenance.service', { ...active, InactiveExitTimestampMonotonic: startedAt });
  expect(openedAt(requestAt(node, 1))).toBe(opened);
});

describe('before muster has begun to wait', () => {
  test('the request of an early timer skips no prerequisite', () => {
    const node = waitingNode();
    musterRuns(node);
    expect(requestAt(node, 2).orders).toEqual([]);
  });

  test('a request counts only if it follows the failure of muster', () => {
    expect([1, 2].map(second => openedAt(requestAt(waitingNode(), second)))).toEqual([undefined, 2]);
  });

  test('a request counts after muster has hung for 10s', () => {
    const node = waitingNode();
    musterRuns(node);
    expect(openedAt(requestAt(node, 12))).toBe(13);
  });

  test.each([
    { muster: 'gives no sign', signsUntil: 0, isBootBusy: false, holds: '', opened: 16 },
    { muster: 'gives signs, but does nothing', signsUntil: 30, isBootBusy: false, holds: '', opened: 16 },
    { muster: 'gives no sign in a slow boot', signsUntil: 0, isBootBusy: true, holds: '', opened: 25 },
    { muster: 'waits for a slow job', signsUntil: 30, isBootBusy: true, holds: '', opened: undefined },
    { muster: 'hangs on a held node', signsUntil: 0, isBootBusy: false, holds: 'always', opened: undefined },
  ])('an early request passes in second $opened if muster $muster', ({ signsUntil, isBootBusy, holds, opened }) => {
    const node = waitingNode();
    musterLives(node, signsUntil);
    node.environment['MUSTER_HOLDS'] = holds;
    for (const unit of ['muster.service', ...(isBootBusy ? ['slow.service'] : [])])
      node.set(unit, { Job: '9', JobState: 'running' });
    node.at(2, () => node.set(startRequestedTarget, active));
    expect(openedAt(node.run('watch', { seconds: 26 }))).toBe(opened);
  });

  test('a request does not release a held node', () => {
    const node = waitingNode();
    node.environment['MUSTER_HOLDS'] = 'always';
    expect(requestAt(node, 2).orders).toEqual([]);
  });
});

test('a start after a stop wins, and brings back the units that have lost their jobs', () => {
  const node = waitingNode('app.service needs');
  node.set(musterWaitingTarget, inactive);
  node.set('app.service', { ...inactive, WantedBy: 'multi-user.target' });
  const run = requestAt(node, 1);
  expect([run.started, run.orders.at(-1), openedAt(run)]).toEqual([['app.service'], opening, 1]);
});

test('on a node that votes already, the gate opens as soon as muster does not run', () => {
  const node = waitingNode();
  node.set(corosync, active);
  musterRuns(node);
  node.at(3, () => musterExits(node, 'failed'));
  expect(openedAt(node.run('watch'))).toBe(3);
});
