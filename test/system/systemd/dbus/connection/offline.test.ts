import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { buildManagerCall } from '../../../../../src/system/systemd/dbus/manager.ts';
import { OfflineManager } from '../../support/offline-manager.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => vi.useRealTimers());

test.each([
  [{}, 1000],
  [{ isExpensive: true }, 4000],
])('without a connection, a call with %j times out after %i ms', (options, timeoutMs) => {
  const settle = vi.fn();
  new OfflineManager().submit(buildManagerCall('Reload'), options, settle);
  vi.advanceTimersByTime(timeoutMs - 1);
  expect(settle).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(settle.mock.calls).toMatchObject([[{ kind: 'timeout', error: { code: 'bus-silent' } }]]);
});

test('closing ends a waiting call, and leaves no timer', () => {
  const settle = vi.fn();
  const connection = new OfflineManager();
  connection.submit(buildManagerCall('Reload'), {}, settle);
  connection.close();
  expect(settle.mock.calls).toMatchObject([[{ kind: 'closed' }]]);
  expect(vi.getTimerCount()).toBe(0);
});

test('a call that times out while muster connects does not say that the bus takes connections', () => {
  const settle = vi.fn();
  const connection = new OfflineManager();
  connection.open();
  connection.submit(buildManagerCall('Reload'), {}, settle);
  vi.advanceTimersByTime(1000);
  connection.close();
  expect(settle.mock.calls).toMatchObject([[{ error: { message: expect.stringContaining('no answer yet') } }]]);
});

test('a lost connection also ends the urgent calls that wait for a slot, so no reference is sent twice', async () => {
  const connection = new OfflineManager();
  connection.open();
  const send = (): Promise<string> =>
    new Promise(resolve =>
      connection.submit(buildManagerCall('RefUnit'), { isUrgent: true }, ({ kind }) => resolve(kind)),
    );
  const ends = Array.from({ length: 200 }, send);
  await ends[0];
  connection.close();
  expect(new Set(await Promise.all(ends))).toEqual(new Set(['lost']));
});
