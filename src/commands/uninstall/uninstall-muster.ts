/**
 * Implements `muster uninstall`. It enables the units that muster had disabled before it disables muster, so that the
 * node can always start its cluster. It deletes its list of changes (install.json) last, so that an interrupted
 * uninstall can be repeated.
 */
import { goodStartRecordPath } from '../../advice/next-boot/last-start/good-start-record.ts';
import { clusterDaemonUnits, corosync, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import { lastValidConfigPath } from '../../config/load/last-valid-copy.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { daemonsEnabledFlagPath, legacyStartsTarget } from '../../start/gate/cluster-enabled.ts';
import { removeLoginMessage } from '../../start/gate/login-message.ts';
import { readParkedUnits, readUnitsThatWaited } from '../../start/gate/parking/parked-list.ts';
import { stopMarkerName } from '../../start/gate/stops/stop-markers.ts';
import { rejoinGuardFileNames, rejoinGuardFolder } from '../../start/rejoin/crash-records.ts';
import { gateUnit, installRecordPath, musterServiceUnit } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { isUp, type UnitFacts } from '../../system/systemd/systemd.ts';
import { planDropInSteps } from '../install/drop-ins.ts';
import { hasLegacyPacemakerCondition, planLegacyCleanup } from '../install/earlier-versions.ts';
import { addUnrecordedFiles, musterUnitsToEnable } from '../install/files.ts';
import { detectInstallPaths, manualInstallPaths, replacedFilesBackupFolder } from '../install/layout.ts';
import { explainRestoringPreInstallBoot, preInstallBootRecordPath } from '../install/old-boot.ts';
import type { InstallContext, InstallRecord, InstallStep } from '../install/steps/steps.ts';
import {
  collectFileChangeSteps,
  emptyInstallRecord,
  planDaemonReload,
  planFileRemoval,
  readInstallRecord,
  runInstallSteps,
} from '../install/steps/steps.ts';
import { createOnlineUnitEnabler, planEnableOrDisable, type UnitEnabler } from '../install/steps/unit-files.ts';
import { isClusterOrPcsdUnit } from '../install/takeover.ts';

/**
 * Uninstalls muster, and starts and stops nothing. Returns false if a unit could not be enabled again. Throws
 * InstallError.
 */
export async function uninstallMuster(context: InstallContext): Promise<boolean> {
  const { files, systemd, printProgress } = context;
  const unitFiles = createOnlineUnitEnabler(context);
  const readUnits = (units: readonly string[]) => Promise.all(units.map(unit => systemd.unit(unit)));

  const known = await readInstallRecord(files);
  const record = await addUnrecordedFiles(known ?? emptyInstallRecord, files);
  const own = await readUnits(musterUnitsToEnable.toReversed());
  const disabling = await flatMapAsync(own, unit => planDisabling(unit, unitFiles, files));
  const earlier = await planLegacyCleanup(record, unitFiles, context);
  const generated = await planDropInSteps([], files);
  if (!known && disabling.length + record.files.length + earlier.removals.length + generated.length === 0) {
    printProgress(`nothing to do, because muster is not installed (there is no ${installRecordPath})`);
    return true;
  }

  // The drop-in 50-enabled.conf shows that `muster install` has enabled the daemons. Look in install.json too, because
  // an interrupted uninstall may have removed the drop-in.
  const wasMarked = record.complete && record.files.some(({ path }) => path === daemonsEnabledFlagPath);
  const hasEnabledDaemons = wasMarked || (await files.type(daemonsEnabledFlagPath)) !== undefined;
  if (!known && !hasEnabledDaemons)
    printProgress(`there is no ${installRecordPath}, so enable by hand whatever started the cluster before muster`);

  const linked = earlier.relinking.map(({ unit }) => unit);
  const { toEnable, toRelink } = await chooseUnitsToRestore(record, linked, hasEnabledDaemons, context);
  const others = record.files.filter(file => !earlier.removals.some(({ path }) => path === file.path));
  const removals = await Promise.all(others.map(file => planFileRemoval(files, file)));

  const wayBack = await explainRestoringPreInstallBoot(hasEnabledDaemons && linked.length === 0, context);

  const steps: InstallStep[] = [
    { run: () => handBackParkedUnits(context) },
    ...collectFileChangeSteps(earlier.removals),
    ...earlier.relinking.filter(({ unit }) => toRelink.includes(unit)),
    ...toEnable.map(unit => planEnableOrDisable('enable', unit, unitFiles)),
    ...disabling,
    ...earlier.unlinking,
    { run: () => removeRunRecords(files) },
    { run: () => removeLoginMessage(context) },
    ...generated,
    ...collectFileChangeSteps(removals),
    planDaemonReload(context),
    {
      change: { verb: 'delete', object: `the record of the installation (${installRecordPath})` },
      run: () => removeInstallRecord(record, files),
    },
  ];
  await runInstallSteps(steps, context);

  for (const { path, kept } of [...earlier.removals, ...removals])
    if (kept) printProgress(`${path} stays, because it was edited`);
  printProgress('/etc/muster and the reports in /var/lib/muster stay');
  if (context.dryRun) {
    for (const line of wayBack) printProgress(line);
    return true;
  }

  // Check that the units are really enabled now. Enabling has no effect on a unit without an [Install] section that
  // somebody had linked by hand.
  const missing = (await readUnits(toEnable)).filter(({ unitFileState }) => unitFileState !== 'enabled');
  for (const { name } of missing)
    printProgress(`${name} could not be enabled; see: systemctl status ${shellQuote(name)}`);
  for (const line of [await describeNextBoot(context), ...wayBack]) printProgress(line);
  return missing.length === 0;
}

async function planDisabling(
  { name, loadState, unitFileState }: UnitFacts,
  unitFiles: UnitEnabler,
  files: FileSystemPort,
): Promise<InstallStep[]> {
  if (unitFileState === 'enabled') return [planEnableOrDisable('disable', name, unitFiles)];
  if (loadState !== 'masked') return [];

  // `systemctl disable` ignores a masked unit, and its links would take effect again after an unmask.
  const { unitFolder } = manualInstallPaths;
  const folders = ((await files.list(unitFolder)) ?? []).filter(folder => folder.endsWith('.wants'));
  return flatMapAsync(folders, async (folder): Promise<InstallStep[]> => {
    const link = `${unitFolder}/${folder}/${name}`;
    if ((await files.entry(link)) === undefined) return [];
    const run = async (): Promise<void> => {
      await files.remove(link);
      await files.removeFolder(`${unitFolder}/${folder}`);
    };
    return [{ change: { verb: 'remove', object: link }, run }];
  });
}

/**
 * Parks the jobs of a boot that still waits, before the gate's file goes. The script also leaves in /run what starts the
 * parked units with the cluster. Its failure must not prevent the removal.
 */
async function handBackParkedUnits({ files, systemd, commands, program }: InstallContext): Promise<void> {
  const [gate, service] = await systemd.list([gateUnit, musterServiceUnit]);
  const isWaiting = gate?.job !== undefined || service?.activeState === 'activating';
  const parked = await readParkedUnits({ files, systemd });
  const waited = await readUnitsThatWaited({ files, systemd });
  const markers = (await systemd.list(clusterDaemonUnits.map(stopMarkerName))).filter(isUp);
  if (!isWaiting && parked.length + waited.length + markers.length === 0) return;
  const { fallback } = await detectInstallPaths(files, program);
  await commands.run(['sh', fallback, 'hand-back'], { timeout: 120_000, signal: new AbortController().signal });
}

async function describeNextBoot({ systemd }: InstallContext): Promise<string> {
  const daemons = await Promise.all([pacemaker, pacemakerRemote, corosync].map(unit => systemd.unit(unit)));
  const [first] = daemons.filter(({ unitFileState }) => unitFileState === 'enabled');
  if (first === undefined) return 'no daemon of the cluster is enabled, so the next boot starts none';
  if (first.name === corosync && daemons[0]?.loadState === 'loaded')
    return 'only corosync is enabled, so from the next boot on it votes without pacemaker; to prevent that: systemctl disable corosync';
  return 'from the next boot on, systemd starts the cluster without muster';
}

interface UnitsToRestore {
  /** The units that `muster install` disabled, and that `muster uninstall` enables again. */
  readonly toEnable: readonly string[];
  /**
   * The units that muster 0.2.0 linked into its own target, and that `muster uninstall` enables in the normal place.
   */
  readonly toRelink: readonly string[];
}

/**
 * Chooses which of the units that muster disabled or relinked `muster uninstall` enables again. It prints why it skips
 * a unit, such as a masked one.
 */
async function chooseUnitsToRestore(
  record: InstallRecord,
  linked: readonly string[],
  hasEnabledDaemons: boolean,
  { systemd, files, printProgress }: InstallContext,
): Promise<UnitsToRestore> {
  const reasonToLeave = ({ name, loadState, unitFileState }: UnitFacts): string | undefined => {
    if (loadState === 'masked')
      return `as it is: it is masked; after you have unmasked it: systemctl enable ${shellQuote(name)}`;
    if (loadState === 'not-found') return 'as it is: it is not installed';
    const isChosen =
      hasEnabledDaemons && isClusterOrPcsdUnit(name) && unitFileState === 'disabled' && !linked.includes(name);
    return isChosen ? 'disabled, because it was disabled after muster was installed' : undefined;
  };

  const names = [...new Set([...record.units, ...linked])].filter(unit => unit !== legacyStartsTarget);
  // Enable pacemaker first, because it pulls in corosync. Even after an interruption, the node then starts its whole
  // cluster without muster.
  names.sort((a, b) => Number(b === pacemaker) - Number(a === pacemaker));
  const hasManager = names.includes(pacemaker) || (await hasLegacyPacemakerCondition(files));
  const lacksManager = hasManager && reasonToLeave(await systemd.unit(pacemaker)) !== undefined;

  const toEnable: string[] = [];
  const toRelink: string[] = [];
  for (const facts of await Promise.all(names.map(unit => systemd.unit(unit)))) {
    const { name, requires, requisite, bindsTo, wants, unitFileState } = facts;
    const isLinked = linked.includes(name);
    if (unitFileState === 'enabled' && !isLinked) continue;

    const startsCorosync = [name, ...requires, ...requisite, ...bindsTo, ...wants].includes(corosync);
    const isHalf = lacksManager && startsCorosync && name !== pacemaker;
    const reason = isHalf
      ? `disabled, because without ${pacemaker} this node would vote but not act`
      : reasonToLeave(facts);
    if (reason) printProgress(`${name} stays ${reason}`);
    else if (isLinked) toRelink.push(name);
    else toEnable.push(name);
  }
  return { toEnable, toRelink };
}

/**
 * Removes the crash records and the saved last valid configuration. An old crash record must not keep this node out of
 * the cluster after a new installation.
 */
async function removeRunRecords(files: FileSystemPort): Promise<void> {
  for (const name of rejoinGuardFileNames) await files.remove(`${rejoinGuardFolder}/${name}`);
  await files.remove(lastValidConfigPath);
  await files.remove(goodStartRecordPath);
}

async function removeInstallRecord(record: InstallRecord, files: FileSystemPort): Promise<void> {
  for (const { replaced } of record.files) if (replaced) await files.remove(replaced.backup);
  const parents = record.files.map(({ path }) => path.slice(0, path.lastIndexOf('/')));
  const dropIns = parents.filter(folder => folder.endsWith('.d') || folder.endsWith('/system-preset'));
  // Remove the folders that muster has created, but only those that are empty.
  for (const folder of [
    rejoinGuardFolder,
    replacedFilesBackupFolder,
    manualInstallPaths.folder,
    ...dropIns,
    '/etc/needrestart',
  ])
    await files.removeFolder(folder);
  await files.remove(preInstallBootRecordPath);
  await files.remove(installRecordPath);
}
