import { expect, test } from 'vitest';
import { corosync, pcsd } from '../../src/cluster/units.ts';
import { createBuiltInReadinessCheck } from '../../src/services/known-services.ts';
import { contextOf } from '../engine/support/context.ts';

test.each([
  [corosync, true],
  [pcsd, true],
  ['app.service', false],
])('%s has a built-in readiness check: %s', (name, hasCheck) => {
  expect(createBuiltInReadinessCheck(name, contextOf().ports, { requireQuorum: false }) !== undefined).toBe(hasCheck);
});
