import { ToldError } from '../messages/catalogue.ts';
import { numberBoots, readBoots } from '../report/history.ts';
import { bashCompletion, fishCompletion, zshCompletion } from './completion-scripts.ts';
import { busOf, type CliContext, type CommonOptions } from './context.ts';
import { load } from './load.ts';

type Names = 'prerequisites' | 'services' | 'codes' | 'boots' | 'comparisons';

export type Shell = 'bash' | 'zsh' | 'fish';

export interface CompletionOptions extends CommonOptions {
  readonly names?: Names;
}

const scripts: Readonly<Record<Shell, () => string>> = {
  bash: bashCompletion,
  zsh: zshCompletion,
  fish: fishCompletion,
};

/** Somebody waits with a finger on the key. */
const patience = 2000;

export async function completion(
  shell: Shell | undefined,
  options: CompletionOptions,
  context: CliContext,
): Promise<number> {
  if (options.names === undefined) {
    if (shell === undefined) throw new ToldError('no-shell');
    context.console.out(scripts[shell]());
    return 0;
  }
  const names = await namesOf(options.names, options, context);
  context.console.out(names.map(name => `${name}\n`).join(''));
  return 0;
}

async function namesOf(which: Names, options: CommonOptions, context: CliContext): Promise<readonly string[]> {
  if (which === 'codes') return codes();
  if (which === 'boots') return (await inTime(keptBoots(options, context), context)) ?? [];
  if (which === 'comparisons') return ['all', ...((await inTime(keptBoots(options, context), context)) ?? [])];
  return namesInFile(which, options, context);
}

async function codes(): Promise<readonly string[]> {
  // Only loaded here: completion must be quick.
  const { codeGroups } = await import('./explain.ts');
  return [...new Set(codeGroups().flatMap(({ entries }) => entries.map(({ code }) => code)))];
}

/** As `--boot` takes them: `0`, `-1`. */
async function keptBoots(options: CommonOptions, { system }: CliContext): Promise<readonly string[]> {
  const folder = system.folders(busOf(options)).boots;
  const records = await readBoots({ files: system.host.files, folder, notice: () => undefined });
  return numberBoots(records, system.identity().bootId).map(({ offset }) => String(offset));
}

/** Undefined when it takes too long. */
async function inTime<T>(work: Promise<T>, { system }: CliContext): Promise<T | undefined> {
  const over = new AbortController();
  const late = system.host.clock.sleep(patience, over.signal).then(
    () => undefined,
    () => undefined,
  );
  const done = await Promise.race([work, late]);
  over.abort(new Error('read'));
  return done;
}

/** Returns no names if the file is missing, invalid or does not answer, because completion cannot report errors. */
async function namesInFile(
  which: 'prerequisites' | 'services',
  options: CommonOptions,
  context: CliContext,
): Promise<readonly string[]> {
  const loaded = await inTime(load(context, options, { trusting: true }), context);
  if (!loaded?.config) return [];
  const { prerequisites, services } = loaded.config;
  return which === 'prerequisites'
    ? prerequisites.map(({ name }) => name)
    : services.map(({ unit }) => unit.replace(/\.service$/, ''));
}
