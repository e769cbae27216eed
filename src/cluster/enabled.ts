/**
 * What "enabled" means once muster is installed. `systemctl enable` links the daemons into a target that no boot
 * reaches. Packages, pcs and crm then see them as enabled and restart them after an upgrade, but muster starts them at
 * boot.
 */
import type { Files } from '../ports.ts';
import { lastOfTheCluster, type Services } from './units.ts';

const unitFolder = '/etc/systemd/system';
export const startsTarget = 'muster-starts.target';
export const startsFolder = `${unitFolder}/${startsTarget}.wants`;
/** Written last and removed first. Without it, muster starts the cluster even if it is disabled. */
export const conditionPath = `${unitFolder}/muster.service.d/50-enabled.conf`;

/** This drop-in makes `systemctl enable` leave the start to muster. */
export function dropInOf(unit: string): string {
  return `${unitFolder}/${unit}.d/50-muster.conf`;
}

/** The node starts its cluster at boot if one of these links exists. */
export function linksOf(unit: string): string[] {
  return [`${startsFolder}/${unit}`, `${unitFolder}/multi-user.target.wants/${unit}`];
}

/** True after `pcs cluster disable` or `crm cluster disable`, which remove the links. */
export async function isClusterDisabled(config: { services: Services }, files: Pick<Files, 'type'>): Promise<boolean> {
  const unit = lastOfTheCluster(config.services.map(service => service.unit));
  if (unit === undefined || (await files.type(conditionPath)) === undefined) return false;
  const links = await Promise.all(linksOf(unit).map(link => files.type(link)));
  return links.every(link => link === undefined);
}
