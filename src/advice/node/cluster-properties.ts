/** Finds settings of the cluster with which no resource would start after the next boot. */
import { lacksFenceDevice, parsePacemakerBoolean, readCib } from '../../cluster/pacemaker/cib.ts';
import { addFenceDeviceRemedy, clearStopAllResourcesCommand } from '../../cluster/remedies.ts';
import { pacemaker } from '../../cluster/unit-names.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

export async function checkResourcesMayStart({ services, files }: NodeFacts): Promise<Finding[]> {
  const cib = services.includes(pacemaker) ? await readCib(files) : undefined;
  if (!cib?.resources.some(({ isDisabled }) => !isDisabled)) return [];

  const found: Finding[] = [];
  if (lacksFenceDevice(cib, cib.resources)) {
    const message = 'fencing is on, but the cluster has no fence device, so pacemaker starts no resource';
    found.push({ code: 'no-fence-device', severity: 'warning', message, remedy: addFenceDeviceRemedy });
  }
  if (parsePacemakerBoolean(cib.options.get('stop-all-resources') ?? '') === true) {
    const message = 'the cluster property stop-all-resources is set, so pacemaker starts no resource';
    const remedy = `if the resources may run again: ${clearStopAllResourcesCommand}`;
    found.push({ code: 'stop-all-resources', severity: 'warning', message, remedy });
  }
  return found;
}
