/** Six nodes move from a start script to the package and back, by the steps of README and the words that muster prints. */
import { expect, test } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { untilTwoMoreHeartbeats, untilWaitIsRecorded } from '../../lab/support/boot-phases.ts';
import { currentPackageOnHost, dpkg } from '../../lab/support/packages/package-manager.ts';
import { bringUncompressed } from '../../lab/support/packages/uncompressed-deb.ts';
import { awaitBootRun, cluster, clusterWasNeverStarted, readFindings, readReport } from '../../lab/support/site.ts';
import { lateMark, scriptSites, setUpSite, witness, type ScriptSite } from '../support/script-sites.ts';

const file = '/etc/muster/muster.yaml';

const shell = (node: LabNode, script: string): Promise<string> =>
  node.execChecked(['sh', '-ec', `exec 2>&1; ${script}`]);
const linksOf = (node: LabNode): Promise<string> => shell(node, 'find /etc/systemd/system -type l | sort');

async function runPrintedCommands(node: LabNode, advice: string): Promise<void> {
  for (const [command] of advice.matchAll(/(?<=: )systemctl [^;\n]+/g)) await shell(node, command);
}

async function reboot(node: LabNode): Promise<void> {
  await node.poweroff();
  await node.boot();
}

async function addEntry(node: LabNode, line: string): Promise<void> {
  await node.write(file, (await node.read(file)).replace(/^prerequisites:\n/m, `$&  ${line}\n`));
}

function sedCommandFor(advice: string): string {
  if (advice.includes('comment out')) return 's|^|#|';
  const [, word] = /`true` before `(\S+)`/.exec(advice) ?? [];
  return word === undefined ? 's|subprocess.*|pass|' : `s|${word}|true &|`;
}

/** Follows the advice, and returns the shell command that undoes its edit. */
async function switchScriptOff(node: LabNode): Promise<string> {
  const { remedy = '' } = (await readFindings(node)).find(({ code }) => code === 'autostart') ?? {};
  const [, path, line = ''] = / at (\S+):(\d+)/.exec(remedy) ?? [];
  const edit = sedCommandFor(remedy);
  if (path !== undefined) await shell(node, `cp -p ${path} /root/original; sed -i '${line}${edit}' ${path}`);
  await runPrintedCommands(node, remedy);
  expect((await readFindings(node)).map(({ code }) => code)).not.toContain('autostart');
  return path === undefined ? 'true' : `cp -p /root/original ${path}`;
}

async function install(node: LabNode, { service, starter, port }: ScriptSite): Promise<void> {
  await bringUncompressed(currentPackageOnHost(dpkg), node, '/root/muster.deb');
  await node.execChecked(dpkg.install('/root/muster.deb'));
  expect(await shell(node, 'muster init')).toContain(starter);
  await addEntry(node, `mine: ${service}`);
  for (const { code, remedy } of await readFindings(node))
    if (code === 'listener-untested') await addEntry(node, remedy.split('`').at(-2) ?? '');
  expect(/127\.0\.0\.1:(\d+)/.exec(await node.read(file))?.[1]).toBe(port?.toString());
  expect(await shell(node, 'muster install')).toContain(starter);
}

async function expectWaitForLateService(node: LabNode): Promise<void> {
  await node.write(lateMark, '');
  await reboot(node);
  await untilWaitIsRecorded(node);
  await node.waitForUnit('pcsd.service');
  await untilTwoMoreHeartbeats(node);
  expect(await clusterWasNeverStarted(node), 'the cluster waits').toBe(true);

  await shell(node, `rm ${lateMark}`);
  expect(await awaitBootRun(node)).toBe('active');
  expect(await node.read(witness)).toBe('works\n');
  expect((await readReport(node)).outcome).toBe('ready');
}

test.for(scriptSites)('$title', async site => {
  await using lab = await Lab.create({ suite: 'trixie-services', ring: 'late', daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await setUpSite(node, site);
  const oldLinks = await linksOf(node);

  await install(node, site);
  const undoEdit = await switchScriptOff(node);
  await expectWaitForLateService(node);
  if (site.exitsWhenIdle) await node.waitForUnit(site.service, 'inactive');
  expect(await shell(node, 'muster status --check')).toMatch(/^MUSTER OK/);
  expect(await shell(node, 'muster down; muster up')).toContain('READY');

  const wayBack = await shell(node, 'muster uninstall');
  await shell(node, undoEdit);
  await runPrintedCommands(node, wayBack);
  expect(await linksOf(node)).toBe(oldLinks);
  await reboot(node);
  for (const daemon of cluster) await node.waitForUnit(daemon, 'active', 120_000);
  expect(await node.unit('muster.service')).toMatchObject({ inactiveExit: 0 });
});
