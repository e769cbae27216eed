import { diagnose } from '../diagnose/diagnosis.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import type { Config } from '../config/config.ts';
import { keepValid } from '../config/last-valid.ts';
import { summarise } from '../config/summarise.ts';
import { goesOnStatus } from '../engine/ending.ts';
import { run } from '../engine/run.ts';
import type { EventSink, Finding, Outcome } from '../engine/event.ts';
import type { Orders } from '../engine/orders.ts';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { apply, initialState } from '../engine/state.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { timedOut, within } from '../lib/race.ts';
import { unitTimeouts } from '../plan/checks/timeout-check.ts';
import { findings } from '../plan/findings.ts';
import { noneKnown, planRun, type UnitTimeouts } from '../plan/plan.ts';
import { look } from '../plan/sight.ts';
import { renderJson } from '../report/render-json.ts';
import { renderText } from '../report/text/render-text.ts';
import { toReport } from '../report/to-report.ts';
import { addRun, type History } from '../report/kept/history.ts';
import type { Report } from '../report/report.ts';
import { createServiceStatus, type ServiceStatus } from '../report/live/service-status.ts';
import { createStateFile, type StateFile } from '../report/kept/state-file.ts';
import { attemptOf } from './attempt.ts';
import { endBootRun, letBootEnd } from './boot-unit.ts';
import { busOf, complain, expectSystemd, noticeTo, textOptions, whoAsks, withPorts } from './context.ts';
import type { CliContext, CommonOptions } from './context.ts';
import { expectNames } from './expect-names.ts';
import { load, loadToRun, type FileToRun } from './load.ts';
import { guardOf } from './guard-of.ts';
import { holdHalfWay } from './hold-suspend.ts';
import { recover } from './recover.ts';
import { startProgress } from './progress.ts';
import type { Clock, Ports } from '../ports.ts';
import { takeLockToStart } from './take-lock.ts';
import { clearSkips, followSkips, rereader } from './take-orders.ts';
import { ToldError } from '../messages/told-error.ts';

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
    state: createStateFile({ store: system.store(runtime), clock: system.host.clock, pid, notice }),
    history: { store: system.store(boots), notice },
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
  const kept = keepValid(toKeep, system.tree).catch(() => undefined);
  await within(kept, diskLimit, system.host.clock, new AbortController().signal);
}

function print(report: Report, options: UpOptions, context: CliContext): void {
  const { console } = context;
  if (options.format === 'json') console.out(renderJson(report));
  // The journal already has everything in single lines.
  else if (!console.errIsJournal && options.quiet !== true)
    console.out(renderText(report, textOptions(context, options)));
}
