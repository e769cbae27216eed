import { expect, test } from 'vitest';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import { describeFailedStart } from '../../../../src/start/services/failed-start.ts';
import { createUnretryableFailure } from '../../../../src/start/services/start-job.ts';

test('a failure that no retry helps also ends the attempts of the stack', () => {
  expect(describeFailedStart(corosync, createUnretryableFailure('it is masked'))).toMatchObject({
    outcome: 'failed',
    reason: 'corosync.service did not start, because it is masked',
    hopeless: true,
  });
});

test('a start that is only late points to the queued jobs', () => {
  expect(describeFailedStart(corosync, createUnretryableFailure('its job is queued', 'late'))).toMatchObject({
    outcome: 'late',
    advice: expect.stringContaining('systemctl list-jobs'),
  });
});

test('what has prevented the retry comes first, because it may have caused the failure', () => {
  const blocker = { outcome: 'broken', reason: 'prerequisite san is broken', advice: 'repair it' } as const;
  expect(describeFailedStart(corosync, { is: 'failed', detail: 'it exited with 8' }, blocker)).toEqual({
    ...blocker,
    reason:
      'prerequisite san is broken, so corosync.service was not started again; it had not started, because it exited with 8',
  });
});
