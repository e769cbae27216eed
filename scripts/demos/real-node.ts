/** Installs muster on a real node, reboots it, and shows how it waits for a late service and retries corosync. */
import { setTimeout as sleep } from 'node:timers/promises';
import { buildDebianTree, defaultSuite } from '../../test/harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../test/harnesses/lab/lab-node.ts';
import { Lab } from '../../test/harnesses/lab/lab.ts';
import { awaitBootRun, dropIn, killPcsdSoon } from '../../test/tiers/lab/support/site.ts';
import { config, lateSeconds, printTitle, story } from './story.ts';

const files: Readonly<Record<string, string>> = {
  '/etc/muster/muster.yaml': config,
  '/etc/systemd/network/10-ring.network':
    '[Match]\nName=host0\n[Network]\nAddress=10.77.0.11/24\nLinkLocalAddressing=no\n',
  '/etc/systemd/system/mystore.service': `[Service]
ExecStart=/bin/nc -l -k 127.0.0.1 7000
[Install]
WantedBy=multi-user.target
`,
};
/** The delay begins once muster waits, because on a busy machine it could otherwise pass before the first check. */
const startsLate = `[Service]
ExecStartPre=/bin/sh -c 'until journalctl -b -u muster | grep -q "mystore: not met"; do sleep 0.2; done'
ExecStartPre=/bin/sleep ${lateSeconds}
`;
const failsOnce = `[Service]
ExecStart=
ExecStart=/bin/sh -c 'mkdir /run/corosync-has-failed 2>/dev/null && exit 1; exec /usr/sbin/corosync -f'
`;
const units = ['mystore.service', 'corosync.service', 'pacemaker.service'];

buildDebianTree(defaultSuite);
const began = performance.now();
await using lab = await Lab.create({ suite: defaultSuite, ring: 'late' });
const node = lab.node('n1');

printTitle(`A node with ${await systemOf(node)}, corosync, pacemaker and pcsd: /etc/muster/muster.yaml`);
console.log(config.trimEnd());
await setUpCluster(node);

printTitle('muster install');
await show(node, ['/opt/muster-src/bin/node', '/opt/muster-src/dist/muster.mjs', 'install']);

printTitle(`The node reboots. ${story}: journalctl -u muster`);
await node.poweroff();
await dropIn(node, 'mystore.service', startsLate);
await dropIn(node, 'corosync.service', failsOnce);
await node.boot();
const state = await followBootRun(node);

printTitle('muster report');
await show(node, ['muster', 'report']);
printTitle('pcs status');
await show(node, ['pcs', 'status']);
printTitle('Start times that systemd recorded (ms after the first)');
await showOrder(node);
printTitle(
  `${state === 'active' ? 'The node has started and was removed (to keep one: scripts/lab up)' : `muster.service is ${state}`}; ${Math.round((performance.now() - began) / 1000)} s`,
);
process.exitCode = state === 'active' ? 0 : 1;

/** Leaves a running cluster, as an administrator has it before muster. */
async function setUpCluster(target: LabNode): Promise<void> {
  for (const [path, text] of Object.entries(files)) await target.write(path, text);
  await killPcsdSoon(target);
  await target.boot();
  await target.waitForBoot();
  await target.systemctl('enable', '--quiet', '--now', 'systemd-networkd', 'mystore', 'corosync', 'pacemaker', 'pcsd');
}

async function systemOf(target: LabNode): Promise<string> {
  return /^PRETTY_NAME="(.+)"$/m.exec(await target.read('/usr/lib/os-release'))?.[1] ?? 'Linux';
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
  const ending = awaitBootRun(target, 120_000);
  let shownLines = 0;
  for (;;) {
    const state = await Promise.race([ending, sleep(250, undefined)]);
    if (state !== undefined) await target.execChecked(['journalctl', '--sync']);
    const newLines = (await readJournal(target)).slice(shownLines);
    for (const line of newLines) console.log(line);
    shownLines += newLines.length;
    if (state !== undefined) return state;
  }
}

/** This reads all of it each time, because journalctl can skip an entry after a cursor if it also has a filter. */
async function readJournal(target: LabNode): Promise<string[]> {
  const { stdout } = await target.exec(['journalctl', '--quiet', '--output=cat', '--boot', '--unit=muster.service']);
  return stdout === '' ? [] : stdout.split('\n');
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
