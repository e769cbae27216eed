/** Which stops keep the cluster down although muster could not see them. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { RunContext } from '../../../src/start/context/run-context.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { stopNotePath } from '../../../src/start/gate/stops/stop-notes.ts';
import { StopOriginTracker } from '../../../src/start/gate/stops/stop-sources.ts';
import {
  fallbackUnit,
  gateUnit,
  musterServiceUnit,
  musterWaitingTarget,
  oldDismissedStopPath,
  startRequestedTarget,
  stopNotesFolder,
} from '../../../src/system/muster-units.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import type { Machine, Properties, Run } from './support/machine.ts';
import {
  active,
  daemons,
  fallBack,
  idleNode,
  inactive,
  list,
  listPath,
  loginMessage,
  musterExits,
  musterRuns,
  opening,
  parkedNode,
  startMarkers,
  stopAlone,
  unparkMark,
  waitingNode,
  wantedTarget,
  writeHeartbeat,
} from './support/scenes.ts';

const store = 'store.service';

describe('muster and its fallback agree on a stop of muster-waiting.target', () => {
  const stoppedAt = 5000;
  const up: Facts = { activeState: 'active', activeEnterAt: 10 };
  const stopped: Facts = { activeExitAt: stoppedAt, inactiveEnterAt: stoppedAt };
  const job: Facts = { job: { id: 20, type: 'start' } };
  const stopJob: Facts = { job: { id: 90, type: 'stop' } };
  const queued: Units = { [gateUnit]: { ...job, activeState: 'activating' }, [corosync]: job, [pacemaker]: job };
  const withMarker = (marker: Facts): Units => ({
    [stopMarkerName(corosync)]: up,
    [stopMarkerName(pacemaker)]: marker,
  });
  const withStore = (facts: Facts): Units => ({
    ...queued,
    [pacemaker]: { requires: [corosync, store] },
    [store]: facts,
  });

  async function isRequestForMuster(units: Units): Promise<boolean> {
    const context = {
      ports: { systemd: systemdOf(units), clock: { now: () => 2 * stoppedAt } },
      unitStates: { get: (unit: string) => units[unit], follow: () => undefined, onChange: () => undefined },
      progress: { unitFacts: new Map() },
    };
    const tracker = new StopOriginTracker(context as unknown as RunContext, new AbortController().signal);
    await tracker.follow(daemons);
    return await tracker.wasStopRequested(stoppedAt);
  }

  function isRequestForFallback(units: Units): boolean {
    const node = parkedNode();
    musterExits(node, 'activating');
    showUnits(node, { ...units, [musterWaitingTarget]: stopped });
    return fallBack(node).said.includes('because somebody has stopped it');
  }

  test.each<[string, boolean, Units]>([
    ['the daemons have kept their jobs', false, queued],
    ['pacemaker has lost its job', true, { ...queued, [pacemaker]: {} }],
    ['pacemaker has a stop job', true, { ...queued, [pacemaker]: stopJob }],
    ['the parked daemons have no stop markers', true, {}],
    ['their stop markers have outlasted the stop', false, withMarker(up)],
    ["pacemaker's stop marker has stopped too", true, withMarker(stopped)],
    ["pacemaker's stop marker is just stopping", true, withMarker({ ...up, ...stopJob })],
    ["pacemaker's stop marker is newer than the stop", true, withMarker({ ...up, activeEnterAt: 6000 })],
    ['pacemaker has stopped without its requirement', true, withStore(up)],
    ['that requirement is a finished oneshot', true, withStore({ inactiveExitAt: 10, inactiveEnterAt: 20 })],
    ['that requirement has restarted long before', true, withStore({ ...up, activeExitAt: 5 })],
    ['that requirement is about to stop', false, withStore({ ...up, ...stopJob })],
    ['pacemaker has stopped with its requirement', false, withStore(stopped)],
    ['that requirement runs again', false, withStore({ ...up, ...stopped, inactiveExitAt: 6000 })],
    ['corosync has stopped too, and does not require it', true, { ...withStore(stopped), [corosync]: {} }],
    ['corosync has stopped too, and requires it', true, { ...withStore(stopped), [corosync]: { requires: [store] } }],
  ])('if %s, it is a stop request: %s', async (_, isRequest, units) => {
    expect(await isRequestForMuster(units), 'muster').toBe(isRequest);
    expect(isRequestForFallback(units), 'the fallback').toBe(isRequest);
  });
});

describe('after a stop has reached muster-waiting.target', () => {
  const stopped = { ...inactive, ActiveExitTimestampMonotonic: 20 };
  const older = { ...active, ActiveEnterTimestampMonotonic: 10 };

  test('the cluster starts if its daemons have kept their jobs', () => {
    const node = waitingNode();
    node.set(musterWaitingTarget, stopped);
    expect(fallBack(node)).toMatchObject({ status: 1, orders: [opening] });
  });

  function nodeWithStoppedStore(): Machine {
    const node = waitingNode('app.service needs');
    node.set(musterWaitingTarget, stopped);
    node.set(pacemaker, { ...inactive, Requires: store });
    node.set(store, stopped);
    node.set('app.service', inactive);
    return node;
  }

  test('only corosync starts if pacemaker has stopped with its requirement', () => {
    const node = nodeWithStoppedStore();
    const run = fallBack(node);
    expect(run).toMatchObject({ status: 1, orders: [opening] });
    expect(run.said).toContain('pacemaker stays down because somebody has stopped a unit that it requires');
    expect([node.lines(listPath).at(-1), node.has(unparkMark)]).toEqual(['app.service needs queued', true]);
  });

  test('pacemaker starts too if muster has dismissed that stop', () => {
    const node = nodeWithStoppedStore();
    node.set(pacemaker, { WantedBy: 'multi-user.target' });
    node.write(stopNotePath('dismissed', 20), '');
    expect(fallBack(node).started).toContain(pacemaker);
  });

  test('a restart by hand overrules it, even if muster still cannot run', () => {
    const node = parkedNode();
    musterRuns(node);
    node.set(musterWaitingTarget, stopped);
    node.at(7, () => {
      node.set(musterWaitingTarget, active);
      node.set(musterServiceUnit, { ActiveState: 'failed', MainPID: 0, InvocationID: 'attempt-2' });
    });
    expect(fallBack(node).started).toEqual(daemons);
  });

  test('a hold keeps even that corosync down', () => {
    const node = nodeWithStoppedStore();
    node.environment['MUSTER_HOLDS'] = 'always';
    expect(fallBack(node).orders).toEqual([startMarkers(corosync), 'daemon-reload', stopAlone(corosync), opening]);
  });

  test('a later stop of a unit that requires those daemons is not taken for a stop of the cluster', () => {
    const node = waitingNode('app.service needs enabled watched');
    node.set(musterWaitingTarget, stopped);
    node.set(pacemaker, { RequiredBy: 'app.service' });
    node.set('app.service', { ...inactive, Requires: pacemaker });
    node.set(stopMarkerName('app.service'), { ActiveExitTimestampMonotonic: 30 });
    expect(fallBack(node)).toMatchObject({ status: 1, orders: [opening] });
  });

  test("corosync's stop marker alone proves nothing about pacemaker", () => {
    const node = idleNode();
    list(node, [`${corosync} own enabled`]);
    node.set(musterWaitingTarget, stopped);
    node.set(stopMarkerName(corosync), older);
    expect(fallBack(node).started).toEqual([]);
  });

  test.each([
    { state: 'has outlasted the stop', marker: older, started: daemons },
    { state: 'has stopped too', marker: stopped, started: [] },
    { state: 'is just stopping', marker: { ...older, Job: '90', JobType: 'stop' }, started: [] },
    { state: 'is newer than the stop', marker: { ...active, ActiveEnterTimestampMonotonic: 30 }, started: [] },
  ])('$started start if the stop marker of the parked pacemaker $state', ({ marker, started }) => {
    const node = parkedNode();
    node.set(musterWaitingTarget, stopped);
    node.set(stopMarkerName(corosync), older);
    node.set(stopMarkerName(pacemaker), marker);
    expect(fallBack(node).started).toEqual(started);
  });
});

describe('a stop of the cluster before an automatic restart of muster', () => {
  function restartedNode(): Machine {
    const node = parkedNode();
    node.set(musterServiceUnit, { InvocationID: 'attempt-1', NRestarts: 3 });
    node.set(musterWaitingTarget, { ActiveExitTimestampMonotonic: 20 });
    return node;
  }

  test.each<[string, (node: Machine) => void]>([
    ['nothing else happens', () => undefined],
    ['muster has sent a heartbeat, but has not dismissed it', node => writeHeartbeat(node, 'alive')],
    ['somebody resets the count of restarts', node => node.at(7, () => node.set(musterServiceUnit, { NRestarts: 0 }))],
    [
      'somebody kills the fallback',
      node => {
        node.run('watch', { seconds: 2 });
        node.set(fallbackUnit, { NRestarts: 1, ActiveEnterTimestampMonotonic: 30 });
      },
    ],
    [
      'an earlier invocation has itself stopped the daemons',
      node => {
        node.write(stopNotePath('stopping', 101), '');
        node.at(7, () => node.set(musterWaitingTarget, { ActiveExitTimestampMonotonic: 40 }));
      },
    ],
  ])('keeps the cluster down if %s', (_, prepare) => {
    const node = restartedNode();
    prepare(node);
    expect(fallBack(node)).toMatchObject({ status: 1, started: [] });
    expect(node.read(loginMessage)).toContain('because somebody has stopped it');
  });

  test.each<[string, (node: Machine) => void]>([
    ['it is older than the fallback', node => node.set(fallbackUnit, { ActiveEnterTimestampMonotonic: 30 })],
    ['muster has dismissed it', node => node.write(stopNotePath('dismissed', 20), '')],
    ['version 0.4.0 has dismissed it', node => node.write(oldDismissedStopPath, '20\n')],
    ['muster itself has stopped the daemons', node => node.write(stopNotePath('stopping', 101), '')],
    ['somebody has requested the cluster since', node => node.set(startRequestedTarget, active)],
    [
      'muster stops the daemons later, and then dies',
      node => {
        musterRuns(node);
        node.write(stopNotePath('stopping', 101), '');
        node.at(7, () => {
          node.set(musterWaitingTarget, { ActiveExitTimestampMonotonic: 40 });
          musterExits(node, 'activating');
        });
      },
    ],
  ])('does not count if %s', (_, prepare) => {
    const node = restartedNode();
    prepare(node);
    expect(fallBack(node).started).toEqual(daemons);
  });
});

describe('after the gate has started the targets of muster again', () => {
  const stopped: Facts = { activeState: 'active', activeExitAt: 5000, activeEnterAt: 6000 };
  const downSinceStop: Facts = { inactiveEnterAt: 4999 };
  const restarted: Units = {
    [gateUnit]: { activeState: 'activating', job: { id: 7, type: 'start' }, inactiveExitAt: 6000 },
    [fallbackUnit]: { inactiveEnterAt: 5900, activeEnterAt: 6000 },
  };
  const isolated: Units = { [fallbackUnit]: { inactiveEnterAt: 5900, activeEnterAt: 60_000 } };

  function watch(units: Units, muster: Properties = {}): Run {
    const node = waitingNode();
    for (const name of ['watching', 'overruled']) node.write(`${stopNotesFolder}/${name}.1000000`, '');
    showUnits(node, { ...restarted, ...units });
    node.set(musterServiceUnit, muster);
    return fallBack(node);
  }

  test.each<[string, boolean, Units]>([
    ['it has stayed down', true, {}],
    [
      'it has failed at a later start',
      false,
      { [musterServiceUnit]: { activeState: 'failed', inactiveEnterAt: 6001 } },
    ],
    ['it has a new job', false, { [musterServiceUnit]: { ...downSinceStop, job: { id: 30, type: 'start' } } }],
    ['the gate is older than the stop', false, { [gateUnit]: { ...restarted[gateUnit], inactiveExitAt: 10 } }],
    ['an isolate has begun this watch', false, isolated],
  ])('if %s, a stop of muster.service counts: %s', (_, counts, units) => {
    const { orders } = watch({ [wantedTarget]: stopped, [musterServiceUnit]: downSinceStop, ...units });
    expect(orders.includes(stopAlone(...daemons))).toBe(counts);
  });

  test.each<[string, boolean, Units, Properties]>([
    ['muster.service has stayed down', true, {}, {}],
    ['systemd has restarted muster.service', true, {}, { InvocationID: 'new', NRestarts: 1 }],
    ['somebody has started muster.service', false, {}, { InvocationID: 'new' }],
    ['a start of muster.service still waits', false, {}, { Job: '30' }],
    ['that start has failed at once', false, {}, { InactiveExitTimestampMonotonic: 5_950_000 }],
    ['an isolate has begun this watch', false, isolated, {}],
  ])('if %s, a stop of the cluster counts: %s', (_, counts, units, muster) => {
    const { said } = watch({ [musterWaitingTarget]: stopped, [pacemaker]: {}, ...units }, muster);
    expect(said.includes('because somebody has stopped it')).toBe(counts);
  });
});
