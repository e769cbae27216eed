import { describe, expect, test } from 'vitest';
import { assignBootOffsets, type StoredRun } from '../../../src/report/history/boot-numbers.ts';
import {
  areRunsComparable,
  compareRuns,
  pickRepresentativeRun,
  type RunComparison,
} from '../../../src/report/history/compare-durations.ts';
import { renderComparison } from '../../../src/report/history/render-comparison.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { boot, bootId, held, inBoot, kept, record } from '../support/boots.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

const good = reportOf(runs.goodBoot());
const style = { columns: 80, colour: false, utf8: false, all: false };

const changeOf = ({ measures }: RunComparison, phase: string, name: string) =>
  measures.find(measure => measure.phase === phase && measure.name === name)?.change;

describe('one run against another', () => {
  test.each([
    ['a second more that is a third', 4100, 3000, 'slower'],
    ['a second less that is a third', 3000, 4100, 'faster'],
    ['less than a second, though five times as long', 1200, 210, 'same'],
    ['seconds, but less than a fifth', 32_000, 28_000, 'same'],
    ['the same', 3100, 3100, 'same'],
  ])('%s', (_, now, before, change) => {
    expect(changeOf(held(boot({ san: now }), boot({ san: before })), 'wait', 'san')).toBe(change);
  });

  test('says the opposite when the two change places', () => {
    const opposite = { slower: 'faster', faster: 'slower', same: 'same' };
    for (const [shorter, longer] of [
      [3100, 9000],
      [4000, 4900],
      [5000, 6000.5],
      [60_000, 71_000],
      [60_000, 73_000],
    ] as const) {
      const there = changeOf(held(boot({ san: shorter }), boot({ san: longer })), 'wait', 'san') ?? 'same';
      expect(changeOf(held(boot({ san: longer }), boot({ san: shorter })), 'wait', 'san')).toBe(opposite[there]);
    }
  });

  test('ignores a difference within the normal variation of other boots', () => {
    const other = [3000, 9000, 3100, 8800, 3000, 9100].map(san => boot({ san }));
    const [run, before, ...rest] = kept(boot({ san: 9000 }), boot({ san: 3000 }), ...other) as [StoredRun, StoredRun];
    expect(changeOf(compareRuns(run, [before]), 'wait', 'san')).toBe('slower');
    expect(changeOf(compareRuns(run, [before], { spreadFrom: rest }), 'wait', 'san')).toBe('same');
    const [slow] = kept(boot({ san: 40_000 })) as [StoredRun];
    expect(changeOf(compareRuns(slow, [before], { spreadFrom: rest }), 'wait', 'san')).toBe('slower');
  });

  test('names a time that got back to what is usual', () => {
    const usual = Array.from({ length: 8 }, () => boot());
    const [run, before, ...rest] = kept(boot(), boot({ san: 60_000 }), ...usual) as [StoredRun, StoredRun];
    expect(changeOf(compareRuns(run, [before], { spreadFrom: rest }), 'wait', 'san')).toBe('faster');
  });

  test('does not compare a duration that only one run has', () => {
    const comparison = held(reportOf(runs.lateBoot()), good);
    expect(changeOf(comparison, 'ready', '')).toBeNull();
    expect(changeOf(comparison, 'gate', '')).toBeNull();
    expect(changeOf(comparison, 'start', 'corosync.service')).toBeNull();
    expect(comparison.outlier).toBeNull();
  });
});

describe('one run against many', () => {
  const noise = [3000, 3200, 2900, 3100, 3300, 3050, 2950].map(san => boot({ san })) as [Report, ...Report[]];

  test('is slower than usual where it is beyond their spread', () => {
    const comparison = held(boot({ san: 12_000 }), ...noise);
    expect(changeOf(comparison, 'wait', 'san')).toBe('slower');
    expect(comparison.outlier).toBe(true);
    expect(comparison.outcomes).toEqual({ ready: 7 });
  });

  test('is unchanged within their spread', () => {
    for (const san of [2900, 3100, 3300, 3900]) {
      const comparison = held(boot({ san }), ...noise);
      expect(comparison.measures.map(({ change }) => change)).not.toContain('slower');
      expect(comparison.outlier).toBe(false);
    }
  });

  test('ignores a single outlier among them', () => {
    const [first, ...rest] = noise;
    const comparison = held(boot({ san: 12_000 }), first, ...rest, boot({ san: 600_000 }));
    expect(changeOf(comparison, 'wait', 'san')).toBe('slower');
  });

  test('uses only the thresholds and claims no outlier if there are too few runs', () => {
    const comparison = held(boot({ san: 12_000 }), boot(), boot(), boot());
    expect(changeOf(comparison, 'wait', 'san')).toBe('slower');
    expect(comparison.outlier).toBeNull();
    expect(renderComparison(comparison, style)).toContain('fewer than 5 boots, so the usual times are unknown');
  });

  test('counts only runs that were begun alike and started something', () => {
    const [boot1, byHand, upAlready] = kept(good, { ...good, trigger: 'manual' }, reportOf(runs.allUpAlready())) as [
      StoredRun,
      StoredRun,
      StoredRun,
    ];
    expect([
      areRunsComparable(boot1, boot1),
      areRunsComparable(boot1, byHand),
      areRunsComparable(byHand, upAlready),
    ]).toEqual([true, false, false]);
  });
});

test('a boot is represented by its last run at boot that started a service', () => {
  const late = inBoot(60, reportOf(runs.lateBoot()));
  const [whole] = assignBootOffsets(
    [record(60, late, inBoot(60), inBoot(60, reportOf(runs.allUpAlready())), { ...late, trigger: 'manual' })],
    bootId(60),
  );
  if (!whole) throw new Error('no boot');
  expect(pickRepresentativeRun(whole, 'boot').number).toBe(2);
  expect(pickRepresentativeRun(whole, 'manual').number).toBe(4);
  expect(pickRepresentativeRun(whole, 'rehearsal').number).toBe(4);
});
