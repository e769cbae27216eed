/** Installs muster on a real node, reboots it, and shows how it waits for a late SAN. */
import { setTimeout as sleep } from 'node:timers/promises';
import { buildDebianTree, defaultSuite } from '../test/harnesses/lab/debian-tree.ts';
import { Lab } from '../test/harnesses/lab/lab.ts';
import type { LabNode } from '../test/harnesses/lab/lab-node.ts';
import { addLatePort, awaitBootRun, killPcsdSoon } from '../test/tiers/lab/support/site.ts';

const config = `version: 1
prerequisites:
  san:  { tcp: "127.0.0.1:3260" }
  data: { mount: /srv/data }
`;
/** The SAN answers this many seconds after each boot. */
const sanDelay = 8;

const files: Readonly<Record<string, string>> = {
  '/etc/muster/muster.yaml': config,
  '/etc/fstab': 'tmpfs /srv/data tmpfs nofail,x-systemd.requires=san-login.service 0 0\n',
  '/etc/systemd/network/10-ring.network':
    '[Match]\nName=host0\n[Network]\nAddress=10.77.0.11/24\nLinkLocalAddressing=no\n',
  '/etc/systemd/system/san-login.service': `[Unit]
DefaultDependencies=no
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'until nc -z 127.0.0.1 3260; do sleep 0.5; done'
`,
};
const units = ['srv-data.mount', 'corosync.service', 'pacemaker.service'];

buildDebianTree(defaultSuite);
const began = performance.now();
await using lab = await Lab.create({ suite: defaultSuite, ring: 'late' });
const node = lab.node('n1');

title(`A node with ${await systemOf(node)}, corosync, pacemaker and pcsd: /etc/muster/muster.yaml`);
console.log(config.trimEnd());
await setUpCluster(node);

title('muster install');
await show(node, ['/opt/muster-src/bin/node', '/opt/muster-src/dist/muster.mjs', 'install']);

title(`The node reboots, and its SAN is ${sanDelay} s late: journalctl -u muster`);
await node.poweroff();
await node.boot();
const state = await followBootRun(node);

title('muster report');
await show(node, ['muster', 'report']);
title('pcs status');
await show(node, ['pcs', 'status']);
title('Start times that systemd recorded (ms after the first)');
await showOrder(node);
title(
  `${state === 'active' ? 'The node has started and was removed (to keep one: scripts/lab up)' : `muster.service is ${state}`}; ${Math.round((performance.now() - began) / 1000)} s`,
);
process.exitCode = state === 'active' ? 0 : 1;

/** Leaves a running cluster, as an administrator has it before muster. */
async function setUpCluster(target: LabNode): Promise<void> {
  for (const [path, text] of Object.entries(files)) await target.write(path, text);
  await addLatePort(target, 3260, sanDelay);
  await killPcsdSoon(target);
  await target.boot();
  await target.waitForBoot();
  await target.systemctl('enable', '--quiet', '--now', 'systemd-networkd', 'corosync', 'pacemaker', 'pcsd');
  await target.waitForUnit('srv-data.mount');
}

async function systemOf(target: LabNode): Promise<string> {
  return /^PRETTY_NAME="(.+)"$/m.exec(await target.read('/usr/lib/os-release'))?.[1] ?? 'Linux';
}

function title(text: string): void {
  console.log(`\n== ${text}\n`);
}

async function show(target: LabNode, argv: readonly string[]): Promise<void> {
  const { stdout, stderr } = await target.exec(argv);
  console.log([stdout, stderr].filter(text => text !== '').join('\n'));
}

/**
 * Prints the journal of muster.service until its start has ended, and returns its ActiveState. It goes by the state of the
 * unit, because systemd logs the end of a start only while that has a job.
 */
async function followBootRun(target: LabNode): Promise<string> {
  const ending = awaitBootRun(target, 60_000);
  for (;;) {
    const state = await Promise.race([ending, sleep(250, undefined)]);
    if (state !== undefined) await target.execChecked(['journalctl', '--sync']);
    await showNewJournal(target);
    if (state !== undefined) return state;
  }
}

async function showNewJournal(target: LabNode): Promise<void> {
  const selection = ['--boot', '--unit=muster.service', '--cursor-file=/run/demo.cursor'];
  const { stdout } = await target.exec(['journalctl', '--quiet', '--output=cat', ...selection]);
  if (stdout !== '') console.log(stdout);
}

async function showOrder(target: LabNode): Promise<void> {
  const started = (await target.units(...units)).filter(({ activeEnter }) => activeEnter > 0);
  const first = Math.min(...started.map(({ inactiveExit }) => inactiveExit));
  for (const { id, inactiveExit, activeEnter } of started.toSorted((a, b) => a.inactiveExit - b.inactiveExit)) {
    const [from, to] = [inactiveExit, activeEnter].map(time =>
      Math.round(time - first)
        .toString()
        .padStart(6),
    );
    console.log(`  ${id.padEnd(20)} began ${from}   active ${to}`);
  }
}
