import { expect, it } from 'vitest';
import { isNextBootAlarming, nextBootOutcomes } from '../../src/report/next-boot-verdict.ts';

it('only a node that waits or stays down is an alarm', () => {
  const alarms = nextBootOutcomes.filter(outcome =>
    isNextBootAlarming({ outcome, summary: '', reasons: [], unknown: [] }),
  );
  expect([alarms, isNextBootAlarming(undefined)]).toEqual([['waits', 'stays-down'], false]);
});
