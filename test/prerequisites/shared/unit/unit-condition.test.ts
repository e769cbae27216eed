import { expect, it } from 'vitest';
import { met, unmet } from '../../../../src/prerequisites/condition.ts';
import {
  createUnitCondition,
  type UnitConditionRules,
} from '../../../../src/prerequisites/shared/unit/unit-condition.ts';
import { createWorld, record } from '../../support/world.ts';

it('checks again when a result expires, although the unit has not changed', async () => {
  const world = createWorld();
  const expiresAt = world.clock.now() + 5000;
  const rules: UnitConditionRules = {
    byState: () => undefined,
    byDetails: () =>
      Promise.resolve(world.clock.now() < expiresAt ? { ...unmet('too early'), expiresAt } : met('late enough')),
  };
  const recorder = await record(createUnitCondition('corosync.service', rules, world), world);
  expect(recorder.last).toEqual(unmet('too early'));
  await world.clock.advance(5000);
  expect(recorder.last.status).toBe('met');
  recorder.abort.abort();
});
