/** A node with disabled daemons and a start script moves to muster and back, by the commands that muster prints. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Finding } from '../../../../src/lib/messages/findings/findings.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { addUnit, awaitBootRun, cluster, killPcsdSoon, readFindings } from '../../lab/support/site.ts';

const script = `#!/bin/sh
until [ -e /run/store ]; do sleep 0.2; done
for s in corosync pacemaker pcsd; do
  systemctl start $s
done
`;
const named = '/usr/local/sbin/start-cluster:4';

let lab: Lab;
let node: LabNode;

const shell = (text: string): Promise<string> => node.execChecked(['sh', '-ec', text]);
const autostart = async (): Promise<Finding[]> => (await readFindings(node)).filter(({ code }) => code === 'autostart');
const links = (): Promise<string> => shell('find /etc/systemd/system -type l | sort');
const follow = (advice = ''): Promise<string> =>
  shell(advice.match(/(?<=: )systemctl [^;\n]+/g)?.join('\n') ?? 'false');

async function reboot(): Promise<void> {
  await node.poweroff();
  await node.boot();
}

beforeAll(async () => {
  lab = await Lab.create({ nodes: 1 });
  node = lab.node('n1');
  await killPcsdSoon(node);
  await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites:\n  store: { path: /run/store }\n');
  await node.write('/usr/local/sbin/start-cluster', script, 0o755);
  await node.boot();
  await node.waitForBoot();
});
afterAll(() => lab.down());

it('finds nothing on a stock node, and notes running daemons unless muster has started them', async () => {
  expect(await autostart()).toEqual([]);
  await shell('touch /run/store; systemctl start pacemaker');
  expect(await autostart()).toMatchObject([{ severity: 'note' }]);
  expect((await node.muster(['install', '--dry-run'])).stderr).toContain('runs although it was disabled');
  await node.systemctl('stop', 'pacemaker', 'corosync');
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
  expect(await autostart()).toEqual([]);
});

it('names an init script, rc.local, a cron job and a drop-in, until each is switched off', async () => {
  const head = '#!/bin/sh\n### BEGIN INIT INFO\n# Provides: ha\n# Default-Start: 2 3 4 5\n### END INIT INFO\n';
  const dropIn = '/etc/systemd/system/dbus.service.d/ha.conf';
  await node.write('/etc/init.d/ha', `${head}case $1 in start) service pacemaker start ;; esac\n`, 0o755);
  await node.write('/etc/rc.local', '#!/bin/sh\nmount -a\nstart-cluster &\n', 0o755);
  await node.write('/etc/cron.d/ha', '@reboot root pcs cluster start\n');
  await node.write(dropIn, '[Service]\nExecStartPost=/bin/systemctl start pacemaker\n');
  await shell('update-rc.d ha defaults');

  const found = await autostart();
  expect(found.map(({ message }) => /\S+:\d+/.exec(message)?.[0])).toEqual([
    `${dropIn}:2`,
    '/etc/init.d/ha:6',
    named,
    '/etc/cron.d/ha:1',
  ]);
  await shell(`sed -i '$s/^/#/' ${dropIn} /etc/cron.d/ha; sed -i '3s/^/true /' /etc/rc.local`);
  await follow(found[1]?.remedy);
  expect(await autostart()).toEqual([]);
});

it('moves over with pcsd up during the wait, and back to the old boot', async () => {
  await addUnit(
    node,
    'old.service',
    '[Service]\nExecStart=/usr/local/sbin/start-cluster\n[Install]\nWantedBy=multi-user.target\n',
  );
  const before = await links();
  expect((await node.muster(['init', '--stdout'])).stderr).toContain(named);
  expect((await node.muster(['plan'])).stdout).not.toMatch(/nothing (would start|starts)/);
  const installed = await node.installMuster();
  expect(installed.stderr).toContain(named);
  await follow((await autostart())[0]?.remedy);
  expect(await autostart()).toEqual([]);

  await reboot();
  await node.waitForUnit('pcsd.service', 'active', 90_000);
  expect(await node.unit('corosync.service')).toMatchObject({ inactiveExit: 0 });
  await shell('touch /run/store');
  expect(await awaitBootRun(node)).toBe('active');

  await follow(await shell('/usr/local/sbin/muster uninstall'));
  expect(await links()).toBe(before);
  await reboot();
  await node.waitForBoot();
  expect(await node.units(...cluster)).toMatchObject(cluster.map(() => ({ inactiveExit: 0 })));
  await shell('touch /run/store');
  await node.waitForUnit('pacemaker.service');
});
