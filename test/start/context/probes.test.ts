import { expect, test } from 'vitest';
import { findUnmetRequiredPrerequisites, selectReadinessCheck } from '../../../src/start/context/probes.ts';
import { contextOf } from '../support/context.ts';
import { event } from '../support/needs.ts';
import { configOf } from '../support/schedule.ts';

const { signal } = new AbortController();

test('only required prerequisites are listed as unmet', async () => {
  const { prerequisites } = configOf({ needs: { san: event('lost'), nas: event('lost', { required: false }) } });
  expect(await findUnmetRequiredPrerequisites(prerequisites, contextOf().config, contextOf().probes, signal)).toEqual([
    expect.stringMatching(/^san /),
  ]);
});

test('a service without a readiness check is ready once it is active', async () => {
  const context = contextOf({ config: configOf({ services: ['app.service'] }) });
  const results = context.config.services.map(service => selectReadinessCheck(context, service).check(signal));
  expect(await Promise.all(results)).toEqual([{ status: 'met', reason: 'active' }]);
});
