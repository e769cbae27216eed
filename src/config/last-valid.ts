/**
 * Keeps a copy of the last valid muster.yaml and its fragments. A boot can use the copy if a later edit has made the
 * files invalid.
 */
import * as z from 'zod/mini';
import { logError, logErrorAndUse } from '../lib/debug-log.ts';
import type { Files } from '../ports.ts';
import type { Config } from './config.ts';
import { surroundings, type LoadOptions } from './load-config.ts';
import { readConfig } from './read-config.ts';
import type { SourceText } from './source-text.ts';
import { distrustOf } from './trusted-file.ts';

export const lastValidPath = '/var/lib/muster/last-valid.json';

const schema = z.strictObject({
  schema: z.literal('muster.last-valid/1'),
  files: z.array(z.strictObject({ file: z.string(), text: z.string() })),
});

/**
 * Saves the texts of a valid configuration in /var/lib/muster/last-valid.json. Only root may read the copy, because the
 * texts may hold passwords. Throws if the file system fails.
 */
export async function keepValid(sources: readonly SourceText[], files: Files): Promise<void> {
  const copies = sources.map(({ file, text }) => ({ file, text }));
  const text = `${JSON.stringify({ schema: 'muster.last-valid/1', files: copies }, undefined, 2)}\n`;
  const savedText = await files.read(lastValidPath, Infinity);
  if (savedText !== text) await files.write(lastValidPath, text, 0o600);
}

/** Returns the last valid configuration, or undefined if no usable copy was kept. Never throws. */
export async function readLastValid(files: LoadOptions['files']): Promise<Config | undefined> {
  try {
    if (await distrustOf(lastValidPath, files)) return undefined;
    const copies = await readCopies(files);
    const remaining = await dropDeletedFragments(copies, files);
    const optionalServices = await surroundings(files);
    const parse = (sources: readonly SourceText[]) => readConfig(sources, undefined, optionalServices).config;
    // The remaining files may be invalid without a deleted fragment.
    return parse(remaining) ?? parse(copies);
  } catch (error) {
    logError(error);
    return undefined;
  }
}

async function readCopies(files: Pick<Files, 'read'>): Promise<SourceText[]> {
  const json = (await files.read(lastValidPath, Infinity)) ?? '';
  const saved = schema.parse(JSON.parse(json));
  // The copy does not record the files' permissions, so muster treats them all as private and never quotes them.
  return saved.files.map(source => ({ ...source, isPrivate: true }));
}

/** Keeps all copies if muster.yaml is deleted too. */
async function dropDeletedFragments(copies: SourceText[], files: Pick<Files, 'type'>): Promise<SourceText[]> {
  // A file counts as deleted only if it is certainly missing, not if stat fails on it for another reason.
  const types = await Promise.all(copies.map(({ file }) => files.type(file).catch(logErrorAndUse('unreadable'))));
  const isMainFileDeleted = types[0] === undefined;
  return isMainFileDeleted ? copies : copies.filter((_, index) => types[index] !== undefined);
}
