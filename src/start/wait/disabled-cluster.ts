/** Keeps the cluster down if somebody runs `pcs cluster disable` while a boot waits. */
import { adaptCommandsToNode, buildEnableClusterCommand } from '../../cluster/remedies.ts';
import { configOmitsGatedDaemons, isBootRun, type RunContext } from '../context/run-context.ts';
import type { BootJobQueue } from '../gate/boot-job-queue.ts';
import { areListedDaemonsDisabled, legacyStartsTarget } from '../gate/cluster-enabled.ts';
import type { RunEnding } from '../run/ending.ts';

/**
 * The unit name that reports give in `heldBy` after `pcs cluster disable`. No such unit exists, but other programs rely
 * on this value.
 */
export const heldByValueForDisabledCluster = legacyStartsTarget;

/**
 * Returns the outcome `held` at boot if `pcs cluster disable` was run. A manual `muster up` still starts the cluster.
 */
export async function findHoldForDisabledCluster(
  context: RunContext,
  queue: BootJobQueue,
): Promise<RunEnding | undefined> {
  const { config, ports } = context;
  const services = configOmitsGatedDaemons(context) ? queue.enabledAtBoot : config.services;
  if (!isBootRun(context) || !(await areListedDaemonsDisabled({ services }, ports))) return undefined;
  const reason = 'the cluster was disabled on this node while muster waited, so muster does not start it';
  const step = 'then: muster up';
  const advice = await adaptCommandsToNode(`to start it: ${buildEnableClusterCommand(services)}; ${step}`, ports.files);
  return { outcome: 'held', reason, advice, step, culprit: heldByValueForDisabledCluster };
}
