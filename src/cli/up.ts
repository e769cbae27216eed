/** `muster up`: gives a run its lock, its file, its orders and its outputs. */
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { summarise } from '../config/diagnostic.ts';
import { keepValid } from '../config/load-config.ts';
import { noneKnown, planRun, type UnitTimeouts } from '../config/plan.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import type { Orders } from '../engine/context.ts';
import { goesOnStatus } from '../engine/ending.ts';
import type { Attempt, EventSink, Finding, Outcome } from '../engine/event.ts';
import { run } from '../engine/run.ts';
import { apply, initialState } from '../engine/state.ts';
import { unitTimeouts } from '../findings/delays.ts';
import { findings } from '../findings/findings.ts';
import { look } from '../findings/sight.ts';
import { oneAtATime, timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { joinNames } from '../lib/words.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Clock, Ports } from '../ports.ts';
import { addRun, type History } from '../report/history.ts';
import { renderJson } from '../report/json.ts';
import { createServiceStatus, type ServiceStatus } from '../report/live/service-status.ts';
import type { Report } from '../report/report.ts';
import {
  createStateFile,
  parseSkips,
  parseState,
  skipFileName,
  stateFileName,
  type RunKey,
  type StateFile,
} from '../report/state-file.ts';
import { renderText } from '../report/text/report.ts';
import { toReport } from '../report/to-report.ts';
import {
  busOf,
  complain,
  expectSystemd,
  noticeTo,
  textOptions,
  whoAsks,
  withPorts,
  type CliContext,
  type CommonOptions,
} from './context.ts';
import { holdHalfWay } from './hold-suspend.ts';
import { expectNames, guardOf, load, loadToRun, type FileToRun } from './load.ts';
import { startProgress } from './progress.ts';
import { recover } from './recover.ts';
import { endBootRun, letBootEnd, takeLockToStart } from './take-lock.ts';

export interface UpOptions extends CommonOptions {
  readonly dryRun?: boolean;
  readonly recover?: boolean;
  readonly yes?: boolean;
  readonly without?: readonly string[];
}

const diskLimit: Milliseconds = 20_000;

const daemonsOfTheStack: ReadonlySet<string> = new Set([corosync, pacemaker, pacemakerRemote]);

/** At boot, these outcomes appear on the console, because an administrator has to act. */
const needsSomebody: ReadonlySet<Outcome> = new Set<Outcome>(['failed', 'held', 'broken']);

export async function up(options: UpOptions, context: CliContext): Promise<number> {
  try {
    return await upOrThrow(options, context);
  } catch (error) {
    if (!(error instanceof ToldError)) throw error;
    await tellRefusal(error, options, context);
    if (error.code !== 'lock-untried' || context.system.identity().trigger !== 'boot') throw error;
    // The cause may be temporary, such as a lack of memory, so let systemd start muster again.
    complain(context, `muster: ${error.code}: ${error.message}`);
    return goesOnStatus;
  }
}

async function upOrThrow(options: UpOptions, context: CliContext): Promise<number> {
  const { system } = context;
  const dryRun = options.dryRun === true;
  if (options.yes === true && options.recover !== true)
    throw new ToldError('option-misplaced', { what: '--yes means nothing without --recover', options: '--yes' });
  if (options.user !== true && system.userId !== 0 && !dryRun) {
    throw new ToldError('needs-root', { what: 'muster up starts system services', look: 'muster up --dry-run' });
  }
  const reading = read(options, context);
  const work = async (ports: Ports) => {
    const lock = dryRun ? undefined : await takeLockToStart(context, options, ports);
    try {
      if (!dryRun) await clearSkips(context, options);
      await expectSystemd(ports, context);
      // The file may have been corrected while this run waited for the other one.
      const file = await (lock?.waited === true ? read(options, context) : reading);
      return await recoverAndRun({ config: file.config, file, ports, options, context });
    } finally {
      lock?.release();
    }
  };
  return await withPorts(context, options, work, reading);
}

async function read(options: UpOptions, context: CliContext): Promise<FileToRun> {
  const file = await loadToRun(context, options);
  expectNames(
    options.without ?? [],
    file.config.prerequisites.map(({ name }) => name),
  );
  return file;
}

/** Without a run there is no report, so `systemctl status` and the console show the reason. */
async function tellRefusal({ code, message }: ToldError, options: UpOptions, context: CliContext): Promise<void> {
  const { system } = context;
  const isFile = code === 'file-invalid';
  const { diagnostics = [] } = isFile ? await load(context, options) : {};
  const line = isFile ? `${code}: the file has ${summarise(diagnostics)}; to do: muster check` : `${code}: ${message}`;
  await system.notify?.([`STATUS=${line}`]);
  if (isFile && system.identity().trigger === 'boot') await system.tellConsole(`muster: ${line}`);
}

interface Scene {
  readonly config: Config;
  readonly file: FileToRun;
  readonly ports: Ports;
  readonly options: UpOptions;
  readonly context: CliContext;
}

async function recoverAndRun(scene: Scene): Promise<number> {
  const { config, options, context } = scene;
  if (options.recover !== true) return runAndReport(scene);
  const recovery = await recover(config, options, context);
  if (recovery.is === 'refused') return recovery.exitCode;
  return runAndReport(scene, recovery.finding);
}

async function runAndReport({ config, file, ports, options, context }: Scene, recovered?: Finding): Promise<number> {
  const { system } = context;
  const attempt = options.dryRun === true ? undefined : await attemptOf(options, context);
  const identity = { ...system.identity(), ...(attempt && { attempt }) };
  if (attempt) letBootEnd(ports);
  const progress = startProgress(context, options);
  const contextDuringRun = { ...context, console: { ...context.console, err: progress.err } };
  // Set when the findings are known.
  let limits = noneKnown;
  const status = tellSystemd(config, context, () => limits);
  const records = options.dryRun === true ? undefined : openRecords(contextDuringRun, options, identity.pid);
  let state = initialState;
  const fold: EventSink = event => {
    state = apply(state, event);
  };
  const told = [fold, progress.sink, status?.sink, records?.state.sink, holdHalfWay(config, contextDuringRun)];
  const over = new AbortController();
  const onHangup = (orders: Orders) => {
    if (identity.trigger === 'boot') return rereader(orders, contextDuringRun, options);
    // By hand, SIGHUP means that the terminal was closed. Services stopped by --recover still have to start again.
    return options.recover === true ? () => undefined : undefined;
  };
  const result = await run({
    config,
    ports,
    examiner: { diagnose, findObstacles },
    identity,
    dryRun: options.dryRun === true,
    guard: guardOf(config, options, context),
    sinks: told.filter(sink => sink !== undefined),
    recover: options.recover === true,
    without: { names: [...new Set(options.without)], by: whoAsks(context) },
    onBegin: (stop, orders) => {
      system.stopOnSignals(stop, onHangup(orders));
      const startedAt = state.run?.startedAt ?? '';
      if (records) followSkips(orders, { pid: identity.pid, startedAt }, { context, options, over: over.signal });
    },
    findings: async known => {
      // Ask only now, so that this does not delay the start.
      const sight = look(config, ports, { known });
      if (status) limits = await unitTimeouts(sight).catch(() => noneKnown);
      return [file.finding, recovered, ...(await findings(sight))].filter(finding => finding !== undefined);
    },
  }).finally(() => over.abort(new Error('the run is over')));
  await Promise.all([progress.close(), status?.close(), records?.state.close()]);
  const report = toReport(state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  // An administrator at the console of a node that did not start cannot see the journal.
  if (identity.trigger === 'boot' && needsSomebody.has(result.outcome))
    await system.tellConsole(`muster: ${result.outcome}: ${result.reason}; to do: ${result.advice}`);
  if (records) await Promise.all([keep(report, records.history, system.host.clock), keepFile(file, context)]);
  if (records && identity.trigger === 'manual' && needsSomebody.has(result.outcome) && hasStartedStack(report))
    await endBootRun(ports).catch(() => false);
  print(report, options, context);
  return result.exitCode;
}

/** If a run by hand has started the cluster and failed, muster.service must not try again: an administrator has to decide. */
function hasStartedStack({ services }: Report): boolean {
  return services.some(({ unit, attempts }) => daemonsOfTheStack.has(unit) && attempts.length > 0);
}

/** Updates the status line of `systemctl status`, and tells systemd that muster is alive. */
function tellSystemd(config: Config, { system }: CliContext, limits: () => UnitTimeouts): ServiceStatus | undefined {
  const { notify, host } = system;
  if (!notify) return undefined;
  // Only the prerequisites and the deadline change when the file is read again.
  const longest = (deadline: Milliseconds) => planRun({ ...config, deadline }, limits()).longest.total;
  return createServiceStatus({ notify, clock: host.clock, longest });
}

/** Opens the state file and the history. A failure of these does not fail the run. */
function openRecords(context: CliContext, options: CommonOptions, pid: number): { state: StateFile; history: History } {
  const { system } = context;
  const { runtime, boots } = system.folders(busOf(options));
  const notice = noticeTo(context);
  return {
    state: createStateFile({ files: system.host.files, folder: runtime, clock: system.host.clock, pid, notice }),
    history: { files: system.host.files, folder: boots, notice },
  };
}

/** Limits the time, so that a hanging disk delays neither the boot nor the next run. */
async function keep(report: Report, history: History, clock: Clock): Promise<void> {
  const kept = await within(addRun(history, report), diskLimit, clock, new AbortController().signal);
  if (kept === timedOut)
    history.notice('report-not-kept', { reason: `its disk did not answer within ${formatDuration(diskLimit)}` });
}

/** Keeps the file for a boot that finds a mistake in the current one. A full disk is reported elsewhere. */
async function keepFile({ toKeep }: FileToRun, { system }: CliContext): Promise<void> {
  if (toKeep === undefined || system.userId !== 0) return;
  const kept = keepValid(toKeep, system.host.files).catch(() => undefined);
  await within(kept, diskLimit, system.host.clock, new AbortController().signal);
}

function print(report: Report, options: UpOptions, context: CliContext): void {
  const { console } = context;
  if (options.format === 'json') console.out(renderJson(report));
  // The journal already has everything in single lines.
  else if (!console.errIsJournal && options.quiet !== true)
    console.out(renderText(report, textOptions(context, options)));
}

/**
 * Returns the number of this attempt of muster.service; undefined for the first one. It uses the state file of the previous attempt in /run, so
 * that a hanging disk cannot delay the start.
 */
async function attemptOf(options: CommonOptions, { system }: CliContext): Promise<Attempt | undefined> {
  const { trigger, bootId } = system.identity();
  if (trigger !== 'boot') return undefined;
  const { runtime } = system.folders(busOf(options));
  const text = await system.host.files.read(`${runtime}/${stateFileName}`, Infinity).catch(() => undefined);
  const state = text === undefined ? undefined : parseState(text);
  if (!state || state.report.trigger !== 'boot' || state.report.bootId !== bootId) return undefined;
  const { outcome, exitCode, attempt, durationMs } = state.report;
  // systemd starts muster again only after this exit status or a crash.
  if (exitCode !== goesOnStatus && outcome !== null) return undefined;
  const sinceItBegan = system.host.clock.now() - (state.writtenAtMs - durationMs);
  return {
    number: (attempt?.number ?? 1) + 1,
    triedMs: Math.max(0, (attempt?.triedMs ?? 0) + sinceItBegan),
    last: describeLast(state.report),
  };
}

function describeLast({ outcome, prerequisites }: Report): string {
  if (outcome === null) return 'killed';
  const lost = prerequisites.filter(({ state, required }) => state === outcome && required).map(({ name }) => name);
  return lost.length > 0 ? `${outcome}: ${joinNames(lost, 3)}` : outcome;
}

// Handles requests to a waiting run: `muster skip` through a file, and reading the prerequisites file again on a signal.

/** Removes requests for earlier runs. A failure does no harm, because each request names its run. */
async function clearSkips({ system }: CliContext, options: CommonOptions): Promise<void> {
  const folder = system.folders(busOf(options)).runtime;
  await system.host.files.remove(`${folder}/${skipFileName}`).catch(() => undefined);
}

/** Passes on the requests in the runtime folder until `over`. An unreadable file counts as no request. */
function followSkips(
  orders: Orders,
  run: RunKey,
  { context, options, over }: { context: CliContext; options: CommonOptions; over: AbortSignal },
): void {
  const { system } = context;
  const folder = system.folders(busOf(options)).runtime;
  const look = oneAtATime(async () => {
    const text = await system.host.files.read(`${folder}/${skipFileName}`).catch(() => undefined);
    if (over.aborted) return;
    for (const { name, by } of parseSkips(text, run)) orders.give({ is: 'skip', name, by });
  });
  system.host.files.watch(`${folder}/${skipFileName}`, look, over, { mounts: false });
}

/** Reads the file again on a signal. If it is invalid, muster shows all problems and keeps the current settings. */
function rereader(orders: Orders, context: CliContext, options: CommonOptions): () => void {
  return oneAtATime(async () => {
    const { config, diagnostics, sources } = await load(context, options);
    if (config) {
      orders.give({ is: 'reload', config });
      return;
    }
    complain(context, printDiagnostics(diagnostics, sources));
    const problems = diagnostics.map(({ file, line, column, message }) => `${file}:${line}:${column}: ${message}`);
    const reason = `it has ${problems.length} ${problems.length === 1 ? 'problem' : 'problems'}`;
    orders.give({ is: 'keep', reason, problems });
  });
}
