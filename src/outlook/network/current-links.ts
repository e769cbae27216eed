/** Reads the network interfaces as they are now, once for a whole forecast. */
import { readLinks, type Link } from '../../kinds/ip.ts';
import type { RunningNode } from '../outlook.ts';

/**
 * Returns the network interfaces of this node, for predicting the next boot. All prerequisites share one call of `ip`.
 * Throws if that fails.
 */
export async function linksNow(node: RunningNode): Promise<readonly Link[]> {
  const reading = await node.once('links', () => readLinks(node.ports, node.signal));
  if ('problem' in reading) throw new Error(reading.problem);
  return reading.links;
}
