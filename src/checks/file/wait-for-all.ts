/** With wait_for_all, no node has quorum after a power cut until all have started. So one node's wait is the wait of all. */
import { corosync } from '../../cluster/units.ts';
import { joinNames, mostNamed } from '../../lib/text.ts';
import type { Finding } from '../../messages/findings.ts';
import { isOfCorosync, vitalPrerequisites } from '../boot/prerequisites.ts';
import type { NodeFacts } from '../node-facts.ts';

export async function checkWaitForAll(node: NodeFacts): Promise<Finding[]> {
  // The daemons cannot start without their configuration or the disks of sbd, so these cost nothing more.
  const required = vitalPrerequisites(node.config).filter(entry => !isOfCorosync(entry) && entry.spec.kind !== 'sbd');
  if (required.length === 0 || !node.services.includes(corosync)) return [];
  const { waitForAll, hasTwoNode, nodes } = await node.quorum();
  if (!waitForAll || nodes < 2) return [];

  const names = required.map(({ name }) => name);
  const setting = hasTwoNode ? 'two_node' : 'wait_for_all';
  const message = `corosync.conf has ${setting}. After a power cut, the whole cluster stays down while this node waits for ${joinNames(names, mostNamed)}`;
  const remedy =
    'if this node may join without an entry, add `required: false` and a `timeout` to it; to end such a wait: muster skip NAME';
  return [{ code: 'cluster-waits', severity: 'note', message, remedy }];
}
