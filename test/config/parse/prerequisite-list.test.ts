import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { buildConfigJsonSchema } from '../../../src/commands/schema/json-schema.ts';
import { parseConfig, type ParseConfigResult } from '../../../src/config/parse/parse-config.ts';
import { compileSchema } from '../../support/json-schema.ts';

const editorAccepts = compileSchema(buildConfigJsonSchema());
const whole = (list: string): string => `version: 1\nimplicit: false\nprerequisites: ${list}\n`;
const read = (...lists: string[]): ParseConfigResult =>
  parseConfig(lists.map(list => ({ file: 'f', text: whole(list) })));
const namesIn = (...lists: string[]): unknown => read(...lists).config?.prerequisites.map(({ name }) => name);

test.each([
  ['[a, { mount: /srv/data }]', '{ a: a.service, mount-srv-data: { mount: /srv/data } }'],
  ['[{ required: no, tcp: "nas:2049" }]', '{ tcp-nas-2049: { tcp: "nas:2049", required: false } }'],
  ['[{ unit: a.service, start: true }]', '{ a: { unit: a, start: true } }'],
  ['[{ data: { mount: /a } }, { store: b.service }]', '{ data: { mount: /a }, store: b.service }'],
  ['[{ clock: { clock: synchronised } }]', '{ clock: { clock: synchronised } }'],
  ['[{ clock: synchronised }]', '{ clock: { clock: synchronised } }'],
  ['[{ iscsi: iscsid.service }]', '{ iscsi: iscsid.service }'],
  ['[{ not: { path: /a } }]', '{ not: { not: { path: /a } } }'],
  ['[{ mount: / }, { path: /b, after: mount }]', '{ mount: { mount: / }, path-b: { path: /b, after: [mount] } }'],
  ['[&a a, *a]', '{ a: a.service }'],
])('%s means %s, also in the JSON schema', (list, mapping) => {
  expect(read(mapping).diagnostics).toBeUndefined();
  expect(read(list)).toEqual(read(mapping));
  expect(editorAccepts(parse(whole(list))), JSON.stringify(editorAccepts.errors)).toBe(true);
});

test('a derived name gives way to units and to given names', () => {
  const list = '[{ mount: /a }, { mount: /a, writable: true }, mount-a, { mount-a-2: { path: /b } }]';
  expect(namesIn(list)).toEqual(['mount-a-3', 'mount-a-4', 'mount-a', 'mount-a-2']);
});

test('a long subject gives a valid name', () => {
  const long = `{ path: /${'a'.repeat(200)} }`;
  expect(namesIn(`[${long}, ${long}]`)).toEqual([`path-${'a'.repeat(54)}`, `path-${'a'.repeat(54)}-2`]);
});

test('a derived name contains no secret', () => {
  const items = ['command: [/opt/tool, zqx]', 'command: [/opt/tool -k /zqx]', 'command: [KEY=zqx, a]'];
  const urls = ['http: "http://nas/zqx?zqx"', 'http: "http://zqx:zqx@nas/"'];
  expect(namesIn(`[${[...items, ...urls].join(', ')}]`)).toEqual([
    'command-tool',
    'command',
    'command-2',
    'http-nas',
    'http',
  ]);
});

test('a fragment replaces an item by its name, and never by chance', () => {
  const main = '[a, { command: [test, -e, /a] }]';
  expect(namesIn(main, '[a, { command: [test, -e, /b] }]')).toEqual(['a', 'command-test', 'command-test-2']);
  expect(read(main, '[{ command-test: { path: /a } }]')).toMatchObject({
    config: { prerequisites: [{ name: 'a' }, { name: 'command-test', spec: { kind: 'path' } }] },
  });
});

test('a name that is given twice is refused', () => {
  expect(read('[a, { a: { mount: /a } }]').diagnostics).toMatchObject([{ code: 'duplicate-key' }]);
});

test.each(['before', 'Conflicts'])('`- %s: a.service` is not read as a wait for that unit', key => {
  expect(read(`[{ ${key}: a.service }]`).diagnostics).toMatchObject([{ code: 'unknown-kind' }]);
});

test.each([
  ['[a.service]', '{ a.service: { unit: a, required: false } }', ['a', 'a.service']],
  ['[store: { unit: a, start: true }]', '{ a.service: a.service }', ['store', 'a.service']],
  ['[store: { unit: a.target, start: true }]', '[a.target]', ['store', 'a.target']],
])('after %s, the fragment %s adds an entry', (main, fragment, names) => {
  expect(namesIn(main, fragment)).toEqual(names);
});
