import { expect, test } from 'vitest';
import type { BackoffSettings } from '../../../../src/config/config.ts';
import type { RunEvent } from '../../../../src/start/events/run-event.ts';
import { play } from '../../support/schedule.ts';

const usual: BackoffSettings = { initial: 2000, max: 30_000, factor: 2, jitter: false };

/** Lets corosync fail seven times. Returns the pauses that muster announced, and those that it made. */
async function pausesOf(backoff: BackoffSettings, random: number): Promise<{ announced: number[]; made: number[] }> {
  const events: RunEvent[] = [];
  await play({
    title: 'corosync always fails',
    comes: [],
    services: [{ unit: 'corosync.service', attempts: 7, backoff }],
    daemons: { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }] } },
    random,
    onEvent: event => events.push(event),
  });

  const retries = events.filter(event => event.type === 'service-retry');
  const [, ...requests] = events.filter(({ type }) => type === 'service-requested');
  return {
    announced: retries.map(({ delay }) => delay),
    made: requests.map(({ at }, index) => at - retries[index]!.at),
  };
}

test.each<[string, Partial<BackoffSettings>, number, number[]]>([
  ['grow up to the limit', {}, 0, [2000, 4000, 8000, 16_000, 30_000, 30_000]],
  ['stay the same with a factor of 1', { factor: 1 }, 0, [2000, 2000, 2000, 2000, 2000, 2000]],
  ['are left out if the first is 0', { initial: 0 }, 0, [0, 0, 0, 0, 0, 0]],
  ['lose at most half to jitter', { jitter: true }, 0, [1000, 2000, 4000, 8000, 15_000, 15_000]],
  ['have jitter at the limit too', { jitter: true }, 0.5, [1500, 3000, 6000, 12_000, 22_500, 22_500]],
  ['never grow through jitter', { jitter: true }, 0.999, [1999, 3998, 7996, 15_992, 29_985, 29_985]],
])('the pauses between attempts %s', async (_, backoff, random, pauses) => {
  expect(await pausesOf({ ...usual, ...backoff }, random)).toEqual({ announced: pauses, made: pauses });
});
