import { expect, test } from 'vitest';
import { commandLine } from '../support/command-line.ts';
import { stopOrder } from './support/lines.ts';
import { distribution, installed as withMuster, machine } from './support/machine.ts';

const fromTheNextBoot = expect.stringMatching(
  /^from the next boot on, muster starts the cluster; after that boot, see: muster report\nAfter a reboot this node may start/,
) as string;

test('install and uninstall say in a few lines on stdout what they have done, under a lock', async () => {
  const { run, node, released } = commandLine();
  const installed = await run('install');
  expect(installed).toMatchObject({ code: 0, err: fromTheNextBoot });
  expect(installed.out).toMatchInlineSnapshot(`
    "wrote 27 files under /usr/local, /etc/systemd and /etc/needrestart
    enabled muster.service and 4 helper units of muster
    "
  `);
  expect(await node.tree.read('/usr/local/share/man/man8/muster.8')).toContain('.TH MUSTER 8 "" "muster 1.2.3"');
  expect(node.enabledUnits()).toEqual(withMuster);
  expect(await run('uninstall')).toMatchObject({ code: 0, err: '' });
  expect(node.enabledUnits()).toEqual(distribution);
  expect(released).toEqual(['/run/muster/install.lock', '/run/muster/install.lock']);
});

test.each([['--user'], ['--config=/tmp/other.yaml']])('%s makes no sense for the boot of a machine', async option => {
  const { code, err } = await commandLine().run('install', option);
  expect([code, err]).toEqual([2, expect.stringContaining('leave out --user and --config')]);
});

test('as JSON the steps are one document, and nothing else is on stdout', async () => {
  const { run } = commandLine();
  const { code, out } = await run('install', '--format', 'json');
  const document = JSON.parse(out) as { steps: string[] };
  expect([code, document]).toMatchObject([0, { schema: 'muster.install/1', dryRun: false }]);
  expect(document.steps).toContain('enable muster.service');
  expect(JSON.parse((await run('uninstall', '--format', 'json', '--dry-run')).out)).toMatchObject({
    schema: 'muster.uninstall/1',
    dryRun: true,
  });
});

test('a broken file is explained, and nothing is changed', async () => {
  const { run, node } = commandLine();
  node.tree.put('/etc/muster/muster.yaml', 'version: 1\nprerequisits: {}\n');
  const { code, err } = await run('install');
  expect(code).toBe(78);
  expect(err).toContain('/etc/muster/muster.yaml:2:1');
  expect(node.enabledUnits()).toEqual(distribution);
});

test('a node without pcs and without a file gets the starter file and starts what it has', async () => {
  const node = machine({ 'pcsd.service': { loadState: 'not-found', unitFileState: '' } });
  node.tree.content.delete('/etc/muster/muster.yaml');
  node.tree.put('/usr/lib/systemd/system/pacemaker.service', '[Service]\n');
  const { run } = commandLine({}, node);
  expect(await run('install')).toMatchObject({ code: 0, err: fromTheNextBoot });
  expect(node.tree.text('/etc/muster/muster.yaml')).toContain('version: 1');
  expect(node.enabledUnits()).toEqual(withMuster.filter(unit => unit !== 'pcsd.service'));
});

test('a refused installation prints its reason, and exits with 1', async () => {
  const { run, node } = commandLine();
  await run('install');
  node.tree.put('/var/lib/muster/install.json', 'not JSON');
  const { code, err } = await run('uninstall');
  expect(code).toBe(1);
  expect(err).toMatch(
    /^muster: install-record: \/var\/lib\/muster\/install.json, the list of units that were enabled before muster/,
  );
});

test('plan prints text or one JSON document, and --fix writes the stop order before it looks', async () => {
  const { run, node } = commandLine();
  node.tree.put('/etc/muster/muster.yaml', 'version: 1\nprerequisites: { store: { unit: store } }\n');
  expect((await run('plan')).out).toContain('└─ corosync-config'.slice(3));
  const { out, err } = await run('plan', '--fix', '--format', 'json');
  expect(JSON.parse(out)).toMatchObject({ schema: 'muster.plan/1', deadlineMs: 600_000 });
  expect(err).toContain(`wrote ${stopOrder} (the stop order)\n`);
  expect((await run('plan', '--fix')).err).toBe('');
  expect(node.tree.text('/var/lib/muster/last-valid.json')).toContain('unit: store');
});
