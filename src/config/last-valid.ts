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
  if ((await files.read(lastValidPath, Infinity)) !== text) await files.write(lastValidPath, text, 0o600);
}

/** Returns the last valid configuration, or undefined if no usable copy was kept. Never throws. */
export async function readLastValid(files: LoadOptions['files']): Promise<Config | undefined> {
  // A configuration file counts as deleted only if it is certainly missing, not if stat fails on it for another reason.
  const mayExist = async (path: string) => (await files.type(path).catch(logErrorAndUse('unreadable'))) !== undefined;
  try {
    if (await distrustOf(lastValidPath, files)) return undefined;
    const saved = schema.parse(JSON.parse((await files.read(lastValidPath, Infinity)) ?? '')).files;
    // The saved copy does not record the files' permissions. So muster treats them all as readable only by root, and
    // never quotes their text.
    const copies = saved.map(source => ({ ...source, isPrivate: true }));

    const existence = await Promise.all(copies.map(({ file }) => mayExist(file)));
    const optionalServices = await surroundings(files);
    // Ignore the saved copy of a fragment that has since been deleted. Use all saved files if the rest is invalid
    // without it, or if muster.yaml is deleted too.
    const remaining = existence[0] ? copies.filter((_, index) => existence[index]) : copies;
    return (
      readConfig(remaining, undefined, optionalServices).config ??
      readConfig(copies, undefined, optionalServices).config
    );
  } catch (error) {
    logError(error);
    return undefined;
  }
}
