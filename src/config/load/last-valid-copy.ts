/**
 * Keeps a copy of the last valid muster.yaml and its fragments. A boot can use the copy if a later edit has made the
 * files invalid.
 */
import * as z from 'zod/mini';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { Config } from '../config.ts';
import { parseConfig } from '../parse/parse-config.ts';
import type { ConfigFileText } from '../yaml/source-text.ts';
import { detectOptionalServices, listFragments, readTrustedFile, type LoadConfigOptions } from './load-config.ts';
import { findUnsafePermissions } from './trusted-file.ts';

export const lastValidConfigPath = '/var/lib/muster/last-valid.json';

const schema = z.strictObject({
  schema: z.literal('muster.last-valid/1'),
  files: z.array(z.strictObject({ file: z.string(), text: z.string() })),
});

/**
 * Saves the texts of a valid configuration in /var/lib/muster/last-valid.json. Only root may read the copy, because the
 * texts may hold passwords. Throws if the file system fails.
 */
export async function saveLastValidConfig(sources: readonly ConfigFileText[], files: FileSystemPort): Promise<void> {
  const copies = sources.map(({ file, text }) => ({ file, text }));
  const text = `${JSON.stringify({ schema: 'muster.last-valid/1', files: copies }, undefined, 2)}\n`;
  const savedText = await files.read(lastValidConfigPath, Infinity);
  if (savedText !== text) await files.write(lastValidConfigPath, text, 0o600);
}

/** Returns the last valid configuration, or undefined if no usable copy was kept. Never throws. */
export async function readLastValidConfig(files: LoadConfigOptions['files']): Promise<Config | undefined> {
  try {
    if (await findUnsafePermissions(lastValidConfigPath, files)) return undefined;
    const copies = await readCopies(files);
    const remaining = await dropDeletedFragments(copies, files);
    const optionalServices = await detectOptionalServices(files);
    const parse = (sources: readonly ConfigFileText[]) => parseConfig(sources, undefined, optionalServices).config;
    // The remaining files may be invalid without a deleted fragment.
    return parse(remaining) ?? parse(copies);
  } catch (error) {
    logError(error);
    return undefined;
  }
}

async function readCopies(files: Pick<FileSystemPort, 'read'>): Promise<ConfigFileText[]> {
  const json = (await files.read(lastValidConfigPath, Infinity)) ?? '';
  const saved = schema.parse(JSON.parse(json));
  // The copy does not record the files' permissions, so muster treats them all as private and never quotes them.
  return saved.files.map(source => ({ ...source, isPrivate: true }));
}

/** Keeps all copies if muster.yaml is deleted too. A fragment whose text is in a new file has only been renamed. */
async function dropDeletedFragments(
  copies: ConfigFileText[],
  files: LoadConfigOptions['files'],
): Promise<ConfigFileText[]> {
  // A file counts as deleted only if it is certainly missing, not if stat fails on it for another reason.
  const entries = await Promise.all(copies.map(({ file }) => files.entry(file).catch(logErrorAndUse('unreadable'))));
  const isMainFileDeleted = entries[0] === undefined;
  if (isMainFileDeleted) return copies;

  const { paths } = await listFragments(files);
  const newPaths = paths.filter(path => !copies.some(({ file }) => file === path));
  const newFiles = await Promise.all(newPaths.map(path => readTrustedFile(path, { files, asRoot: false })));
  const newTexts = newFiles.flatMap(file => (file.ok ? [file.text] : []));
  return copies.filter(({ text }, index) => entries[index] !== undefined || newTexts.includes(text));
}
