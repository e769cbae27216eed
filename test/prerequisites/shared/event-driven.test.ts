import { expect, it } from 'vitest';
import { createRecheckHandler } from '../../../src/prerequisites/shared/event-driven.ts';
import { createWorld } from '../support/world.ts';

it('repeats a check without a new event until its result is known', async () => {
  const { clock } = createWorld();
  const results = ['unknown', 'met', 'unmet'];
  const reported: string[] = [];
  const onEvent = createRecheckHandler<string>(
    {
      check: () => Promise.resolve(results.shift()),
      report: result => void reported.push(result),
      needsRetry: result => result === 'unknown',
    },
    clock,
    new AbortController().signal,
  );

  onEvent();
  await clock.advance(60_000);
  expect(reported).toEqual(['unknown', 'met']);
});
