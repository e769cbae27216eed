import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'acorn';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildBundle, oldestNode, type Shipped } from '../cli/support/shipped.ts';

const project = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string) => readFileSync(`${project}${path}`, 'utf8');
const manifest = (path: string) => JSON.parse(read(path)) as { version: string; engines: { node: string } };
const oldest = manifest('scripts/oldest-node/package.json').version.replace(/\.0\.0$/, '');

let muster: Shipped;
beforeAll(() => {
  muster = buildBundle(oldestNode);
}, 120_000);
afterAll(() => muster.remove());

test('the Node that the tests run it on is the oldest one that package.json and the manual allow', () => {
  expect(manifest('package.json').engines.node).toBe(`>=${oldest}`);
  expect(read('docs/install.md')).toContain(`Node.js ${oldest}`);
});

test('all of the program compiles there, not only what a start needs', () => {
  expect(execFileSync(oldestNode, ['--no-lazy', muster.program, '--version'], { encoding: 'utf8' })).toMatch(/^\d/);
});

test.each(['25.9.0', '22.12.0', '12.22.12'])('Node.js %s prints one line that names the required version', version => {
  const other = `for (const [of, name, value] of [[process.versions, 'node', '${version}'], [process, 'version', 'v${version}']])
    Object.defineProperty(of, name, { value });`;
  const { code, out, err } = muster.shell(
    `node --import 'data:text/javascript,${encodeURIComponent(other).replaceAll("'", '%27')}' muster.mjs up`,
  );
  expect([code, out, err]).toEqual([1, '', `muster: Node.js ${oldest} or newer is needed, this is v${version}\n`]);
});

test('the bundle parses as JavaScript of 2020, so an old Node.js reaches the version check', () => {
  const text = readFileSync(muster.program, 'utf8');
  expect(() => parse(text, { ecmaVersion: 2020, sourceType: 'module', allowHashBang: true })).not.toThrow();
});
