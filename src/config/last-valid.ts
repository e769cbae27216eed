/** Keeps a copy of the last valid prerequisites file and its drop-ins, for a boot that finds a mistake in them. */
import * as z from 'zod/mini';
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
 * Saves the texts as the last valid ones. Only root may read the copy, because a file may hold passwords. Throws the
 * errors of the file system.
 */
export async function keepValid(sources: readonly SourceText[], files: Files): Promise<void> {
  const kept = sources.map(({ file, text }) => ({ file, text }));
  const text = `${JSON.stringify({ schema: 'muster.last-valid/1', files: kept }, undefined, 2)}\n`;
  if ((await files.read(lastValidPath, Infinity)) !== text) await files.write(lastValidPath, text, 0o600);
}

/** Returns the last valid configuration, or undefined if no usable copy was kept. Never throws. */
export async function readLastValid(files: LoadOptions['files']): Promise<Config | undefined> {
  // A file whose type cannot be read still counts as present.
  const isThere = async (path: string) => (await files.type(path).catch(() => 'unreadable')) !== undefined;
  try {
    if (await distrustOf(lastValidPath, files)) return undefined;
    const saved = schema.parse(JSON.parse((await files.read(lastValidPath, Infinity)) ?? '')).files;
    // The copy does not record who could read the files, so all of them count as private.
    const kept = saved.map(source => ({ ...source, isPrivate: true }));

    const there = await Promise.all(kept.map(({ file }) => isThere(file)));
    const around = await surroundings(files);
    // A drop-in that was removed is left out, unless the other files need it or the main file is gone too.
    const remaining = there[0] ? kept.filter((_, index) => there[index]) : kept;
    return readConfig(remaining, undefined, around).config ?? readConfig(kept, undefined, around).config;
  } catch {
    return undefined;
  }
}
