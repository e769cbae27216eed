import { readLastValid } from '../config/last-valid.ts';
import { defaultFile, type LoadResult } from '../config/load-config.ts';
import { summarise } from '../config/summarise.ts';
import { exitCodeOf } from '../engine/ending.ts';
import { ToldError } from '../messages/told-error.ts';
import { isClusterDisabled } from '../plan/by-muster.ts';
import { checkLine, healthOf, levels } from '../report/health.ts';
import { renderStatusMetrics } from '../report/render-prometheus.ts';
import { readLastRun } from '../report/kept/history.ts';
import { stateFileName } from '../report/kept/state-file.ts';
import { renderStatus } from '../report/text/render-status.ts';
import { statusDocument } from '../report/status-document.ts';
import type { FileView, StatusView } from '../report/status-view.ts';
import { SystemdError } from '../systemd/systemd.ts';
import { showCluster } from './cluster-status.ts';
import {
  busOf,
  type CliContext,
  type CommonOptions,
  interruptible,
  noticeTo,
  withPortsToLook,
  textOptions,
} from './context.ts';
import { load } from './load.ts';
import { readLiveRun } from './live-run.ts';
import { lookAgain, lookAtFall } from './look-again.ts';
import { lookAtUnits, type Looking } from './look-at-units.ts';
import { watchStatus } from './watch-status.ts';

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
  const {
    host: { files },
    tree,
  } = context.system;
  const isOfBoot = options.config === undefined && options.user !== true;
  const config = loaded.config ?? (isOfBoot ? await readLastValid(files, tree) : undefined);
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
  const report = await readLastRun({ store: system.store(boots), notice: noticeTo(context) });
  const isUnseen = await system
    .store(runtime)
    .read(stateFileName)
    .then(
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
