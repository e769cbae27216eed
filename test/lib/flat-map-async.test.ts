import { expect, test } from 'vitest';
import { flatMapAsync } from '../../src/lib/flat-map-async.ts';

test('calls the function for all items at once, and keeps the order of the items', async () => {
  const first = Promise.withResolvers<string[]>();
  const results = flatMapAsync(['slow', 'fast'], item => {
    if (item === 'slow') return first.promise;
    first.resolve(['a', 'b']);
    return Promise.resolve(['c']);
  });
  expect(await results).toEqual(['a', 'b', 'c']);
});
