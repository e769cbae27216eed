/**
 * Implements `muster up`: reads muster.yaml and starts the cluster on this node, under a lock that allows one run at a
 * time. It passes signals and `muster skip` requests to the run, and shows its progress.
 */
import { removeLoginMessage } from '../gate/pointers.ts';
import type { Config } from '../config/config.ts';
import { refuseWithAbandonedLockspace } from '../control/abandoned-lockspace.ts';
import { alertConsole, keepRecords, leaveToAdministrator } from '../control/after-run.ts';
import { attemptAfter, bootBefore, lastStopBy } from '../control/attempts.ts';
import { announceRefusal, endIfDisabled, giveLastSign, signsOfLife } from '../control/boot-run.ts';
import { FileFollower } from '../control/follow-file.ts';
import { diskLimit, loadToRun, type FileToRun } from '../control/load.ts';
import { recover, type Recovered } from '../control/recover.ts';
import { followSkips, skipPath, whoAsks } from '../control/skip.ts';
import { holdHalfWay } from '../control/suspend.ts';
import { letBootEnd, takeLockToStart } from '../control/take-lock.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findEvidence } from '../checks/cluster/node-evidence.ts';
import { noteGoodStart } from '../checks/boot/good-start.ts';
import type { Orders } from '../engine/context.ts';
import { endsWell, exitCodeOf } from '../engine/ending.ts';
import { logError } from '../lib/debug-log.ts';
import type { Finding } from '../messages/findings.ts';
import { run, type RunResult } from '../engine/run.ts';
import { findObstacles } from '../checks/run.ts';
import { findingsOfStart } from '../checks/start-checks.ts';
import { look } from '../checks/node-facts.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { continuesBoot } from '../report/boot-so-far.ts';
import { describeWait } from '../report/phrases/waited.ts';
import { renderJson } from '../report/report.ts';
import { renderText, type TextOptions } from '../report/text/report.ts';
import { toReport } from '../report/to-report.ts';
import { wholeBoot } from '../report/whole-boot.ts';
import { readState } from '../status/live-run.ts';
import { guardOf } from '../status/node-files.ts';
import { withConsole } from './context.ts';
import { misplaced } from './usage-errors.ts';
import { Call } from './call.ts';
import { resolveNames } from './prerequisite-names.ts';
import { startProgress } from './progress.ts';
import { RunOutputs } from './run-outputs.ts';
import { refreshAfterRun } from './refresh.ts';
import type { VerbOptions } from './verbs.ts';

type UpCall = Call<VerbOptions<'up'>>;

export async function up(call: UpCall): Promise<number> {
  try {
    return await lockAndRun(call);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return announceRefusal(call, error);
  }
}

function lockAndRun(call: UpCall): Promise<number> {
  const { options } = call;
  if (options.yes && !options.recover) throw misplaced('--yes', '--yes means nothing without --recover');
  if (!call.isPrivileged && !options.dryRun)
    throw new UserError('needs-root', { what: 'muster up starts system services', look: 'muster up --dry-run' });

  const read = async () => {
    const file = await loadToRun(call);
    resolveNames(options.without ?? [], file.config.prerequisites);
    return file;
  };
  const reading = read();

  return call.withPorts(async ports => {
    if (!options.dryRun && (await endIfDisabled(call, (await reading).config, ports)))
      return exitCodeOf('interrupted', 'SIGTERM');

    await refuseWithAbandonedLockspace(call);
    const lock = options.dryRun ? undefined : await takeLockToStart(call, ports);
    try {
      // Remove the `muster skip` requests left from earlier runs. A failure does no harm, because a run ignores
      // requests for another run.
      if (lock) await ports.files.remove(skipPath(call)).catch(logError);
      await call.expectSystemd(ports);

      // Read muster.yaml again if another run held the lock first, because somebody may have corrected the file
      // meanwhile.
      const file = await (lock?.waited ? read() : reading);
      const { exitCode, finding } = options.recover ? await recoverFirst(call, file.config) : {};
      return exitCode ?? (await runAndReport(call, file, ports, finding));
    } finally {
      lock?.release();
    }
  }, reading);
}

function recoverFirst(call: UpCall, config: Config): Promise<Recovered> {
  const { user, dryRun = false, yes = false, without = [] } = call.options;
  if (call.atBoot) throw new UserError('by-hand-only');
  if (user) throw misplaced('--user', '--recover is about the daemons of the system');
  if (!dryRun && !yes && !call.console.confirm) throw new UserError('no-terminal');
  return recover(call, { config, dryRun, yes, without: resolveNames(without, config.prerequisites) });
}

async function runAndReport(given: UpCall, file: FileToRun, ports: Ports, recovered?: Finding): Promise<number> {
  const { system, options } = given;
  const { dryRun = false } = options;
  const { config } = file;
  using living = signsOfLife(given, ports);

  const state = dryRun ? undefined : await readState(given, () => undefined);
  const stateAtBoot = given.atBoot ? state : undefined;
  const attempt = attemptAfter(stateAtBoot, given);
  const earlier = await bootBefore(state, given, ports);
  const lastOwnStop = await lastStopBy(stateAtBoot, given);
  const identity = { ...system.identity(), ...(attempt && { attempt }), ...(earlier && { earlier }) };
  if (attempt) letBootEnd(ports);

  const progress = startProgress(given, attempt && state?.report);
  const call = new Call(withConsole(given, { err: progress.err }), options);
  const outputs = new RunOutputs(call, config, ports, progress);
  const follower = new FileFollower(call, file.sources);
  const over = new AbortController();

  const result = await run({
    config,
    ports,
    examiner: { diagnose, findObstacles, ...(call.bus === 'system' && { findEvidence }) },
    describeWait,
    watchGate: living.watchGate,
    identity,
    dryRun,
    lastOwnStop,
    guard: guardOf(call, config),
    sinks: [...outputs.sinks, holdHalfWay(call, config)].filter(sink => sink !== undefined),
    recover: options.recover === true,
    usesBootFile: call.usesBootFile,
    without: { names: resolveNames(options.without ?? [], config.prerequisites), by: whoAsks(call) },
    onBegin: (stop, orders) => {
      system.stopOnSignals(stop, onHangup(call, orders, follower));
      if (dryRun) return;
      if (call.atBoot) follower.follow(orders, over.signal);
      followSkips(call, orders, { pid: identity.pid, startedAt: outputs.state.run?.startedAt ?? '' }, over.signal);
    },
    findings: async known => {
      if (outputs.hasStatusLine) void outputs.readLimits(look(config, ports, { known }));
      const request = { bus: call.bus, config, known };
      const found = await findingsOfStart(request, system.runChecksInChild, ports.clock, over.signal);
      return [file.finding, recovered, ...found].filter(finding => finding !== undefined);
    },
  }).finally(() => over.abort());

  living[Symbol.dispose]();
  giveLastSign(call, result);
  await outputs.close();
  await concludeRun(call, ports, { result, outputs, file, follower });
  return result.exitCode;
}

interface EndedRun {
  readonly result: RunResult;
  readonly outputs: RunOutputs;
  readonly file: FileToRun;
  readonly follower: FileFollower;
}

/** Records the run, and prints its report. */
async function concludeRun(call: UpCall, ports: Ports, { result, outputs, file, follower }: EndedRun): Promise<void> {
  const { dryRun } = call.options;
  if (!dryRun && call.bus === 'system' && endsWell(result)) await removeLoginMessage(ports);

  const report = toReport(outputs.state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  await alertConsole(call, result);

  if (!dryRun) {
    await keepRecords(call, report, call.usesBootFile ? (follower.taken ?? file.toKeep) : undefined);
    if (result.outcome !== 'interrupted' && !result.lostSystemd) await refreshAfterRun(call, ports);
    if (call.usesBootFile && endsWell(result)) await call.within(diskLimit, noteGoodStart(file.config, ports, report));
    await leaveToAdministrator(call, result.outcome, report, ports);
  }

  // Omit the text report if stderr goes to the journal, because the run has already logged the same facts line by line.
  const shown = endsWell(result) && continuesBoot(report) ? wholeBoot(report) : report;
  const text = (_: unknown, style: TextOptions) => renderText(shown, style);
  call.print(report, call.console.errIsJournal ? { json: renderJson } : { json: renderJson, text });
}

/**
 * Returns the handler for SIGHUP. In muster.service, SIGHUP reloads muster.yaml. A `muster up` that was started from a
 * shell never reloads, because there the signal means a closed terminal.
 */
function onHangup(call: UpCall, orders: Orders, follower: FileFollower): (() => void) | undefined {
  if (call.atBoot) return follower.rereader(orders);
  // `muster up --recover` ignores a closed terminal (SIGHUP), because it must still start the services that it has
  // stopped.
  return call.options.recover ? () => undefined : undefined;
}
