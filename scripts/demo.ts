/** Installs muster on a real node, reboots it, and shows the start and the report. */
import { setTimeout as sleep } from 'node:timers/promises';
import { buildDebianTree, defaultSuite } from '../test/harnesses/lab/debian-tree.ts';
import { Lab } from '../test/harnesses/lab/lab.ts';
import type { LabNode } from '../test/harnesses/lab/lab-node.ts';
import { addLateMount, addLatePort, addSlowOneshot, awaitBootRun } from '../test/tiers/lab/support/site.ts';

const config = `version: 1
prerequisites:
  storage: { unit: storage.service }        # takes 4 s
  data:    { mount: /srv/data }             # mounted after 3 s, by a script
  clock:   { unit: chrony.service }         # active at once
  san:     { tcp: "127.0.0.1:3260" }        # opens after 5 s
`;
const daemons = [
  'storage.service',
  'srv-data.mount',
  'chrony.service',
  'corosync.service',
  'pacemaker.service',
  'pcsd.service',
];

buildDebianTree(defaultSuite);
const began = performance.now();
await using lab = await Lab.create({ suite: defaultSuite, quick: false });
const node = lab.node('n1');

title(`A node with ${await systemOf(node)}, corosync, pacemaker and pcsd: muster install`);
await prepare(node);
await node.boot();
await node.waitForBoot();
await node.systemctl('enable', '--quiet', 'chrony.service');
await show(node, ['/opt/muster-src/bin/node', '/opt/muster-src/dist/muster.mjs', 'install']);

title('The node reboots: journalctl -u muster');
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

async function prepare(target: LabNode): Promise<void> {
  await target.write('/etc/muster/muster.yaml', config);
  await addSlowOneshot(target, 'storage.service', 4);
  await addLateMount(target, '/srv/data', 3);
  await addLatePort(target, 3260, 5);
  // The node shares the clock of this machine, so chronyd must not change it (-x).
  await target.write('/etc/default/chrony', 'DAEMON_OPTS="-x -F 0"\n');
  await target.write('/etc/systemd/system/chrony.service.d/demo.conf', '[Unit]\nConditionCapability=\n');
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
  const units = (await target.units(...daemons)).filter(({ activeEnter }) => activeEnter > 0);
  const first = Math.min(...units.map(({ inactiveExit }) => inactiveExit));
  for (const { id, inactiveExit, activeEnter } of units.toSorted((a, b) => a.inactiveExit - b.inactiveExit)) {
    const [from, to] = [inactiveExit, activeEnter].map(time =>
      Math.round(time - first)
        .toString()
        .padStart(6),
    );
    console.log(`  ${id.padEnd(20)} began ${from}   active ${to}`);
  }
}
