/** The cluster tries to connect to a remote or guest node only for a short time, so a long wait may keep that node out. */
import { pacemakerRemote } from '../../cluster/unit-names.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { planRun } from '../../config/worst-case-plan.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/** This is half of Pacemaker's default time limit, because the boot needs time too. */
const maxHarmlessWaitMs: Milliseconds = 30_000;

const consequence =
  'By default the cluster tries to connect for only 1min. It then restarts a guest node, and may leave a remote node out until a cleanup';
const letClusterWait =
  'raise remote-connect-timeout of a guest node, or give the connection of a remote node a reconnect_interval';

export function checkWaitOfRemoteNode({ config, services }: NodeFacts): Finding[] {
  if (!services.includes(pacemakerRemote)) return [];
  const deferred = findDeferredPrerequisites(config);
  const awaited = config.prerequisites.filter(({ name }) => !deferred.has(name));
  const optional = awaited.filter(({ required }) => !required).map(({ name }) => name);
  const slow = planRun(config)
    .prerequisites.filter(({ name, latest }) => optional.includes(name) && latest > maxHarmlessWaitMs)
    .map(({ name }) => name);

  if (slow.length > 0) {
    const limit = formatDuration(maxHarmlessWaitMs);
    const message = `pacemaker_remote may wait more than ${limit} for the optional ${joinNames(slow, maxListedNames)}. ${consequence}`;
    const remedy = `set a timeout of at most ${limit}; or ${letClusterWait}`;
    return [{ code: 'timeouts', severity: 'warning', message, remedy }];
  }
  if (optional.length === awaited.length) return [];
  const message = `pacemaker_remote waits for its required prerequisites without a limit. ${consequence}`;
  return [{ code: 'timeouts', severity: 'note', message, remedy: letClusterWait }];
}
