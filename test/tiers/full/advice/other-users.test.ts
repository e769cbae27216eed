/** What a user without rights can make root believe, run or show. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { deploy, dropIn, readFindings, upByHand } from '../../lab/support/site.ts';

const asNobody = 'setpriv --reuid=nobody --regid=nogroup --clear-groups';
const failing = "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'cat /root/secret; sleep 1; exit 1'\n";

let lab: Lab;
let node: LabNode;
const sh = (script: string) => node.execChecked(['sh', '-ec', script]);

beforeAll(async () => {
  lab = await Lab.create({ daemons: 'dummy-pcsd' });
  node = lab.node('n1');
  await deploy(node, { config: 'version: 1\nprerequisites: { store: { unit: store.service, start: true } }\n' });
  await node.write('/root/secret', 'login with hunter2 refused\n', 0o600);
  await node.write('/etc/systemd/system/store.service', failing);
  await node.boot();
});
afterAll(() => lab.down());

async function expectOnlyRootSees(): Promise<void> {
  await poll(
    'root sees the line',
    minTimeoutMs,
    async () => (await node.muster(['report'])).stdout.includes('hunter2'),
    500,
  );
  const commands = 'grep -rs . /run/muster /var/lib/muster /run/motd.d; muster report -v; systemctl show muster; true';
  const seen = await sh(`${asNobody} sh -c '${commands}'`);
  expect(seen).toContain('store.service');
  expect(seen).not.toContain('hunter2');
}

test('the log line of a prerequisite stays with root', async () => {
  await expectOnlyRootSees();
  await sh('muster down');
});

test('the log of a service stays with root', async () => {
  await upByHand(node, 'version: 1\nservices: [{ unit: store, attempts: 1 }, corosync, pacemaker]\n');
  await expectOnlyRootSees();
});

test('a line that another user logs as corosync is no cause', async () => {
  await node.write(
    '/usr/local/bin/forge',
    `#!/bin/sh\nlogger -t corosync "failed to parse node address 'forged'"\n`,
    0o755,
  );
  await dropIn(
    node,
    'corosync.service',
    `[Service]\nExecStart=\nExecStart=/bin/sh -c '${asNobody} forge; sleep 1; exit 8'\n`,
  );
  await node.systemctl('daemon-reload');
  const { report } = await upByHand(node, 'version: 1\nservices: [{ unit: corosync, attempts: 1 }, pacemaker]\n');
  expect(await node.journal()).toContain('forged');
  expect(report.outcome).toBe('failed');
  expect(JSON.stringify([report.advice, report.diagnosis?.cause, report.services])).not.toContain("'forged'");
});

test('plan warns of a script that another user can change', async () => {
  await sh('install -o nobody -d /srv/app; install /bin/true /srv/app/check');
  await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { app: { command: [/srv/app/check] } }\n');
  const untrusted = async () => (await readFindings(node)).filter(({ code }) => code === 'command-untrusted');
  const [finding] = await untrusted();
  await sh(finding!.remedy.split('; ')[0]!);
  expect(await untrusted()).toEqual([]);
});
