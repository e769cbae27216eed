/** `muster up`: gives a run its lock, its file, its orders and its outputs. */
import { removeLoginMessage } from '../boot/pointers.ts';
import { summarise } from '../config/diagnostic.ts';
import { clusterDaemons } from '../cluster/units.ts';
import { keepValid } from '../config/load-config.ts';
import { noneKnown, planRun } from '../config/plan.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import { unitsOf, type Orders } from '../engine/context.ts';
import { endsWell, exitCodeOf, restartStatus } from '../engine/ending.ts';
import type { Attempt, EventSink, Finding, Outcome } from '../engine/event.ts';
import { run } from '../engine/run.ts';
import { apply, initialState } from '../engine/state.ts';
import { unitTimeouts } from '../findings/delays.ts';
import { findings } from '../findings/findings.ts';
import { look } from '../findings/node-facts.ts';
import { timedOut } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { joinNames } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { addRun } from '../report/history.ts';
import { followAbsence } from '../report/live/absence.ts';
import { createStatusNotifier } from '../report/live/service-status.ts';
import { renderJson, type Report } from '../report/report.ts';
import { createStateFile } from '../report/state-file.ts';
import { renderText } from '../report/text/report.ts';
import { logSteps } from '../report/text/steps.ts';
import { toReport } from '../report/to-report.ts';
import { endIfDisabled, giveLastSign, signsOfLife } from '../control/boot-run.ts';
import { Call, complain, misplaced, withConsole } from './context.ts';
import { expectNames } from './did-you-mean.ts';
import { FileFollower } from '../control/follow-file.ts';
import { followSkips, readState, skipPath, whoAsks } from '../control/skip.ts';
import { diskLimit, guardOf, load, loadToRun, type FileToRun } from '../control/load.ts';
import { startProgress } from './progress.ts';
import { holdHalfWay, recover, refuseWithAbandonedLockspace, type UpCall } from '../control/recover.ts';
import { refreshAfterRun } from './setup.ts';
import { endBootRun, letBootEnd, takeLockToStart } from '../control/take-lock.ts';

type EarlierRun = Awaited<ReturnType<typeof readState>>;

/** After these outcomes an administrator has to act. */
const needsSomebody: ReadonlySet<Outcome> = new Set<Outcome>(['failed', 'held', 'broken']);

export async function up(call: UpCall): Promise<number> {
  try {
    return await lockAndRun(call);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    // Without a run there is no report, so `systemctl status` and the console show the reason.
    const isFile = error.code === 'file-invalid';
    const { diagnostics = [] } = isFile ? await load(call) : {};
    const reason = isFile ? `the file has ${summarise(diagnostics)}; to do: muster check` : error.message;
    await call.system.notify?.([`STATUS=${error.code}: ${reason}`]);
    if (isFile && call.atBoot) await call.system.tellConsole(`muster: ${error.code}: ${reason}`);
    // Somebody runs `muster down`.
    if (error.code === 'run-in-progress' && call.atBoot) call.system.giveSign('ended');
    if (error.code !== 'lock-untried' || !call.atBoot) throw error;
    // The cause may be temporary, such as a lack of memory, so let systemd start muster again.
    complain(call, `muster: ${error.code}: ${reason}`);
    return restartStatus;
  }
}

function lockAndRun(call: UpCall): Promise<number> {
  const { options } = call;
  if (options.yes && !options.recover) throw misplaced('--yes', '--yes means nothing without --recover');
  if (!call.isPrivileged && !options.dryRun)
    throw new UserError('needs-root', { what: 'muster up starts system services', look: 'muster up --dry-run' });
  const read = async () => {
    const file = await loadToRun(call);
    expectNames(options.without ?? [], file.config.prerequisites);
    return file;
  };
  const reading = read();
  return call.withPorts(async ports => {
    if (!options.dryRun && (await endIfDisabled(call, (await reading).config, ports)))
      return exitCodeOf('interrupted', 'SIGTERM');
    await refuseWithAbandonedLockspace(call);
    const lock = options.dryRun ? undefined : await takeLockToStart(call, ports);
    try {
      // Remove requests for earlier runs. A failure does no harm, because each request names its run.
      if (lock) await ports.files.remove(skipPath(call)).catch(() => undefined);
      await call.expectSystemd(ports);
      // The file may have been corrected while this run waited for the other one.
      const file = await (lock?.waited ? read() : reading);
      const { exitCode, finding } = options.recover ? await recover(call, file.config) : {};
      return exitCode ?? (await runAndReport(call, file, ports, finding));
    } finally {
      lock?.release();
    }
  }, reading);
}

async function runAndReport(given: UpCall, file: FileToRun, ports: Ports, recovered?: Finding): Promise<number> {
  const { system, options } = given;
  const { dryRun = false } = options;
  const { config } = file;
  using living = signsOfLife(given, ports);
  const earlier = given.atBoot && !dryRun ? await readState(given, () => undefined) : undefined;
  const attempt = attemptAfter(earlier, given);
  const identity = { ...system.identity(), ...(attempt && { attempt }) };
  if (attempt) letBootEnd(ports);
  const progress = startProgress(given);
  const call = new Call(withConsole(given, { err: progress.err }), options);
  // Set when the findings are known.
  let limits = noneKnown;
  // Only the prerequisites and the deadline change when the file is read again.
  const longest = (deadline: Milliseconds) => planRun({ ...config, deadline }, limits).longest.total;
  // Updates the status line of `systemctl status`, and tells systemd that muster is alive.
  const status = system.notify && createStatusNotifier({ notify: system.notify, clock: ports.clock, longest });
  const { pid } = identity;
  // A failure of the state file or the history does not fail the run.
  const stateFile = dryRun ? undefined : createStateFile({ ...ports, folder: call.runtime, pid, notice: call.notice });
  const absence = call.atBoot && !dryRun ? followAbsence(unitsOf(config), ports) : undefined;
  let state = initialState;
  const fold: EventSink = event => (state = apply(state, event));
  const sinks = [fold, progress.sink, status?.sink, stateFile?.sink, absence?.sink, holdHalfWay(call, config)];
  const over = new AbortController();
  const follower = new FileFollower(call, file.sources);
  const result = await run({
    config,
    ports,
    examiner: { diagnose, findObstacles },
    identity,
    dryRun,
    lastOwnStop: lastStopBy(earlier, call),
    guard: guardOf(call, config),
    sinks: sinks.filter(sink => sink !== undefined),
    recover: options.recover === true,
    without: { names: [...new Set(options.without)], by: whoAsks(call) },
    onBegin: (stop, orders) => {
      system.stopOnSignals(stop, onHangup(call, orders, follower));
      if (call.atBoot && !dryRun) follower.follow(orders, over.signal);
      if (!dryRun) followSkips(call, orders, { pid, startedAt: state.run?.startedAt ?? '' }, over.signal);
    },
    findings: async known => {
      // Ask only now, so that this does not delay the start.
      const node = look(config, ports, { known });
      if (status) limits = await unitTimeouts(node).catch(() => noneKnown);
      return [file.finding, recovered, ...(await findings(node))].filter(finding => finding !== undefined);
    },
  }).finally(() => over.abort(new Error('the run is over')));
  const { outcome, reason, advice, exitCode, lostSystemd } = result;
  living[Symbol.dispose]();
  giveLastSign(call, result);
  await Promise.all([progress.close(), status?.close(), stateFile?.close(), absence?.close()]);
  if (!dryRun && call.bus === 'system' && endsWell(result)) await removeLoginMessage(ports);
  const report = toReport(state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  // An administrator at the console of a node that did not start cannot see the journal.
  if (call.atBoot && needsSomebody.has(outcome))
    for (const line of [`muster: ${outcome}: ${reason}`, ...logSteps(advice)]) await system.tellConsole(line);
  if (!dryRun) await keep(call, report, call.usesBootFile ? (follower.taken ?? file.toKeep) : undefined);
  if (!dryRun && outcome !== 'interrupted' && !lostSystemd) await refreshAfterRun(call, ports);
  // If a run by hand has started the cluster and failed, muster.service must not try again: an administrator decides.
  const hasStarted = report.services.some(one => clusterDaemons.includes(one.unit) && one.attempts.length > 0);
  if (!dryRun && !call.atBoot && needsSomebody.has(outcome) && hasStarted) await endBootRun(ports).catch(() => false);
  // The journal already has the text, in single lines.
  call.print(report, call.console.errIsJournal ? { json: renderJson } : { json: renderJson, text: renderText });
  return exitCode;
}

/** Keeps the report, and the file for a boot that finds a mistake in the current one. A full disk is reported once. */
async function keep(call: Call, report: Report, toKeep: FileToRun['toKeep']): Promise<void> {
  const adding = call.within(diskLimit, addRun(call.history, report));
  const keeping = toKeep && call.system.userId === 0 && keepValid(toKeep, call.host.files).catch(() => undefined);
  const [added] = await Promise.all([adding, keeping && call.within(diskLimit, keeping)]);
  if (added === timedOut)
    call.notice('report-not-kept', { reason: `its disk did not answer within ${formatDuration(diskLimit)}` });
}

/**
 * Returns the number of this attempt of muster.service; undefined for the first one. Each attempt passes count and
 * time on in the state file. That is in /run, so a hanging disk cannot delay the start.
 */
function attemptAfter(state: EarlierRun, call: Call): Attempt | undefined {
  if (state?.report.trigger !== 'boot' || state.report.bootId !== call.system.identity().bootId) return undefined;
  const { outcome, exitCode, attempt, durationMs, prerequisites } = state.report;
  // systemd starts muster again only after this exit status or a crash.
  if (exitCode !== restartStatus && outcome !== null) return undefined;
  const sinceItBegan = call.host.clock.now() - (state.writtenAtMs - durationMs);
  const lost = prerequisites.filter(one => one.state === outcome && one.required).map(({ name }) => name);
  const last = (outcome ?? 'killed') + (lost.length > 0 ? `: ${joinNames(lost, 3)}` : '');
  return { number: (attempt?.number ?? 1) + 1, triedMs: Math.max(0, (attempt?.triedMs ?? 0) + sinceItBegan), last };
}

/** The latest time at which that run may have stopped corosync. A boot stops only what it has requested. */
function lastStopBy(state: EarlierRun, { host }: Call): Milliseconds {
  if (state === undefined) return 0;
  const { report, writtenAtMs } = state;
  const hasOnlyWaited = report.services.every(one => !clusterDaemons.includes(one.unit) || one.attempts.length === 0);
  if (report.trigger === 'boot' && hasOnlyWaited) return writtenAtMs - report.durationMs;
  // A run that was killed may have stopped corosync after its last entry.
  return report.outcome === null ? host.clock.now() : writtenAtMs;
}

/**
 * A unit has no terminal to lose, so at boot SIGHUP reads the file again. The trigger decides and not the terminal,
 * so a command means the same under `nohup`.
 */
function onHangup(call: UpCall, orders: Orders, follower: FileFollower): (() => void) | undefined {
  if (call.atBoot) return follower.rereader(orders);
  // By hand, SIGHUP means that the terminal was closed. Services stopped by --recover still have to start again.
  return call.options.recover ? () => undefined : undefined;
}
