import { expect, test } from 'vitest';
import { DeadlineRenewal } from '../../../src/start/wait/deadline-renewal.ts';
import { contextOf } from '../support/context.ts';

const minute = 60_000;

test.for([
  { when: 'a later run has reached its deadline', triedMs: 60 * minute, isNeeded: true, left: 0, gains: 10 * minute },
  { when: 'the deadline is still ahead', triedMs: 60 * minute, isNeeded: true, left: 1, gains: 0 },
  { when: 'the wait would gain nothing', triedMs: 60 * minute, isNeeded: false, left: 0, gains: 0 },
  { when: 'the boot has not waited long', triedMs: minute, isNeeded: true, left: 0, gains: 0 },
])('if $when, the deadline moves by $gains ms', ({ triedMs, isNeeded, left, gains }) => {
  const { identity, config } = contextOf();
  const context = contextOf({
    config: { ...config, deadline: 10 * minute },
    identity: { ...identity, trigger: 'boot', attempt: { number: 2, triedMs, last: 'late' } },
  });
  const renewal = new DeadlineRenewal(context);
  renewal.isNeeded = () => isNeeded;
  const deadlineAt = context.ports.clock.now() + left;

  expect(renewal.renewIfDue(deadlineAt)).toBe(deadlineAt + gains);
  expect(renewal.renewedBy).toBe(gains);
});
