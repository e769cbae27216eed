import { expect, test } from 'vitest';
import { isClusterDaemonTrigger } from '../../../src/commands/install/earlier-versions.ts';
import { earlierGuardPath, manualInstallPaths } from '../../../src/commands/install/layout.ts';
import { earlierStopOrder, nodeOf020, siteFile, startsFolder } from './support/earlier.ts';
import { machine, unitFolder } from './support/machine.ts';
import { memoryTree } from './support/memory-tree.ts';

const vendor = '/usr/lib/systemd/system';
const ofPacemaker = '[Timer]\nUnit=pacemaker.service\n';

test.each<[string, Record<string, string>, boolean]>([
  ['pacemaker.timer', { [`${unitFolder}/pacemaker.timer`]: '[Timer]\nOnBootSec=60\n' }, true],
  ['pacemaker.timer', { [`${unitFolder}/pacemaker.timer`]: '[Timer]\nUnit=check.service\n' }, false],
  ['ring.path', { [`${vendor}/ring.path`]: '[Path]\n Unit = corosync.service\n' }, true],
  ['remote.socket', { [`${unitFolder}/remote.socket`]: '[Socket]\nService=pacemaker_remote.service\n' }, true],
  ['late@60.timer', { [`${unitFolder}/late@.timer`]: ofPacemaker }, true],
  ['late.timer', { [`${vendor}/late.timer`]: '[Timer]\n', [`${unitFolder}/late.timer.d/a.conf`]: ofPacemaker }, true],
  ['late.timer', { [`${vendor}/late.timer`]: '[Timer]\n', [`${unitFolder}/late.timer.d/a.bak`]: ofPacemaker }, false],
  ['late.timer', { [`${vendor}/late.timer`]: ofPacemaker, [`${unitFolder}/late.timer`]: '[Timer]\n' }, false],
  ['late.timer', { [`${unitFolder}/late.timer`]: '[Timer]\n#Unit=pacemaker.service\n' }, false],
  ['pacemaker.service', {}, false],
  ['check.service', { [`${unitFolder}/check.service`]: ofPacemaker }, false],
])('%s with %j only starts a daemon: %s', async (unit, files, expected) => {
  const tree = memoryTree();
  for (const [path, text] of Object.entries(files)) tree.put(path, text);
  expect(await isClusterDaemonTrigger(unit, tree)).toBe(expected);
});

test('an edited drop-in stays at each later run, unless it redirects systemctl enable', async () => {
  const node = nodeOf020('a package');
  const [redirecting, ofSbd] = [
    `${unitFolder}/pacemaker.service.d/50-muster.conf`,
    `${unitFolder}/sbd.service.d/50-muster.conf`,
  ];
  for (const path of [redirecting, ofSbd, earlierStopOrder])
    node.tree.put(path, `${node.tree.text(path) ?? ''}# ours\n`);
  expect(await node.migrate(siteFile)).toContain(`remove ${redirecting}, although it was edited`);
  await node.install(siteFile);
  await node.fix(siteFile);
  expect(await node.uninstall()).toContain(`${earlierStopOrder} stays, because it was edited`);
  expect([redirecting, ofSbd, earlierStopOrder].map(path => node.tree.content.has(path))).toEqual([false, true, true]);
});

test('a drop-in of somebody else with the same name stays', async () => {
  const node = nodeOf020('a package');
  const path = `${unitFolder}/sshd.service.d/50-muster.conf`;
  node.tree.put(path, '[Unit]\nBefore=muster.service\n');
  await node.install(siteFile);
  await node.uninstall();
  expect(node.tree.content.has(path)).toBe(true);
});

test('an edited boot unit of an earlier version loses its namespace, for as long as it stays', async () => {
  const [unit, dropIn] = [`${unitFolder}/muster.service`, `${unitFolder}/muster.service.d/40-sandbox.conf`];
  const untouched = nodeOf020('by hand');
  await untouched.install(siteFile);
  expect(untouched.tree.content.has(dropIn)).toBe(false);

  const edited = nodeOf020('by hand');
  edited.tree.put(unit, `${edited.tree.text(unit) ?? ''}# ours\n`);
  await edited.install(siteFile);
  expect(edited.tree.text(dropIn)).toContain('ProtectHome=no');
  edited.tree.content.delete(unit);
  await edited.install(siteFile);
  expect(edited.tree.content.has(dropIn)).toBe(false);
});

test('pacemaker is the first unit to leave the target of 0.2.0, because it pulls in corosync', async () => {
  const lines = await nodeOf020('a package').migrate(siteFile);
  expect(lines.find(line => line.endsWith('in its usual place'))).toBe('enable pacemaker.service in its usual place');
  expect(lines).toContain(`remove ${unitFolder}/muster-starts.target and the links into it`);
});

test('the links of 0.2.0 go even if their target is gone already', async () => {
  const node = nodeOf020('a package');
  node.tree.content.delete(`${unitFolder}/muster-starts.target`);
  await node.install(siteFile);
  expect(await node.tree.list(startsFolder)).toBeUndefined();
});

test.each([
  ['fails', { stderr: 'No space left on device\n' }, 'No space left on device'],
  ['cannot run', { exitCode: undefined, spawnError: 'ENOMEM' }, 'ENOMEM'],
])('the link of a masked unit stays in the target of 0.2.0 if cp %s', async (_, failure, reason) => {
  const node = nodeOf020('a package', { 'exporter.service': { loadState: 'masked', unitFileState: 'masked' } });
  node.failCommand('cp', failure);
  await expect(node.migrate(siteFile)).rejects.toThrow(new RegExp(`exporter.service in its usual place: ${reason}\\S`));
  expect(await node.tree.list(startsFolder)).toContain('exporter.service');
});

test('the folder of a removed drop-in goes with it', async () => {
  const node = nodeOf020('a package');
  await node.migrate(siteFile);
  expect(node.tree.removedFolders).toContain(`${unitFolder}/resource-agents-deps.target.d`);
});

test('the guard script of an earlier version stays up to date for an edited unit, until muster is removed', async () => {
  const node = machine();
  await node.install(siteFile);
  const record = node.record()!;
  const files = [...record.files, { path: earlierGuardPath, sha256: [], replaced: null }];
  node.tree.put('/var/lib/muster/install.json', JSON.stringify({ ...record, files }));
  node.tree.put(earlierGuardPath, '# an earlier version\n');
  await node.install(siteFile);
  expect(node.tree.text(earlierGuardPath)).toBe(node.tree.text(manualInstallPaths.guard));
  await node.uninstall();
  expect(node.tree.text(earlierGuardPath)).toBeUndefined();
});
