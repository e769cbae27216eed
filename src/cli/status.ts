/** `muster status`: once, continuously, for monitoring, or for the whole cluster. */
import { askCrmMon } from '../cluster/crm-mon.ts';
import { isClusterDisabled } from '../cluster/enabled.ts';
import { overviewOf, unseenCluster } from '../cluster/overview.ts';
import { pacemaker } from '../cluster/units.ts';
import { summarise } from '../config/diagnostic.ts';
import { defaultFile, readLastValid, type LoadResult } from '../config/load-config.ts';
import { exitCodeOf } from '../engine/ending.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { ToldError } from '../messages/catalogue.ts';
import { readLastRun } from '../report/history.ts';
import { openScreen } from '../report/live/live.ts';
import { renderStatusMetrics } from '../report/prometheus.ts';
import { stateFileName } from '../report/state-file.ts';
import { checkLine, healthOf, levels, statusDocument, withoutTime } from '../report/status-document.ts';
import type { FileView, StatusView } from '../report/status-view.ts';
import { renderCluster, renderStatus } from '../report/text/status.ts';
import { isUp, SystemdError } from '../systemd/systemd.ts';
import { whyNotLoaded } from '../systemd/why.ts';
import {
  busOf,
  canRedraw,
  interruptible,
  noticeTo,
  tellOf,
  textOptions,
  withPortsToLook,
  type CliContext,
  type CommonOptions,
} from './context.ts';
import { readLiveRun } from './live-run.ts';
import { load } from './load.ts';
import { lookAgain, lookAtFall, lookAtUnits, type Looking } from './look-at-node.ts';

export interface StatusOptions extends Omit<CommonOptions, 'format'> {
  readonly format: CommonOptions['format'] | 'prometheus';
  readonly cluster?: boolean;
  readonly watch?: boolean;
  readonly check?: boolean;
}

/** Shows the current or last run and the services, or all nodes of the cluster. Without root it may see less. */
export async function status(given: StatusOptions, context: CliContext): Promise<number> {
  expectSense(given);
  const options = { ...given, format: given.format === 'json' ? 'json' : 'text' } as const;
  const watches = options.watch === true;
  // A node that is only busy must not wake anybody.
  const patience = isForMonitoring(given) ? 5000 : 2000;
  const exitCode = await interruptible(context, async signal => {
    if (options.cluster === true) return showCluster(options, context, signal);
    const look = (from: CliContext) => lookAt({ options, context: from, signal, patience });
    return watches ? watchStatus(look, { options, context, signal }) : show(await look(context), given, context);
  });
  // Ctrl-C is the normal way to stop watching.
  return watches && exitCode === exitCodeOf('interrupted', 'SIGINT') ? 0 : exitCode;
}

function isForMonitoring({ check, format }: StatusOptions): boolean {
  return check === true || format === 'prometheus';
}

function expectSense(given: StatusOptions): void {
  const { watch = false, cluster = false, quiet = false } = given;
  const refuse = (what: string, options: string) => new ToldError('option-misplaced', { what, options });
  if (isForMonitoring(given) && (watch || cluster))
    throw refuse('--check and --format prometheus show only this node, and only once', watch ? '--watch' : '--cluster');
  if (watch && cluster)
    throw refuse(
      'muster status --watch shows this node; of the cluster: watch -n 2 muster status --cluster',
      '--cluster',
    );
  if (watch && quiet) throw refuse('muster status --watch only shows something', '--quiet');
}

function show(view: StatusView, options: StatusOptions, context: CliContext): number {
  const { console } = context;
  const { format, check = false, quiet = false } = options;
  if (format === 'json') console.out(`${JSON.stringify(statusDocument(view), null, 2)}\n`);
  else if (format === 'prometheus') console.out(renderStatusMetrics(view));
  else if (!quiet) console.out(check ? checkLine(healthOf(view)) : renderStatus(view, textOptions(context, options)));
  if (check) return levels.indexOf(healthOf(view).level);
  // The metrics say that the state is unknown, and must replace the old ones.
  return view.sawSystemd || format === 'prometheus' ? 0 : 1;
}

async function lookAt(asked: Omit<Looking, 'ports'>): Promise<StatusView> {
  const { options, context } = asked;
  const { host, bootId } = context.system.identity();
  const [run, loaded] = await Promise.all([readRun(options, context), load(context, options)]);
  const { files } = context.system.host;
  const isOfBoot = options.config === undefined && options.user !== true;
  const config = loaded.config ?? (isOfBoot ? await readLastValid(files) : undefined);
  const ended = run.report?.bootId === bootId && run.report.outcome !== null ? run.report : undefined;
  // Without root, a prerequisite may only seem to be missing.
  const mayLook = context.system.userId === 0 || options.user === true;
  const live = await withPortsToLook(context, options, async ports => {
    const [units, again] = await Promise.all([
      lookAtUnits(config, { ...asked, ports }),
      ended && config && mayLook ? lookAgain(ended, config, { ...asked, ports }) : [],
    ]);
    const fall = ended && mayLook ? await lookAtFall(ended, units.daemons, { ...asked, ports }) : undefined;
    const isDisabled = config !== undefined && isOfBoot && (await isClusterDisabled(config, files).catch(() => false));
    return { ...units, again, fall, isDisabled };
  }).catch((error: unknown) => {
    if (!(error instanceof SystemdError)) throw error;
    noticeTo(context)('daemons-unseen', { reason: error.message });
    return undefined;
  });
  const unknown = { daemons: [], finished: [], cluster: undefined, bootUnit: undefined, obstacles: [], again: [] };
  const file = await fileViewOf(loaded, options, context);
  const optional = config?.services.flatMap(({ unit, required }) => (required ? [] : unit)) ?? [];
  return { host, bootId, file, optional, ...run, ...(live ?? unknown), sawSystemd: live !== undefined };
}

async function readRun(
  options: CommonOptions,
  context: CliContext,
): Promise<Pick<StatusView, 'report' | 'running' | 'writtenAtMs' | 'isUnseen'>> {
  const live = await readLiveRun(options, context);
  if (live) return { ...live, isUnseen: false };
  const { system } = context;
  const { boots, runtime } = system.folders(busOf(options));
  const report = await readLastRun({ files: system.host.files, folder: boots, notice: noticeTo(context) });
  const isUnseen = await system.host.files.read(`${runtime}/${stateFileName}`, Infinity).then(
    () => false,
    () => true,
  );
  return { report, running: undefined, writtenAtMs: undefined, isUnseen };
}

async function fileViewOf(
  { diagnostics }: LoadResult,
  { config }: CommonOptions,
  { system }: CliContext,
): Promise<FileView> {
  if (!diagnostics) return { is: 'valid' };
  const path = config === undefined ? defaultFile : system.absolute(config);
  const isMissing = (await system.host.files.type(path).catch(() => 'unreadable')) === undefined;
  return isMissing ? { is: 'missing', path } : { is: 'invalid', problem: summarise(diagnostics) };
}

/** Looks once, and reports on stderr what it cannot see. */
export type Look = (context: CliContext) => Promise<StatusView>;

/** How often to look again: a terminal shows the elapsed time, and services do not report changes themselves. */
const every: Milliseconds = 2000;
/** The shortest time between two looks, because each one also asks the services. */
const least: Milliseconds = 500;

/**
 * Shows the status whenever a run has written its state, and every two seconds. A terminal is redrawn in place. Otherwise it prints a new text
 * or JSON line if anything but the time has changed. It continues with the next run, until `signal` aborts or nobody reads.
 */
async function watchStatus(
  look: Look,
  { options, context, signal }: { options: CommonOptions; context: CliContext; signal: AbortSignal },
): Promise<number> {
  const { console, system } = context;
  const { clock, files } = system.host;
  const show = await createShow(options, context);
  let changes = 0;
  let wake: AbortController | undefined;
  files.watch(
    `${system.folders(busOf(options)).runtime}/${stateFileName}`,
    () => {
      changes += 1;
      wake?.abort(new Error('the state has changed'));
    },
    signal,
  );
  while (console.outIsOpen()) {
    const before = changes;
    const notices: string[] = [];
    const view = await look({ ...context, console: { ...console, err: text => void notices.push(text) } });
    signal.throwIfAborted();
    show(view, notices.join(''));
    await clock.sleep(least, signal);
    if (changes !== before) continue;
    wake = new AbortController();
    await clock.sleep(every - least, AbortSignal.any([signal, wake.signal])).catch(() => undefined);
    signal.throwIfAborted();
  }
  return 0;
}

type Show = (view: StatusView, notices: string) => void;

async function createShow(options: CommonOptions, context: CliContext): Promise<Show> {
  const { console } = context;
  const style = textOptions(context, options);
  if (options.format === 'text' && canRedraw(context, options, console.outIsTerminal)) {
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
    if (options.format === 'json') console.out(`${JSON.stringify(statusDocument(view))}\n`);
    else console.out((shown === undefined ? '' : '\n') + renderStatus(view, style));
    shown = now;
  };
}

/** All nodes of the cluster, by what pacemaker on this one knows. Exit status 1: it does not answer here. */
async function showCluster(options: CommonOptions, context: CliContext, signal: AbortSignal): Promise<number> {
  const { console, system } = context;
  if (options.user === true)
    throw new ToldError('option-misplaced', {
      what: '--cluster is about the cluster of the system',
      options: '--user',
    });
  const view = await askCrmMon(system.host, signal);
  const reason =
    'reason' in view
      ? await reasonFor(view.reason, options, context)
      : view.nodes.length === 0
        ? 'its controller has not joined yet'
        : undefined;
  const overview = 'reason' in view || reason !== undefined ? unseenCluster(reason ?? '') : overviewOf(view);
  if (options.format === 'json') console.out(`${JSON.stringify(overview, null, 2)}\n`);
  if (reason !== undefined) {
    tellOf(context, 'cluster-unseen', { reason });
    return 1;
  }
  if (options.format === 'text' && options.quiet !== true)
    console.out(renderCluster(overview, textOptions(context, options)));
  return 0;
}

/** systemd says of a pacemaker that is down what crm_mon cannot tell from one that is starting. */
async function reasonFor(said: string, options: CommonOptions, context: CliContext): Promise<string> {
  const details = await withPortsToLook(context, options, ({ systemd }) => systemd.unit(pacemaker)).catch(
    () => undefined,
  );
  if (!details || isUp(details)) return said;
  const why = whyNotLoaded(pacemaker, details);
  return `${pacemaker} ${why?.fact ?? `is ${details.activeState}`} on this node`;
}
