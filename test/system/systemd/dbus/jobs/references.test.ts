/** Before version 251 systemd spins for ever once somebody has two references of one unit: here it is asked as that one would be. */
import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import type { BusCall, BusCallResult } from '../../../../../src/system/systemd/dbus/connection.ts';
import { SystemdJobTracker, type JobTrackerBusClient } from '../../../../../src/system/systemd/dbus/jobs.ts';
import type { SystemdManagerEvents } from '../../../../../src/system/systemd/dbus/manager.ts';

/** One connection at a time. Jobs run until they are ended. */
function createManager() {
  const referenced = new Set<string>();
  let lastId = 0;
  let heldCalls: (() => void)[] | undefined;
  let releaseError: string | undefined;
  const answers: Readonly<Record<string, (unit: string) => readonly unknown[]>> = {
    StartUnit: () => [`/org/freedesktop/systemd1/job/${(lastId += 1)}`],
    Get: () => [{ value: [lastId, ''] }],
    RefUnit(unit) {
      if (referenced.has(unit)) throw new Error(`a second reference of ${unit}: systemd 249 would spin for ever`);
      referenced.add(unit);
      return [];
    },
    UnrefUnit(unit) {
      if (!referenced.delete(unit)) throw new Error(`${unit} is not referenced`);
      return [];
    },
  };
  const manager: JobTrackerBusClient & { isConnected: boolean } = {
    isConnected: true,
    events: new EventEmitter<SystemdManagerEvents>(),
    batch: <T>(work: () => T) => work(),
    addMatch: () => undefined,
    removeMatch: () => undefined,
    send({ member, body }: BusCall, settle: (end: BusCallResult) => void = () => undefined) {
      const deliver = (): void =>
        settle({ kind: 'reply', sender: ':1.0', body: answers[member]?.(String(body[0])) ?? [] });
      if (member === 'UnrefUnit' && releaseError)
        settle({ kind: 'error', sender: ':1.0', refused: { error: releaseError, message: releaseError } });
      else if (member === 'UnrefUnit' && heldCalls) heldCalls.push(deliver);
      else deliver();
    },
    ask: () => Promise.reject(new Error('these tests follow no job of others')),
    readBeginOfBoot: () => Promise.resolve(0),
    readUnit: () => Promise.resolve([{}, {}]),
  };
  const jobs = new SystemdJobTracker(manager);
  return {
    jobs,
    referenced,
    start: async (unit: string) => {
      const request = await jobs.request('StartUnit', unit);
      if (!('job' in request)) throw new Error('refused');
      const { id, ended } = request.job;
      return async () => {
        manager.events.emit('jobRemoved', id, 'done', unit);
        await ended;
        // The reference goes right after.
        await new Promise(resolve => process.nextTick(resolve));
      };
    },
    /** Lets later calls overtake each UnrefUnit, until the returned function is called. */
    delayReleases: () => {
      heldCalls = [];
      return () => heldCalls?.splice(0).forEach(deliver => deliver());
    },
    refuseReleases: (error: string) => {
      releaseError = error;
    },
    loseConnection: () => {
      manager.isConnected = false;
      referenced.clear();
    },
    connect: () => {
      manager.isConnected = true;
      manager.events.emit('renewed', true);
    },
  };
}

test('two requests for one unit have one reference, until both have ended', async () => {
  const { referenced, start } = createManager();
  const endFirst = await start('store.service');
  const endSecond = await start('store.service');
  await endFirst();
  expect([...referenced]).toEqual(['store.service']);
  await endSecond();
  expect([...referenced]).toEqual([]);
});

test('a unit that is expected while a request for it is under way stays referenced', async () => {
  const { jobs, referenced, start } = createManager();
  const end = await start('store.service');
  jobs.expect(['store.service']);
  jobs.expect(['store.service']);
  await end();
  expect([...referenced]).toEqual(['store.service']);
});

test('a new reference waits until the bus has taken the release of the old one', async () => {
  const { referenced, start, delayReleases } = createManager();
  const deliverReleases = delayReleases();
  const endFirst = await start('store.service');
  await endFirst();
  await start('store.service');
  deliverReleases();
  expect([...referenced]).toEqual(['store.service']);
});

test('a denied release brings no second reference', async () => {
  const { referenced, start, refuseReleases } = createManager();
  refuseReleases('AccessDenied');
  const endFirst = await start('store.service');
  await endFirst();
  await start('store.service');
  expect([...referenced]).toEqual(['store.service']);
});

test.each(['NotReferenced', 'NoSuchUnit', 'UnitMasked'])('after %s, a request gets a new reference', async error => {
  const { referenced, start, refuseReleases } = createManager();
  refuseReleases(error);
  const endFirst = await start('store.service');
  referenced.clear();
  await endFirst();
  await start('store.service');
  expect([...referenced]).toEqual(['store.service']);
});

test('after a reconnect, a requested unit has one reference and a finished one has none', async () => {
  const { referenced, start, loseConnection, connect } = createManager();
  const endFirst = await start('store.service');
  loseConnection();
  await endFirst();
  const endSecond = await start('app.service');
  connect();
  expect([...referenced]).toEqual(['app.service']);
  await endSecond();
  expect([...referenced]).toEqual([]);
});

test('many expected units leave references for requests, and many requests stay within the limit', async () => {
  const { jobs, referenced, start } = createManager();
  const units = Array.from({ length: 600 }, (_, index) => `app${index}.service`);
  jobs.expect(units);
  await Promise.all(units.toReversed().map(start));
  expect([referenced.has('app599.service'), referenced.size]).toEqual([true, 128]);
});
