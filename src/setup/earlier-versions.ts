/**
 * What earlier versions of muster left on a node. 0.1.0 disabled the daemons. 0.2.0 made `systemctl enable` link them
 * into a target that no boot reaches. Both disabled other units that pull the daemons in.
 */
import { bootLink, earlierStartsTarget, enabledMark } from '../boot/enabled.ts';
import { agentDepsTarget, clusterDaemons, pacemaker, pcsd, qdevice } from '../cluster/units.ts';
import { collect } from '../findings/node-facts.ts';
import type { Files } from '../ports.ts';
import { installedHead } from './files.ts';
import { byHand } from './layout.ts';
import { planRemoval, type FileChange, type InstallRecord, type OfflineContext, type Step } from './steps.ts';
import type { UnitFiles } from './unit-files.ts';

const { unitFolder } = byHand;
const targetPath = `${unitFolder}/${earlierStartsTarget}`;
const linkFolder = `${targetPath}.wants`;
const pacemakerWants = `${unitFolder}/${pacemaker}.wants`;
const stopOrderPath = `${unitFolder}/${agentDepsTarget}.d/50-muster.conf`;

/** True until the node has moved over completely. */
export async function isOfEarlierVersion(record: InstallRecord, files: Files): Promise<boolean> {
  if (!record.complete || (await files.type(targetPath)) !== undefined) return true;
  const mark = await files.read(enabledMark);
  return mark === undefined || mark.includes('ConditionPathExists=');
}

/** The units of the earlier stop order. */
export async function earlierStopOrder(files: Files): Promise<string[]> {
  return (await files.read(stopOrderPath))?.match(/(?<=^After=)\S+/gm) ?? [];
}

export interface Undoing {
  /** Removals of the drop-ins, which have to be gone before `relinking`. */
  readonly removals: readonly FileChange[];
  /** Links each unit that was enabled where its vendor means it. What its administrator has disabled stays disabled. */
  readonly relinking: readonly Step[];
  /** Comes last, because these links tell an interrupted run what was enabled. */
  readonly unlinking: readonly Step[];
}

export async function planUndoing(
  record: InstallRecord,
  unitFiles: UnitFiles,
  context: OfflineContext,
): Promise<Undoing> {
  const { files } = context;
  const hasTarget = (await files.type(targetPath)) !== undefined;
  // The names count, because systemd follows no link to find the unit.
  const linked = ((await files.list(linkFolder)) ?? []).map(unit => ({ unit, link: `${linkFolder}/${unit}` }));
  if (hasTarget && (await files.list(pacemakerWants))?.includes(qdevice))
    linked.push({ unit: qdevice, link: `${pacemakerWants}/${qdevice}` });
  // pacemaker also starts corosync, so a node without the gate never starts corosync alone.
  linked.sort((a, b) => Number(b.unit === pacemaker) - Number(a.unit === pacemaker));

  const relink = async ({ unit, link }: (typeof linked)[number]): Promise<Step> => {
    const canBeEnabled = ['enabled', 'disabled'].includes(await unitFiles.stateOf(unit));
    const run = () => (canBeEnabled ? unitFiles.enable(unit) : copyLink(link, bootLink(unit), context));
    return { line: `enable ${unit} in its usual place`, run };
  };
  const unlink = async () => {
    await files.syncFolder(bootLink(''));
    // `muster uninstall` of 0.1.0 may have enabled the target.
    for (const link of [...linked.map(one => one.link), bootLink(earlierStartsTarget)]) await files.remove(link);
    await files.removeFolder(linkFolder);
    await files.remove(targetPath);
  };
  const line = `remove ${targetPath} and the links into it`;
  return {
    removals: await dropInRemovals(record, files),
    relinking: await Promise.all(linked.map(relink)),
    unlinking: hasTarget || linked.length > 0 ? [{ line, run: unlink }] : [],
  };
}

/** systemd refuses to enable a masked unit, but the unit is to be enabled when somebody unmasks it. */
async function copyLink(from: string, to: string, { commands }: OfflineContext): Promise<void> {
  const limits = { timeout: 30_000, signal: new AbortController().signal };
  const { exitCode, stderr, spawnError } = await commands.run(['cp', '-Pf', '--remove-destination', from, to], limits);
  if (exitCode !== 0) throw new Error(spawnError ?? stderr.trim());
}

/** Finds the drop-ins on the disk, because the record may have been lost. */
async function dropInRemovals(record: InstallRecord, files: Files): Promise<FileChange[]> {
  const folders = ((await files.list(unitFolder)) ?? []).filter(name => name.endsWith('.d') && name !== `${pcsd}.d`);
  return collect(folders, async folder => {
    const path = `${unitFolder}/${folder}/50-muster.conf`;
    const text = await files.read(path);
    const known = record.files.find(file => file.path === path);
    if (text === undefined || (!known && !text.startsWith(installedHead))) return [];
    const planned = known && (await planRemoval(files, known));
    const redirects = text.includes('[Install]');
    if (planned && !(planned.kept && redirects)) return [planned];
    // With this drop-in, `systemctl enable` would link the unit into a target that is gone.
    const line = `remove ${path}${planned ? ', although it was edited' : ''}`;
    return [{ path, intent: known, step: { line, run: () => files.remove(path) } }];
  });
}

const unitFolders = [unitFolder, '/usr/local/lib/systemd/system', '/usr/lib/systemd/system', '/lib/systemd/system'];

/** True for a timer, path or socket unit that does nothing but start a daemon. Reads only files, as a chroot allows. */
export async function onlyStartsDaemon(unit: string, files: Files): Promise<boolean> {
  const [, name] = /^(.+)\.(?:timer|path|socket)$/.exec(unit) ?? [];
  if (name === undefined) return false;
  const texts = await Promise.all(unitFolders.map(folder => files.read(`${folder}/${unit}`)));
  const named = texts.find(text => text !== undefined)?.match(/(?<=^\s*(?:Unit|Service)\s*=\s*)\S+/gm);
  return clusterDaemons.includes(named?.at(-1) ?? `${name}.service`);
}
