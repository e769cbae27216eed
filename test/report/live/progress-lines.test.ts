import { describe, expect, it } from 'vitest';
import { renderLiveFrame, type LiveViewStyle } from '../../../src/report/live/progress-lines.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import * as runs from '../support/runs.ts';
import { corosync, fold, gate, pacemaker, pcsd, prerequisite, stream } from '../support/stream.ts';

const plain: LiveViewStyle = { columns: 80, rows: 24, colour: false, utf8: true };
const until = (events: readonly RunEvent[], time: number) => events.filter(({ at }) => at <= time);
const frame = (events: readonly RunEvent[], now: number, style: Partial<LiveViewStyle> = {}) =>
  `\n${renderLiveFrame(fold(until(events, now)), now, { ...plain, ...style }).join('\n')}\n`;

describe('the live frame', () => {
  it('shows what is waited for, since when, until when, and what was seen last', () => {
    expect(frame(runs.lateBoot(), 25_000)).toMatchInlineSnapshot(`
      "
      Waiting 25s, no limit at boot: 1 of 4 met
        data   25s                   /srv/data: not mounted
        san    25s                   10.9.0.1:3260: connection refused
        clock  25s of 30s, optional  not synchronised
      "
    `);
  });

  it('gives each prerequisite two lines on a narrow terminal, and cuts them', () => {
    expect(frame(runs.lateBoot(), 25_000, { columns: 40 })).toMatchInlineSnapshot(`
      "
      1/4 met, 25s
      data 25s
        /srv/data: not mounted
      san 25s
        10.9.0.1:3260: connection refused
      clock 25s of 30s, optional
        not synchronised
      "
    `);
    expect(frame(runs.lateBoot(), 25_000, { columns: 40, utf8: false })).toMatch(/^[\n -~]*$/);
  });

  it.each([1, 2, 3, 5, 10, 20, 79, 80, 200])('fits %i columns and leaves the last one free', columns => {
    for (const now of [10, 2101, 3000, 5400, 7290, 14_000]) {
      const lines = renderLiveFrame(fold(until(runs.retriedBoot(), now)), now, { ...plain, columns });
      expect(lines.filter(line => line.length > Math.max(1, columns - 1))).toEqual([]);
    }
  });

  it('shows a service that waits for its next attempt', () => {
    expect(frame(runs.retriedBoot(), 6000)).toMatchInlineSnapshot(`
      "
      Starting for 800ms: 0 of 3 ready
        corosync.service: start failed, next attempt in 1.3s:
          failed (exit-code): exited with status 8
      "
    `);
  });

  it('shows services that are active but not ready, and why', () => {
    expect(frame(runs.goodBoot(), 8000)).toMatchInlineSnapshot(`
      "
      Verifying for 2.8s: 2 of 3 ready
        pacemaker.service: active, not ready yet (2.4s): node alpha is pending
      "
    `);
  });

  it('shows how long a service may take to become ready', () => {
    const events = stream([])
      .emit(
        gate,
        { type: 'service-found-active', unit: corosync, limit: 60_000 },
        { type: 'service-requested', unit: pacemaker, attempt: 1 },
        { type: 'service-active', unit: pacemaker, limit: 300_000 },
      )
      .emit({ type: 'service-observed', unit: pacemaker, status: 'unmet', reason: 'node alpha is pending' }).events;
    expect(frame(events, 42_000)).toMatchInlineSnapshot(`
      "
      Starting for 42s: 0 of 3 ready
        corosync.service: active, not ready yet (42s of 1min)
        pacemaker.service: active, not ready yet (42s of 5min): node alpha is pending
      "
    `);
  });

  const fencedSoon = () =>
    stream([])
      .emit(gate)
      .start(corosync, 300)
      .ready(corosync, '')
      .emit({ type: 'service-requested', unit: pacemaker, attempt: 1 })
      .emit({ type: 'service-active', unit: pacemaker, limit: 180_000 })
      .start(pcsd, 1700)
      .ready(pcsd, '')
      .emit({
        type: 'service-observed',
        unit: pacemaker,
        status: 'unmet',
        reason: 'node n1 is UNCLEAN: its peers want it fenced',
      }).events;

  it('moves the detail of a service to the next line if both do not fit', () => {
    expect(frame(fencedSoon(), 70_300)).toMatchInlineSnapshot(`
      "
      Verifying for 1min 10s: 2 of 3 ready
        pacemaker.service: active, not ready yet (1min 10s of 3min):
          node n1 is UNCLEAN: its peers want it fenced
      "
    `);
    expect(frame(fencedSoon(), 70_300, { columns: 55 })).toMatchInlineSnapshot(`
      "
      Verifying for 1min 10s: 2 of 3 ready
        pacemaker.service: active, not ready yet (1min 10s
          of 3min):
          node n1 is UNCLEAN: its peers want it fenced
      "
    `);
    expect(frame(fencedSoon(), 70_300, { columns: 40, utf8: false })).toMatchInlineSnapshot(`
      "
      Verifying for 1min 10s: 2 of 3 ready
        pacemaker.service: active, not
          ready yet (1min 10s of 3min):
          node n1 is UNCLEAN: its peers want
          it fenced
      "
    `);
  });

  it('gives each service its share of a low terminal', () => {
    const seen = 'a reason that is much too long for the little that is left of the line of a terminal';
    const events = stream([]).emit(gate);
    for (const unit of [corosync, pacemaker, pcsd]) {
      events.emit({ type: 'service-found-active', unit, limit: 180_000 });
      events.emit({ type: 'service-observed', unit, status: 'unmet', reason: seen });
    }
    expect(frame(events.events, 70_300, { rows: 16 })).toMatchInlineSnapshot(`
      "
      Verifying for 1min 10s: 0 of 3 ready
        corosync.service: active, not ready yet (1min 10s of 3min):
          a reason that is much too long for the little that is left of the line of …
        pacemaker.service: active, not ready yet (1min 10s of 3min):
          a reason that is much too long for the little that is left of the line of …
        pcsd.service: active, not ready yet (1min 10s of 3min):
          a reason that is much too long for the little that is left of the line of …
      "
    `);
    expect(frame(events.events, 70_300, { rows: 8 })).toMatchInlineSnapshot(`
      "
      Verifying for 1min 10s: 0 of 3 ready
        corosync.service: active, not ready yet (1min 10s of 3min): a reason that is…
        pacemaker.service: active, not ready yet (1min 10s of 3min): a reason that i…
        pcsd.service: active, not ready yet (1min 10s of 3min): a reason that is muc…
      "
    `);
    expect(frame(events.events, 70_300, { rows: 1 })).toMatchInlineSnapshot(`
      "
      Verifying for 1min 10s: 0 of 3 ready
        corosync.service: active, not ready yet (1min 10s of 3min): a reason that is…
      "
    `);
  });

  it("shows what systemd's queue holds up", () => {
    const events = stream([]).emit({ type: 'gate-blocked', jobs: ['time-sync.target/start'] }).events;
    expect(frame(events, 3000)).toMatchInlineSnapshot(`
      "
      Waiting 3s, no limit at boot: 0 of 0 met
        waiting for systemd jobs that come first: time-sync.target/start
      "
    `);
  });

  it('shows services that were found active as starting, not as waiting', () => {
    expect(frame(runs.allUpAlready(), 30)).toMatchInlineSnapshot(`
      "
      Verifying for 30ms: 0 of 3 ready
        corosync.service: active, not ready yet
        pacemaker.service: active, not ready yet
        pcsd.service: active, not ready yet
      "
    `);
  });

  it('still says what is seen on 20 columns', () => {
    expect(frame(runs.lateBoot(), 25_000, { columns: 20 })).toMatchInlineSnapshot(`
      "
      1/4 met, 25s
      data 25s
        /srv/data: not m…
      san 25s
        10.9.0.1:3260: c…
      clock 25s of 30s, …
        not synchronised
      "
    `);
  });

  it('leaves half of a low terminal free and counts what it does not show', () => {
    const names = Array.from({ length: 100 }, (_, i) => `p${i}`);
    const many = stream(names.map(name => prerequisite(name, 'unit', `unit ${name}`)));
    for (const name of names) many.emit({ type: 'prerequisite-watched', name });
    const lines = renderLiveFrame(fold(many.events), 0, { ...plain, rows: 12 });
    expect([lines.length, lines.at(-1)]).toEqual([6, '  and 96 more: p4, p5, p6, p7, p8, p9 and 90 more']);
  });

  it('is empty before the start and after the end', () => {
    expect(renderLiveFrame(fold([]), 0, plain)).toEqual([]);
    expect(renderLiveFrame(fold(runs.goodBoot()), 9000, plain)).toEqual([]);
  });
});
