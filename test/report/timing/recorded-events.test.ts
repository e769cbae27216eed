import { expect, test } from 'vitest';
import { parseRecordedEvents } from '../../../src/report/timing/recorded-events.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

test('invalid events are dropped, and times neither decrease nor exceed the run', () => {
  const events = [50, -1, 20, 900].map(at => ({ at, type: 'gate-passed' as const }));
  const report = { ...reportOf(runs.goodBoot()), durationMs: 100, events };
  expect(parseRecordedEvents(report)).toMatchObject([
    { at: 50, index: 0 },
    { at: 50, index: 1 },
    { at: 100, index: 2 },
  ]);
});
