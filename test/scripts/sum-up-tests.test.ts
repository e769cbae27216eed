import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const script = join(import.meta.dirname, '../../scripts/sum-up-tests.ts');

function sumUp(files: Readonly<Record<string, string>>): { status: number | null; lines: string[] } {
  const folder = mkdtempSync(join(tmpdir(), 'muster-results-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const { status, stdout } = spawnSync(process.execPath, [script, folder], { encoding: 'utf8', cwd: '/' });
  return { status, lines: stdout.trimEnd().split('\n') };
}

const report = (passed: number, ...testResults: object[]) =>
  JSON.stringify({ numPassedTests: passed, numPendingTests: 1, numTodoTests: 0, testResults });
const failed = {
  status: 'failed',
  fullName: 'a ring is there',
  failureMessages: ['\u001b[31mError: no ring\u001b[39m\n at …'],
};

test('all that passed is one line', () => {
  expect(sumUp({ 'unit tests.json': report(12) })).toEqual({ status: 0, lines: ['12 passed, 0 failed, 1 skipped'] });
});

test('each failure is named with its file and the first line of what it says', () => {
  const files = {
    'unit tests.json': report(
      12,
      { name: '/test/ring.test.ts', status: 'failed', message: '', assertionResults: [failed] },
      { name: '/test/unread.test.ts', status: 'failed', message: 'SyntaxError: x\n at …', assertionResults: [] },
    ),
    'unit tests.failed': '',
    'check.failed': '',
    'check.log': 'check: types ok\ncheck: lint FAILED\nsrc/main.ts\n',
  };
  expect(sumUp(files)).toEqual({
    status: 1,
    lines: [
      'FAILED: test/ring.test.ts > a ring is there: Error: no ring',
      'FAILED: test/unread.test.ts: SyntaxError: x',
      'FAILED: check: check: lint FAILED',
      '12 passed, 3 failed, 1 skipped',
    ],
  });
});
