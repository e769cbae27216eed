/**
 * Reads from the previous run's state file how often muster has run, what the boot has waited for, and when corosync
 * last stopped.
 */
import { clusterDaemonUnits, findLastClusterDaemon } from '../../cluster/unit-names.ts';
import { timedOut } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import { summarizeBoot } from '../../report/boot/boot-summary.ts';
import { startedWithoutMusterText } from '../../report/boot/wait-ending.ts';
import type { StateFileContent } from '../../report/files/state-file.ts';
import type { BootRunsSummary, MusterRestartInfo, RunIdentity } from '../../start/events/run-event.ts';
import { readLoggedRestarts } from '../../start/gate/stops/logged-restarts.ts';
import { heartbeatPath } from '../../system/heartbeat-file.ts';
import { readStopNote, removeStopNote } from '../../start/gate/stops/stop-notes.ts';
import { exitCodeForSystemdRestart } from '../../start/run/ending.ts';
import type { Ports } from '../../system/ports.ts';
import { isInThisBoot } from '../../system/systemd/earlier-boots.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { readRunStateFile } from '../shared/latest-run.ts';

type PreviousRunContext = Pick<CommandContext, 'system' | 'host' | 'bus' | 'atBoot' | 'runtime' | 'notice' | 'within'>;

interface PreviousRunFacts {
  /** The identity of the new run, with what this boot has done before it. */
  readonly identity: RunIdentity;
  readonly stopsCountAfter: Milliseconds;
  /** The report of the previous run, if systemd has restarted muster.service after it. */
  readonly restartedAfter: StateFileContent['report'] | undefined;
  /** When the previous run of this boot ended, if muster.service runs again although that run has asked for no restart. */
  readonly finalRunEndedAt: Milliseconds | undefined;
}

/** A run can do without the answers to these questions, so each may delay the start by no more than this. */
const systemdTimeoutMs: Milliseconds = 1000;

const ignoreNotice = (): void => undefined;

export async function readPreviousRun(
  context: PreviousRunContext,
  ports: Ports,
  dryRun: boolean,
): Promise<PreviousRunFacts> {
  const changesCluster = !dryRun && context.bus === 'system';
  const state = dryRun ? undefined : await readStateOfPreviousRun(context, ports);
  const [stoppingPid, cutOffPid] = await Promise.all([
    changesCluster ? readStopNote('stopping', ports.files) : undefined,
    context.atBoot ? readStopNote('cut-off', ports.files) : undefined,
  ]);
  const stateAtBoot = context.atBoot ? state : undefined;
  const invocation = countInvocation(stateAtBoot, context);
  const earlier = await summariseEarlierRuns(state, context, ports);
  const stopsCountAfter = findTimeAfterWhichStopsCount(stateAtBoot, { stoppingPid, cutOffPid }, context);
  const identity = {
    ...context.system.identity(),
    ...(invocation && { attempt: invocation }),
    ...(earlier && { earlier }),
  };
  const isFinal = !invocation && stateAtBoot?.report.bootId === identity.bootId;
  const finalRunEndedAt = isFinal ? stateAtBoot.writtenAtMs : undefined;
  return { identity, stopsCountAfter, restartedAfter: invocation && state?.report, finalRunEndedAt };
}

/** A soft-reboot keeps /run and the boot id, but the new boot must not continue a run of the old one. */
async function readStateOfPreviousRun(
  context: PreviousRunContext,
  ports: Ports,
): Promise<StateFileContent | undefined> {
  const state = await readRunStateFile(context, ignoreNotice);
  if (state === undefined || !context.atBoot) return state;
  const question = isInThisBoot(state.writtenAtMs, ports.systemd).catch(logError);
  const isOfEarlierBoot = (await context.within(systemdTimeoutMs, question)) === false;
  if (!isOfEarlierBoot) return state;

  // This note would make muster take a stop in the new boot for its own.
  await removeStopNote('stopping', ports.files);
  return undefined;
}

/**
 * Returns the report of a run that had already ended when its process died, if systemd has restarted muster for that
 * alone. A new run would repeat what that one gave up, and start what somebody has stopped since.
 */
export async function findRunThatEndedBeforeKill(
  context: PreviousRunContext,
  ports: Ports,
): Promise<StateFileContent['report'] | undefined> {
  if (!context.atBoot) return undefined;
  const heartbeat = await ports.files.read(heartbeatPath).catch(logError);
  if (!heartbeat?.startsWith('ended ')) return undefined;

  const state = await readRunStateFile(context, ignoreNotice);
  if (state?.report.trigger !== 'boot' || state.report.outcome === 'interrupted') return undefined;
  if (countInvocation(state, context)) return undefined;

  const restarts = await readLoggedRestarts(ports).catch(ignoreSystemdError);
  if (restarts === undefined || restarts.count === 0) return undefined;
  return restarts.since < state.writtenAtMs ? state.report : undefined;
}

/**
 * Returns the number of this invocation of muster.service and the time spent so far, or undefined for the first one.
 * Both come from the previous run's state file in /run, so a hanging disk cannot delay the start.
 */
function countInvocation(
  state: StateFileContent | undefined,
  context: Pick<CommandContext, 'system' | 'host'>,
): MusterRestartInfo | undefined {
  if (state?.report.trigger !== 'boot' || state.report.bootId !== context.system.identity().bootId) return undefined;
  const { outcome, exitCode, attempt, durationMs, prerequisites } = state.report;
  // The previous run counts only if it crashed or exited with `exitCodeForSystemdRestart`, because systemd restarts
  // muster.service only then.
  if (exitCode !== exitCodeForSystemdRestart && outcome !== null) return undefined;

  const sinceItBegan = context.host.clock.now() - (state.writtenAtMs - durationMs);
  const lost = prerequisites
    .filter(prerequisite => prerequisite.state === outcome && prerequisite.required)
    .map(({ name }) => name);
  const last = (outcome ?? 'killed') + (lost.length > 0 ? `: ${joinNames(lost, 3)}` : '');
  return { number: (attempt?.number ?? 1) + 1, triedMs: Math.max(0, (attempt?.triedMs ?? 0) + sinceItBegan), last };
}

/** Returns what this boot has done before the run that begins now, or undefined if muster.service has not run in it. */
async function summariseEarlierRuns(
  state: StateFileContent | undefined,
  context: Pick<CommandContext, 'system' | 'host' | 'within'>,
  ports: Ports,
): Promise<BootRunsSummary | undefined> {
  if (state?.report.bootId !== context.system.identity().bootId) return undefined;
  const { report, writtenAtMs } = state;
  const summariseUntil = (at: Milliseconds) => summarizeBoot(report, Math.max(0, at - writtenAtMs));
  const boot = summariseUntil(context.host.clock.now());
  if (!boot || boot.isOver || countInvocation(state, context)) return boot;

  // The cluster may have run for weeks since a boot that failed, and a start after that is no part of the boot.
  const unit = findLastClusterDaemon(report.services.map(({ unit }) => unit));
  if (!unit) return boot;
  const facts = await context.within(systemdTimeoutMs, ports.systemd.unit(unit).catch(logError));
  if (!facts || facts === timedOut) return boot;
  if (facts.activeEnterAt > writtenAtMs)
    return { ...(summariseUntil(facts.activeEnterAt) ?? boot), isOver: true, endedBy: startedWithoutMusterText };

  const hasJoined = report.services.some(
    service => service.unit === unit && (service.state === 'ready' || service.state === 'active'),
  );
  return hasJoined ? { ...(summariseUntil(writtenAtMs) ?? boot), isOver: true } : boot;
}

/** The processes that have left a stop note of that name. */
interface NotedProcesses {
  readonly stoppingPid?: number | undefined;
  readonly cutOffPid?: number | undefined;
}

/**
 * Returns the latest time at which an earlier run may itself have stopped corosync. For a run that stopped nothing, that
 * is its start, unless an earlier stop may still count.
 */
export function findTimeAfterWhichStopsCount(
  state: StateFileContent | undefined,
  { stoppingPid, cutOffPid }: NotedProcesses,
  context: Pick<CommandContext, 'system' | 'host'>,
): Milliseconds {
  const hasNote = stoppingPid !== undefined;
  // Without the state file of that process, as in a typed run or after a full /run, nothing says when it stopped.
  if (hasNote && stoppingPid !== state?.pid) return context.host.clock.now();
  if (state === undefined || (!hasNote && cutOffPid === state.pid)) return 0;

  const { report, writtenAtMs } = state;
  const retriedMs = findLastRetryOfSuccessfulRun(state);
  if (!hasNote && retriedMs !== undefined) return writtenAtMs - report.durationMs + retriedMs;
  if (!hasNote && !mayHaveStoppedWithoutNote(state, context))
    return mayHaveLeftStopInForce(state, context) ? 0 : writtenAtMs - report.durationMs;

  // A killed run may have stopped corosync after it last wrote its state file. And while muster.service stops, systemd
  // delays the stop of muster-waiting.target until muster has exited.
  const mayHaveStoppedLater = report.outcome === null || (hasNote && report.outcome === 'interrupted');
  return mayHaveStoppedLater ? context.host.clock.now() : writtenAtMs;
}

/** Returns when such a run last repeated the request for a daemon. It has stopped none since. */
function findLastRetryOfSuccessfulRun(state: StateFileContent): Milliseconds | undefined {
  const retries = listDaemons(state).flatMap(({ attempts }) => attempts.slice(1));
  if (!hasSucceeded(state) || retries.length === 0) return undefined;
  return Math.max(...retries.map(({ requestedMs }) => requestedMs));
}

function listDaemons({ report }: StateFileContent): StateFileContent['report']['services'] {
  return report.services.filter(({ unit }) => clusterDaemonUnits.includes(unit));
}

function hasSucceeded({ report }: StateFileContent): boolean {
  return report.outcome === 'ready' || report.outcome === 'degraded';
}

/** A typed run overrules earlier stops, and an earlier version of muster does not record all that it dismisses. */
function mayHaveLeftStopInForce({ report }: StateFileContent, { system }: Pick<CommandContext, 'system'>): boolean {
  if (report.trigger !== 'boot' || report.version !== system.identity().version) return false;
  // A run that has waited in vain has judged all earlier stops.
  const hasWaitedInVain = report.prerequisites.some(({ state }) => state === report.outcome);
  return !hasWaitedInVain;
}

function mayHaveStoppedWithoutNote(state: StateFileContent, { system }: Pick<CommandContext, 'system'>): boolean {
  const { report } = state;
  if (hasSucceeded(state) || listDaemons(state).every(({ attempts }) => attempts.length === 0)) return false;
  // A typed run leaves no note. If it is held after a start, somebody else has stopped the cluster.
  if (report.trigger !== 'boot') return report.outcome !== 'held';
  // systemd may stop a daemon after a failure, and an earlier version of muster leaves no note.
  if (report.outcome === 'failed' || report.outcome === 'late') return true;
  return report.version !== system.identity().version;
}
