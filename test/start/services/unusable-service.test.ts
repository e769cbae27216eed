import { expect, test } from 'vitest';
import { pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import { findUnloadableServiceEnding } from '../../../src/start/services/unusable-service.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { configOf } from '../support/schedule.ts';

function findWithMasked(name: string) {
  const states = new Map<string, UnitState>([[name, { ...plainUnit(name), loadState: 'masked' }]]);
  return findUnloadableServiceEnding(configOf({}), states);
}

test('a masked daemon ends the run as broken', () => {
  expect(findWithMasked(pacemaker)).toMatchObject({ outcome: 'broken', culprit: pacemaker });
});

test('a masked service after pacemaker does not keep the cluster down', () => {
  expect(findWithMasked(pcsd)).toBeUndefined();
});
