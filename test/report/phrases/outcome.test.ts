import { expect, test } from 'vitest';
import { findLoneDaemonWarning, listMissedPrerequisites } from '../../../src/report/phrases/outcome.ts';
import { corosync, pacemaker, reportOf } from '../support/stream.ts';
import * as runs from '../support/runs.ts';

test.each([
  ['active', 'failed', false, 'stranded'],
  ['active', 'inactive', true, 'gap'],
  ['inactive', 'active', false, 'no-corosync'],
  ['active', 'activating', false, undefined],
])('corosync %s and pacemaker %s (run in progress: %s) give the warning %s', (first, second, inProgress, warning) => {
  const units = [
    { unit: corosync, active: first },
    { unit: pacemaker, active: second },
  ];
  expect(findLoneDaemonWarning(units, inProgress)?.is).toBe(warning);
});

test('a late run has missed its required prerequisites, but not the optional ones', () => {
  expect(listMissedPrerequisites(reportOf(runs.lateBoot())).map(({ name }) => name)).toEqual(['data', 'san']);
});
