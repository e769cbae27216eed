/** `muster up` starts the cluster on this node. muster.service runs it at every boot. */
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import { getExitCodeForOutcome } from '../../start/run/ending.ts';
import type { Ports } from '../../system/ports.ts';
import { throwIfLockspaceAbandoned } from '../shared/abandoned-lockspace.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { acquireRunLockForUp, isMusterServiceStarting, type LockContext } from '../shared/lock.ts';
import { resolvePrerequisiteNames } from '../shared/prerequisite-names.ts';
import { loadConfigOrLastValid, type LoadedRunConfig, type LoadForRunContext } from '../shared/require-config.ts';
import { disableCtrlZ } from '../shared/suspend.ts';
import { createMisplacedOptionError, createNeedsRootError } from '../shared/usage-errors.ts';
import { getSkipRequestPath } from '../skip/skip-requests.ts';
import type { VerbOptions } from '../verbs.ts';
import { completeEndedRun, printRunReport, recordFinishedRun } from './after-run.ts';
import { reportStartupError, stopMusterIfClusterDisabled } from './boot-run.ts';
import { findRunThatEndedBeforeKill } from './previous-run.ts';
import {
  recoverHungServices,
  reportDependentsLeftDown,
  restartDependents,
  type RecoverContext,
  type ServiceRecoveryResult,
} from './recover.ts';
import { waitStartAndVerify } from './wait-start-verify.ts';

type UpContext = CommandContext<VerbOptions<'up'>>;

export async function runUpCommand(context: UpContext): Promise<number> {
  try {
    expectValidUsage(context.options, context.isPrivileged);
    return await bringNodeUp(context);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return reportStartupError(context, error);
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
    const isDisabled = !dryRun && (await stopMusterIfClusterDisabled(context, file.config, ports));
    if (isDisabled) return getExitCodeForOutcome('interrupted', 'SIGTERM');
    await throwIfLockspaceAbandoned(context);

    using lock = dryRun ? undefined : await lockForRun(context, ports);
    await context.expectSystemd(ports);
    using _ = dryRun || context.atBoot ? undefined : disableCtrlZIfBootWaits(context, ports);
    // Somebody may have corrected the file while another run held the lock.
    if (lock?.waited) file = await loadFile(context, without);

    const ended = dryRun ? undefined : await findRunThatEndedBeforeKill(context, ports);
    if (ended) return await completeEndedRun(context, ended, file, ports);

    const recovery = options.recover ? await recoverFirst(context, options, file.config) : {};
    if (recovery.exitCode !== undefined) return recovery.exitCode;

    const finished = await waitStartAndVerify(context, file, ports, recovery.finding);
    if (finished.result.exitCode === exitStatus.success) await restartDependents(context, recovery, ports);
    else reportDependentsLeftDown(context, recovery);
    const report = await recordFinishedRun(context, finished, file, ports);
    printRunReport(context, report, finished.result);
    return finished.result.exitCode;
  }, loading);
}

function expectValidUsage(options: VerbOptions<'up'>, isPrivileged: boolean): void {
  if (options.yes && !options.recover)
    throw createMisplacedOptionError('--yes', '--yes means nothing without --recover');
  if (!isPrivileged && !options.dryRun)
    throw createNeedsRootError('muster up starts system services', 'muster up --dry-run');
}

/** Also throws if `--without` names a prerequisite that the file does not have. */
async function loadFile(context: LoadForRunContext, without: readonly string[]): Promise<LoadedRunConfig> {
  const file = await loadConfigOrLastValid(context);
  resolvePrerequisiteNames(without, file.config.prerequisites);
  return file;
}

/** Takes the lock, and removes the skip requests of earlier runs. */
async function lockForRun(
  context: LockContext & Pick<CommandContext, 'atBoot'>,
  ports: Ports,
): Promise<Disposable & { readonly waited: boolean }> {
  const lock = await acquireRunLockForUp(context, ports);
  // A failure does no harm, because a run ignores requests for another run.
  await ports.files.remove(getSkipRequestPath(context.runtime)).catch(logError);
  return { waited: lock.waited === true, [Symbol.dispose]: () => lock.release() };
}

/**
 * A boot waits for the lock of a typed run, so a suspended run would keep the node down. The run does not wait
 * for systemd's answer, because it would miss a stop of the cluster meanwhile.
 */
function disableCtrlZIfBootWaits(context: UpContext, ports: Ports): Disposable {
  const disabling = isMusterServiceStarting(ports)
    .then(isStarting => (isStarting ? disableCtrlZ(context, 'this run has ended') : undefined))
    .catch(logError);
  return { [Symbol.dispose]: () => void disabling.then(allowSuspend => allowSuspend?.()) };
}

function recoverFirst(
  context: RecoverContext,
  options: VerbOptions<'up'>,
  config: Config,
): Promise<ServiceRecoveryResult> {
  const { user, dryRun = false, yes = false, without = [] } = options;
  if (context.atBoot) throw new UserError('by-hand-only');
  if (user) throw createMisplacedOptionError('--user', '--recover is about the daemons of the system');
  if (!dryRun && !yes && !context.console.confirm) throw new UserError('no-terminal');
  return recoverHungServices(context, {
    config,
    dryRun,
    yes,
    without: resolvePrerequisiteNames(without, config.prerequisites),
  });
}
