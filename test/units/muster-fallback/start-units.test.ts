import { mkdirSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { startRequestedTarget, unparkUnit } from '../../../src/system/muster-units.ts';
import type { Machine } from './support/machine.ts';
import {
  active,
  clusterRuns,
  ended,
  fallBack,
  inactive,
  listPath,
  parkedNode,
  queued,
  startMarkers,
  stopCluster,
  sysinitId,
} from './support/scenes.ts';

const hasRun = { ...ended, InactiveExitTimestampMonotonic: 1 };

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

test.each([
  { what: 'still has its job', state: queued, again: [] },
  { what: 'has finished', state: hasRun, again: [] },
  { what: 'has failed', state: { ...hasRun, ActiveState: 'failed' }, again: [] },
  { what: 'has lost its job', state: inactive, again: ['import.service'] },
])('a unit that an earlier request has pulled in, and that $what, gets the requests $again', ({ state, again }) => {
  const node = parkedBesideStoppedUnit('app.service follows', 'import.service follows');
  node.set('app.service', { PullsIn: 'import.service' });
  node.beforeCommand('start', () => node.set('import.service', state));
  expect(fallBack(node).started).toEqual([corosync, pacemaker, 'a.service', 'app.service', ...again]);
});

test('a oneshot that muster-unpark.service has run meanwhile gets no request', () => {
  const node = parkedBesideStoppedUnit('import.service follows');
  node.beforeCommand('start', () => node.set('import.service', hasRun));
  expect(fallBack(node).started).toEqual([corosync, pacemaker, 'a.service']);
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

describe('if a parked unit pulls in another one', () => {
  const units = ['app.service', 'queue.service', 'worker.service'];
  const jointRequest = expect.stringMatching(/^start .* -- muster-request-\d+-\d+\.target$/) as string;

  function parkedWithWantedUnit(): Machine {
    const node = parkedNode(...units.map(unit => `${unit} follows`));
    clusterRuns(node);
    node.set('app.service', { Wants: 'worker.service' });
    mkdirSync(`${node.root}/run/systemd/system`, { recursive: true });
    return node;
  }

  test('one target requests them all, and its file goes again', () => {
    const node = parkedWithWantedUnit();
    const { orders, started } = node.run('unpark');
    expect([orders.at(-1), started]).toEqual([jointRequest, []]);
    expect(node.read('/stand-ins/written-units')).toContain(`\nRequires=${units.join(' ')}\n`);
    expect(readdirSync(`${node.root}/run/systemd/system`)).toEqual([]);
  });

  test('the units get plain requests if systemd refuses that target', () => {
    const node = parkedWithWantedUnit();
    node.begin('starts-are-refused');
    const { orders, started } = node.run('unpark');
    expect([orders.at(-2), started]).toEqual([jointRequest, units]);
  });

  test('a oneshot that has finished during a re-exec gets no further request', () => {
    const node = parkedWithWantedUnit();
    node.beforeCommand('start', () => node.begin('systemd-is-deaf'));
    node.at(1, () => {
      node.set('worker.service', hasRun);
      node.end('systemd-is-deaf');
    });
    const { orders, started } = node.run('unpark');
    expect([orders.filter(order => order.includes('muster-request-')), started]).toEqual([
      [jointRequest],
      ['app.service', 'queue.service'],
    ]);
  });

  test('they need no target while they wait for muster-unpark.service', () => {
    const node = parkedWithWantedUnit();
    node.set(unparkUnit, queued);
    expect(node.run('unpark').started).toEqual(units);
  });
});
