/**
 * Judges Conflicts= between another unit and a daemon, so that the later start wins. systemd passes no conflict on to
 * a daemon without a job.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { isInactive, isInactiveWithoutJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { leavesClusterAlone, type RunContext } from '../../context/run-context.ts';
import type { RunEnding } from '../../run/ending.ts';
import { readParkedDaemons } from '../parking/parked-list.ts';
import { readUnitIdsOfFile } from '../unit-ids.ts';
import { findLastStart } from './last-start.ts';

/** `about-to-start` and `started` keep the daemon down. An `overruled` unit has to stop when the daemon starts. */
type Verdict = 'about-to-start' | 'started' | 'overruled' | 'ignored';

interface Conflict {
  readonly unit: UnitFacts;
  readonly daemon: string;
}

interface Circumstances {
  readonly isDaemonParked: boolean;
  /** True if muster.yaml names the unit or pulls it in. Its start is then nobody's request. */
  readonly belongsToStart: boolean;
  /** True if the unit's start may have left the daemon running on an enabled node. */
  readonly maySpareDaemon: boolean;
  readonly lastStartAt: Milliseconds;
}

type JudgedConflict = Conflict & { readonly verdict: Verdict };

/** units/muster-fallback/conflicts.sh has this rule too. */
function decideConflict(unit: UnitFacts, circumstances: Circumstances): Verdict {
  const { isDaemonParked, belongsToStart, maySpareDaemon, lastStartAt } = circumstances;
  if (belongsToStart) return 'ignored';
  // A later start of a daemon by hand gives the conflicting unit a stop job.
  if (unit.job?.type === 'stop') return 'ignored';
  if (maySpareDaemon) return 'overruled';
  // A job has no time, so in doubt a stop wins. Unless the daemon is parked, systemd may have preferred that job at boot.
  if (isAboutToStart(unit) && isDaemonParked) return 'about-to-start';
  if (isInactive(unit)) return 'ignored';
  return unit.inactiveExitAt > lastStartAt ? 'started' : 'overruled';
}

function isAboutToStart({ job, activeState }: UnitFacts): boolean {
  return job?.type === 'restart' || (job?.type === 'start' && activeState !== 'activating');
}

function keepsDaemonDown({ verdict }: JudgedConflict): boolean {
  return verdict === 'about-to-start' || verdict === 'started';
}

/** Returns the outcome `held` if somebody has started a unit that conflicts with one of these daemons without a job. */
export async function findHoldByConflictingUnit(
  context: RunContext,
  daemons: readonly string[],
  firstRunAt: Milliseconds,
): Promise<RunEnding | undefined> {
  const conflicts = await judgeConflicts(context, daemons, () => findLastStart(context, firstRunAt));
  const conflict = conflicts.find(keepsDaemonDown);
  if (!conflict) return undefined;

  const { name } = conflict.unit;
  const consequence = 'It conflicts with the cluster, so muster does not start that';
  if (conflict.verdict === 'about-to-start') {
    const advice = `to start it: systemctl stop ${shellQuote(name)} && muster up`;
    return { outcome: 'held', reason: `${name} is about to start. ${consequence}`, advice };
  }
  const reason = `${name} was started while muster waited. ${consequence}`;
  return { outcome: 'held', reason, advice: 'to start it: muster up' };
}

/** Returns the parked daemons whose conflicting unit was started after that time. */
export async function findDaemonsInConflict(context: RunContext, since: Milliseconds): Promise<string[]> {
  const conflicts = await judgeConflicts(context, await readParkedDaemons(context.ports), () => Promise.resolve(since));
  return [...new Set(conflicts.filter(keepsDaemonDown).map(({ daemon }) => daemon))];
}

/** Call this after a request for the daemons, because systemd has dropped the stop of a conflict that came just before. */
export async function repeatStopsOfConflicts(context: RunContext, since: Milliseconds): Promise<void> {
  for (const daemon of await findDaemonsInConflict(context, since))
    await context.ports.systemd.stopReplacingJobs(daemon);
}

/** Asks for the circumstances only if a conflicting unit runs or has a job, so that an ordinary start does not wait for them. */
export async function judgeConflicts(
  context: RunContext,
  daemons: readonly string[],
  readLastStart: () => Promise<Milliseconds>,
): Promise<JudgedConflict[]> {
  if (leavesClusterAlone(context)) return [];
  const { systemd } = context.ports;
  const declared = await Promise.all(daemons.map(daemon => readConflicts(daemon, systemd)));
  const conflicts = declared.flat().filter(({ unit }) => !isInactiveWithoutJob(unit));
  if (conflicts.length === 0) return [];

  const ownUnits = await findUnitsOfOwnStart(context);
  const lastStartAt = await readLastStart();
  const parked = await readParkedDaemons(context.ports);
  const judge = async ({ unit, daemon }: Conflict): Promise<JudgedConflict> => {
    const verdict = decideConflict(unit, {
      isDaemonParked: parked.includes(daemon),
      belongsToStart: ownUnits.has(unit.name),
      maySpareDaemon: !unit.conflicts.includes(daemon) && (await mayHaveStartedInFailMode(unit, systemd)),
      lastStartAt,
    });
    return { unit, daemon, verdict };
  };
  return Promise.all(conflicts.map(judge));
}

async function readConflicts(daemon: string, systemd: Systemd): Promise<Conflict[]> {
  const names = listConflictingUnits(await systemd.unit(daemon));
  return Promise.all(names.map(async name => ({ daemon, unit: await systemd.unit(name) })));
}

/** Either unit may declare the conflict. Every service has one with shutdown.target, and a shutdown is no hold. */
export function listConflictingUnits({ conflicts, conflictedBy }: UnitFacts): string[] {
  return [...new Set([...conflictedBy, ...conflicts])].filter(name => name !== 'shutdown.target');
}

/**
 * systemd uses `--job-mode=fail` for what a new device or mount pulls in. So does systemd-run without a timer, and
 * muster for a waiting unit. That mode drops the stop of a daemon if only the daemon declares the conflict.
 */
async function mayHaveStartedInFailMode(unit: UnitFacts, systemd: Systemd): Promise<boolean> {
  if (unit.unitFileState === 'transient' && unit.triggeredBy.length === 0) return true;
  if (unit.upheldBy.length > 0) return true;
  const isTarget = ({ name }: UnitFacts): boolean => name.endsWith('.target');
  const listPullers = ({ wantedBy, requiredBy, boundBy }: UnitFacts) => [...wantedBy, ...requiredBy, ...boundBy];
  const readUnit = createCachedUnitReader(systemd);
  const reached = await findReachableUnits(listPullers(unit), readUnit, other =>
    isTarget(other) ? listPullers(other) : [],
  );
  const pullers = await Promise.all([...reached].map(readUnit));
  return pullers.some(puller => !isTarget(puller) && (puller.inactiveExitAt > 0 || puller.job !== undefined));
}

/** Returns the services and prerequisites of the file, and all that they pull in. */
export async function findUnitsOfOwnStart(context: RunContext): Promise<ReadonlySet<string>> {
  const readUnit = createCachedUnitReader(context.ports.systemd);
  return findReachableUnits(await readUnitIdsOfFile(context), readUnit, listPulledInUnits);
}
