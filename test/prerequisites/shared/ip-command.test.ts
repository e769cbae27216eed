import { expect, it } from 'vitest';
import { coalesceConcurrentCalls } from '../../../src/prerequisites/shared/ip-command.ts';

function setUp() {
  const asked: { readonly signal: AbortSignal; readonly answer: (text: string) => void }[] = [];
  const ask = coalesceConcurrentCalls((_source: object, signal) => {
    const { promise, resolve } = Promise.withResolvers<string>();
    asked.push({ signal, answer: resolve });
    return promise;
  });
  return { asked, ask, source: {} };
}

it('shares one request among simultaneous callers, and makes a new one later', async () => {
  const { asked, ask, source } = setUp();
  const { signal } = new AbortController();
  const together = Promise.all([ask(source, signal), ask(source, signal)]);
  await Promise.resolve();
  const later = ask(source, signal);
  expect(asked).toHaveLength(2);
  asked[0]?.answer('old');
  asked[1]?.answer('new');
  expect([await together, await later]).toEqual([['old', 'old'], 'new']);
});

it('makes a separate request for each source', () => {
  const { asked, ask } = setUp();
  const { signal } = new AbortController();
  void ask({}, signal);
  void ask({}, signal);
  expect(asked).toHaveLength(2);
});

it('aborts the request when all its callers have aborted', async () => {
  const { asked, ask, source } = setUp();
  const [first, second] = [new AbortController(), new AbortController()];
  const [firstAnswer, secondAnswer] = [ask(source, first.signal), ask(source, second.signal)];
  first.abort(new Error('no time'));
  await expect(firstAnswer).rejects.toThrow('no time');
  expect(asked[0]?.signal.aborted).toBe(false);
  second.abort(new Error('stopped'));
  await expect(secondAnswer).rejects.toThrow('stopped');
  expect(asked[0]?.signal.aborted).toBe(true);
});

it('makes no request for a caller that has already aborted', async () => {
  const { asked, ask, source } = setUp();
  await expect(ask(source, AbortSignal.abort(new Error('stopped')))).rejects.toThrow('stopped');
  expect(asked).toEqual([]);
});
