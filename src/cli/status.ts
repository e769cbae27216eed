/** `muster status`: once, continuously, for monitoring, or for the whole cluster. */
import { isClusterDisabled } from '../boot/enabled.ts';
import { askCrmMon } from '../cluster/crm-mon.ts';
import { overviewOf, unseenCluster } from '../cluster/overview.ts';
import { pacemaker } from '../cluster/units.ts';
import { summarise } from '../config/diagnostic.ts';
import { readLastValid } from '../config/last-valid.ts';
import { defaultFile, type LoadResult } from '../config/load-config.ts';
import { exitCodeOf } from '../engine/ending.ts';
import { withSteps } from '../lib/advice.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { NextBoot } from '../reboot/next-boot.ts';
import { readLastRun } from '../report/history.ts';
import { openScreen } from '../report/live/screen.ts';
import { checkLine, healthOf, levels } from '../status/health.ts';
import { renderStatusMetrics, statusDocument, withoutTime } from '../status/for-programs.ts';
import { renderCluster } from '../status/cluster-table.ts';
import { renderStatus } from '../status/text.ts';
import type { FileView, StatusView } from '../status/view.ts';
import { isUp, SystemdError } from '../systemd/systemd.ts';
import { whyNotLoaded } from '../systemd/failures.ts';
import { Call, misplaced, withConsole } from './context.ts';
import { readLiveRun, statePath } from '../control/skip.ts';
import { load } from '../control/load.ts';
import { recheck, lookAtFall, lookAtNextBoot, lookAtUnits, readFallbackNote } from '../status/inspect-units.ts';

/** How long a daemon may take to answer. A person waits at a console, but a busy node must not wake anybody. */
const patienceOfPeople: Milliseconds = 2000;
const patienceOfMonitoring: Milliseconds = 5000;

/** Shows the current or last run and the services, or all nodes of the cluster. Without root it may see less. */
export async function status(call: Call<{ cluster?: boolean; watch?: boolean; check?: boolean }>): Promise<number> {
  const { cluster, watch, check, quiet, format } = call.options;
  const isForMonitoring = check || format === 'prometheus';
  const onlyOnce = '--check and --format prometheus show only this node, and only once';
  const onlyHere = 'muster status --watch shows this node; of the cluster: watch -n 2 muster status --cluster';
  if (isForMonitoring && (watch || cluster)) throw misplaced(watch ? '--watch' : '--cluster', onlyOnce);
  if (watch && cluster) throw misplaced('--cluster', onlyHere);
  if (watch && quiet) throw misplaced('--quiet', 'muster status --watch only shows something');
  const exitCode = await call.interruptible(async signal => {
    if (cluster) return showCluster(call, signal);
    if (watch) return watchStatus(call, signal);
    const view = await lookAt(call, signal, isForMonitoring ? patienceOfMonitoring : patienceOfPeople);
    const text = check ? () => checkLine(healthOf(view)) : renderStatus;
    call.print(view, { text, json: statusDocument, prometheus: renderStatusMetrics });
    if (check) return levels.indexOf(healthOf(view).level);
    // The metrics say that the state is unknown, and must replace the old ones.
    return view.sawSystemd || format === 'prometheus' ? 0 : 1;
  });
  // Ctrl-C is the normal way to stop watching.
  return watch && exitCode === exitCodeOf('interrupted', 'SIGINT') ? 0 : exitCode;
}

/** Looks once, and reports on stderr what it cannot see. `known` is a recent answer about the next boot. */
async function lookAt(call: Call, signal: AbortSignal, patience: Milliseconds, known?: NextBoot): Promise<StatusView> {
  const { host, bootId } = call.system.identity();
  const [run, loaded] = await Promise.all([readRun(call), load(call)]);
  const config = loaded.config ?? (call.usesBootFile ? await readLastValid(call.host.files) : undefined);
  // Only root checks a run again, because to others a prerequisite may only seem to be missing.
  const ended = call.isPrivileged && run.report?.bootId === bootId && run.report.outcome ? run.report : undefined;
  const asking = call.withPortsToLook(async ports => {
    const looking = { call, ports, signal, patience };
    const [units, rechecks, nextBoot] = await Promise.all([
      lookAtUnits(config, looking),
      ended && config ? recheck(ended, config, looking) : [],
      config && !run.running ? lookAtNextBoot(config, looking, known) : undefined,
    ]);
    const fall = ended && (await lookAtFall(ended, units.daemons, looking));
    const disabled = config && call.usesBootFile && (await isClusterDisabled(config, ports));
    return { ...units, rechecks, fall, nextBoot, isDisabled: disabled === true, sawSystemd: true };
  });
  const live = await asking.catch(async (error: unknown) => {
    if (!(error instanceof SystemdError)) throw error;
    call.notice('daemons-unseen', { reason: error.message });
    const obstacles = await readFallbackNote(call.host.files);
    return { daemons: [], finished: [], cluster: undefined, bootUnit: undefined, obstacles, rechecks: [] };
  });
  const optional = config?.services.flatMap(({ unit, required }) => (required ? [] : unit)) ?? [];
  return { host, bootId, file: await fileViewOf(call, loaded), optional, sawSystemd: false, ...run, ...live };
}

async function readRun(call: Call): Promise<Pick<StatusView, 'report' | 'running' | 'writtenAtMs' | 'isUnseen'>> {
  const live = await readLiveRun(call);
  if (live) return { ...live, isUnseen: false };
  const report = await readLastRun(call.history);
  const [reading] = await Promise.allSettled([call.host.files.read(statePath(call), Infinity)]);
  return { report, running: undefined, writtenAtMs: undefined, isUnseen: reading.status === 'rejected' };
}

async function fileViewOf(call: Call, { diagnostics }: LoadResult): Promise<FileView> {
  if (!diagnostics) return { is: 'valid' };
  const path = call.givenFile ?? defaultFile;
  const isMissing = (await call.host.files.type(path).catch(() => 'unreadable')) === undefined;
  return isMissing ? { is: 'missing', path } : { is: 'invalid', problem: summarise(diagnostics) };
}

/** How often to look again: a terminal shows the elapsed time, and services do not report changes themselves. */
const every: Milliseconds = 2000;
/** The shortest time between two looks, because each one also asks the services. */
const least: Milliseconds = 500;
/** The answer about the next boot checks every required prerequisite, which is too much for each look. */
const forecastLasts: Milliseconds = 60_000;

/**
 * Shows the status whenever a run has written its state, and every two seconds. A terminal is redrawn in place.
 * Otherwise it prints a new text or JSON line if anything but the time has changed. It continues with the next run,
 * until `signal` aborts or nobody reads.
 */
async function watchStatus(call: Call, signal: AbortSignal): Promise<number> {
  const { clock, files } = call.host;
  const show = await createShow(call);
  let changed = new AbortController();
  files.watch(statePath(call), () => changed.abort(new Error('the state has changed')), signal);
  let forecast: { readonly at: Milliseconds; readonly nextBoot: NextBoot | undefined } | undefined;
  while (call.console.outIsOpen()) {
    changed = new AbortController();
    let notices = '';
    const noting = new Call(withConsole(call, { err: text => (notices += text) }), call.options);
    const known = forecast && clock.now() - forecast.at < forecastLasts ? forecast.nextBoot : undefined;
    const view = await lookAt(noting, signal, patienceOfPeople, known);
    if (known === undefined) forecast = { at: clock.now(), nextBoot: view.nextBoot };
    signal.throwIfAborted();
    show(view, notices);
    await clock.sleep(least, signal);
    if (changed.signal.aborted) continue;
    await clock.sleep(every - least, AbortSignal.any([signal, changed.signal])).catch(() => undefined);
    signal.throwIfAborted();
  }
  return 0;
}

async function createShow(call: Call): Promise<(view: StatusView, notices: string) => void> {
  const { console, options, style } = call;
  if (options.format === 'text' && call.canRedraw(console.outIsTerminal)) {
    const screen = await openScreen(console.out);
    return (view, notices) => {
      const columns = console.columns() - 1;
      const lines = (renderStatus(view, { ...style, columns }) + notices).trimEnd().split('\n');
      const rows = Math.max(1, console.rows() - 1);
      screen.draw([], lines.slice(0, rows), console.columns());
    };
  }
  let shown: string | undefined;
  let told = '';
  return (view, notices) => {
    if (notices !== told) console.err(notices);
    told = notices;
    const now = withoutTime(view);
    if (now === shown) return;
    if (options.format === 'json') console.out(`${JSON.stringify(withSteps(statusDocument(view)))}\n`);
    else console.out((shown === undefined ? '' : '\n') + renderStatus(view, style));
    shown = now;
  };
}

/** All nodes of the cluster, by what pacemaker on this one knows. Exit status 1: it does not answer here. */
async function showCluster(call: Call, signal: AbortSignal): Promise<number> {
  if (call.options.user) throw misplaced('--user', '--cluster is about the cluster of the system');
  const view = await askCrmMon(call.host, signal);
  if ('reason' in view || view.nodes.length === 0) {
    const reason = 'reason' in view ? await whyUnseen(call, view.reason) : 'its controller has not joined yet';
    call.print(unseenCluster(reason));
    call.error('cluster-unseen', { reason });
    return 1;
  }
  call.print(overviewOf(view), { text: renderCluster });
  return 0;
}

/** crm_mon cannot tell a pacemaker that is down from one that is starting, but systemd can. */
async function whyUnseen(call: Call, said: string): Promise<string> {
  const details = await call.withPortsToLook(({ systemd }) => systemd.unit(pacemaker)).catch(() => undefined);
  if (!details || isUp(details)) return said;
  return `${pacemaker} ${whyNotLoaded(pacemaker, details)?.fact ?? `is ${details.activeState}`} on this node`;
}
