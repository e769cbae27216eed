/** The verb that marks the finished oneshots when somebody requests the cluster. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync } from '../../../src/cluster/unit-names.ts';
import { fallbackUnit } from '../../../src/system/muster-units.ts';
import type { Machine } from './support/machine.ts';
import { active, ended, idleNode, musterRuns, parkedNode, queued, sysinitId } from './support/scenes.ts';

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

const hasFailed = { ...queued, ActiveState: 'failed', InactiveExitTimestampMonotonic: 5_000_000 };

test.each<[string, boolean, (node: Machine) => void]>([
  ['corosync has not been tried', true, node => node.set(corosync, { InactiveExitTimestampMonotonic: 0 })],
  ['corosync runs, and pacemaker is requested now', true, node => node.set(corosync, { ...hasFailed, ...active })],
  ['corosync has been active', true, node => node.set(corosync, { ActiveEnterTimestampMonotonic: 6_000_000 })],
  ['corosync has failed to start', false, () => undefined],
  ['a run retries corosync', true, musterRuns],
  ['the fallback is at work', true, node => node.set(fallbackUnit, active)],
])('if %s, once skips the oneshot: %s', (_, isSkipped, arrange) => {
  const node = parkedNode();
  node.write(oneshots, 'route.service\n');
  node.set('route.service', ended);
  if (!isSkipped) node.write(`${marks}/route.service`, '');
  node.set(fallbackUnit, { ActiveState: 'inactive' });
  node.set(corosync, hasFailed);
  arrange(node);
  expect(node.run('once').status).toBe(0);
  expect([node.has(`${marks}/route.service`), node.has(oneshots)]).toEqual([isSkipped, isSkipped]);
});
