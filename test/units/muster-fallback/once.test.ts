/** The verb that marks the finished oneshots when somebody requests the cluster. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { hasDaemonFailedToStart } from '../../../src/start/gate/parking/finished-oneshots.ts';
import { fallbackUnit } from '../../../src/system/muster-units.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { showUnits, systemdOf, type Facts } from './support/both-sides.ts';
import type { Machine } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { active, ended, idleNode, musterRuns, parkedNode, sysinitId } from './support/scenes.ts';

const oneshots = '/run/muster/once';
const marks = `/run/muster/finished.${sysinitId}`;

test('once marks a finished oneshot, but none that has failed, was reset, still runs or has not begun', () => {
  const node = idleNode();
  const finished = 'route@a\\x2db.service';
  node.write(oneshots, `failed.service\n${finished}\nrunning.service\nnew.service\nreset.service\n`);
  node.set('reset.service', { ...ended, StateChangeTimestampMonotonic: 9 });
  node.set(finished, ended);
  node.set('failed.service', { ActiveState: 'failed', ...ended });
  node.set('running.service', { ActiveState: 'activating', ...ended });
  expect([node.run('once').status, readdirSync(node.root + marks)]).toEqual([0, [finished]]);
});

test('once outlasts a re-exec of systemd', () => {
  const node = idleNode();
  node.write(oneshots, 'route.service\n');
  node.set('route.service', ended);
  node.begin('systemd-is-deaf');
  node.at(2, () => node.end('systemd-is-deaf'));
  node.run('once');
  expect(node.has(`${marks}/route.service`)).toBe(true);
});

test('once lets each oneshot run in the boot after a soft-reboot', () => {
  const node = idleNode();
  node.write(oneshots, 'route.service\n');
  node.write(`${marks}/route.service`, '');
  node.set('route.service', ended);
  node.set('sysinit.target', { ActiveState: 'inactive' });
  expect([node.run('once').status, node.has(marks), node.has(oneshots)]).toEqual([0, false, false]);
});

const failedStart: Facts = { activeState: 'failed', inactiveExitAt: 5000 };
const cancelled: Facts = { activeState: 'inactive', inactiveExitAt: 5000, inactiveEnterAt: 5500, stateChangeAt: 5500 };
const running: Facts = { activeState: 'active', inactiveExitAt: 5000, activeEnterAt: 6000 };
const stopped: Facts = { ...running, activeState: 'inactive' };

function nodeWith(daemons: Record<string, Facts>): Machine {
  const node = parkedNode();
  node.write(oneshots, 'route.service\n');
  node.set('route.service', ended);
  node.set(fallbackUnit, { ActiveState: 'inactive' });
  showUnits(node, daemons);
  return node;
}

test.each<[string, boolean, Record<string, Facts>]>([
  ['no daemon has been tried', false, {}],
  ['corosync runs, and pacemaker is requested now', false, { [corosync]: running }],
  ['corosync has failed to start', true, { [corosync]: failedStart }],
  ['somebody has reset that failure', true, { [corosync]: { ...cancelled, stateChangeAt: 9000 } }],
  ['a stop has ended the start of corosync', false, { [corosync]: cancelled }],
  ['pacemaker has failed to start beside corosync', true, { [corosync]: running, [pacemaker]: failedStart }],
  ['corosync has been stopped after that', false, { [corosync]: stopped, [pacemaker]: failedStart }],
])('if %s, muster and the script agree that the oneshots run again: %s', async (_, runsAgain, daemons) => {
  const node = nodeWith(daemons);
  node.run('once');
  const ports = { systemd: systemdOf(daemons) as Systemd, files: filesOf(node) };
  expect({
    forScript: !node.has(`${marks}/route.service`),
    forMuster: await hasDaemonFailedToStart([corosync, pacemaker], Infinity, ports),
  }).toEqual({ forScript: runsAgain, forMuster: runsAgain });
});

test.each([
  ['a stop has killed ExecStartPre=', 0, false],
  ['a signal has killed the daemon', 9, true],
])('if %s, muster and the script agree too', async (_, mainExitStatus, runsAgain) => {
  const node = nodeWith({ [corosync]: failedStart });
  node.set(corosync, { Result: 'signal', ExecMainStatus: mainExitStatus });
  node.run('once');
  const { service } = plainUnit(corosync);
  const killed = { ...failedStart, service: service && { ...service, result: 'signal', mainExitStatus } };
  const ports = { systemd: systemdOf({ [corosync]: killed }) as Systemd, files: filesOf(node) };
  expect({
    forScript: !node.has(`${marks}/route.service`),
    forMuster: await hasDaemonFailedToStart([corosync], Infinity, ports),
  }).toEqual({ forScript: runsAgain, forMuster: runsAgain });
});

test('a start after a failed one finds neither the list nor the marks of that one', () => {
  const node = nodeWith({ [corosync]: failedStart });
  node.write(`${marks}/route.service`, '');
  expect([node.run('once').status, node.has(marks), node.has(oneshots)]).toEqual([0, false, false]);
});

test.each<[string, (node: Machine) => void]>([
  ['a run', musterRuns],
  ['the fallback', node => node.set(fallbackUnit, active)],
])('%s may only be retrying, so the oneshots stay skipped', (_, arrange) => {
  const node = nodeWith({ [corosync]: failedStart });
  arrange(node);
  expect([node.run('once').status, node.has(`${marks}/route.service`)]).toEqual([0, true]);
});
