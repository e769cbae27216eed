/**
 * Decides which waiting units still have to start, and requests them. A stop wins, and in doubt a unit stays down.
 * units/muster-fallback/owed.sh has the same rules.
 */
import { clusterDaemons } from '../cluster/units.ts';
import type { Ports } from '../ports.ts';
import { isUp, startersOf, type Systemd, type UnitFacts } from '../systemd/systemd.ts';
import { whileOneshotsAreSkipped } from './finished-oneshots.ts';
import { isInThisBoot, readParked, writeParked, type ParkedUnit } from './parked-list.ts';
import { findStops, isUpOrStarting } from './stops.ts';

type OwedPorts = Pick<Ports, 'clock' | 'files' | 'systemd'>;

/** Starts the parked units that `isDue` selects. They stay on the list, because they may fail without the cluster. */
export async function startWithoutCluster(
  isDue: (parked: ParkedUnit) => boolean,
  ports: OwedPorts,
  signal: AbortSignal,
): Promise<void> {
  const listed = await readParked(ports);
  const selected = listed.filter(line => !line.wasQueued && isDue(line));
  if (selected.length === 0) return;

  const { stopped } = await findStops(listed, ports);
  const due = selected.filter(({ unit }) => !stopped.has(unit));
  await startOwed(due, listed, ports, signal);
  const markQueued = (line: ParkedUnit): ParkedUnit =>
    due.some(({ unit }) => unit === line.unit) ? { ...line, wasQueued: true } : line;
  await writeParked((await readParked(ports)).map(markQueued), ports);
}

/** Requests those of the `due` units that still have to start, except the services of muster.yaml. */
export async function startOwed(
  due: readonly ParkedUnit[],
  listed: readonly ParkedUnit[],
  ports: OwedPorts,
  signal: AbortSignal,
): Promise<void> {
  const { systemd } = ports;
  const others = due.filter(({ role }) => role !== 'own');
  const owed = await findOwed(others, systemd);
  if (owed.length === 0) return;

  const request = async (): Promise<void> => {
    const { stopped, pulling } = await findStops(listed, ports);
    for (const line of owed.filter(({ unit }) => !stopped.has(unit))) {
      const { unit, role } = line;
      // The request for an earlier unit may have run this one.
      if ((await findOwed([line], systemd)).length === 0) continue;
      const facts = await systemd.unit(unit);
      if (pulling.has(unit) && !(await hasRequirements(facts, systemd))) continue;
      // A unit that has failed again and again would be refused for its start limit.
      if (facts.activeState === 'failed') await systemd.resetFailed(unit);
      // A unit with Wants= on a cluster daemon must not start the cluster before the prerequisites are met.
      if (role === 'wants' || pulling.has(unit)) await systemd.startAlone(unit);
      else await systemd.start(unit);
    }
  };
  const units = owed.map(({ unit }) => unit);
  await whileOneshotsAreSkipped(units, request, ports, signal);
}

/** Returns the units that are parked, have lost their job, or have failed without the cluster. It ignores stops. */
export async function findOwed(listed: readonly ParkedUnit[], systemd: Systemd): Promise<ParkedUnit[]> {
  const areOwed = await Promise.all(listed.map(line => isOwed(line, systemd)));
  return listed.filter((_, place) => areOwed[place]);
}

async function isOwed(line: ParkedUnit, systemd: Systemd): Promise<boolean> {
  const facts = await systemd.unit(line.unit);
  if (facts.job !== undefined || isSwitchedOff(line, facts)) return false;
  if (hasFailed(facts)) return !(await hasTriedWithCluster(facts, systemd));
  if (facts.activeState !== 'inactive') return false;
  if (!line.wasQueued) return !(await isFinishedOneshot(facts, systemd));
  // systemd forgets that a unit has run if no other unit pulls it in, and such a unit must not run twice.
  if ((await isInThisBoot(facts.inactiveExitAt, systemd)) || startersOf(facts).length === 0) return false;
  return !(await hasTriedWithCluster(facts, systemd));
}

export function isSwitchedOff({ wasEnabled }: ParkedUnit, { loadState, unitFileState }: UnitFacts): boolean {
  return loadState === 'masked' || (wasEnabled === true && unitFileState === 'disabled');
}

/** `systemctl reset-failed` makes a failed unit inactive, but by a later change of state. */
export function hasFailed({ activeState, inactiveEnterAt, stateChangeAt }: UnitFacts): boolean {
  if (activeState !== 'inactive') return activeState === 'failed';
  return inactiveEnterAt > 0 && stateChangeAt > inactiveEnterAt;
}

/** A oneshot with RemainAfterExit= has been active, so it is inactive only if a stop has undone its work. */
async function isFinishedOneshot(facts: UnitFacts, systemd: Systemd): Promise<boolean> {
  if (facts.activeState !== 'inactive' || hasFailed(facts)) return false;
  if (facts.activeEnterAt > 0 || !(await isInThisBoot(facts.inactiveEnterAt, systemd))) return false;
  return (await systemd.settings(facts.name))?.type === 'oneshot';
}

/** The last running daemon that the unit is ordered after counts. Without such an order, the last one of all does. */
async function hasTriedWithCluster({ after, conditionAt }: UnitFacts, systemd: Systemd): Promise<boolean> {
  const daemons = (await systemd.list(clusterDaemons)).filter(isUpOrStarting);
  const awaited = daemons.findLast(({ name }) => after.includes(name)) ?? daemons.at(-1);
  if (awaited === undefined || !isUp(awaited)) return false;
  return conditionAt >= (await systemd.unit(awaited.name)).activeEnterAt;
}

/** True if the unit can start although its request pulls nothing in. systemd starts a slice by itself. */
async function hasRequirements({ requires, bindsTo, requisite }: UnitFacts, systemd: Systemd): Promise<boolean> {
  for (const unit of [...requires, ...bindsTo, ...requisite].filter(name => !name.endsWith('.slice'))) {
    const facts = await systemd.unit(unit);
    if (!isUpOrStarting(facts) && !(await isFinishedOneshot(facts, systemd))) return false;
  }
  return true;
}
