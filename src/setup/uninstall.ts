/**
 * Takes muster out of the boot. Whatever muster has disabled is enabled first, and only then is muster disabled. The
 * record goes last, so that an interrupted run can be repeated.
 */
import { earlierStartsTarget, enabledMark } from '../boot/enabled.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import { lastValidPath } from '../config/load-config.ts';
import { guardFiles, guardFolder } from '../engine/guard.ts';
import { collect } from '../findings/node-facts.ts';
import type { Files } from '../ports.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';
import { dropInSteps } from './drop-ins.ts';
import { planUndoing } from './earlier-versions.ts';
import { installedHead, nodeFilePaths, unitsToEnable } from './files.ts';
import { byHand, recordPath, replacedFolder } from './layout.ts';
import type { FileRecord, InstallContext, InstallRecord } from './steps.ts';
import { emptyRecord, planRemoval, readRecord, reloadStep, runSteps, stepsOf } from './steps.ts';
import { isOfTheCluster } from './takeover.ts';
import { unitFilesOnline, unitStep } from './unit-files.ts';

/** Starts and stops nothing. Returns false if a unit could not be enabled again. Throws InstallError. */
export async function uninstall(context: InstallContext): Promise<boolean> {
  const { files, systemd, say } = context;
  const unitFiles = unitFilesOnline(context);
  const factsOf = (units: readonly string[]) => Promise.all(units.map(unit => systemd.unit(unit)));
  const known = await readRecord(files);
  const recorded = known ?? emptyRecord;
  const record = { ...recorded, files: [...recorded.files, ...(await unrecorded(recorded, files))] };
  const own = (await factsOf(unitsToEnable.toReversed())).filter(({ unitFileState }) => unitFileState === 'enabled');
  const earlier = await planUndoing(record, unitFiles, context);
  if (!known && own.length + record.files.length + earlier.removals.length === 0) {
    say(`nothing to do, because muster is not installed (there is no ${recordPath})`);
    return true;
  }
  const hasEnabledDaemons = (await files.type(enabledMark)) !== undefined;
  if (!known && !hasEnabledDaemons)
    say(`there is no ${recordPath}, so enable by hand whatever started the cluster before muster`);

  const toEnable = await unitsToGiveBack(record, hasEnabledDaemons, context);
  const others = record.files.filter(file => !earlier.removals.some(({ path }) => path === file.path));
  const removals = await Promise.all(others.map(file => planRemoval(files, file)));
  const steps = [
    ...stepsOf(earlier.removals),
    ...earlier.relinking,
    ...toEnable.map(unit => unitStep('enable', unit, unitFiles)),
    ...own.map(({ name }) => unitStep('disable', name, unitFiles)),
    ...earlier.unlinking,
    ...(await dropInSteps([], files)),
    ...stepsOf(removals),
    reloadStep(context),
    { line: `delete the record of the installation (${recordPath})`, run: () => forget(record, files) },
  ];
  await runSteps(steps, context);
  for (const { path, kept } of [...earlier.removals, ...removals]) if (kept) say(`keep ${path}, because it was edited`);
  say('keep /etc/muster and the reports in /var/lib/muster');
  if (context.dryRun) return true;

  // A unit may have no [Install] section, and have been linked by hand.
  const missing = (await factsOf(toEnable)).filter(({ unitFileState }) => unitFileState !== 'enabled');
  for (const { name } of missing) say(`${name} could not be enabled; see: systemctl status ${name}`);
  return missing.length === 0;
}

/** The units of the record that are to be enabled again. Says why the others are not. */
async function unitsToGiveBack(
  record: InstallRecord,
  hasEnabledDaemons: boolean,
  { systemd, say }: InstallContext,
): Promise<string[]> {
  const whyLeft = ({ name, loadState, unitFileState }: UnitFacts): string | undefined => {
    const again = name === pacemaker ? 'corosync pacemaker' : typed(name);
    if (loadState === 'masked') return `as it is: it is masked; after you have unmasked it: systemctl enable ${again}`;
    if (loadState === 'not-found') return 'as it is: it is not installed';
    const isChosen = hasEnabledDaemons && isOfTheCluster(name) && unitFileState === 'disabled';
    return isChosen ? 'disabled, because it was disabled after muster was installed' : undefined;
  };
  const names = record.units.filter(unit => unit !== earlierStartsTarget);
  // pacemaker also starts corosync, so after the first step the node can start its whole cluster without muster.
  names.sort((a, b) => Number(b === pacemaker) - Number(a === pacemaker));
  const lacksManager = names.includes(pacemaker) && whyLeft(await systemd.unit(pacemaker)) !== undefined;

  const units = await Promise.all(names.map(unit => systemd.unit(unit)));
  return units.flatMap(facts => {
    const { name, requires, requisite, bindsTo, wants, unitFileState } = facts;
    if (unitFileState === 'enabled') return [];
    const startsCorosync = [name, ...requires, ...requisite, ...bindsTo, ...wants].includes(corosync);
    const isHalf = lacksManager && startsCorosync && name !== pacemaker;
    const why = isHalf ? `disabled, because without ${pacemaker} this node would vote but not act` : whyLeft(facts);
    if (why) say(`leave ${name} ${why}`);
    return why ? [] : [name];
  });
}

/** Finds muster's files that are not in the record, because the record was lost. */
function unrecorded(record: InstallRecord, files: Files): Promise<FileRecord[]> {
  const unknown = nodeFilePaths.filter(path => !record.files.some(known => known.path === path));
  return collect(unknown, async path => {
    const isOurs = (await files.read(path))?.startsWith(installedHead) === true;
    const there = isOurs ? await files.digest(path) : undefined;
    return there ? [{ path, sha256: [there.sha256], replaced: null }] : [];
  });
}

async function forget(record: InstallRecord, files: Files): Promise<void> {
  // Outdated records must not hold this node if muster is installed again.
  for (const name of guardFiles) await files.remove(`${guardFolder}/${name}`);
  await files.remove(lastValidPath);
  for (const { replaced } of record.files) if (replaced) await files.remove(replaced.backup);
  const parents = record.files.map(({ path }) => path.slice(0, path.lastIndexOf('/')));
  const dropIns = parents.filter(folder => folder.endsWith('.d') || folder.endsWith('/system-preset'));
  // muster made these folders. Only the empty ones are removed.
  for (const folder of [guardFolder, replacedFolder, byHand.folder, ...dropIns, '/etc/needrestart'])
    await files.removeFolder(folder);
  await files.remove(recordPath);
}
