/** Finds the settings that keep every resource of a cluster from starting. */
import { lacksFenceDevice } from '../../cluster/pacemaker/cib.ts';
import type { CrmMonNode } from '../../cluster/pacemaker/crm-mon.ts';
import { addFenceDeviceRemedy, clearStopAllResourcesCommand } from '../../cluster/remedies.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { ClusterSnapshot, ResourceStopReason } from './snapshot.ts';

export function findClusterWideStopReason(snapshot: ClusterSnapshot): ResourceStopReason | undefined {
  const { view, cib } = snapshot;
  if (view.stopsAll) {
    const message = 'the cluster property stop-all-resources is set';
    const remedy = `if the resources may run again: ${clearStopAllResourcesCommand}`;
    return { code: 'stop-all-resources', message, command: clearStopAllResourcesCommand, remedy, proof: 'always' };
  }

  if (lacksFenceDevice(cib, view.resources)) {
    const message = 'fencing is on, but the cluster has no fence device';
    return {
      code: 'no-fence-device',
      message,
      command: 'pcs stonith create NAME AGENT OPTIONS',
      remedy: addFenceDeviceRemedy,
      proof: 'always',
    };
  }

  const members = view.nodes.filter(({ type, online }) => type !== 'remote' && online);
  if (members.length === 0 || !members.every(isInStandby)) return undefined;
  const names = members.map(({ name }) => name);
  const command = formatUnstandbyCommand(names, snapshot);
  const message = `every node that is online is in standby: ${joinNames(names, maxListedNames)}`;
  return { code: 'all-nodes-standby', message, command, remedy: `end the standby: ${command}`, proof: 'always' };
}

/**
 * True if an administrator has put the node in standby. Pacemaker also reports a joining node as standby, and one with
 * a failure under `on-fail=standby`.
 */
export function isInStandby({ standby, pending, standby_onfail }: CrmMonNode): boolean {
  return standby && !pending && !standby_onfail;
}

/**
 * Returns the command that ends the standby of these nodes, normally `pcs node unstandby --all`. pcs cannot end a
 * standby set with `--lifetime reboot`. If all nodes have that kind, it returns a crm_standby command for the first.
 */
export function formatUnstandbyCommand(names: readonly string[], { cib }: ClusterSnapshot): string {
  const [first = ''] = names;
  if (!names.every(name => cib.inStandbyUntilReboot.has(name))) return 'pcs node unstandby --all';
  return `crm_standby --node ${shellQuote(first)} --delete --lifetime reboot`;
}
