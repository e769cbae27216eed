import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hashTestFile } from '../../../scripts/testing/test-results.ts';

const files = {
  'boot.test.ts': "import './site.ts';",
  'site.ts': "import './nodes.ts'; copy('relay.ts');",
  'nodes.ts': "import './site.ts';",
  'relay.ts': '',
  'unused.ts': '',
};

it.each([
  ['boot.test.ts', true],
  ['site.ts', true],
  ['nodes.ts', true],
  ['relay.ts', true],
  ['unused.ts', false],
])('a change to %s outdates the result: %s', (changed, isOutdated) => {
  const root = mkdtempSync(join(tmpdir(), 'muster-results-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, 'test/tiers');
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const before = hashTestFile(join(folder, 'boot.test.ts'));

  appendFileSync(join(folder, changed), '\n');

  expect(hashTestFile(join(folder, 'boot.test.ts')) !== before).toBe(isOutdated);
});
