/** The units of the cluster stack. */

export const corosync = 'corosync.service';
export const pacemaker = 'pacemaker.service';
export const pcsd = 'pcsd.service';
/** In place of both on a remote node: members of the cluster connect to it, and it has no vote. */
export const pacemakerRemote = 'pacemaker_remote.service';
/** Casts the vote of the quorum device: a node works without it, only with one vote less. */
export const qdevice = 'corosync-qdevice.service';
/** The second one is that of a remote node. */
export const sbds = ['sbd.service', 'sbd_remote.service'];

/** Whoever starts one of these makes the node part of its cluster. */
export const clusterDaemons = [corosync, pacemaker, pacemakerRemote];

export type Services = readonly { readonly unit: string }[];

/** What runs the resources of this node. */
export function managerOf({ services }: { readonly services: Services }): string {
  return services.some(({ unit }) => unit === pacemakerRemote) ? pacemakerRemote : pacemaker;
}

/** The cluster starts at boot if this unit is enabled. `crm cluster disable` touches no other. */
export function lastOfTheCluster(units: readonly string[]): string | undefined {
  return [pacemaker, pacemakerRemote, corosync].find(unit => units.includes(unit));
}

/** Those behind pacemaker (or pacemaker_remote; without both, behind corosync), of a list in the order of its start. */
export function behindTheCluster<Service extends Services[number]>(services: readonly Service[]): Service[] {
  const units = services.map(({ unit }) => unit);
  const last = lastOfTheCluster(units);
  return last === undefined ? [] : services.slice(units.indexOf(last) + 1);
}

/** pacemaker pulls it in and is ordered after it. Sites and resource agents order it after what resources need. */
export const agentDepsTarget = 'resource-agents-deps.target';

export const timeDaemons = 'chrony chronyd ntpsec ntpd ntp openntpd timemaster phc2sys systemd-timesyncd'
  .split(' ')
  .map(name => `${name}.service`);
