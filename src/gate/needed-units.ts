/**
 * systemd stops a unit with StopWhenUnneeded= once the units that want it have lost their jobs. A prerequisite may wait
 * for that unit, so a stand-in of the cluster wants it until the cluster starts or somebody stops it.
 */
import { settleAll } from '../lib/async.ts';
import { corosync } from '../cluster/units.ts';
import type { Ports } from '../ports.ts';
import { isUp, startIsQueued, SystemdError, type UnitFacts } from '../systemd/systemd.ts';
import { askOnce, reach } from '../systemd/unit-graph.ts';
import { standInOf, startStandIn } from './stand-ins.ts';
import { isOfMuster } from './units.ts';

type NeededPorts = Pick<Ports, 'files' | 'systemd'>;

const standIn = standInOf(corosync);
const dropIns = `/run/systemd/system/${standIn}.d`;

/** Returns the units that would stop if the `waiting` units lost their jobs. */
export async function findNeededUnits(waiting: readonly string[], { systemd }: NeededPorts): Promise<string[]> {
  const factsOf = askOnce(systemd);
  // An active unit keeps its own dependencies needed.
  const reached = await reach(waiting, factsOf, unit =>
    isUp(unit) ? [] : [...unit.wants, ...unit.requires, ...unit.bindsTo],
  );
  // The rejoin guard notices the death of corosync only by becoming unneeded.
  const names = [...reached].filter(unit => !waiting.includes(unit) && !isOfMuster(unit));
  const others = await Promise.all(names.map(factsOf));
  return others.filter(({ stopWhenUnneeded }) => stopWhenUnneeded).map(({ id }) => id);
}

/** Starts none of the units. A full /run only lets systemd stop them. */
export async function keepNeeded(units: readonly string[], { files, systemd }: NeededPorts): Promise<void> {
  if (units.length === 0) return;
  const { wants, loadState } = await systemd.unit(standIn);
  if (loadState !== 'loaded') return;

  const unwanted = units.filter(unit => !wants.includes(unit));
  const write = (unit: string): Promise<void> =>
    files.write(`${dropIns}/${unit}.conf`, `# Written by muster for this boot.\n[Unit]\nWants=${unit}\n`);
  await settleAll(unwanted.map(write));
  await startStandIn(corosync, systemd);
  try {
    if (unwanted.length > 0) await systemd.reload();
  } catch (error) {
    if (!(error instanceof SystemdError)) throw error;
  }
}

/** Call this once the cluster runs. The stand-in stays if a unit with `start: true` has nothing else that needs it. */
export async function releaseNeeded({ files, systemd }: NeededPorts): Promise<void> {
  if ((await files.type(dropIns)) === undefined) return;
  for (const unit of (await systemd.unit(standIn)).wants) {
    const { wantedBy, requiredBy, boundBy } = await systemd.unit(unit);
    const users = await systemd.list([...wantedBy, ...requiredBy, ...boundBy].filter(user => user !== standIn));
    if (!users.some(user => isUp(user) || startIsQueued(user))) return;
  }
  await systemd.stopAlone(standIn);
}

/**
 * Returns the units with BindsTo= on the daemon that the file awaits, or that the daemon starts after. No stand-in helps
 * them, because they run only while the daemon runs or has a job.
 */
export function boundPrerequisites({ boundBy, before, after }: UnitFacts, awaited: ReadonlySet<string>): string[] {
  return boundBy.filter(
    unit => !isOfMuster(unit) && !before.includes(unit) && (awaited.has(unit) || after.includes(unit)),
  );
}
