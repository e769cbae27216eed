import { expect, test } from 'vitest';
import { DelayedActions } from '../../../src/report/live/delayed-actions.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

test('a second action under the same key replaces the first and keeps its time', async () => {
  const clock = createVirtualClock(new Date(0));
  const delayed = new DelayedActions(clock);
  const done: string[] = [];
  delayed.set('key', 100, () => done.push('first'));
  delayed.set('key', 900, () => done.push('second'));
  await clock.advance(100);
  expect(done).toEqual(['second']);
});

test('an action that was run early or cancelled does not run at its time', async () => {
  const clock = createVirtualClock(new Date(0));
  const delayed = new DelayedActions(clock);
  const done: string[] = [];
  for (const key of ['early', 'cancelled']) delayed.set(key, 100, () => done.push(key));
  delayed.runNow('early');
  delayed.cancel('cancelled');
  await clock.advance(100);
  expect(done).toEqual(['early']);
});
