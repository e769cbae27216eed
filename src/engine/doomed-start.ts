/** If corosync could not start without muster either, the node behaves like an enabled one while muster goes on waiting. */
import { corosync } from '../cluster/units.ts';
import type { Prerequisite } from '../config/config.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isBoot, stackOf, type RunContext } from './context.ts';
import { isOpen, type WaitStatuses } from './decide-wait.ts';
import { usesGuard } from './guard.ts';
import type { Watchlist } from './watchlist.ts';

export interface Doom {
  /** True if corosync itself has rejected corosync.conf, so that a start is sure to fail. */
  readonly isRejected: boolean;
  /** True if the cause is often only late, as an address is. It then counts only once the boot has ended. */
  readonly mayBeLate: boolean;
}

/** Says why corosync could not start anyway. Returns undefined if it could, or if a missing prerequisite may mend that. */
export function doomOf(
  awaited: readonly Prerequisite[],
  statuses: WaitStatuses,
  watchlist: Watchlist,
): Doom | undefined {
  // A prerequisite no longer delays the start if it is skipped, or if it is optional and muster has given up on it.
  const isMissing = ({ name, required }: Prerequisite) => {
    const is = statuses.get(name)?.is;
    return required ? is !== 'holds' && is !== 'skipped' : isOpen(is);
  };
  const check = awaited.find(({ spec }) => spec.kind === 'corosync-config');
  if (!check || !isMissing(check)) return undefined;

  const { status, reasonCode } = watchlist.observationOf(check.name);
  if (status !== 'unmet' && status !== 'broken') return undefined;
  if (reasonCode === 'conf-mistake') return { isRejected: true, mayBeLate: false };
  if (reasonCode === 'no-ring-address') return { isRejected: false, mayBeLate: true };

  if (awaited.some(one => one !== check && isMissing(one))) return undefined;
  if (reasonCode === 'conf-lacks-name') return { isRejected: true, mayBeLate: true };
  return { isRejected: reasonCode === 'conf-lacks-file', mayBeLate: false };
}

/**
 * Lets corosync.service fail once in a boot, so that OnFailure= and the site's monitoring speak. Call this only after
 * parking. The start pulls in nothing, because the rejoin guard would take the failure for a crash.
 */
export async function letCorosyncFail(context: RunContext): Promise<void> {
  const { config, ports, stop } = context;
  if (!isBoot(context)) return;
  const { conditionAt, job, service } = await ports.systemd.details(corosync);
  if (conditionAt > 0 || job !== undefined || stackOf(context) !== 'down') return;
  // systemd's own restart would pull the guard in after all.
  if (service?.restart !== 'no' && usesGuard(config.rejoin)) return;

  if (!(await isStillRejected(context))) return;
  stop.signal.throwIfAborted();
  await ports.systemd.startAtOnce(corosync);
}

const checkLimit: Milliseconds = 10_000;

/** A unit that has waited for the end of the boot may just have mended the file. corosync would then really start. */
async function isStillRejected({ config, probes, ports, stop }: RunContext): Promise<boolean> {
  const check = config.prerequisites.find(({ spec }) => spec.kind === 'corosync-config');
  if (!check) return false;
  using checking = scope(stop.signal);
  const looking = probes.condition(check.spec, check.polling).look(checking.signal);
  const seen = await within(looking, checkLimit, ports.clock, stop.signal);
  return seen !== timedOut && seen.reasonCode?.startsWith('conf-') === true;
}
