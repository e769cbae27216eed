/**
 * Runs the steps of `muster install` and `muster uninstall`. Also keeps the install record
 * (/var/lib/muster/install.json), which lists the changes so that they can be undone.
 */
import { createHash } from 'node:crypto';
import * as z from 'zod/mini';
import type { NodeFactsPorts } from '../../../advice/checks/node-facts.ts';
import { logError } from '../../../lib/debug-log.ts';
import { UserError } from '../../../lib/messages/catalogue.ts';
import { getErrorMessage } from '../../../lib/text/phrasing.ts';
import { installRecordPath } from '../../../system/muster-units.ts';
import type { CommandRunner, FileSystemPort, Ports, RunningProgramFiles } from '../../../system/ports.ts';
import type { Systemd } from '../../../system/systemd/systemd.ts';
import { manPageFolder, replacedFilesBackupFolder } from '../layout.ts';
import { describePlannedChange, type InstallChange } from './changes.ts';

export interface InstallContext {
  readonly systemd: NodeFactsPorts['systemd'] &
    Pick<Systemd, 'unitFiles' | 'enable' | 'disable' | 'reload' | 'start' | 'stop'>;
  readonly files: FileSystemPort;
  readonly commands: CommandRunner;
  readonly clock: Ports['clock'];
  readonly program: RunningProgramFiles;
  /** Returns the texts of muster(8) and muster.yaml(5), in roff. */
  readonly manPages: () => Promise<{ readonly command: string; readonly file: string }>;
  readonly dryRun: boolean;
  /**
   * Prints one line for the administrator. If the line describes an installation step, `change` holds the same
   * information as data.
   */
  readonly printProgress: (line: string, change?: InstallChange) => void;
}

/** What an installation step may use in a chroot, where systemd does not run: files, commands and output. */
export type OfflineInstallContext = Pick<InstallContext, 'files' | 'commands' | 'printProgress'>;

export interface InstallStep {
  /** What the step changes, for the output. It is undefined for a silent step, such as updating install.json. */
  readonly change?: InstallChange | undefined;
  readonly run: () => Promise<void>;
}

/** The installation failed. Nothing was started or stopped. */
export class InstallError extends UserError {
  override readonly name = 'InstallError';
}

/** Runs the installation steps in order, and prints each change once it is made. A dry run only prints the changes. */
export async function runInstallSteps(
  steps: readonly InstallStep[],
  context: Pick<InstallContext, 'dryRun' | 'printProgress'>,
): Promise<void> {
  for (const { change, run } of steps) {
    try {
      if (!context.dryRun) await run();
    } catch (error) {
      if (error instanceof InstallError) throw error;
      const reason = getErrorMessage(error);
      throw new InstallError('install-unfinished', {
        failure: change ? `${describePlannedChange(change)}: ${reason}` : reason,
      });
    }
    if (change) context.printProgress(describePlannedChange(change), change);
  }
}

export function planDaemonReload({ systemd }: InstallContext): InstallStep {
  return { change: { verb: 'reload', object: 'the unit files of systemd' }, run: () => systemd.reload() };
}

/** A file that `muster install` writes. */
export interface FileToInstall {
  readonly path: string;
  /** Describes the file in the output of `muster install`. */
  readonly what: string;
  readonly mode: number;
  readonly sha256: string;
  readonly content: { readonly text: string } | { readonly copyOf: string };
  /** True if an administrator may edit the file. muster keeps an edited file. */
  readonly mayBeEdited?: boolean;
}

export function buildTextFileToInstall(path: string, what: string, text: string, mode = 0o644): FileToInstall {
  return { path, what, mode, sha256: createHash('sha256').update(text).digest('hex'), content: { text } };
}

export interface PlannedFileChange {
  readonly path: string;
  /**
   * The file's entry in install.json while the change is under way, or undefined if the file does not belong to muster.
   */
  readonly intent: InstalledFileRecord | undefined;
  /** The file's entry in install.json after the change, or undefined if it no longer has one. */
  readonly result?: InstalledFileRecord | undefined;
  readonly step?: InstallStep;
  /** True if the administrator has edited the file, so muster neither overwrites nor removes it. */
  readonly kept?: boolean;
}

export function collectFileChangeSteps(changes: readonly PlannedFileChange[]): InstallStep[] {
  return changes.flatMap(({ step }) => step ?? []);
}

/** Plans the writing of a file. The step first saves an older file, so that `muster uninstall` can restore it. */
export async function planFileWrite(
  files: FileSystemPort,
  desired: FileToInstall,
  record: InstallRecord,
): Promise<PlannedFileChange> {
  const { path, mode, sha256, mayBeEdited } = desired;
  const recorded = record.files.find(file => file.path === path);
  const onDisk = await files.digest(path);
  const replaced = replacedBy(path, recorded, onDisk);
  const result = { path, sha256: [sha256], replaced };

  // The file already has the right content. If muster did not write it, it stays out of install.json, so that `muster
  // uninstall` does not remove it.
  if (onDisk?.sha256 === sha256 && onDisk.mode === mode) return { path, intent: recorded, result: recorded && result };
  if (recorded && onDisk && mayBeEdited && isEdited(recorded, onDisk))
    return { path, intent: recorded, result: recorded, kept: true };

  const intent = { ...result, sha256: [...new Set(recorded?.sha256).add(sha256)] };
  // Make the backup whenever the original file is still in place. An interrupted installation may have listed a backup
  // in install.json without making it.
  const toBackUp = replaced && onDisk?.sha256 === replaced.sha256 ? replaced : null;
  return { path, intent, result, step: writeStep(files, desired, toBackUp) };
}

type Replaced = InstalledFileRecord['replaced'];

/** Describes the file that was at `path` before muster, or returns null if there was none. */
function replacedBy(
  path: string,
  recorded: InstalledFileRecord | undefined,
  onDisk: { sha256: string; mode: number } | undefined,
): Replaced {
  if (recorded) return recorded.replaced;
  if (!onDisk) return null;
  const backup = `${replacedFilesBackupFolder}/${path.slice(1).replaceAll('/', '-')}`;
  return { backup, sha256: onDisk.sha256, mode: onDisk.mode };
}

function writeStep(
  files: FileSystemPort,
  { path, what, mode, content }: FileToInstall,
  toBackUp: Replaced,
): InstallStep {
  const run = async () => {
    if (toBackUp) await files.copy(path, toBackUp.backup, toBackUp.mode);
    if ('text' in content) await files.write(path, content.text, mode);
    else await files.copy(content.copyOf, path, mode);
  };

  const aside = toBackUp ? `; the previous file is kept in ${toBackUp.backup}` : '';
  const change: InstallChange = { verb: 'write', object: path, rest: ` (${what})${aside}`, isNotable: aside !== '' };
  return { change, run };
}

/**
 * Plans to remove a file that `muster install` wrote, or to restore the file that it replaced. An edited file stays.
 */
export async function planFileRemoval(
  files: FileSystemPort,
  recorded: InstalledFileRecord,
): Promise<PlannedFileChange> {
  const { path, replaced } = recorded;
  // muster writes no links. npm may have put one in place of a man page.
  if (path.startsWith(manPageFolder) && (await files.entry(path))?.type === 'symlink')
    return { path, intent: recorded };
  const onDisk = await files.digest(path);
  if (onDisk && isEdited(recorded, onDisk)) return { path, intent: recorded, kept: true };
  // Nothing needs undoing if the original file is already back, or if there was no original and muster's file is gone.
  if (onDisk?.sha256 === replaced?.sha256) return { path, intent: recorded };

  const restoring: InstallChange = { verb: 'restore', object: path, rest: ' as it was before muster', isNotable: true };
  const step: InstallStep = replaced
    ? { change: restoring, run: () => files.copy(replaced.backup, path, replaced.mode) }
    : { change: { verb: 'remove', object: path }, run: () => files.remove(path) };
  return { path, intent: recorded, step };
}

function isEdited({ sha256, replaced }: InstalledFileRecord, onDisk: { readonly sha256: string }): boolean {
  return !sha256.includes(onDisk.sha256) && replaced?.sha256 !== onDisk.sha256;
}

// The schemas below describe install.json, which lists what `muster install` did so that `muster uninstall` can undo
// exactly that.

const sha256 = z.string().check(z.regex(/^[0-9a-f]{64}$/));
const fileRecord = z.strictObject({
  path: z.string(),
  /**
   * The checksums of the contents that muster wrote to this file, by which it detects an administrator's edit. During
   * an update the list includes the new content too.
   */
  sha256: z.array(sha256),
  /** The checksum, mode and backup path of the file that muster overwrote, or null if there was none. */
  replaced: z.nullable(z.strictObject({ backup: z.string(), sha256, mode: z.number() })),
});
const schema = z.strictObject({
  schema: z.literal('muster.install/1'),
  /** True once an installation has finished. It is false during one, and after one that was interrupted. */
  complete: z.boolean(),
  /** Units that were enabled before muster, and that it has disabled. */
  units: z.array(z.string()),
  files: z.array(fileRecord),
});

export type InstalledFileRecord = z.infer<typeof fileRecord>;
export type InstallRecord = z.infer<typeof schema>;

/** The content of install.json for a node on which muster has changed nothing. */
export const emptyInstallRecord: InstallRecord = { schema: 'muster.install/1', complete: true, units: [], files: [] };

/**
 * Reads install.json, the list of what `muster install` changed. Returns undefined if there is none, and throws
 * InstallError if it is damaged.
 */
export async function readInstallRecord(files: FileSystemPort): Promise<InstallRecord | undefined> {
  const text = await files.read(installRecordPath, Infinity);
  if (text === undefined) return undefined;
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    logError(error);
    throw new InstallError('install-record', { file: installRecordPath });
  }
}

async function writeInstallRecord(files: FileSystemPort, record: InstallRecord): Promise<void> {
  await files.write(installRecordPath, `${JSON.stringify(record, null, 2)}\n`, 0o644);
}

/**
 * Returns two steps that write install.json, one before and one after the file changes. The first marks the
 * installation as incomplete, so that an interruption shows. The second lists `keptDisabled` as the units that muster
 * has disabled.
 */
export function planInstallRecordWrites(
  files: FileSystemPort,
  record: InstallRecord,
  changes: readonly PlannedFileChange[],
  keptDisabled: readonly string[] = record.units,
): [InstallStep, InstallStep] {
  const others = record.files.filter(file => !changes.some(({ path }) => path === file.path));
  const filesAt = (stage: 'intent' | 'result') => [...others, ...changes.flatMap(change => change[stage] ?? [])];
  const during = { ...record, complete: false, files: filesAt('intent') };
  const after = { ...record, units: [...keptDisabled], files: filesAt('result') };
  return [{ run: () => writeInstallRecord(files, during) }, { run: () => writeInstallRecord(files, after) }];
}
