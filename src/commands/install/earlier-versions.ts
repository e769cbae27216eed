/**
 * Finds and undoes what earlier versions of muster left on a node. 0.1.0 disabled the daemons. 0.2.0 made `systemctl
 * enable` link them into a target that no boot reaches. Both disabled other units that pull the daemons in.
 */
import { clusterDaemonUnits, pacemaker, pcsd, qdevice, resourceAgentsDepsTarget } from '../../cluster/unit-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { daemonsEnabledFlagPath, enablementSymlinkPath, legacyStartsTarget } from '../../start/gate/cluster-enabled.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { isWrittenByMuster } from './files.ts';
import { manualInstallPaths } from './layout.ts';
import type { InstallChange } from './steps/changes.ts';
import {
  planFileRemoval,
  type InstallRecord,
  type InstallStep,
  type OfflineInstallContext,
  type PlannedFileChange,
} from './steps/steps.ts';
import type { UnitEnabler } from './steps/unit-files.ts';

const { unitFolder } = manualInstallPaths;
const targetPath = `${unitFolder}/${legacyStartsTarget}`;
const linkFolder = `${targetPath}.wants`;
const pacemakerWants = `${unitFolder}/${pacemaker}.wants`;
const stopOrderPath = `${unitFolder}/${resourceAgentsDepsTarget}.d/50-muster.conf`;

/**
 * True if the systemd target exists into which muster 0.2.0 linked the cluster daemons. That identifies a 0.2.0
 * installation even if install.json is lost.
 */
export async function hasLegacyStartsTarget(files: FileSystemPort): Promise<boolean> {
  return (await files.type(targetPath)) !== undefined;
}

/** True if muster 0.2.0 left a drop-in that lets muster.service run only while pacemaker is enabled. */
export async function hasLegacyPacemakerCondition(files: FileSystemPort): Promise<boolean> {
  return (await files.read(daemonsEnabledFlagPath))?.includes(`.wants/${pacemaker}`) === true;
}

/** True until the node has been migrated completely from an earlier version. */
export async function needsMigration(record: InstallRecord, files: FileSystemPort): Promise<boolean> {
  if (!record.complete || (await hasLegacyStartsTarget(files))) return true;
  const mark = await files.read(daemonsEnabledFlagPath);
  return mark === undefined || mark.includes('ConditionPathExists=');
}

/**
 * True if the administrator keeps a copy of an old muster.service whose sandbox hides files from muster. `muster
 * install` does not replace such a copy.
 */
export async function keepsLegacySandboxedUnit(
  record: InstallRecord,
  writesUnits: boolean,
  files: FileSystemPort,
): Promise<boolean> {
  const path = `${unitFolder}/${musterServiceUnit}`;
  if (!(await files.read(path))?.includes('BindReadOnlyPaths=/:/run/muster/view')) return false;
  const known = record.files.find(file => file.path === path);
  if (known === undefined) return !writesUnits;
  return (await planFileRemoval(files, known)).kept === true;
}

/**
 * Returns the units that stop after pacemaker at shutdown, according to the drop-in (50-muster.conf) of an earlier
 * muster version.
 */
export async function readLegacyStopOrder(files: FileSystemPort): Promise<string[]> {
  return (await files.read(stopOrderPath))?.match(/(?<=^After=)\S+/gm) ?? [];
}

/**
 * Plans the removal of the drop-in with which an earlier muster version stopped units after pacemaker. An edited
 * drop-in stays.
 */
export function planLegacyStopOrderRemoval(record: InstallRecord, files: FileSystemPort): Promise<PlannedFileChange[]> {
  return planDropInRemoval(stopOrderPath, record, files);
}

interface RelinkStep extends InstallStep {
  readonly unit: string;
}

interface LegacyCleanupPlan {
  /**
   * The changes that remove the drop-ins of earlier muster versions. They must come before units are enabled again,
   * because those drop-ins make `systemctl enable` link units into the wrong target.
   */
  readonly removals: readonly PlannedFileChange[];
  /**
   * The steps that take each unit that muster 0.2.0 had linked into its own target, and enable it in the normal place.
   * Disabled units stay disabled.
   */
  readonly relinking: readonly RelinkStep[];
  /**
   * The steps that delete the systemd target of muster 0.2.0 and its .wants links. They come last, because an
   * interrupted migration needs those links to know which units were enabled.
   */
  readonly unlinking: readonly InstallStep[];
}

export async function planLegacyCleanup(
  record: InstallRecord,
  unitFiles: UnitEnabler,
  context: OfflineInstallContext,
): Promise<LegacyCleanupPlan> {
  const { files } = context;
  const hasTarget = await hasLegacyStartsTarget(files);
  // The name of a link in a .wants folder identifies the unit. systemd ignores where the link points, so muster does
  // too.
  const linked = ((await files.list(linkFolder)) ?? []).map(unit => ({ unit, link: `${linkFolder}/${unit}` }));
  if (hasTarget && (await files.list(pacemakerWants))?.includes(qdevice))
    linked.push({ unit: qdevice, link: `${pacemakerWants}/${qdevice}` });
  // Enable pacemaker first, because it pulls in corosync. An interruption then cannot leave a node that boots corosync
  // without pacemaker.
  linked.sort((a, b) => Number(b.unit === pacemaker) - Number(a.unit === pacemaker));

  const relink = async ({ unit, link }: (typeof linked)[number]): Promise<RelinkStep> => {
    const canBeEnabled = ['enabled', 'disabled'].includes(await unitFiles.stateOf(unit));
    const run = () => (canBeEnabled ? unitFiles.enable(unit) : copyLink(link, enablementSymlinkPath(unit), context));
    return { unit, change: { verb: 'enable', object: unit, rest: ' in its usual place' }, run };
  };
  const unlink = async () => {
    await files.syncFolder(enablementSymlinkPath(''));
    // Also remove the boot link of the old target itself, which `muster uninstall` 0.1.0 may have created.
    for (const link of [...linked.map(entry => entry.link), enablementSymlinkPath(legacyStartsTarget)])
      await files.remove(link);
    await files.removeFolder(linkFolder);
    await files.remove(targetPath);
  };

  const change: InstallChange = { verb: 'remove', object: targetPath, rest: ' and the links into it' };
  return {
    removals: await planDropInRemovals(record, files),
    relinking: await Promise.all(linked.map(relink)),
    unlinking: hasTarget || linked.length > 0 ? [{ change, run: unlink }] : [],
  };
}

/**
 * Enables a masked unit by copying its .wants link, because `systemctl enable` refuses masked units. The unit then
 * starts at boot once somebody unmasks it.
 */
async function copyLink(from: string, to: string, { commands }: OfflineInstallContext): Promise<void> {
  const limits = { timeout: 30_000, signal: new AbortController().signal };
  const { exitCode, stderr, spawnError } = await commands.run(['cp', '-Pf', '--remove-destination', from, to], limits);
  if (exitCode !== 0) throw new Error(spawnError ?? stderr.trim());
}

/**
 * Plans the removal of the 50-muster.conf drop-ins of earlier muster versions. It searches /etc/systemd/system as well
 * as install.json, because that list may have been lost.
 */
async function planDropInRemovals(record: InstallRecord, files: FileSystemPort): Promise<PlannedFileChange[]> {
  const folders = ((await files.list(unitFolder)) ?? []).filter(name => name.endsWith('.d'));
  const onDisk = folders.map(folder => `${unitFolder}/${folder}/50-muster.conf`);
  const paths = [...new Set([...onDisk, ...record.files.map(({ path }) => path)])];
  const earlier = paths.filter(path => path.endsWith('.d/50-muster.conf') && !path.includes(`/${pcsd}.d/`));
  const changes = await flatMapAsync(earlier, path => planDropInRemoval(path, record, files));
  return changes.map(change => withFolder(change, files));
}

/** Extends the removal of a drop-in, so that its folder is removed too once it is empty. */
function withFolder(change: PlannedFileChange, files: FileSystemPort): PlannedFileChange {
  const { path, step } = change;
  if (!step) return change;
  const run = async () => {
    await step.run();
    await files.removeFolder(path.slice(0, path.lastIndexOf('/')));
  };
  return { ...change, step: { ...step, run } };
}

async function planDropInRemoval(
  path: string,
  record: InstallRecord,
  files: FileSystemPort,
): Promise<PlannedFileChange[]> {
  const text = await files.read(path);
  const known = record.files.find(file => file.path === path);
  if (!known && !isWrittenByMuster(text)) return [];

  const planned = known && (await planFileRemoval(files, known));
  if (planned && !planned.kept) return [planned];
  // Keep a drop-in that the administrator has edited, and keep its entry in install.json. Only the checksum there shows
  // the next `muster install` that it was edited.
  if (planned && !text?.includes('[Install]')) return [{ ...planned, result: known }];

  // Remove even an edited drop-in if it has an [Install] section. Otherwise `systemctl enable` would link the unit into
  // the deleted target of muster 0.2.0.
  const edited = planned && { rest: ', although it was edited', isNotable: true };
  const change: InstallChange = { verb: 'remove', object: path, ...edited };
  return [{ path, intent: known, step: { change, run: () => files.remove(path) } }];
}

const unitFolders = [unitFolder, '/usr/local/lib/systemd/system', '/usr/lib/systemd/system', '/lib/systemd/system'];

/**
 * True for a timer, path or socket unit that triggers a cluster daemon. It reads unit files instead of asking systemd,
 * so that it works in a chroot.
 */
export async function isClusterDaemonTrigger(unit: string, files: FileSystemPort): Promise<boolean> {
  const [, name] = /^(.+)\.(?:timer|path|socket)$/.exec(unit) ?? [];
  if (name === undefined) return false;

  const names = [...new Set([unit, unit.replace(/@.*\./, '@.')])];
  const paths = names.flatMap(fileName => unitFolders.map(folder => `${folder}/${fileName}`));
  const unitFile = (await Promise.all(paths.map(path => files.read(path)))).find(text => text !== undefined);
  const dropIns = await flatMapAsync(paths, path => readDropIns(`${path}.d`, files));
  const named = [unitFile, ...dropIns].join('\n').match(/(?<=^\s*(?:Unit|Service)\s*=[ \t]*)\S+/gm);
  return (named ?? [`${name}.service`]).some(triggered => clusterDaemonUnits.includes(triggered));
}

async function readDropIns(folder: string, files: FileSystemPort): Promise<string[]> {
  const names = ((await files.list(folder)) ?? []).filter(name => name.endsWith('.conf'));
  return Promise.all(names.map(async name => (await files.read(`${folder}/${name}`)) ?? ''));
}
