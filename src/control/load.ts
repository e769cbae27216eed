/** The prerequisites file for a verb, and what follows from it. */
import type { Config } from '../config/config.ts';
import { summarise } from '../config/diagnostic.ts';
import { lastValidPath, loadConfig, readLastValid, type LoadResult } from '../config/load-config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import type { SourceText } from '../config/source-text.ts';
import type { Finding } from '../engine/event.ts';
import { createRejoinGuard, type RejoinGuard } from '../engine/guard.ts';
import { timedOut } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { count } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import { complain, type Call } from '../cli/context.ts';

/** A hanging disk must delay neither the boot nor the next run. */
export const diskLimit: Milliseconds = 20_000;

interface Reading {
  /** Root reads the file even if others can write it. */
  readonly trusting?: boolean;
  /** Shows the text of a file that other users cannot read. */
  readonly revealing?: boolean;
}

/** Reads the file that the options name, or the default one with its drop-ins. */
export function load(
  { givenFile, system, host }: Call,
  { trusting, revealing = false }: Reading = {},
): Promise<LoadResult> {
  return loadConfig({ file: givenFile, asRoot: system.userId === 0 && !trusting, revealing, files: host.files });
}

/** The same, but prints all problems and throws if there are any. */
export async function loadOrExplain(call: Call, reading?: Reading): Promise<Config> {
  const loaded = await load(call, reading);
  return loaded.config ?? refuse(call, loaded);
}

function refuse(call: Call, { diagnostics = [], sources }: LoadResult): never {
  // Each line begins with file:line:column, which editors understand.
  complain(call, printDiagnostics(diagnostics, sources));
  throw new UserError('file-invalid', { problems: count(diagnostics.length, 'problem') });
}

export interface FileToRun {
  readonly config: Config;
  /** The files as they were read, even if they are invalid. */
  readonly sources: readonly SourceText[];
  /** Becomes the last valid file; undefined if the boot does not use this file, or if it was kept before. */
  readonly toKeep?: readonly SourceText[] | undefined;
  readonly finding?: Finding;
}

/** Reads the file for a run. If it is invalid, a boot uses the last valid one and says so on console and journal. */
export async function loadToRun(call: Call): Promise<FileToRun> {
  const { system, usesBootFile } = call;
  const loaded = await load(call);
  const { sources } = loaded;
  if (loaded.config) return { config: loaded.config, sources, toKeep: usesBootFile ? sources : undefined };
  const config = usesBootFile && call.atBoot && (await call.within(diskLimit, readLastValid(call.host.files)));
  if (!config || config === timedOut) return refuse(call, loaded);
  const problems = summarise(loaded.diagnostics);
  complain(call, printDiagnostics(loaded.diagnostics, loaded.sources));
  call.error('last-valid-used', { problems });
  await system.tellConsole(`muster: the file has ${problems}; this boot uses the last valid one; to do: muster check`);
  const finding: Finding = {
    code: 'last-valid-file',
    severity: 'error',
    message: `this boot uses the last valid file (${lastValidPath}), because the current one has ${problems}`,
    remedy: 'correct it, because each boot uses the old file until then; to see all problems: muster check',
  };
  return { config, sources, finding };
}

/** The rejoin guard of this node; a user's own systemd manager has none. */
export function guardOf(
  { options, system, host: { files, clock } }: Call,
  { rejoin }: Config,
): RejoinGuard | undefined {
  return options.user ? undefined : createRejoinGuard({ files, clock, bootId: system.identity().bootId, rejoin });
}
