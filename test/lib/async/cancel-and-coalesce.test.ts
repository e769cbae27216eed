import { expect, test, vi } from 'vitest';
import { coalesceCalls, ignoreAbort, untilAborted } from '../../../src/lib/async.ts';

test('triggers during a call cause exactly one more call', async () => {
  const work = vi.fn(() => Promise.resolve());
  const trigger = coalesceCalls(work);
  trigger();
  trigger();
  trigger();
  await trigger.served();
  expect(work).toHaveBeenCalledTimes(2);
});

test('an abort ends the wait for a promise that never settles', async () => {
  const abort = new AbortController();
  const waiting = untilAborted(new Promise(() => undefined), abort.signal);
  abort.abort(new Error('stopped'));
  await expect(waiting).rejects.toThrow('stopped');
});

test('an error is ignored only after the abort', async () => {
  const failing = Promise.reject(new Error('failed'));
  await expect(failing.catch(ignoreAbort(new AbortController().signal))).rejects.toThrow('failed');
  await expect(failing.catch(ignoreAbort(AbortSignal.abort()))).resolves.toBeUndefined();
});
