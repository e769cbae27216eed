/** Finds out whether the administrator wants the cluster to start at boot. */
import { clusterDaemonUnits, findLastClusterDaemon, type ServiceUnitList } from '../../cluster/unit-names.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';

const unitFolder = '/etc/systemd/system';

/**
 * `muster install` writes this file once it has enabled corosync and pacemaker. Without it, muster starts them even if
 * they are disabled, because muster 0.1.0 itself disabled them.
 */
export const daemonsEnabledFlagPath = `${unitFolder}/${musterServiceUnit}.d/50-enabled.conf`;

/**
 * muster 0.2.0 enabled corosync and pacemaker in this target instead of multi-user.target, so that a boot did not start
 * them directly. muster needs the name to recognise and convert such an installation.
 */
export const legacyStartsTarget = 'muster-starts.target';

/** Returns the path of the symlink that `systemctl enable` creates for a unit with WantedBy=multi-user.target. */
export const enablementSymlinkPath = (unit: string): string => `${unitFolder}/multi-user.target.wants/${unit}`;

interface EnabledPorts {
  readonly files: Pick<Ports['files'], 'entry'>;
  readonly systemd: Pick<Ports['systemd'], 'unit'>;
}

/**
 * True after `pcs cluster disable` or `crm cluster disable`. If /etc/systemd/system cannot be read, it returns false,
 * so that the cluster still starts.
 */
export async function isClusterDisabled(
  { services }: { readonly services: ServiceUnitList },
  { files, systemd }: EnabledPorts,
): Promise<boolean> {
  const lastDaemon = findLastClusterDaemon(services.map(({ unit }) => unit));
  if (lastDaemon === undefined) return false;
  // Do not follow the symlink in multi-user.target.wants, because systemd counts even a dangling one as enabling the
  // unit.
  const entries = await Promise.all([
    files.entry(daemonsEnabledFlagPath),
    files.entry(enablementSymlinkPath(lastDaemon)),
  ]).catch(logErrorAndUse([]));
  const [flag, link] = entries;
  if (flag === undefined || link !== undefined) return false;
  return (await systemd.unit(lastDaemon)).unitFileState === 'disabled';
}

export async function findEnabledUnlistedDaemons(
  listed: readonly string[],
  systemd: EnabledPorts['systemd'],
): Promise<string[]> {
  const others = await Promise.all(
    clusterDaemonUnits.filter(unit => !listed.includes(unit)).map(unit => systemd.unit(unit)),
  );
  return others.filter(({ unitFileState }) => unitFileState === 'enabled').map(({ name }) => name);
}
