/**
 * systemd stops a unit with StopWhenUnneeded= once the units that want it have lost their jobs. A prerequisite may wait
 * for that unit, so corosync's stop marker wants it until the cluster starts or somebody stops it.
 */
import { corosync, pacemaker } from '../../../cluster/unit-names.ts';
import { settleAllLoggingErrors } from '../../../lib/async.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { hasQueuedStartJob, isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { usesOtherFile, type RunContext } from '../../context/run-context.ts';
import { readAwaitedUnitIds } from '../unit-ids.ts';
import { startStopMarkerUnlessUp, stopMarkerName } from '../stops/stop-markers.ts';

type NeededPorts = Pick<Ports, 'files' | 'systemd'>;

const corosyncMarker = stopMarkerName(corosync);
const dropInFolder = `/run/systemd/system/${corosyncMarker}.d`;

/** Returns the units that would stop if the `waiting` units lost their jobs. */
export async function findStopWhenUnneededUnits(
  waiting: readonly string[],
  { systemd }: NeededPorts,
): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  // An active unit keeps its own dependencies needed.
  const reached = await findReachableUnits(waiting, readUnit, unit => (isUp(unit) ? [] : listPulledInUnits(unit)));
  // The rejoin guard notices the death of corosync only by becoming unneeded.
  const names = [...reached].filter(unit => !waiting.includes(unit) && !isMusterUnit(unit));
  const others = await Promise.all(names.map(readUnit));
  return others.filter(({ stopWhenUnneeded }) => stopWhenUnneeded).map(({ id }) => id);
}

/** Makes the stop marker want the units, without starting them. Returns true if a drop-in awaits a reload. */
export async function preventStopWhenUnneeded(
  units: readonly string[],
  { files, systemd }: NeededPorts,
): Promise<boolean> {
  if (units.length === 0) return false;
  const { wants, loadState } = await systemd.unit(corosyncMarker);
  if (loadState !== 'loaded') return false;

  const notYetWanted = units.filter(unit => !wants.includes(unit));
  // The resources may need the unit until pacemaker has stopped them.
  const head = `# Written by muster for this boot.\n[Unit]\nBefore=${pacemaker}\n`;
  const writeDropIn = (unit: string): Promise<void> =>
    files.write(`${dropInFolder}/${unit}.conf`, `${head}Wants=${unit}\n`);
  await settleAllLoggingErrors(notYetWanted.map(writeDropIn));
  await startStopMarkerUnlessUp(corosync, systemd);
  return notYetWanted.length > 0;
}

/**
 * Call this once the cluster runs. The stop marker stays if the unit of a prerequisite has nothing else that needs it.
 */
export async function allowStopWhenUnneeded(context: RunContext): Promise<void> {
  const { files, systemd } = context.ports;
  if ((await files.type(dropInFolder)) === undefined) return;
  const awaited = await readAwaitedUnitIds(context);
  const { wants } = await systemd.unit(corosyncMarker);
  // A file of `--config` does not tell which units the node's own file awaits.
  for (const unit of wants.filter(name => awaited.has(name) || usesOtherFile(context))) {
    const { wantedBy, requiredBy, boundBy } = await systemd.unit(unit);
    const users = await systemd.list([...wantedBy, ...requiredBy, ...boundBy].filter(user => user !== corosyncMarker));
    if (!users.some(user => isUp(user) || hasQueuedStartJob(user))) return;
  }
  await systemd.stopAlone(corosyncMarker);
}

/**
 * Returns the units with BindsTo= on the daemon that the file awaits, or that the daemon starts after. No stop marker
 * helps them, because they run only while the daemon runs or has a job.
 */
export function findPrerequisitesBoundToDaemon(
  { boundBy, before, after }: UnitFacts,
  awaited: ReadonlySet<string>,
): string[] {
  return boundBy.filter(
    unit => !isMusterUnit(unit) && !before.includes(unit) && (awaited.has(unit) || after.includes(unit)),
  );
}
