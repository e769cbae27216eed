/**
 * units/muster-fallback/prepare-parking.sh lists the waiting units if muster has not. It cannot tell which of them have
 * to wait for a service of muster.yaml.
 */
import { logError } from '../../../lib/debug-log.ts';
import { gateUnit } from '../../../system/muster-units.ts';
import type { ListedJob, Systemd } from '../../../system/systemd/systemd.ts';
import { getClusterStackState, isGateShut, usesOtherFile, type RunContext } from '../../context/run-context.ts';
import type { WaitingJobGraph } from '../job-graph.ts';
import { toListEntry, type UnitQueuedBehindGate } from '../queued-units.ts';
import { readParkedUnits, resolvePerBootPath, writeParkedList, type ParkedUnit } from './parked-list.ts';

type Classifier = (graph: WaitingJobGraph) => Promise<UnitQueuedBehindGate[]>;

/** Returns true if it has changed the list. */
export async function classifyUnitsParkedByScript(context: RunContext, classify: Classifier): Promise<boolean> {
  const { ports } = context;
  // The script may still change the list while the gate ends, or when a daemon starts.
  if (isGateShut(context) || getClusterStackState(context) !== 'down' || usesOtherFile(context)) return false;
  const flagPath = await resolvePerBootPath('unclassified', ports);
  if ((await ports.files.read(flagPath).catch(logError)) === undefined) return false;

  const parked = (await readParkedUnits(ports)).filter(({ role, wasQueued }) => role !== 'beyond' && !wasQueued);
  const classified = await classify(await rebuildJobGraph(parked, ports.systemd));
  const late = classified.filter(({ isLate }) => isLate).map(toListEntry);
  const markLate = (entry: ParkedUnit): ParkedUnit => {
    const role = late.find(({ unit }) => unit === entry.unit)?.role;
    return role === undefined ? entry : { ...entry, role, isLate: true };
  };
  if (late.length > 0) await writeParkedList((await readParkedUnits(ports)).map(markLate), ports);
  await ports.files.remove(flagPath).catch(logError);
  return late.length > 0;
}

/** Returns the jobs as they were before parking, but without their ids. */
async function rebuildJobGraph(parked: readonly ParkedUnit[], systemd: Systemd): Promise<WaitingJobGraph> {
  const jobs = parked.map(({ unit }): ListedJob => ({ id: 0, unit, type: 'start' }));
  const units = await Promise.all(jobs.map(({ unit }) => systemd.unit(unit)));
  const graph = new Map(units.map(({ name, before }) => [name, jobs.filter(({ unit }) => before.includes(unit))]));
  return graph.set(gateUnit, jobs);
}
