import { describe, expect, it, test } from 'vitest';
import { buildTimeline, maxBarsPerLane } from '../../../src/report/pictures/timeline.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import { crowd, degraded, longWait, neverReached, slowSan, unmetCrowd } from '../support/pictures.ts';
import * as runs from '../support/runs.ts';
import { corosync, gate, pacemaker, reportOf, stream } from '../support/stream.ts';

const timeline = (events: Parameters<typeof reportOf>[0]) => buildTimeline(reportOf(events));
const listBars = (events: Parameters<typeof reportOf>[0], name: string) => {
  const { prerequisites, services, cluster } = timeline(events);
  const lane = [...prerequisites.lanes, ...services, ...cluster].find(candidate => candidate.name === name);
  return lane?.bars.toSorted((a, b) => a.from - b.from).map(({ style, from, to }) => `${style} ${from}-${to}`);
};

describe('the rows', () => {
  it.each([
    [
      'one that was lost again',
      slowSan(),
      'ring0',
      ['wait 4-2100', 'held 2100-41000', 'wait 41000-49500', 'held 49500-171000'],
    ],
    ['one that had to hold', slowSan(), 'san', ['wait 2100-151000', 'stable 151000-156000', 'held 156000-171000']],
    ['quorum that came', slowSan(), 'quorum', ['doubt 174400-181000', 'state 181000-193000']],
    [
      'from active to ready',
      slowSan(),
      'pacemaker.service',
      ['start 172320-172351', 'readiness 172351-190150', 'held 190150-193000'],
    ],
    ['standby', degraded(), 'this node', ['doubt 52000-52000']],
    [
      'attempts and pauses',
      runs.retriedBoot(),
      'corosync.service',
      [
        'failed 5201-5290',
        'pause 5290-7290',
        'failed 7290-7380',
        'pause 7380-11380',
        'start 11380-11700',
        'readiness 11700-13500',
        'held 13500-14200',
      ],
    ],
  ])('show %s', (_, events, name, bars) => {
    expect(listBars(events, name)).toEqual(bars);
  });

  it('are sorted by the time at which they were met, with unmet ones last', () => {
    expect(timeline(runs.lateBoot()).prerequisites.lanes.map(({ name, tone }) => `${name} ${tone}`)).toEqual([
      'ring0 good',
      'clock doubtful',
      'data bad',
      'san bad',
    ]);
  });

  it('show both the time met and the time waited if the first check came later', () => {
    const notes = timeline(slowSan()).prerequisites.lanes.map(({ name, note }) => `${name}: ${note}`);
    expect(notes).toEqual([
      'corosync-config: met after 2.1s',
      'ring0: met after 50s, lost once',
      'clock: met after 1min 4s, optional',
      'san: met after 2min 36s, waited 2min 34s',
      'data: met after 2min 43s, waited 6.5s',
    ]);
  });

  it('distinguish unchecked from unmet prerequisites', () => {
    const rows = (events: RunEvent[]) => {
      const { lanes, caption } = timeline(events).prerequisites;
      return [...lanes.map(({ name, note, tone }) => `${name}: ${note}, ${tone}`), caption];
    };
    const ring = 'ring0: not met in 10min, bad';
    expect(rows(neverReached())).toEqual(['lun-0: not checked, none', 'lun-1: not checked, none', ring, '']);
    expect(rows(neverReached(300)).slice(-2)).toEqual([ring, '300 more, none of them looked at']);
  });

  it('show a rolled back service as stopped, not failed', () => {
    const run = stream([runs.ring]).emit(gate).start(corosync, 320).ready(corosync, '').start(pacemaker, 31);
    const { services } = timeline(
      run
        .at(9000)
        .emit(
          { type: 'service-failed', unit: pacemaker, detail: 'active, but not ready within 8s', log: [] },
          { type: 'service-stopping', unit: pacemaker, limit: null },
          { type: 'service-stopped', unit: pacemaker },
          { type: 'service-stopping', unit: corosync, limit: null },
          { type: 'service-stopped', unit: corosync },
        ).events,
    );
    expect(services.map(({ name, note }) => `${name}: ${note}`).slice(0, 2)).toEqual([
      'corosync.service: stopped',
      'pacemaker.service: failed',
    ]);
  });

  it('are underlined where the run waited for them', () => {
    const { prerequisites } = timeline(runs.goodBoot());
    expect(
      prerequisites.lanes.flatMap(({ name, critical }) => critical.map(({ from, to }) => `${name} ${from}-${to}`)),
    ).toEqual(['ring0 1-2100', 'san 2100-5200']);
  });

  it('keep the critical, lost and slow ones of hundreds of prerequisites, and sum up the rest', () => {
    const { lanes, hidden, caption } = timeline(crowd(300)).prerequisites;
    expect(lanes.length).toBeLessThanOrEqual(24);
    expect(lanes.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['ring0', 'lun-275-of-the-very-long-name-of-a-storage-array']),
    );
    expect([lanes.length + hidden.length, caption]).toEqual([301, '288 more, all met within 339ms']);
  });

  it('keep three of hundreds of identical unmet prerequisites, and sum up the rest', () => {
    const { lanes, hidden, caption } = timeline(unmetCrowd(300)).prerequisites;
    expect(lanes.map(({ name }) => name)).toEqual(['lun-0', 'lun-1', 'lun-2']);
    expect([lanes.length + hidden.length, caption]).toEqual([301, '298 more: 1 met within 30ms, 297 not met']);
  });

  it('distinguish a wait that timed out from one that succeeded', () => {
    expect(listBars(longWait(), 'clock')).toEqual(['late 2-60000']);
    expect(listBars(longWait(), 'data')?.[0]).toBe('wait 2-842000');
    expect(timeline(runs.lateBoot()).chain.filter(({ failed }) => failed)).toMatchObject([{ name: 'san' }]);
  });

  it('merge the bars of a prerequisite that was lost hundreds of times', () => {
    const ring = timeline(crowd(300)).prerequisites.lanes.find(({ name }) => name === 'ring0');
    expect(ring?.bars.length).toBeLessThanOrEqual(2 * maxBarsPerLane + 1);
    expect(ring?.note).toBe('met after 41s, lost 400 times');
  });
});

test('the heading names the longest wait', () => {
  expect(timeline(slowSan()).heading.lines).toContainEqual([
    'Longest',
    'san, 2min 29s, 77 % of the time: 10.9.0.1:3260: no answer within 2s',
  ]);
});
