import { expect, test } from 'vitest';
import type { Service } from '../../../src/config/config.ts';
import { Stop, type RunContext } from '../../../src/engine/context.ts';
import { Verification } from '../../../src/engine/verify.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { plainUnit } from '../../support/unit-details.ts';

test('a daemon that has answered and is down since is ready only once it is up again', async () => {
  const clock = createVirtualClock();
  const restarts = { ...plainUnit('site.service'), activeState: 'activating', subState: 'auto-restart' };
  const context = {
    config: { stack: {} },
    progress: { ready: new Set() },
    ports: { clock },
    unitStates: {
      get: () => (clock.now() < 1000 ? restarts : { ...restarts, activeState: 'active' }),
      when: () => undefined,
    },
    probes: { readiness: () => undefined },
    examiner: { findObstacles: () => Promise.resolve([]) },
    stop: new Stop(),
    finished: new AbortController().signal,
    emit: () => undefined,
  } as unknown as RunContext;
  // Muster knows nothing of it, so that each look finds it ready.
  const service = { unit: 'site.service', readyTimeout: 60_000 } as Service;
  const verification = new Verification(context, context.finished);
  verification.begin(service);
  expect(await clock.run(verification.finish(0))).toEqual({ failed: [], obstacles: [] });
  expect([...context.progress.ready]).toEqual(['site.service']);
  expect(clock.now()).toBe(1000);
});
