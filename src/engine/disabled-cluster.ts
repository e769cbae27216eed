/** Keeps the cluster down if somebody runs `pcs cluster disable` while a boot waits. */
import { enableCluster, forThisNode } from '../cluster/remedies.ts';
import { earlierStartsTarget, isClusterDisabled } from '../gate/enabled.ts';
import type { BootQueue } from './boot-queue.ts';
import { isBoot, leavesDaemonsOut, type RunContext } from './context.ts';
import type { Ending } from './ending.ts';

/**
 * The unit name that reports give in `heldBy` after `pcs cluster disable`. No such unit exists, but other programs rely
 * on this value.
 */
export const heldByDisable = earlierStartsTarget;

/**
 * Returns the outcome `held` at boot if `pcs cluster disable` was run. A manual `muster up` still starts the cluster.
 */
export async function heldAsDisabled(context: RunContext, queue: BootQueue): Promise<Ending | undefined> {
  const { config, ports } = context;
  const services = leavesDaemonsOut(context) ? queue.enabledAtBoot : config.services;
  if (!isBoot(context) || !(await isClusterDisabled({ services }, ports))) return undefined;
  const reason = 'the cluster was disabled on this node while muster waited, so muster does not start it';
  const step = 'then: muster up';
  const advice = await forThisNode(`to start it: ${enableCluster(services)}; ${step}`, ports.files);
  return { outcome: 'held', reason, advice, step, culprit: heldByDisable };
}
