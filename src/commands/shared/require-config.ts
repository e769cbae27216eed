/** Loads muster.yaml for the commands that cannot work without a valid one. */
import type { Config } from '../../config/config.ts';
import { summarizeConfigDiagnostics } from '../../config/errors/diagnostic.ts';
import { formatConfigDiagnostics } from '../../config/errors/format-diagnostics.ts';
import { lastValidConfigPath, readLastValidConfig, saveLastValidConfig } from '../../config/load/last-valid-copy.ts';
import type { LoadConfigResult } from '../../config/load/load-config.ts';
import type { ConfigFileText } from '../../config/yaml/source-text.ts';
import { timedOut } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { CommandContext } from './command-context.ts';
import { loadCallerConfig, type CallerConfigOptions } from './config-and-guard.ts';

export type LoadForRunContext = Pick<
  CommandContext,
  'system' | 'host' | 'atBoot' | 'usesBootFile' | 'givenFile' | 'printError' | 'error' | 'within'
>;

/**
 * The time limit for reading or saving muster's own records. A hanging disk must delay neither the boot nor the next
 * run.
 */
export const diskAccessTimeoutMs: Milliseconds = 20_000;

/** Reads the file. If it is invalid, this prints all problems and throws. */
export async function loadConfigOrThrow(
  context: Pick<CommandContext, 'system' | 'host' | 'givenFile' | 'printError'>,
  options?: CallerConfigOptions,
): Promise<Config> {
  const loaded = await loadCallerConfig(context, options);
  return loaded.config ?? printProblemsAndThrow(context, loaded);
}

function printProblemsAndThrow(
  context: Pick<CommandContext, 'printError'>,
  { diagnostics = [], sources }: LoadConfigResult,
): never {
  // Each line begins with file:line:column, which editors understand.
  context.printError(formatConfigDiagnostics(diagnostics, sources));
  throw new UserError('file-invalid', { problems: formatCount(diagnostics.length, 'problem') });
}

export interface LoadedRunConfig {
  readonly config: Config;
  /** The texts of muster.yaml and its fragments as they were read, even if they are invalid. */
  readonly sources: readonly ConfigFileText[];
  /**
   * The texts to save as the last valid muster.yaml, which a boot falls back on. It is missing if the file is invalid,
   * or with `--config` or `--user`.
   */
  readonly toKeep?: readonly ConfigFileText[] | undefined;
  readonly finding?: Finding;
}

/**
 * Reads muster.yaml for `muster up`. If it is invalid at boot, muster uses the last valid copy and says so on the
 * console and in the journal.
 */
export async function loadConfigOrLastValid(context: LoadForRunContext): Promise<LoadedRunConfig> {
  const { system, usesBootFile } = context;
  const loaded = await loadCallerConfig(context);
  const { sources } = loaded;
  if (loaded.config) return { config: loaded.config, sources, toKeep: usesBootFile ? sources : undefined };
  if (!usesBootFile || !context.atBoot) return printProblemsAndThrow(context, loaded);

  const config = await context.within(diskAccessTimeoutMs, readLastValidConfig(context.host.files));
  if (!config || config === timedOut) return printProblemsAndThrow(context, loaded);

  const problems = summarizeConfigDiagnostics(loaded.diagnostics);
  context.printError(formatConfigDiagnostics(loaded.diagnostics, loaded.sources));
  context.error('last-valid-used', { problems });
  await system.writeToSystemConsole(
    `muster: the file has ${problems}; this boot uses the last valid one; to do: muster check`,
  );

  const finding: Finding = {
    code: 'last-valid-file',
    severity: 'error',
    message: `this boot uses the last valid file (${lastValidConfigPath}), because the current one has ${problems}`,
    remedy: 'correct it, because each boot uses the old file until then; to see all problems: muster check',
  };
  return { config, sources, finding };
}

/** Saves a copy of a valid muster.yaml. A later boot uses the copy if an edit has made muster.yaml invalid. */
export async function saveValidFile(context: Pick<CommandContext, 'system' | 'host' | 'givenFile'>): Promise<void> {
  const { config, sources } = await loadCallerConfig(context);
  if (config) await saveLastValidConfig(sources, context.host.files).catch(logError);
}
