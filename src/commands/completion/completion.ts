/**
 * `muster completion`: prints the completion script for a shell, or the names (of prerequisites, for example) that the
 * script offers on Tab.
 */
import { timedOut } from '../../lib/async.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import { assignBootOffsets } from '../../report/history/boot-numbers.ts';
import { readStoredBoots } from '../../report/history/store.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { loadCallerConfig } from '../shared/config-and-guard.ts';
import type { VerbOptions } from '../verbs.ts';
import { renderBashCompletion, renderFishCompletion, renderZshCompletion } from './completion-scripts.ts';

/**
 * How long Tab completion waits to read muster.yaml or the saved reports. The limit is short, so that a slow disk does
 * not freeze the shell.
 */
const readTimeoutMs = 2000;

export async function runCompletionCommand(
  context: CommandContext<VerbOptions<'completion'>>,
  [shell = '']: readonly string[],
): Promise<number> {
  const { names } = context.options;
  const script = { bash: renderBashCompletion, zsh: renderZshCompletion, fish: renderFishCompletion }[shell];
  if (names) context.console.out((await listNames(names, context)).map(name => `${name}\n`).join(''));
  else if (script) context.console.out(script());
  else throw new UserError('no-shell');
  return exitStatus.success;
}

/**
 * Returns the names to offer on Tab, such as those of the prerequisites. If muster.yaml is missing, invalid or too
 * slow, there are none, because completion cannot report errors.
 */
async function listNames(
  kind: string,
  context: Pick<CommandContext, 'system' | 'host' | 'givenFile' | 'history' | 'within'>,
): Promise<readonly string[]> {
  if (kind === 'codes') {
    // Import the large lists of message codes only when codes are completed, because completion must be quick.
    const { listMessageCodeGroups } = await import('../explain.ts');
    return [...new Set(listMessageCodeGroups().flatMap(({ entries }) => entries.map(({ code }) => code)))];
  }

  if (kind === 'comparisons') return ['all', ...(await listNames('boots', context))];
  if (kind === 'boots') {
    const kept = await context.within(readTimeoutMs, readStoredBoots({ ...context.history, notice: () => undefined }));
    return kept === timedOut
      ? []
      : assignBootOffsets(kept, context.system.identity().bootId).map(boot => String(boot.offset));
  }

  const loaded = await context.within(readTimeoutMs, loadCallerConfig(context, { trusting: true }));
  if (loaded === timedOut || !loaded.config) return [];
  if (kind === 'services') return loaded.config.services.map(({ unit }) => unit.replace(/\.service$/, ''));
  return loaded.config.prerequisites.map(({ name }) => name);
}
