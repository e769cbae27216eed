import { expect, test } from 'vitest';
import { parseSkipRequests, serializeSkipRequests } from '../../../src/report/files/skip-file.ts';

const run = { pid: 412, startedAt: '2026-03-01T03:12:09Z' };
const requests = [{ name: 'san', by: 'root' }];
const text = serializeSkipRequests(run, requests);

test('skip requests apply only to the run that they name', () => {
  expect(parseSkipRequests(text, run)).toEqual(requests);
  expect(parseSkipRequests(text, { ...run, pid: 413 })).toEqual([]);
  expect(parseSkipRequests(text, { ...run, startedAt: '2026-03-01T04:00:00Z' })).toEqual([]);
});

test('a truncated file has no requests', () => {
  expect(parseSkipRequests(text.slice(0, 30), run)).toEqual([]);
});
