/** The script lists the waiting units and writes their drop-ins if muster has not. Both have to agree. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { bootTargetPattern, loginUnitPattern } from '../../../src/start/gate/job-graph.ts';
import { preventOneshotRerun } from '../../../src/start/gate/parking/finished-oneshots.ts';
import { readUnitsBehindGate } from '../../../src/start/gate/queued-units.ts';
import { findDependencies } from '../../../src/start/gate/stops/stop-markers.ts';
import { gateUnit, startRequestedTarget } from '../../../src/system/muster-units.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { boot } from '../../start/gate/support/boot.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import {
  active,
  daemonLines,
  daemons,
  fallBack,
  inactive,
  list,
  listPath,
  queued,
  stopAlone,
  sysinitId,
  waitingNode,
} from './support/scenes.ts';

const [app, db, routes] = ['app.service', 'db.service', 'routes.service'];
const job = { id: 20, type: 'start' };
const oneshotDropIn = `/run/systemd/system/${routes}.d/60-muster-once.conf`;

test.each<{ unit: string; facts?: Facts; role: string | undefined }>([
  { unit: app, role: 'follows' },
  { unit: app, facts: { partOf: [pacemaker] }, role: 'follows' },
  { unit: app, facts: { wants: [corosync] }, role: 'wants' },
  { unit: app, facts: { requires: [pacemaker] }, role: 'needs' },
  { unit: app, facts: { bindsTo: [corosync] }, role: 'needs' },
  { unit: app, facts: { requisite: [pacemaker] }, role: 'needs' },
  { unit: app, facts: { activeState: 'active' }, role: undefined },
  { unit: 'shop.target', role: 'follows' },
  { unit: 'ssh-keys.service', role: 'follows' },
  { unit: 'remote-fs.target', role: undefined },
  { unit: 'sshd.service', role: undefined },
])('$unit with $facts after pacemaker gets the role $role on both sides', async ({ unit, facts, role }) => {
  const units: Units = { [corosync]: { job }, [pacemaker]: { job, before: [unit] }, [unit]: { job, ...facts } };
  const graph = new Map([
    [gateUnit, [{ ...job, unit: pacemaker }]],
    [pacemaker, [{ ...job, unit }]],
  ]);
  const ofMuster = await readUnitsBehindGate(graph, [], systemdOf(units) as Systemd);
  expect(ofMuster.find(entry => entry.unit === unit)?.role).toBe(role);

  const node = waitingNode();
  showUnits(node, units);
  node.run('gate-ended');
  expect(node.lines(listPath)).toEqual([...daemonLines, ...(role ? [`${unit} ${role} enabled watched`] : [])]);
});

const container = 'systemd-nspawn@db.service';
const up: Facts = { activeState: 'active' };

test.each<[string, Facts, Units, string[]]>([
  ['that it wants', { wants: [db] }, {}, [db]],
  ['that it is part of', { partOf: [db] }, {}, [db]],
  ['that it requires indirectly', { requires: [db] }, { [db]: { ...up, bindsTo: [routes] } }, [db, routes]],
  ['that it only follows', { after: [db] }, {}, []],
  ['that is missing', { wants: [db] }, { [db]: { loadState: 'not-found' } }, []],
  ['that stops when unneeded', { wants: [db] }, { [db]: { ...up, stopWhenUnneeded: true } }, []],
  ['that stops with the cluster', { wants: [db] }, { [db]: { ...up, partOf: [pacemaker] } }, []],
  ['that is bound to its job', { wants: [db] }, { [db]: { ...up, bindsTo: [app] } }, []],
  ['that is a container', { requires: [container] }, { [container]: up }, [container]],
  ['of the system', { requires: ['-.mount', 'system.slice', 'dbus.socket', 'systemd-udevd.service'] }, {}, []],
])('for a waiting unit and one %s, both sides watch the same dependencies', async (_, ofApp, others, watched) => {
  const waiting = { [corosync]: { job }, [pacemaker]: { job, before: [app] }, [app]: { job, ...ofApp } };
  const units: Units = { ...waiting, [db]: up, [routes]: up, ...others };
  expect(await findDependencies([app], systemdOf(units) as Systemd)).toEqual(watched);

  const node = waitingNode();
  showUnits(node, units);
  node.run('gate-ended');
  expect(node.lines(`/run/muster/watched.${sysinitId}`)).toEqual([app, ...watched]);
});

test('only a service after pacemaker gets a stop marker, and the next run is asked to classify the list', () => {
  const node = waitingNode();
  node.set(gateUnit, { Before: `${corosync} ${pacemaker} ${db} ${routes}` });
  node.set(pacemaker, { Before: db });
  for (const unit of [db, routes]) node.set(unit, queued);
  node.run('gate-ended');
  expect(node.lines(listPath)).toEqual([...daemonLines, `${db} own enabled watched`, `${routes} own enabled`]);
  expect(node.has(`/run/muster/unclassified.${sysinitId}`)).toBe(true);
});

test('both sides never park the same units', () => {
  const script = '. units/muster-fallback/prepare-parking.sh; printf %s "$never_parked"';
  const ofMuster = [bootTargetPattern, loginUnitPattern].map(({ source }) => source.slice(1, -1));
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(ofMuster.join('|'));
});

test.each([
  { verb: 'gate-ended', afterPacemaker: '', role: 'follows' },
  { verb: 'gate-ended', afterPacemaker: db, role: 'wants' },
  { verb: 'watch', afterPacemaker: '', role: 'needs' },
])('`$verb` parks a unit that requires a service with the role $role', ({ verb, afterPacemaker, role }) => {
  const node = waitingNode();
  node.environment['MUSTER_HOLDS'] = 'always';
  node.set(gateUnit, { Before: `${corosync} ${pacemaker} ${db}` });
  node.set(pacemaker, { Before: afterPacemaker });
  node.set(db, { ...queued, Before: app, RequiredBy: app });
  node.set(app, queued);
  node.run(verb, { slowness: 5 });
  expect(node.lines(listPath)).toContain(`${app} ${role} enabled watched`);
});

test('the list has the start order, and the jobs go in reverse', () => {
  const node = waitingNode();
  node.set(pacemaker, { Before: `${app} ${db}` });
  node.set(app, { ...queued, After: db });
  node.set(db, queued);
  expect(node.run('gate-ended').orders).toContain(stopAlone(app, db));
  expect(node.lines(listPath).slice(2)).toEqual([db, app].map(unit => `${unit} follows enabled watched`));
  expect(node.lines('/run/systemd/system/muster-unpark.service.d/71-muster.conf')).toContain(`Before=${db} ${app}`);
});

test('a running unit that is bound to a daemon is listed too', () => {
  const node = waitingNode();
  node.set(pacemaker, { BoundBy: `${app} ${db}` });
  node.set(app, active);
  node.run('gate-ended');
  expect(node.lines(listPath)).toEqual([...daemonLines, `${app} needs`]);
});

test('a oneshot gets the same condition from both sides', async () => {
  const node = waitingNode();
  node.set(pacemaker, { Wants: `${routes} ${db}` });
  node.set(routes, { Type: 'oneshot' });
  node.set(db, { Type: 'oneshot', RemainAfterExit: 'yes' });
  expect(node.run('gate-ended').orders).toContain('daemon-reload');
  expect(node.lines('/run/muster/once')).toEqual([routes]);

  const { ports, pass } = await boot({
    units: [{ name: routes, type: 'oneshot' }],
    daemons: { pacemaker: { wants: [routes] } },
  });
  await Promise.all([preventOneshotRerun([pacemaker, routes], ports), pass(1000)]);
  const { invocationId } = await ports.systemd.unit('sysinit.target');
  const ofScript = node.read(oneshotDropIn)?.replace(node.root, '').replace(sysinitId, invocationId);
  expect(ofScript).toBe(await ports.files.read(oneshotDropIn));
});

test('the script writes no drop-in once muster has waited for its first seconds', () => {
  const node = waitingNode(`${app} follows`);
  node.write(`/run/muster/boot-waits.${sysinitId}`, '7 3000\n');
  expect(node.run('gate-ended').orders).not.toContain('daemon-reload');
});

test('a unit after the boot keeps its job, and is listed for another start', () => {
  const node = waitingNode();
  node.set(pacemaker, { Before: `${db} multi-user.target`, RequiredBy: db });
  node.set('multi-user.target', { Before: app });
  node.set(db, { ...queued, RequiredBy: app });
  node.set(app, queued);
  node.run('gate-ended');
  expect(node.lines(listPath).slice(2)).toEqual([
    `${db} needs enabled watched`,
    `${app} beyond enabled watched queued`,
  ]);
});

test('on a held node, the units that do not need the cluster keep their jobs', () => {
  const node = waitingNode();
  node.environment['MUSTER_HOLDS'] = 'always';
  node.set(pacemaker, { Before: `${db} ${app}`, WantedBy: app });
  for (const unit of [db, app]) node.set(unit, queued);
  expect(fallBack(node).started).toEqual([]);
  expect(node.lines(listPath).slice(2)).toEqual([
    `${db} follows enabled watched queued`,
    `${app} wants enabled watched queued`,
  ]);
});

test.each([corosync, startRequestedTarget])('all jobs stay if %s starts during the preparation', unit => {
  const node = waitingNode();
  node.set(pacemaker, { Before: app });
  node.set(app, queued);
  node.beforeQueryOf(app, () => node.set(unit, active));
  expect(node.run('gate-ended').orders.filter(order => order.startsWith('stop'))).toEqual([]);
});

test('the fallback starts the cluster only once an ending gate has parked it', () => {
  const node = waitingNode();
  node.set(gateUnit, { ActiveState: 'deactivating' });
  node.at(25, () => {
    for (const unit of [gateUnit, ...daemons]) node.set(unit, inactive);
    list(node, daemonLines);
  });
  expect(fallBack(node).started).toEqual(daemons);
});
