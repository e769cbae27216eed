/** A node with an in-memory disk and a systemd that stands still, on which muster can be installed and killed. */
import type { Config } from '../../../src/config/config.ts';
import type { CommandResult, Program } from '../../../src/ports.ts';
import { applyStopOrder } from '../../../src/setup/files.ts';
import { install } from '../../../src/setup/install.ts';
import { migrate } from '../../../src/setup/migrate.ts';
import type { InstallContext } from '../../../src/setup/steps.ts';
import { uninstall } from '../../../src/setup/uninstall.ts';
import { fakeSystemd, type FakeSystemd, type FakeUnit } from '../../findings/support/fake-systemd.ts';
import { node } from '../../findings/support/node.ts';
import { memoryTree, type MemoryTree } from './memory-tree.ts';

export const distribution = ['corosync.service', 'pacemaker.service', 'pcsd.service'];
const packageFiles = ['/usr/sbin/muster', '/usr/lib/muster/muster-guard', '/usr/lib/systemd/system/muster.service'];
const enabled: FakeUnit = { unitFileState: 'enabled' };
const unitFolder = '/etc/systemd/system';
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
    'muster.service': { unitFileState: 'disabled' },
    'muster-guard.service': { unitFileState: 'disabled' },
    ...others,
  });
  const tree = memoryTree(killed);
  for (const [unit, { unitFileState }] of Object.entries(units)) {
    if (unitFileState === 'enabled' && isLinked(unit)) tree.put(`${unitFolder}/multi-user.target.wants/${unit}`, '');
  }
  const systemd = withLinks(fakeSystemd(units), tree);
  tree.put('/opt/muster/muster.mjs', 'the program, version 1');
  tree.put('/opt/node/bin/node', 'a node', 0o755);
  tree.put('/etc/muster/muster.yaml', 'version: 1\n');
  let trial: CommandResult = ok;
  let program: Program = { form: 'bundle', bundle: '/opt/muster/muster.mjs', runtime: '/opt/node/bin/node' };
  const commands: string[] = [];

  const context = (dryRun: boolean): InstallContext => ({
    manPages: () => Promise.resolve({ command: '.TH MUSTER 8\n', file: '.TH MUSTER.YAML 5\n' }),
    systemd: {
      ...systemd,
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
        if (!argv.includes('systemctl')) return trial;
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
    say: line => void lines.push(line),
  });
  const run = async (verb: (context: InstallContext) => Promise<unknown>, dryRun = false): Promise<string[]> => {
    lines.length = 0;
    await verb(context(dryRun));
    return [...lines];
  };
  return {
    systemd,
    tree,
    lines,
    commands,
    /** All that was done to the disk and by systemd. */
    changes,
    install: (config: Config, dryRun?: boolean) => run(context => install(config, context), dryRun),
    /** At an upgrade of the package. */
    migrate: (config: Config) => run(context => migrate(config, context)),
    uninstall: (dryRun?: boolean) => run(uninstall, dryRun),
    fix: (config: Config) => run(context => applyStopOrder(config, context)),
    /** The process dies right before its change number `changes` from now on. */
    killAfter: (changes: number) => (left = changes),
    answerTrial: (answer: Partial<CommandResult>) => (trial = { ...ok, ...answer }),
    /** From here on systemd does not take what the unit's file says. */
    refuse: (unit: string) => void Object.assign(units[unit] ?? {}, { loadState: 'bad-setting' }),
    runAs: (other: Program) => (program = other),
    /** As 0.1.0 left a node after `muster install`: it starts the daemons, and has disabled them. */
    async installReleased() {
      this.usePackage();
      await systemd.disable(distribution);
      await systemd.enable(['muster-guard.service', 'muster.service']);
      const units = ['corosync.service', 'pcsd.service', 'pacemaker.service'];
      const record = { schema: 'muster.install/1', complete: true, units, files: [] };
      tree.put('/var/lib/muster/install.json', JSON.stringify(record));
    },
    /** From here on muster is that of a package, which is unpacked. */
    usePackage() {
      for (const path of packageFiles) tree.put(path, 'of the package');
      program = { form: 'executable', executable: '/usr/sbin/muster' };
    },
    /** What systemd starts at boot by itself. */
    enabledUnits: () =>
      Object.keys(units).filter(unit => tree.content.has(`${unitFolder}/multi-user.target.wants/${unit}`)),
    record: () =>
      JSON.parse(tree.text('/var/lib/muster/install.json') ?? 'null') as { units: string[]; complete: boolean } | null,
    disk: () => Object.fromEntries([...tree.content].map(([path, { text }]) => [path, text])),
  };
}

/** `enable` and `disable` as links on the disk, where the drop-ins say, and `enabled` by what links are there. */
function withLinks(systemd: FakeSystemd, tree: MemoryTree): FakeSystemd {
  const { content } = tree;
  const linksOf = (unit: string) =>
    [...content.keys()].filter(path => path.startsWith(unitFolder) && path.endsWith(`.wants/${unit}`));
  const stateOf = (unit: string) => {
    const state = systemd.stateOf(unit);
    if (!isLinked(unit) || (state !== 'enabled' && state !== 'disabled')) return state;
    return linksOf(unit).length > 0 ? 'enabled' : 'disabled';
  };
  return {
    ...systemd,
    stateOf,
    unit: async name => {
      const details = await systemd.unit(name);
      const wantedBy = linksOf(name).map(path => path.split('/').at(-2)?.replace('.wants', '') ?? '');
      // Nothing has loaded it, so no unit knows that it is wanted by it.
      const loaded = wantedBy.filter(unit => unit !== 'muster-starts.target');
      const unitFileState = details.unitFileState === '' ? '' : stateOf(name);
      return { ...details, unitFileState, wantedBy: [...new Set([...details.wantedBy, ...loaded])] };
    },
    async enable(units) {
      await systemd.enable(units);
      for (const unit of units) {
        const dropIn = tree.text(`${unitFolder}/${unit}.d/50-muster.conf`) ?? '';
        const target = /^WantedBy=(.+)$/m.exec(dropIn)?.[1] ?? 'multi-user.target';
        tree.put(`${unitFolder}/${target}.wants/${unit}`, '');
      }
    },
    async disable(units) {
      await systemd.disable(units);
      for (const link of units.flatMap(linksOf)) content.delete(link);
    },
  };
}

function isLinked(unit: string): boolean {
  return unit !== 'graphical.target' && unit !== 'sbd.service';
}

export type Machine = ReturnType<typeof machine>;

/** What the next boot would do. */
export function nextBoot({ tree }: Machine): 'as before' | 'through muster' | 'half' | 'nothing' {
  const has = (path: string) => tree.content.has(path);
  const boots = (unit: string) =>
    has(`${unitFolder}/multi-user.target.wants/${unit}`) ||
    (has(`${unitFolder}/multi-user.target.wants/muster-starts.target`) &&
      has(`${unitFolder}/muster-starts.target`) &&
      has(`${unitFolder}/muster-starts.target.wants/${unit}`));
  if (boots('pacemaker.service')) return 'as before';
  if (boots('corosync.service')) return 'half';
  const byHand = ['/usr/local/lib/muster/muster.mjs', '/usr/local/lib/muster/node', '/usr/local/sbin/muster'];
  // A unit below /etc wins over the package's.
  const program = has(`${unitFolder}/muster.service`) ? byHand : packageFiles;
  const conditions = [
    ...(tree.text(`${unitFolder}/muster.service.d/50-enabled.conf`) ?? '').matchAll(/^ConditionPathExists=\|(.+)$/gm),
  ];
  const holds = conditions.length === 0 || conditions.some(([, path]) => has(path ?? ''));
  return program.every(has) && boots('muster.service') && holds ? 'through muster' : 'nothing';
}
