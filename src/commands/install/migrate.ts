/**
 * Converts the setup of an earlier muster version during a package upgrade. It changes only files and links, because
 * the upgrade may run in a chroot without systemd. muster's next run writes the drop-ins for which it must query
 * systemd.
 */
import { readInstalledStopOrder } from '../../advice/file/stop-order.ts';
import type { Config } from '../../config/config.ts';
import { enablementSymlinkPath, legacyStartsTarget } from '../../start/gate/cluster-enabled.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import { generateDropInsOffline, planDropInWrites } from './drop-ins.ts';
import { hasLegacyStartsTarget, needsMigration, readLegacyStopOrder } from './earlier-versions.ts';
import { addUnrecordedFiles } from './files.ts';
import {
  emptyInstallRecord,
  planInstallRecordWrites,
  readInstallRecord,
  runInstallSteps,
  type OfflineInstallContext,
} from './steps/steps.ts';
import { createOfflineUnitEnabler } from './steps/unit-files.ts';
import { planBootTakeover } from './takeover.ts';

/**
 * Converts the units and drop-ins of an earlier muster version to the current ones. It does nothing if the node does
 * not use muster, or is already converted.
 */
export async function migrateInstallation(config: Config, context: OfflineInstallContext): Promise<void> {
  const { files, printProgress } = context;
  const recorded = await readInstallRecord(files);
  if (!recorded && !(await hasLegacyStartsTarget(files))) return;
  if ((await files.entry(enablementSymlinkPath(musterServiceUnit))) === undefined) return;
  const known = await addUnrecordedFiles(recorded ?? emptyInstallRecord, files);
  if (!(await needsMigration(known, files))) return;

  const record = { ...known, complete: true, units: known.units.filter(unit => unit !== legacyStartsTarget) };
  const stopLater = new Set([...(await readLegacyStopOrder(files)), ...(await readInstalledStopOrder(files))]);
  // The drop-ins that only a running systemd can give stay, because a waiting boot may depend on them.
  const dropInSteps = await planDropInWrites(generateDropInsOffline(config, [...stopLater]), files);
  const takeover = await planBootTakeover(
    config,
    { record, dropInSteps, unitFiles: createOfflineUnitEnabler(context) },
    context,
  );
  const [begin, end] = planInstallRecordWrites(files, record, takeover.changes, takeover.keptDisabled);
  await runInstallSteps([...takeover.restoringFlag, begin, ...takeover.steps, end], { dryRun: false, printProgress });
}
