/**
 * Makes muster start the cluster at boot. The order is safe at every moment: if muster is killed half-way, the node still starts its whole
 * cluster, either as before or through muster.
 *
 * 1. Record every change before making it, so that a second run and an uninstall know the previous state.
 * 2. Write the program and its units. They have no effect until the unit is enabled, and systemd must accept it first.
 * 3. Enable muster before anything else changes. While both are enabled, the node starts as before and muster only checks it.
 * 4. Keep the services enabled, but started by muster (redirect.ts). First change what `enable` does, because anybody may use it at any moment.
 *    Then change the links of corosync, and last those of pacemaker, which also starts corosync.
 * 5. Write the condition last. Until then muster starts the cluster, no matter what is enabled.
 *
 * A package already has the program and its units, so only the node's own files are written. An earlier installation by hand is removed: first its
 * units, so that those of the package take effect, and then its program.
 */
import { conditionPath, startsFolder, startsTarget } from '../cluster/enabled.ts';
import { lastOfTheCluster } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { autostart, howToKeep, type AutostartUnit } from '../findings/autostart.ts';
import { checkVersions } from '../findings/programs.ts';
import { loadEnabled, look, type Sight } from '../findings/sight.ts';
import { checkDeadlock, checkServiceUnits } from '../findings/units.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { example } from './embedded.ts';
import { programFiles, stopOrderFile } from './files.ts';
import { byHand, configPath, layoutOf, packaged, recordPath, starterFile, unitName, type Layout } from './layout.ts';
import {
  condition,
  isBesideDaemons,
  linksOnDisk,
  pulledInBy,
  redirections,
  startedByMuster,
  targetStep,
} from './redirect.ts';
import {
  InstallError,
  planFile,
  planRemoval,
  readRecord,
  runSteps,
  writeRecord,
  type DesiredFile,
  type FileChange,
  type FileRecord,
  type InstallContext,
  type InstallRecord,
  type Step,
} from './steps.ts';

/** How long `muster --version` of the installed program may take. */
const trialLimit = 10_000;

/** Idempotent. `config` comes from the node's file, or from the starter file if there is none. Throws InstallError. */
export async function install(config: Config, context: InstallContext): Promise<void> {
  const sight = look(config, context);
  await refuseDeadlock(sight);
  await tellTooOld(sight, context);
  const { files, program } = context;
  const layout = await layoutOf(files, program);
  const record = await readRecord(files);
  await refuseOther(layout, record, context);
  const stopOrder = await stopOrderFile(sight);
  const desired = [
    ...(layout === packaged ? [] : await programFiles(context)),
    ...redirections(config),
    ...(stopOrder ? [stopOrder] : []),
  ];
  await loadEnabled(context.systemd);
  const enabling = await planEnabling(config, record, context);
  const { found, redirect, add, drop, disable, putBack, decider } = enabling;
  if (found.length > 0) await refuseUnusable(look(config, context));
  const changes = await planFiles(
    context,
    [...desired, ...(decider === undefined ? [] : [condition(decider)])],
    record,
  );
  const own = await Promise.all([guardUnit, unitName].map(name => context.systemd.unit(name)));
  // A link to a removed unit of an installation by hand still works, because systemd only uses its name.
  const boot = own.filter(({ unitFileState }) => unitFileState !== 'enabled').map(({ name }) => name);
  const units = [...new Set([...(record?.units ?? []), ...found.map(({ unit }) => unit), startsTarget])];
  const starter = await starterSteps(layout, context);
  const last = changes.find(({ path, result }) => path === conditionPath && result);
  const others = changes.filter(change => change !== last);
  const writing = others.flatMap(({ path, step }) => (isBesideDaemons(path) ? [] : (step ?? [])));
  const redirecting = [
    ...(await targetStep(context)),
    ...others.flatMap(({ path, step }) => (isBesideDaemons(path) ? (step ?? []) : [])),
  ];

  for (const { kept, path } of changes) {
    if (kept)
      context.say(
        `keep ${path}, because it was edited; to get muster's version, delete it and run muster install again`,
      );
  }
  const unitsBefore = await ownUnits(context);
  const links = [...boot, ...add, ...redirect, ...drop, ...disable, ...putBack];
  if (enabling.isDisabled) tellDisabled(context);
  if (enabling.missing !== undefined) tellMissing(enabling.missing, context);
  const written = writing.length + redirecting.length;
  if (written + starter.length + links.length === 0 && !last?.step && record?.complete === true) {
    // The Ansible role looks for `nothing to do`, here and in `muster uninstall`.
    context.say('nothing to do, because muster is installed');
    return;
  }
  tellOfOthers(disable, config, context);
  const remember = (files: readonly FileRecord[], complete: boolean): Promise<void> =>
    writeRecord(context.files, { schema: 'muster.install/1', complete, units, files: [...files] });
  const unknown = found.map(({ unit }) => unit).filter(unit => record?.units.includes(unit) !== true);
  const { systemd } = context;
  const enable = (unit: string): Step => ({ line: `enable ${unit}`, run: () => systemd.enable([unit]) });
  await runSteps(
    [
      {
        line:
          unknown.length === 0
            ? undefined
            : `record in ${recordPath} that ${list(unknown)} ${unknown.length === 1 ? 'is' : 'are'} enabled`,
        run: () =>
          remember(
            changes.flatMap(({ intent }) => intent ?? []),
            false,
          ),
      },
      ...starter,
      ...writing,
      ...(written === 0 ? [] : [tryProgram(layout, context)]),
      { line: undefined, run: () => refuseUnloadable(unitsBefore, context) },
      ...boot.map(enable),
      ...redirecting,
      ...putBack.map(enable),
      ...[...add, ...redirect.filter(unit => unit !== decider)].map(unit => redirection(unit, context)),
      ...drop.map(unit => ({
        line: `disable ${unit}, because the prerequisites file does not list it`,
        run: () => systemd.disable([unit]),
      })),
      ...disable.map(({ unit }) => ({ line: `disable ${unit}`, run: () => systemd.disable([unit]) })),
      ...redirect.filter(unit => unit === decider).map(unit => redirection(unit, context)),
      ...(last?.step ? [linksOnDisk(context), last.step] : []),
      { line: 'reload the unit files of systemd', run: () => systemd.reload() },
      { line: undefined, run: () => refuseLeftovers(config, context) },
      {
        line: undefined,
        run: () =>
          remember(
            changes.flatMap(({ result }) => result ?? []),
            true,
          ),
      },
    ],
    context,
  );
}

/** If a prerequisite waits for muster itself, the node could never start its cluster, so the previous autostart stays. */
async function refuseDeadlock(sight: Sight): Promise<void> {
  const deadlock = (await checkDeadlock(sight)).find(({ severity }) => severity === 'error');
  if (deadlock) throw new InstallError('install-deadlock', { deadlock: deadlock.message, remedy: deadlock.remedy });
}

/** A version number does not prove anything, so systemd decides later whether it accepts the units. */
async function tellTooOld(sight: Sight, { commands, say }: InstallContext): Promise<void> {
  const found = await checkVersions(sight, commands, new AbortController().signal);
  for (const { message, remedy } of found) say(`note: ${message}; ${remedy}`);
}

/** Without one of its services, muster would fail at each boot before it starts anything. */
async function refuseUnusable(sight: Sight): Promise<void> {
  const missing = (await checkServiceUnits(sight)).find(({ severity }) => severity === 'error');
  if (missing) throw new InstallError('install-unusable', { missing: missing.message, remedy: missing.remedy });
}

const unitPaths = [guardUnit, unitName].map(name => `/etc/systemd/system/${name}`);

/** Returns the text of the existing units by path. */
async function ownUnits({ files }: InstallContext): Promise<ReadonlyMap<string, string>> {
  const texts = await Promise.all(unitPaths.map(async path => [path, await files.read(path)] as const));
  return new Map(texts.flatMap(([path, text]) => (text === undefined ? [] : [[path, text]])));
}

/**
 * Checks that systemd accepts the units before anything depends on them. An older systemd or a drop-in may make one invalid. A node that already
 * uses muster gets its previous units back.
 */
async function refuseUnloadable(
  before: ReadonlyMap<string, string>,
  { systemd, files }: InstallContext,
): Promise<void> {
  await systemd.reload();
  for (const name of [guardUnit, unitName]) {
    const { loadState, loadError } = await systemd.unit(name);
    if (loadState === 'loaded') continue;
    for (const [path, text] of before) await files.write(path, text, 0o644);
    if (before.size > 0) await systemd.reload();
    throw new InstallError('unit-refused', { unit: name, reason: loadError === '' ? loadState : loadError });
  }
}

function tellDisabled({ say }: InstallContext): void {
  say(
    'note: the cluster is disabled on this node, so muster does not start it at boot; to enable it: systemctl enable pacemaker corosync',
  );
}

/** Without this unit, muster cannot tell whether the cluster is disabled. */
function tellMissing(unit: string, { say }: InstallContext): void {
  say(
    `note: ${unit} is missing or masked, so muster starts the cluster even if it is disabled; once it is there, run muster install again`,
  );
}

/** Names units that are disabled because they would start the cluster. */
function tellOfOthers(found: readonly AutostartUnit[], { services }: Config, { say }: InstallContext): void {
  const own = new Set(services.map(({ unit }) => unit));
  for (const { unit, starts } of found.filter(each => !own.has(each.unit) && each.unit !== each.starts)) {
    say(`note: ${unit} pulls in ${starts}, so it is disabled too; ${howToKeep(unit)}`);
  }
}

type PlannedChange = FileChange & { readonly path: string };

async function planFiles(
  { files }: InstallContext,
  desired: readonly DesiredFile[],
  record: InstallRecord | undefined,
): Promise<PlannedChange[]> {
  const known = new Map((record?.files ?? []).map(file => [file.path, file]));
  const wanted = desired.map(async file => ({
    path: file.path,
    ...(await planFile(files, file, known.get(file.path))),
  }));
  const paths = new Set(desired.map(({ path }) => path));
  const obsolete = [...known.values()]
    .reverse()
    .filter(({ path }) => !paths.has(path))
    .map(async file => ({ path: file.path, intent: file, result: undefined, ...(await planRemoval(files, file)) }));
  return await Promise.all([...wanted, ...obsolete]);
}

/** The starter file belongs to the administrator, so it is never recorded and never removed. */
async function starterSteps(layout: Layout, { files }: InstallContext): Promise<Step[]> {
  if ((await files.type(configPath)) !== undefined) return [];
  return [
    {
      line: `write ${configPath} (a starter file; muster init writes one from the configuration of this node)`,
      run: () => files.write(configPath, starterFile(example, layout), 0o644),
    },
  ];
}

/** Runs the program once, because a broken one must not be the only way to start this node. */
function tryProgram({ command }: Layout, { commands }: InstallContext): Step {
  return {
    line: `try ${command} --version`,
    run: async () => {
      const { exitCode, stderr, spawnError } = await commands.run([command, '--version'], {
        timeout: trialLimit,
        signal: new AbortController().signal,
      });
      if (exitCode !== 0) throw new Error(`the installed program does not run (${spawnError ?? stderr.trim()})`);
    },
  };
}

/** A unit that its vendor enabled in /usr stays enabled, even if it is disabled in /etc. */
async function refuseLeftovers(config: Config, context: InstallContext): Promise<void> {
  const left = await autostart(look(config, context));
  if (left.length === 0) return;
  const names = list(left.map(({ unit }) => unit));
  throw new InstallError('still-enabled', { units: names });
}

function list(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}

// Finds the links that have to change so that muster starts the cluster at boot. Changes nothing.

export interface Enabling {
  /** Units that the boot starts without muster. */
  readonly found: readonly AutostartUnit[];
  /** Units whose start moves from the boot to muster. pacemaker is last, because it also starts corosync. */
  readonly redirect: readonly string[];
  /** Disabled units that muster has to start. pacemaker is first, so that a package never restarts corosync alone. */
  readonly add: readonly string[];
  /** Units that muster has started before, but that are not in the file now. */
  readonly drop: readonly string[];
  /** Units to disable, because they would start the cluster without muster. */
  readonly disable: readonly AutostartUnit[];
  /** Disabled by an earlier version of muster, which started it itself. */
  readonly putBack: readonly string[];
  /** The unit whose links tell whether the cluster is enabled; undefined if it cannot be enabled. */
  readonly decider: string | undefined;
  /** The same unit if it cannot be enabled. */
  readonly missing: string | undefined;
  /** True if the cluster was disabled after muster was installed. It stays disabled. */
  readonly isDisabled: boolean;
}

const unitFolder = byHand.unitFolder;
const pcsd = 'pcsd.service';

async function planEnabling(
  config: Config,
  record: InstallRecord | undefined,
  context: InstallContext,
): Promise<Enabling> {
  const { files, systemd } = context;
  const found = (await autostart(look(config, context))).filter(({ pulledInBy }) => pulledInBy === undefined);
  const past = new Set(found.map(({ unit }) => unit));
  const own = startedByMuster(config);
  const facts = new Map(await Promise.all([...own, pcsd].map(async unit => [unit, await systemd.unit(unit)] as const)));
  const linked = (await files.list(startsFolder)) ?? [];
  const isFirst = (await files.type(conditionPath)) === undefined;
  const known = new Set([...(record?.units ?? []), ...config.services.map(({ unit }) => unit)]);
  // After that, a disabled unit was disabled on purpose.
  const isMissing = (unit: string) => isFirst && known.has(unit) && isDisabled(facts.get(unit));
  const last = lastOfTheCluster(own);
  const isThere = last !== undefined && facts.get(last)?.loadState === 'loaded';
  return {
    found,
    redirect: own.filter(unit => past.has(unit)),
    add: own.filter(isMissing).reverse(),
    drop: linked.filter(unit => !own.includes(unit)),
    disable: found.filter(({ unit }) => !own.includes(unit)),
    putBack: record?.units.includes(pcsd) === true && isMissing(pcsd) ? [pcsd] : [],
    decider: isThere ? last : undefined,
    missing: isThere ? undefined : last,
    isDisabled: !isFirst && last !== undefined && !past.has(last) && isDisabled(facts.get(last)),
  };
}

function isDisabled(unit: UnitFacts | undefined): boolean {
  return unit?.loadState === 'loaded' && unit.unitFileState === 'disabled';
}

/** First `enable` makes the link that the drop-in names, then the links to the boot go. So there is always at least one. */
function redirection(unit: string, { systemd, files }: InstallContext): Step {
  return {
    line: `enable ${unit}, started by muster`,
    async run() {
      await systemd.enable([unit]);
      const { wantedBy, requiredBy, upheldBy } = await systemd.unit(unit);
      const others = (units: readonly string[]) => units.filter(other => other !== pulledInBy(unit));
      for (const other of others(wantedBy)) await files.remove(`${unitFolder}/${other}.wants/${unit}`);
      for (const other of others(requiredBy)) await files.remove(`${unitFolder}/${other}.requires/${unit}`);
      for (const other of others(upheldBy)) await files.remove(`${unitFolder}/${other}.upholds/${unit}`);
    },
  };
}

// Prevents that a package and an installation by hand are mixed without notice.

/** Throws InstallError if the next boot would use another muster than the one installed now. */
async function refuseOther(
  layout: Layout,
  record: InstallRecord | undefined,
  { files }: Pick<InstallContext, 'files'>,
): Promise<void> {
  if (layout !== packaged) {
    const file = `${packaged.unitFolder}/${unitName}`;
    if ((await files.type(file)) !== undefined) {
      throw new InstallError('package-here', { file, command: `${packaged.command} install` });
    }
    return;
  }
  // A unit in /etc overrides the one of the package. It is fine if it runs the program of the package.
  for (const unit of [guardUnit, unitName]) {
    const file = `${byHand.unitFolder}/${unit}`;
    const known = record?.files.find(({ path }) => path === file);
    if (known?.replaced === null && !(await planRemoval(files, known)).kept) continue;
    const text = await files.read(known?.replaced?.backup ?? file);
    const runs = unit === unitName ? packaged.command : packaged.folder;
    // A shell runs both. An older boot unit has no shell.
    const isRun = new RegExp(`^Exec\\w+=(?:.* )?${runs}`, 'm');
    if (text !== undefined && !isRun.test(text)) throw new InstallError('other-unit', { file, unit, runs });
  }
}
