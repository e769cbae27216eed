/** Finds the prerequisites whose unit or iSCSI login muster leaves to a resource of the cluster. */
import type { CibResource } from '../../cluster/pacemaker/cib.ts';
import { findExclusiveResource } from '../../cluster/pacemaker/resource-units.ts';
import { findResourceOfIscsiTarget } from '../../cluster/storage/iscsi.ts';
import { logError } from '../../lib/debug-log.ts';
import type { ConditionSpec } from '../../prerequisites/spec.ts';
import { listActivatingSockets } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/** Returns the resource because of which muster makes no start or login for this check. */
export async function findResourceForbiddingStart(
  { kind, settings }: ConditionSpec,
  node: NodeFacts,
): Promise<CibResource | undefined> {
  const readResources = async () => (await node.cib().catch(logError))?.resources ?? [];
  if (kind === 'iscsi') return findResourceOfIscsiTarget(settings.iscsi, node.files, readResources);
  if (kind !== 'unit' || settings.state === 'inactive') return undefined;
  const resources = await readResources();
  if (resources.length === 0) return undefined;

  const unit = await node.unit(settings.unit);
  const wouldStart = settings.start === true || listActivatingSockets(unit).length > 0;
  if (!wouldStart) return undefined;
  return findExclusiveResource(unit, resources, node.unit, async units => (await node.states(units)).values());
}
