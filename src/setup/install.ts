/**
 * Makes muster start the cluster at boot. The order is safe at every moment: if muster is killed half-way, the node
 * still starts its whole cluster, either as before or through muster.
 *
 * 1. Record every change before making it, so that a second run and an uninstall know the previous state.
 * 2. Write the program and its units. They have no effect until the unit is enabled, and systemd must accept it first.
 * 3. Put muster in front of the daemons (takeover.ts).
 * 4. Disable the timers that used to start the cluster.
 *
 * A package already has the program and its units, so only the node's own files are written. An earlier installation by
 * hand is removed: first its units, so that those of the package take effect, and then its program.
 */
import { earlierStartsTarget, enabledMark } from '../boot/enabled.ts';
import { bootUnit, stopOrderTarget, stopOrderUnit } from '../boot/units.ts';
import { behindTheCluster, clusterDaemons } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { daemonTriggers } from '../findings/autostart.ts';
import { collect, loadEnabled, look, type NodeFacts } from '../findings/node-facts.ts';
import { checkVersions } from '../findings/programs.ts';
import { unitsToStopLater } from '../findings/stop-order.ts';
import { checkDeadlock, checkServiceUnits } from '../findings/units.ts';
import { joinNames } from '../lib/text.ts';
import type { Files } from '../ports.ts';
import type { Change } from './changes.ts';
import { dropInsOf, enforceStopOrder, refreshDropIns } from './drop-ins.ts';
import { planStopOrderRemoval } from './earlier-versions.ts';
import { example, units } from './embedded.ts';
import { programFiles, unitFile, withUnrecorded } from './files.ts';
import { byHand, configPath, layoutOf, packaged, recordPath, starterFile, type Layout } from './layout.ts';
import {
  emptyRecord,
  InstallError,
  planFile,
  planRemoval,
  readRecord,
  recordSteps,
  reloadStep,
  runSteps,
  fileSteps,
  type InstallContext,
  type InstallRecord,
  type Step,
} from './steps.ts';
import { planTakeover } from './takeover.ts';
import { unitFilesOnline, unitStep } from './unit-files.ts';

const { unitFolder } = byHand;

/**
 * Installs muster, and changes nothing if it is installed already. `config` comes from the node's file, or from the
 * starter file if there is none. Throws InstallError.
 */
export async function install(config: Config, context: InstallContext): Promise<void> {
  const { files, systemd, say } = context;
  const node = look(config, context);
  await refuseDeadlock(node);
  await noteOldVersions(node, context);

  const layout = await layoutOf(files, context.program);
  const known = await withUnrecorded((await readRecord(files)) ?? { ...emptyRecord, complete: false }, files);
  await refuseOther(layout, known, files);
  if ((await files.type(enabledMark)) === undefined) await refuseUnusable(config, context);

  await loadEnabled(systemd);
  const triggers = await enabledTriggers(config, context);
  const disabled = new Set([...known.units.filter(unit => unit !== earlierStartsTarget), ...triggers]);
  const record = { ...known, complete: true, units: [...disabled] };

  const unitFiles = unitFilesOnline(context);
  const options = { record, dropIns: await dropInsOf(node), unitFiles, writesUnits: layout !== packaged };
  const takeover = await planTakeover(config, options, context);

  const desired = layout === packaged ? [] : await programFiles(context);
  const isPlanned = (path: string) => [...desired, ...takeover.changes].some(file => file.path === path);
  const obsolete = record.files.filter(({ path }) => !isPlanned(path)).reverse();
  const program = await Promise.all([
    ...desired.map(file => planFile(files, file, record)),
    ...obsolete.map(file => planRemoval(files, file)),
  ]);
  const changes = [...program, ...takeover.changes];

  const disabling = triggers.map(unit => unitStep('disable', unit, unitFiles, 'it starts the cluster without muster'));
  const trial = fileSteps(program).length + takeover.steps.length > 0 ? [tryProgram(layout, context)] : [];
  const preparation = [...(await starterSteps(layout, files)), ...fileSteps(program), ...trial];

  for (const { path } of changes.filter(({ kept }) => kept))
    say(`${path} stays, because it was edited; to get muster's version, delete it; then: muster install`);
  const acceptance = await tryUnits(context);
  for (const note of takeover.notes) say(`note: ${note}`);
  if (preparation.length + disabling.length === 0 && known.complete) {
    // The Ansible role looks for `nothing to do`, here and in `muster uninstall`.
    say('nothing to do, because muster is installed');
    return;
  }

  const [begin, end] = recordSteps(files, record, changes, [...new Set([...takeover.keptDisabled, ...triggers])]);
  const newTriggers = triggers.filter(unit => !known.units.includes(unit));
  const first = namingTriggers(begin, newTriggers);
  const finishing = [reloadStep(context), { run: () => enforceStopOrder(config, context) }];
  const proof = { run: () => refuseLeftovers(config, context) };
  await runSteps(
    [first, ...preparation, acceptance, ...takeover.steps, ...disabling, ...finishing, proof, end],
    context,
  );
}

/** Throws if a prerequisite waits for muster itself, so that the node keeps an autostart that works. */
async function refuseDeadlock(node: NodeFacts): Promise<void> {
  const deadlock = (await checkDeadlock(node)).find(({ severity }) => severity === 'error');
  if (deadlock) throw new InstallError('install-deadlock', { deadlock: deadlock.message, remedy: deadlock.remedy });
}

/** A version number proves nothing, so it only gets a note. systemd decides later whether it accepts the units. */
async function noteOldVersions(node: NodeFacts, { commands, say }: InstallContext): Promise<void> {
  const tooOld = await checkVersions(node, commands, new AbortController().signal);
  for (const { message, remedy } of tooOld) say(`note: ${message}; ${remedy}`);
}

/** Makes the step that writes the record report which triggers it adds, if there are any. */
function namingTriggers(recording: Step, triggers: readonly string[]): Step {
  if (triggers.length === 0) return recording;
  const object = `in ${recordPath} that ${joinNames(triggers)} ${triggers.length === 1 ? 'is' : 'are'} enabled`;
  return { ...recording, change: { verb: 'record', object } };
}

/** Returns the enabled triggers of the daemons. It skips those linked under /usr, which uninstall must not enable. */
async function enabledTriggers(config: Config, context: InstallContext): Promise<string[]> {
  const node = look(config, context);
  const triggers = await daemonTriggers(node);
  return collect(triggers, async unit => ((await node.unit(unit)).unitFileState === 'enabled' ? [unit] : []));
}

/**
 * Writes the stop order for `muster plan --fix`. A node that starts its cluster by hand gets the two units for it too.
 */
export async function fixStopOrder(config: Config, context: InstallContext): Promise<void> {
  const { files, systemd } = context;
  const { loadState, unitFileState } = await systemd.unit(stopOrderUnit);
  if (unitFileState !== 'enabled' && (await unitsToStopLater(look(config, context))).length > 0) {
    const record = (await readRecord(files)) ?? emptyRecord;
    const missing = loadState === 'not-found' ? [stopOrderTarget, stopOrderUnit].map(unitFile) : [];
    const changes = await Promise.all(missing.map(file => planFile(files, file, record)));
    const [begin, end] = recordSteps(files, record, changes);
    const enabling = unitStep('enable', stopOrderUnit, unitFilesOnline(context));
    await runSteps([begin, ...fileSteps(changes), enabling, { run: () => systemd.reload() }, end], context);
  }

  await refreshDropIns(config, context);
  await removeEarlierStopOrder(context);
}

/**
 * Removes the stop order of an earlier version. Nothing updates that, so it would keep a unit that became a resource.
 */
async function removeEarlierStopOrder(context: InstallContext): Promise<void> {
  const record = await readRecord(context.files);
  const changes = await planStopOrderRemoval(record ?? emptyRecord, context.files);
  const removing = fileSteps(changes);
  if (removing.length === 0) return;
  const [, end] = recordSteps(context.files, record ?? emptyRecord, changes);
  await runSteps([...removing, reloadStep(context), ...(record ? [end] : [])], context);
}

/** The starter file belongs to the administrator, so it is never recorded and never removed. */
async function starterSteps(layout: Layout, files: Files): Promise<Step[]> {
  if ((await files.type(configPath)) !== undefined) return [];
  const rest = ' (a starter file; muster init writes one from the configuration of this node)';
  const change: Change = { verb: 'write', object: configPath, rest, isNotable: true };
  return [{ change, run: () => files.write(configPath, starterFile(example, layout), 0o644) }];
}

/** Runs the program once, because a broken one must not be the only way to start this node. */
function tryProgram({ command }: Layout, { commands }: InstallContext): Step {
  const run = async () => {
    const limits = { timeout: 10_000, signal: new AbortController().signal };
    const { exitCode, stderr, spawnError } = await commands.run([command, '--version'], limits);
    if (exitCode !== 0) throw new Error(`the installed program does not run (${spawnError ?? stderr.trim()})`);
  };
  return { change: { verb: 'try', object: `${command} --version` }, run };
}

/**
 * Returns a step that checks that systemd accepts the units before anything depends on them. An older systemd or a
 * drop-in may make one invalid. A node that already uses muster then gets back the units that it has now.
 */
async function tryUnits({ systemd, files }: InstallContext): Promise<Step> {
  const ownUnits = Object.keys(units);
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

/**
 * Throws if a service up to pacemaker is missing, because muster would then start nothing at each boot. An image that
 * has no cluster yet may still get muster first.
 */
async function refuseUnusable(config: Config, context: InstallContext): Promise<void> {
  const later = behindTheCluster(config.services);
  const needed = { ...config, services: config.services.filter(service => !later.includes(service)) };
  const node = look(needed, context);
  const missing = (await checkServiceUnits(node)).find(({ severity }) => severity === 'error');
  const daemons = await Promise.all(clusterDaemons.map(node.unit));
  if (missing && daemons.some(({ unitFileState }) => unitFileState === 'enabled'))
    throw new InstallError('install-unusable', { missing: missing.message, remedy: missing.remedy });
}

/** A unit that its vendor enabled in /usr stays enabled, even if it is disabled in /etc. */
async function refuseLeftovers(config: Config, context: InstallContext): Promise<void> {
  const left = await daemonTriggers(look(config, context));
  if (left.length > 0) throw new InstallError('still-enabled', { units: joinNames(left) });
}

/** Throws if a package and an installation by hand are mixed, so that the next boot would use another muster. */
async function refuseOther(layout: Layout, record: InstallRecord, files: Files): Promise<void> {
  if (layout !== packaged) {
    const file = `${packaged.unitFolder}/${bootUnit}`;
    if ((await files.type(file)) === undefined) return;
    throw new InstallError('package-here', { file, command: `${packaged.command} install` });
  }

  // A unit in /etc overrides the one of the package. It is fine if it runs the program of the package.
  for (const unit of [guardUnit, bootUnit]) {
    const file = `${unitFolder}/${unit}`;
    const known = record.files.find(({ path }) => path === file);
    if (known?.replaced === null && !(await planRemoval(files, known)).kept) continue;
    const text = await files.read(known?.replaced?.backup ?? file);
    const runs = unit === bootUnit ? packaged.command : packaged.folder;
    // Both units run their program through a shell, but an older boot unit runs it directly.
    const isRun = new RegExp(`^Exec\\w+=(?:.* )?${runs}`, 'm');
    if (text !== undefined && !isRun.test(text)) throw new InstallError('other-unit', { file, unit, runs });
  }
}
