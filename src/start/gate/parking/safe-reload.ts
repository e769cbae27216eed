/**
 * A reload makes systemd forget parts of a start that is under way, and that start then fails. This is worse than a
 * drop-in that is not loaded. units/muster-fallback/safe-reload.sh has the same rules.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  isAutoRestartPending,
  readMajorVersion,
  SystemdError,
  type ServiceDetails,
  type UnitDetails,
} from '../../../system/systemd/systemd.ts';

type ReloadPorts = Pick<Ports, 'clock' | 'systemd'>;

/** An older systemd marks a mount as failed if it completes during a reload. */
const minVersionForMounts = 245;
/** A mount that has taken this long may hang for the whole boot, and is unlikely to complete just then. */
const maxMountAgeMs: Milliseconds = 5000;
/** These forget a running command that has no absolute path. */
const versionsThatLoseCommands = [247, 248];

/** Returns false if muster has left the reload out. Throws like `systemd.reload`. */
export async function reloadUnlessHarmful(ports: ReloadPorts): Promise<boolean> {
  if (await isReloadHarmful(ports)) return false;
  await ports.systemd.reload();
  return true;
}

export function isReloadHarmful(ports: ReloadPorts): Promise<boolean> {
  return isAnyUnitAtRisk(ports).catch(isSystemdSilent);
}

async function isAnyUnitAtRisk({ clock, systemd }: ReloadPorts): Promise<boolean> {
  const changing = await systemd.changingUnits();
  const names = changing.filter(unit => /\.(service|mount)$/.test(unit) && !isMusterUnit(unit));
  if (names.length === 0) return false;

  const reading = Promise.all(names.map(unit => systemd.details(unit)));
  const [units, version] = await Promise.all([reading, readMajorVersion(systemd)]);
  return units.some(unit => isAtRisk(unit, version, clock.now()));
}

function isAtRisk(unit: UnitDetails, version: number, now: Milliseconds): boolean {
  const { service } = unit;
  if (service === undefined) return version < minVersionForMounts && hasBegunToMount(unit, now);
  if (isAutoRestartPending(unit)) return false;
  if (service.dependsOnRelativeCommand && versionsThatLoseCommands.includes(version)) return true;
  return isPastItsLimit(unit, service, now) || waitsForPidFile(unit, service);
}

function hasBegunToMount({ subState, stateChangeAt }: UnitDetails, now: Milliseconds): boolean {
  return subState === 'mounting' && now - stateChangeAt < maxMountAgeMs;
}

/** Such a service lives on extra time (EXTEND_TIMEOUT_USEC=), as a database does during its recovery. */
function isPastItsLimit(unit: UnitDetails, service: ServiceDetails, now: Milliseconds): boolean {
  // systemd forgets the times of a unit that has stopped meanwhile.
  if (unit.stateChangeAt === 0) return false;
  const limit = unit.activeState === 'deactivating' ? service.timeoutStopMs : service.timeoutStartMs;
  return now - unit.stateChangeAt > limit;
}

/** systemd would no longer watch for that file, and kill the daemon at its time limit. */
function waitsForPidFile({ subState }: UnitDetails, { type, controlPid }: ServiceDetails): boolean {
  return type === 'forking' && ['start', 'start-post'].includes(subState) && controlPid === 0;
}

/** A denied query must not cost the reload. If systemd does not answer, the reload would only wait as long again. */
function isSystemdSilent(error: unknown): boolean {
  logError(error);
  return error instanceof SystemdError && error.isTransient;
}
