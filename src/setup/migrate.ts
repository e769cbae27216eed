/**
 * Converts the setup of an earlier muster version during a package upgrade. It changes only files and links, because
 * the upgrade may run in a chroot without systemd. muster's next run writes the drop-ins for which it must query
 * systemd.
 */
import { bootLink, earlierStartsTarget } from '../gate/enabled.ts';
import { bootUnit } from '../gate/units.ts';
import type { Config } from '../config/config.ts';
import { writtenStopOrder } from '../checks/file/stop-order.ts';
import { dropInsWithoutSystemd } from './drop-ins.ts';
import { earlierStopOrder, hasStartsTarget, isOfEarlierVersion } from './earlier-versions.ts';
import { withUnrecorded } from './files.ts';
import { emptyRecord, readRecord, recordSteps, runSteps, type OfflineContext } from './steps.ts';
import { planTakeover } from './takeover.ts';
import { unitFilesOffline } from './unit-files.ts';

/**
 * Converts the units and drop-ins of an earlier muster version to the current ones. It does nothing if the node does
 * not use muster, or is already converted.
 */
export async function migrate(config: Config, context: OfflineContext): Promise<void> {
  const { files, printProgress } = context;
  const recorded = await readRecord(files);
  if (!recorded && !(await hasStartsTarget(files))) return;
  if ((await files.entry(bootLink(bootUnit))) === undefined) return;
  const known = await withUnrecorded(recorded ?? emptyRecord, files);
  if (!(await isOfEarlierVersion(known, files))) return;

  const record = { ...known, complete: true, units: known.units.filter(unit => unit !== earlierStartsTarget) };
  const stopLater = new Set([...(await earlierStopOrder(files)), ...(await writtenStopOrder(files))]);
  const dropIns = dropInsWithoutSystemd(config, [...stopLater]);
  const takeover = await planTakeover(config, { record, dropIns, unitFiles: unitFilesOffline(context) }, context);
  const [begin, end] = recordSteps(files, record, takeover.changes, takeover.keptDisabled);
  await runSteps([begin, ...takeover.steps, end], { dryRun: false, printProgress });
}
