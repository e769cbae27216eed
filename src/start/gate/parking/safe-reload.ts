/**
 * A reload makes systemd forget the extra time that a service has asked for (EXTEND_TIMEOUT_USEC=), as a database does
 * during its recovery. systemd then kills a service that is past its own limit, which is worse than a drop-in that is
 * not loaded. units/muster-fallback/safe-reload.sh has the same rule.
 */
import { logError } from '../../../lib/debug-log.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isAutoRestartPending, SystemdError } from '../../../system/systemd/systemd.ts';

type ReloadPorts = Pick<Ports, 'clock' | 'systemd'>;

/** Returns false if muster has left the reload out. Throws like `systemd.reload`. */
export async function reloadUnlessHarmful(ports: ReloadPorts): Promise<boolean> {
  if (await isAnyServicePastItsLimit(ports).catch(isSystemdSilent)) return false;
  await ports.systemd.reload();
  return true;
}

async function isAnyServicePastItsLimit(ports: ReloadPorts): Promise<boolean> {
  const changing = await ports.systemd.changingUnits();
  const services = changing.filter(unit => unit.endsWith('.service') && !isMusterUnit(unit));
  return (await Promise.all(services.map(unit => isPastItsLimit(unit, ports)))).includes(true);
}

async function isPastItsLimit(unit: string, { clock, systemd }: ReloadPorts): Promise<boolean> {
  const [facts, settings] = await Promise.all([systemd.unit(unit), systemd.settings(unit)]);
  // systemd forgets the times of a unit that has stopped meanwhile.
  if (settings === undefined || facts.stateChangeAt === 0 || isAutoRestartPending(facts)) return false;
  const limit = facts.activeState === 'deactivating' ? settings.timeoutStopMs : settings.timeoutStartMs;
  return clock.now() - facts.stateChangeAt > limit;
}

/** A denied query must not cost the reload. If systemd does not answer, the reload would only wait as long again. */
function isSystemdSilent(error: unknown): boolean {
  logError(error);
  return error instanceof SystemdError && error.isTransient;
}
