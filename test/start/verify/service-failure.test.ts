import { expect, test } from 'vitest';
import { isDownWithoutRestart } from '../../../src/start/verify/service-failure.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';

const start = { id: 7, type: 'start' };

test.each<[string, Partial<UnitState>, boolean]>([
  ['failed', { activeState: 'failed', subState: 'failed' }, true],
  ['stopped', {}, true],
  ['about to be started again by systemd', { activeState: 'activating', subState: 'auto-restart' }, false],
  [
    'shown as failed for the instant before that',
    { activeState: 'failed', subState: 'failed-before-auto-restart' },
    false,
  ],
  ['down between its end and its new start', { job: start }, false],
  ['up', { activeState: 'active', subState: 'running' }, false],
])('a daemon that is %s', (_, state, isLost) => {
  expect(isDownWithoutRestart({ ...plainUnit('pacemaker.service'), ...state })).toBe(isLost);
});
