/** What the verbs that change the installation share: the lock, the output and the errors. */
import { UserError } from '../../lib/messages/catalogue.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { isNextBootAlarming, type NextBootVerdict } from '../../report/next-boot-verdict.ts';
import { TerminalPage } from '../../report/text/layout.ts';
import { formatPostInstallWarning, renderNextBoot } from '../../report/text/next-boot.ts';
import { addFindingsSection } from '../../report/text/report.ts';
import type { Ports } from '../../system/ports.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { tryLockFile } from '../shared/lock.ts';
import type { HostSystemAccess } from '../shared/process.ts';
import { createMisplacedOptionError, createNeedsRootError } from '../shared/usage-errors.ts';
import { InstallChangePrinter } from './change-log.ts';
import { manPageTemplates } from './embedded/texts.ts';
import { configPath } from './layout.ts';
import type { InstallContext } from './steps/steps.ts';

interface InstallOutcome {
  readonly exitCode: number;
  readonly nextBoot?: NextBootVerdict | undefined;
  readonly findings?: readonly Finding[];
  /** True if the cluster is disabled, so that any start at boot is not muster's. */
  readonly isDisabled?: boolean;
}

type InstallAction = (installing: InstallContext, ports: Ports) => Promise<InstallOutcome>;

/**
 * Runs the `work` of `muster install` or `muster uninstall`. It first checks for root and takes the lock that keeps two
 * of these commands from running at once.
 */
export async function runInstallOrUninstall(
  context: Pick<
    CommandContext<{ dryRun?: true }>,
    'options' | 'system' | 'console' | 'usesBootFile' | 'errStyle' | 'print' | 'printProgress' | 'withPorts'
  >,
  verb: 'install' | 'uninstall',
  work: InstallAction,
): Promise<number> {
  const { dryRun = false } = context.options;
  const command = `muster ${verb}`;
  if (!context.usesBootFile)
    throw createMisplacedOptionError(
      '--user and --config',
      `${command} is about the boot of this machine, which reads ${configPath}`,
    );
  if (!dryRun && context.system.userId !== 0)
    throw createNeedsRootError(`${command} changes what systemd starts at boot`, `${command} --dry-run`);

  const lock = dryRun ? undefined : await takeInstallLock(context.system);
  const log = new InstallChangePrinter(context.console, context.options, dryRun);
  let changed: InstallOutcome | undefined;

  try {
    changed = await context
      .withPorts(ports => work(createInstallContext(context.system, ports, log.printProgress, dryRun), ports))
      .catch(rethrowAsInstallFailure);
    return changed.exitCode;
  } finally {
    lock?.release();
    // Print the summary of changes even after a failure, because the listed steps have been done.
    log.end();
    if (changed && dryRun) context.console.err('dry run: nothing was changed\n');
    if (changed) printNextBoot(context, changed);
    printFindings(context, changed?.findings);
    context.print({
      schema: `muster.${verb}/1`,
      dryRun,
      steps: log.lines,
      nextBoot: changed?.nextBoot,
      findings: changed?.findings,
    });
  }
}

export function printFindings(
  context: Pick<CommandContext, 'options' | 'console' | 'errStyle'>,
  findings: readonly Finding[] = [],
): void {
  const shown = findings.filter(({ severity }) => !context.options.quiet || severity !== 'note');
  if (shown.length === 0) return;
  const page = new TerminalPage(context.errStyle);
  addFindingsSection(page, shown);
  context.console.err(`\n${String(page)}`);
}

function printNextBoot(
  context: Pick<CommandContext, 'options' | 'console' | 'errStyle' | 'printProgress'>,
  { nextBoot, isDisabled }: InstallOutcome,
): void {
  if (!nextBoot || (context.options.quiet && !isNextBootAlarming(nextBoot))) return;
  if (!isDisabled && ['starts', 'unknown'].includes(nextBoot.outcome))
    context.printProgress('from the next boot on, muster starts the cluster; after that boot, see: muster report');
  context.console.err(renderNextBoot(nextBoot, context.errStyle));
  context.console.err(formatPostInstallWarning(nextBoot));
}

/**
 * Rethrows a system error, such as a failed write, as the message `install-failed`. A bug in muster keeps its stack
 * trace.
 */
export function rethrowAsInstallFailure(error: unknown): never {
  const isBug = error instanceof TypeError || error instanceof RangeError || error instanceof ReferenceError;
  if (!(error instanceof Error) || error instanceof UserError || isBug) throw error;
  throw new UserError('install-failed', { reason: error.message });
}

export function createInstallContext(
  system: HostSystemAccess,
  ports: Ports,
  printProgress: InstallContext['printProgress'],
  dryRun = false,
): InstallContext {
  const fill = (page: string) => page.replace('@version@', system.identity().version.replaceAll('-', '\\-'));
  const pages = () => Promise.resolve({ command: fill(manPageTemplates.command), file: fill(manPageTemplates.file) });
  return { ...ports, program: system.program(), manPages: pages, dryRun, printProgress };
}

/**
 * Takes a lock, because two simultaneous runs of `muster install` or `uninstall` could overwrite each other's record of
 * changes.
 */
export async function takeInstallLock(system: HostSystemAccess): Promise<{ release(): void }> {
  const lock = await tryLockFile(system, `${system.folders('system').runtime}/install.lock`, '');
  if (!lock.acquired) throw new UserError('install-in-progress');
  return lock;
}
