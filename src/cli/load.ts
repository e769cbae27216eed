/** The prerequisites file for a verb, and what follows from it. */
import type { Config } from '../config/config.ts';
import { summarise } from '../config/diagnostic.ts';
import { lastValidPath, loadConfig, readLastValid, type LoadResult } from '../config/load-config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import type { SourceText } from '../config/source-text.ts';
import type { Finding } from '../engine/event.ts';
import { createRejoinGuard, type RejoinGuard } from '../engine/guard.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { nearest } from '../lib/nearest.ts';
import { printable } from '../lib/terminal-text.ts';
import { ToldError } from '../messages/catalogue.ts';
import { complain, tellOf, type CliContext, type CommonOptions } from './context.ts';

type Invalid = Extract<LoadResult, { readonly config?: never }>;

/** Reads the prerequisites file. Prints all problems and throws if there are any. */
export async function loadOrExplain(
  context: CliContext,
  options: Pick<CommonOptions, 'config'>,
  trust?: { readonly trusting: boolean },
): Promise<Config> {
  const loaded = await load(context, options, trust);
  return loaded.config ?? refuse(loaded, context);
}

export interface FileToRun {
  readonly config: Config;
  /** Becomes the last valid file; undefined if the boot does not use this file, or if it was kept before. */
  readonly toKeep: readonly SourceText[] | undefined;
  readonly finding: Finding | undefined;
}

const diskLimit: Milliseconds = 20_000;

/** Reads the file for a run. If it is invalid at boot, this uses the last valid file, and reports that on the console and in the journal. */
export async function loadToRun(context: CliContext, options: CommonOptions): Promise<FileToRun> {
  const { system } = context;
  const isOfBoot = options.config === undefined && options.user !== true;
  const loaded = await load(context, options);
  if (loaded.config)
    return { config: loaded.config, toKeep: isOfBoot ? loaded.sources : undefined, finding: undefined };
  if (!isOfBoot || system.identity().trigger !== 'boot') return refuse(loaded, context);
  const { clock, files } = system.host;
  const reading = readLastValid(files);
  const config = await within(reading, diskLimit, clock, new AbortController().signal);
  if (config === timedOut || config === undefined) return refuse(loaded, context);
  const problems = summarise(loaded.diagnostics);
  complain(context, printDiagnostics(loaded.diagnostics, loaded.sources));
  tellOf(context, 'last-valid-used', { problems });
  await system.tellConsole(`muster: the file has ${problems}; this boot uses the last valid one; to do: muster check`);
  const finding: Finding = {
    code: 'last-valid-file',
    severity: 'error',
    message: `this boot uses the last valid file (${lastValidPath}), because the current one has ${problems}`,
    remedy: 'correct it, because each boot uses the old file until then; to see all problems: muster check',
  };
  return { config, toKeep: undefined, finding };
}

function refuse({ diagnostics, sources }: Invalid, context: CliContext): never {
  const count = diagnostics.length;
  // Each line begins with file:line:column, which editors understand.
  complain(context, printDiagnostics(diagnostics, sources));
  throw new ToldError('file-invalid', { problems: count === 1 ? '1 problem' : `${count} problems` });
}

/** Reads the file that the options name, or the default one with its drop-ins. */
export function load(
  { system }: CliContext,
  options: Pick<CommonOptions, 'config'>,
  { trusting }: { readonly trusting: boolean } = { trusting: false },
): Promise<LoadResult> {
  const file = options.config === undefined ? undefined : system.absolute(options.config);
  return loadConfig({ file, asRoot: system.userId === 0 && !trusting, files: system.host.files });
}

/** Throws one error for all names that are not in `known`. */
export function expectNames(names: readonly string[], known: readonly string[], whose = 'the file'): void {
  const unknown = [...new Set(names)].filter(name => !known.includes(name));
  if (unknown.length === 0) return;
  throw new ToldError('unknown-name', {
    what: 'prerequisite',
    names: unknown.map(name => meant(name, known, whose)).join(', '),
  });
}

/** Adds a suggestion to an unknown name. */
export function meant(name: string, known: readonly string[], whose: string): string {
  const guess = nearest(name, known);
  const instead = guess === undefined ? `${whose} has: ${known.join(', ') || 'none'}` : `did you mean ${guess}?`;
  return `${printable(name)} (${instead})`;
}

/** The rejoin guard of this node; a user's own systemd manager has none. */
export function guardOf(
  { rejoin }: Pick<Config, 'rejoin'>,
  options: CommonOptions,
  { system }: CliContext,
): RejoinGuard | undefined {
  if (options.user === true) return undefined;
  const { bootId } = system.identity();
  return createRejoinGuard({ files: system.host.files, clock: system.host.clock, bootId, rejoin });
}
