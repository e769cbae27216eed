/**
 * Restores what `muster install` found, in reverse order. The condition goes first, so that muster starts the cluster until pacemaker is enabled
 * for the boot. Only then is muster disabled. The record goes last, so that an interrupted run can be repeated.
 */
import { conditionPath, linksOf, startsFolder, startsTarget } from '../cluster/enabled.ts';
import { corosync, lastOfTheCluster, pacemaker, stopOrderFolder } from '../cluster/units.ts';
import { lastValidPath } from '../config/load-config.ts';
import { guardFiles, guardFolder, guardUnit } from '../engine/guard.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';
import { byHand, recordPath, replacedFolder, unitName } from './layout.ts';
import { presetPath, pulledInBy, redirectedBy, targetPath, unrecorded } from './redirect.ts';
import {
  emptyRecord,
  planRemoval,
  readRecord,
  runSteps,
  type FileRecord,
  type InstallContext,
  type InstallRecord,
  type Step,
} from './steps.ts';

/** Starts and stops nothing. Returns false if a unit could not be enabled again. Throws InstallError. */
export async function uninstall(context: InstallContext): Promise<boolean> {
  const { files, systemd, say } = context;
  const known = await readRecord(files);
  const own = await Promise.all([unitName, guardUnit].map(name => systemd.unit(name)));
  const disabling = own
    .filter(({ unitFileState }) => unitFileState === 'enabled')
    .map(({ name }) => ({ line: `disable ${name}`, run: () => systemd.disable([name]) }));
  const recorded = known ?? emptyRecord;
  const record = { ...recorded, files: [...recorded.files, ...(await unrecorded(recorded, context))] };
  if (!known && disabling.length + record.files.length === 0) {
    say(`nothing to do, because muster is not installed (there is no ${recordPath})`);
    return true;
  }
  const trace = await traceOf(record, context);
  if (!known && trace.units.length === 0) {
    say(`there is no ${recordPath}, so enable by hand whatever started the cluster before muster`);
  }
  const details = await Promise.all(pacemakerFirst(trace.units).map(unit => systemd.unit(unit)));
  const manager = details.find(({ name }) => name === pacemaker);
  const hasManager = manager ? isUsable(manager) && !trace.isLeftDisabled(manager) : !trace.isByMuster(pacemaker);
  const enabling = details.flatMap(unit => {
    if (unit === manager || hasManager || !bringsUpCorosync(unit)) return enableAgain(unit, trace, context);
    say(`leave ${unit.name} disabled, because without ${pacemaker} this node would vote but not act`);
    return [];
  });
  const removals = await Promise.all(record.files.map(file => removal(file, trace, context)));
  const steps = (of: typeof removals) => of.flatMap(({ step }) => step ?? []);
  await runSteps(
    [
      // Disable muster first, because without the condition it would start a disabled cluster.
      ...(trace.isClusterDisabled ? disabling : []),
      ...steps(removals.filter(({ redirects }) => redirects)).reverse(),
      ...enabling,
      ...(trace.isClusterDisabled ? [] : disabling),
      ...trace.linkSteps,
      ...steps(removals.filter(({ redirects }) => !redirects)),
      { line: 'reload the unit files of systemd', run: () => systemd.reload() },
      { line: `delete the record of the installation (${recordPath})`, run: () => forget(record, context) },
    ],
    context,
  );
  for (const { path, kept } of removals) if (kept) say(`keep ${path}, because it was edited`);
  say('keep /etc/muster and the reports in /var/lib/muster');
  return (
    context.dryRun ||
    (await allEnabled(
      enabling.map(({ unit }) => unit),
      context,
    ))
  );
}

interface Removal {
  readonly path: string;
  readonly step: Step | undefined;
  readonly kept: boolean;
  /** True while this file makes muster start the unit instead of the boot. */
  readonly redirects: boolean;
}

async function removal(file: FileRecord, trace: Trace, { files }: InstallContext): Promise<Removal> {
  const { path } = file;
  const planned = { path, redirects: trace.redirects(path), ...(await planRemoval(files, file)) };
  if (!planned.redirects || !planned.kept) return planned;
  return {
    ...planned,
    kept: false,
    step: { line: `remove ${path}, although it was edited`, run: () => files.remove(path) },
  };
}

/** pacemaker also starts corosync, so after this step the node can start its whole cluster without muster. */
function pacemakerFirst(units: readonly string[]): string[] {
  const others = units.filter(unit => unit !== pacemaker).reverse();
  return units.includes(pacemaker) ? [pacemaker, ...others] : others;
}

function bringsUpCorosync({ name, requires, requisite, bindsTo, wants }: UnitFacts): boolean {
  return name === corosync || [requires, requisite, bindsTo, wants].some(units => units.includes(corosync));
}

function isUsable({ loadState }: Pick<UnitFacts, 'loadState'>): boolean {
  return loadState !== 'not-found' && loadState !== 'masked';
}

function enableAgain(
  facts: UnitFacts,
  trace: Trace,
  { systemd, say }: InstallContext,
): (Step & { readonly unit: string })[] {
  const { name: unit, loadState, unitFileState } = facts;
  if (!isUsable({ loadState })) {
    const again = unit === pacemaker ? 'corosync pacemaker' : typed(unit);
    const reason =
      loadState === 'masked'
        ? `it is masked; after you have unmasked it: systemctl enable ${again}`
        : 'it is not installed';
    say(`leave ${unit} as it is: ${reason}`);
    return [];
  }
  if (trace.isLeftDisabled(facts)) {
    say(`leave ${unit} disabled, because it was disabled after muster was installed`);
    return [];
  }
  if (unitFileState === 'enabled' && !trace.isByMuster(unit)) return [];
  return [{ unit, line: `enable ${unit}`, run: () => systemd.enable([unit]) }];
}

/** Names units that cannot be enabled, for example because they have no [Install] section and were linked by hand. */
async function allEnabled(units: readonly string[], { systemd, say }: InstallContext): Promise<boolean> {
  const details = await Promise.all(units.map(unit => systemd.unit(unit)));
  const missing = details.filter(({ unitFileState }) => unitFileState !== 'enabled').map(({ name }) => name);
  for (const name of missing) {
    say(`${name} could not be enabled; see: systemctl status ${name}`);
  }
  return missing.length === 0;
}

async function forget(record: InstallRecord, { files }: InstallContext): Promise<void> {
  // Outdated records must not hold this node if muster is installed again.
  for (const name of guardFiles) await files.remove(`${guardFolder}/${name}`);
  await files.remove(lastValidPath);
  for (const { replaced } of record.files) if (replaced) await files.remove(replaced.backup);
  const folders = [guardFolder, replacedFolder, byHand.folder, stopOrderFolder, ...linkFolders(record)];
  for (const folder of folders) await files.removeFolder(folder);
  await files.remove(recordPath);
}

// Reads from the record and the links what an installation has changed, so that it can be undone.

interface Trace {
  /** Units that were enabled before muster, and those that muster starts now. */
  readonly units: readonly string[];
  readonly isClusterDisabled: boolean;
  readonly linkSteps: readonly Step[];
  /** True if the file makes muster start a unit instead of the boot. */
  redirects(path: string): boolean;
  /** True if the unit is enabled, but muster starts it. */
  isByMuster(unit: string): boolean;
  /** True if an administrator has disabled the unit, because muster had left it enabled. */
  isLeftDisabled(unit: Pick<UnitFacts, 'name' | 'unitFileState'>): boolean;
}

const unitFolder = byHand.unitFolder;

async function traceOf(record: InstallRecord, context: InstallContext): Promise<Trace> {
  const { files, systemd } = context;
  const redirected = record.files.flatMap(({ path }) => redirectedBy(path) ?? []);
  const linked = (await files.list(startsFolder)) ?? [];
  const withPacemaker = (await files.list(`${unitFolder}/${pacemaker}.wants`)) ?? [];
  const enabled = [...linked, ...withPacemaker.filter(unit => redirected.includes(unit))];
  // An unfinished installation may have disabled units itself.
  const isWhole = record.complete && record.files.some(({ path }) => path === conditionPath);
  const decider = lastOfTheCluster(redirected);
  const links = isWhole && decider !== undefined ? linksOf(decider) : [];
  const types = await Promise.all(links.map(link => files.type(link)));
  const ours = new Set([
    ...linked.map(unit => `${startsFolder}/${unit}`),
    ...redirected.map(unit => `${unitFolder}/${pulledInBy(unit)}.wants/${unit}`),
  ]);
  const removeLinks = async () => {
    // `muster uninstall` of 0.1.0 may have enabled this target.
    if ((await systemd.unit(startsTarget)).unitFileState === 'enabled') await systemd.disable([startsTarget]);
    for (const link of ours) await files.remove(link);
    await files.remove(targetPath);
  };
  const isThere = (await files.digest(targetPath)) !== undefined;
  return {
    units: [...new Set([...record.units, ...enabled])].filter(unit => unit !== startsTarget),
    isClusterDisabled: types.length > 0 && types.every(type => type === undefined),
    linkSteps: isThere ? [{ line: `remove ${targetPath} and the links into it`, run: removeLinks }] : [],
    redirects: path => path === conditionPath || redirectedBy(path) !== undefined,
    isByMuster: unit => linked.includes(unit) || redirected.includes(unit),
    isLeftDisabled: ({ name, unitFileState }) =>
      isWhole && unitFileState === 'disabled' && (redirected.includes(name) || name === 'pcsd.service'),
  };
}

/** Folders that muster made. They are removed when they are empty. */
function linkFolders({ files }: InstallRecord): string[] {
  const folders = files.map(({ path }) => path.slice(0, path.lastIndexOf('/')));
  const dropIns = folders.filter(folder => folder.endsWith('.d') || presetPath.startsWith(`${folder}/`));
  return [...new Set([...dropIns, startsFolder, `${unitFolder}/${pacemaker}.wants`])];
}
