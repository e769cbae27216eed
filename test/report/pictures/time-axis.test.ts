import { describe, expect, it } from 'vitest';
import { buildTimeAxis } from '../../../src/report/pictures/time-axis.ts';
import { buildTimeline } from '../../../src/report/pictures/timeline.ts';
import { longWait, neverReached } from '../support/pictures.ts';
import * as runs from '../support/runs.ts';
import { corosync, gate, pacemaker, reportOf, stream } from '../support/stream.ts';

const timeline = (events: Parameters<typeof reportOf>[0]) => buildTimeline(reportOf(events));

describe('the axis', () => {
  const labels = (until: number, changes: readonly number[] = []) =>
    buildTimeAxis(until, changes)
      .ticks.map(({ label }) => label)
      .join(', ');

  it.each([
    [1, '0, 1ms'],
    [8200, '0, 2s, 4s, 6s, 8s'],
    [193_000, '0, 30s, 1min, 1min 30s, 2min, 2min 30s, 3min'],
    [1_500_000, '0, 5min, 10min, 15min, 20min, 25min'],
    [400 * 3_600_000, '0, 50h, 100h, 150h, 200h, 250h, 300h, 350h, 400h'],
  ])('until %i ms has round times', (until, expected) => {
    expect(labels(until)).toBe(expected);
  });

  it('draws a long wait short, so that what came after it can be read', () => {
    const axis = buildTimeAxis(860_000, [3000, 840_000, 842_000, 855_000]);
    expect(axis.breaks).toEqual([{ from: 3000, to: 840_000 }]);
    expect(axis.place(860_000) - axis.place(840_000)).toBeGreaterThan(0.7);
    expect(axis.ticks.map(({ label }) => label).join(', ')).toBe('0, 14min, +5s, +10s, +15s, +20s');
  });

  it('compresses several waits, and keeps the order of all times', () => {
    const hour = 3_600_000;
    const changes = [2000, hour, hour + 4000, 2 * hour, 2 * hour + 9000];
    const axis = buildTimeAxis(2 * hour + 20_000, changes);
    expect(axis.breaks).toHaveLength(2);
    const places = [0, ...changes, 2 * hour + 20_000].map(axis.place);
    expect(places).toEqual(places.toSorted((a, b) => a - b));
    expect([places[0], places.at(-1)]).toEqual([0, 1]);
  });

  it('compresses neither the wait that ended a run nor one after the last start', () => {
    expect(timeline(neverReached()).axis.breaks).toEqual([]);
    const { breaks } = timeline(longWait()).axis;
    expect(breaks.at(-1)?.to).toBe(842_000);
    const report = reportOf(longWait());
    expect(buildTimeline({ ...report, outcome: 'failed' }).axis.breaks.at(-1)?.to).toBe(842_000);
    expect(buildTimeline({ ...report, outcome: 'late', gateMs: null }).axis.breaks).toEqual([]);
    const slow = stream([runs.ring]).emit(gate).start(corosync, 320).start(pacemaker, 31).at(2000).ready(corosync, '');
    const last = slow.at(90_000).ready(pacemaker, '').emit(runs.ended('ready', 'all work')).events;
    expect(timeline(last).axis.breaks).toEqual([]);
  });

  it('draws a wait that it shortens no narrower than a shorter one', () => {
    const axis = buildTimeAxis(73_000, [5000, 60_000, 71_000], {
      until: 71_000,
      waits: [
        { from: 0, to: 60_000 },
        { from: 60_000, to: 71_000 },
      ],
    });
    expect(axis.breaks).toEqual([{ from: 5000, to: 60_000 }]);
    expect(axis.place(60_000) - axis.place(5000)).toBeCloseTo(axis.place(71_000) - axis.place(60_000));
  });

  it.each([
    ['that is half of the run', 60_000, [0, 30_000, 45_000]],
    ['in which something flaps', 600_000, Array.from({ length: 100 }, (_, index) => index * 6000)],
    ['after which nothing came', 900_010, [4, 900_000]],
  ])('is to scale for a wait %s', (_, until, changes) => {
    expect(buildTimeAxis(until, changes).breaks).toEqual([]);
  });
});
