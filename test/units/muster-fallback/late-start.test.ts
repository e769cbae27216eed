/** The verbs that run when somebody starts the cluster after parking. */
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import type { Machine } from './support/machine.ts';
import {
  clusterRuns,
  daemonLines,
  daemons,
  escapedMount,
  idleNode,
  list,
  listPath,
  musterRuns,
  parkedNode,
  queued,
  sysinitId,
  unparkMark,
} from './support/scenes.ts';

const oneshots = '/run/muster/once';
const marks = `/run/muster/finished.${sysinitId}`;

describe('unpark', () => {
  function requestedNode(...lines: string[]): Machine {
    const node = parkedNode(...lines);
    for (const unit of daemons) node.set(unit, queued);
    return node;
  }

  test('clears start limits, requests the units in order without overruling a stop, and leaves nothing behind', () => {
    const node = requestedNode(`${escapedMount} needs enabled`, 'agent.service own');
    const units = `${escapedMount} agent.service`;
    expect(node.run('unpark')).toMatchObject({
      orders: [`reset-failed -- ${units}`, `start --no-block --show-transaction --job-mode=fail -- ${units}`],
      said: `requesting the parked units: ${units}\n`,
    });
    expect(readdirSync(`${node.root}/run/muster`)).toEqual([]);
  });

  test('reads a list of 0.3.0, which does not say whether a unit was enabled', () => {
    const node = requestedNode();
    list(node, [`${corosync} own`, 'a.service needs', 'b.service wants late', 'c.service follows']);
    node.set('a.service', { UnitFileState: 'disabled' });
    expect(node.run('unpark').started).toEqual(['a.service', 'b.service', 'c.service']);
  });

  test('leaves the services of the file and the late units to a running muster', () => {
    const later = ['agent.service own', 'b.service needs late enabled'];
    const node = requestedNode('a.service wants', ...later);
    musterRuns(node);
    expect(node.run('unpark').started).toEqual(['a.service']);
    expect([node.lines(listPath), node.has(unparkMark)]).toEqual([
      [...daemonLines, 'a.service wants queued', ...later],
      true,
    ]);
  });

  test('keeps a requested unit listed for a run that may end, but delays no further start', () => {
    const node = requestedNode('a.service wants');
    musterRuns(node);
    node.run('unpark');
    expect([node.lines(listPath), node.has(unparkMark)]).toEqual([[...daemonLines, 'a.service wants queued'], false]);
  });

  test('does nothing if only corosync starts', () => {
    const node = parkedNode('a.service needs');
    node.set(corosync, queued);
    expect([node.run('unpark').orders, node.has(unparkMark)]).toEqual([[], true]);
  });

  describe('if corosync alone pulls in units that come after pacemaker', () => {
    const [exporter, alerts, shop] = ['exporter.service', 'alerts.service', 'shop.service'];
    function nodeWithEarlyJobs(): Machine {
      const node = parkedNode(`${exporter} needs`, `${alerts} needs`, `${shop} wants`);
      node.set(corosync, { Wants: `${alerts} ${exporter}` });
      node.set(pacemaker, { Before: `${exporter} ${shop}` });
      node.set(exporter, { Before: alerts });
      for (const unit of [corosync, exporter, alerts, shop]) node.set(unit, queued);
      return node;
    }

    test('parks them again, but no unit that somebody else has requested', () => {
      const node = nodeWithEarlyJobs();
      musterRuns(node);
      expect(node.run('unpark').orders).toEqual([
        `stop --no-block --job-mode=ignore-dependencies -- ${alerts} ${exporter}`,
      ]);
    });

    test('lets them start if no run will request pacemaker', () => {
      expect(nodeWithEarlyJobs().run('unpark').orders).toEqual([]);
    });

    test('lets them start if a starting unit is bound to one', () => {
      const node = nodeWithEarlyJobs();
      node.set(exporter, { BoundBy: corosync });
      musterRuns(node);
      expect(node.run('unpark').orders).toEqual([]);
    });
  });

  test('parks a late unit again that pacemaker pulls in, unless it or the last service has run', () => {
    const [exporter, agent, shop] = ['exporter.service', 'agent.service', 'shop.service'];
    const node = requestedNode('db.service own', ...[exporter, agent, shop].map(unit => `${unit} needs late`));
    node.set(pacemaker, { Wants: `${exporter} ${agent}` });
    node.set(agent, { ConditionTimestampMonotonic: 5 });
    for (const unit of [exporter, agent, shop]) node.set(unit, queued);
    musterRuns(node);
    expect(node.run('unpark').orders).toEqual([`stop --no-block --job-mode=ignore-dependencies -- ${exporter}`]);
    node.set(exporter, queued);
    node.set('db.service', { ConditionTimestampMonotonic: 5 });
    expect(node.run('unpark').orders).toEqual([]);
  });

  test.each([true, false])('a service overrules a conflict only if muster has recorded it: %s', isRecorded => {
    const [tunnel, spare] = ['tunnel.service', 'spare.service'];
    const node = requestedNode(`${tunnel} own`);
    node.set(tunnel, { ConflictedBy: spare });
    node.set(spare, { ActiveState: 'active', Conflicts: tunnel });
    if (isRecorded) node.write(`/run/muster/in-file.${sysinitId}`, `${tunnel}\n`);
    const { orders, started } = node.run('unpark');
    expect([started.includes(tunnel), orders.includes(`stop --no-block -- ${spare}`)]).toEqual([
      isRecorded,
      isRecorded,
    ]);
  });

  describe('with services of the file that are ordered first', () => {
    const [keys, tunnel, drbd, app] = ['keys.service', 'tunnel.service', 'drbd.service', 'app.service'];
    function nodeWithJobsFor(...requested: string[]): Machine {
      const node = parkedNode(`${keys} own`, `${tunnel} follows`, `${drbd} own`, `${app} own`);
      node.set(tunnel, { After: keys });
      node.set(corosync, { After: tunnel });
      node.set(pacemaker, { After: `${corosync} ${drbd}` });
      for (const unit of requested) node.set(unit, queued);
      musterRuns(node);
      return node;
    }

    test.each([
      { requested: [corosync], started: [keys, tunnel] },
      { requested: [corosync, pacemaker], started: [keys, tunnel, drbd] },
    ])('a request for $requested brings $started', ({ requested, started }) => {
      expect(nodeWithJobsFor(...requested).run('unpark').started).toEqual(started);
    });

    test('one that would pull in a service that waits is left to the run', () => {
      const node = nodeWithJobsFor(corosync, pacemaker);
      node.set(app, { RequiredBy: drbd });
      node.write(`/run/muster/own-wait.${sysinitId}`, `${app}\n`);
      expect(node.run('unpark').started).toEqual([keys, tunnel]);
    });

    test('one that has had its turn or waits for its own prerequisite is left to the run', () => {
      const node = nodeWithJobsFor(corosync, pacemaker);
      node.set(keys, { ActiveState: 'failed', ConditionTimestampMonotonic: 5 });
      node.write(`/run/muster/own-wait.${sysinitId}`, `${drbd}\n`);
      expect(node.run('unpark').started).toEqual([tunnel]);
    });
  });

  test('keeps a unit whose start systemd refuses', () => {
    const node = requestedNode('a.service needs');
    node.begin('starts-are-refused');
    node.run('unpark');
    expect(node.lines(listPath)).toContain('a.service needs queued');
  });

  test('leaves a stopped unit of a list of 0.4.0 down, with its parts', () => {
    const [part, target, other] = ['db.service', 'site.target', 'other.service'];
    const node = requestedNode(...[part, target, other].map(unit => `${unit} follows enabled watched`));
    for (const unit of [part, other]) node.set(stopMarkerName(unit), { ActiveState: 'active' });
    node.set(target, { ConsistsOf: part });
    expect(node.run('unpark').started).toEqual([other]);
  });

  test('leaves a stopped unit on the list for a running muster', () => {
    const node = requestedNode('a.service needs watched');
    musterRuns(node);
    node.run('unpark');
    expect(node.lines(listPath)).toContain('a.service needs watched');
  });

  test('calls systemctl as often for 150 units as for one, because corosync waits', () => {
    const callsFor = (length: number): number => {
      const units = Array.from({ length }, (_, index) => `app${index}.service`);
      const node = requestedNode(...units.map(unit => `${unit} needs enabled watched`));
      for (const unit of units) node.set(stopMarkerName(unit), { ActiveState: 'active' });
      const { started, calls } = node.run('unpark');
      expect(started).toEqual(units);
      return calls.length;
    };
    expect(callsFor(150)).toBe(callsFor(1));
  });

  test('serves a remote node', () => {
    const node = idleNode();
    list(node, ['a.service needs']);
    node.set('pacemaker_remote.service', queued);
    expect(node.run('unpark').started).toEqual(['a.service']);
  });

  test('ignores the list from before a soft-reboot', () => {
    const node = requestedNode('a.service needs');
    node.set('sysinit.target', { InvocationID: 'sysinit-2' });
    expect(node.run('unpark')).toMatchObject({ status: 0, orders: [] });
  });
});

describe('catch-up', () => {
  function startingNode(): Machine {
    const node = parkedNode('web.service beyond enabled queued');
    node.set('web.service', { ActiveState: 'failed', ConditionTimestampMonotonic: 5 });
    node.set(pacemaker, queued);
    node.write(oneshots, 'route.service\n');
    node.write(`${marks}/route.service`, '');
    return node;
  }

  test('waits for pacemaker, starts what has failed without it, and lets the oneshots run again', () => {
    const node = startingNode();
    node.at(4, () => clusterRuns(node));
    const run = node.run('catch-up');
    expect(run).toMatchObject({ status: 0, at: 4, started: ['web.service'] });
    expect([node.has(marks), node.has(oneshots), run.orders.includes('daemon-reload')]).toEqual([false, false, false]);
  });

  test.each([false, true])('removes a list of only the daemons, unless a run needs it: %s', hasRun => {
    const node = parkedNode();
    node.set('muster-fallback.service', { ActiveState: 'inactive' });
    if (hasRun) musterRuns(node);
    clusterRuns(node);
    expect([node.run('catch-up').status, node.has(listPath)]).toEqual([0, hasRun]);
  });

  test('waits for the second request of `pcs cluster start`, and then for a parked mount', () => {
    const node = startingNode();
    node.set(pacemaker, { Job: '' });
    node.set(escapedMount, queued);
    node.at(2, () => clusterRuns(node));
    node.at(6, () => node.set(escapedMount, { Job: '' }));
    expect(node.run('catch-up')).toMatchObject({ at: 6, started: ['web.service'] });
  });

  test('outlasts a slow restart of the cluster in that time', () => {
    const node = startingNode();
    clusterRuns(node);
    node.set(escapedMount, queued);
    node.at(2, () => node.set(pacemaker, { ActiveState: 'deactivating', ...queued }));
    node.at(35, () => clusterRuns(node));
    expect(node.run('catch-up', { seconds: 40 })).toMatchObject({ at: 35, started: ['web.service'] });
  });

  test('requests what an interrupted muster-unpark.service has left', () => {
    const node = parkedNode('a.service needs');
    clusterRuns(node);
    node.set('muster-fallback.service', { ActiveState: 'inactive' });
    expect(node.run('catch-up').started).toEqual(['a.service']);
  });

  test.each([
    { status: 15, started: ['db.service', 'shop.service'] },
    { status: 0, started: [] },
  ])('requests $started if that unit has ended with the status $status', ({ status, started }) => {
    const node = parkedNode('db.service own', 'shop.service follows late');
    clusterRuns(node);
    node.set('muster-unpark.service', { ExecMainStatus: status });
    expect(node.run('catch-up').started).toEqual(started);
  });

  test('requests nothing if somebody stops the cluster while it waits for that mount', () => {
    const node = startingNode();
    clusterRuns(node);
    node.set(escapedMount, queued);
    node.at(2, () => node.set(pacemaker, { ActiveState: 'inactive' }));
    node.at(3, () => node.set(escapedMount, { Job: '' }));
    expect(node.run('catch-up')).toMatchObject({ status: 0, started: [] });
  });

  test('keeps the marks until the job of a finished oneshot has ended', () => {
    const node = startingNode();
    clusterRuns(node);
    musterRuns(node);
    node.set('route.service', queued);
    expect(node.run('catch-up', { seconds: 3 }).status).toBe('still runs');
    expect(node.has(`${marks}/route.service`)).toBe(true);
  });

  test('keeps its lists for the next start if pacemaker fails', () => {
    const node = startingNode();
    node.at(2, () => node.set(pacemaker, { ActiveState: 'failed', Job: '' }));
    expect(node.run('catch-up')).toMatchObject({ status: 0, orders: [] });
    expect([marks, oneshots, unparkMark].map(path => node.has(path))).toEqual([false, true, true]);
  });

  test('leaves the failed units to a running muster', () => {
    const node = startingNode();
    clusterRuns(node);
    musterRuns(node);
    expect(node.run('catch-up')).toMatchObject({ status: 0, orders: [] });
  });
});

test('an unknown verb only prints the usage', () => {
  const run = idleNode().run('start');
  expect(run).toMatchObject({ status: 2, calls: [] });
  expect(run.said).toMatch(/^<3>usage: /);
});

test.for([
  { inFile: 'other.service\n', isEnded: true },
  { inFile: 'store.service\n', isEnded: false },
  { inFile: undefined, isEnded: false },
])('with $inFile on record, `catch-up` ends the marker that keeps a unit needed: $isEnded', ({ inFile, isEnded }) => {
  const node = idleNode();
  const marker = stopMarkerName(corosync);
  clusterRuns(node);
  node.write(`/run/systemd/system/${marker}.d/store.service.conf`, '');
  node.set(marker, { ActiveState: 'active', Wants: 'store.service' });
  if (inFile) node.write(`/run/muster/in-file.${sysinitId}`, inFile);
  expect(node.run('catch-up').orders.some(order => order.endsWith(marker))).toBe(isEnded);
});
