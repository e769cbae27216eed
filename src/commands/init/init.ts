import { createNodeFacts } from '../../advice/checks/node-facts.ts';
import { checkOtherClusterStarters } from '../../advice/start-scripts/findings.ts';
import type { Config } from '../../config/config.ts';
import { formatConfigDiagnostics } from '../../config/errors/format-diagnostics.ts';
import { parseConfig } from '../../config/parse/parse-config.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { Ports } from '../../system/ports.ts';
import { SystemdError } from '../../system/systemd/systemd.ts';
import { printFindings, rethrowAsInstallFailure } from '../install/change-installation.ts';
import { exampleConfigText } from '../install/embedded/texts.ts';
import { configPath, detectInstallPaths, isUneditedExampleConfig } from '../install/layout.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { createNeedsRootError } from '../shared/usage-errors.ts';
import type { VerbOptions } from '../verbs.ts';
import { collectNodeInventory } from './node-inventory.ts';
import { proposeConfigFile } from './propose.ts';

/**
 * Writes a first muster.yaml from this node's configuration. It starts nothing, and replaces an edited file only with
 * `--force`.
 */
export async function runInitCommand(context: CommandContext<VerbOptions<'init'>>): Promise<number> {
  const { stdout, force, format, requireStorage = false } = context.options;
  const file = context.givenFile ?? configPath;
  if (!stdout && !context.givenFile && context.system.userId !== 0)
    throw createNeedsRootError(`muster init writes ${file}`, 'muster init --stdout');
  if (!stdout && !force && (await isEdited(context.host.files, file))) throw new UserError('file-exists', { file });

  return context.interruptible(signal =>
    context.withReadOnlyPorts(async ports => {
      const layout = await detectInstallPaths(ports.files, context.system.program());
      const { text, taken, choice } = proposeConfigFile(await collectNodeInventory(ports, signal), layout.schema, {
        requireStorage,
      });
      const sources = [{ file, text }];
      const { config, diagnostics } = parseConfig(sources);
      if (diagnostics) throw new UserError('init-invalid', { problems: formatConfigDiagnostics(diagnostics, sources) });

      const findings = await checkStartersForInit(config, ports, signal);
      taken.forEach(context.printProgress);
      signal.throwIfAborted();
      context.print({ schema: 'muster.init/1', file, taken, text, findings });
      if (!stdout) {
        await ports.files.write(file, text, 0o644).catch(rethrowAsInstallFailure);
        context.printProgress(`wrote ${file}; add what only you know; then: muster plan`);
      } else if (format === 'text') context.console.out(text);
      choice.forEach(context.printProgress);
      printFindings(context, findings);
      return exitStatus.success;
    }),
  );
}

/** `muster init` also works if systemd does not answer, and has said so already. */
async function checkStartersForInit(config: Config, ports: Ports, signal: AbortSignal): Promise<Finding[]> {
  try {
    return await checkOtherClusterStarters(createNodeFacts(config, ports, { signal }), { ...ports, signal });
  } catch (error) {
    if (error instanceof SystemdError) return [];
    throw error;
  }
}

/** True if muster.yaml exists and differs from the default file that the package or `muster install` puts there. */
async function isEdited(files: Ports['files'], file: string): Promise<boolean> {
  if ((await files.entry(file)) === undefined) return false;
  return file !== configPath || !isUneditedExampleConfig((await files.read(file)) ?? '', exampleConfigText);
}
