/**
 * Restores what `muster install` found, in reverse order. The condition goes first, so that muster starts the cluster
 * until pacemaker is enabled for the boot. Only then is muster disabled. The record goes last, so that an interrupted
 * run can be repeated.
 */
import { conditionPath, linksOf, startsFolder, startsTarget } from '../cluster/enabled.ts';
import { corosync, lastOfTheCluster, pacemaker, pcsd, stopOrderFolder } from '../cluster/units.ts';
import { lastValidPath } from '../config/load-config.ts';
import { guardFiles, guardFolder, guardUnit } from '../engine/guard.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';
import { byHand, recordPath, replacedFolder, unitName } from './layout.ts';
import { presetPath, pulledInBy, redirectedBy, targetPath, unrecorded } from './files.ts';
import type { FileChange, FileRecord, InstallContext, InstallRecord, Step } from './steps.ts';
import { emptyRecord, planRemoval, readRecord, reloadStep, runSteps, stepsOf, unitStep } from './steps.ts';

const pacemakerWants = `${byHand.unitFolder}/${pacemaker}.wants`;

/** Starts and stops nothing. Returns false if a unit could not be enabled again. Throws InstallError. */
export async function uninstall(context: InstallContext): Promise<boolean> {
  const { files, systemd, say } = context;
  const factsOf = (units: readonly string[]) => Promise.all(units.map(unit => systemd.unit(unit)));
  const known = await readRecord(files);
  const own = (await factsOf([unitName, guardUnit])).filter(({ unitFileState }) => unitFileState === 'enabled');
  const disabling = own.map(({ name }) => unitStep('disable', name, context));
  const recorded = known ?? emptyRecord;
  const record = { ...recorded, files: [...recorded.files, ...(await unrecorded(recorded, files))] };
  if (!known && disabling.length + record.files.length === 0) {
    say(`nothing to do, because muster is not installed (there is no ${recordPath})`);
    return true;
  }
  const trace = await traceOf(record, context);
  if (!known && trace.units.length === 0) {
    say(`there is no ${recordPath}, so enable by hand whatever started the cluster before muster`);
  }
  const toEnable = unitsToEnable(await factsOf(trace.units), trace, context);
  const enabling = toEnable.map(unit => unitStep('enable', unit, context));
  const removals = await Promise.all(record.files.map(file => removal(file, context)));
  const steps = [
    // Disable muster first, because without the condition it would start a disabled cluster.
    ...(trace.isClusterDisabled ? disabling : []),
    ...stepsOf(removals.filter(({ path }) => redirects(path))).reverse(),
    ...enabling,
    ...(trace.isClusterDisabled ? [] : disabling),
    ...trace.linkSteps,
    ...stepsOf(removals.filter(({ path }) => !redirects(path))),
    reloadStep(context),
    { line: `delete the record of the installation (${recordPath})`, run: () => forget(record, context) },
  ];
  await runSteps(steps, context);
  for (const { path, kept } of removals) if (kept) say(`keep ${path}, because it was edited`);
  say('keep /etc/muster and the reports in /var/lib/muster');
  if (context.dryRun) return true;
  // A unit may have no [Install] section, and have been linked by hand.
  const missing = (await factsOf(toEnable)).filter(({ unitFileState }) => unitFileState !== 'enabled');
  for (const { name } of missing) say(`${name} could not be enabled; see: systemctl status ${name}`);
  return missing.length === 0;
}

/** True if the file makes muster start a unit instead of the boot. */
function redirects(path: string): boolean {
  return path === conditionPath || redirectedBy(path) !== undefined;
}

async function removal(file: FileRecord, { files }: InstallContext): Promise<FileChange> {
  const planned = await planRemoval(files, file);
  const step = { line: `remove ${file.path}, although it was edited`, run: () => files.remove(file.path) };
  return planned.kept && redirects(file.path) ? { ...planned, kept: false, step } : planned;
}

/** Says why the others are not enabled. */
function unitsToEnable(units: readonly UnitFacts[], trace: Trace, { say }: InstallContext): string[] {
  const whyLeft = (facts: UnitFacts) => {
    const again = facts.name === pacemaker ? 'corosync pacemaker' : typed(facts.name);
    if (facts.loadState === 'masked')
      return `as it is: it is masked; after you have unmasked it: systemctl enable ${again}`;
    if (facts.loadState === 'not-found') return 'as it is: it is not installed';
    return trace.isLeftDisabled(facts) ? 'disabled, because it was disabled after muster was installed' : undefined;
  };
  const manager = units.find(({ name }) => name === pacemaker);
  const hasManager = manager ? !whyLeft(manager) : !trace.isByMuster(pacemaker);
  return units.flatMap(facts => {
    const { name, requires, requisite, bindsTo, wants, unitFileState } = facts;
    const startsCorosync = [name, ...requires, ...requisite, ...bindsTo, ...wants].includes(corosync);
    const isHalf = startsCorosync && facts !== manager && !hasManager;
    const why = isHalf ? `disabled, because without ${pacemaker} this node would vote but not act` : whyLeft(facts);
    if (why) say(`leave ${name} ${why}`);
    return why || (unitFileState === 'enabled' && !trace.isByMuster(name)) ? [] : name;
  });
}

async function forget(record: InstallRecord, { files }: InstallContext): Promise<void> {
  // Outdated records must not hold this node if muster is installed again.
  for (const name of guardFiles) await files.remove(`${guardFolder}/${name}`);
  await files.remove(lastValidPath);
  for (const { replaced } of record.files) if (replaced) await files.remove(replaced.backup);
  const parents = record.files.map(({ path }) => path.slice(0, path.lastIndexOf('/')));
  const dropIns = parents.filter(folder => folder.endsWith('.d') || presetPath.startsWith(`${folder}/`));
  // muster made these folders. Only the empty ones are removed.
  const made = [guardFolder, replacedFolder, byHand.folder, stopOrderFolder, ...dropIns, startsFolder, pacemakerWants];
  for (const folder of made) await files.removeFolder(folder);
  await files.remove(recordPath);
}

/** What an installation has changed, by its record and the links. */
interface Trace {
  /** Units that were enabled before muster, and those that muster starts now, in the order in which to enable them. */
  readonly units: readonly string[];
  readonly isClusterDisabled: boolean;
  readonly linkSteps: readonly Step[];
  /** True if the unit is enabled, but muster starts it. */
  isByMuster(unit: string): boolean;
  /** True if an administrator has disabled the unit, because muster had left it enabled. */
  isLeftDisabled(unit: UnitFacts): boolean;
}

async function traceOf(record: InstallRecord, { files, systemd }: InstallContext): Promise<Trace> {
  const redirected = record.files.flatMap(({ path }) => redirectedBy(path) ?? []);
  const linked = (await files.list(startsFolder)) ?? [];
  const withPacemaker = ((await files.list(pacemakerWants)) ?? []).filter(unit => redirected.includes(unit));
  const units = [...new Set([...record.units, ...linked, ...withPacemaker])].filter(unit => unit !== startsTarget);
  // An unfinished installation may have disabled units itself.
  const isWhole = record.complete && record.files.some(({ path }) => path === conditionPath);
  const decider = lastOfTheCluster(redirected);
  const links = await Promise.all(isWhole && decider ? linksOf(decider).map(link => files.type(link)) : []);
  const removeLinks = async () => {
    // `muster uninstall` of 0.1.0 may have enabled this target.
    if ((await systemd.unit(startsTarget)).unitFileState === 'enabled') await systemd.disable([startsTarget]);
    const ours = redirected.map(unit => `${byHand.unitFolder}/${pulledInBy(unit)}.wants/${unit}`);
    for (const link of new Set([...linked.map(unit => `${startsFolder}/${unit}`), ...ours])) await files.remove(link);
    await files.remove(targetPath);
  };
  const isThere = (await files.digest(targetPath)) !== undefined;
  return {
    // pacemaker also starts corosync, so after the first step the node can start its whole cluster without muster.
    units: [...units.filter(unit => unit === pacemaker), ...units.filter(unit => unit !== pacemaker).reverse()],
    isClusterDisabled: links.length > 0 && links.every(type => type === undefined),
    linkSteps: isThere ? [{ line: `remove ${targetPath} and the links into it`, run: removeLinks }] : [],
    isByMuster: unit => linked.includes(unit) || redirected.includes(unit),
    isLeftDisabled: unit => isWhole && unit.unitFileState === 'disabled' && [...redirected, pcsd].includes(unit.name),
  };
}
