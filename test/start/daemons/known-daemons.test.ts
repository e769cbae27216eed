import { expect, test } from 'vitest';
import { corosync, pcsd } from '../../../src/cluster/unit-names.ts';
import { createBuiltInReadinessCheck } from '../../../src/start/daemons/known-daemons.ts';
import { contextOf } from '../support/context.ts';

test.each([
  [corosync, true],
  [pcsd, true],
  ['app.service', false],
])('%s has a built-in readiness check: %s', (name, hasCheck) => {
  expect(createBuiltInReadinessCheck(name, contextOf().ports, { requireQuorum: false }) !== undefined).toBe(hasCheck);
});
