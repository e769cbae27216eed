import { expect, test, vi } from 'vitest';
import { ignoreSystemdError, retryUntilAnswered } from '../../../src/system/systemd/retry.ts';
import { SystemdError } from '../../../src/system/systemd/systemd.ts';

const { signal } = new AbortController();
const failsOnce = (error: Error) =>
  vi.fn<() => Promise<string>>().mockRejectedValueOnce(error).mockResolvedValue('done');

test('a step is repeated after a lost reply', async () => {
  expect(await retryUntilAnswered(failsOnce(new SystemdError('bus-lost')), signal)).toBe('done');
});

test.each([
  { after: 'a closed connection', error: new SystemdError('bus-closed'), signal },
  { after: 'a bug', error: new TypeError('bug'), signal },
  { after: 'an abort', error: new SystemdError('bus-lost'), signal: AbortSignal.abort() },
])('a step is not repeated after $after', async ({ error, signal }) => {
  await expect(retryUntilAnswered(failsOnce(error), signal)).rejects.toBe(error);
});

test('only a bug gets past the handler', () => {
  expect(() => ignoreSystemdError(new SystemdError('bus-closed'))).not.toThrow();
  expect(() => ignoreSystemdError(new TypeError('bug'))).toThrow('bug');
});
