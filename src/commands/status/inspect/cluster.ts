/** Gathers what `muster status --cluster` shows. */
import { queryCrmMon } from '../../../cluster/pacemaker/crm-mon.ts';
import { buildClusterOverview, type ClusterOverview } from '../../../cluster/pacemaker/node-overview.ts';
import { pacemaker } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import { explainUnitNotLoaded } from '../../../system/systemd/down-reasons.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import type { ReadOnlyCommandContext } from '../../shared/read-only-context.ts';

type ClusterInspection =
  | { readonly is: 'seen'; readonly overview: ClusterOverview }
  | { readonly is: 'unseen'; readonly reason: string };

/** Asks pacemaker on this node about all nodes of the cluster. */
export async function inspectCluster(caller: ReadOnlyCommandContext, signal: AbortSignal): Promise<ClusterInspection> {
  const view = await queryCrmMon(caller.host, signal);
  if ('reason' in view) return { is: 'unseen', reason: await explainNoAnswer(caller, view.reason) };
  if (view.nodes.length === 0) return { is: 'unseen', reason: 'its controller has not joined yet' };
  return { is: 'seen', overview: buildClusterOverview(view) };
}

/**
 * Returns why crm_mon got no answer from pacemaker. It asks systemd whether pacemaker.service is down, because crm_mon
 * cannot distinguish that from a pacemaker that is starting.
 */
async function explainNoAnswer(caller: ReadOnlyCommandContext, reasonOfCrmMon: string): Promise<string> {
  const details = await caller.withReadOnlyPorts(({ systemd }) => systemd.unit(pacemaker)).catch(logError);
  if (!details || isUp(details)) return reasonOfCrmMon;
  return `${pacemaker} ${explainUnitNotLoaded(pacemaker, details)?.fact ?? `is ${details.activeState}`} on this node`;
}
