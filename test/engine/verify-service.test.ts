import { expect, test } from 'vitest';
import type { Service } from '../../src/config/config.ts';
import type { RunContext } from '../../src/engine/context.ts';
import { verifyService } from '../../src/engine/verify-service.ts';
import { createVirtualClock } from '../../src/rehearsal/virtual/clock.ts';
import { plainUnit } from '../support/unit-details.ts';

test('a daemon that has answered and is down since is ready only once it is up again', async () => {
  const clock = createVirtualClock();
  const restarts = { ...plainUnit('site.service'), activeState: 'activating', subState: 'auto-restart' };
  const context = {
    config: { stack: {} },
    done: { ready: new Set() },
    ports: { clock },
    board: {
      get: () => (clock.now() < 1000 ? restarts : { ...restarts, activeState: 'active' }),
      onChange: () => undefined,
    },
    emit: () => undefined,
  } as unknown as RunContext;
  // Muster knows nothing of it, so that each look finds it ready.
  const service = { unit: 'site.service', readyTimeout: 60_000 } as Service;
  const proof = verifyService(context, { service, giveUpAt: 60_000 }, new AbortController().signal, () => undefined);
  expect(await clock.run(proof)).toEqual({ is: 'ready' });
  expect(clock.now()).toBe(1000);
});
