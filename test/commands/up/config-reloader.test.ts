import { expect, test } from 'vitest';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { saveLastValidConfig } from '../../../src/config/load/last-valid-copy.ts';
import { memoryTree } from '../install/support/memory-tree.ts';
import { configFile, node, type CliNode, type Running } from '../support/node.ts';

const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data } }\n';
const mended = 'version: 1\n';

interface WaitingBoot {
  readonly testNode: CliNode;
  readonly run: Running;
  /** Writes the file, and lets that many seconds pass. */
  write(text: string, seconds: number, path?: string): Promise<void>;
}

async function waitingBoot(trigger: 'boot' | 'manual' = 'boot'): Promise<WaitingBoot> {
  const identity = () => ({ host: 'n1', bootId: 'boot', trigger, pid: 401, version: '0.1.0' });
  const testNode = node({ file: waiting, system: { identity } });
  const { files, clock } = testNode.world.host;
  const run = await testNode.begin('up');
  await clock.advance(3000);
  const write = async (text: string, seconds: number, path = configFile) => {
    files.put(path, { text });
    await clock.advance(seconds * 1000);
  };
  return { testNode, run, write };
}

const hasStarted = (testNode: CliNode): boolean => testNode.world.isActive('corosync');

test('a waiting boot uses a changed file once it has been unchanged for 5 s', async () => {
  const { testNode, run, write } = await waitingBoot();
  await write(`${mended}# still typing\n`, 4);
  await write(mended, 4.9);
  expect(run.err).not.toContain('read again');
  await testNode.world.host.clock.advance(1200);
  expect(run.err).toContain('removed: data');
  expect([(await run.end()).code, hasStarted(testNode)]).toEqual([0, true]);
});

test('it reports an invalid file once, and uses the next valid one', async () => {
  const { testNode, run, write } = await waitingBoot();
  await write('version: 1\ndeadlin: 5\n', 60);
  expect([hasStarted(testNode), run.err.match(/it has 1 problem/g)?.length]).toEqual([false, 1]);
  await write(mended, 7);
  expect((await run.end()).code).toBe(0);
});

test('a boot on the last valid file notices that the refused fragment is gone', async () => {
  const fragment = '/etc/muster/muster.d/more.yaml';
  const tree = memoryTree();
  await saveLastValidConfig([{ file: configFile, text: waiting }], tree);
  const identity = () => ({ host: 'n1', bootId: 'boot', trigger: 'boot' as const, pid: 401, version: '0.1.0' });
  const testNode = node({ file: mended, tree, system: { identity } });
  const { files, clock } = testNode.world.host;
  files.put(fragment, { text: 'publish: false\n', mode: 0o666 });
  const run = await testNode.begin('up');
  await clock.advance(30_000);
  expect(hasStarted(testNode)).toBe(false);
  files.remove(fragment);
  expect((await run.end()).code).toBe(0);
});

test('it notices a new fragment', async () => {
  const { run, write } = await waitingBoot();
  await write('prerequisites: { more: { path: /srv/ready } }\n', 7, '/etc/muster/muster.d/more.yaml');
  expect(run.err).toContain('new: more');
  await write('', 0, '/srv/data');
  await run.end();
});

test('it says nothing if the file is saved unchanged', async () => {
  const { run, write } = await waitingBoot();
  await write(waiting, 30);
  await write('', 0, '/srv/data');
  expect((await run.end()).err).not.toContain('read again');
});

test('changed services end the run, so that systemd restarts muster with them', async () => {
  const { testNode, run, write } = await waitingBoot();
  await write(`${mended}services: [corosync, pacemaker]\n`, 7);
  const { code, out } = await run.end();
  expect([code, hasStarted(testNode)]).toEqual([124, false]);
  expect(out).toContain('services changed, so');
});

test('a run by hand keeps its file', async () => {
  const { testNode, run, write } = await waitingBoot('manual');
  await write(mended, 60);
  expect([hasStarted(testNode), (await run.end()).code]).toEqual([false, 124]);
});

test('the status and the end of a run name muster skip', async () => {
  const { testNode, run } = await waitingBoot();
  const advice = /to start without it:\s+muster skip data/;
  expect((await testNode.run('status')).out).toMatch(advice);
  expect((await run.end()).out).toMatch(advice);
});

test('a waiting boot begins again if corosync.conf gets a quorum device, but not at another change', async () => {
  const { run, write } = await waitingBoot();
  const conf = (device: string): string => `quorum {\n provider: corosync_votequorum\n${device}}\n`;
  await write(conf(''), 10, defaultCorosyncConfPath);
  expect(run.err).not.toMatch(/read again|begins again/);
  await write(conf(' device {\n model: net\n }\n'), 10, defaultCorosyncConfPath);
  expect(run.err).toContain('services changed, so muster begins again');
  expect((await run.end()).code).toBe(124);
});
