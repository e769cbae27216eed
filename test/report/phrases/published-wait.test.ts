import { expect, test } from 'vitest';
import { describeBootWaitForPeers } from '../../../src/report/phrases/published-wait.ts';
import * as runs from '../support/runs.ts';
import { fold } from '../support/stream.ts';

test('a boot of a single run publishes no wait', () => {
  expect(describeBootWaitForPeers(fold(runs.goodBoot()))).toBeUndefined();
});

test('the published wait omits the reason, which may quote a log', () => {
  const waits = [{ kind: 'prerequisite' as const, name: 'san', detail: 'a log line', fromMs: 0, toMs: 60_000 }];
  const earlier = { tookMs: 60_000, isOver: true, waits, endedBy: 'san was met' };
  expect(describeBootWaitForPeers(fold(runs.goodBoot({ earlier })))).toBe('1min for san, until san was met');
});
