/** The units of the cluster stack. */
import type { Files } from '../ports.ts';

export const corosync = 'corosync.service';
export const pacemaker = 'pacemaker.service';
export const pcsd = 'pcsd.service';
/** In place of both on a remote node: members of the cluster connect to it, and it has no vote. */
export const pacemakerRemote = 'pacemaker_remote.service';
/** Casts the vote of the quorum device: a node works without it, only with one vote less. */
export const qdevice = 'corosync-qdevice.service';
/** The second one is that of a remote node. */
export const sbds = ['sbd.service', 'sbd_remote.service'];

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

/** pacemaker is ordered after it, so systemd stops pacemaker before every unit that this target is ordered after. */
export const stopOrderTarget = 'resource-agents-deps.target';
export const stopOrderFolder = `/etc/systemd/system/${stopOrderTarget}.d`;
export const stopOrderPath = `${stopOrderFolder}/50-muster.conf`;

/** The units in muster's drop-in. The file may have changed since it was written. */
export async function writtenStopOrder(files: Pick<Files, 'read'>): Promise<string[]> {
  const text = await files.read(stopOrderPath).catch(() => undefined);
  return text?.match(/(?<=^After=)\S+/gm) ?? [];
}
