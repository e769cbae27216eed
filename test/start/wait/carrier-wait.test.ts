import { expect, test } from 'vitest';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { node, type CliNode, type NodeOptions } from '../../commands/support/node.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { reportIn } from '../../report/support/stuck-boot.ts';

function setCarrier({ world }: CliNode, carrier: boolean): void {
  world.host.links.set('eth0', { up: true, carrier, addresses: ['10.77.0.11'] });
}

function unplugged(fields = '', options: NodeOptions = {}): CliNode {
  const n1 = node({ file: `version: 1\n${fields}`, ...options });
  n1.world.host.files.put(defaultCorosyncConfPath, { text: corosyncConf(2) });
  setCarrier(n1, false);
  return n1;
}

async function secondsWaited(n1: CliNode, ...options: string[]): Promise<number> {
  expect((await n1.run('up', ...options)).code).toBe(0);
  return Math.round((await reportIn(n1)).gateMs! / 1000);
}

test('the cluster starts as soon as the carrier comes, and the report names the interface', async () => {
  const n1 = unplugged();
  n1.world.host.clock.schedule(4000, () => setCarrier(n1, true));
  expect(await secondsWaited(n1)).toBe(4);
  const { out } = await n1.run('report');
  expect(out).toMatch(/4s +carrier +eth0 has no carrier/);
  expect(out).toMatch(/corosync\.conf is valid\n/);
});

test('the cluster starts without a carrier after 15 s, and the status shows that limit', async () => {
  const n1 = unplugged();
  const run = await n1.begin('up');
  await n1.world.host.clock.advance(5000);
  expect((await n1.run('status')).out).toContain('waiting for a ring, 10s left: eth0 has no carrier');
  const { code, err } = await run.end();
  expect(code).toBe(0);
  expect(err).toContain('eth0 has no carrier after 15s, so muster continues without one');
});

test.each([
  ['a shorter deadline ends the wait, and fails nothing', 'deadline: 5s\n', 5],
  ['the timeout of the check fails nothing', 'prerequisites: { conf: { corosync-config: valid, timeout: 2s } }\n', 15],
  ['a file without the check of corosync.conf does not wait', 'implicit: false\n', 0],
])('%s', async (_, fields, seconds) => {
  expect(await secondsWaited(unplugged(fields))).toBe(seconds);
});

test('a run without the check of corosync.conf does not wait', async () => {
  expect(await secondsWaited(unplugged(), '--without', 'corosync-config')).toBe(0);
});

test('a dry run does not use up the wait', async () => {
  const n1 = unplugged();
  expect((await n1.run('up', '--dry-run')).err).toContain('is valid, but eth0 has no carrier');
  expect(await secondsWaited(n1)).toBe(15);
});

test('the runs of a boot share the 15 s', async () => {
  const n1 = unplugged();
  n1.world.host.clock.schedule(9000, () => n1.world.stop?.request('SIGTERM'));
  await n1.run('up');
  expect(await secondsWaited(n1)).toBe(6);
});

test('muster does not wait if it cannot record the limit', async () => {
  const full = { write: () => Promise.reject(new Error('ENOSPC')) };
  expect(await secondsWaited(unplugged('', { own: path => (path.includes('carrier-wait') ? full : {}) }))).toBe(0);
});
