/** What the watcher does when muster cannot run. holds.test.ts has the holds that depend on crashes. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import {
  fallbackReasonPath,
  fallbackUnit,
  musterServiceUnit,
  musterWaitingTarget,
  startRequestedTarget,
} from '../../../src/system/muster-units.ts';
import type { Machine, Properties } from './support/machine.ts';
import {
  active,
  clusterRuns,
  daemonLines,
  daemons,
  fallBack,
  idleNode,
  inactive,
  list,
  listPath,
  loginMessage,
  musterExits,
  opening,
  parkedNode,
  queued,
  startMarkers,
  stopAlone,
  stopCluster,
  waitingNode,
  wantedTarget,
} from './support/scenes.ts';

const fallbackStartedAt = 5000;
const conflict = 'somebody has started maintenance.service, which conflicts with it';

function addConflictingUnit(node: Machine, state: Properties, startedAt: number): void {
  node.set(fallbackUnit, { ActiveEnterTimestampMonotonic: fallbackStartedAt });
  node.set(pacemaker, { ConflictedBy: 'maintenance.service' });
  node.set('maintenance.service', { ...state, InactiveExitTimestampMonotonic: startedAt });
}

describe('without a hold', () => {
  test('the queued jobs run, and none is requested again', () => {
    expect(fallBack(waitingNode('app.service needs'))).toMatchObject({ status: 1, orders: [opening] });
  });

  test('the parked units start in their order, except those beyond a target of the boot', () => {
    const node = parkedNode('b.service needs', 'a.service follows late', 'web.service beyond queued');
    expect(fallBack(node).started).toEqual([...daemons, 'b.service', 'a.service']);
    expect(node.lines(listPath)).toEqual(['web.service beyond queued']);
  });

  test('the journal, the console and `muster status` learn of it, and the login message goes', () => {
    const node = parkedNode();
    node.write('/dev/console', '');
    node.write(loginMessage, 'muster waits\n');
    const message =
      'muster could not run for 15s, so systemd has started the enabled cluster without waiting for any prerequisite';
    expect(fallBack(node).said).toContain(`<2>${message}; see: journalctl -b -u muster\n`);
    expect(node.read('/dev/console')).toContain(`muster: ${message}`);
    expect([node.lines(fallbackReasonPath), node.has(loginMessage)]).toEqual([[message], false]);
  });

  test('the message does not name the cluster if that ran already', () => {
    const node = parkedNode('a.service needs');
    clusterRuns(node);
    const { said, started } = fallBack(node);
    expect(said).toContain('so systemd has started the remaining units;');
    expect(started).toEqual(['a.service']);
  });

  test('muster.service is stopped, and that stop does not keep the cluster down', () => {
    const node = parkedNode();
    node.set(musterServiceUnit, { ActiveState: 'activating', ConsistsOf: wantedTarget });
    const { orders, started } = fallBack(node);
    expect([orders[0], started]).toEqual([`stop --no-block ${musterServiceUnit}`, daemons]);
  });

  test('a target that is not installed does not count as a stop request', () => {
    const node = parkedNode();
    node.set(wantedTarget, { ...inactive, LoadState: 'not-found' });
    expect(fallBack(node).started).toEqual(daemons);
  });

  test('an enabled pacemaker starts although corosync is not enabled', () => {
    const node = idleNode();
    list(node, [`${corosync} own`, `${pacemaker} own enabled`]);
    node.set(corosync, { UnitFileState: 'disabled' });
    expect(fallBack(node).started).toEqual(daemons);
  });
});

describe('the cluster stays down', () => {
  test.each<[string, (node: Machine) => void]>([
    ['the file has fallback: hold', node => (node.environment['MUSTER_HOLDS'] = 'always')],
    [conflict, node => addConflictingUnit(node, active, fallbackStartedAt + 1)],
    ['it is disabled', node => node.set(pacemaker, { UnitFileState: 'disabled' })],
    [
      'somebody has stopped it',
      node => {
        musterExits(node, 'activating');
        node.set(musterWaitingTarget, inactive);
      },
    ],
  ])('because %s, and only units that are merely ordered after it start', (reason, prepare) => {
    const node = parkedNode('a.service needs', 'b.service wants', 'c.service follows late enabled');
    prepare(node);
    expect(fallBack(node)).toMatchObject({ status: 1, started: ['c.service'] });
    expect(node.read(loginMessage)).toContain(`the fallback has left the cluster down on this node because ${reason}.`);
    expect(node.lines(listPath)).toEqual([
      ...daemonLines,
      'a.service needs',
      'b.service wants',
      'c.service follows late enabled queued',
    ]);
  });

  test.each([corosync, 'pacemaker_remote.service'])('if 0.3.0 has parked only %s, which is disabled since', unit => {
    const node = idleNode();
    list(node, [`${unit} own`]);
    for (const daemon of [unit, pacemaker]) node.set(daemon, { UnitFileState: 'disabled' });
    expect(fallBack(node)).toMatchObject({ status: 1, started: [] });
  });

  test('but not if a disabled corosync is parked for an enabled pacemaker', () => {
    const node = idleNode();
    list(node, [`${corosync} own`]);
    node.set(corosync, { UnitFileState: 'disabled' });
    expect(fallBack(node).started).not.toEqual([]);
  });

  test('if a crash would hold the node and the disk with the marks hangs', () => {
    const node = parkedNode();
    node.environment['MUSTER_HOLDS'] = 'crash';
    node.begin('disk-hangs');
    expect(fallBack(node)).toMatchObject({ status: 1, started: [] });
  });

  test('in a waiting boot too, because the jobs go before the gate opens', () => {
    const node = waitingNode();
    node.environment['MUSTER_HOLDS'] = 'always';
    expect(fallBack(node).orders).toEqual([startMarkers(...daemons), stopAlone(...daemons), opening]);
    expect(node.lines(listPath)).toEqual(daemonLines);
  });
});

describe('an instruction between the decision and the request', () => {
  const repeatedStop = `stop --no-block -- ${daemons.join(' ')}`;

  function fallBackAround(instruction: (node: Machine) => void): { node: Machine; orders: readonly string[] } {
    const node = parkedNode('a.service needs');
    node.beforeQueryOf('a.service', () => instruction(node));
    return { node, orders: fallBack(node).orders };
  }

  const queueStop = (node: Machine): void => node.set(musterWaitingTarget, { Job: '90', JobType: 'stop' });

  test.each([
    { what: 'a stop', instruction: stopCluster },
    { what: 'a stop that waits for a hanging muster', instruction: queueStop },
  ])('after $what, only the units that do not need the cluster start', ({ instruction }) => {
    const node = parkedNode('a.service needs enabled watched', 'log.service follows');
    node.set(stopMarkerName('a.service'), active);
    node.beforeCommand('reset-failed', () => instruction(node));
    const { started, said } = fallBack(node);
    expect(started).toEqual(['log.service']);
    expect(said).toContain('because somebody has stopped it');
    expect(node.read(loginMessage)).toContain('because somebody has stopped it.');
    expect(node.lines(listPath)).toContain('a.service needs enabled watched');
  });

  test.each([
    { what: 'a stop', instruction: stopCluster, daemon: pacemaker },
    { what: 'a stop', instruction: stopCluster, daemon: corosync },
    { what: 'a stop that waits for a hanging muster', instruction: queueStop, daemon: pacemaker },
  ])('a start of $daemon right after $what keeps its job, even before muster listens', ({ instruction, daemon }) => {
    const node = waitingNode('a.service needs');
    node.beforeQueryOf('a.service', () => {
      instruction(node);
      node.set(pacemaker, inactive);
    });
    node.beforeCommand('start', () => {
      node.set(startRequestedTarget, active);
      node.set(daemon, queued);
    });
    const { orders, said } = fallBack(node);
    expect(orders.filter(order => order.startsWith('stop '))).toEqual([opening]);
    expect(said).toContain('and somebody has started the cluster;');
    expect(node.has(loginMessage)).toBe(false);
  });

  test('a request passes no hold while the stop before it is still queued', () => {
    const node = waitingNode('a.service needs');
    node.environment['MUSTER_HOLDS'] = 'always';
    queueStop(node);
    node.set(startRequestedTarget, active);
    const { orders, said } = fallBack(node);
    expect(orders).toContain(stopAlone(...daemons));
    expect(said).toContain('because the file has fallback: hold');
  });

  test('without a request, the gate parks without reading the marks of a crash', () => {
    const node = waitingNode('a.service needs');
    node.environment['MUSTER_HOLDS'] = 'crash';
    queueStop(node);
    const { orders, calls } = node.run('gate-ended');
    expect(orders).toContain(stopAlone(...daemons));
    expect(calls.filter(({ command }) => command.includes('var-lib-muster.mount'))).toEqual([]);
  });

  test('the units that do not need the cluster also start if it was to stay down anyway', () => {
    const node = parkedNode('log.service follows');
    node.environment['MUSTER_HOLDS'] = 'always';
    queueStop(node);
    expect(fallBack(node).started).toEqual(['log.service']);
  });

  test('after a stop of pacemaker, corosync loses its job before the gate opens', () => {
    const node = waitingNode('a.service needs');
    node.beforeQueryOf('a.service', () => {
      stopCluster(node);
      node.set(pacemaker, inactive);
    });
    expect(fallBack(node).orders.slice(-2)).toEqual([stopAlone(corosync), opening]);
  });

  test.each([
    { what: 'a stop', instruction: stopCluster },
    { what: 'a conflict', instruction: (node: Machine) => addConflictingUnit(node, active, fallbackStartedAt + 1) },
  ])('$what that crosses the request is repeated, and the waiting unit stays on the list', ({ instruction }) => {
    const node = parkedNode('a.service needs');
    node.beforeCommand('start', () => instruction(node));
    expect(fallBack(node).orders).toContain(repeatedStop);
    expect(node.lines(listPath)).toContain('a.service needs queued');
  });

  test('a stop that a start has followed is not repeated', () => {
    const { orders } = fallBackAround(node => {
      stopCluster(node);
      node.set(startRequestedTarget, active);
    });
    expect(orders).toContainEqual(expect.stringMatching(/^start .*a\.service$/));
    expect(orders).not.toContain(repeatedStop);
  });

  test('a corosync that ran before is not stopped', () => {
    const node = parkedNode();
    node.set(corosync, active);
    addConflictingUnit(node, active, fallbackStartedAt + 1);
    expect(fallBack(node).orders).not.toContain(repeatedStop);
  });

  test.each([stopCluster, queueStop])('a stop of an unused daemon changes nothing (%#)', instruction => {
    const { orders } = fallBackAround(node => {
      instruction(node);
      for (const daemon of daemons) node.set(stopMarkerName(daemon), { ...active, ActiveEnterTimestampMonotonic: 1 });
    });
    expect(orders).toContainEqual(expect.stringMatching(/^start .*a\.service$/));
    expect(orders).not.toContain(repeatedStop);
  });
});

test('a hold does not keep pacemaker from a node that votes already', () => {
  const node = parkedNode();
  node.environment['MUSTER_HOLDS'] = 'always';
  node.set(corosync, active);
  expect(fallBack(node).started).toEqual([pacemaker]);
});
