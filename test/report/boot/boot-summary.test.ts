import { expect, test } from 'vitest';
import { summarizeBoot } from '../../../src/report/boot/boot-summary.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

test('a run by hand does not begin a boot', () => {
  expect(summarizeBoot(reportOf(runs.goodBoot({ trigger: 'manual' })))).toBeUndefined();
});

test('a run adds its duration only to a boot that has not started the cluster yet', () => {
  const report = reportOf(runs.goodBoot());
  const earlier = { tookMs: 60_000, isOver: false, waits: [], endedBy: '' };
  expect(summarizeBoot({ ...report, earlier })).toMatchObject({ tookMs: 60_000 + report.durationMs, isOver: true });
  expect(summarizeBoot({ ...report, earlier: { ...earlier, isOver: true } })?.tookMs).toBe(60_000);
});
