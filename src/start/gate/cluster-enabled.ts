/** Finds out whether the administrator wants the cluster to start at boot. */
import * as z from 'zod/mini';
import {
  clusterDaemonUnits,
  corosync,
  findLastClusterDaemon,
  pacemaker,
  type ServiceUnitList,
} from '../../cluster/unit-names.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { installRecordPath, musterServiceUnit } from '../../system/muster-units.ts';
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
  readonly files: Pick<Ports['files'], 'entry' | 'read' | 'type'>;
  readonly systemd: Pick<Ports['systemd'], 'unit'>;
}

interface ListedServices {
  readonly services: ServiceUnitList;
}

/** True after `pcs cluster disable` or `crm cluster disable`, but not on a node that has only changed its role. */
export async function isClusterDisabled(config: ListedServices, ports: EnabledPorts): Promise<boolean> {
  if (!(await areListedDaemonsDisabled(config, ports))) return false;
  return (await findDaemonOfOtherRole(config, ports.systemd)) === undefined;
}

/** If /etc/systemd/system cannot be read, this returns false, so that the cluster still starts. */
export async function areListedDaemonsDisabled(
  { services }: ListedServices,
  { files, systemd }: EnabledPorts,
): Promise<boolean> {
  const lastDaemon = findLastClusterDaemon(services.map(({ unit }) => unit));
  if (lastDaemon === undefined || !(await hasLostLink(lastDaemon, files).catch(logErrorAndUse(false)))) return false;
  if (lastDaemon === corosync && (await systemd.unit(pacemaker)).unitFileState === 'enabled') return false;
  return (await systemd.unit(lastDaemon)).unitFileState === 'disabled';
}

/** This does not follow the link, because systemd counts even a dangling one as enabling the unit. */
async function hasLostLink(daemon: string, files: EnabledPorts['files']): Promise<boolean> {
  if ((await files.entry(enablementSymlinkPath(daemon))) !== undefined) return false;
  return hasInstallEnabledDaemons(files);
}

const completeRecordSchema = z.object({ complete: z.literal(true), files: z.array(z.object({ path: z.string() })) });

/** `systemctl revert muster` removes the flag along with the administrator's drop-ins, so install.json counts too. */
export async function hasInstallEnabledDaemons(files: EnabledPorts['files']): Promise<boolean> {
  if ((await files.type(daemonsEnabledFlagPath)) !== undefined) return true;
  if ((await files.entry(enablementSymlinkPath(musterServiceUnit))) === undefined) return false;
  const record = completeRecordSchema.safeParse(JSON.parse((await files.read(installRecordPath)) ?? '{}'));
  return record.data?.files.some(({ path }) => path === daemonsEnabledFlagPath) === true;
}

/**
 * Returns an enabled daemon that the file lacks, as on a member that has become a remote node. An enabled corosync
 * proves nothing, because `crm cluster disable` leaves it so.
 */
export async function findDaemonOfOtherRole(
  { services }: ListedServices,
  systemd: EnabledPorts['systemd'],
): Promise<string | undefined> {
  const listed = services.map(({ unit }) => unit);
  return (await findEnabledUnlistedDaemons(listed, systemd)).find(unit => unit !== corosync);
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
