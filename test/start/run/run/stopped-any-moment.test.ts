import { describe } from 'vitest';
import type { RunStopCause } from '../../../../src/start/events/run-event.ts';
import { event } from '../../support/needs.ts';
import { schedules, type Schedule } from '../../support/schedule.ts';
import { powerOff, signal } from '../../support/stop-requests.ts';
import { seconds } from '../../support/times.ts';

/** The same order at every 50 ms of a run whose prerequisite is met after 1 s. */
const causes = ['SIGINT', 'SIGTERM', 'shutdown'] as const;
const moments = Array.from({ length: 68 }, (_, index) => 25 + index * 50);

describe.each(causes)('%s at any moment', cause => {
  schedules(moments.map(moment => interruptedAt(moment, cause)));
});

function interruptedAt(moment: number, cause: RunStopCause): Schedule {
  const requests: [number, string][] = [
    [1000, 'start corosync'],
    [1300, 'start pacemaker'],
    [1300, 'start pcsd'],
  ];
  // Then it is told that pacemaker was asked for with corosync.
  const duringCorosync = moment > 1000 && moment < 1300;
  const made = duringCorosync
    ? [...requests.slice(0, 1), [moment, 'start pacemaker'] as const]
    : requests.filter(([at]) => at < moment);
  const code = cause === 'SIGINT' ? 130 : 143;
  const ready = moment > 3300;
  return {
    title: `at ${seconds(moment)}`,
    needs: { a: event('met 1s') },
    happens: { [seconds(moment)]: cause === 'shutdown' ? powerOff : signal(cause) },
    comes: [
      ...made.map(([at, what]) => `${seconds(at)} ${what}`),
      ready ? '3.3s ready 0' : `${seconds(moment)} interrupted ${code}`,
    ],
  };
}
