import { expect, test } from 'vitest';
import { loginMessagePath } from '../../../src/start/gate/login-message.ts';
import { rejoinGuardFileNames, rejoinGuardFolder } from '../../../src/start/rejoin/crash-records.ts';
import { config } from '../../advice/support/node.ts';
import { nodeOf010, changeRecord, nodeOf020 } from '../install/support/earlier.ts';
import { lastRemovals, scripts, takenBack, unitFiles } from '../install/support/lines.ts';
import { distribution, installed, killedEverywhere, machine, stack, unitFolder } from '../install/support/machine.ts';
import { nextBoot } from '../install/support/next-boot.ts';

const plain = config();
const storage = config('prerequisites: { store: { unit: store } }');
const disabled = { unitFileState: 'disabled' };

test('puts back exactly what was there, the gate first, and starts nothing', async () => {
  const node = machine();
  const before = node.disk();
  await node.install(storage);
  expect(await node.uninstall()).toEqual([
    ...takenBack,
    'remove /usr/local/lib/muster/node',
    'remove /usr/local/lib/muster/muster.mjs',
    'remove /usr/local/sbin/muster',
    'remove /usr/local/lib/muster/schema.json',
    'remove /usr/local/share/man/man8/muster.8',
    'remove /usr/local/share/man/man5/muster.yaml.5',
    ...[...scripts, ...unitFiles].map(path => `remove ${path}`),
    'remove /etc/systemd/system/muster.service',
    ...lastRemovals,
  ]);
  expect(node.disk()).toEqual(before);
  expect(node.enabledUnits()).toEqual(distribution);
  expect(await node.uninstall()).toEqual([
    'nothing to do, because muster is not installed (there is no /var/lib/muster/install.json)',
  ]);
});

test('removes the links of a masked unit, which systemd would leave', async () => {
  const node = machine();
  node.usePackage();
  await node.install(plain);
  const { unit } = node.systemd;
  const masked = { loadState: 'masked', unitFileState: 'masked' } as const;
  node.systemd.unit = async name => ({ ...(await unit(name)), ...(name === 'muster.service' && masked) });
  expect(await node.uninstall()).toContain(`remove ${unitFolder}/multi-user.target.wants/muster.service`);
  expect(node.enabledUnits()).toEqual(distribution);
});

test('says so if the next boot starts no cluster', async () => {
  const node = machine();
  await node.install(plain);
  await node.systemd.disable(['corosync.service', 'pacemaker.service']);
  expect((await node.uninstall()).at(-1)).toBe('no daemon of the cluster is enabled, so the next boot starts none');
});

test('what was disabled before stays disabled', async () => {
  const node = machine({ 'pcsd.service': { unitFileState: 'disabled' } });
  await node.install(plain);
  await node.uninstall();
  expect(node.enabledUnits()).toEqual(['corosync.service', 'pacemaker.service']);
});

test('a cluster that somebody has disabled under 0.2.0 stays disabled, and says so', async () => {
  const node = nodeOf020('by hand');
  changeRecord(node, { units: stack });
  await node.systemd.disable(stack);
  expect(await node.uninstall()).toContain(
    'pacemaker.service stays disabled, because it was disabled after muster was installed',
  );
  expect(nextBoot(node)).toBe('nothing');
});

test('the cluster that muster has started stays enabled, also where it was disabled before muster', async () => {
  const node = machine({ 'corosync.service': disabled, 'pacemaker.service': disabled });
  await node.install(plain);
  await node.uninstall();
  const withoutLinkOfCorosync = distribution.filter(unit => unit !== 'corosync.service');
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([withoutLinkOfCorosync, 'as before']);
});

test.each([true, false])('a node whose record is lost starts its cluster, installed again: %s', async isAgain => {
  const node = machine();
  const before = Object.keys(node.disk());
  await node.install(plain);
  node.tree.content.delete('/var/lib/muster/install.json');
  if (isAgain) await node.install(plain);
  await node.uninstall();
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([distribution, 'as before']);
  expect(Object.keys(node.disk()).filter(path => path.startsWith('/etc') && !before.includes(path))).toEqual([
    '/etc/systemd/muster-fallback',
    '/etc/systemd/muster-guard',
    ...unitFiles,
    '/etc/systemd/system/muster.service',
  ]);
});

test('a quorum device that came after 0.2.0 is kept, and is not enabled without pacemaker', async () => {
  const qdevice = 'corosync-qdevice.service';
  const withDevice = async () => {
    const node = nodeOf020('by hand', { [qdevice]: { ...disabled, wants: ['corosync.service'] } });
    await node.systemd.enable([qdevice]);
    return node;
  };
  const node = await withDevice();
  await node.uninstall();
  expect(node.enabledUnits()).toContain(qdevice);
  const other = await withDevice();
  await other.systemd.disable(['pacemaker.service']);
  expect(await other.uninstall()).toContain(
    `${qdevice} stays disabled, because without pacemaker.service this node would vote but not act`,
  );
  expect(other.systemd.stateOf(qdevice)).toBe('disabled');
});

test('what has been changed, masked or removed since is left as it is and named', async () => {
  const gone: Parameters<typeof machine>[0] = {
    'gone.service': { unitFileState: 'enabled', requires: ['corosync.service'] },
  };
  const node = machine(gone);
  await node.install(plain);
  node.tree.put('/etc/systemd/system/muster.service', 'edited');
  const record = node.record();
  node.tree.put(
    '/var/lib/muster/install.json',
    JSON.stringify({ ...record, units: [...(record?.units ?? []), 'removed.service'] }),
  );
  const said = await node.uninstall();
  expect(said).toContain('/etc/systemd/system/muster.service stays, because it was edited');
  expect(said).toContain('removed.service stays as it is: it is not installed');
  expect(node.tree.text('/etc/systemd/system/muster.service')).toBe('edited');
  expect(node.enabledUnits()).toEqual([...distribution, 'gone.service']);
});

test('corosync is not enabled without a pacemaker, which somebody has masked since', async () => {
  const node = machine({
    'corosync.service': { unitFileState: 'disabled' },
    'dlm.service': { unitFileState: 'disabled', requires: ['corosync.service'] },
    'pacemaker.service': { loadState: 'masked', unitFileState: 'masked' },
  });
  const units = ['corosync.service', 'pacemaker.service', 'pcsd.service', 'dlm.service'];
  const record = { schema: 'muster.install/1', complete: true, units, files: [] };
  node.tree.put('/var/lib/muster/install.json', JSON.stringify(record));
  const said = await node.uninstall();
  expect(said).toContain(
    'pacemaker.service stays as it is: it is masked; after you have unmasked it: systemctl enable pacemaker.service',
  );
  expect(said).toContain(
    'corosync.service stays disabled, because without pacemaker.service this node would vote but not act',
  );
  expect(node.enabledUnits()).toEqual(['pcsd.service']);
});

test('a dry run changes nothing', async () => {
  const node = machine();
  await node.install(storage);
  const before = node.disk();
  const said = await node.uninstall(true);
  expect(node.disk()).toEqual(before);
  expect(node.enabledUnits()).toEqual(installed);
  expect((await node.uninstall()).slice(0, -1)).toEqual(said);
});

test('killed at any instant of installing, the node starts as before or through muster, and a second run ends the work', async () => {
  const before = machine().disk();
  const instants = await killedEverywhere(
    () => Promise.resolve(machine()),
    node => node.install(storage),
    async (node, instant) => {
      expect(`${instant}: ${nextBoot(node)}`).toMatch(/as before|through muster/);
      await node.systemd.disable(stack);
      await node.systemd.enable(stack);
      expect(`${instant}: ${nextBoot(node)}`).toMatch(/as before|through muster/);
      await node.install(storage);
      expect(node.enabledUnits()).toEqual(installed);
      expect(nextBoot(node)).toBe('through muster');
      expect(await node.install(storage)).toEqual(['nothing to do, because muster is installed']);
      await node.uninstall();
      expect(node.disk()).toEqual(before);
      expect(node.enabledUnits()).toEqual(distribution);
    },
  );
  expect(instants).toBeGreaterThan(10);
});

test('restores replaced files even if the installation was killed', async () => {
  const prepare = () => {
    const node = machine();
    node.tree.put('/etc/systemd/system/muster.service', 'theirs');
    node.tree.put('/usr/local/sbin/muster', 'theirs too');
    return Promise.resolve(node);
  };
  const before = (await prepare()).disk();
  await killedEverywhere(
    prepare,
    node => node.install(storage),
    async (node, instant) => {
      if (instant % 2 === 0) await node.install(storage);
      await node.uninstall();
      expect(node.disk()).toEqual(before);
    },
  );
});

test('removes the new files even if an update was killed', async () => {
  const prepare = async () => {
    const node = machine();
    await node.install(plain);
    node.tree.put('/opt/muster/muster.mjs', 'version 2');
    return node;
  };
  await killedEverywhere(
    prepare,
    node => node.install(storage),
    async node => {
      await node.uninstall();
      expect([...node.tree.content.keys()].sort()).toEqual([
        '/etc/muster/muster.yaml',
        ...distribution.map(unit => `/etc/systemd/system/multi-user.target.wants/${unit}`),
        '/opt/muster/muster.mjs',
        '/opt/node/bin/node',
      ]);
    },
  );
});

test('killed at any instant of uninstalling, the node starts, and a second run ends the work', async () => {
  const before = machine().disk();
  const instants = await killedEverywhere(
    async () => {
      const node = machine();
      await node.install(storage);
      return node;
    },
    node => node.uninstall(),
    async (node, instant) => {
      expect(`${instant}: ${nextBoot(node)}`).toMatch(/as before|through muster/);
      await node.uninstall();
      expect(node.disk()).toEqual(before);
      expect(node.enabledUnits()).toEqual(distribution);
    },
  );
  expect(instants).toBeGreaterThan(8);
});

test('forgets a crash, which must not hold the node after a new installation', async () => {
  const node = machine();
  await node.install(config());
  const marks = rejoinGuardFileNames.map(name => `${rejoinGuardFolder}/${name}`);
  for (const path of marks) node.tree.put(path, '');
  await node.uninstall();
  expect(marks.filter(path => node.tree.content.has(path))).toEqual([]);
});

test('gives pacemaker back before corosync, so that an interruption leaves no half node', async () => {
  const lines = await nodeOf010('a package').uninstall();
  expect(lines.find(line => line.startsWith('enable '))).toBe('enable pacemaker.service');
  expect(lines.join('\n')).not.toContain('could not be enabled');
});

test('removes the login message, and its own folders that are empty', async () => {
  const node = machine();
  await node.install(plain);
  node.tree.put(loginMessagePath, 'muster waits');
  await node.uninstall();
  expect(node.tree.text(loginMessagePath)).toBeUndefined();
  expect([...node.tree.removedFolders].sort()).toEqual([
    '/etc/needrestart',
    '/etc/needrestart/conf.d',
    '/etc/systemd/system-preset',
    `${unitFolder}/muster-guard.service.d`,
    `${unitFolder}/muster.service.d`,
    `${unitFolder}/pcsd.service.d`,
    '/usr/local/lib/muster',
    rejoinGuardFolder,
    '/var/lib/muster/replaced',
  ]);
});

test('succeeds if it has enabled each unit again, in a dry run, and if muster is not installed', async () => {
  const node = nodeOf010('a package');
  const results = [await node.uninstallSucceeds(true), await node.uninstallSucceeds(), await node.uninstallSucceeds()];
  expect(results).toEqual([true, true, true]);
});

test('fails, and names the unit, if enabling it has no effect', async () => {
  const node = nodeOf010('a package', { 'by-hand.service': { unitFileState: 'static' } });
  changeRecord(node, { units: [...stack, 'by-hand.service'] });
  expect(await node.uninstallSucceeds()).toBe(false);
  expect(node.lines).toContain('by-hand.service could not be enabled; see: systemctl status by-hand.service');
  expect(node.enabledUnits()).toEqual(stack);
});

test('asks to enable the cluster by hand only if nothing shows what muster has enabled', async () => {
  const hint = 'there is no /var/lib/muster/install.json, so enable by hand whatever started the cluster before muster';
  const [marked, unmarked] = [machine(), nodeOf010('a package')];
  await marked.install(plain);
  for (const node of [marked, unmarked]) node.tree.content.delete('/var/lib/muster/install.json');
  expect(await marked.uninstall()).not.toContain(hint);
  expect(await unmarked.uninstall()).toContain(hint);
});

test('removes each drop-in of 0.2.0 once, and enables no unit that is enabled', async () => {
  const node = nodeOf020('a package');
  await node.systemd.enable(['site-app.service']);
  const lines = await node.uninstall();
  expect(lines).toEqual([...new Set(lines)]);
  expect(lines).not.toContain('enable site-app.service');
  expect(lines).toContain('enable exporter.service in its usual place');
});

test('tells how to enable a masked unit of the site later', async () => {
  const node = nodeOf020('a package', { 'site-app.service': { loadState: 'masked', unitFileState: 'masked' } });
  expect(await node.uninstall()).toContain(
    'site-app.service stays as it is: it is masked; after you have unmasked it: systemctl enable site-app.service',
  );
});
