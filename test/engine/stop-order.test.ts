import { describe, expect, test } from 'vitest';
import type { VirtualUnit } from '../../src/simulation/virtual-unit.ts';
import { play, schedules } from './support/schedule.ts';
import { bringsUp } from './support/stories.ts';

const stopAfterPacemaker = ['sap.service'];
const target: VirtualUnit = { name: 'resource-agents-deps.target', initially: 'active', after: stopAfterPacemaker };
const sap: VirtualUnit = { name: 'sap.service', type: 'oneshot', timeoutStart: Infinity };
const starting = (takes: number): VirtualUnit => ({ ...sap, initially: 'starting', starts: [{ takes }] });

describe('a unit that is only in the stop order', () => {
  schedules([
    { title: 'is not waited for', stopAfterPacemaker, units: [target, sap], comes: bringsUp('0s') },
    { title: 'counts while it has a job', stopAfterPacemaker, units: [target, starting(7000)], comes: bringsUp('7s') },
    {
      title: 'does not count if it was left out of the order, because its job may wait for muster',
      stopAfterPacemaker,
      units: [starting(7000)],
      comes: bringsUp('0s'),
    },
  ]);

  test.each([
    { attempt: 1, after: [], outcome: 'late', found: [] },
    { attempt: 2, after: [], outcome: 'ready', found: ['job-given-up'] },
    { attempt: 2, after: stopAfterPacemaker, outcome: 'late', found: [] },
  ])('hangs in attempt $attempt, with pacemaker after $after: $outcome', async ({ attempt, after, outcome, found }) => {
    const argv = ['systemctl', 'start', '--job-mode=ignore-dependencies', target.name];
    const { result, state } = await play({
      ...{ title: '', comes: [], attempt, stopAfterPacemaker },
      units: [target, { ...sap, initially: 'starting', starts: [{ ends: 'never' }] }],
      daemons: { pacemaker: { after: ['corosync.service', target.name, ...after] } },
      happens: { '1s': ({ host }) => host.commands.answer(argv, {}) },
    });
    expect([result.outcome, state.findings.map(({ code }) => code)]).toEqual([outcome, found]);
  });
});
