import { describe, expect, it } from 'vitest';
import { describeCurrentActivity } from '../../../src/report/phrases/progress.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import * as runs from '../support/runs.ts';
import { fold, prerequisite, stream } from '../support/stream.ts';

describe('the description of the current activity', () => {
  const at = (events: readonly RunEvent[], time: number, now?: number) =>
    describeCurrentActivity(fold(events.filter(event => event.at <= time)), now);

  it.each([
    [0, 'waiting for data and 1 more (and 1 optional): the first check has not finished'],
    [60_000, 'waiting for data and 1 more: /srv/data: not mounted'],
    [120_500, 'san is missing: 10.9.0.1:3260: no answer within 2s'],
    [130_000, ''],
  ])('at %i ms', (time, line) => {
    expect(at(runs.lateBoot(), time)).toBe(line);
  });

  it('includes durations if it gets the current time', () => {
    expect(at(runs.lateBoot(), 60_000, 60_000)).toBe(
      'waiting for data and 1 more, 1min, no limit at boot: /srv/data: not mounted',
    );
    expect(at(runs.retriedBoot(), 6000, 6000)).toBe(
      'corosync.service: start failed, next attempt in 1.3s: failed (exit-code): exited with status 8',
    );
  });

  it('names the first and counts the rest', () => {
    const names = ['a', 'b', 'c', 'd', 'e'];
    const many = stream(names.map(name => prerequisite(name, 'unit', `unit ${name}`)));
    for (const name of names) many.emit({ type: 'prerequisite-watched', name });
    expect(describeCurrentActivity(fold(many.events))).toBe(
      'waiting for a and 4 more: the first check has not finished',
    );
  });

  it("names what is queued when only systemd's queue is waited for", () => {
    const events = stream([]).emit({ type: 'gate-blocked', jobs: ['time-sync.target/start'] }).events;
    expect(describeCurrentActivity(fold(events))).toBe(
      'waiting for systemd jobs that come first: time-sync.target/start',
    );
  });
});
