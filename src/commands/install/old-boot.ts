/**
 * Records how the node booted before muster, so that `muster uninstall` can name the way back. This is not part of
 * install.json, because earlier versions refuse that file if it has an unknown key.
 */
import * as z from 'zod/mini';
import type { NodeFacts } from '../../advice/checks/node-facts.ts';
import { clusterDaemonUnits, findLastClusterDaemon } from '../../cluster/unit-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import { shellLine } from '../../lib/text/shell-quote.ts';
import { hasInstallEnabledDaemons } from '../../start/gate/cluster-enabled.ts';
import { installRecordPath, musterServiceUnit } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { InstallContext, InstallRecord, InstallStep } from './steps/steps.ts';

export const preInstallBootRecordPath = '/var/lib/muster/old-boot.json';

const schema = z.object({
  /** The services that were disabled. The package's removal script reads this list too. */
  disabled: z.array(z.string()),
  /** The advice for each start script. No search finds a script once it is switched off. */
  toSwitchOn: z.array(z.string()),
});
export type PreInstallBootRecord = z.infer<typeof schema>;

/** A damaged file counts as none, because it only serves advice. */
async function readOldBoot(files: FileSystemPort): Promise<PreInstallBootRecord | undefined> {
  try {
    return schema.safeParse(JSON.parse((await files.read(preInstallBootRecordPath)) ?? 'null')).data;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Returns undefined once muster has taken over, because the node then no longer shows its old boot. */
export async function detectPreInstallBoot(
  node: NodeFacts,
  record: InstallRecord,
  toSwitchOn: readonly string[],
): Promise<PreInstallBootRecord | undefined> {
  const { files } = node;
  if (await hasInstallEnabledDaemons(files)) return undefined;
  const interrupted = (await files.type(installRecordPath)) === undefined ? undefined : await readOldBoot(files);
  if (!interrupted && (await node.unit(musterServiceUnit)).unitFileState === 'enabled') return undefined;

  const services = node.services.filter(unit => !record.units.includes(unit));
  const disabled = await filterByUnitFileState('disabled', services, node);
  return {
    disabled: [...new Set([...(interrupted?.disabled ?? []), ...disabled])],
    toSwitchOn: [...new Set([...(interrupted?.toSwitchOn ?? []), ...toSwitchOn])],
  };
}

export function planSavingPreInstallBoot(
  oldBoot: PreInstallBootRecord | undefined,
  files: FileSystemPort,
): InstallStep[] {
  return oldBoot ? [{ run: () => files.write(preInstallBootRecordPath, `${JSON.stringify(oldBoot)}\n`, 0o644) }] : [];
}

function filterByUnitFileState(
  state: string,
  units: readonly string[],
  systemd: Pick<NodeFacts, 'unit'>,
): Promise<string[]> {
  return flatMapAsync(units, async unit => ((await systemd.unit(unit)).unitFileState === state ? [unit] : []));
}

/** Returns the last lines of `muster uninstall`. The script comes first, so that the node is never without a starter. */
export async function explainRestoringPreInstallBoot(
  wasTakenOver: boolean,
  { files, systemd }: InstallContext,
): Promise<string[]> {
  const oldBoot = await readOldBoot(files);
  const daemons = await filterByUnitFileState('enabled', clusterDaemonUnits, systemd);
  if (!oldBoot) {
    if (!wasTakenOver || daemons.length === 0) return [];
    return [
      'muster has no record of whether the cluster was enabled before it',
      `if a script or a timer started it, switch that on again; then: systemctl disable ${shellLine(daemons)}`,
    ];
  }

  const enabled = await filterByUnitFileState('enabled', oldBoot.disabled, systemd);
  if (enabled.length === 0) return oldBoot.toSwitchOn;
  const fact = `${joinNames(enabled)} ${enabled.length === 1 ? 'was disabled before muster, but stays' : 'were disabled before muster, but stay'} enabled`;
  const command = `to restore the old boot: systemctl disable ${shellLine(enabled)}`;
  if (!enabled.includes(findLastClusterDaemon(daemons) ?? '')) return [fact, ...oldBoot.toSwitchOn, command];

  const scripts =
    oldBoot.toSwitchOn.length > 0 ? oldBoot.toSwitchOn : ['if you had a start script, switch it on again'];
  return [`WARNING: ${fact}, so the cluster would not wait for a start script`, ...scripts, `then, ${command}`];
}
