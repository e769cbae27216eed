/** Bugs are written into the built program, and the node must still start only with its prerequisite. */
import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { awaitBootRun, clusterWasNeverStarted, deploy, dropIn, readReport } from '../../lab/support/site.ts';
import { it, provideData, untilMusterWaits, waitsForData } from '../../node/support/gated-node.ts';

/** Inserts code at the beginning of a function of muster.service's program. */
async function insertBug(node: LabNode, name: string, code: string): Promise<void> {
  const program = await readFile(new URL('../../../../dist/muster.mjs', import.meta.url), 'utf8');
  const head = new RegExp(`function ${name}\\(.*\\) \\{$`, 'm');
  expect(head.test(program), `the program has ${name}`).toBe(true);
  await node.write('/opt/buggy.mjs', program.replace(head, `$& ${code};`));
  await dropIn(node, 'muster.service', '[Service]\nExecStart=\nExecStart=/opt/muster-src/bin/node /opt/buggy.mjs up\n');
}

async function untilLogged(node: LabNode, text: string): Promise<void> {
  await poll(text, minTimeoutMs, async () => (await node.journal()).includes(text), 200);
}

it.for([
  ['exception', 'throw new Error("stray")'],
  ['rejection', 'Promise.reject(new Error("stray"))'],
])('after an uncaught %s muster starts again, and goes on waiting', async ([, bug], { node }) => {
  await deploy(node, { config: waitsForData });
  await insertBug(node, 'runCliAndExit', `process.on('SIGUSR2', () => { ${bug}; })`);
  await node.boot();
  await untilMusterWaits(node);

  await node.systemctl('kill', '--kill-who=main', '--signal=USR2', 'muster');
  await untilLogged(node, 'Error: stray');
  await poll('muster has restarted', minTimeoutMs, async () => (await node.unit('muster.service')).restarts === 1);
  await node.waitForBoot();
  await untilMusterWaits(node);

  expect(await clusterWasNeverStarted(node)).toBe(true);
  await provideData(node);
  await node.waitForUnit('muster.service');
  expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
});

it.for([
  ['throws', 'throw new Error("bad")', 'missing programs (bad)'],
  ['never resolves', 'return new Promise(() => {})', 'missing programs (no answer within 5s)'],
  ['loops for ever', 'for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)', 'missing programs'],
  ['rejects unawaited', 'Promise.reject(new Error("stray")); throw new Error("bad")', 'missing programs (bad)'],
] as const)('an advisory check that %s changes nothing about the start', async ([, bug, note], { node }) => {
  await deploy(node, { config: waitsForData });
  await insertBug(node, 'checkProgramsInstalled', bug);
  await node.boot();
  await node.waitForBoot();

  expect(await clusterWasNeverStarted(node)).toBe(true);
  await provideData(node);
  expect(await awaitBootRun(node)).toBe('active');

  const { outcome, findings } = await readReport(node);
  expect(outcome).toBe('ready');
  expect(findings.map(({ message }) => message)).toEqual([expect.stringContaining(`not checked: ${note}`)]);
  expect(await node.unit('muster.service')).toMatchObject({ restarts: 0 });
  expect((await node.exec(['pgrep', '-f', 'buggy.mjs'])).stdout).toBe('');
});

it('the kernel command line switches the debug log on for one boot, and it shows no secret', async ({ node }) => {
  await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites:\n  - command: [echo, hunter2]\n', 0o600);
  await node.boot();
  await node.execChecked(['/opt/muster-src/dist/muster', 'install']);
  const bootAndRead = async (cmdline: readonly string[]): Promise<string> => {
    await node.poweroff();
    await node.boot({ cmdline });
    expect(await awaitBootRun(node)).toBe('active');
    return await node.execChecked(['journalctl', '--boot', '--identifier=muster', '--priority=7..7']);
  };

  const log = await bootAndRead(['systemd.setenv=MUSTER_DEBUG=1']);
  expect(log).toMatch(/debug [\d.]+s: program `echo`: exit 0 after [\d.]+ ms/);
  expect(log).toMatch(/D-Bus CancelJob\(\d+\) at \S+: reply after [\d.]+ ms/);
  expect(log).not.toContain('hunter2');
  expect((await readReport(node)).findings).toEqual([]);
  expect(await bootAndRead([])).not.toContain('debug ');
});
