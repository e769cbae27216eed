/** `muster status`: once, continuously, for monitoring, or for the whole cluster. */
import { createUnavailableOverview } from '../../cluster/pacemaker/node-overview.ts';
import { exitStatus, nagiosExitStatus } from '../../lib/messages/exit-status.ts';
import type { CommandContext } from '../shared/command-context.ts';
import type { ReadOnlyCommandContext } from '../shared/read-only-context.ts';
import { createMisplacedOptionError } from '../shared/usage-errors.ts';
import type { VerbOptions } from '../verbs.ts';
import { inspectCluster } from './inspect/cluster.ts';
import { gatherNodeStatus } from './inspect/node.ts';
import { renderClusterTable } from './output/cluster-table.ts';
import { buildStatusDocument, renderStatusMetrics } from './output/json-and-metrics.ts';
import { assessNodeHealth, formatNagiosLine } from './output/nagios.ts';
import { renderStatusText } from './output/text.ts';
import { watchStatus } from './watch.ts';

type StatusContext = ReadOnlyCommandContext &
  Pick<CommandContext<VerbOptions<'status'>>, 'options' | 'print' | 'error'>;

/** Shows the current or last run and the services, or all nodes of the cluster. Without root it may see less. */
export async function runStatusCommand(context: CommandContext<VerbOptions<'status'>>): Promise<number> {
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

  if (isForMonitoring(options) && (watch || cluster))
    throw createMisplacedOptionError(watch ? '--watch' : '--cluster', onlyOnce);
  if (watch && cluster) throw createMisplacedOptionError('--cluster', onlyHere);
  if (watch && quiet) throw createMisplacedOptionError('--quiet', 'muster status --watch only shows something');
}

async function showNode(context: StatusContext, signal: AbortSignal): Promise<number> {
  const { check, format } = context.options;
  const view = await gatherNodeStatus(context, signal, {
    isBrief: isForMonitoring(context.options) && format !== 'json',
  });

  const text = check ? () => formatNagiosLine(assessNodeHealth(view)) : renderStatusText;
  context.print(view, { text, json: buildStatusDocument, prometheus: renderStatusMetrics });

  if (check) return nagiosExitStatus[assessNodeHealth(view).level];
  // `--format prometheus` exits with 0 even if systemd does not answer, so that metrics with the state "unknown"
  // replace the outdated ones.
  return view.sawSystemd || format === 'prometheus' ? exitStatus.success : exitStatus.failure;
}

/** Shows all nodes of the cluster as pacemaker on this node knows them. Fails if pacemaker does not answer here. */
async function showCluster(context: StatusContext, signal: AbortSignal): Promise<number> {
  if (context.options.user) throw createMisplacedOptionError('--user', '--cluster is about the cluster of the system');

  const cluster = await inspectCluster(context, signal);
  if (cluster.is === 'unseen') {
    context.print(createUnavailableOverview(cluster.reason));
    context.error('cluster-unseen', { reason: cluster.reason });
    return exitStatus.failure;
  }

  context.print(cluster.overview, { text: renderClusterTable });
  return exitStatus.success;
}
