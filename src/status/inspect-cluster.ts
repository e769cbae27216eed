/** Gathers what `muster status --cluster` shows. */
import { askCrmMon } from '../cluster/crm-mon.ts';
import { overviewOf, type ClusterOverview } from '../cluster/overview.ts';
import { pacemaker } from '../cluster/units.ts';
import { logError } from '../lib/debug-log.ts';
import { whyNotLoaded } from '../systemd/failures.ts';
import { isUp } from '../systemd/systemd.ts';
import type { Observer } from './observer.ts';

type ClusterInspection =
  | { readonly is: 'seen'; readonly overview: ClusterOverview }
  | { readonly is: 'unseen'; readonly reason: string };

/** Asks pacemaker on this node about all nodes of the cluster. */
export async function inspectCluster(caller: Observer, signal: AbortSignal): Promise<ClusterInspection> {
  const view = await askCrmMon(caller.host, signal);
  if ('reason' in view) return { is: 'unseen', reason: await explainNoAnswer(caller, view.reason) };
  if (view.nodes.length === 0) return { is: 'unseen', reason: 'its controller has not joined yet' };
  return { is: 'seen', overview: overviewOf(view) };
}

/**
 * Returns why crm_mon got no answer from pacemaker. It asks systemd whether pacemaker.service is down, because crm_mon
 * cannot distinguish that from a pacemaker that is starting.
 */
async function explainNoAnswer(caller: Observer, reasonOfCrmMon: string): Promise<string> {
  const details = await caller.withReadOnlyPorts(({ systemd }) => systemd.unit(pacemaker)).catch(logError);
  if (!details || isUp(details)) return reasonOfCrmMon;
  return `${pacemaker} ${whyNotLoaded(pacemaker, details)?.fact ?? `is ${details.activeState}`} on this node`;
}
