/**
 * A stop of an inactive unit leaves no trace. So each waiting unit and each of its dependencies has a target that stands
 * in for it. systemd stops that target along with the unit (PartOf=), also while muster does not run.
 */
import { clusterDaemons } from '../cluster/units.ts';
import { settleAll } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Ports } from '../ports.ts';
import { isUp, startIsQueued, type Systemd, type UnitFacts } from '../systemd/systemd.ts';
import { askOnce, reach, type FactsOf } from '../systemd/unit-graph.ts';
import { isUnitName } from '../systemd/unit-name.ts';
import { isNeverParked } from './behind-the-gate.ts';
import { pathInThisBoot, type ParkedUnit } from './parked-list.ts';
import { isOfMuster, standInPrefix, waitingTarget } from './units.ts';

type StandInPorts = Pick<Ports, 'files' | 'systemd'>;

export const standInOf = (unit: string): string => `${standInPrefix}${unit}.target`;

/** systemd starts this target as the stand-in ends, so the unit's next stop shows too. */
export const secondStandInOf = (unit: string): string => standInOf(standInOf(unit));

/** This target has the BindsTo= of a running unit, so it ends whenever systemd stops that unit for a lost job. */
export const boundTargetOf = (unit: string): string => standInOf(`bound-like-${unit}`);

/** The first version of systemd with OnSuccess=. An older one would warn of that line at each reload. */
const onSuccessSince = 249;

/** Each attempt of muster starts muster-waiting.target again. Its stand-in keeps the time of the first stop. */
export const firstStopTarget = standInOf(waitingTarget);

/** Returns false if the unit gets none, as with a very long name. */
export async function startStandIn(unit: string, systemd: Systemd): Promise<boolean> {
  return isUnitName(standInOf(unit)) && (await systemd.startAtOnce(standInOf(unit))) === undefined;
}

/** Returns those of the units whose stand-in a stop has ended. */
export async function withEndedStandIn(units: readonly string[], systemd: Systemd): Promise<string[]> {
  if (units.length === 0) return [];
  const standIns = await systemd.list(units.map(standInOf));
  const ended = standIns.map(standIn => standIn.loadState === 'loaded' && !isUp(standIn) && !startIsQueued(standIn));
  return units.filter((_, place) => ended[place]);
}

/** Returns all units with a stand-in. Earlier versions and the fallback note theirs only in the list. */
export async function readWatched(listed: readonly ParkedUnit[], ports: StandInPorts): Promise<string[]> {
  const text = await ports.files.read(await pathInThisBoot('watched', ports)).catch(logError);
  const noted = (text ?? '').split('\n').filter(isUnitName);
  return [...new Set([...noted, ...listed.filter(({ isWatched }) => isWatched).map(({ unit }) => unit)])];
}

/** Gives the waiting units and their dependencies a stand-in, unless they are `watched`. Returns all that have one. */
export async function watchUnits(
  waiting: readonly string[],
  watched: readonly string[],
  ports: StandInPorts,
): Promise<string[]> {
  const start = async (units: readonly string[]): Promise<string[]> => {
    const unwatched = units.filter(unit => !watched.includes(unit));
    const hasStarted = await Promise.all(unwatched.map(unit => startStandIn(unit, ports.systemd)));
    return unwatched.filter((_, place) => hasStarted[place]);
  };
  const added = [...(await start(waiting)), ...(await start(await findDependencies(waiting, ports.systemd)))];
  const all = [...watched, ...added];
  if (added.length > 0)
    await ports.files.write(await pathInThisBoot('watched', ports), `${all.join('\n')}\n`).catch(logError);
  return all;
}

export async function endStandIns(listed: readonly ParkedUnit[], ports: StandInPorts): Promise<void> {
  const watched = await readWatched(listed, ports);
  if (watched.length === 0) return;
  await ports.files.remove(await pathInThisBoot('watched', ports)).catch(logError);
  await Promise.all(watched.map(unit => ports.systemd.stopAlone(standInOf(unit))));
}

/**
 * Writes drop-ins that take effect at the next reload. A unit wants its stand-in, so a start undoes a stop. A stand-in
 * stops after those that can pass a stop on to it, so its time tells such a stop from an earlier one (stops.ts).
 */
export async function linkStandIns(
  watched: readonly string[],
  bound: readonly string[],
  { files, systemd }: StandInPorts,
): Promise<void> {
  if (watched.length === 0) return;
  const factsOf = askOnce(systemd);
  const write = (unit: string, ...lines: string[]): Promise<void> =>
    files.write(
      `/run/systemd/system/${unit}.d/70-muster.conf`,
      `# Written by muster for this boot.\n[Unit]\n${lines.join('\n')}\n`,
    );

  await startStandIn(waitingTarget, systemd);
  const hasOnSuccess = Number(/\d+/.exec(await systemd.version())?.[0]) >= onSuccessSince;
  const withTarget = bound.filter(unit => watched.includes(unit) && isUnitName(boundTargetOf(unit)));
  await Promise.all(withTarget.map(unit => systemd.startAtOnce(boundTargetOf(unit))));
  for (const unit of await withoutLink(watched, factsOf)) {
    const sources = await findSourceTargets(unit, watched, factsOf);
    if (sources.includes(waitingTarget)) sources.push(firstStopTarget);
    const writes = [write(unit, `Wants=${standInOf(unit)}`)];
    if (withTarget.includes(unit)) {
      writes.push(write(boundTargetOf(unit), `BindsTo=${(await factsOf(unit)).bindsTo.join(' ')}`));
      sources.push(boundTargetOf(unit));
    }
    const lines = sources.length > 0 ? [`Before=${sources.join(' ')}`] : [];
    const second = secondStandInOf(unit);
    if (sources.length > 0 && hasOnSuccess && isUnitName(second)) {
      writes.push(write(second, `PartOf=${unit}`));
      // In any other mode, this start would conflict with a shutdown.
      lines.push(`OnSuccess=${second}`, 'OnSuccessJobMode=ignore-dependencies');
    }
    if (lines.length > 0) writes.push(write(standInOf(unit), ...lines));
    await settleAll(writes);
  }
}

/** Returns the units that do not want their stand-in yet. That of corosync has another job (needed-units.ts). */
export async function withoutLink(watched: readonly string[], factsOf: FactsOf): Promise<string[]> {
  const units = await Promise.all(watched.filter(unit => !isDaemon(unit)).map(factsOf));
  const loaded = units.filter(({ loadState }) => loadState === 'loaded');
  return loaded.filter(({ name, wants }) => !wants.includes(standInOf(name))).map(({ name }) => name);
}

/** Returns the targets that show a stop which systemd would pass on to this unit. */
export async function findSourceTargets(unit: string, watched: readonly string[], factsOf: FactsOf): Promise<string[]> {
  const sources = [...(await reach([unit], factsOf, stopSourcesOf))];
  const targets = sources.some(isDaemon) ? [waitingTarget] : [];
  for (const source of sources.filter(name => watched.includes(name) && !isDaemon(name))) {
    // Units that stop each other count as one. An order between their stand-ins would be a cycle.
    if (!(await reach([source], factsOf, stopSourcesOf)).has(unit)) targets.push(standInOf(source));
  }
  return targets;
}

/** Returns the units whose stop systemd passes on to this one. A start of the cluster brings what a daemon needs. */
export function stopSourcesOf({ name, requires, bindsTo, requisite, partOf, stopPropagatedFrom }: UnitFacts): string[] {
  if (isDaemon(name)) return [];
  return [...requires, ...bindsTo, ...requisite, ...partOf, ...stopPropagatedFrom].filter(canPassStopOn);
}

/** Returns the units that a request for this one starts too. */
export function pulledInBy(unit: UnitFacts): string[] {
  if (isDaemon(unit.name) || isUp(unit)) return [];
  return [...unit.requires, ...unit.bindsTo, ...unit.wants].filter(isWatchable);
}

async function findDependencies(waiting: readonly string[], systemd: Systemd): Promise<string[]> {
  const factsOf = askOnce(systemd);
  const reached = await reach(waiting, factsOf, unit => [
    ...stopSourcesOf(unit).filter(isWatchable),
    ...pulledInBy(unit),
  ]);
  const dependencies: string[] = [];
  for (const unit of [...reached].filter(name => !waiting.includes(name))) {
    // systemd stops these by itself when the cluster loses its jobs, and that must cost no unit its start.
    const sources = [...(await reach([unit], factsOf, stopSourcesOf))];
    const { loadState, stopWhenUnneeded } = await factsOf(unit);
    const areBound = await Promise.all(sources.map(source => isBoundToJob(source, factsOf)));
    if (stopWhenUnneeded || sources.some(isDaemon) || areBound.includes(true)) continue;
    if (loadState === 'loaded') dependencies.push(unit);
  }
  return dependencies;
}

/** True if the unit runs only while another one has its start job, as nfs-mountd does before nfs-server. */
async function isBoundToJob(unit: string, factsOf: FactsOf): Promise<boolean> {
  const { bindsTo, after } = await factsOf(unit);
  const unordered = bindsTo.filter(other => isWatchable(other) && !after.includes(other));
  return !(await Promise.all(unordered.map(factsOf))).every(isUp);
}

const isDaemon = (unit: string): boolean => clusterDaemons.includes(unit);

function isWatchable(unit: string): boolean {
  return canPassStopOn(unit) && !isNeverParked(unit) && !unit.startsWith('systemd-');
}

/** A target of the boot counts, because remote-fs.target passes on the stop of a mount that requires the cluster. */
function canPassStopOn(unit: string): boolean {
  return !isOfMuster(unit) && !/^(-\.mount|sysinit\.target)$|\.(slice|device|scope)$/.test(unit);
}
