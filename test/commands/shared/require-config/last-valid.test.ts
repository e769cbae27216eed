import { expect, test } from 'vitest';
import { lastValidConfigPath } from '../../../../src/config/load/last-valid-copy.ts';
import { memoryTree } from '../../install/support/memory-tree.ts';
import { configFile, node, oneFile } from '../../support/node.ts';

const typo = 'version: 1\nprerequisites:\n  ready: { paht: /srv/ready }\n';
const dropIn = '/etc/muster/muster.d/10-more.yaml';

/** A node whose boot and runs by hand see the same disk. */
function machine(options: { readonly file?: string } = {}) {
  const tree = memoryTree();
  const told: string[] = [];
  const common = { writeToSystemConsole: (line: string) => Promise.resolve(void told.push(line)) };
  let trigger: 'boot' | 'manual' = 'manual';
  const identity = () => ({ host: 'n1', bootId: 'b', trigger, pid: 401, version: '0.1.0' });
  const testNode = node({ ...options, tree, system: { ...common, identity } });
  const { files } = testNode.world.host;
  const run = (by: typeof trigger, ...argv: string[]) => {
    trigger = by;
    return testNode.run(...argv);
  };
  return {
    tree,
    told,
    testNode,
    files,
    boot: () => run('boot', 'up'),
    byHand: (...argv: string[]) => run('manual', ...argv),
  };
}

test('a valid file that was used is kept for root alone, and serves a boot that finds a typo', async () => {
  const { tree, told, files, boot, byHand } = machine();
  expect((await byHand('up')).code).toBe(0);
  expect(tree.content.get(lastValidConfigPath)).toMatchObject({ mode: 0o600 });
  const kept = tree.text(lastValidConfigPath);
  files.put(configFile, { text: typo });

  const { code, err } = await boot();
  expect(code).toBe(0);
  expect(err).toContain(`${configFile}:3:12: `);
  expect(err).toMatch(
    /last-valid-used: the prerequisites file has 1 problem: .*, so this boot uses the last valid one/,
  );
  expect(told).toEqual([expect.stringMatching(/^muster: the file has 1 problem: .*paht.*; to do: muster check$/)]);
  expect(tree.text(lastValidConfigPath)).toBe(kept);
  const report = JSON.parse((await byHand('report', '--format', 'json')).out) as { findings: unknown[] };
  expect(report.findings).toContainEqual(expect.objectContaining({ code: 'last-valid-file', severity: 'error' }));
  expect((await byHand('status')).out).toMatch(/file: +1 problem: [^]*muster check/);
});

test('a manual run refuses an invalid file even if a valid copy is saved', async () => {
  const { files, byHand } = machine();
  await byHand('up');
  files.put(configFile, { text: typo });
  expect(await byHand('up')).toMatchObject({ code: 78, err: expect.stringContaining('file-invalid') as string });
});

test.each([
  ['nothing was kept', undefined],
  ['it is damaged', '{"schema":'],
  [
    'it is not valid any more',
    JSON.stringify({ schema: 'muster.last-valid/1', files: [{ file: configFile, text: typo }] }),
  ],
])('a boot with a typo ends with 78 where %s', async (_, kept) => {
  const { tree, boot } = machine({ file: typo });
  if (kept !== undefined) tree.put(lastValidConfigPath, kept);
  expect(await boot()).toMatchObject({ code: 78 });
});

test('a deleted fragment does not come back', async () => {
  const { files, testNode, boot, byHand } = machine();
  files.put(dropIn, { text: 'prerequisites: { old: { path: /srv/gone } }\n' });
  files.put('/srv/gone');
  await byHand('up');
  files.remove('/srv/gone');
  files.remove(dropIn);
  files.put(configFile, { text: typo });
  expect((await boot()).code).toBe(0);
  expect(testNode.locks.size).toBe(0);
});

test('a boot whose file was deleted uses the last valid one, with its fragments', async () => {
  const { files, told, boot, byHand } = machine();
  files.put(dropIn, { text: 'prerequisites: { more: { path: /srv/ready } }\n' });
  await byHand('up');
  files.remove(dropIn);
  files.remove(configFile);
  expect(await boot()).toMatchObject({ code: 0, err: expect.stringContaining('last-valid-used') as string });
  expect(told).toEqual([expect.stringContaining('this boot uses the last valid one')]);
  const report = JSON.parse((await byHand('report', '--format', 'json')).out) as { prerequisites: { name: string }[] };
  expect(report.prerequisites.map(({ name }) => name)).toEqual(expect.arrayContaining(['ready', 'more']));
  expect((await byHand('up')).code).toBe(78);
});

test('a boot whose file was deleted ends with 78 if nothing was kept', async () => {
  const { files, boot } = machine();
  files.remove(configFile);
  expect((await boot()).code).toBe(78);
});

test('a run succeeds even if the copy cannot be saved', async () => {
  const tree = { ...memoryTree(), write: () => Promise.reject(new Error('ENOSPC')) };
  expect(await node({ file: oneFile, tree }).run('up')).toMatchObject({ code: 0 });
});
