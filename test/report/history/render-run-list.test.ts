import { describe, expect, test } from 'vitest';
import { assignBootOffsets, listNumberedRuns } from '../../../src/report/history/boot-numbers.ts';
import { buildRunListJson, renderRunList } from '../../../src/report/history/render-run-list.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { bootId, inBoot, record } from '../support/boots.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

const style = { columns: 80, colour: false, utf8: false };

describe('the list of runs', () => {
  const kept = (...reports: readonly Report[]) =>
    assignBootOffsets(
      reports.map((report, index) => record(20 - index, report)),
      bootId(20),
    ).flatMap(boot => listNumberedRuns(boot));

  test('shows the start, trigger, outcome, time until ready and longest wait of each run', () => {
    const list = kept(
      inBoot(20),
      inBoot(19, reportOf(runs.lateBoot())),
      inBoot(18, reportOf(runs.heldBoot())),
      inBoot(17, reportOf(runs.allUpAlready())),
    );
    expect(renderRunList(list, style)).toBe(
      [
        'Boot  Id        Run  Started (+01:00)  By    Outcome    Ready  Longest wait',
        '   0  a1b2c314    1  2026-03-20 03:12  boot  ready       8.2s  san 3.1s',
        '  -1  a1b2c313    1  2026-03-19 03:12  boot  not ready      -  san 2min',
        '  -2  a1b2c312    1  2026-03-18 03:12  boot  held           -  -',
        '  -3  a1b2c311    1  2026-03-17 03:12  hand  ready       60ms  -',
        '',
      ].join('\n'),
    );
  });

  test('fits 80 columns with the longest of everything, and escapes control characters', () => {
    const report = reportOf(runs.lateBoot());
    const name = '\u001b[31m'.repeat(30);
    const prerequisites = report.prerequisites.map(row => ({ ...row, name, waitedMs: 7_500_000 }));
    const long = inBoot(20, { ...report, outcome: 'interrupted', prerequisites }, { startedAt: '\u001b]0;x\u0007\n' });
    const text = renderRunList(
      assignBootOffsets([record(20, ...Array.from({ length: 20 }, () => long)), record(19)], bootId(1)).flatMap(
        listNumberedRuns,
      ),
      style,
    );
    for (const line of text.split('\n')) expect(line.length).toBeLessThanOrEqual(80);

    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
  });

  test('has one line a run on 80 columns, however wide the rows are: there the longest wait is shortened', () => {
    const slow = reportOf(runs.goodBoot());
    const services = slow.services.map(row => ({ ...row, readyMs: 754_000 }));
    const waited = (name: string, waitedMs: number) =>
      slow.prerequisites.map(row => ({ ...row, name, waitedMs, state: 'met' as const }));
    const list = kept(
      inBoot(20, { ...slow, services, prerequisites: waited('san', 750_000) }),
      inBoot(19, { ...slow, outcome: 'interrupted', prerequisites: waited('storage-array', 45_000) }),
    );
    expect(renderRunList(list, { ...style, utf8: true })).toBe(
      [
        'Boot  Id        Run  Started (+01:00)  By    Outcome          Ready  Waited for',
        '   0  a1b2c314    1  2026-03-20 03:12  boot  ready        12min 34s  san 13min',
        '  -1  a1b2c313    1  2026-03-19 03:12  boot  interrupted          -  storag… 45s',
        '',
      ].join('\n'),
    );
  });

  test('leaves out the zone of the times when they have several', () => {
    const text = renderRunList(
      kept(inBoot(20), inBoot(19, undefined, { startedAt: '2026-03-29T03:12:09+02:00' })),
      style,
    );
    expect(text.split('\n')[0]).toMatch(/ Started {11}By /);
  });

  test('is available as JSON', () => {
    expect(buildRunListJson(kept(inBoot(20), inBoot(19, reportOf(runs.heldBoot()))))).toMatchObject({
      schema: 'muster.runs/1',
      runs: [
        {
          boot: 0,
          bootId: bootId(20),
          run: 1,
          trigger: 'boot',
          outcome: 'ready',
          exitCode: 0,
          durationMs: 8150,
          gateMs: 5200,
          readyMs: 8150,
          longestWait: { name: 'san', state: 'met', waitedMs: 3100 },
        },
        { boot: -1, outcome: 'held', readyMs: null, longestWait: null },
      ],
    });
  });
});
