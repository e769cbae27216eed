/** A node with an in-memory disk and a systemd that stands still, on which muster can be installed and killed. */
import { refreshDropIns } from '../../../../src/commands/install/drop-ins.ts';
import { unitFileTemplates, unitShellScripts } from '../../../../src/commands/install/embedded/texts.ts';
import { installMuster, installStopOrderDropIns } from '../../../../src/commands/install/install-muster.ts';
import { fillUnitTemplate, packageInstallPaths } from '../../../../src/commands/install/layout.ts';
import { migrateInstallation } from '../../../../src/commands/install/migrate.ts';
import type { InstallContext, InstallRecord } from '../../../../src/commands/install/steps/steps.ts';
import { uninstallMuster } from '../../../../src/commands/uninstall/uninstall-muster.ts';
import type { Config } from '../../../../src/config/config.ts';
import { getErrorMessage } from '../../../../src/lib/text/phrasing.ts';
import type { CommandResult, RunningProgramFiles } from '../../../../src/system/ports.ts';
import { fakeSystemd, type FakeSystemd, type FakeUnit } from '../../../advice/support/fake-systemd.ts';
import { node } from '../../../advice/support/node.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { memoryTree, type MemoryTree } from './memory-tree.ts';

export const distribution = ['corosync.service', 'pacemaker.service', 'pcsd.service'];
/** What the boot starts after `muster install`. */
export const installed = [...distribution, 'muster.service', 'muster-gate.service'];
export const stack = ['corosync.service', 'pacemaker.service'];
const enabled: FakeUnit = { unitFileState: 'enabled' };
export const unitFolder = '/etc/systemd/system';
const ok: CommandResult = {
  exitCode: 0,
  signal: undefined,
  timedOut: false,
  spawnError: undefined,
  stdout: '0.1.0\n',
  stderr: '',
};

/** As a distribution leaves it: all daemons enabled, muster unpacked somewhere and not installed. */
export function machine(others: Readonly<Record<string, FakeUnit>> = {}) {
  let left = Infinity;
  const lines: string[] = [];
  const changes: string[] = [];
  const killed = (what: string) => {
    if (left === 0) throw new Error(`killed before: ${what}`);
    left -= 1;
    changes.push(what);
  };
  const units = node({
    ...Object.fromEntries(distribution.map(unit => [unit, enabled])),
    ...Object.fromEntries(Object.keys(unitFileTemplates).map(unit => [unit, { unitFileState: 'disabled' }])),
    ...others,
  });
  const tree = memoryTree(killed);
  for (const [unit, { unitFileState }] of Object.entries(units)) {
    if (unitFileState === 'enabled' && isLinked(unit)) tree.put(`${unitFolder}/multi-user.target.wants/${unit}`, '');
  }
  const systemd = withLinks(fakeSystemd(units), tree);
  const request = (verb: string) => (unit: string) => {
    systemd.calls.push(`${verb} ${unit}`);
    return Promise.resolve(undefined as never);
  };
  tree.put('/opt/muster/muster.mjs', 'the program, version 1');
  tree.put('/opt/node/bin/node', 'a node', 0o755);
  tree.put('/etc/muster/muster.yaml', 'version: 1\n');
  let trial: CommandResult = ok;
  let program: RunningProgramFiles = {
    form: 'bundle',
    bundle: '/opt/muster/muster.mjs',
    runtime: '/opt/node/bin/node',
  };
  const commands: string[] = [];
  const failures = new Map<string, CommandResult>();

  const context = (dryRun: boolean): InstallContext => ({
    clock: createVirtualClock(),
    manPages: () => Promise.resolve({ command: '.TH MUSTER 8\n', file: '.TH MUSTER.YAML 5\n' }),
    systemd: {
      ...systemd,
      start: request('start'),
      stop: request('stop'),
      enable: names =>
        Promise.resolve()
          .then(() => killed(`enable ${names.join(' ')}`))
          .then(() => systemd.enable(names)),
      disable: names =>
        Promise.resolve()
          .then(() => killed(`disable ${names.join(' ')}`))
          .then(() => systemd.disable(names)),
      reload: () =>
        Promise.resolve()
          .then(() => killed('reload'))
          .then(() => systemd.reload()),
    },
    files: tree,
    commands: {
      run: async argv => {
        commands.push(argv.join(' '));
        const failure = [...failures].find(([word]) => argv.includes(word))?.[1];
        if (failure) return failure;
        if (argv[0] === 'cp') return tree.copy(argv.at(-2) ?? '', argv.at(-1) ?? '', 0o644).then(() => ok);
        if (!argv.includes('--root=/')) return trial;
        const [verb = '', unit = ''] = argv.slice(-2);
        if (verb !== 'enable') return { ...ok, stdout: `${systemd.stateOf(unit)}\n` };
        killed(`enable ${unit}`);
        await systemd.enable([unit]);
        return ok;
      },
      follow: () => Promise.reject(new Error('not expected here')),
    },
    program,
    dryRun,
    printProgress: line => void lines.push(line),
  });
  const run = async (verb: (context: InstallContext) => Promise<unknown>, dryRun = false): Promise<string[]> => {
    lines.length = 0;
    await verb(context(dryRun));
    return [...lines];
  };
  return {
    systemd,
    units,
    tree,
    lines,
    commands,
    /** All that was done to the disk and by systemd. */
    changes,
    install: (config: Config, dryRun?: boolean) => run(context => installMuster(config, context), dryRun),
    /** At an upgrade of the package. */
    migrate: (config: Config) => run(context => migrateInstallation(config, context)),
    uninstall: (dryRun?: boolean) => run(uninstallMuster, dryRun),
    /** Returns what decides the exit status of `muster uninstall`. */
    uninstallSucceeds: (dryRun = false) => uninstallMuster(context(dryRun)),
    fix: (config: Config) => run(context => installStopOrderDropIns(config, context)),
    /** At the end of a run, and when pacemaker stops. */
    refresh: (config: Config) => run(context => refreshDropIns(config, context)),
    /** The process dies right before its change number `changes` from now on. */
    killAfter: (changes: number) => (left = changes),
    answerTrial: (answer: Partial<CommandResult>) => (trial = { ...ok, ...answer }),
    /** From here on each command with this word among its arguments fails. */
    failCommand: (word: string, failure: Partial<CommandResult>) =>
      void failures.set(word, { ...ok, exitCode: 1, ...failure }),
    /** From here on systemd does not take what the unit's file says. */
    refuse: (unit: string) => void Object.assign(units[unit] ?? {}, { loadState: 'bad-setting' }),
    runAs: (other: RunningProgramFiles) => (program = other),
    /** From here on muster is that of a package, which is unpacked. */
    usePackage() {
      tree.put(packageInstallPaths.command, 'of the package');
      for (const name of Object.keys(unitShellScripts))
        tree.put(`${packageInstallPaths.folder}/${name}`, 'of the package');
      for (const [name, text] of Object.entries(unitFileTemplates))
        tree.put(`${packageInstallPaths.unitFolder}/${name}`, fillUnitTemplate(text, packageInstallPaths));
      program = { form: 'executable', executable: '/usr/sbin/muster' };
    },
    /** What systemd starts at boot by itself. */
    enabledUnits: () =>
      Object.keys(units).filter(unit => tree.content.has(`${unitFolder}/multi-user.target.wants/${unit}`)),
    record: () => JSON.parse(tree.text('/var/lib/muster/install.json') ?? 'null') as InstallRecord | null,
    disk: () => Object.fromEntries([...tree.content].map(([path, { text }]) => [path, text])),
  };
}

/** `enable` and `disable` as links on the disk, where [Install] says, and `enabled` by what links are there. */
function withLinks(systemd: FakeSystemd, tree: MemoryTree): FakeSystemd {
  const { content } = tree;
  const linksOf = (unit: string) =>
    [...content.keys()].filter(path => path.startsWith(unitFolder) && path.endsWith(`.wants/${unit}`));
  const fileOf = (unit: string) =>
    tree.text(`${unitFolder}/${unit}`) ?? tree.text(`${packageInstallPaths.unitFolder}/${unit}`);
  const isMissing = (unit: string) => unit in unitFileTemplates && fileOf(unit) === undefined;
  const setting = (key: string, unit: string) => {
    const texts = [tree.text(`${unitFolder}/${unit}.d/50-muster.conf`), fileOf(unit)].join('\n');
    return new RegExp(`^${key}=(.+)$`, 'm').exec(texts)?.[1]?.split(' ');
  };
  const withAlso = (units: readonly string[]) => units.flatMap(unit => [unit, ...(setting('Also', unit) ?? [])]);
  const stateOf = (unit: string) => {
    const state = isMissing(unit) ? '' : systemd.stateOf(unit);
    if (!isLinked(unit) || (state !== 'enabled' && state !== 'disabled')) return state;
    return linksOf(unit).length > 0 ? 'enabled' : 'disabled';
  };
  return {
    ...systemd,
    stateOf,
    unit: async name => {
      const details = await systemd.unit(name);
      if (isMissing(name)) return { ...details, loadState: 'not-found', unitFileState: '' };
      const wantedBy = linksOf(name).map(path => path.split('/').at(-2)?.replace('.wants', '') ?? '');
      // Nothing has loaded it, so no unit knows that it is wanted by it.
      const loaded = wantedBy.filter(unit => unit !== 'muster-starts.target');
      const unitFileState = details.unitFileState === '' ? '' : stateOf(name);
      return { ...details, unitFileState, wantedBy: [...new Set([...details.wantedBy, ...loaded])] };
    },
    async enable(units) {
      const refused = units.find(unit => ['', 'masked'].includes(stateOf(unit)));
      if (refused !== undefined) throw new Error(`Unit file ${refused} is masked or does not exist.`);
      // systemd accepts a unit without an [Install] section, and links nothing.
      const installable = units.filter(unit => stateOf(unit) !== 'static');
      await systemd.enable(installable);
      for (const unit of withAlso(installable))
        for (const target of setting('WantedBy', unit) ?? ['multi-user.target'])
          tree.put(`${unitFolder}/${target}.wants/${unit}`, '');
    },
    async disable(units) {
      await systemd.disable(units);
      for (const link of withAlso(units).flatMap(linksOf)) content.delete(link);
    },
  };
}

function isLinked(unit: string): boolean {
  return unit !== 'graphical.target' && unit !== 'sbd.service';
}

export type Machine = ReturnType<typeof machine>;

/** Kills before the first change, then before the second, and so on. Returns how many changes a whole run makes. */
export async function killedEverywhere(
  prepare: () => Machine | Promise<Machine>,
  verb: (node: Machine) => Promise<unknown>,
  afterwards: (node: Machine, instant: number) => Promise<void>,
): Promise<number> {
  for (let instant = 0; ; instant++) {
    const node = await prepare();
    node.killAfter(instant);
    const failure = await verb(node).then(() => undefined, getErrorMessage);
    node.killAfter(Infinity);
    if (failure === undefined) return instant;
    if (!failure.includes('killed before')) throw new Error(failure);
    await afterwards(node, instant);
  }
}
