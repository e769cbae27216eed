/** A service in a crash loop is active now and then. So one that has crashed counts only once it has stayed up. */
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, SystemdError, type UnitState } from '../../../system/systemd/systemd.ts';
import { parseUnitType } from '../../../system/systemd/unit-name.ts';
import { unmet } from '../../condition.ts';
import type { UnitObservation } from './unit-condition.ts';
import type { UnitHistory } from './unit-history.ts';

const uptimeAfterCrash: Milliseconds = 5000;

/** False if muster need not ask systemd, as after a first start that it has watched. */
export function mayServiceHaveCrashed(state: UnitState, { failures }: UnitHistory): boolean {
  return failures !== 'none' && parseUnitType(state.id) === 'service' && isUp(state) && state.subState !== 'exited';
}

/** Returns undefined if the service has stayed up long enough, or if systemd gives no answer. */
export async function checkUptimeAfterCrash(
  unit: string,
  { failures }: UnitHistory,
  { systemd, clock }: Pick<Ports, 'systemd' | 'clock'>,
): Promise<UnitObservation | undefined> {
  try {
    // systemd counts only the restarts of Restart=, and not those by muster, a socket or a person.
    if (failures === 'unknown' && (await systemd.restarts(unit)) === 0) return undefined;

    const { activeEnterAt, activeExitAt } = await systemd.unit(unit);
    const expiresAt = activeEnterAt + uptimeAfterCrash;
    const isActiveForFirstTime = activeExitAt === 0;
    if (isActiveForFirstTime || clock.now() >= expiresAt) return undefined;

    const reason = `${unit} has crashed and runs again, so it must stay up for ${formatDuration(uptimeAfterCrash)}`;
    return {
      ...unmet(reason, `see why it crashed: journalctl -b -u ${shellQuote(unit)}`, 'just-restarted'),
      expiresAt,
    };
  } catch (error) {
    if (error instanceof SystemdError) return undefined;
    throw error;
  }
}
