/** What monitoring runs on a real node, and what it says if a check does not finish. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { service } from '../../../support/cib-configuration.ts';
import { configure, eventually, installServiceAgent, readStatus, sh } from '../../lab/support/cluster/resource-site.ts';
import { awaitBootRun, deploy } from '../../lab/support/site.ts';

const probe = '/usr/local/bin/probe';
const config = `version: 1
services: [corosync, pacemaker]
prerequisites: { probe: { command: [${probe}], tryTimeout: 2min } }
`;
let lab: Lab;
let node: LabNode;

const setProbe = (command: string): Promise<void> => node.write(probe, `#!/bin/sh\n${command}\n`, 0o755);
const check = async (): Promise<string> => (await node.muster(['status', '--check'])).stdout;

beforeAll(async () => {
  lab = await Lab.create({ daemons: 'dummy-pcsd' });
  node = lab.node('n1');
  await deploy(node, { config });
  await installServiceAgent(node);
  await setProbe('true');
  await node.boot();
  await awaitBootRun(node);
  await configure(node, { resources: service('www') });
  await sh(node, 'crm_resource --wait');
});
afterAll(() => lab.down());

/** Returns how many of the agent and `corosync -t` have run, which shows in their stored answers. */
async function runsAfter(change: string): Promise<number> {
  await sh(node, `${change}; touch /run/before`);
  await eventually(async () =>
    expect((await readStatus(node)).nextBoot).toEqual(expect.not.objectContaining({ unfinished: expect.anything() })),
  );
  return Number(await sh(node, 'find /run/muster -name "answer-*" -newer /run/before | wc -l'));
}

test('runs an agent and corosync -t only for their own inputs and for packages', async () => {
  expect(await runsAfter('rm -f /run/muster/answer-* /run/muster/checked.json')).toBe(2);
  expect(await runsAfter('crm_attribute -N n1 -n rack -v 2; ip address add 10.77.0.100/32 dev lo')).toBe(0);
  expect(await runsAfter('touch /usr/lib/ocf/resource.d/lab/Service')).toBe(1);
  expect(await runsAfter('touch /var/lib/dpkg/status')).toBe(2);
});

test('a healthy node is OK and will start, and its cache is not rewritten', async () => {
  expect(await readStatus(node)).toMatchObject({ health: 'OK', unchecked: [], nextBoot: { unknown: [] } });
  const cache = await sh(node, 'cat /run/muster/checked.json');
  expect(await check()).not.toContain('not checked');
  expect(await sh(node, 'cat /run/muster/checked.json')).toBe(cache);
});

test('a time-out raises no alarm and clears none, and stops down --strict', async () => {
  await setProbe('sleep infinity');
  expect(await check()).toMatch(/^MUSTER OK .*not checked: part of the next boot/);
  const refusal = await node.muster(['down', '--strict', '--dry-run', '--may-stop', 'www']);
  expect(refusal).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('did not finish') });

  for (const command of ['false', 'sleep infinity']) {
    await setProbe(command);
    expect(await check()).toMatch(/^MUSTER WARNING .*would wait for probe/);
  }
  await setProbe('true');
  expect(await check()).toMatch(/^MUSTER OK/);
});

test('install names a drop-in that systemd cannot read', async () => {
  const path = '/etc/systemd/system/pacemaker.service.d/dbus.conf';
  await node.write(path, '[Unit] After=dbus.service\n');
  await sh(node, 'rm -f /etc/systemd/system/muster.service.d/50-enabled.conf; systemctl daemon-reload');
  const { stdout, stderr } = await node.muster(['install']);
  expect(stdout + stderr).toContain(`${path}:1`);
});
