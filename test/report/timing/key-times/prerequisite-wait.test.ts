import { describe, expect, it } from 'vitest';
import { renderPrometheusReport } from '../../../../src/report/formats/prometheus.ts';
import { createEventFormatter } from '../../../../src/report/phrases/events.ts';
import { describeWaitResults } from '../../../../src/report/phrases/progress.ts';
import { buildTimeline } from '../../../../src/report/pictures/timeline.ts';
import { renderTextReport } from '../../../../src/report/text/report.ts';
import {
  summarizePrerequisiteWait,
  summarizeWaitResults,
  type PrerequisiteWaitResult,
} from '../../../../src/report/timing/key-times.ts';
import { withoutNas } from '../../support/run-without-nas.ts';
import * as runs from '../../support/runs.ts';
import { reportOf } from '../../support/stream.ts';

const style = { columns: 100, colour: false, utf8: true, all: false };
const waitResult = (name: string, at: number, more: Partial<PrerequisiteWaitResult> = {}): PrerequisiteWaitResult => ({
  ...{ name, at, required: true, met: true, skipped: false },
  ...more,
});
const givenUp = { required: false, met: false };

describe('the time at which the required prerequisites were met, before an optional one timed out', () => {
  const report = reportOf(withoutNas());

  it('is in the text report, with the extra wait', () => {
    expect(renderTextReport(report, style)).toContain(
      'Prerequisites: 2 of 3 met; all required met after 4s, san last; waited 17s longer for nas\n' +
        '(optional), then continued without it\n',
    );
  });

  it('is reported in the journal', () => {
    const lines = withoutNas()
      .flatMap(createEventFormatter())
      .map(({ text }) => text);
    expect(lines).toContain(
      'all required prerequisites met after 4s, san last; waited 17s longer for nas (optional), then continued without it',
    );
  });

  it('has a line of its own in the picture, before that of the start', () => {
    expect(buildTimeline(report).moments.map(({ caption }) => caption)).toEqual([
      'required met, 4s',
      'start allowed, 21s',
    ]);
  });

  it('has a metric of its own', () => {
    expect(renderPrometheusReport(report)).toContain('\nmuster_run_required_seconds 4\n');
    expect(renderPrometheusReport(report)).toContain('\nmuster_run_gate_seconds 21\n');
  });
});

describe('the summary of the wait for prerequisites', () => {
  it.each([
    ['nothing when all was met', [waitResult('san', 4000)], 'all met after 4s'],
    [
      'nothing more when the optional one was given up before',
      [waitResult('san', 4000), waitResult('nas', 2000, givenUp)],
      'all required met after 4s; continued without nas',
    ],
    [
      'several',
      [waitResult('nas', 9000, givenUp), waitResult('clock', 5000, givenUp), waitResult('a', 0)],
      'all required met at once; waited 9s longer for nas and clock (optional), then continued without them',
    ],
    [
      'an optional one that came, too',
      [waitResult('nas', 9000, givenUp), waitResult('b', 7000, { required: false }), waitResult('c', 0, givenUp)],
      'waited 9s longer for nas and b (optional), then continued without nas and c',
    ],
    [
      'one that was left out on request',
      [waitResult('san', 0, { met: false, skipped: true })],
      'continued without san',
    ],
  ])('reports %s', (_, all, words) => {
    expect(describeWaitResults(all)).toBe(words);
  });

  it('is missing if a required prerequisite is unmet, or corosync was never allowed to start', () => {
    expect(summarizeWaitResults([waitResult('san', 4000, { met: false })])).toBeUndefined();
    expect(summarizePrerequisiteWait(reportOf(runs.lateBoot()))).toBeUndefined();
  });
});
