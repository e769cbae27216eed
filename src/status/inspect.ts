/** Gathers everything that `muster status` shows about this node. */
import { isClusterDisabled } from '../gate/enabled.ts';
import { enableCluster, forThisNode, seeLastBoot } from '../cluster/remedies.ts';
import { lastOfTheCluster } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { summarise } from '../config/diagnostic.ts';
import { readLastValid } from '../config/last-valid.ts';
import { defaultFile, type LoadResult } from '../config/load-config.ts';
import { countCrashes } from '../engine/guard.ts';
import { logErrorAndUse } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import { readLastRun } from '../report/history.ts';
import type { Report } from '../report/report.ts';
import { isUp, SystemdError } from '../systemd/systemd.ts';
import { failedUnits } from './failed-units.ts';
import { healthOf } from './health.ts';
import { inspectUnits, readFallbackNote, type UnitsView } from './inspect-units.ts';
import type { Inspection } from './inspection.ts';
import { readLiveRun, statePath } from './live-run.ts';
import { inspectNeeds } from './needs/inspect-needs.ts';
import { askNextBoot } from './next-boot.ts';
import { load } from './node-files.ts';
import type { Observer } from './observer.ts';
import { isStoppedOnPurpose } from './on-purpose.ts';
import { diagnoseLaterFailure, recheck } from './recheck.ts';
import type { FileView, StatusView } from './view.ts';
import { inspectWaitingUnits, nothingWaits, warnOfLeftDown } from './waiting-units.ts';

/** How long `muster status` waits for a daemon's answer. A busy daemon must not count as one that hangs. */
const timeoutMs: Milliseconds = 5000;

/**
 * Gathers the node's status once, and reports on stderr what it cannot see. Pass `forecast` to reuse a recent
 * prediction of the next boot.
 */
export async function inspectNode(
  caller: Observer,
  signal: AbortSignal,
  options: Pick<Inspection, 'isBrief'>,
  forecast?: NextBoot,
): Promise<StatusView> {
  const { host, bootId } = caller.system.identity();
  const [lastRun, loaded] = await Promise.all([readRun(caller), load(caller)]);
  const config = loaded.config ?? (caller.usesBootFile ? await readLastValid(caller.host.files) : undefined);
  // Only root checks again what the last run was missing, because other users may lack the rights to see a
  // prerequisite.
  const ended = caller.isPrivileged ? endedInBoot(lastRun.report, bootId) : undefined;

  const optional = config?.services.filter(({ required }) => !required).map(({ unit }) => unit) ?? [];
  const count = caller.bus === 'system' ? await countCrashes(caller.host.files) : 0;
  const crashes = { count, most: config?.rejoin.maxUncleanBoots };
  const commands = {
    enable: await forThisNode(enableCluster(config?.services ?? []), caller.host.files),
    lastBoot: await forThisNode(seeLastBoot, caller.host.files),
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
    const [units, rechecks, nextBoot, { waiting, stopped, leftDown }] = await Promise.all([
      inspectUnits(config, inspection).then(seen => withNeeds(seen, loaded, inspection)),
      ended && config ? recheck(ended, config, inspection) : [],
      config && !lastRun.running ? forecastIfRunning(config, inspection, forecast) : undefined,
      caller.bus === 'system' ? inspectWaitingUnits(ports) : nothingWaits,
    ]);
    const laterFailure = ended && (await diagnoseLaterFailure(ended, units.daemons, inspection));
    const disabled = config && caller.usesBootFile && (await isClusterDisabled(config, ports));
    const live = {
      ...units,
      rechecks,
      laterFailure,
      nextBoot,
      waiting,
      isDisabled: disabled === true,
      sawSystemd: true,
    };
    // A run in progress may still request the units.
    const obstacles = [...units.obstacles, ...warnOfLeftDown(lastRun.running ? [] : leftDown)];
    return withEvidence({ ...stored, ...live, obstacles, stoppedUnits: stopped }, inspection);
  });

  return gathering.catch(async (error: unknown) => {
    if (!(error instanceof SystemdError)) throw error;
    caller.notice('daemons-unseen', { reason: error.message });
    const obstacles = await readFallbackNote(caller.host.files);
    const unseen = { daemons: [], finished: [], cluster: undefined, bootUnit: undefined, rechecks: [] };
    return { ...stored, ...unseen, obstacles, sawSystemd: false };
  });
}

/** Adds what the resources lack on a node that has joined its cluster. */
async function withNeeds(
  units: UnitsView,
  { config, sources: [source] }: LoadResult,
  inspection: Inspection,
): Promise<UnitsView> {
  const { isPrivileged, bus } = inspection.caller;
  // A check that did not finish names no DC either.
  const mayHaveJoined = units.dc !== undefined || units.unchecked.length > 0;
  if (!config || !source || !mayHaveJoined || !isPrivileged || bus === 'user') return units;
  const { obstacles, unchecked = [] } = await inspectNeeds({ config, source, obstacles: units.obstacles }, inspection);
  return { ...units, obstacles, unchecked: [...units.unchecked, ...unchecked] };
}

/** Adds the failed units, and whether a stop was intended. muster skips these queries on a node that is OK. */
async function withEvidence(view: StatusView, inspection: Inspection): Promise<StatusView> {
  if (healthOf(view).level === 'OK') return { ...view, failCounts: [] };
  const shown = view.daemons.map(({ unit }) => unit);
  const [failed, isStopped] = await Promise.all([
    failedUnits(shown, inspection),
    isStoppedOnPurpose(view, inspection.ports),
  ]);
  return { ...view, failedUnits: failed, isStoppedOnPurpose: isStopped };
}

/** Returns the report if its run belongs to this boot and has an outcome. */
function endedInBoot(report: Report | undefined, bootId: string): Report | undefined {
  return report?.bootId === bootId && report.outcome ? report : undefined;
}

/**
 * Predicts whether the node would start after a reboot, but only while the cluster runs here. Otherwise the status
 * already says why it is down.
 */
async function forecastIfRunning(
  config: Config,
  { caller, ports, signal }: Inspection,
  recent?: NextBoot,
): Promise<NextBoot | undefined> {
  const last = lastOfTheCluster(config.services.map(({ unit }) => unit));
  if (last === undefined || !caller.isPrivileged) return undefined;

  const [state] = await ports.systemd.list([last]);
  if (!isUp(state)) return undefined;
  return recent ?? askNextBoot(caller, config, { ports, signal, isThorough: false });
}

async function readRun(caller: Observer): Promise<Pick<StatusView, 'report' | 'running' | 'writtenAtMs' | 'isUnseen'>> {
  const live = await readLiveRun(caller);
  if (live) return { ...live, isUnseen: false };

  const report = await readLastRun(caller.history);
  const isUnseen = await caller.host.files.read(statePath(caller), Infinity).then(() => false, logErrorAndUse(true));
  return { report, running: undefined, writtenAtMs: undefined, isUnseen };
}

async function inspectConfigFile(caller: Observer, { diagnostics }: LoadResult): Promise<FileView> {
  if (!diagnostics) return { is: 'valid' };
  const path = caller.givenFile ?? defaultFile;
  const isMissing = (await caller.host.files.type(path).catch(logErrorAndUse('unreadable'))) === undefined;
  return isMissing ? { is: 'missing', path } : { is: 'invalid', problem: summarise(diagnostics) };
}
