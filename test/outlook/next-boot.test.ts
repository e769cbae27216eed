import { expect, it } from 'vitest';
import { isAlarming, nextBootOutcomes } from '../../src/outlook/next-boot.ts';

it('only a node that waits or stays down is an alarm', () => {
  const alarms = nextBootOutcomes.filter(outcome => isAlarming({ outcome, summary: '', reasons: [], unknown: [] }));
  expect([alarms, isAlarming(undefined)]).toEqual([['waits', 'stays-down'], false]);
});
