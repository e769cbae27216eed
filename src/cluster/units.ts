/** The units of the cluster stack. */

export const corosync = 'corosync.service';
export const pacemaker = 'pacemaker.service';
export const pcsd = 'pcsd.service';
/** A remote node runs this instead of corosync and pacemaker. The members connect to it, and it has no vote. */
export const pacemakerRemote = 'pacemaker_remote.service';
/** This service casts the vote of the quorum device. A node works without it, but has one vote less. */
export const qdevice = 'corosync-qdevice.service';
/** A member of the cluster runs sbd.service, and a remote node runs sbd_remote.service. */
export const sbds = ['sbd.service', 'sbd_remote.service'];

/** Whoever starts one of these makes the node part of its cluster. */
export const clusterDaemons = [corosync, pacemaker, pacemakerRemote];

export type Services = readonly { readonly unit: string }[];

/** Returns the unit that runs the resources of this node. */
export function managerOf({ services }: { readonly services: Services }): string {
  return services.some(({ unit }) => unit === pacemakerRemote) ? pacemakerRemote : pacemaker;
}

/** Returns the daemon that must be enabled for the cluster to start at boot. `crm cluster disable` touches no other. */
export function lastOfTheCluster(units: readonly string[]): string | undefined {
  return [pacemaker, pacemakerRemote, corosync].find(unit => units.includes(unit));
}

/** Returns the services that start after pacemaker or pacemaker_remote, or after corosync if the list has neither. */
export function behindTheCluster<Service extends Services[number]>(services: readonly Service[]): Service[] {
  const units = services.map(({ unit }) => unit);
  const last = lastOfTheCluster(units);
  return last === undefined ? [] : services.slice(units.indexOf(last) + 1);
}

/** pacemaker pulls this target in and is ordered after it. Sites and agents order it after what resources need. */
export const agentDepsTarget = 'resource-agents-deps.target';

export const timeDaemons = 'chrony chronyd ntpsec ntpd ntp openntpd timemaster phc2sys systemd-timesyncd'
  .split(' ')
  .map(name => `${name}.service`);
