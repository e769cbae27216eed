import { expect, test } from 'vitest';
import { getClusterStackState, type ClusterStackState } from '../../../src/start/context/run-context.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { contextOf, silentStates } from '../support/context.ts';
import { configOf } from '../support/schedule.ts';

const up: Partial<UnitState> = { activeState: 'active', subState: 'running' };

test.each<[ClusterStackState, string, Partial<UnitState>, Partial<UnitState>]>([
  ['down', 'nothing runs', {}, {}],
  ['corosync-alone', 'nobody starts pacemaker', up, {}],
  ['starting', 'pacemaker is queued behind an sbd that sleeps', up, { job: { id: 7, type: 'start' } }],
  ['running', 'pacemaker is up', up, up],
])('the stack is %s where %s', (stack, _, corosync, pacemaker) => {
  const states = new Map(
    Object.entries({ 'corosync.service': corosync, 'pacemaker.service': pacemaker }).map(([unit, state]) => [
      unit,
      { ...plainUnit(unit), ...state },
    ]),
  );
  const config = configOf({ services: [...states.keys()] });
  expect(getClusterStackState(contextOf({ config, unitStates: silentStates(unit => states.get(unit)) }))).toBe(stack);
});
