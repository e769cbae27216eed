import { expect, test } from 'vitest';
import { createFlappingTimeline } from '../../../src/commands/rehearse/scenario.ts';

test('a flapping prerequisite changes after each period, and ends as met', () => {
  const timeline = createFlappingTimeline(100);
  expect(timeline.filter(({ met }) => !met).map(({ at }) => at)).toEqual([200, 400]);
  expect(timeline.at(-1)).toEqual({ at: 500, met: true });
});
