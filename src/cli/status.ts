/** `muster status`: once, continuously, for monitoring, or for the whole cluster. */
import { unseenCluster } from '../cluster/overview.ts';
import { checkStatus, exitStatus } from '../messages/exit-status.ts';
import { renderCluster } from '../status/cluster-table.ts';
import { renderStatusMetrics, statusDocument } from '../status/for-programs.ts';
import { checkLine, healthOf } from '../status/health.ts';
import { inspectCluster } from '../status/inspect-cluster.ts';
import { inspectNode } from '../status/inspect.ts';
import { renderStatus } from '../status/text.ts';
import { misplaced } from './usage-errors.ts';
import type { Call } from './call.ts';
import { watchStatus } from './watch-status.ts';
import type { VerbOptions } from './verbs.ts';
import type { Observer } from '../status/observer.ts';

type StatusContext = Observer & Pick<Call<VerbOptions<'status'>>, 'options' | 'print' | 'error'>;

/** Shows the current or last run and the services, or all nodes of the cluster. Without root it may see less. */
export async function runStatusCommand(context: Call<VerbOptions<'status'>>): Promise<number> {
  const { cluster, watch } = context.options;
  expectCompatibleOptions(context.options);

  const exitCode = await context.interruptible(signal => {
    if (cluster) return showCluster(context, signal);
    return watch ? watchStatus(context, signal) : showNode(context, signal);
  });

  // `--watch` exits with 0 after Ctrl-C, because that is the normal way to stop watching.
  return watch && exitCode === exitStatus.sigint ? exitStatus.success : exitCode;
}

function isForMonitoring(options: VerbOptions<'status'>): boolean {
  return options.check === true || options.format === 'prometheus';
}

function expectCompatibleOptions(options: VerbOptions<'status'>): void {
  const { cluster, watch, quiet } = options;
  const onlyOnce = '--check and --format prometheus show only this node, and only once';
  const onlyHere = 'muster status --watch shows this node; of the cluster: watch -n 2 muster status --cluster';

  if (isForMonitoring(options) && (watch || cluster)) throw misplaced(watch ? '--watch' : '--cluster', onlyOnce);
  if (watch && cluster) throw misplaced('--cluster', onlyHere);
  if (watch && quiet) throw misplaced('--quiet', 'muster status --watch only shows something');
}

async function showNode(context: StatusContext, signal: AbortSignal): Promise<number> {
  const { check, format } = context.options;
  const view = await inspectNode(context, signal, { isBrief: isForMonitoring(context.options) && format !== 'json' });

  const text = check ? () => checkLine(healthOf(view)) : renderStatus;
  context.print(view, { text, json: statusDocument, prometheus: renderStatusMetrics });

  if (check) return checkStatus[healthOf(view).level];
  // `--format prometheus` exits with 0 even if systemd does not answer, so that metrics with the state "unknown"
  // replace the outdated ones.
  return view.sawSystemd || format === 'prometheus' ? exitStatus.success : exitStatus.failure;
}

/** Shows all nodes of the cluster as pacemaker on this node knows them. Fails if pacemaker does not answer here. */
async function showCluster(context: StatusContext, signal: AbortSignal): Promise<number> {
  if (context.options.user) throw misplaced('--user', '--cluster is about the cluster of the system');

  const cluster = await inspectCluster(context, signal);
  if (cluster.is === 'unseen') {
    context.print(unseenCluster(cluster.reason));
    context.error('cluster-unseen', { reason: cluster.reason });
    return exitStatus.failure;
  }

  context.print(cluster.overview, { text: renderCluster });
  return exitStatus.success;
}
