import { expect, test } from 'vitest';
import { ChangeNotifier } from '../../../src/start/context/change-notifier.ts';
import { createUnitStateCache } from '../../../src/start/context/unit-state-cache.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { plainUnit } from '../../support/unit-details.ts';

test('a unit is followed only once systemd has reported its state', async () => {
  const clock = createVirtualClock();
  const watch = (_: string, tell: (state: UnitState) => void) => {
    clock.schedule(500, () => tell({ ...plainUnit('a.service'), activeState: 'active' }));
  };
  const states = createUnitStateCache(
    { watch, list: () => Promise.resolve([]) },
    new ChangeNotifier(),
    new AbortController().signal,
  );
  await clock.run(states.follow(['a.service']));
  expect(clock.now()).toBe(500);
  expect(states.get('a.service')).toMatchObject({ activeState: 'active' });
});

test('the answer to a refresh does not replace a signal that came meanwhile', async () => {
  const clock = createVirtualClock();
  const { signal } = new AbortController();
  const inState = (activeState: UnitState['activeState']): UnitState => ({ ...plainUnit('a.service'), activeState });
  const watch = (_: string, tell: (state: UnitState) => void): void => {
    tell(inState('inactive'));
    clock.schedule(100, () => tell(inState('active')));
  };
  const list = (): Promise<UnitState[]> => clock.sleep(200, signal).then(() => [inState('activating')]);
  const states = createUnitStateCache({ watch, list }, new ChangeNotifier(), signal);
  await states.follow(['a.service']);
  await clock.run(states.refresh(['a.service']));
  expect(states.get('a.service')).toMatchObject({ activeState: 'active' });
});
