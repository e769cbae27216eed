import { expect, test } from 'vitest';
import { buildReport } from '../../../../src/report/build-report.ts';
import { createEventFormatter } from '../../../../src/report/phrases/events.ts';
import { describeCurrentActivity } from '../../../../src/report/phrases/progress.ts';
import type { RunEvent } from '../../../../src/start/events/run-event.ts';
import { applyRunEvent, initialRunState } from '../../../../src/start/events/run-state.ts';
import { withDefects } from '../../../start/support/defects.ts';
import { play } from '../../../start/support/schedule.ts';

/** Put off, not ready, stopped, started again, ready, settled. */
async function restarted(): Promise<RunEvent[]> {
  const events: RunEvent[] = [];
  await play({
    title: '',
    cluster: { joins: Infinity },
    daemons: { pacemaker: { stopTakes: 3000 } },
    service: { readyTimeout: 10_000 },
    stack: { attempts: 2, stagger: 4000, settle: 5000 },
    onEvent: (event, world) => {
      events.push(event);
      if (event.type === 'stack-retry') world.cluster.joins = 2000;
    },
    comes: [],
  });
  return events;
}

test('a stack that is started again is reported line by line', async () => {
  const narrate = createEventFormatter();
  const lines = (await restarted()).flatMap(narrate).map(({ level, text }) => `${level} ${text}`);
  const told = lines.filter(line => /stagger|settle|stopped|started again|attempt 2/.test(line));
  expect(told).toEqual([
    'info all prerequisites are met; random delay before the start (stagger): 2s',
    'warning pacemaker.service: being stopped, which may take 30min',
    'info pacemaker.service: stopped at 15s',
    'warning corosync.service: being stopped, which may take 1min 30s',
    'info corosync.service: stopped at 15s',
    expect.stringMatching(
      /^warning starting the stack again, attempt 2 of 2: pacemaker\.service does not work, /,
    ) as string,
    'info all prerequisites are met; random delay before the start (stagger): 2s',
    'info corosync.service: start requested at 17s, attempt 2',
    'info pacemaker.service: start requested at 18s, attempt 2',
    'info all services are ready and must stay so (settle): 5s',
  ]);
});

test('what it waits for is explained at each moment', async () => {
  const explained = new Map<string, string>();
  let state = initialRunState;
  for (const event of await restarted()) {
    state = applyRunEvent(state, event);
    const subject = 'unit' in event ? `${event.type} ${event.unit}` : event.type;
    explained.set(subject, describeCurrentActivity(state, event.at));
  }
  expect(explained.get('stack-staggered')).toBe('random delay before the start (stagger), 2s left');
  expect(explained.get('service-stopping pacemaker.service')).toMatch(
    /^pacemaker\.service: being stopped: it was not ready within 10s/,
  );
  expect(explained.get('stack-settling')).toBe('all services are ready and must stay so (settle), 5s left');
});

test('the report has all attempts, the times of the last, and no defect', async () => {
  const state = (await restarted()).reduce(applyRunEvent, initialRunState);
  const report = buildReport(state);
  expect(withDefects(report!)).toMatchObject({ outcome: 'ready', gateMs: 17_300, defects: [] });
  expect(report?.services.map(({ unit, state, attempts, readyMs }) => [unit, state, attempts.length, readyMs])).toEqual(
    [
      ['corosync.service', 'ready', 2, 17_600],
      ['pacemaker.service', 'ready', 2, 19_600],
      ['pcsd.service', 'ready', 1, 4000],
    ],
  );
});
