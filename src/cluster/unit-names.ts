/**
 * Names the systemd units of corosync, pacemaker and related services, and tells their roles in a node's list of
 * services.
 */

export const corosync = 'corosync.service';
export const pacemaker = 'pacemaker.service';
export const pcsd = 'pcsd.service';
/**
 * pcsd's helper service, which runs its Ruby code. systemd stops it separately after pcsd, so muster waits for that
 * stop too.
 */
export const pcsdRuby = 'pcsd-ruby.service';
/**
 * The service that a remote node runs instead of corosync and pacemaker. Full cluster nodes connect to it to run
 * resources there, and it has no quorum vote.
 */
export const pacemakerRemote = 'pacemaker_remote.service';
export const pacemakerRemoteAlias = 'pacemaker-remote.service';
/** This service casts the vote of the quorum device. A node works without it, but has one vote less. */
export const qdevice = 'corosync-qdevice.service';
export const sbdRemote = 'sbd_remote.service';
/**
 * The units of sbd, the daemon that fences its own node by a watchdog. Full cluster nodes run sbd.service, and
 * pacemaker_remote nodes run sbd_remote.service.
 */
export const sbdUnits = ['sbd.service', sbdRemote];

/** Starting any of these units makes the node part of its cluster. */
export const clusterDaemonUnits = [corosync, pacemaker, pacemakerRemote];

/** The services of the cluster software, which start with its daemons or are started by them. */
export const clusterSoftwareUnits = [
  ...clusterDaemonUnits,
  ...sbdUnits,
  qdevice,
  pcsd,
  pcsdRuby,
  'corosync-notifyd.service',
  'dlm.service',
  'lvmlockd.service',
];

/** Resources hold their locks through these units, although no unit file orders them before pacemaker. */
export const lockManagerUnits = ['dlm.service', 'lvmlockd.service', 'lvmlocks.service'];

export type ServiceUnitList = readonly { readonly unit: string }[];

/**
 * Returns the unit that runs cluster resources on this node: pacemaker_remote.service if it is among the services, or
 * else pacemaker.service.
 */
export function getResourceManagerUnit({ services }: { readonly services: ServiceUnitList }): string {
  return services.some(({ unit }) => unit === pacemakerRemote) ? pacemakerRemote : pacemaker;
}

/**
 * Returns the unit that must be enabled for the cluster to start at boot: pacemaker, or else pacemaker_remote or
 * corosync. `crm cluster disable` disables only that unit.
 */
export function findLastClusterDaemon(units: readonly string[]): string | undefined {
  return [pacemaker, pacemakerRemote, corosync].find(unit => units.includes(unit));
}

/** Returns the services that start after pacemaker or pacemaker_remote, or after corosync if the list has neither. */
export function listServicesAfterDaemons<Service extends ServiceUnitList[number]>(
  services: readonly Service[],
): Service[] {
  const units = services.map(({ unit }) => unit);
  const last = findLastClusterDaemon(units);
  return last === undefined ? [] : services.slice(units.indexOf(last) + 1);
}

/**
 * The systemd target that pacemaker.service wants and starts after. Administrators and resource agents order it after
 * the units that cluster resources need, such as storage.
 */
export const resourceAgentsDepsTarget = 'resource-agents-deps.target';

export const timeSyncDaemonUnits = 'chrony chronyd ntpsec ntpd ntp openntpd timemaster phc2sys systemd-timesyncd'
  .split(' ')
  .map(name => `${name}.service`);
