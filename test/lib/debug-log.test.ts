import { expect, test, vi } from 'vitest';
import { logDebug, logError, logErrorAndUse, startDebugTimer } from '../../src/lib/debug-log.ts';
import { captureDebugLog } from '../support/debug-lines.ts';

test('a log that is off builds no text', () => {
  const message = vi.fn(() => '');
  logDebug(message);
  startDebugTimer(message)('done');
  expect(message).not.toHaveBeenCalled();
});

test('a bug is logged with its place, and the caller gets the fallback', () => {
  const lines = captureDebugLog();
  expect(logErrorAndUse('none')(new TypeError('x is not a function'))).toBe('none');
  expect(lines).toEqual([
    expect.stringMatching(/^went on after TypeError: x is not a function \| at .*debug-log\.test/),
  ]);
});

test('a cancelled wait is not logged', () => {
  const lines = captureDebugLog();
  logError(AbortSignal.abort().reason);
  expect(lines).toEqual([]);
});

class ParserError extends Error {}

test.each<[string, () => unknown]>([
  ['JSON', () => JSON.parse('{"text": hunter2}')],
  ['an argument of Node', () => Buffer.from('', 'hunter2' as 'hex')],
  ['a library, with lines that look like frames', () => Promise.reject(new ParserError('bad\n    at hunter2'))],
  ['a URL', () => Promise.reject(new Error('https://root:hunter2@san failed'))],
  ['a thrown text', () => Promise.reject('hunter2')],
])('an error of %s shows no secret', async (_, fail) => {
  const lines = captureDebugLog();
  await Promise.resolve().then(fail).catch(logError);
  expect(lines).toEqual([expect.not.stringContaining('hunter2')]);
});

test('foreign text cannot forge a line or move the cursor', () => {
  const lines = captureDebugLog();
  logDebug(() => 'a\n<2>b\u001b[2J');
  expect(lines).toEqual(['a\ufffd<2>b\ufffd[2J']);
});
