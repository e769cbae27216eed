/** The system bus refuses a call while 128 replies to that client are outstanding, and allows 512 match rules. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { connectSystemd } from '../../../../src/system/systemd/dbus/client.ts';
import type { Systemd, SystemdJob } from '../../../../src/system/systemd/systemd.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';

const units = Array.from({ length: 600 }, (_, index) => `many@${index}.target`);
let lab: Lab;
let node: LabNode;

beforeAll(async () => {
  lab = await Lab.create({ daemons: 'dummy' });
  node = lab.node('n1');
  await node.write('/etc/systemd/system/many@.target', '[Unit]\nAfter=endless.service\n');
  await node.write('/etc/systemd/system/endless.service', '[Service]\nType=oneshot\nExecStart=/bin/sleep infinity\n');
  const generator = '#!/bin/sh\nwhile [ -e /run/hang ]; do sleep 0.1; done\n';
  await node.write('/etc/systemd/system-generators/hangs', generator, 0o755);
  await node.boot();
  await node.waitForBoot();
});
afterAll(() => lab.down());

const makeReloadHang = (): Promise<string> => node.execChecked(['touch', '/run/hang']);
const endHang = (): Promise<string> => node.execChecked(['rm', '/run/hang']);

function readConnectionOfSystemd(): Promise<string> {
  const bus = ['org.freedesktop.DBus', '/org/freedesktop/DBus', 'org.freedesktop.DBus'];
  return node.execChecked(['busctl', 'call', ...bus, 'GetNameOwner', 's', 'org.freedesktop.systemd1']);
}

async function connect(timeoutMs: number): Promise<Systemd> {
  const timeouts = { first: minTimeoutMs, later: timeoutMs };
  const systemd = connectSystemd({ bus: 'system', address: await node.busAddress(), timeouts });
  onTestFinished(() => systemd.close());
  await systemd.version();
  return systemd;
}

test('300 requests at once all reach systemd, in their order', async () => {
  // An older systemd also spends a match rule on each job that a client has requested.
  const some = units.slice(0, 300);
  await node.systemctl('start', '--no-block', 'endless.service');
  const systemd = await connect(minTimeoutMs);
  await makeReloadHang();
  const requests = [systemd.reload(), ...some.map(unit => systemd.startAlone(unit))];
  await endHang();
  const refusals = await Promise.all(requests);
  expect(refusals.filter(refusal => refusal !== undefined)).toEqual([]);
  const jobIds = (await systemd.list(some)).flatMap(({ job }) => job?.id ?? []);
  expect(jobIds).toHaveLength(some.length);
  expect(jobIds).toEqual(jobIds.toSorted((a, b) => a - b));
});

test('systemd stays on the bus while muster follows 600 jobs', async () => {
  await node.systemctl('start', '--no-block', '--job-mode=ignore-requirements', 'endless.service', ...units);
  const systemd = await connect(minTimeoutMs);
  const connection = await readConnectionOfSystemd();
  const jobs: SystemdJob[] = [];
  for (const unit of units) jobs.push(await systemd.follow(unit));
  await node.systemctl('stop', 'endless.service');
  const ends = await Promise.all(jobs.map(({ ended }) => ended));
  expect(ends.map(({ result }) => result)).toEqual(units.map(() => 'done'));
  expect(await readConnectionOfSystemd()).toBe(connection);
});

test('while systemd hangs, a call only times out, and a subscription waits', async () => {
  await makeReloadHang();
  const systemd = await connect(1000);
  await expect(systemd.reload()).rejects.toMatchObject({ isTransient: true });
  await Promise.allSettled(units.map(unit => systemd.stopAlone(unit)));
  systemd.expectStarts(['many@expected.target']);
  await expect(systemd.version()).rejects.toMatchObject({ isTransient: true });
  await expect(systemd.startAlone('endless.service')).rejects.toMatchObject({ isTransient: true });

  await endHang();
  await poll('systemd answers again', minTimeoutMs, () => systemd.version().catch(() => undefined));
  expect(await node.systemctl('show', '--value', '--property=Refs', 'many@expected.target')).toMatch(/^:/);
});
