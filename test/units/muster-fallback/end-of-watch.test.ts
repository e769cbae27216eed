/** What the watcher leaves behind when muster ends in order. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import {
  fallbackReasonPath,
  gateUnit,
  musterServiceUnit,
  musterWaitingTarget,
  startRequestedTarget,
  unparkUnit,
} from '../../../src/system/muster-units.ts';
import type { Machine, Properties } from './support/machine.ts';
import {
  active,
  clusterRuns,
  daemonLines,
  daemons,
  idleNode,
  inactive,
  list,
  listPath,
  loginMessage,
  musterEnds,
  musterRuns,
  openedAt,
  opening,
  parkedNode,
  queued,
  sysinitId,
  unparkMark,
  waitingNode,
  wantedTarget,
} from './support/scenes.ts';

test('with an open gate and no list, it ends at once and removes the note of an earlier fallback', () => {
  const node = idleNode();
  node.write(fallbackReasonPath, 'earlier\n');
  expect(node.run('watch')).toMatchObject({ status: 0, at: 1, orders: [] });
  expect(node.has(fallbackReasonPath)).toBe(false);
});

test('it outlasts the stop and start with which `muster up` takes over', () => {
  const node = waitingNode();
  musterEnds(node);
  node.at(2, () => musterRuns(node, 2));
  expect(node.run('watch', { seconds: 4 })).toMatchObject({ status: 'still runs', orders: [] });
});

test('a start that follows a stop keeps its jobs, even if muster has not listened yet', () => {
  const node = waitingNode();
  musterEnds(node);
  node.set(musterWaitingTarget, inactive);
  node.beforeCommand('start', () => node.set(startRequestedTarget, active));
  expect(node.run('watch').orders.filter(order => order.startsWith('stop '))).toEqual([opening]);
});

test('it starts no parked unit while `muster down` stops the later services', () => {
  const node = idleNode();
  list(node, ['app.service own enabled', 'web.service needs late enabled']);
  node.write(unparkMark, '');
  clusterRuns(node);
  musterRuns(node);
  node.at(3, () => {
    musterEnds(node);
    node.write('/proc/500/stat', '');
    node.write('/run/muster/lock', '{"pid":500,"verb":"down","trigger":"manual"}');
  });
  expect(node.run('watch', { seconds: 8 })).toMatchObject({ status: 'still runs', started: [] });
});

test('it leaves the parked units to a running muster-unpark.service', () => {
  const node = parkedNode('import.service follows');
  musterEnds(node);
  for (const unit of [...daemons, unparkUnit]) node.set(unit, queued);
  node.at(5, () => {
    node.set('import.service', queued);
    node.set(unparkUnit, inactive);
  });
  expect(node.run('watch')).toMatchObject({ status: 0, at: 5, started: [] });
});

test.each([
  { exitStatus: 1, starts: 1 },
  { exitStatus: 4, starts: 1 },
  { exitStatus: 3, starts: 0 },
])(
  'after the exit status $exitStatus, a unit that wants the cluster gets $starts starts without it',
  ({ exitStatus, starts }) => {
    const node = parkedNode('api.service wants');
    musterEnds(node);
    node.set('muster.service', { ExecMainStatus: exitStatus });
    const requests = node
      .run('watch')
      .orders.filter(order => order.endsWith(' api.service') && order.startsWith('start'));
    expect(requests).toEqual(Array(starts).fill(expect.stringContaining('ignore-requirements')));
  },
);

describe('while the gate takes long to end', () => {
  /** The jobs of the daemons are still queued until second 6. */
  function endingGate(daemonsThen: Properties): Machine {
    const node = waitingNode('app.service needs');
    node.set(wantedTarget, inactive);
    node.set(gateUnit, { ActiveState: 'deactivating', JobType: 'stop' });
    node.at(6, () => {
      for (const unit of [gateUnit, 'app.service']) node.set(unit, inactive);
      for (const unit of daemons) node.set(unit, daemonsThen);
    });
    return node;
  }

  test('it requests no unit if the gate parks the jobs, because that would start the stopped cluster', () => {
    const node = endingGate(inactive);
    expect(node.run('watch')).toMatchObject({ status: 0, started: [] });
    expect(node.lines(listPath)).toContain('app.service needs queued');
  });

  test('it requests the parked units if the gate lets the jobs run', () => {
    const node = endingGate({ ActiveState: 'activating', ...queued });
    list(node, [...daemonLines, 'app.service needs']);
    expect(node.run('watch')).toMatchObject({ status: 0, started: ['app.service'] });
  });
});

describe('without the cluster', () => {
  test.each([
    { target: musterWaitingTarget, pacemakerJob: 'stop', pacemakerLine: `${pacemaker} own enabled queued` },
    { target: wantedTarget, pacemakerJob: 'start', pacemakerLine: `${pacemaker} own enabled` },
  ])('a stop of $target parks the jobs and removes the login message', ({ target, pacemakerJob, pacemakerLine }) => {
    const node = waitingNode('app.service needs', 'log.service follows');
    node.set(target, inactive);
    node.set(pacemaker, { JobType: pacemakerJob });
    node.write(loginMessage, 'muster waits for its prerequisites\n');
    const run = node.run('watch');
    expect([run.status, openedAt(run), run.started, node.has(loginMessage)]).toEqual([0, 2, ['log.service'], false]);
    expect(node.lines(listPath)).toEqual([
      daemonLines[0],
      pacemakerLine,
      'app.service needs watched',
      'log.service follows watched queued',
    ]);
  });

  test.each([
    { muster: 'has ended', status: 0 },
    { muster: 'cannot run', status: 1 },
  ])('if muster $muster, a start that ends the parking leaves the units to muster-unpark.service', ({ status }) => {
    const node = waitingNode('app.service needs');
    node.environment['MUSTER_HOLDS'] = 'always';
    if (status === 0) musterEnds(node);
    node.set('app.service', inactive);
    node.write(`/run/muster/boot-waits.${sysinitId}`, '');
    node.beforeQueryOf(status === 0 ? pacemaker : corosync, () => node.set(startRequestedTarget, active));
    // The flag has to exist before the gate opens, so nothing that the script does after that may count.
    node.beforeCommand('stop', () => node.remove(listPath));
    expect([node.run('watch').status, node.has(unparkMark)]).toEqual([status, true]);
  });

  test('a job that stops pacemaker requests no parked unit', () => {
    const node = parkedNode('agent.service own', 'app.service needs late');
    clusterRuns(node);
    node.set(pacemaker, { ActiveState: 'deactivating', ...queued, JobType: 'stop', JobState: 'running' });
    node.set(musterWaitingTarget, inactive);
    musterEnds(node);
    expect(node.run('watch').started).toEqual([]);
    expect(node.lines(listPath)).toContain('app.service needs late');
  });

  test('a login message that tells of a hold stays', () => {
    const node = parkedNode();
    node.set(wantedTarget, inactive);
    node.write(loginMessage, 'This node is held.\n');
    expect([node.run('watch').status, node.has(loginMessage)]).toEqual([0, true]);
  });

  test('a unit that has failed without it gets its next try only with the cluster', () => {
    const node = parkedNode('log.service follows queued');
    node.set('log.service', { ActiveState: 'failed' });
    musterEnds(node);
    expect(node.run('watch').started).toEqual([]);
    for (const unit of daemons) node.set(unit, queued);
    expect(node.run('unpark').started).toEqual(['log.service']);
  });
});

describe('with the cluster', () => {
  function endedNode(): Machine {
    const node = parkedNode('agent.service own', 'app.service needs late', 'web.service beyond queued');
    node.set('web.service', { ActiveState: 'failed' });
    clusterRuns(node);
    musterEnds(node);
    return node;
  }

  test('the units of the site start, but no service that muster has chosen to leave down', () => {
    expect(endedNode().run('watch')).toMatchObject({ status: 0, started: ['app.service', 'web.service'] });
  });

  test('the units start although systemd gives no answer for a moment, as in a re-exec', () => {
    const node = endedNode();
    node.beforeQueryOf(pacemaker, () => node.begin('systemd-is-deaf'));
    node.at(4, () => node.end('systemd-is-deaf'));
    expect(node.run('watch').started).toEqual(['app.service', 'web.service']);
  });

  test('a stop of pacemaker holds although it comes while the script looks for parked units', () => {
    const node = endedNode();
    node.set(musterWaitingTarget, inactive);
    node.beforeQueryOf('agent.service', () => node.set(pacemaker, inactive));
    expect(node.run('watch').started).toEqual([]);
    expect(node.read(listPath)).toContain('app.service');
  });

  test('a unit stays on the list if pacemaker has lost its job right after the request', () => {
    const node = endedNode();
    node.beforeCommand('start', () => node.set(pacemaker, inactive));
    expect(node.run('watch').started).toEqual(['app.service']);
    expect(node.lines(listPath)).toContain('app.service needs late queued');
  });

  test('the end of pacemaker right before the request may be a crash if nobody had requested the cluster', () => {
    const node = endedNode();
    node.set('app.service', { StoppedMeanwhile: pacemaker });
    const { orders, started } = node.run('watch');
    expect(started).toContain('app.service');
    expect(orders).not.toContain(`stop --no-block -- ${pacemaker}`);
  });

  test('after a stop and a start, the services of the file start too, and units beyond the boot wait for pacemaker', () => {
    const node = endedNode();
    node.set(musterWaitingTarget, inactive);
    node.set(pacemaker, { ActiveState: 'activating', ...queued });
    expect(node.run('watch').started).toEqual(['agent.service', 'app.service']);
  });
});

describe('if an isolate has shut the gate after a successful run', () => {
  const restart = `restart --no-block ${musterServiceUnit}`;

  function isolatedNode(): Machine {
    const node = waitingNode();
    musterEnds(node);
    node.set(musterServiceUnit, { ActiveEnterTimestampMonotonic: 5_000_000 });
    node.set(gateUnit, { InactiveExitTimestampMonotonic: 9_000_000 });
    return node;
  }

  test('it starts another run, and leaves the daemons their jobs', () => {
    const node = isolatedNode();
    node.at(3, () => musterRuns(node, 2));
    node.at(6, () => {
      clusterRuns(node);
      node.set(gateUnit, inactive);
      node.set(musterServiceUnit, { ActiveState: 'active', MainPID: 0 });
    });
    expect(node.run('watch')).toMatchObject({ status: 0, orders: [restart] });
  });

  test('it starts none for a cluster that is disabled', () => {
    const node = isolatedNode();
    for (const daemon of daemons) node.set(daemon, inactive);
    expect(node.run('watch').orders).not.toContain(restart);
  });
});

test('a service that runs when somebody stops muster is no longer parked, unlike one that still waits', () => {
  const node = parkedNode('db.service own enabled', 'agent.service own enabled watched');
  clusterRuns(node);
  musterEnds(node);
  node.set('db.service', active);
  node.run('watch');
  expect(node.lines(listPath).slice(-2)).toEqual([
    'db.service own enabled queued',
    'agent.service own enabled watched',
  ]);
});
