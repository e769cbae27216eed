import { describe, expect, it } from 'vitest';
import { createSystemdStatusNotifier, formatSystemdStatusLine } from '../../../src/report/live/systemd-status-line.ts';
import { describeCurrentActivity } from '../../../src/report/phrases/progress.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { narrated } from '../support/narrated.ts';
import * as runs from '../support/runs.ts';
import { fold, prerequisite, stream } from '../support/stream.ts';

const byHand = (event: RunEvent): RunEvent => (event.type === 'run-started' ? { ...event, trigger: 'manual' } : event);
const hour = 3_600_000;
const line = (events: readonly RunEvent[], now: number) =>
  formatSystemdStatusLine(fold(events.filter(({ at }) => at <= now)), now);

describe('the line for systemctl status', () => {
  it.each([
    [
      'what is waited for, for how long, and what was seen last',
      line(runs.lateBoot(), 25_000),
      'waiting for data and 1 more (and 1 optional), 25s, no limit at boot: /srv/data: not mounted',
    ],
    [
      'no timeout of a required prerequisite at boot',
      line(runs.gatePassed().events, 3060),
      'waiting for san, 960ms, no limit at boot: 10.9.0.1:3260: connection refused',
    ],
    [
      'the timeout of a prerequisite in a run by hand',
      line(runs.gatePassed().events.map(byHand), 3060),
      'waiting for san, 960ms of at most 2min: 10.9.0.1:3260: connection refused',
    ],
    [
      'the service that is on its way',
      line(runs.goodBoot(), 8000),
      'pacemaker.service: active, not ready yet (2.4s): node alpha is pending',
    ],
    [
      'an attempt that failed',
      line(runs.retriedBoot(), 6000),
      'corosync.service: start failed, next attempt in 1.3s: failed (exit-code): exited with status 8',
    ],
    ['the outcome', line(runs.goodBoot(), 9000), 'ready after 8.2s: corosync, pacemaker and pcsd work'],
    [
      'that a run at boot which was late is not the last one',
      line(runs.lateBoot(), 200_000),
      'still waiting after 2min 2s, no limit at boot: san was not met within its timeout of 2min; last seen: 10.9.0.1:3260: ...',
    ],
    [
      'for how long the boot has waited',
      line(
        stream([runs.storage], {
          earlier: {
            tookMs: 180_000,
            isOver: false,
            endedBy: '',
            waits: [{ kind: 'prerequisite', name: 'data', detail: '', fromMs: 0, toMs: 180_000 }],
          },
        }).emit({
          type: 'prerequisite-watched',
          name: 'data',
        }).events,
        0,
      ),
      'waiting for data, 3min, no limit at boot: the first check has not finished',
    ],
    ['nothing before the run began', formatSystemdStatusLine(fold([]), 0), ''],
  ])('reports %s', (_, told, expected) => {
    expect(told).toBe(expected);
  });

  it('says that the run got a stop request', () => {
    const stopped = stream([runs.storage]).emit(
      { type: 'prerequisite-watched', name: 'data' },
      { type: 'stop-requested', cause: 'SIGTERM', deferred: true },
    );
    expect(line(stopped.events, 0)).toMatch(/^told to stop \(SIGTERM\); waiting for data, /);
  });

  it('says of a node that is held what to do, however long the reason is', () => {
    const held = stream([]).emit({
      type: 'run-ended',
      outcome: 'held',
      exitCode: 3,
      reason: `the node crashed, was fenced or lost power, ${'or more '.repeat(20)}`,
      advice: 'see why: journalctl -b -1 -e; then: muster release (after a power cut of the site: on each node)',
      step: 'then: muster release',
    });
    expect(line(held.events, 0)).toMatch(
      /^HELD: the node crashed, was fenced or lost power, or more .*\.\.\.; then: muster release$/,
    );
    expect(line(held.events, 0)).toHaveLength(120);
  });

  it('is one line of 120 columns, whatever was seen', () => {
    const long = stream([prerequisite('x'.repeat(64), 'command', 'command')]).emit(
      { type: 'prerequisite-watched', name: 'x'.repeat(64) },
      {
        type: 'prerequisite-observed',
        name: 'x'.repeat(64),
        status: 'unmet',
        reason: `a\nb\u001b[2J${'c'.repeat(200)}`,
      },
    );
    expect(line(long.events, 0)).toMatch(/^[ -~]{117}\.\.\.$/);
  });
});

function listen({
  longest = 0,
  answer = () => Promise.resolve(),
}: { longest?: number; answer?: () => Promise<void> } = {}) {
  const clock = createVirtualClock();
  const received: { at: number; status: string; extends: boolean }[] = [];
  const status = createSystemdStatusNotifier({
    clock,
    longest: () => longest,
    notify: ([first = '', second]) => {
      received.push({ at: clock.now(), status: first, extends: second === 'EXTEND_TIMEOUT_USEC=600000000' });
      return answer();
    },
  });
  const play = async (events: readonly RunEvent[]) => {
    for (const event of events) {
      await clock.advance(Math.max(0, event.at - clock.now()));
      status.sink(event);
    }
  };
  return { clock, received, status, play };
}

const waiting = () => runs.lateBoot().filter(({ at }) => at < 30_000);

describe('the status notifier', () => {
  it('sends the outcome last, and leaves no timer behind', async () => {
    const { clock, received, status, play } = listen();
    await play(runs.goodBoot());
    await status.close();
    expect(received.at(-1)).toEqual({
      at: 8150,
      status: 'STATUS=ready after 8.2s: corosync, pacemaker and pcsd work',
      extends: false,
    });
    expect(clock.pending()).toBe(0);
  });

  it('sends only the outcome of a short run', async () => {
    const { received, status, play } = listen();
    await play(runs.allUpAlready());
    const during = received.length;
    await status.close();
    expect([during, received.length]).toEqual([0, 1]);
  });

  it('sends at most once a second during a burst of events', async () => {
    const { clock, received, status, play } = listen();
    await play(waiting().slice(0, 1));
    for (let at = 10; at <= 10_000; at += 10) {
      await clock.advance(10);
      status.sink({ at, type: 'cluster-observed', cluster: { quorate: at % 20 === 0 } as never });
    }
    expect(received.length).toBeLessThanOrEqual(11);
    await status.close();
  });

  it('refreshes the elapsed time every ten seconds at first, and every two minutes in a long wait', async () => {
    const { clock, received, status, play } = listen();
    await play(waiting());
    await clock.advance(60_000);
    expect(received.filter(({ at }) => at > 10_000 && at <= 60_000)).toHaveLength(5);
    await clock.advance(hour);
    const before = received.length;
    await clock.advance(600_000);
    expect(received.length - before).toBe(5);
    expect(new Set(received.map(message => message.status)).size).toBe(received.length);
    await status.close();
  });

  it.each([
    ['for three hours', 60_000, 3 * hour],
    ['for twice as long as the file lets it last', 4 * hour, 8 * hour],
  ])('extends the start timeout %s, and no longer', async (_, longest, bound) => {
    const { clock, received, status, play } = listen({ longest });
    await play(waiting());
    await clock.advance(bound + hour);
    const asked = received.filter(message => message.extends).map(({ at }) => at);
    // Each of them is good for ten minutes.
    expect(Math.max(...asked.map((at, i) => at - (asked[i - 1] ?? 0)))).toBeLessThan(121_000);
    expect(asked.at(-1)).toBeGreaterThan(bound - 121_000);
    expect(asked.at(-1)).toBeLessThan(bound);
    await status.close();
  });

  it('does not extend the timeout after a stop request', async () => {
    const { clock, received, status, play } = listen();
    await play([...waiting(), { at: 30_000, type: 'stop-requested', cause: 'SIGTERM', deferred: true }]);
    await clock.advance(60_000);
    expect(received.filter(({ at }) => at > 30_250)).not.toHaveLength(0);
    expect(received.filter(message => message.at > 30_250 && message.extends)).toEqual([]);
    await status.close();
  });

  it('extends the timeout while it rolls back the stack', async () => {
    const { clock, received, status, play } = listen();
    await play([
      ...waiting(),
      { at: 30_000, type: 'service-requested', unit: 'pacemaker.service', attempt: 1 },
      { at: 30_000, type: 'service-active', unit: 'pacemaker.service', limit: 1000 },
      { at: 31_000, type: 'service-stopping', unit: 'pacemaker.service', limit: 1_800_000 },
      { at: 32_000, type: 'stop-requested', cause: 'SIGTERM', deferred: true },
    ]);
    await clock.advance(60_000);
    expect(received.filter(message => message.at > 32_250 && message.extends)).not.toEqual([]);
    await status.close();
  });

  it('waits for each message to be taken before the next one', async () => {
    const pending: (() => void)[] = [];
    const { clock, received, status, play } = listen({ answer: () => new Promise(resolve => pending.push(resolve)) });
    await play(runs.goodBoot());
    expect(received).toHaveLength(1);
    const closed = status.close();
    pending.shift()?.();
    await clock.advance(0);
    pending.shift()?.();
    await closed;
    expect(received.map(message => message.status.slice(0, 14))).toEqual(['STATUS=waiting', 'STATUS=ready a']);
  });
});

it('says that a node is held before pcsd is started, which may take its time', () => {
  const events = runs.heldBoot();
  const begun = events.slice(0, events.findIndex(({ type }) => type === 'service-requested') + 1);
  expect(narrated(begun).slice(1)).toMatchInlineSnapshot(`
    [
      "<4>held: corosync.service has ConditionKernelCommandLine=!nocluster, and the kernel command line has nocluster: this node may not join the cluster in this boot",
      "<4>if it may join again: boot without nocluster on the kernel command line",
      "<4>corosync.service: not started: the cluster cannot start now",
      "<4>pacemaker.service: not started: the cluster cannot start now",
      "<6>pcsd.service: start requested at 0",
    ]
  `);
  const state = fold(begun);
  expect(describeCurrentActivity(state)).toMatch(
    /^held: corosync\.service has ConditionKernelCommandLine=!nocluster, /,
  );
  expect(formatSystemdStatusLine(state, 0)).toMatch(/^HELD: corosync\.service has .*\.\.\.; if it may join again: /);
});
