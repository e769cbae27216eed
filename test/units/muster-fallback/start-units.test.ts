import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { startRequestedTarget } from '../../../src/system/muster-units.ts';
import type { Machine } from './support/machine.ts';
import {
  active,
  clusterRuns,
  fallBack,
  inactive,
  listPath,
  parkedNode,
  queued,
  startMarkers,
  stopCluster,
  sysinitId,
} from './support/scenes.ts';

/** Each unit gets a request of its own, because a.service wants a stopped one. */
function parkedBesideStoppedUnit(...lines: string[]): Machine {
  const node = parkedNode('a.service needs', ...lines);
  node.write(`/run/muster/watched.${sysinitId}`, 'stopped.service\n');
  node.set('stopped.service', { WantedBy: 'a.service' });
  node.set('a.service', { Requires: pacemaker });
  node.set(corosync, { ConsistsOf: startRequestedTarget });
  for (const line of lines) node.set(stopMarkerName(line.replace(/ .*/, '')), active);
  return node;
}

test.each([
  { call: 'reset-failed', requested: [] },
  { call: 'start', requested: [corosync] },
] as const)('after a stop before $call, the rest stays parked or starts without the cluster', ({ call, requested }) => {
  const node = parkedBesideStoppedUnit('b.service needs enabled watched', 'log.service follows enabled watched');
  node.beforeCommand(call, () => stopCluster(node));
  expect(fallBack(node).started).toEqual([...requested, 'log.service']);
  expect(node.lines(listPath)).toEqual(expect.arrayContaining(['a.service needs', 'b.service needs enabled watched']));
});

test('a unit that still has a job after the stop stays marked as queued', () => {
  const node = parkedBesideStoppedUnit('b.service needs enabled watched');
  node.beforeCommand('start', () => {
    stopCluster(node);
    node.set('b.service', queued);
  });
  fallBack(node);
  expect(node.lines(listPath)).toContain('b.service needs enabled watched queued');
});

test('if a stop ends muster-unpark.service, the units without a request stay parked', () => {
  const node = parkedBesideStoppedUnit('app.service follows enabled watched', 'log.service follows enabled watched');
  clusterRuns(node);
  node.set('app.service', { RequestEndsWith: 'SIGTERM' });
  expect(node.run('unpark').status).toBe('terminated');
  expect(node.lines(listPath)).toEqual(
    expect.arrayContaining(['app.service follows enabled watched queued', 'log.service follows enabled watched']),
  );
});

test.each(['enabled watched', 'watched'])(
  'the stop of the cluster is not taken for that of a unit that an earlier request has pulled in (%s)',
  flags => {
    const node = parkedBesideStoppedUnit(`b.service needs ${flags}`);
    node.set(pacemaker, { RequiredBy: 'b.service' });
    node.beforeCommand('start', () => {
      stopCluster(node);
      node.set(stopMarkerName('b.service'), { ...inactive, ActiveExitTimestampMonotonic: 120_000_001 });
    });
    expect(fallBack(node).orders).toContain(startMarkers('b.service'));
    expect(node.lines(listPath)).toContain(`b.service needs ${flags}`);
  },
);
