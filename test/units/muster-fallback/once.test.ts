/** The verb that marks the finished oneshots when somebody requests the cluster. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { allowOneshotsAgain } from '../../../src/start/gate/parking/repeated-start.ts';
import { stopNotePath } from '../../../src/start/gate/stops/stop-notes.ts';
import { fallbackUnit } from '../../../src/system/muster-units.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { showUnits, systemdOf, type Facts } from './support/both-sides.ts';
import type { Machine } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { active, clusterRuns, ended, idleNode, musterRuns, parkedNode, queued, sysinitId } from './support/scenes.ts';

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

const both = ['route.service', 'prepare.service'];
const stoppedByMuster: Facts = { ...stopped, activeExitAt: 8000 };

test.each<[string, readonly string[], Record<string, Facts>]>([
  ['no daemon has been tried', both, {}],
  ['corosync runs, and pacemaker is requested now', both, { [corosync]: running }],
  ['corosync runs, and is requested again', both, { [corosync]: { ...running, job: { id: 20, type: 'start' } } }],
  ['corosync has failed to start', [], { [corosync]: failedStart }],
  ['somebody has reset that failure', [], { [corosync]: { ...cancelled, stateChangeAt: 9000 } }],
  ['a stop has ended the start of corosync', both, { [corosync]: cancelled }],
  ['somebody has stopped corosync', [], { [corosync]: { ...stopped, activeExitAt: 6500 } }],
  ['muster has stopped corosync', both, { [corosync]: stoppedByMuster }],
  ['muster has stopped both daemons', both, { [corosync]: stoppedByMuster, [pacemaker]: stoppedByMuster }],
  [
    'corosync has failed to start since',
    [],
    { [corosync]: { ...stoppedByMuster, ...failedStart, inactiveExitAt: 9000 } },
  ],
  ['pacemaker has failed to start beside corosync', [], { [corosync]: running, [pacemaker]: failedStart }],
  [
    'muster has stopped corosync after that',
    ['route.service'],
    { [corosync]: stoppedByMuster, [pacemaker]: failedStart },
  ],
])('if %s, muster and the script agree that they skip %j', async (_, skipped, states) => {
  const daemons = {
    [corosync]: { ...states[corosync], requires: ['route.service'] },
    [pacemaker]: { ...states[pacemaker], requires: [corosync, 'prepare.service'], wants: ['route.service'] },
  };
  const [forScript, forMuster] = [nodeWith(daemons), nodeWith(daemons)];
  for (const node of [forScript, forMuster]) {
    node.write(oneshots, `${both.join('\n')}\n`);
    node.write(stopNotePath('own-stop', 7_000_000), '');
    node.set('prepare.service', ended);
  }
  forScript.run('once');
  const inactive = Object.fromEntries(both.map(unit => [unit, {}]));
  const ports = { systemd: systemdOf({ ...daemons, ...inactive }) as Systemd, files: filesOf(forMuster) };
  await allowOneshotsAgain([corosync, pacemaker], Infinity, ports);
  const listed = (await ports.files.read(oneshots)) ?? '';
  expect({
    forScript: both.filter(unit => forScript.has(`${marks}/${unit}`)),
    forMuster: both.filter(unit => listed.includes(unit)),
  }).toEqual({ forScript: skipped, forMuster: skipped });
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
    forMuster: await allowOneshotsAgain([corosync], Infinity, ports),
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

test('the marks go while catch-up still waits for a parked unit, because a resource may need the oneshot', () => {
  const node = parkedNode('web.service beyond enabled queued');
  clusterRuns(node);
  node.set('slow.service', queued);
  node.write(`${marks}/route.service`, '');
  expect([node.run('catch-up', { seconds: 5 }).status, node.has(marks)]).toEqual(['still runs', false]);
});

test('the restart of a corosync that is still active runs its oneshots again', () => {
  const node = nodeWith({ [corosync]: { ...running, job: { id: 20, type: 'restart' } } });
  expect([node.run('once').status, node.has(`${marks}/route.service`)]).toEqual([0, false]);
});
