import { ADDRCONFIG } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { afterAll, afterEach, expect, test, vi } from 'vitest';

vi.mock(import('node:dns/promises'), async original => ({ ...(await original()), lookup: vi.fn() as never }));

// Files share what they have loaded: this one needs its own, and leaves none of it to others.
vi.resetModules();
const { hostNetwork, resolveWithSystemResolver } = await import('../../../../src/system/host/network/network.ts');
afterAll(() => {
  vi.doUnmock('node:dns/promises');
  vi.resetModules();
});
afterEach(() => vi.useRealTimers());

test('a slow lookup is cached for later callers, and refreshed in the background', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const calls: PromiseWithResolvers<{ address: string; family: number }[]>[] = [];
  vi.mocked<(name: string) => Promise<unknown>>(lookup).mockImplementation(() => {
    const call = Promise.withResolvers<{ address: string; family: number }[]>();
    calls.push(call);
    return call.promise;
  });
  const ask = (signal = new AbortController().signal) => resolveWithSystemResolver('nas.example.com', 0, signal);
  const answer = async (address: string) => {
    calls.at(-1)?.resolve([{ address, family: 4 }]);
    await new Promise(setImmediate);
  };
  expect(await ask(AbortSignal.abort())).toMatchObject({ reasonCode: 'name-server-silent' });
  vi.advanceTimersByTime(5010);
  await answer('10.9.0.5');
  for (let look = 0; look < 3; look += 1) expect(await ask()).toEqual({ answers: ['10.9.0.5'] });
  expect(calls).toHaveLength(1);
  vi.advanceTimersByTime(31_000);
  expect(await ask()).toEqual({ answers: ['10.9.0.5'] });
  expect(calls).toHaveLength(2);
  // The name server is back.
  await answer('10.9.0.6');
  const next = ask();
  expect(calls).toHaveLength(3);
  await answer('10.9.0.7');
  expect(await next).toEqual({ answers: ['10.9.0.7'] });
});

test('an HTTP request asks only for the address families that this node has', async () => {
  vi.mocked(lookup).mockRejectedValue(new Error('unknown name'));
  await hostNetwork.getLocal({ host: 'web.test', tlsPort: 2224 }, '/', 60_000, new AbortController().signal);
  expect(lookup).toHaveBeenLastCalledWith('web.test', expect.objectContaining({ hints: ADDRCONFIG }));
});
