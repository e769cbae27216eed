/** Finds out whether the administrator wants the cluster to start at boot. */
import { lastOfTheCluster, type Services } from '../cluster/units.ts';
import type { Ports } from '../ports.ts';
import { bootUnit } from './units.ts';

const unitFolder = '/etc/systemd/system';

/**
 * `muster install` writes this file once it has enabled the daemons. Until then they may be disabled only because
 * muster 0.1.0 has disabled them, so muster starts them.
 */
export const enabledMark = `${unitFolder}/${bootUnit}.d/50-enabled.conf`;

/** muster 0.2.0 made `systemctl enable` link the daemons into this target, which no boot reaches. */
export const earlierStartsTarget = 'muster-starts.target';

/** Returns the link that `systemctl enable` makes for a unit of the boot. */
export const bootLink = (unit: string): string => `${unitFolder}/multi-user.target.wants/${unit}`;

interface EnabledPorts {
  readonly files: Pick<Ports['files'], 'entry'>;
  readonly systemd: Pick<Ports['systemd'], 'unit'>;
}

/**
 * True after `pcs cluster disable` or `crm cluster disable`. A disk that cannot be read does not keep the node down.
 */
export async function isClusterDisabled(
  { services }: { readonly services: Services },
  { files, systemd }: EnabledPorts,
): Promise<boolean> {
  const last = lastOfTheCluster(services.map(({ unit }) => unit));
  if (last === undefined) return false;
  // systemd goes by the name of a link, so one that points at nothing counts too.
  const entries = await Promise.all([files.entry(enabledMark), files.entry(bootLink(last))]).catch(() => []);
  const [mark, link] = entries;
  if (mark === undefined || link !== undefined) return false;
  return (await systemd.unit(last)).unitFileState === 'disabled';
}
