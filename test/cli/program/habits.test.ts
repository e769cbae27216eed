/** What people type from habit, and what they expect to read. */
import { expect, test } from 'vitest';
import { node } from '../../commands/support/node.ts';

test.each([
  [
    'plan site.yaml',
    'muster: file-as-argument: muster plan takes a file only after --config; try: muster plan --config site.yaml',
  ],
  ['check site.yaml', 'a file follows --config'],
  ['up --timeout 30s', 'set `deadline:` or `timeout:` in the prerequisites file'],
  ['report -o boot.html', 'save it with >FILE'],
])('muster %s says how it is done', async (words, said) => {
  const { code, err } = await node().run(...words.split(' '));
  expect([code, err]).toEqual([2, expect.stringContaining(said)]);
});

const described = 'version: 1\ndeadline: 5s\nprerequisites: { data: { path: /srv/data, description: Orders } }\n';

test.each([
  'check',
  'plan',
  'plan --format dot',
  'up',
  ...['text', 'json', 'html', 'svg', 'junit'].map(format => `report --format ${format}`),
])('muster %s shows a description', async words => {
  const testNode = node({ file: described });
  await testNode.run('up');
  expect((await testNode.run(...words.split(' '))).out).toContain('Orders');
});

test('a terminal gets no line that it would break inside a word', async () => {
  const testNode = node({
    file: 'version: 1\nprerequisites: { a: { tcp: "fd00::12:3260" } }\n',
    console: { errIsTerminal: true, columns: () => 40 },
  });
  const { err } = await testNode.run('check');
  const lines = err.split('\n').filter(line => !line.includes(' | '));
  expect(lines.length).toBeGreaterThan(4);
  expect(lines.filter(line => line.length > 40)).toEqual([]);
});

test('a wait is named by the reason that filled most of it', async () => {
  const testNode = node({ file: 'version: 1\nprerequisites: { data: { path: /srv/data, type: socket } }\n' });
  const { clock, files } = testNode.world.host;
  const run = await testNode.begin('up');
  await clock.advance(21_000);
  files.put('/srv/data');
  await clock.advance(2000);
  files.put('/srv/data', { type: 'socket' });
  expect((await run.end()).out).toMatch(/^ +23s +data +\/srv\/data does not exist$/m);
});
