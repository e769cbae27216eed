import { describe, expect, test } from 'vitest';
import { daemonsEnabledFlagPath } from '../../../../src/start/gate/cluster-enabled.ts';
import { config } from '../../../advice/support/node.ts';
import { scripts, stopOrder, takeover, unitFiles } from '../support/lines.ts';
import { distribution, installed, machine, stack } from '../support/machine.ts';
import { nextBoot } from '../support/next-boot.ts';

const plain = config();
const storage = config(
  'prerequisites: { data: { mount: /srv/data }, store: { unit: store }, opt: { unit: x, required: false } }',
);
const paths = {
  bundle: '/usr/local/lib/muster/muster.mjs',
  runtime: '/usr/local/lib/muster/node',
  launcher: '/usr/local/sbin/muster',
  unit: '/etc/systemd/system/muster.service',
  stopOrder,
};

test('says line by line what it does, and starts and stops nothing', async () => {
  const node = machine();
  expect(await node.install(storage)).toEqual([
    'write /usr/local/lib/muster/node (Node.js)',
    'write /usr/local/lib/muster/muster.mjs (the program)',
    'write /usr/local/sbin/muster (the command)',
    'write /usr/local/lib/muster/schema.json (the JSON Schema of the prerequisites file, for editors)',
    'write /usr/local/share/man/man8/muster.8 (the man page of muster)',
    'write /usr/local/share/man/man5/muster.yaml.5 (the man page of the prerequisites file)',
    ...scripts.map(path => `write ${path} (a script of the units)`),
    ...unitFiles.map(path => `write ${path} (a unit of muster)`),
    'write /etc/systemd/system/muster.service (the boot unit)',
    'try /usr/local/sbin/muster --version',
    ...takeover,
  ]);
  expect(node.enabledUnits()).toEqual(installed);
  expect(node.systemd.calls.filter(call => !/^(unit|settings|order|list|unitFiles)/.test(call))).toEqual([
    'reload',
    ...takeover.filter(line => line.startsWith('enable ')),
    'reload',
  ]);
  expect(node.commands).toEqual([
    'systemctl --version',
    'corosync -v',
    'crm_mon --version',
    '/usr/local/sbin/muster --version',
  ]);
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
    `remove ${paths.bundle}`,
    `remove ${paths.runtime}`,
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
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([installed.filter(unit => !stack.includes(unit)), 'nothing']);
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

test('no service of somebody else is disabled, whatever it pulls in', async () => {
  const others = {
    'dlm.service': { unitFileState: 'enabled', requires: ['corosync.service'] },
    'backup.timer': { unitFileState: 'enabled', triggers: ['backup.service'] },
  };
  const node = machine({ ...others, 'backup.service': { requires: ['pacemaker.service'] } });
  await node.install(plain);
  expect([node.enabledUnits(), node.record()?.units]).toEqual([[...installed, ...Object.keys(others)], []]);
});

test('a timer that only starts a daemon is disabled after the daemons are enabled, and is never forgotten', async () => {
  const off = { unitFileState: 'disabled' };
  const node = machine({
    'corosync.service': off,
    'pacemaker.service': off,
    'pacemaker.timer': { unitFileState: 'enabled', triggers: ['pacemaker.service'] },
    'corosync.path': { ...off, triggers: ['corosync.service'] },
  });
  expect((await node.install(plain)).filter(line => /^(record|enable [cp]|disable)/.test(line))).toEqual([
    'record in /var/lib/muster/install.json that pacemaker.timer is enabled',
    'enable pacemaker.service',
    'disable pacemaker.timer, because it starts the cluster without muster',
  ]);
  expect(await node.install(plain)).toEqual(['nothing to do, because muster is installed']);
  await node.systemd.enable(['corosync.path']);
  await node.install(plain);
  expect([node.enabledUnits(), node.record()?.units]).toEqual([
    installed.slice(1),
    ['pacemaker.timer', 'corosync.path'],
  ]);
  await node.uninstall();
  expect(node.enabledUnits()).toEqual(['pacemaker.service', 'pcsd.service', 'pacemaker.timer', 'corosync.path']);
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
      'pacemaker is missing',
      { 'pacemaker.service': { loadState: 'not-found' } },
      '',
      /because muster could not start the cluster on this node: pacemaker\.service, a service, does not exist/,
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

  test('a node without pcsd is installed, because the cluster starts without it', async () => {
    const node = machine({ 'pcsd.service': { loadState: 'not-found', unitFileState: '' } });
    await node.install(plain);
    expect(nextBoot(node)).toBe('through muster');
  });

  test('a node that an optional prerequisite only delays is installed', async () => {
    const node = machine(late);
    await node.install(config('prerequisites: { late: { unit: late, required: false, timeout: 1min } }'));
    expect(node.enabledUnits()).toEqual(installed);
  });
});

test('without pacemaker, install says when to run it again, and later respects pcs cluster disable', async () => {
  const off = { loadState: 'not-found', unitFileState: '', wantedBy: [] } as const;
  const none = { ...off, loadState: 'loaded', unitFileState: 'disabled' } as const;
  const node = machine({ 'pacemaker.service': off, 'corosync.service': none, 'pcsd.service': none });
  expect(await node.install(plain)).toContainEqual(
    expect.stringMatching(/^note: pacemaker\.service is missing.*once that is fixed: muster install/),
  );
  expect(node.tree.text(daemonsEnabledFlagPath)).toBeUndefined();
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
    `${paths.unit} stays, because it was edited; to get muster's version, delete it; then: muster install`,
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

test('a service that the file does not list any more stays enabled, and no longer waits for muster', async () => {
  const node = machine({ 'site.service': { unitFileState: 'enabled', after: ['basic.target'] } });
  await node.install(config('services: [corosync, pacemaker, pcsd, site]'));
  expect((await node.install(plain)).filter(line => /^(remove|disable)/.test(line))).toEqual([
    'remove /etc/systemd/system/muster-gate.service.d/60-muster.conf',
    'remove /etc/systemd/system/site.service.d/60-muster.conf',
  ]);
  expect(node.enabledUnits()).toContain('site.service');
});

test('a timer that a target pulls in is reported as left over, and is not recorded', async () => {
  const node = machine({
    'shipped.timer': { triggers: ['corosync.service'] },
    'multi-user.target': { wants: ['shipped.timer'] },
  });
  const failure = await node.install(config()).catch((error: unknown) => error);
  expect(failure).toMatchObject({
    code: 'still-enabled',
    message: expect.stringMatching(/but shipped\.timer could not be disabled .*: muster plan$/) as string,
  });
  expect(node.tree.content.get('/var/lib/muster/install.json')?.text).not.toContain('shipped');
  expect(node.enabledUnits()).toEqual(installed);
});

test('a prerequisite that waits for muster itself is refused before anything is changed', async () => {
  const node = machine({ 'late.service': { after: ['muster.service'] } });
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

test('refuses to install if muster runs from its source', async () => {
  const node = machine();
  node.tree.content.delete('/opt/muster/muster.mjs');
  await expect(node.install(plain)).rejects.toMatchObject({ code: 'program-gone' });
});
