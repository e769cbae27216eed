import { expect, test } from 'vitest';
import type { CliContext, System } from '../../../src/cli/context.ts';
import { runCli } from '../../../src/cli/program.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import { stopOrder } from '../../setup/support/lines.ts';
import { distribution, installed as withMuster, machine } from '../../setup/support/machine.ts';
import { node as virtualNode } from '../support/node.ts';

/** The command line on a machine in memory. */
function commandLine(changes: Partial<System> = {}, node = machine()) {
  let out = '';
  let err = '';
  const released: string[] = [];
  const unexpected = () => {
    throw new Error('not expected here');
  };
  const trusted = { owner: 0, mode: 0o644, target: undefined, modifiedAt: 0, changedAt: 0 };
  const clock = createVirtualClock();
  const virtual = virtualNode().system.host;
  const succeeded = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined, stdout: '', stderr: '' };
  const host: System['host'] = {
    ...virtual,
    files: {
      ...virtual.files,
      ...node.tree,
      entry: (path: string) =>
        Promise.resolve({ ...trusted, type: node.tree.content.has(path) ? ('file' as const) : ('directory' as const) }),
    },
    commands: { ...virtual.commands, run: () => Promise.resolve(succeeded) },
    clock,
  };
  const context: CliContext = {
    console: {
      out: text => void (out += text),
      err: text => void (err += text),
      outIsOpen: () => true,
      outIsTerminal: false,
      errIsTerminal: false,
      errIsJournal: false,
      columns: () => 80,
      rows: () => 24,
      environment: {},
    },
    system: {
      host,
      connect: () => Promise.resolve({ ...createVirtualSystemd(clock), ...node.systemd, close: () => undefined }),
      identity: () => ({ host: 'n1', bootId: '', trigger: 'manual', pid: 1, version: '1.2.3' }),
      userId: 0,
      absolute: path => path,
      folders: () => ({ runtime: '/run/muster', boots: '/var/lib/muster/boots' }),
      tellConsole: unexpected,
      runChecksInChild: unexpected,
      notify: undefined,
      giveSign: () => undefined,
      lock: path => Promise.resolve({ acquired: true, release: () => void released.push(path) }),
      program: () => ({ form: 'bundle', bundle: '/opt/muster/muster.mjs', runtime: '/opt/node/bin/node' }),
      stopOnSignals: () => undefined,
      refuseSuspend: () => () => undefined,
      ...changes,
    },
  };
  return {
    node,
    released,
    run: async (...argv: string[]) => {
      out = err = '';
      const code = await runCli(argv, context, '0.1.0');
      return { code, out, err };
    },
  };
}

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

test.each([
  ['install', ['install'], /^muster: needs-root: muster install changes what systemd starts at boot: run it as root/],
  ['uninstall', ['uninstall'], /run it as root, or only look with: muster uninstall --dry-run/],
  ['plan --fix', ['plan', '--fix'], /^muster: needs-root: muster plan --fix writes below .*: run it as root/],
])('%s needs root, and says so', async (_, argv, message) => {
  const { run, node } = commandLine({ userId: 1000 });
  const { code, err } = await run(...argv);
  expect([code, err]).toEqual([2, expect.stringMatching(message)]);
  expect(node.enabledUnits()).toEqual(distribution);
});

test('a dry run needs no root and no lock', async () => {
  const { run, released } = commandLine({ userId: 1000 });
  expect(await run('install', '--dry-run')).toMatchObject({ code: 0, err: 'dry run: nothing was changed\n' });
  expect(released).toEqual([]);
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

test('two at once: the second one ends with 75', async () => {
  const { run } = commandLine({ lock: () => Promise.resolve({ acquired: false, holder: '' }) });
  expect(await run('install')).toMatchObject({
    code: 75,
    err: 'muster: install-in-progress: nothing was done, because another muster install or uninstall is in progress; try again when it has finished\n',
  });
});

test('what stands in the way is told in words, with exit status 1', async () => {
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
});

test('one that fails half-way says what it has done by then, and how to go on', async () => {
  const { run, node } = commandLine();
  node.killAfter(5);
  const { code, out, err } = await run('install');
  expect([code, out]).toEqual([1, 'wrote 3 files under /usr/local\n']);
  expect(err).toMatch(/^muster: install-unfinished: .*the steps above are done .*\n$/);
});

test('each step is listed with --verbose in the past tense, and in a dry run as a plan', async () => {
  const { run } = commandLine();
  expect((await run('install', '--dry-run')).out.split('\n')).toContain('would enable muster.service');
  expect((await run('install', '--verbose')).out.split('\n')).toContain('enabled muster.service');
});
