/** The steps that change a node, and the record by which they can be undone. */
import { createHash } from 'node:crypto';
import * as z from 'zod/mini';
import type { SightPorts } from '../findings/sight.ts';
import { messageOf } from '../lib/words.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Commands, Files, Program } from '../ports.ts';
import type { Systemd } from '../systemd/systemd.ts';
import { recordPath, replacedFolder } from './layout.ts';

export interface ManPages {
  readonly command: string;
  readonly file: string;
}

export interface InstallContext {
  readonly systemd: SightPorts['systemd'] & Pick<Systemd, 'unitFiles' | 'enable' | 'disable' | 'reload'>;
  readonly files: Files;
  readonly commands: Commands;
  readonly program: Program;
  /** muster(8) and muster.yaml(5), in roff. */
  readonly manPages: () => Promise<ManPages>;
  readonly dryRun: boolean;
  /** Prints one line about a step. */
  readonly say: (line: string) => void;
}

export interface Step {
  /** Undefined for bookkeeping, which is not printed. */
  readonly line: string | undefined;
  readonly run: () => Promise<void>;
}

/** The installation failed. Nothing was started or stopped. */
export class InstallError extends ToldError {
  override readonly name = 'InstallError';
}

/** Prints each line after its step. A dry run prints all lines and does nothing. */
export async function runSteps(
  steps: readonly Step[],
  { dryRun, say }: Pick<InstallContext, 'dryRun' | 'say'>,
): Promise<void> {
  for (const { line, run } of steps) {
    if (!dryRun) {
      try {
        await run();
      } catch (error) {
        if (error instanceof InstallError) throw error;
        const reason = messageOf(error);
        const failure = line === undefined ? reason : `${line}: ${reason}`;
        throw new InstallError('install-unfinished', { failure });
      }
    }
    if (line !== undefined) say(line);
  }
}

export interface FileChange {
  /** The entry of the record before the change; undefined if the file is not muster's. */
  readonly intent: FileRecord | undefined;
  /** The entry of the record after the change. */
  readonly result: FileRecord | undefined;
  readonly step: Step | undefined;
  /** True if the file was edited. It stays unchanged. */
  readonly kept: boolean;
}

/** Writes a file. An older file is kept first, so that `muster uninstall` can restore it. */
export async function planFile(files: Files, desired: DesiredFile, known: FileRecord | undefined): Promise<FileChange> {
  const there = await files.digest(desired.path);
  const result: FileRecord = { path: desired.path, sha256: [desired.sha256], replaced: known?.replaced ?? null };
  if (there?.sha256 === desired.sha256 && there.mode === desired.mode) {
    // An identical file of someone else is not muster's, and must not be removed later.
    return { intent: known, result: known && result, step: undefined, kept: false };
  }
  if (known && there && desired.mayBeEdited && !isOurs(known, there.sha256)) {
    return { intent: known, result: known, step: undefined, kept: true };
  }
  const replaced = known ? known.replaced : there ? setAside(desired.path, there) : null;
  const final = { ...result, replaced };
  const intent = { ...final, sha256: [...new Set([...(known?.sha256 ?? []), desired.sha256])] };
  // After an interrupted installation, the record may name a backup that does not exist. The original is still in place then.
  const toSetAside = replaced && there?.sha256 === replaced.sha256 ? replaced : undefined;
  const run = async () => {
    if (toSetAside) await files.copy(desired.path, toSetAside.backup, toSetAside.mode);
    if ('text' in desired.content) await files.write(desired.path, desired.content.text, desired.mode);
    else await files.copy(desired.content.copyOf, desired.path, desired.mode);
  };
  const aside = toSetAside ? `; the previous file is kept in ${toSetAside.backup}` : '';
  return { intent, result: final, step: { line: `write ${desired.path} (${desired.what})${aside}`, run }, kept: false };
}

function setAside(
  path: string,
  { sha256, mode }: { readonly sha256: string; readonly mode: number },
): FileRecord['replaced'] {
  return { backup: `${replacedFolder}/${path.slice(1).replaceAll('/', '-')}`, sha256, mode };
}

/** Removes a file of the record, or restores the previous one. */
export async function planRemoval(files: Files, known: FileRecord): Promise<{ step: Step | undefined; kept: boolean }> {
  const there = await files.digest(known.path);
  const { path, replaced } = known;
  if (there && !isOurs(known, there.sha256)) return { step: undefined, kept: true };
  if (replaced) {
    if (there?.sha256 === replaced.sha256) return { step: undefined, kept: false };
    const run = () => files.copy(replaced.backup, path, replaced.mode);
    return { step: { line: `restore ${path} as it was before muster`, run }, kept: false };
  }
  return { step: there && { line: `remove ${path}`, run: () => files.remove(path) }, kept: false };
}

function isOurs({ sha256, replaced }: FileRecord, found: string): boolean {
  return sha256.includes(found) || replaced?.sha256 === found;
}

// Describes a file that `muster install` writes.

export interface DesiredFile {
  readonly path: string;
  /** Describes the file in the output of `muster install`. */
  readonly what: string;
  readonly mode: number;
  readonly sha256: string;
  readonly content: { readonly text: string } | { readonly copyOf: string };
  /** True if an administrator may edit it. An edited file is kept. */
  readonly mayBeEdited: boolean;
}

type Named = Pick<DesiredFile, 'path' | 'what' | 'mode'>;

export function textFile({
  text,
  ...rest
}: Named & Pick<DesiredFile, 'mayBeEdited'> & { readonly text: string }): DesiredFile {
  return { ...rest, sha256: createHash('sha256').update(text).digest('hex'), content: { text } };
}

/** Throws InstallError if the source does not exist. */
export async function copyOf(files: Files, from: string, named: Named): Promise<DesiredFile> {
  const source = await files.digest(from);
  if (!source) throw new InstallError('program-gone', { file: from });
  return { ...named, sha256: source.sha256, content: { copyOf: from }, mayBeEdited: false };
}

// What `muster install` did, so that `muster uninstall` can undo exactly that.

const sha256 = z.string().check(z.regex(/^[0-9a-f]{64}$/));
const fileRecord = z.strictObject({
  path: z.string(),
  /** Checksums of what muster wrote there. During an update, this includes what it is about to write. */
  sha256: z.array(sha256),
  /** The previous file, and where it is kept. */
  replaced: z.nullable(z.strictObject({ backup: z.string(), sha256, mode: z.number() })),
});
const schema = z.strictObject({
  schema: z.literal('muster.install/1'),
  /** False during an installation, and after one that did not finish. */
  complete: z.boolean(),
  /** Units that were enabled before muster. Only uninstalling removes any. */
  units: z.array(z.string()),
  files: z.array(fileRecord),
});

export type FileRecord = z.infer<typeof fileRecord>;
export type InstallRecord = z.infer<typeof schema>;

/** The record of a node without muster. */
export const emptyRecord: InstallRecord = { schema: 'muster.install/1', complete: true, units: [], files: [] };

/** Undefined if muster was never installed. Throws a message if the record is damaged. */
export async function readRecord(files: Files): Promise<InstallRecord | undefined> {
  const text = await files.read(recordPath, Infinity);
  if (text === undefined) return undefined;
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw new InstallError('install-record', { file: recordPath });
  }
}

export async function writeRecord(files: Files, record: InstallRecord): Promise<void> {
  await files.write(recordPath, `${JSON.stringify(record, null, 2)}\n`, 0o644);
}
