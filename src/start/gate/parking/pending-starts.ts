/**
 * Decides which waiting units still have to start, and requests them. A stop wins, and in doubt a unit stays down.
 * units/muster-fallback/pending-starts.sh has the same rules, and start-units.sh sends the requests of that script.
 */
import { settleAllLoggingErrors, withTimeout } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { unparkUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  hasEffectiveJob,
  isUpOrStarting,
  listUnitsThatStart,
  type Systemd,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import { restoreLostOrders } from '../lost-orders.ts';
import { startAndRepeatCrossedStops } from '../stops/crossed-stops.ts';
import { createStopReader, findDeliberatelyStoppedUnits } from '../stops/stopped-units.ts';
import { runWithFinishedOneshotsSkipped } from './finished-oneshots.ts';
import { retryAsDependency, runWithManualStartAllowed } from './manual-start.ts';
import { areRequirementsMet, listWithMissingRequirements } from './missing-requirements.ts';
import { readParkedUnits, writeParkedListAndUnparkFlag, type ParkedUnit } from './parked-list.ts';
import { findPrematureUnits } from './premature-units.ts';
import { wasTriedSinceClusterStart, wasTriedWithCluster } from './tried-with-cluster.ts';
import { isTrigger, resetTriggeredUnit } from './triggers.ts';
import { hasUnitFailed, isFinishedOneshot } from './unit-results.ts';

type ListPorts = Pick<Ports, 'files' | 'systemd'>;
type PendingStartPorts = ListPorts & Pick<Ports, 'clock'>;
type StopReader = Awaited<ReturnType<typeof createStopReader>>;

/** This is the TimeoutStartSec= of muster-unpark.service. After three minutes, the fallback would take this wait for a hang. */
export const unparkTimeoutMs: Milliseconds = 120_000;

/** After somebody's request for a daemon, muster-unpark.service lists a unit as queued before it has requested it. */
export async function waitForUnparking({ systemd, clock }: PendingStartPorts, signal: AbortSignal): Promise<void> {
  const [unpark] = await systemd.list([unparkUnit]);
  if (unpark?.activeState !== 'activating') return;
  const job = await systemd.follow(unparkUnit);
  await withTimeout(job.ended, unparkTimeoutMs, clock, signal);
}

/** By default, systemd kills a stopping unit after 90 s. */
const stopTimeoutMs: Milliseconds = 95_000;

/** Such a unit can get no start job yet. It may have gone down with muster's own stop of the stack. */
export async function findUnitsStillStopping(listed: readonly ParkedUnit[], systemd: Systemd): Promise<ParkedUnit[]> {
  if (listed.length === 0) return [];
  const states = await systemd.list(listed.map(({ unit }) => unit));
  return listed.filter((_, index) => states[index]?.job?.type === 'stop');
}

export async function waitForStopJobs(
  stopping: readonly ParkedUnit[],
  { systemd, clock }: PendingStartPorts,
  signal: AbortSignal,
): Promise<void> {
  const ends = stopping.map(async ({ unit }) => (await systemd.follow(unit)).ended);
  if (ends.length > 0) await withTimeout(settleAllLoggingErrors(ends), stopTimeoutMs, clock, signal);
}

/** The units after the boot's targets wait at most this long for the parked ones. */
const startTimeoutMs: Milliseconds = 30_000;

/**
 * systemd no longer orders anything through a target that is reached. Without this wait, a web server after
 * remote-fs.target would start before its parked mount.
 */
export async function waitForStartJobs(
  units: readonly string[],
  { systemd, clock }: PendingStartPorts,
  signal: AbortSignal,
): Promise<void> {
  const starting = (await systemd.list(units)).filter(({ job }) => job !== undefined);
  const ends = starting.map(async ({ name }) => (await systemd.follow(name)).ended);
  await withTimeout(settleAllLoggingErrors(ends), startTimeoutMs, clock, signal);
}

interface EarlyStarts extends Pick<PendingStarts, 'daemons' | 'findLeftOut' | 'isClusterLeftDown' | 'startUnit'> {
  readonly isDue: (parked: ParkedUnit) => boolean;
}

/** Starts the parked units that `isDue` selects. They stay on the list, because they may fail without the cluster. */
export async function startParkedUnits(
  { isDue, ...options }: EarlyStarts,
  ports: PendingStartPorts,
  signal: AbortSignal,
): Promise<void> {
  const listed = await readParkedUnits(ports);
  const selected = listed.filter(entry => !entry.wasQueued && isDue(entry));
  if (selected.length === 0) return;

  const { stopped } = await findDeliberatelyStoppedUnits(listed, ports);
  const due = selected.filter(({ unit }) => !stopped.has(unit));
  const { withoutCluster } = await requestPendingStarts({ ...options, due, listed }, ports, signal);
  const requested = due.filter(entry => !withoutCluster.includes(entry));
  const markQueued = (entry: ParkedUnit): ParkedUnit =>
    requested.some(({ unit }) => unit === entry.unit) ? { ...entry, wasQueued: true } : entry;
  await writeParkedListAndUnparkFlag((await readParkedUnits(ports)).map(markQueued), ports);
}

export interface PendingStarts {
  readonly due: readonly ParkedUnit[];
  readonly listed: readonly ParkedUnit[];
  /** If one of these daemons stops, the units that could start it again get no request. */
  readonly daemons?: readonly string[];
  /** True if all services of muster.yaml have had their turn, so that a unit may pull them in. */
  readonly isAfterServices?: boolean;
  /** True if only the `due` units start, and the other listed ones go on waiting. */
  readonly isClusterLeftDown?: boolean;
  /** Returns the units that must not start with a unit. That may be the unit itself. */
  readonly findLeftOut?: (unit: UnitFacts) => Promise<string[]>;
  /** Replaces the plain request for a unit. The `omitted` units must not start with it. */
  readonly startUnit?: (unit: string, omitted: readonly string[]) => Promise<unknown>;
}

const leaveNothingOut = (): Promise<string[]> => Promise.resolve([]);

/** The units that got no request. */
interface WithheldStarts {
  readonly stopped: ParkedUnit[];
  readonly withoutCluster: ParkedUnit[];
}

/** Requests those of the `due` units that still have to start, except the services of muster.yaml. */
export async function requestPendingStarts(
  starts: PendingStarts,
  ports: PendingStartPorts,
  signal: AbortSignal,
): Promise<WithheldStarts> {
  const { due, listed, daemons = [], isAfterServices = false, startUnit, findLeftOut = leaveNothingOut } = starts;
  const { systemd } = ports;
  const startPlainly = startUnit ?? ((unit, omitted) => startWithout(unit, omitted, systemd, signal));
  const others = due.filter(({ role }) => role !== 'own');
  const pending = await findUnitsNeedingStart(others, ports);
  const withheld: WithheldStarts = { stopped: [], withoutCluster: [] };
  if (pending.length === 0) return withheld;
  const units = pending.map(({ unit }) => unit);

  const canStartAlone = async (facts: UnitFacts, unit: string, alone: ReadonlySet<string>): Promise<boolean> => {
    const upcoming = [...units.slice(units.indexOf(unit) + 1), ...(await findUnitsOfLaterRounds(starts, ports))];
    return areRequirementsMet(facts, { pending: units, upcoming, alone }, systemd);
  };

  const requestOne = async (entry: ParkedUnit, readStops: StopReader): Promise<unknown> => {
    const { unit, role } = entry;
    const facts = await systemd.unit(unit);
    const leftOut = await findLeftOut(facts);
    if (leftOut.includes(facts.id)) return undefined;
    using _ = await restoreLostOrders(facts, ports);
    const { stopped, pulling, unstopped, dropped } = await readStops(unit);
    if (stopped.has(unit)) return withheld.stopped.push(entry);
    if (pulling.has(unit) && !(await canStartAlone(facts, unit, pulling))) return undefined;

    // If the unit still refuses requests, it can start only as a dependency, and so with all that it pulls in.
    const pullsAllIn = facts.refuseManualStart && isAfterServices;
    // A unit with Wants= on a cluster daemon must not start the cluster before the prerequisites are met.
    const omitsCluster = role === 'wants' && !pullsAllIn;
    const daemonsAtRisk = role === 'follows' || omitsCluster ? [] : daemons;
    if (await isAnyDown(daemonsAtRisk, systemd)) return withheld.withoutCluster.push(entry);

    await resetStartLimit(facts, systemd);
    const premature = pullsAllIn ? [] : await findPrematureUnits(facts, pending, systemd);
    const startsAlone = omitsCluster || pulling.has(unit) || [...premature, ...leftOut].length > 0;
    const start = startsAlone ? await prepareStartAlone(facts, leftOut, systemd) : () => startPlainly(unit, dropped);
    return await startAndRepeatCrossedStops(start, { unstopped, daemons: daemonsAtRisk }, systemd);
  };
  const request = async (): Promise<void> => {
    const readStops = await createStopReader(listed, ports);
    // The request for an earlier unit may have run a later one.
    for (const entry of pending) if (await needsStart(entry, ports)) await requestOne(entry, readStops);
  };
  await requestLikeBoot(units, request, ports, signal);
  return withheld;
}

/** Returns the listed units that are not due yet, and that muster is still going to request. */
async function findUnitsOfLaterRounds(starts: PendingStarts, ports: ListPorts): Promise<string[]> {
  if (starts.isClusterLeftDown) return [];
  const hasHadTurn = ({ unit, role }: ParkedUnit): boolean => {
    if (starts.isAfterServices && role !== 'beyond') return true;
    return role !== 'own' && starts.due.some(entry => entry.unit === unit);
  };
  const later = starts.listed.filter(entry => !hasHadTurn(entry));
  return (await findUnitsNeedingStart(later, ports)).map(({ unit }) => unit);
}

/** A unit that has failed again and again would be refused for its start limit. */
async function resetStartLimit(facts: UnitFacts, systemd: Systemd): Promise<void> {
  if (facts.activeState === 'failed') await systemd.resetFailed(facts.name);
  if (isTrigger(facts.name)) await resetTriggeredUnit(facts, systemd);
}

export async function startWithout(
  unit: string,
  omitted: readonly string[],
  systemd: Systemd,
  signal: AbortSignal,
): Promise<unknown> {
  if (omitted.length > 0) {
    using start = await systemd.prepareStart(unit, { watched: [], conflicts: omitted }, signal);
    const job = await start.send();
    if (job) return job;
  }
  return retryAsDependency(unit, await systemd.start(unit), systemd, signal);
}

async function prepareStartAlone(
  facts: UnitFacts,
  leftOut: readonly string[],
  systemd: Systemd,
): Promise<() => Promise<unknown>> {
  const units = await listWithMissingRequirements(facts, systemd);
  if (units.some(unit => leftOut.includes(unit))) return () => Promise.resolve();
  // A requirement has had its start if it has failed with the cluster. It might fail again before the unit has a job.
  for (const requirement of await Promise.all(units.slice(0, -1).map(unit => systemd.unit(unit)))) {
    if (hasUnitFailed(requirement) && (await wasTriedSinceClusterStart(requirement, systemd)))
      return () => Promise.resolve();
  }
  // The requests go out together, because systemd passes the failure of a requirement on only to a queued job.
  return () => Promise.all(units.map(unit => systemd.startAlone(unit)));
}

/** Lets a `request` for parked units act like their jobs of the boot: none refuses, and no finished oneshot runs again. */
export function requestLikeBoot<Result>(
  units: readonly string[],
  request: () => Promise<Result>,
  ports: PendingStartPorts,
  signal: AbortSignal,
): Promise<Result> {
  return runWithFinishedOneshotsSkipped(units, () => runWithManualStartAllowed(units, request, ports), ports, signal);
}

async function isAnyDown(daemons: readonly string[], systemd: Systemd): Promise<boolean> {
  if (daemons.length === 0) return false;
  const states = await systemd.list(daemons);
  return !states.every(isUpOrStarting);
}

/** Returns the units that are parked, have lost their job, or have failed without the cluster. It ignores stops. */
export async function findUnitsNeedingStart(listed: readonly ParkedUnit[], ports: ListPorts): Promise<ParkedUnit[]> {
  const arePending = await Promise.all(listed.map(entry => needsStart(entry, ports)));
  return listed.filter((_, index) => arePending[index]);
}

async function needsStart(entry: ParkedUnit, ports: ListPorts): Promise<boolean> {
  const { systemd } = ports;
  const facts = await systemd.unit(entry.unit);
  if (hasEffectiveJob(facts) || isMaskedOrNewlyDisabled(entry, facts)) return false;
  if (hasUnitFailed(facts)) return !(await wasTriedWithCluster(entry, facts, ports));
  if (facts.activeState !== 'inactive') return false;
  if (!entry.wasQueued) return !(await isFinishedOneshot(facts, systemd));
  const hasRun = facts.inactiveExitAt > 0;
  // systemd forgets that a unit has run if no other unit pulls it in, and such a unit must not run twice.
  const mayHaveRun = listUnitsThatStart(facts).length === 0;
  if (hasRun || mayHaveRun) return false;
  return !(await wasTriedWithCluster(entry, facts, ports));
}

export function isMaskedOrNewlyDisabled({ wasEnabled }: ParkedUnit, { loadState, unitFileState }: UnitFacts): boolean {
  return loadState === 'masked' || (wasEnabled === true && unitFileState === 'disabled');
}
