import { expect, test } from 'vitest';
import {
  findLateUnitReadyTime,
  proposePrerequisiteForNeed,
  type UnitNeededByResources,
} from '../../../src/advice/resource-needs/need.ts';
import type { UnitDetails } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';

function needWith(changes: Partial<UnitDetails>): UnitNeededByResources {
  return {
    unit: { ...plainUnit('db.service'), ...changes },
    mount: undefined,
    resources: ['app'],
    requiredBy: ['app'],
  };
}

test.each<[string, number | undefined, Partial<UnitDetails>]>([
  ['came up before pacemaker', undefined, { activeState: 'active', activeEnterAt: 50 }],
  ['came up after pacemaker', 150, { activeState: 'active', activeEnterAt: 150 }],
  ['was restarted since', undefined, { activeState: 'active', activeExitAt: 140, activeEnterAt: 150 }],
  ['has failed', Infinity, { activeState: 'failed' }],
])('a unit that %s is late until %s', (_, expected, changes) => {
  expect(findLateUnitReadyTime(needWith(changes), 100)).toBe(expected);
});

test('proposes to start a required unit, unless it refuses a manual start', () => {
  expect(proposePrerequisiteForNeed(needWith({})).fields).toEqual({ unit: 'db.service', start: true });
  expect(proposePrerequisiteForNeed(needWith({ refuseManualStart: true })).fields).toEqual({ unit: 'db.service' });
});
