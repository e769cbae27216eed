import { expect, test } from 'vitest';
import type { Report } from '../../../../src/report/json-report.ts';
import { withDefects } from '../../../start/support/defects.ts';
import { node, type CliNode } from '../../support/node.ts';

const folder = '/var/lib/muster/guard';
const file = 'version: 1\ndeadline: 10s\nrejoin: { pause: 1min }\nprerequisites: { ready: { path: /srv/ready } }\n';

/** Process 1 began 1000 s after the kernel, as in a container. */
function booted(seconds: number, mark?: 'running' | 'clean'): CliNode {
  const testNode = node({
    file,
    units: [{ name: 'muster-guard.service', type: 'oneshot', remainAfterExit: true, unitFileState: 'enabled' }],
  });
  testNode.world.host.files.put('/proc/uptime', { text: `${1000 + seconds}.00 7.00\n` });
  testNode.world.host.files.put('/proc/1/stat', { text: `1 (a) b) S ${'0 '.repeat(18)}100000 5 6\n` });
  if (mark) testNode.stores.put(`${folder}/${mark}`, 'run-1\n');
  return testNode;
}

async function up(testNode: CliNode): Promise<Report> {
  return JSON.parse((await testNode.run('up', '--format', 'json')).out) as Report;
}

test.each([
  ['after a crash, counted from the boot and outside the deadline', 15, 'running', 45_000],
  ['not if the boot has taken longer', 61, 'running', 0],
  ['not after an orderly stop', 15, 'clean', 0],
  ['not at the first start', 15, undefined, 0],
] as const)('the start pauses %s', async (_, seconds, mark, gateMs) => {
  expect(withDefects(await up(booted(seconds, mark)))).toMatchObject({ outcome: 'ready', gateMs, defects: [] });
});

test('it pauses if the records cannot be read', async () => {
  const testNode = booted(15);
  testNode.stores.fail(folder, 'EIO');
  expect(await up(testNode)).toMatchObject({ outcome: 'ready', gateMs: 45_000 });
});

test('prerequisites have the whole deadline after the pause', async () => {
  const testNode = booted(15, 'running');
  testNode.world.host.files.remove('/srv/ready');
  const { outcome, events } = await up(testNode);
  expect([outcome, events.find(({ type }) => type === 'prerequisite-late')?.at]).toEqual(['late', 55_000]);
});

test('plan, status and report name the pause', async () => {
  const testNode = booted(15, 'running');
  expect((await testNode.run('plan')).out).toMatch(/^Pause until 1min after the boot/m);
  const running = await testNode.begin('up');
  await testNode.world.host.clock.advance(20_000);
  expect((await testNode.run('status')).out).toContain('pause after a crash or fencing (rejoin), 25s left');
  expect((await running.end()).out).toMatch(/45s.*pause after a crash/);
});

test('a start by an administrator ends the pause', async () => {
  const testNode = booted(15, 'running');
  testNode.world.host.clock.schedule(5000, () => testNode.world.systemd.administrator.start('pacemaker.service'));
  const { outcome, durationMs } = await up(testNode);
  expect([outcome, durationMs < 15_000]).toEqual(['ready', true]);
});
