import { expect, test } from 'vitest';
import {
  buildTextFileToInstall,
  emptyInstallRecord,
  planFileWrite,
  planInstallRecordWrites,
  readInstallRecord,
  runInstallSteps,
} from '../../../../src/commands/install/steps/steps.ts';
import { memoryTree } from '../support/memory-tree.ts';

const script = buildTextFileToInstall('/usr/local/sbin/tool', 'a script', 'new', 0o755);

test('a file with the right text and the wrong mode is written again', async () => {
  const tree = memoryTree();
  tree.put(script.path, 'new', 0o644);
  await (await planFileWrite(tree, script, emptyInstallRecord)).step?.run();
  expect(tree.content.get(script.path)?.mode).toBe(0o755);
});

test("an update does not overwrite the backup of the administrator's file, or forget other files", async () => {
  const tree = memoryTree();
  tree.put(script.path, 'of the site');
  const other = buildTextFileToInstall('/etc/other', 'another file', 'x');
  for (const file of [other, script, buildTextFileToInstall(script.path, 'a script', 'newer', 0o755)]) {
    const record = (await readInstallRecord(tree)) ?? emptyInstallRecord;
    const change = await planFileWrite(tree, file, record);
    const [begin, end] = planInstallRecordWrites(tree, record, [change]);
    for (const step of [begin, change.step, end]) await step?.run();
  }

  expect(tree.text('/var/lib/muster/replaced/usr-local-sbin-tool')).toBe('of the site');
  expect((await readInstallRecord(tree))?.files.map(({ path }) => path)).toEqual([other.path, script.path]);
});

test('a write is pointed out only if it replaces a file of somebody else', async () => {
  const tree = memoryTree();
  const isNotable = async () => (await planFileWrite(tree, script, emptyInstallRecord)).step?.change?.isNotable;
  expect(await isNotable()).toBe(false);
  tree.put(script.path, 'of the site');
  expect(await isNotable()).toBe(true);
});

test('an unexpected error stops the steps, and reports the installation as unfinished', async () => {
  const steps = [{ run: () => Promise.reject(new Error('the disk is full')) }, { run: () => expect.unreachable() }];
  await expect(runInstallSteps(steps, { dryRun: false, printProgress: () => undefined })).rejects.toMatchObject({
    code: 'install-unfinished',
    message: expect.stringContaining('the disk is full') as string,
  });
});

test('a file that somebody else has written with the same content stays out of the record', async () => {
  const tree = memoryTree();
  tree.put(script.path, 'new', 0o755);
  expect(await planFileWrite(tree, script, emptyInstallRecord)).toEqual({ path: script.path });
});
