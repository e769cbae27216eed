/** `muster up` starts the cluster on this node. muster.service runs it at every boot. */
import type { Config } from '../config/config.ts';
import { refuseWithAbandonedLockspace } from '../control/abandoned-lockspace.ts';
import { printRunReport, recordRun } from '../control/after-run.ts';
import { announceRefusal, endIfDisabled } from '../control/boot-run.ts';
import { loadToRun, type FileToRun, type LoadForRunContext } from '../control/load.ts';
import { recover, type RecoverContext, type Recovered } from '../control/recover.ts';
import { skipPath } from '../control/skip.ts';
import { takeLockToStart, type LockContext } from '../control/take-lock.ts';
import { exitCodeOf } from '../engine/ending.ts';
import { logError } from '../lib/debug-log.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { createNeedsRootError, misplaced } from './usage-errors.ts';
import type { Call } from './call.ts';
import { resolveNames } from './prerequisite-names.ts';
import type { VerbOptions } from './verbs.ts';
import { waitStartAndVerify } from './wait-start-verify.ts';

type UpContext = Call<VerbOptions<'up'>>;

export async function runUpCommand(context: UpContext): Promise<number> {
  try {
    expectValidUsage(context.options, context.isPrivileged);
    return await bringNodeUp(context);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return announceRefusal(context, error);
  }
}

/** The whole run: load the file, then wait, start and verify, then report. */
function bringNodeUp(context: UpContext): Promise<number> {
  const { options } = context;
  const { dryRun, without = [] } = options;
  // The file loads while muster connects to systemd.
  const loading = loadFile(context, without);

  return context.withPorts(async ports => {
    let file = await loading;
    const isDisabled = !dryRun && (await endIfDisabled(context, file.config, ports));
    if (isDisabled) return exitCodeOf('interrupted', 'SIGTERM');
    await refuseWithAbandonedLockspace(context);

    using lock = dryRun ? undefined : await lockForRun(context, ports);
    await context.expectSystemd(ports);
    // Somebody may have corrected the file while another run held the lock.
    if (lock?.waited) file = await loadFile(context, without);

    const recovery = options.recover ? await recoverFirst(context, options, file.config) : {};
    if (recovery.exitCode !== undefined) return recovery.exitCode;

    const finished = await waitStartAndVerify(context, file, ports, recovery.finding);
    const report = await recordRun(context, finished, file, ports);
    printRunReport(context, report, finished.result);
    return finished.result.exitCode;
  }, loading);
}

function expectValidUsage(options: VerbOptions<'up'>, isPrivileged: boolean): void {
  if (options.yes && !options.recover) throw misplaced('--yes', '--yes means nothing without --recover');
  if (!isPrivileged && !options.dryRun)
    throw createNeedsRootError('muster up starts system services', 'muster up --dry-run');
}

/** Also throws if `--without` names a prerequisite that the file does not have. */
async function loadFile(context: LoadForRunContext, without: readonly string[]): Promise<FileToRun> {
  const file = await loadToRun(context);
  resolveNames(without, file.config.prerequisites);
  return file;
}

/** Takes the lock, and removes the skip requests of earlier runs. */
async function lockForRun(
  context: LockContext & Pick<Call, 'atBoot'>,
  ports: Ports,
): Promise<Disposable & { readonly waited: boolean }> {
  const lock = await takeLockToStart(context, ports);
  // A failure does no harm, because a run ignores requests for another run.
  await ports.files.remove(skipPath(context.runtime)).catch(logError);
  return { waited: lock.waited === true, [Symbol.dispose]: () => lock.release() };
}

function recoverFirst(context: RecoverContext, options: VerbOptions<'up'>, config: Config): Promise<Recovered> {
  const { user, dryRun = false, yes = false, without = [] } = options;
  if (context.atBoot) throw new UserError('by-hand-only');
  if (user) throw misplaced('--user', '--recover is about the daemons of the system');
  if (!dryRun && !yes && !context.console.confirm) throw new UserError('no-terminal');
  return recover(context, { config, dryRun, yes, without: resolveNames(without, config.prerequisites) });
}
