/** Reads the network interfaces as they are now, once for a whole forecast. */
import { readNetworkLinks, type NetworkLink } from '../../../prerequisites/shared/ip-command.ts';
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';

/**
 * Returns the network interfaces of this node, for predicting the next boot. All prerequisites share one call of `ip`.
 * Throws if that fails.
 */
export async function readCachedNetworkLinks(node: PrerequisiteForecastContext): Promise<readonly NetworkLink[]> {
  const reading = await node.cached('links', () => readNetworkLinks(node.ports, node.signal));
  if ('problem' in reading) throw new Error(reading.problem);
  return reading.links;
}
