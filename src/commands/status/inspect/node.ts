/** Gathers everything that `muster status` shows about this node. */
import { forecastNextBootIfPermitted } from '../../../advice/next-boot/permitted-checks.ts';
import { findLastBootCommand } from '../../../advice/node/crashes-and-failed-units.ts';
import { checkUnitsNeededByResources } from '../../../advice/resource-needs/check-needs.ts';
import { adaptCommandsToNode, buildEnableClusterCommand } from '../../../cluster/remedies.ts';
import { findLastClusterDaemon } from '../../../cluster/unit-names.ts';
import type { Config } from '../../../config/config.ts';
import { summarizeConfigDiagnostics } from '../../../config/errors/diagnostic.ts';
import { readLastValidConfig } from '../../../config/load/last-valid-copy.ts';
import { defaultConfigPath, type LoadConfigResult } from '../../../config/load/load-config.ts';
import { logError, logErrorAndUse } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { getErrorMessage } from '../../../lib/text/phrasing.ts';
import { readLastRun } from '../../../report/history/store.ts';
import type { NextBootVerdict } from '../../../report/next-boot-verdict.ts';
import { isClusterDisabled } from '../../../start/gate/cluster-enabled.ts';
import { countCrashes } from '../../../start/rejoin/crash-records.ts';
import { isInThisBoot } from '../../../system/systemd/earlier-boots.ts';
import { isUp, SystemdError } from '../../../system/systemd/systemd.ts';
import { loadCallerConfig } from '../../shared/config-and-guard.ts';
import { getStateFilePath, readLatestRunOfBoot } from '../../shared/latest-run.ts';
import type { ReadOnlyCommandContext } from '../../shared/read-only-context.ts';
import { assessNodeHealth } from '../output/nagios.ts';
import { getReportOfThisBoot, type ConfigFileStatus, type StatusView } from '../view.ts';
import type { StatusCheckContext } from './context.ts';
import { inspectDaemons, readFallbackStartWarning, type DaemonsStatus } from './daemons.ts';
import { inspectOtherFailedUnits } from './failed-units.ts';
import { diagnoseFailureAfterRun, recheckLastRunProblems } from './recheck.ts';
import { hasClusterStartedSinceRun, isClusterStoppedOnPurpose } from './stopped-on-purpose.ts';
import { describeUnitsLeftDown, inspectWaitingUnits, noWaitingUnits } from './waiting-units.ts';

/** How long `muster status` waits for a daemon's answer. A busy daemon must not count as one that hangs. */
const timeoutMs: Milliseconds = 5000;

/**
 * Gathers the node's status once, and reports on stderr what it cannot see. Pass `forecast` to reuse a recent
 * prediction of the next boot.
 */
export async function gatherNodeStatus(
  caller: ReadOnlyCommandContext,
  signal: AbortSignal,
  options: Pick<StatusCheckContext, 'isBrief'>,
  forecast?: NextBootVerdict,
): Promise<StatusView> {
  const { host, bootId } = caller.system.identity();
  const [lastRun, loaded] = await Promise.all([readRun(caller), loadCallerConfig(caller)]);
  const config = loaded.config ?? (caller.usesBootFile ? await readLastValidConfig(caller.host.files) : undefined);

  const optional = config?.services.filter(({ required }) => !required).map(({ unit }) => unit) ?? [];
  const count = caller.bus === 'system' ? await countCrashes(caller.host.files) : 0;
  const crashes = { count, most: config?.rejoin.maxUncleanBoots };
  const commands = {
    enable: await adaptCommandsToNode(buildEnableClusterCommand(config?.services ?? []), caller.host.files),
    lastBoot: await findLastBootCommand(count, caller.host.files),
  };
  const stored = {
    host,
    bootId,
    file: await inspectConfigFile(caller, loaded),
    optional,
    crashes,
    commands,
    ...lastRun,
  };

  const gathering = caller.withReadOnlyPorts(async ports => {
    const inspection = { caller, ports, signal, timeoutMs, ...options };
    const { writtenAtMs = 0 } = lastRun;
    const isBeforeSoftReboot = writtenAtMs > 0 && !(await isInThisBoot(writtenAtMs, ports.systemd));
    const report = getReportOfThisBoot({ ...stored, isBeforeSoftReboot });
    // Only root checks again what the last run was missing, because other users may lack the rights to see a
    // prerequisite.
    const ended = caller.isPrivileged && report?.outcome ? report : undefined;
    const [units, rechecks, nextBoot, { waiting, isBootWaiting, stopped, leftDown }] = await Promise.all([
      inspectDaemons(config, inspection).then(seen => withNeeds(seen, loaded, inspection)),
      ended && config ? recheckLastRunProblems(ended, config, inspection) : [],
      config && !lastRun.running ? forecastIfRunning(config, inspection, forecast) : undefined,
      caller.bus === 'system' ? inspectWaitingUnits(ports) : noWaitingUnits,
    ]);
    const laterFailure = ended && (await diagnoseFailureAfterRun(ended, units.daemons, inspection).catch(logError));
    const disabled = config && caller.usesBootFile && (await isClusterDisabled(config, ports));
    const live = {
      ...units,
      rechecks,
      laterFailure,
      nextBoot,
      waiting,
      isBootWaiting,
      isBeforeSoftReboot,
      isDisabled: disabled === true,
      sawSystemd: true,
    };
    // A run in progress may still request the units.
    const obstacles = [...units.obstacles, ...describeUnitsLeftDown(lastRun.running ? [] : leftDown)];
    return withEvidence({ ...stored, ...live, obstacles, stoppedUnits: stopped }, inspection);
  });

  return gathering.catch(async (error: unknown) => {
    if (!(error instanceof SystemdError)) throw error;
    caller.notice('daemons-unseen', { reason: error.message });
    const obstacles = await readFallbackStartWarning(caller.host.files);
    const unseen = { daemons: [], finished: [], cluster: undefined, bootUnit: undefined, rechecks: [] };
    return { ...stored, ...unseen, obstacles, sawSystemd: false };
  });
}

/** Adds what the resources lack on a node that has joined its cluster. */
async function withNeeds(
  units: DaemonsStatus,
  { config, sources: [source] }: LoadConfigResult,
  inspection: StatusCheckContext,
): Promise<DaemonsStatus> {
  const { isPrivileged, bus } = inspection.caller;
  // A check that did not finish names no DC either.
  const mayHaveJoined = units.dc !== undefined || units.unchecked.length > 0;
  if (!config || !source || !mayHaveJoined || !isPrivileged || bus === 'user') return units;
  const { obstacles, unchecked = [] } = await checkUnitsNeededByResources(
    { config, source, obstacles: units.obstacles },
    inspection,
  );
  return { ...units, obstacles, unchecked: [...units.unchecked, ...unchecked] };
}

/** Adds the failed units, and whether a stop was intended. muster skips these queries on a node that is OK. */
async function withEvidence(view: StatusView, inspection: StatusCheckContext): Promise<StatusView> {
  if (assessNodeHealth(view).level === 'OK') return { ...view, failCounts: [] };
  const shown = view.daemons.map(({ unit }) => unit);
  const [evidence, isStopped] = await Promise.all([
    inspectOtherFailedUnits(shown, inspection).then(
      failedUnits => ({ failedUnits }),
      (error: unknown) => noteUnchecked(view, 'failed units', error),
    ),
    isClusterStoppedOnPurpose(view, inspection.ports),
  ]);
  const isRunOutdated = isStopped && (await hasClusterStartedSinceRun(view, inspection.ports));
  return { ...view, ...evidence, isStoppedOnPurpose: isStopped, isRunOutdated };
}

function noteUnchecked({ unchecked = [] }: StatusView, subject: string, error: unknown): Pick<StatusView, 'unchecked'> {
  logError(error);
  return { unchecked: [...unchecked, { subject, reason: getErrorMessage(error) }] };
}

/**
 * Predicts whether the node would start after a reboot, but only while the cluster runs here. Otherwise the status
 * already says why it is down.
 */
async function forecastIfRunning(
  config: Config,
  { caller, ports, signal }: StatusCheckContext,
  recent?: NextBootVerdict,
): Promise<NextBootVerdict | undefined> {
  const last = findLastClusterDaemon(config.services.map(({ unit }) => unit));
  if (last === undefined || !caller.isPrivileged) return undefined;

  const [state] = await ports.systemd.list([last]);
  if (!isUp(state)) return undefined;
  return recent ?? forecastNextBootIfPermitted(caller, config, { ports, signal, isThorough: false });
}

async function readRun(
  caller: ReadOnlyCommandContext,
): Promise<Pick<StatusView, 'report' | 'running' | 'writtenAtMs' | 'isUnseen'>> {
  const live = await readLatestRunOfBoot(caller);
  if (live) return { ...live, isUnseen: false };

  const report = await readLastRun(caller.history);
  const isUnseen = await caller.host.files
    .read(getStateFilePath(caller), Infinity)
    .then(() => false, logErrorAndUse(true));
  return { report, running: undefined, writtenAtMs: undefined, isUnseen };
}

async function inspectConfigFile(
  caller: ReadOnlyCommandContext,
  { diagnostics }: LoadConfigResult,
): Promise<ConfigFileStatus> {
  if (!diagnostics) return { is: 'valid' };
  const path = caller.givenFile ?? defaultConfigPath;
  const isMissing = (await caller.host.files.type(path).catch(logErrorAndUse('unreadable'))) === undefined;
  return isMissing ? { is: 'missing', path } : { is: 'invalid', problem: summarizeConfigDiagnostics(diagnostics) };
}
