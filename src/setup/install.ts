/**
 * Makes muster start the cluster at boot. The order is safe at every moment: if muster is killed half-way, the node
 * still starts its whole cluster, either as before or through muster.
 *
 * 1. Record every change before making it, so that a second run and an uninstall know the previous state.
 * 2. Write the program and its units. They have no effect until the unit is enabled, and systemd must accept it first.
 * 3. Enable muster before anything else changes. While both are enabled, the node starts as before and muster only
 *    checks it.
 * 4. Keep the services enabled, but started by muster (files.ts). First change what `enable` does, because anybody
 *    may use it at any moment. Then change the links of corosync, and last those of pacemaker, which also starts
 *    corosync.
 * 5. Write the condition last. Until then muster starts the cluster, no matter what is enabled.
 *
 * A package already has the program and its units, so only the node's own files are written. An earlier installation by
 * hand is removed: first its units, so that those of the package take effect, and then its program.
 */
import { conditionPath, startsFolder, startsTarget } from '../cluster/enabled.ts';
import { lastOfTheCluster, pcsd } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { checkVersions } from '../findings/programs.ts';
import { loadEnabled, look } from '../findings/node-facts.ts';
import { autostart, checkDeadlock, checkServiceUnits, howToKeep } from '../findings/units.ts';
import { joinNames } from '../lib/words.ts';
import type { Files } from '../ports.ts';
import { example } from './embedded.ts';
import {
  condition,
  linksOnDisk,
  presetPath,
  programFiles,
  pulledInBy,
  redirections,
  startedByMuster,
  stopOrderFiles,
  targetStep,
} from './files.ts';
import { byHand, configPath, layoutOf, packaged, recordPath, starterFile, unitName, type Layout } from './layout.ts';
import {
  emptyRecord,
  InstallError,
  planFile,
  planRemoval,
  readRecord,
  recordSteps,
  reloadStep,
  runSteps,
  stepsOf,
  unitStep,
  type FileChange,
  type InstallContext,
  type InstallRecord,
  type Step,
} from './steps.ts';

const { unitFolder } = byHand;
const ownUnits = [guardUnit, unitName];

/** Idempotent. `config` comes from the node's file, or from the starter file if there is none. Throws InstallError. */
export async function install(config: Config, context: InstallContext): Promise<void> {
  const { files, systemd, commands, say } = context;
  const node = look(config, context);
  // If a prerequisite waits for muster itself, the node could never start its cluster, so the previous autostart stays.
  const deadlock = (await checkDeadlock(node)).find(({ severity }) => severity === 'error');
  if (deadlock) throw new InstallError('install-deadlock', { deadlock: deadlock.message, remedy: deadlock.remedy });
  // A version number does not prove anything, so systemd decides later whether it accepts the units.
  const tooOld = await checkVersions(node, commands, new AbortController().signal);
  for (const { message, remedy } of tooOld) say(`note: ${message}; ${remedy}`);
  const layout = await layoutOf(files, context.program);
  const record = (await readRecord(files)) ?? { ...emptyRecord, complete: false };
  await refuseOther(layout, record, files);

  const stopOrder = await stopOrderFiles(node);
  const desired = [...(layout === packaged ? [] : await programFiles(context)), ...redirections(config), ...stopOrder];
  await loadEnabled(systemd);
  const links = await planLinks(config, record, context);
  if (links.found.length > 0) await refuseUnusable(config, context);
  if (links.decider !== undefined) desired.push(condition(links.decider));
  const obsolete = record.files.filter(file => !desired.some(({ path }) => path === file.path)).reverse();
  const planned = desired.map(file => planFile(files, file, record));
  const changes = await Promise.all([...planned, ...obsolete.map(file => planRemoval(files, file))]);
  const stepsIn = (phase: Phase) => stepsOf(changes.filter(change => phaseOf(change) === phase));
  // A link to a removed unit of an installation by hand still works, because systemd only uses its name.
  const boot = (await Promise.all(ownUnits.map(name => systemd.unit(name))))
    .filter(({ unitFileState }) => unitFileState !== 'enabled')
    .map(({ name }) => unitStep('enable', name, context));
  const starter = await starterSteps(layout, files);
  const redirecting = [...(await targetStep(files)), ...stepsIn('redirection')];
  const trial = stepsIn('program').length + redirecting.length > 0 ? [tryProgram(layout, context)] : [];
  const last = stepsIn('condition').flatMap(step => [linksOnDisk(files), step]);
  const preparation = [...starter, ...stepsIn('program'), ...trial];
  const takeover = [...boot, ...redirecting, ...links.steps, ...last];

  for (const { path } of changes.filter(({ kept }) => kept))
    say(`keep ${path}, because it was edited; to get muster's version, delete it and run muster install again`);
  const acceptance = await tryUnits(context);
  for (const note of links.notes) say(`note: ${note}`);
  if (preparation.length + takeover.length === 0 && record.complete) {
    // The Ansible role looks for `nothing to do`, here and in `muster uninstall`.
    say('nothing to do, because muster is installed');
    return;
  }
  const units = [...new Set([...record.units, ...links.found, startsTarget])];
  const [begin, end] = recordSteps(files, { ...record, complete: true, units }, changes);
  const unknown = links.found.filter(unit => !record.units.includes(unit));
  const line = `record in ${recordPath} that ${joinNames(unknown)} ${unknown.length === 1 ? 'is' : 'are'} enabled`;
  const first = unknown.length > 0 ? { ...begin, line } : begin;
  const proof = { run: () => refuseLeftovers(config, context) };
  await runSteps([first, ...preparation, acceptance, ...takeover, reloadStep(context), proof, end], context);
}

/** A redirection changes how other units start. It may only be written when muster is enabled. */
type Phase = 'program' | 'redirection' | 'condition';

function phaseOf({ path, result }: FileChange): Phase {
  if (path === conditionPath && result) return 'condition';
  return path === presetPath || path.endsWith('.d/50-muster.conf') ? 'redirection' : 'program';
}

/** The starter file belongs to the administrator, so it is never recorded and never removed. */
async function starterSteps(layout: Layout, files: Files): Promise<Step[]> {
  if ((await files.type(configPath)) !== undefined) return [];
  const line = `write ${configPath} (a starter file; muster init writes one from the configuration of this node)`;
  return [{ line, run: () => files.write(configPath, starterFile(example, layout), 0o644) }];
}

/** Runs the program once, because a broken one must not be the only way to start this node. */
function tryProgram({ command }: Layout, { commands }: InstallContext): Step {
  const run = async () => {
    const limits = { timeout: 10_000, signal: new AbortController().signal };
    const { exitCode, stderr, spawnError } = await commands.run([command, '--version'], limits);
    if (exitCode !== 0) throw new Error(`the installed program does not run (${spawnError ?? stderr.trim()})`);
  };
  return { line: `try ${command} --version`, run };
}

/**
 * The step checks that systemd accepts the units before anything depends on them. An older systemd or a drop-in may
 * make one invalid. A node that already uses muster then gets back the units that it has now.
 */
async function tryUnits({ systemd, files }: InstallContext): Promise<Step> {
  const paths = ownUnits.map(name => `${unitFolder}/${name}`);
  const before = await Promise.all(paths.map(async path => ({ path, text: await files.read(path) })));
  const run = async () => {
    await systemd.reload();
    for (const unit of ownUnits) {
      const { loadState, loadError } = await systemd.unit(unit);
      if (loadState === 'loaded') continue;
      for (const { path, text } of before) if (text !== undefined) await files.write(path, text, 0o644);
      if (before.some(({ text }) => text !== undefined)) await systemd.reload();
      throw new InstallError('unit-refused', { unit, reason: loadError || loadState });
    }
  };
  return { run };
}

interface Links {
  /** Units that the boot starts without muster. */
  readonly found: readonly string[];
  /** The unit whose links tell whether the cluster is enabled; undefined if it cannot be enabled. */
  readonly decider: string | undefined;
  readonly steps: readonly Step[];
  readonly notes: readonly string[];
}

/** Finds the links that have to change so that muster starts the cluster at boot. Changes nothing. */
async function planLinks(config: Config, record: InstallRecord, context: InstallContext): Promise<Links> {
  const { files, systemd } = context;
  const node = look(config, context);
  const enabled = (await autostart(node)).filter(({ pulledInBy }) => pulledInBy === undefined);
  const found = enabled.map(({ unit }) => unit);
  const own = startedByMuster(config);
  const facts = new Map(await Promise.all([...own, pcsd].map(async unit => [unit, await systemd.unit(unit)] as const)));
  const linked = (await files.list(startsFolder)) ?? [];
  const isFirst = (await files.type(conditionPath)) === undefined;
  const known = new Set([...record.units, ...node.services]);
  const isLoaded = (unit: string) => facts.get(unit)?.loadState === 'loaded';
  const isDisabled = (unit: string) => isLoaded(unit) && facts.get(unit)?.unitFileState === 'disabled';
  // After the first installation, a disabled unit was disabled on purpose.
  const isMissing = (unit: string) => isFirst && known.has(unit) && isDisabled(unit);
  const last = lastOfTheCluster(own);
  const decider = last && isLoaded(last) ? last : undefined;
  const redirect = (units: readonly string[]) => units.map(unit => redirection(unit, context));
  const unlisted = linked.filter(unit => !own.includes(unit));
  const others = enabled.filter(({ unit }) => !own.includes(unit));
  const steps = [
    // An earlier version of muster disabled pcsd, and started it itself.
    ...(record.units.includes(pcsd) && isMissing(pcsd) ? [unitStep('enable', pcsd, context)] : []),
    // pacemaker is enabled first, so that a package never restarts corosync alone.
    ...redirect(own.filter(isMissing).reverse()),
    ...redirect(own.filter(unit => found.includes(unit) && unit !== decider)),
    ...unlisted.map(unit => unitStep('disable', unit, context, 'the prerequisites file does not list it')),
    // These would start the cluster without muster.
    ...others.map(({ unit }) => unitStep('disable', unit, context)),
    // The boot loses pacemaker last, because it also starts corosync.
    ...redirect(found.filter(unit => unit === decider)),
  ];

  const notes: string[] = [];
  if (last && !isFirst && !found.includes(last) && isDisabled(last))
    notes.push(
      'the cluster is disabled on this node, so muster does not start it at boot; to enable it: systemctl enable pacemaker corosync',
    );
  // Without this unit, muster cannot tell whether the cluster is disabled.
  if (last && !decider)
    notes.push(
      `${last} is missing or masked, so muster starts the cluster even if it is disabled; once it is there, run muster install again`,
    );
  for (const { unit, starts } of others) {
    if (unit === starts || node.services.includes(unit)) continue;
    notes.push(`${unit} pulls in ${starts}, so it is disabled too; ${howToKeep(unit)}`);
  }
  return { found, decider, steps, notes };
}

/** First `enable` makes the link that the drop-in names, then the links to the boot go. So one is always there. */
function redirection(unit: string, { systemd, files }: InstallContext): Step {
  const run = async () => {
    await systemd.enable([unit]);
    const { wantedBy, requiredBy, upheldBy } = await systemd.unit(unit);
    const others = (units: readonly string[]) => units.filter(other => other !== pulledInBy(unit));
    for (const other of others(wantedBy)) await files.remove(`${unitFolder}/${other}.wants/${unit}`);
    for (const other of others(requiredBy)) await files.remove(`${unitFolder}/${other}.requires/${unit}`);
    for (const other of others(upheldBy)) await files.remove(`${unitFolder}/${other}.upholds/${unit}`);
  };
  return { line: `enable ${unit}, started by muster`, run };
}

/** Without one of its services, muster would fail at each boot before it starts anything. */
async function refuseUnusable(config: Config, context: InstallContext): Promise<void> {
  const missing = (await checkServiceUnits(look(config, context))).find(({ severity }) => severity === 'error');
  if (missing) throw new InstallError('install-unusable', { missing: missing.message, remedy: missing.remedy });
}

/** A unit that its vendor enabled in /usr stays enabled, even if it is disabled in /etc. */
async function refuseLeftovers(config: Config, context: InstallContext): Promise<void> {
  const left = await autostart(look(config, context));
  if (left.length > 0) throw new InstallError('still-enabled', { units: joinNames(left.map(({ unit }) => unit)) });
}

/** Throws if a package and an installation by hand are mixed, so that the next boot would use another muster. */
async function refuseOther(layout: Layout, record: InstallRecord, files: Files): Promise<void> {
  if (layout !== packaged) {
    const file = `${packaged.unitFolder}/${unitName}`;
    if ((await files.type(file)) === undefined) return;
    throw new InstallError('package-here', { file, command: `${packaged.command} install` });
  }
  // A unit in /etc overrides the one of the package. It is fine if it runs the program of the package.
  for (const unit of ownUnits) {
    const file = `${unitFolder}/${unit}`;
    const known = record.files.find(({ path }) => path === file);
    if (known?.replaced === null && !(await planRemoval(files, known)).kept) continue;
    const text = await files.read(known?.replaced?.backup ?? file);
    const runs = unit === unitName ? packaged.command : packaged.folder;
    // A shell runs both. An older boot unit has no shell.
    const isRun = new RegExp(`^Exec\\w+=(?:.* )?${runs}`, 'm');
    if (text !== undefined && !isRun.test(text)) throw new InstallError('other-unit', { file, unit, runs });
  }
}
