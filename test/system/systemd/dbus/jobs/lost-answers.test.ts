/** What becomes of a request while answers and signals get lost, by what is sent to systemd and what it tells afterwards. */
import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import type { BusCall, BusCallResult } from '../../../../../src/system/systemd/dbus/connection.ts';
import { SystemdJobTracker, type JobTrackerBusClient } from '../../../../../src/system/systemd/dbus/jobs.ts';
import type { SystemdManagerEvents } from '../../../../../src/system/systemd/dbus/manager.ts';

const unit = 'store.service';
const accepted: BusCallResult = { kind: 'reply', sender: ':1.0', body: ['/org/freedesktop/systemd1/job/7'] };
const lost: BusCallResult = { kind: 'lost', error: new Error('lost') };

/** Builds jobs on a fake manager. `answers` are systemd's answers to the requests, in order. */
function createManager(answers: BusCallResult[]) {
  const requests: unknown[] = [];
  let properties: Readonly<Record<string, unknown>> = {};
  let meanwhile = (): void => undefined;
  const manager: JobTrackerBusClient = {
    isConnected: true,
    events: new EventEmitter<SystemdManagerEvents>(),
    batch: <T>(work: () => T) => work(),
    addMatch: () => undefined,
    removeMatch: () => undefined,
    send({ member, body }: BusCall, settle: (end: BusCallResult) => void = () => undefined) {
      if (member === 'StartUnit') {
        requests.push(body);
        meanwhile();
        settle(answers.shift() ?? lost);
      } else settle({ kind: 'reply', sender: ':1.0', body: [{ value: properties['Job'] }] });
    },
    ask: () => Promise.reject(new Error('these tests follow no job of others')),
    readBeginOfBoot: () => Promise.resolve(0),
    readUnit: () => Promise.resolve([properties, properties]),
  };
  const jobs = new SystemdJobTracker(manager);
  return {
    events: manager.events,
    requests,
    queue: () => jobs.queue('StartUnit', unit, 'ignore-requirements'),
    /** Sets the properties that systemd reports from now on. It knows no others. */
    tell: (told: Readonly<Record<string, unknown>>) => (properties = told),
    /** Sets the work that runs between a request and its answer. */
    meanwhile: (work: () => void) => (meanwhile = work),
    start: async () => {
      const request = await jobs.request('StartUnit', unit);
      if (!('job' in request)) throw new Error(request.refused.message);
      return request.job;
    },
  };
}

/** Later than any request, on systemd's clock. */
const later = 2n ** 60n;

test('a start takes the place of no job that somebody else has asked for', async () => {
  const { requests, start } = createManager([accepted]);
  await start();
  expect(requests).toEqual([[unit, 'fail']]);
});

test('a start whose answer was lost is not asked for again once anything has happened to the unit', async () => {
  const { requests, tell, start } = createManager([lost, accepted]);
  tell({ ActiveState: 'inactive', StateChangeTimestampMonotonic: later });
  expect(await (await start()).ended).toMatchObject({ result: 'lost', unit: { activeState: 'inactive' } });
  expect(requests).toHaveLength(1);
});

test('one that systemd never got is asked for again, and one that is queued is followed', async () => {
  const { requests, tell, start } = createManager([lost, accepted, lost]);
  expect(await start()).toMatchObject({ id: 7 });
  expect(requests).toHaveLength(2);
  tell({ Job: [8, '/org/freedesktop/systemd1/job/8'] });
  expect(await start()).toMatchObject({ id: 8 });
  expect(requests).toHaveLength(3);
});

test('a job that ended while the bus was away is reported as lost, not as done', async () => {
  const { events, tell, start } = createManager([accepted]);
  const { ended } = await start();
  tell({ ActiveState: 'failed', Job: [0, '/'] });
  events.emit('renewed', true);
  expect(await ended).toMatchObject({ result: 'lost', unit: { activeState: 'failed' } });
});

test('a job that ends before its request is answered has ended', async () => {
  const { events, meanwhile, start } = createManager([accepted]);
  meanwhile(() => events.emit('jobRemoved', 7, 'done', unit));
  expect(await (await start()).ended).toMatchObject({ result: 'done' });
});

test.each([
  { changedAt: 0, count: 2 },
  { changedAt: later, count: 1 },
])(
  'a start that muster does not follow is repeated only if it has left no trace: $count',
  async ({ changedAt, count }) => {
    const { requests, tell, queue } = createManager([lost, accepted]);
    tell({ StateChangeTimestampMonotonic: changedAt });
    expect(await queue()).toBeUndefined();
    expect(requests).toHaveLength(count);
  },
);
