/**
 * Checks whether muster-guard.service would notice a crash of this node, so that muster can delay or prevent its return
 * to the cluster.
 */
import { corosync } from '../../cluster/unit-names.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { isRejoinGuardConfigured, rejoinGuardUnit } from '../../start/rejoin/crash-records.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/**
 * Reports `rejoin:` in muster.yaml while muster-guard.service is not enabled. Without that unit, muster cannot
 * distinguish a crash from a clean shutdown.
 */
export async function checkRejoinGuardEnabled({ config, ...node }: NodeFacts): Promise<Finding[]> {
  if (!isRejoinGuardConfigured(config.rejoin)) return [];
  const { loadState, unitFileState } = await node.unit(rejoinGuardUnit);
  if (loadState === 'loaded' && unitFileState === 'enabled') return [];

  const notLoaded = loadState === 'not-found' ? 'not installed' : loadState;
  const state = loadState === 'loaded' ? unitFileState || 'not enabled' : notLoaded;
  const severity = config.rejoin.afterUncleanShutdown === 'hold' ? 'error' : 'warning';
  const message = `rejoin: is set, but ${rejoinGuardUnit} is ${state}, so muster would not notice a crash of this node`;
  const remedy = 'install and enable it: muster install; it takes effect when corosync starts next';
  return [{ code: 'guard-missing', severity, message, remedy }];
}

/**
 * Reports that corosync runs without muster-guard.service, so that a crash would go unnoticed. That happens if corosync
 * started before `muster install`; `muster up` starts the missing unit.
 */
export async function checkRejoinGuardRunning(node: NodeFacts): Promise<Finding[]> {
  if (node.config.rejoin.pause === 0) return [];
  const [guard, ring] = await Promise.all([node.unit(rejoinGuardUnit), node.unit(corosync)]);
  if (guard.unitFileState !== 'enabled' || isUp(guard) || !isUp(ring)) return [];
  const message = `${rejoinGuardUnit} does not watch the running cluster yet, so there would be no pause after the next crash`;
  return [{ code: 'guard-missing', severity: 'warning', message, remedy: `systemctl start ${rejoinGuardUnit}` }];
}
