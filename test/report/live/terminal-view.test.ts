import { EventEmitter } from 'node:events';
import { setImmediate as drain } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { LiveViewStyle } from '../../../src/report/live/progress-lines.ts';
import { openRedrawableScreen } from '../../../src/report/live/screen.ts';
import {
  startLiveTerminalView,
  type LiveTerminalView,
  type LiveViewOptions,
} from '../../../src/report/live/terminal-view.ts';
import { createPlainProgressFormatter } from '../../../src/report/phrases/events.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import * as runs from '../support/runs.ts';
import { createScreen } from '../support/screen.ts';
import { gate, prerequisite, stream } from '../support/stream.ts';

const plain: LiveViewStyle = { columns: 80, rows: 24, colour: false, utf8: true };
const until = (events: readonly RunEvent[], time: number) => events.filter(({ at }) => at <= time);
const neverResumed: LiveViewOptions['onResume'] = () => () => undefined;

/** log-update is loaded before the first event: clocks of tests do not wait for it. */
async function startOn(
  { write }: { write: (text: string) => void },
  options: Pick<LiveViewOptions, 'style' | 'clock'> & Partial<LiveViewOptions>,
): Promise<LiveTerminalView> {
  const screen = await openRedrawableScreen(write);
  return startLiveTerminalView({ screen: Promise.resolve(screen), write, onResume: neverResumed, ...options });
}

interface Showing {
  columns?: number;
  colour?: boolean;
}

async function show(events: readonly RunEvent[], showing: Showing = {}) {
  const clock = createVirtualClock();
  const screen = createScreen(showing.columns ?? 80);
  const style = () => ({ ...plain, columns: screen.columns(), colour: showing.colour ?? false });
  const view = await startOn(screen, { style, clock });
  let next = 0;
  /** Plays all events up to `time`, each at its time. */
  const playTo = async (time: number) => {
    for (; next < events.length; next++) {
      const event = events[next] as RunEvent;
      if (event.at > time) break;
      await clock.advance(event.at - clock.now());
      view.sink(event);
    }
    await clock.advance(time - clock.now());
  };
  return { clock, screen, view, playTo };
}

/** Draws the first frame, and then lets a minute pass in which no timer fires. */
async function showUntilLateTimer() {
  let now = 0;
  let wake: () => void = () => undefined;
  const sleep = () => new Promise<void>(resolve => (wake = resolve));
  const fireTimer = async () => {
    wake();
    await drain();
  };
  const resumed = new EventEmitter();
  const onResume = (handler: () => void) => {
    resumed.on('resume', handler);
    return () => void resumed.off('resume', handler);
  };
  const screen = createScreen(80);
  const clock = { now: () => now, wallTime: () => new Date(), sleep };
  const view = await startOn(screen, { style: () => plain, clock, onResume });
  for (const event of until(runs.lateBoot(), 10)) view.sink(event);
  await drain();
  await fireTimer();
  now = 60_000;
  return { screen, fireTimer, resume: () => resumed.emit('resume') };
}

describe('the live view', () => {
  it('prints finished steps once and redraws the rest below them', async () => {
    const { screen, playTo } = await show(runs.goodBoot());
    await playTo(2200);
    expect(screen.text()).toMatchInlineSnapshot(`
      "
      ring0: met after 2.1s: 10.77.0.11: on ens3
      Waiting 2.1s, no limit at boot: 1 of 4 met
        data             2.1s  /srv/data: not mounted
        san              50ms  10.9.0.1:3260: connection refused
        corosync-config  2.1s  corosync -t: No valid name found for local host
      "
    `);
    await playTo(7990);
    expect(screen.text()).toMatchInlineSnapshot(`
      "
      ring0: met after 2.1s: 10.77.0.11: on ens3
      corosync-config: met after 2.3s: corosync.conf is valid
      data: met after 3s: /srv/data: mounted (xfs)
      san: met after 5.2s, waited 3.1s: 10.9.0.1:3260: a connection opened
      all prerequisites met after 5.2s, san last
      corosync.service: active at 5.5s, started in 320ms
      pacemaker.service: active at 5.6s, started in 31ms
      corosync.service: ready at 5.5s: member of the cluster with 2 nodes
      pcsd.service: active at 7.3s, started in 1.7s
      pcsd.service: ready at 7.3s: answers on /run/pcsd.socket
      Verifying for 2.1s: 2 of 3 ready
        pacemaker.service: active, not ready yet (1.8s): node alpha is pending
      "
    `);
  });

  it('leaves only lines that report what happened, and no timer, when it is closed', async () => {
    const { clock, screen, view, playTo } = await show(runs.retriedBoot());
    await playTo(14_200);
    await view.close();
    expect(clock.pending()).toBe(0);
    expect(screen.text()).toMatchInlineSnapshot(`
      "
      ring0: met after 2.1s: 10.77.0.11: on ens3
      corosync-config: met after 2.3s: corosync.conf is valid
      data: met after 3s: /srv/data: mounted (xfs)
      san: met after 5.2s, waited 3.1s: 10.9.0.1:3260: a connection opened
      all prerequisites met after 5.2s, san last
      corosync.service: attempt 1 ended after 89ms: failed (exit-code): exited with
      status 8
        | Mar 01 03:12:14 alpha corosync[1711]: [MAIN ] parse error in config: parser
        error: Missing closing brace
        | Mar 01 03:12:14 alpha corosync[1711]: [MAIN ] Corosync Cluster Engine
        exiting with status 8 at main.c:1445.
      corosync.service: attempt 2 ended after 90ms: failed (exit-code): exited with
      status 8
        | Mar 01 03:12:14 alpha corosync[1711]: [MAIN ] parse error in config: parser
        error: Missing closing brace
        | Mar 01 03:12:14 alpha corosync[1711]: [MAIN ] Corosync Cluster Engine
        exiting with status 8 at main.c:1445.
      corosync.service: active at 12s, started in 320ms
      pacemaker.service: active at 12s, started in 30ms
      pcsd.service: active at 13s, started in 1.7s
      corosync.service: ready at 14s: member of the cluster with 2 nodes
      pcsd.service: ready at 14s: answers on /run/pcsd.socket
      cluster: quorate; DC beta
      pacemaker.service: ready at 14s: node alpha is online
      "
    `);
  });

  it('counts the seconds while nothing happens, and draws no more often than that', async () => {
    const { screen, playTo } = await show(runs.lateBoot());
    await playTo(10_500);
    expect(screen.text()).toContain('Waiting 10s, no limit at boot');
    const before = screen.writes();
    await playTo(20_500);
    expect(screen.writes() - before).toBeLessThanOrEqual(11);
  });

  it('draws a burst of events only a few times, and sums up prerequisites that were met together', async () => {
    const names = Array.from({ length: 1000 }, (_, i) => `p${i}`);
    const many = stream(names.map(name => prerequisite(name, 'unit', `unit ${name}`)));
    for (const name of names) many.emit({ type: 'prerequisite-watched', name });
    for (const name of names) many.meet(name, 'active');
    const { screen, playTo } = await show(many.emit(gate).events);
    await playTo(100);
    expect(screen.writes()).toBeLessThanOrEqual(3);
    expect(screen.text()).toContain('1000 prerequisites met: p0, p1, p2, p3, p4 and 995 more\n');
  });

  it('clears all of its last frame when the terminal has become narrower', async () => {
    const { screen, playTo } = await show(runs.lateBoot(), { columns: 80 });
    await playTo(5000);
    screen.resize(30);
    await playTo(7000);
    const text = screen.text();
    expect(text.match(/ met, /g)).toHaveLength(1);
    expect(text.match(/^data /gm)).toHaveLength(1);
  });

  it('draws below what the shell has written while muster was suspended', async () => {
    const { screen, fireTimer, resume } = await showUntilLateTimer();
    screen.write('^Z\n$ fg\n');
    await fireTimer();
    resume();
    await fireTimer();
    expect(screen.text()).toMatch(/\nWaiting 0, .*\n\^Z\n\$ fg\nWaiting 1min, no limit at boot/s);
  });

  it('redraws in place after a busy machine has held muster up', async () => {
    const { screen, fireTimer } = await showUntilLateTimer();
    await fireTimer();
    await fireTimer();
    expect(screen.text().match(/Waiting \w+/g)).toEqual(['Waiting 1min']);
  });

  it('prints other messages above the frame, and directly once it is closed', async () => {
    const { screen, view, playTo } = await show(runs.lateBoot());
    await playTo(25_000);
    view.err('muster: state-unwritable: no space\n');
    await playTo(26_000);
    expect(screen.text()).toMatch(/\nmuster: state-unwritable: no space\nWaiting 26s, no limit at boot: 1 of 4 met\n/);
    expect(screen.text().match(/Waiting/g)).toHaveLength(1);
    await view.close();
    view.err('muster: report-not-kept: no space\n');
    expect(screen.text()).toMatch(/\nmuster: report-not-kept: no space\n$/);
  });

  it('moves the cursor and clears lines, and changes nothing else of the terminal', async () => {
    const { screen, view, playTo } = await show(runs.retriedBoot());
    await playTo(14_200);
    await view.close();
    expect(screen.raw().replaceAll(/\u001b\[\d*[ABGK]/g, '')).not.toContain('\u001b');
  });

  it('colours warnings when asked to', async () => {
    const { screen, view, playTo } = await show(runs.retriedBoot(), { colour: true });
    await playTo(6000);
    await view.close();
    expect(screen.raw()).toContain('\u001b[33mcorosync.service: attempt 1 ended');
  });

  it('does not disturb the run when nothing can be drawn at all', async () => {
    const clock = createVirtualClock();
    const screen = Promise.reject(new Error('no Intl.Segmenter'));
    const view = startLiveTerminalView({
      screen,
      write: () => undefined,
      style: () => plain,
      clock,
      onResume: neverResumed,
    });
    for (const event of runs.goodBoot()) view.sink(event);
    await expect(view.close()).resolves.toBeUndefined();
  });

  it('does not disturb the run when the terminal is gone', async () => {
    const clock = createVirtualClock();
    const write = () => {
      throw new Error('EIO');
    };
    const view = await startOn({ write }, { style: () => plain, clock });
    for (const event of runs.goodBoot()) view.sink(event);
    await view.close();
    expect(clock.pending()).toBe(0);
  });
});

it('leaves a note to the report, and reports a warning at once', () => {
  const lines = createPlainProgressFormatter({ utf8: true });
  const told = (severity: 'note' | 'warning') =>
    lines({ at: 0, type: 'finding', finding: { ...runs.stopOrder, code: 'gap', severity } });
  runs.loneNodeOfTwo().slice(0, 1).forEach(lines);
  expect(told('note')).toEqual([]);
  expect(told('warning').join('\n')).toMatch(/^finding gap: [^]*\n +muster plan --fix$/);
});
