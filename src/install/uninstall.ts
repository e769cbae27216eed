/**
 * Restores what `muster install` found, in reverse order. The condition goes first, so that muster starts the cluster until pacemaker is enabled
 * for the boot. Only then is muster disabled. The record goes last, so that an interrupted run can be repeated.
 */
import { stopOrderFolder } from '../cluster/units.ts';
import { lastValidPath } from '../config/last-valid.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import { guardFiles, guardFolder, guardUnit } from '../guard/places.ts';
import { byHand } from './layout.ts';
import { replacedFolder, recordPath, unitName } from './places.ts';
import { planRemoval } from './file-steps.ts';
import { emptyRecord, readRecord, type FileRecord, type InstallRecord } from './record.ts';
import { unrecorded } from './redirect.ts';
import { linkFolders, traceOf, type Trace } from './trace.ts';
import { runSteps, type InstallContext, type Step } from './step.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';

/** Starts and stops nothing. Returns false if a unit could not be enabled again. Throws InstallError. */
export async function uninstall(context: InstallContext): Promise<boolean> {
  const { tree, systemd, say } = context;
  const known = await readRecord(tree);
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

async function removal(file: FileRecord, trace: Trace, { tree }: InstallContext): Promise<Removal> {
  const { path } = file;
  const planned = { path, redirects: trace.redirects(path), ...(await planRemoval(tree, file)) };
  if (!planned.redirects || !planned.kept) return planned;
  return {
    ...planned,
    kept: false,
    step: { line: `remove ${path}, although it was edited`, run: () => tree.remove(path) },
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

async function forget(record: InstallRecord, { tree }: InstallContext): Promise<void> {
  // Outdated records must not hold this node if muster is installed again.
  for (const name of guardFiles) await tree.remove(`${guardFolder}/${name}`);
  await tree.remove(lastValidPath);
  for (const { replaced } of record.files) if (replaced) await tree.remove(replaced.backup);
  const folders = [guardFolder, replacedFolder, byHand.folder, stopOrderFolder, ...linkFolders(record)];
  for (const folder of folders) await tree.removeFolder(folder);
  await tree.remove(recordPath);
}
