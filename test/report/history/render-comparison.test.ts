import { describe, expect, test } from 'vitest';
import { buildComparisonJson, renderComparison } from '../../../src/report/history/render-comparison.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { boot, bootId, held } from '../support/boots.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

const good = reportOf(runs.goodBoot());
const style = { columns: 80, colour: false, utf8: false, all: false };

describe('the rendered comparison', () => {
  test('shows the changes against one boot', () => {
    const text = renderComparison(held(boot({ san: 12_000, joined: 500 }), boot()), style);
    expect(text).toBe(
      [
        'READY on alpha: this boot (a1b2c33c), 2026-03-01 03:12:09 +01:00, by systemd',
        '  against: boot -1 (a1b2c33b), 2026-03-01 03:12:09 +01:00, by systemd: ready',
        '  ready:   after 16s, before after 8.2s: 8.1s slower',
        '',
        'Slower                           before       now    change',
        '  all prerequisites  wait          5.2s       14s     +8.9s',
        '  san                wait          3.1s       12s     +8.9s',
        '',
        'Faster                           before       now    change',
        '  pacemaker.service  to ready      2.6s     500ms     -2.1s',
        '',
        'No notable difference: 8 times (-v lists them)',
        '',
      ].join('\n'),
    );
  });

  test('shows the usual range against many boots', () => {
    const others = [3000, 3200, 2900, 3100, 3300].map(san => boot({ san })) as [Report, ...Report[]];
    const text = renderComparison(held(boot({ san: 12_000 }), ...others), style);
    expect(text).toContain('  against: 5 boots, -5 to -1: 5 ready\n');
    expect(text).toContain(
      '  ready:   after 17s, usually after 8.2s (half of them 8.1s to 8.3s): 8.9s\n           slower than usual\n',
    );
    expect(text).toContain('\nSlower                            usual half from        to       now\n');
    expect(text).toContain('  san                wait          3.1s        3s      3.2s       12s\n');
  });

  test('shows a run that never became ready', () => {
    const text = renderComparison(held(reportOf(runs.lateBoot()), good), style);
    expect(text).toMatch(/^LATE on alpha: /);
    expect(text).toContain('  ready:   never, before after 8.2s\n');
    expect(text).toContain('\nNew\n  prerequisite clock: clock synchronised: missing\n');
    expect(text).toContain('\nGone\n  prerequisite corosync-config: ');
    expect(text).toContain('\nChanged\n  outcome: not ready, before ready\n');
    expect(text).toContain('  prerequisite san: missing, before met\n');
  });

  test('with -v has every time', () => {
    const text = renderComparison(held(boot(), boot()), { ...style, all: true });
    expect(text).toMatch(/\nAs usual +before +now +change\n(?: .*\n)+$/);
    expect(text.split('As usual')[1]?.trim().split('\n')).toHaveLength(12);
  });

  test('fits 80 columns whatever the names and times are, and escapes control characters', () => {
    const name = `\u001b[31m${'a-very-long-name'.repeat(4)}`;
    const long = (factor: number) => {
      const report = boot({ san: 750_000 * factor, joined: 7_500_000 * factor });
      return {
        ...report,
        host: name.slice(0, 30),
        startedAt: name.slice(0, 20),
        prerequisites: report.prerequisites.map(prerequisite => ({ ...prerequisite, name })),
        services: report.services.map(service => ({ ...service, unit: name })),
      };
    };
    const others = Array.from({ length: 9 }, (_, index) => long(1 + index / 100));
    for (const comparison of [held(long(5), long(1), ...others), held(long(5), long(1))]) {
      for (const all of [true, false]) {
        const lines = renderComparison(comparison, { ...style, all }).split('\n');
        for (const line of lines) expect(line.length).toBeLessThanOrEqual(80);
        expect(lines.join('')).not.toContain('\u001b');
      }
    }
  });

  test('is available as JSON', () => {
    const others = [3000, 3200, 2900, 3100, 3300].map(san => boot({ san })) as [Report, ...Report[]];
    expect(buildComparisonJson(held(boot({ san: 12_000 }), ...others))).toMatchObject({
      schema: 'muster.comparison/1',
      run: { boot: 0, bootId: bootId(60), run: 1, outcome: 'ready' },
      against: [{ boot: -1 }, { boot: -2 }, { boot: -3 }, { boot: -4 }, { boot: -5 }],
      leftOut: [],
      outlier: true,
      outcomes: { ready: 5 },
      measures: expect.arrayContaining([
        {
          phase: 'wait',
          name: 'san',
          tookMs: 12_000,
          usualMs: 3100,
          quartilesMs: [3000, 3200],
          samples: 5,
          change: 'slower',
        },
      ]) as unknown,
      differences: [],
    });
  });
});
