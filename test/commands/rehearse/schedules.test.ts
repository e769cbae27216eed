import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createScenarioFakes } from '../../../src/commands/rehearse/fake-checks.ts';
import { simulateRun } from '../../../src/commands/rehearse/simulate-run.ts';
import { createFakePorts } from '../../harnesses/simulation/fake-ports.ts';
import { laws } from './schedules/laws.ts';
import { configOf, schedule } from './schedules/schedule.ts';

const options = { host: 'n1', version: '1', startedAt: new Date('2026-01-01T00:00:00Z') };

/** A few; `npm run schedules` plays many more, and makes one that breaks a law as small as it can be. */
describe.each([
  ['scripted conditions', createScenarioFakes],
  ['the real kinds', createFakePorts],
])('every run with %s keeps the laws', (_, createFakes) => {
  test.each([11, 12, 13, 14])('schedules of seed %i', async seed => {
    for (const generated of await fc.sample(schedule, { numRuns: 40, seed })) {
      const config = configOf(generated);
      const evidence = {
        ...(await simulateRun(config, generated.scenario, { ...options, createFakes })),
        config,
        scenario: generated.scenario,
      };
      const broken = Object.entries(laws).map(([law, breach]) => [law, breach(evidence)] as const);
      expect(broken.filter(([, wrong]) => wrong !== undefined)).toEqual([]);
    }
  });
});
