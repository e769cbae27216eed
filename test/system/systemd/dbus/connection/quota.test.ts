/** The bus itself refuses calls while a user is over the quota. */
import { EventEmitter } from 'node:events';
import { MessageType, type Message } from 'dbus-next';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';

const busName = 'org.freedesktop.DBus';

class FakeBus extends EventEmitter {
  static latest: FakeBus;
  static refuser: string | undefined;
  static attempts: string[] = [];
  readonly _connection = {};
  #serial = 0;

  newSerial(): number {
    return (this.#serial += 1);
  }

  send({ destination, member, serial }: Message): void {
    const isForSystemd = destination !== busName && member !== 'Subscribe';
    if (isForSystemd) FakeBus.attempts.push(member);
    const refusal = { type: MessageType.ERROR, errorName: `${busName}.Error.LimitsExceeded`, sender: FakeBus.refuser };
    const answer = isForSystemd && FakeBus.refuser ? refusal : { type: MessageType.METHOD_RETURN, sender: ':1.1' };
    queueMicrotask(() => this.emit('message', { ...answer, replySerial: serial, body: [] }));
  }
}

vi.doMock('dbus-next', async original => ({
  ...(await original<object>()),
  sessionBus: (): FakeBus => (FakeBus.latest = new FakeBus()),
}));

// Test files share their modules, so this one loads its own and discards them afterwards.
vi.resetModules();
const { buildManagerCall, SystemdManagerClient } = await import('../../../../../src/system/systemd/dbus/manager.ts');
afterAll(() => {
  vi.doUnmock('dbus-next');
  vi.resetModules();
});

let manager: InstanceType<typeof SystemdManagerClient>;
const submit = (method: string, isUrgent = false): Promise<string> =>
  new Promise(resolve => manager.submit(buildManagerCall(method), { isUrgent }, ({ kind }) => resolve(kind)));

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  manager = new SystemdManagerClient('/nonexistent', { first: 2000, later: 2000 });
  manager.open();
  await vi.advanceTimersByTimeAsync(0);
  Object.assign(FakeBus, { refuser: busName, attempts: [] });
});
afterEach(() => {
  manager.close();
  vi.useRealTimers();
});

test('a call is repeated until the bus has room', async () => {
  const end = submit('StartUnit', true);
  await vi.advanceTimersByTimeAsync(100);
  FakeBus.refuser = undefined;
  await vi.advanceTimersByTimeAsync(20);
  expect(await end).toBe('reply');
});

test('no later call overtakes a refused one', async () => {
  void submit('UnrefUnit', true);
  await vi.advanceTimersByTimeAsync(1);
  FakeBus.refuser = undefined;
  void submit('RefUnit', true);
  await vi.advanceTimersByTimeAsync(100);
  expect(FakeBus.attempts).toEqual(['UnrefUnit', 'UnrefUnit', 'RefUnit']);
});

test('a limit of systemd itself stays a refusal', async () => {
  FakeBus.refuser = ':1.1';
  expect(await submit('Reload')).toBe('error');
});

test('refused calls keep their slots, so that they do not flood the bus', async () => {
  for (let call = 0; call < 300; call += 1) void submit('GetAll');
  await vi.advanceTimersByTimeAsync(19);
  expect(FakeBus.attempts).toHaveLength(64);
});

test('a new connection does not get a refused urgent call, so no reference is sent twice', async () => {
  const end = submit('RefUnit', true);
  await vi.advanceTimersByTimeAsync(10);
  FakeBus.latest.emit('error', new Error('gone'));
  await vi.advanceTimersByTimeAsync(100);
  expect([await end, FakeBus.attempts]).toEqual(['lost', ['RefUnit']]);
});
