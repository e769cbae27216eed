import { describe, expect, it } from 'vitest';
import { buildReport } from '../../../src/report/build-report.ts';
import { renderLiveFrame } from '../../../src/report/live/progress-lines.ts';
import { describeCurrentActivity } from '../../../src/report/phrases/progress.ts';
import { applyRunEvent, initialRunState } from '../../../src/start/events/run-state.ts';
import { narrated } from '../support/narrated.ts';
import { corosync, prerequisite, stream } from '../support/stream.ts';

const own = () =>
  stream([
    prerequisite('a', 'tcp', 'tcp 10.9.0.1:3260'),
    prerequisite('shared', 'mount', 'mount /srv/shared', { requiredBy: ['pcsd.service'] }),
  ])
    .emit({ type: 'prerequisite-watched', name: 'a' }, { type: 'prerequisite-watched', name: 'shared' })
    .observe('shared', 'unmet', '/srv/shared: not mounted')
    .at(2000)
    .meet('a', '10.9.0.1:3260: a connection opened')
    .emit({ type: 'gate-passed' })
    .at(3000)
    .emit({ type: 'service-waiting', unit: 'pcsd.service', prerequisites: ['shared'] });

describe('the wait of a service for its own prerequisites', () => {
  it('is reported separately from the wait before corosync', () => {
    expect(narrated(own().events).slice(1)).toMatchInlineSnapshot(`
      [
        "<6>waiting, with no limit at boot, for a (tcp 10.9.0.1:3260); 1 more prerequisite only for pcsd.service",
        "<6>shared: not met: /srv/shared: not mounted",
        "<6>a: met after 2s: 10.9.0.1:3260: a connection opened",
        "<6>all prerequisites for corosync met after 2s",
        "<6>pcsd.service: waiting for shared",
      ]
    `);
  });

  it('is reported before another attempt, too', () => {
    const events = stream([prerequisite('a', 'tcp', 'tcp 10.9.0.1:3260')]).emit(
      { type: 'service-requested', unit: corosync, attempt: 1 },
      {
        type: 'service-attempt-ended',
        unit: corosync,
        attempt: 1,
        jobResult: 'failed',
        active: false,
        detail: '',
        log: [],
      },
      { type: 'service-retry', unit: corosync, attempt: 2, delay: 2000 },
      { type: 'service-waiting', unit: corosync, prerequisites: ['a'] },
    ).events;
    expect(narrated(events).at(-1)).toBe('<6>corosync.service: waiting for a before the next attempt');
  });

  it('appears as the current activity in the report and the live view', () => {
    const state = own().events.reduce(applyRunEvent, initialRunState);
    expect(describeCurrentActivity(state, 5000)).toBe(
      'pcsd.service: waiting for shared (/srv/shared: not mounted; 5s, no limit at boot)',
    );
    expect(buildReport(state)?.prerequisites[1]).toMatchObject({
      state: 'unmet',
      requiredBy: ['pcsd.service'],
      waitedMs: 3000,
    });
    expect(renderLiveFrame(state, 5000, { columns: 80, rows: 24, colour: false, utf8: true })).toMatchInlineSnapshot(`
      [
        "Starting for 3s: 0 of 3 ready",
        "  pcsd.service: waiting for shared (/srv/shared: not mounted; 5s, no limit at",
        "    boot)",
      ]
    `);
  });
});
