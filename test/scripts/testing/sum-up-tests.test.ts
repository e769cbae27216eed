/** A real vitest runs a small project with the reporter of scripts/test, and the sum reads what that has saved. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'muster-results-'));
  write({
    'vitest.config.mjs': `import { passedFiles } from '${root}/scripts/testing/test-results.ts';
      export default { test: { globals: true, exclude: passedFiles('.') } };`,
  });
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

function run(script: string, argv: readonly string[], more = {}): { status: number | null; lines: string[] } {
  const options = { encoding: 'utf8', cwd: folder, env: { MUSTER_RESULTS: folder, ...more } } as const;
  const { status, stdout } = spawnSync(process.execPath, [join(root, script), ...argv], options);
  return { status, lines: stdout.trimEnd().split('\n') };
}

const runTests = (environment = {}): string[] =>
  run('node_modules/vitest/vitest.mjs', ['run', `--reporter=${root}/scripts/testing/test-reporter.ts`], environment)
    .lines;
const sumUp = (): ReturnType<typeof run> => run('scripts/testing/sum-up-tests.ts', [folder]);

test('each failure is printed, and named once more with its file and its first line', () => {
  write({
    'case.test.js': `test('ring', () => { throw new Error('no ring\\nmore'); }); test('good', () => {});`,
    'hook.test.js': `describe('lab', () => { beforeAll(() => { throw new Error('no lab'); }); test('node', () => {}); });`,
    'load.test.js': `throw new Error('no module');`,
    'stray.test.js': `test('stray', () => { Promise.reject(new Error('stray')); return new Promise(setImmediate); });`,
  });
  const failures = [
    'FAILED: case.test.js > ring: no ring',
    'FAILED: hook.test.js > lab: no lab',
    'FAILED: load.test.js: no module',
    'FAILED: stray.test.js: stray',
  ];
  const printed = runTests();
  expect(printed.toSorted()).toEqual(failures);

  write({ 'tests.failed': '', 'tests.log': printed.join('\n') });
  write({ 'check.failed': '', 'check.log': 'check: types ok\nFAILED: the check of lint\nsrc/main.ts\n' });
  expect(sumUp()).toEqual({
    status: 1,
    lines: [...failures, 'FAILED: check: the check of lint', '2 passed, 5 failed, 1 skipped'],
  });
});

test('a second call runs only what has failed or changed, and a file that passes unchanged is flaky', () => {
  const failsAt = (call: string): string =>
    `test('a', () => { if (process.env.CALL === '${call}') throw new Error('late'); });`;
  write({ 'passed.test.js': failsAt('second'), 'flaky.test.js': failsAt('first'), 'mended.test.js': failsAt('first') });
  runTests({ CALL: 'first' });
  write({ 'mended.test.js': failsAt('never') });
  runTests({ CALL: 'second' });
  expect(sumUp()).toEqual({
    status: 0,
    lines: ['Flaky, passed only at a later try: flaky.test.js > a: late', '3 passed, 0 failed'],
  });
});
