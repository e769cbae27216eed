import { expect, test } from 'vitest';
import { createUnitStates, Wakeup } from '../../../src/engine/context.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import type { UnitState } from '../../../src/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';

test('a unit is followed only once systemd has told its state', async () => {
  const clock = createVirtualClock();
  const watch = (_: string, tell: (state: UnitState) => void) => {
    clock.schedule(500, () => tell({ ...plainUnit('a.service'), activeState: 'active' }));
  };
  const states = createUnitStates({ watch }, new Wakeup(), new AbortController().signal);
  await clock.run(states.follow(['a.service']));
  expect(clock.now()).toBe(500);
  expect(states.get('a.service')).toMatchObject({ activeState: 'active' });
});
