import { describe, expect, test } from 'vitest';
import { conditionPath } from '../../src/cluster/enabled.ts';
import { config } from '../findings/support/node.ts';
import { daemonsByMuster, redirections } from './support/lines.ts';
import { distribution, machine, nextBoot } from './support/machine.ts';

const plain = config();
const storage = config(
  'prerequisites: { data: { mount: /srv/data }, store: { unit: store }, opt: { unit: x, required: false } }',
);
const ours = ['pcsd.service', 'muster.service', 'muster-guard.service'];
const paths = {
  bundle: '/usr/local/lib/muster/muster.mjs',
  runtime: '/usr/local/lib/muster/node',
  launcher: '/usr/local/sbin/muster',
  unit: '/etc/systemd/system/muster.service',
  stopOrder: '/etc/systemd/system/resource-agents-deps.target.d/50-muster.conf',
};

test('says line by line what it does, and starts and stops nothing', async () => {
  const node = machine();
  expect(await node.install(storage)).toEqual([
    'record in /var/lib/muster/install.json that corosync.service and pacemaker.service are enabled',
    'write /usr/local/lib/muster/muster.mjs (the program)',
    'write /usr/local/lib/muster/node (Node.js)',
    'write /usr/local/sbin/muster (the command)',
    'write /usr/local/lib/muster/schema.json (the JSON Schema of the prerequisites file, for editors)',
    'write /usr/local/share/man/man8/muster.8 (the man page of muster)',
    'write /usr/local/share/man/man5/muster.yaml.5 (the man page of the prerequisites file)',
    'write /usr/local/lib/muster/muster-guard (the rejoin guard)',
    'write /etc/systemd/system/muster-guard.service (the unit of the rejoin guard)',
    'write /etc/systemd/system/muster.service (the boot unit)',
    'try /usr/local/sbin/muster --version',
    'enable muster-guard.service',
    'enable muster.service',
    ...redirections,
    'write /etc/systemd/system/resource-agents-deps.target.d/50-muster.conf (the stop order)',
    ...daemonsByMuster,
    'reload the unit files of systemd',
  ]);
  expect(node.enabledUnits()).toEqual(ours);
  expect(node.systemd.calls.filter(call => !/^(unit|settings|order|list|unitFiles)/.test(call))).toEqual([
    'reload',
    'enable muster-guard.service',
    'enable muster.service',
    'enable corosync.service',
    'enable pacemaker.service',
    'reload',
  ]);
  expect(node.commands).toEqual(['corosync -v', 'crm_mon --version', '/usr/local/sbin/muster --version']);
});

test('the launcher needs no PATH, and the stop order names what stays up', async () => {
  const node = machine();
  await node.install(storage);
  expect(node.tree.text(paths.launcher)).toMatch(
    /^#!\/bin\/sh\n.*\nexec \/usr\/local\/lib\/muster\/node \/usr\/local\/lib\/muster\/muster.mjs "\$@"\n$/,
  );
  expect(node.tree.content.get(paths.launcher)?.mode).toBe(0o755);
  expect(
    node.tree
      .text(paths.stopOrder)
      ?.split('\n')
      .filter(line => line.startsWith('After=')),
  ).toEqual(['After=srv-data.mount', 'After=store.service', 'After=x.service']);
});

test("the distribution's node is used where it is what runs, and no copy is made", async () => {
  const node = machine();
  node.tree.put('/usr/bin/node', 'debian node');
  node.runAs({ form: 'bundle', bundle: '/opt/muster/muster.mjs', runtime: '/usr/bin/node' });
  await node.install(plain);
  expect(node.tree.text(paths.runtime)).toBeUndefined();
  expect(node.tree.text(paths.launcher)).toContain('exec /usr/bin/node ');
});

test('the executable is the command itself: no Node, no bundle and no script are put in place', async () => {
  const node = machine();
  node.tree.put('/opt/muster/muster', 'the executable', 0o755);
  node.runAs({ form: 'executable', executable: '/opt/muster/muster' });
  const said = await node.install(plain);
  expect(said).toContain('write /usr/local/sbin/muster (the program)');
  expect(node.tree.content.get(paths.launcher)).toEqual({ text: 'the executable', mode: 0o755 });
  expect([paths.bundle, paths.runtime].map(path => node.tree.text(path))).toEqual([undefined, undefined]);
  node.runAs({ form: 'executable', executable: paths.launcher });
  expect(await node.install(plain)).toEqual(['nothing to do, because muster is installed']);
});

test('the executable takes the place of a bundle, and is in place before the bundle goes', async () => {
  const node = machine();
  await node.install(plain);
  node.tree.put('/opt/muster/muster', 'the executable', 0o755);
  node.runAs({ form: 'executable', executable: '/opt/muster/muster' });
  expect(await node.install(plain)).toEqual([
    'write /usr/local/sbin/muster (the program)',
    `remove ${paths.runtime}`,
    `remove ${paths.bundle}`,
    'try /usr/local/sbin/muster --version',
    'reload the unit files of systemd',
  ]);
});

test('a node without a file gets the starter file, which is not taken away again', async () => {
  const node = machine();
  node.tree.content.delete('/etc/muster/muster.yaml');
  expect(await node.install(plain)).toContain(
    'write /etc/muster/muster.yaml (a starter file; muster init writes one from the configuration of this node)',
  );
  await node.uninstall();
  expect(node.tree.text('/etc/muster/muster.yaml')).toContain('version: 1');
});

test('the second time there is nothing to do', async () => {
  const node = machine();
  await node.install(storage);
  node.systemd.calls.length = 0;
  const before = node.disk();
  expect(await node.install(storage)).toEqual(['nothing to do, because muster is installed']);
  expect(node.disk()).toEqual(before);
  expect(node.systemd.calls.filter(call => /^(enable|disable|reload)/.test(call))).toEqual([]);
});

test('a cluster that somebody has disabled since stays disabled when muster is installed again', async () => {
  const node = machine();
  await node.install(plain);
  await node.systemd.disable(['corosync.service', 'pacemaker.service']);
  expect(await node.install(plain)).toEqual([
    expect.stringMatching(/^note: the cluster is disabled on this node, so muster does not start it/),
    'nothing to do, because muster is installed',
  ]);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([ours, 'nothing']);
});

test('a new version writes what is new and nothing else', async () => {
  const node = machine();
  await node.install(storage);
  node.tree.put('/opt/muster/muster.mjs', 'the program, version 2');
  expect(await node.install(storage)).toEqual([
    'write /usr/local/lib/muster/muster.mjs (the program)',
    'try /usr/local/sbin/muster --version',
    'reload the unit files of systemd',
  ]);
});

test('what was enabled at first is never forgotten, and what was enabled since is remembered as well', async () => {
  const node = machine({ 'dlm.service': { unitFileState: 'disabled', requires: ['corosync.service'] } });
  await node.install(plain);
  await node.systemd.enable(['dlm.service']);
  expect(await node.install(plain)).toEqual([
    expect.stringMatching(
      /^note: dlm\.service pulls in corosync\.service, so it is disabled too; .* add it to services: after pacemaker$/,
    ),
    'record in /var/lib/muster/install.json that dlm.service is enabled',
    'disable dlm.service',
    'reload the unit files of systemd',
  ]);
  expect(node.record()?.units).toEqual([
    'corosync.service',
    'pacemaker.service',
    'muster-starts.target',
    'dlm.service',
  ]);
});

test('the stop order makes no circle of a unit that starts only after the cluster', async () => {
  const late = { after: ['pacemaker.service'], wantedBy: ['multi-user.target'] };
  const node = machine({ 'late.service': late, 'store.service': { wantedBy: ['multi-user.target'] } });
  await node.fix(
    config('prerequisites: { both: { all: [{ unit: store }, { any: [{ unit: late }, { path: /x }] }] } }'),
  );
  expect(node.tree.text(paths.stopOrder)).toMatch(/^After=store\.service$/m);
  expect(node.tree.text(paths.stopOrder)).not.toContain('late');
});

describe('a node that would not start its cluster any more is left as it is', () => {
  const late = { 'late.service': { after: ['muster.service'], wantedBy: ['multi-user.target'] } };
  test.each([
    ['a prerequisite waits for muster', late, 'late: { unit: late }', /never start its cluster.* prerequisite late/],
    [
      'pcsd is missing',
      { 'pcsd.service': { loadState: 'not-found' } },
      '',
      /because muster could not start the cluster on this node: pcsd\.service, a service, does not exist/,
    ],
    [
      'pacemaker is masked',
      { 'pacemaker.service': { loadState: 'masked' } },
      '',
      /pacemaker\.service, a service, is masked/,
    ],
  ] as const)('%s', async (_, units, prerequisites, message) => {
    const node = machine(units);
    const before = [node.enabledUnits(), node.disk()];
    await expect(node.install(config(`prerequisites: { ${prerequisites} }`))).rejects.toThrow(message);
    expect([node.enabledUnits(), node.disk()]).toEqual(before);
  });

  test('but one that only loses a minute to an optional prerequisite is installed', async () => {
    const node = machine(late);
    await node.install(config('prerequisites: { late: { unit: late, required: false, timeout: 1min } }'));
    expect(node.enabledUnits()).toEqual(ours);
  });
});

test('before pacemaker is there, install says when to run it again, and then heeds pcs cluster disable', async () => {
  const off = { loadState: 'not-found', unitFileState: '', wantedBy: [] } as const;
  const none = { ...off, loadState: 'loaded', unitFileState: 'disabled' } as const;
  const node = machine({ 'pacemaker.service': off, 'corosync.service': none, 'pcsd.service': none });
  expect(await node.install(plain)).toContainEqual(
    expect.stringMatching(/^note: pacemaker\.service is missing.*run muster install again/),
  );
  expect(node.tree.text(conditionPath)).toBeUndefined();
});

test('a file that was there before is put aside, and put back by uninstalling', async () => {
  const node = machine();
  node.tree.put(paths.unit, 'their own unit', 0o640);
  const said = await node.install(plain);
  expect(said).toContain(
    `write ${paths.unit} (the boot unit); the previous file is kept in /var/lib/muster/replaced/etc-systemd-system-muster.service`,
  );
  await node.install(plain);
  expect(await node.uninstall()).toContain(`restore ${paths.unit} as it was before muster`);
  expect(node.tree.content.get(paths.unit)).toEqual({ text: 'their own unit', mode: 0o640 });
  expect([...node.tree.content.keys()].filter(path => path.includes('replaced'))).toEqual([]);
});

test('a unit that was changed by hand is kept and named; a program that was changed is not', async () => {
  const node = machine();
  await node.install(plain);
  node.tree.put(paths.unit, 'edited');
  node.tree.put(paths.bundle, 'damaged');
  const said = await node.install(plain);
  expect(said[0]).toBe(
    `keep ${paths.unit}, because it was edited; to get muster's version, delete it and run muster install again`,
  );
  expect(said).toContain(`write ${paths.bundle} (the program)`);
  expect(node.tree.text(paths.unit)).toBe('edited');
});

test('a stop order that is needed no more goes away', async () => {
  const node = machine();
  await node.install(storage);
  expect(await node.install(plain)).toContain(`remove ${paths.stopOrder}`);
  expect(node.tree.text(paths.stopOrder)).toBeUndefined();
});

test('plan --fix writes the stop order alone, once, and uninstalling takes it away', async () => {
  const node = machine();
  expect(await node.fix(storage)).toEqual([
    `write ${paths.stopOrder} (the stop order)`,
    'reload the unit files of systemd',
  ]);
  expect(await node.fix(storage)).toEqual([]);
  expect(node.enabledUnits()).toEqual(distribution);
  await node.uninstall();
  expect(node.tree.text(paths.stopOrder)).toBeUndefined();
  expect(node.enabledUnits()).toEqual(distribution);
});

test('a dry run says the same and changes nothing', async () => {
  const node = machine();
  const before = node.disk();
  const said = await node.install(storage, true);
  expect(node.disk()).toEqual(before);
  expect(node.enabledUnits()).toEqual(distribution);
  expect(await node.install(storage)).toEqual(said);
});

test('a program that does not run is not enabled', async () => {
  const node = machine();
  node.answerTrial({ exitCode: 127, stderr: 'libatomic.so.1: cannot open shared object file\n' });
  await expect(node.install(plain)).rejects.toThrow(/does not run \(libatomic.so.1: cannot open shared object file\)/);
  expect(node.enabledUnits()).toEqual(distribution);
});

test('a service that muster does not start any more is not left enabled for nobody', async () => {
  const node = machine({ 'site.service': { unitFileState: 'enabled' } });
  await node.install(config('services: [corosync, pacemaker, site]'));
  expect(node.systemd.stateOf('site.service')).toBe('enabled');
  expect(await node.install(plain)).toContain('disable site.service, because the prerequisites file does not list it');
  expect(node.systemd.stateOf('site.service')).toBe('disabled');
  await node.uninstall();
  expect(node.enabledUnits()).toContain('site.service');
});

test('what a target of the boot pulls in without being enabled is not remembered, and said to be left', async () => {
  const node = machine({
    'shipped.service': { requires: ['corosync.service'] },
    'multi-user.target': { wants: ['shipped.service'] },
  });
  const failure = await node.install(config()).catch((error: unknown) => error);
  expect(failure).toMatchObject({
    code: 'still-enabled',
    message: expect.stringMatching(/but shipped\.service could not be disabled .*: muster plan$/) as string,
  });
  expect(node.tree.content.get('/var/lib/muster/install.json')?.text).not.toContain('shipped');
  expect(node.enabledUnits()).toEqual(['pcsd.service', 'muster.service', 'muster-guard.service']);
});

test('a prerequisite that waits for muster itself is refused before anything is changed', async () => {
  const node = machine({ 'late.service': { after: ['multi-user.target'] } });
  const before = node.disk();
  await expect(node.install(config('prerequisites: { late: { unit: late } }'))).rejects.toThrow(
    /nothing was changed, because this node would never start its cluster.* prerequisite late waits for late.service/,
  );
  expect(node.disk()).toEqual(before);
});

test('a record that cannot be read is not overwritten', async () => {
  const node = machine();
  node.tree.put('/var/lib/muster/install.json', '{"schema":"muster.install/1","units":"');
  await expect(node.install(plain)).rejects.toThrow(
    /install.json, the list of units that were enabled before muster, cannot be read/,
  );
  expect(node.enabledUnits()).toEqual(distribution);
});

test('run from its source there is no program to install', async () => {
  const node = machine();
  node.tree.content.delete('/opt/muster/muster.mjs');
  await expect(node.install(plain)).rejects.toMatchObject({ code: 'program-gone' });
});
