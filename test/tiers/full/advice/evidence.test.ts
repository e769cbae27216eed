/** What a real node says beside a problem, and whether somebody has stopped it. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { eventually, readStatus, sh } from '../../lab/support/cluster/resource-site.ts';
import { addUnit, awaitBootRun, deploy, dropIn, readFindings, readReport } from '../../lab/support/site.ts';

const file = '/etc/muster/muster.yaml';
const config = 'version: 1\nservices: [corosync, pacemaker]\n';
let lab: Lab;
let node: LabNode;

beforeAll(async () => {
  lab = await Lab.create({ daemons: 'dummy-pcsd' });
  node = lab.node('n1');
  await deploy(node, { config });
  await addUnit(
    node,
    'store.service',
    '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c "ls /srv/pool"\n',
  );
  await node.boot();
  await awaitBootRun(node);
});
beforeEach(async () => {
  await node.write(file, config);
  expect(await node.muster(['up', '--recover', '--yes'])).toMatchObject({ exitCode: 0 });
});
afterAll(() => lab.down());

const codesOfRun = async (): Promise<string[]> => (await readReport(node)).findings.map(({ code }) => code);

test.each([
  ['/usr/local/sbin/muster down', true],
  ['systemctl stop pacemaker', true],
  ['pkill -KILL -x corosync', false],
])('after `%s`, stoppedOnPurpose is %s', async (command, stoppedOnPurpose) => {
  await sh(node, command);
  await eventually(async () => expect(await readStatus(node)).toMatchObject({ health: 'CRITICAL', stoppedOnPurpose }));
});

test('shows a failed unit only beside a problem, and keeps its line out of the report', async () => {
  expect(await readStatus(node)).toMatchObject({ health: 'OK', failedUnits: [] });

  await node.muster(['down']);
  await node.write(file, `${config}prerequisites: { data: { path: /srv/data, timeout: 1s } }\n`);
  await node.muster(['up']);

  expect((await node.muster(['status'])).stdout).toMatch(/failed: +store.service: ls: cannot access '\/srv\/pool'/);
  expect(await codesOfRun()).toContain('failed-units');
  expect(JSON.stringify(await readReport(node))).not.toContain('/srv/pool');
});

test('is not OK without an enabled pacemaker that the file leaves out', async () => {
  await node.write(file, 'version: 1\nservices: [corosync]\n');
  await node.muster(['up']);
  await node.systemctl('stop', 'pacemaker');
  expect((await readStatus(node)).health).toBe('CRITICAL');
  expect(await readFindings(node)).toContainEqual(
    expect.objectContaining({ code: 'daemon-unlisted', severity: 'error' }),
  );
});

test('leaves a waiting boot alone if down --strict refuses', async () => {
  await node.write(file, `${config}prerequisites: [ssh.service]\n`);
  await node.poweroff();
  await node.boot();
  await eventually(async () => expect((await readStatus(node)).inProgress).toBe(true));
  expect((await node.muster(['down', '--strict'])).stderr).toContain('no-return');
  await node.systemctl('start', 'ssh');
  await node.waitForUnit('muster.service', 'active', 150_000);
});

test('counts crashes in a row', async () => {
  for (const crashesInARow of [1, 2]) {
    await node.crash();
    await node.boot();
    await awaitBootRun(node);
    expect(await readStatus(node)).toMatchObject({ crashesInARow });
  }
  expect((await node.muster(['status'])).stdout).toMatch(/2 times in a row[^]*maxUncleanBoots/);
  expect(await codesOfRun()).toContain('crashes-in-a-row');
});

test('knows that a skip cannot replace a unit that corosync requires', async () => {
  await node.muster(['down']);
  await dropIn(node, 'corosync.service', '[Unit]\nRequires=store.service\nAfter=store.service\n');
  await node.systemctl('daemon-reload');
  await node.write(file, `${config}prerequisites: { store: { unit: store, timeout: 1s } }\n`);
  await node.muster(['up']);
  expect(await codesOfRun()).toContain('needed-by-daemon');
});
