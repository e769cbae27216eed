import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { unitFileTemplates } from '../../../../src/commands/install/embedded/texts.ts';
import {
  detectInstallPaths,
  fillUnitTemplate,
  manualInstallPaths,
  packageInstallPaths,
} from '../../../../src/commands/install/layout.ts';
import { config } from '../../../advice/support/node.ts';
import { lastRemovals, scripts, takenBack, takeover, unitFiles } from '../support/lines.ts';
import { distribution, installed, machine } from '../support/machine.ts';
import { nextBoot } from '../support/next-boot.ts';

const plain = config();
const storage = config('prerequisites: { store: { unit: store } }');
const { 'muster.service': unit = '', 'muster-guard.service': guardUnit = '' } = unitFileTemplates;
const unitByHand = '/etc/systemd/system/muster.service';

function packagedMachine() {
  const node = machine();
  node.usePackage();
  return node;
}

test('the program of a package copies neither itself nor its units', async () => {
  const node = packagedMachine();
  expect(await node.install(storage)).toEqual(['try /usr/sbin/muster --version', ...takeover]);
  expect(node.enabledUnits()).toEqual(installed);
  expect(nextBoot(node)).toBe('through muster');
  expect(await node.install(storage)).toEqual(['nothing to do, because muster is installed']);
});

test('uninstall undoes the changes, and keeps the files of the package', async () => {
  const node = packagedMachine();
  const before = node.disk();
  await node.install(storage);
  expect(await node.uninstall()).toEqual([...takenBack, ...lastRemovals]);
  expect(node.disk()).toEqual(before);
  expect(node.enabledUnits()).toEqual(distribution);
});

test('a unit that somebody enabled without muster install is disabled too, and what is not known is told', async () => {
  const node = packagedMachine();
  await node.systemd.enable(['muster.service']);
  expect(await node.uninstall()).toContain(
    'there is no /var/lib/muster/install.json, so enable by hand whatever started the cluster before muster',
  );
  expect(node.systemd.stateOf('muster.service')).toBe('disabled');
});

test('a node without a file gets a starter file that names the schema of the package', async () => {
  const node = packagedMachine();
  node.tree.content.delete('/etc/muster/muster.yaml');
  await node.install(plain);
  expect(node.tree.text('/etc/muster/muster.yaml')).toMatch(
    /^# yaml-language-server: \$schema=\/usr\/share\/muster\/schema.json\n/,
  );
});

test('removes a manual installation, units first, and keeps the record of enabled units', async () => {
  const node = machine({ 'pacemaker.timer': { unitFileState: 'enabled', triggers: ['pacemaker.service'] } });
  await node.install(storage);
  node.usePackage();
  expect(await node.install(storage)).toEqual([
    `remove ${unitByHand}`,
    ...[...scripts, ...unitFiles].toReversed().map(path => `remove ${path}`),
    'remove /usr/local/share/man/man5/muster.yaml.5',
    'remove /usr/local/share/man/man8/muster.8',
    'remove /usr/local/lib/muster/schema.json',
    'remove /usr/local/sbin/muster',
    'remove /usr/local/lib/muster/muster.mjs',
    'remove /usr/local/lib/muster/node',
    'try /usr/sbin/muster --version',
    'reload the unit files of systemd',
  ]);
  expect(node.record()).toMatchObject({
    complete: true,
    units: ['pacemaker.timer'],
  });
  expect(JSON.stringify(node.record())).not.toContain('/usr/local');
  expect(await node.install(storage)).toEqual(['nothing to do, because muster is installed']);
});

test('an interrupted switch to the package leaves a node that starts, and a second run completes it', async () => {
  for (let instant = 0, killed = true; killed; instant++) {
    const node = machine();
    await node.install(storage);
    node.usePackage();
    node.killAfter(instant);
    killed = await node.install(storage).then(
      () => false,
      () => true,
    );
    node.killAfter(Infinity);
    expect(`${instant}: ${nextBoot(node)}`).toMatch(/through muster/);
    await node.install(storage);
    expect(node.disk()['/usr/local/sbin/muster']).toBeUndefined();
    await node.uninstall();
    expect(node.enabledUnits()).toEqual(distribution);
    if (!killed) expect(instant).toBeGreaterThan(8);
  }
});

test('units of the package that somebody has made his own with systemctl edit --full are kept', async () => {
  const node = machine();
  node.usePackage();
  const own = {
    'muster.service': fillUnitTemplate(unit, packageInstallPaths),
    'muster-guard.service': fillUnitTemplate(guardUnit, packageInstallPaths),
  };
  for (const [name, text] of Object.entries(own)) node.tree.put(`/etc/systemd/system/${name}`, `${text}# ours\n`);
  await node.install(plain);
  expect(node.tree.text('/etc/systemd/system/muster-guard.service')).toMatch(/# ours\n$/);
});

test('refuses if an edited unit of a manual installation would hide that of the package', async () => {
  const node = machine();
  await node.install(plain);
  node.tree.put(unitByHand, '[Service]\nExecStart=/usr/local/sbin/muster up\nNice=5\n');
  node.usePackage();
  const before = node.disk();
  await expect(node.install(plain)).rejects.toThrow(
    `nothing was changed: ${unitByHand} overrides the package's unit and does not run /usr/sbin/muster`,
  );
  expect(node.disk()).toEqual(before);
});

const withoutShell = (text: string) => text.replace(/^ExecStart=\/bin\/sh -c 'exec (.*)'$/m, 'ExecStart=$1');

test.each([
  ['by a shell', (text: string) => text],
  ['without one, as older versions did', withoutShell],
])('a unit that an administrator has made of the package’s own is theirs, if it runs muster %s', async (_, form) => {
  const node = packagedMachine();
  node.tree.put(
    unitByHand,
    form(fillUnitTemplate(unit, packageInstallPaths)).replace('TimeoutStopSec=2min', 'TimeoutStopSec=3min'),
  );
  await node.install(plain);
  expect(node.enabledUnits()).toEqual(installed);
  expect(node.tree.text(unitByHand)).toContain('3min');
});

test.each(['leaving', 'purged'])('the package script %s knows a boot unit by hand in both forms', moment => {
  const script = readFileSync(new URL(`../../../../deploy/packages/scripts/${moment}`, import.meta.url), 'utf8');
  const isByHand = new RegExp(/grep -qs '(.*?)'/.exec(script)?.[1] ?? 'nothing', 'm');
  for (const form of [(text: string) => text, withoutShell]) {
    expect(form(fillUnitTemplate(unit, manualInstallPaths))).toMatch(isByHand);
    expect(form(fillUnitTemplate(unit, packageInstallPaths))).not.toMatch(isByHand);
  }
});

test('a second muster beside that of a package is refused with the command that installs that one', async () => {
  const node = packagedMachine();
  node.runAs({ form: 'executable', executable: '/root/muster' });
  const before = node.disk();
  await expect(node.install(plain)).rejects.toThrow(
    /a package .* \(\/usr\/lib\/systemd\/system\/muster.service\); use that one: \/usr\/sbin\/muster install/,
  );
  expect(node.disk()).toEqual(before);
  expect(node.enabledUnits()).toEqual(distribution);
});

test('only the command of the package itself counts as packaged, also where /usr/sbin is a link', async () => {
  const merged = { realPath: () => Promise.resolve('/usr/bin/muster') };
  const module = '/usr/lib/node_modules/muster/dist/muster.mjs';
  expect(await detectInstallPaths(merged, { form: 'executable', executable: '/usr/bin/muster' })).toBe(
    packageInstallPaths,
  );
  expect(await detectInstallPaths(merged, { form: 'executable', executable: '/root/muster' })).toBe(manualInstallPaths);
  expect(await detectInstallPaths(merged, { form: 'bundle', bundle: module, runtime: '/usr/bin/node' })).toBe(
    manualInstallPaths,
  );
  expect(await detectInstallPaths(merged, { form: 'source' })).toBe(manualInstallPaths);
});

test.each([manualInstallPaths, packageInstallPaths])(
  'the units name what $command has beside it, and no placeholder is left',
  layout => {
    const text = fillUnitTemplate(Object.values(unitFileTemplates).join(''), layout);
    const programs = text
      .match(/^Exec.*/gm)
      ?.flatMap(line => line.match(/\/(?:usr\/\S+|etc\/systemd\/muster\S+)/g) ?? []);
    expect(new Set(programs)).toEqual(new Set([layout.command, layout.guard, layout.fallback]));
    expect(text).not.toMatch(/@\w+@/);
  },
);

test('removes the copies that a removal during a wait has left in /run', async () => {
  const testNode = machine();
  const copy = '/run/systemd/system/muster.service';
  testNode.usePackage();
  for (const path of [copy, '/run/muster/muster-fallback']) testNode.tree.put(path, 'a copy');
  await testNode.install(config());
  expect(testNode.tree.text(copy)).toBeUndefined();
});
