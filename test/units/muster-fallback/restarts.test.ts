/** Somebody restarts the cluster while units are still on the list. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { readParkedUnits } from '../../../src/start/gate/parking/parked-list.ts';
import { findUnitsNeedingStart } from '../../../src/start/gate/parking/pending-starts.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import type { Machine } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { active, daemons, ended, musterRuns, parkedNode, queued, sysinitId } from './support/scenes.ts';

const marks = `/run/muster/finished.${sysinitId}`;

/** corosync was first up at 40ms, and pacemaker at 50ms. Both have a new job. */
function restartingNode(...lines: string[]): Machine {
  const node = parkedNode(...lines, 'agent.service own');
  musterRuns(node);
  node.set(corosync, { ...active, ActiveEnterTimestampMonotonic: 40_000 });
  node.set(pacemaker, { ...active, ActiveEnterTimestampMonotonic: 50_000 });
  node.run('catch-up');
  for (const unit of daemons) node.set(unit, { ...queued, ActiveState: 'inactive' });
  return node;
}

const failedAt = (conditionAt: number): Facts => ({ activeState: 'failed', conditionAt, inactiveExitAt: conditionAt });
const rescue: Units = { 'rescue.target': { inactiveEnterAt: 60 } };

test.for<[string, boolean, string, Facts, Units?]>([
  ['before the first start', true, 'follows queued', failedAt(49)],
  ['with the first start', false, 'follows queued', failedAt(50)],
  ['with the corosync that it follows', false, 'follows queued', { ...failedAt(45), after: [corosync] }],
  ['and was parked again', true, 'needs', failedAt(50)],
  ['in the boot after rescue', true, 'follows queued', failedAt(70), rescue],
])('muster and the script agree that a unit that has failed %s starts: %s', async ([, starts, words, facts, more]) => {
  const units = { 'app.service': facts, ...more };
  const node = restartingNode(`app.service ${words}`);
  showUnits(node, units);
  const ports = { files: filesOf(node), systemd: systemdOf(units) as Systemd };
  const pending = await findUnitsNeedingStart(await readParkedUnits(ports), ports);
  expect({
    forMuster: pending.some(({ unit }) => unit === 'app.service'),
    forScript: node.run('unpark').started.includes('app.service'),
  }).toEqual({ forMuster: starts, forScript: starts });
});

describe('a finished oneshot', () => {
  test('runs again, even if a later run has listed it', () => {
    const node = restartingNode();
    node.write('/run/muster/once', 'route.service\n');
    node.set('route.service', { ...ended, ...queued });
    node.run('once');
    expect(node.has(`${marks}/route.service`)).toBe(false);
  });

  test('is skipped only if a parked unit alone pulls it in', () => {
    const node = restartingNode('app.service follows');
    node.write(`/run/muster/once.${sysinitId}`, 'route.service\nprepare.service\n');
    node.set('route.service', { ...ended, ...queued });
    node.set('prepare.service', ended);
    node.run('unpark');
    const paths = [`${marks}/route.service`, `${marks}/prepare.service`, '/run/muster/once'];
    expect(paths.map(path => node.has(path))).toEqual([false, true, false]);
  });
});
