/** Finds out what `muster down` would do to the cluster, and which of that is a reason to refuse. */
import { forecastNextBootIfPermitted } from '../../advice/next-boot/permitted-checks.ts';
import { createUnknownVerdict } from '../../advice/next-boot/verdict.ts';
import {
  predictResourcesLostOnStop,
  type NodeStopSimulationResult,
  type ResourceLostOnStop,
} from '../../advice/resources/losses-on-stop.ts';
import { queryCrmMon } from '../../cluster/pacemaker/crm-mon.ts';
import { isDcIdle } from '../../cluster/pacemaker/live-cib.ts';
import { adaptCommandsToNode } from '../../cluster/remedies.ts';
import { clusterDaemonUnits, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import { readLastValidConfig } from '../../config/load/last-valid-copy.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import {
  formatLabelledList,
  formatShortList,
  joinClauses,
  joinNames,
  maxListedNames,
} from '../../lib/text/phrasing.ts';
import { isNextBootAlarming, type NextBootVerdict } from '../../report/next-boot-verdict.ts';
import { findObjectionsToStop, type StopObjection } from '../../start/stop/stop-objections.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { loadCallerConfig } from '../shared/config-and-guard.ts';
import type { ReadOnlyCommandContext } from '../shared/read-only-context.ts';

export interface NodeStopPolicy {
  /** True if a lost resource, a node that would not come back, and a check without an answer forbid the stop. */
  readonly strict: boolean;
  /** The resources, groups and clones that may stop with this node. */
  readonly mayStop: readonly string[];
}

export interface NodeStopAssessment {
  readonly objections: readonly StopObjection[];
  readonly nextBoot: NextBootVerdict | undefined;
  /** The resources that the stop would cost. It is undefined if the scheduler has not answered. */
  readonly losses: readonly ResourceLostOnStop[] | undefined;
  /** Why the scheduler has not answered, unless an objection says so. */
  readonly doubt?: string;
}

/** A plain stop may be urgent, so it gives the scheduler less time. */
const schedulerTimeoutsMs: Readonly<Record<'plain' | 'strict', Milliseconds>> = { plain: 10_000, strict: 60_000 };
const idleTimeoutMs: Milliseconds = 30_000;

/** `running` are the units that would be stopped. */
export async function assessNodeStop(
  context: ReadOnlyCommandContext,
  { strict, mayStop, running }: NodeStopPolicy & { readonly running: readonly string[] },
  ports: Ports,
  signal: AbortSignal,
): Promise<NodeStopAssessment> {
  const nextBoot = running.length > 0 || strict ? await loadAndForecast(context, strict, ports, signal) : undefined;
  const objections = strict ? [...objectToNextBoot(nextBoot), ...objectToUnfinishedChecks(nextBoot)] : [];
  if (running.length === 0 || context.bus === 'user') return { objections, nextBoot, losses: [] };

  const stopsResources = await reachesPacemaker(running, ports);
  if (strict && stopsResources && (await staysBusy(ports, signal))) objections.push(busy);
  const harms = await findObjectionsToStop(ports, signal);
  if (!stopsResources) return { objections: [...objections, ...harms], nextBoot, losses: [] };
  if (harms.some(({ code }) => code === 'unseen'))
    return { objections: [...objections, ...harms], nextBoot, losses: undefined };

  const losesQuorum = harms.some(({ code }) => code === 'quorum');
  const timeout = strict ? schedulerTimeoutsMs.strict : schedulerTimeoutsMs.plain;
  const askedAt = ports.clock.now();
  const answer = await translateRemedies(
    await predictResourcesLostOnStop({ losesQuorum, timeout }, ports, signal),
    ports,
  );
  // Another node may have left during a long simulation.
  objections.push(...(ports.clock.now() - askedAt > 1000 ? await findObjectionsToStop(ports, signal) : harms));
  const judged = assessLosses(answer, { strict, mayStop });
  return { ...judged, objections: [...objections, ...judged.objections], nextBoot };
}

function assessLosses(
  answer: NodeStopSimulationResult,
  { strict, mayStop }: NodeStopPolicy,
): Omit<NodeStopAssessment, 'nextBoot'> {
  if ('reason' in answer && strict) return { objections: [buildSchedulerObjection(answer.reason)], losses: undefined };
  if ('reason' in answer) return { objections: [], losses: undefined, doubt: answer.reason };
  const unwanted = findUnacceptedResourceLosses(answer.losses, mayStop);
  return {
    objections: strict && unwanted.length > 0 ? [buildResourceLossObjection(unwanted)] : [],
    losses: answer.losses,
  };
}

export function findUnacceptedResourceLosses(
  losses: readonly ResourceLostOnStop[],
  mayStop: readonly string[],
): ResourceLostOnStop[] {
  return losses.filter(({ names }) => !names.some(name => mayStop.includes(name)));
}

/** Names every lost resource, because a short list could hide the one that matters. */
export function buildResourceLossObjection(losses: readonly ResourceLostOnStop[]): StopObjection {
  const idsOf = (wanted: ResourceLostOnStop['effect']) =>
    losses.filter(({ effect }) => effect === wanted).map(loss => loss.resource);
  const distinct = (key: 'reason' | 'remedy') => [...new Set(losses.map(loss => loss[key]))].filter(Boolean);
  const demoted = idsOf('loses-primary');
  const message = joinClauses(
    demoted.length > 0 ? `${joinNames(demoted)} would have no primary` : '',
    formatLabelledList('these would run nowhere:', idsOf('runs-nowhere')),
    formatShortList(distinct('reason'), maxListedNames, '; '),
  );
  return { code: 'resources', message, remedy: joinClauses(...distinct('remedy').slice(0, maxListedNames)) };
}

async function translateRemedies(
  answer: NodeStopSimulationResult,
  { files }: Ports,
): Promise<NodeStopSimulationResult> {
  if ('reason' in answer) return answer;
  const translated = answer.losses.map(async loss => ({
    ...loss,
    remedy: await adaptCommandsToNode(loss.remedy, files),
  }));
  return { losses: await Promise.all(translated) };
}

async function reachesPacemaker(running: readonly string[], { systemd }: Ports): Promise<boolean> {
  if (!running.some(unit => clusterDaemonUnits.includes(unit))) return false;
  return (await systemd.list([pacemaker, pacemakerRemote])).some(isUp);
}

/** A simulation takes every pending action for a success, so only that of an idle cluster proves a takeover. */
async function staysBusy(ports: Ports, signal: AbortSignal): Promise<boolean> {
  const until = ports.clock.now() + idleTimeoutMs;
  while (ports.clock.now() < until) {
    const view = await queryCrmMon(ports, signal);
    if ('reason' in view || view.resources.length === 0) return false;
    if (view.dc !== undefined && (await isDcIdle(view.dc, ports, signal))) return false;
    await ports.clock.sleep(1000, signal);
  }
  return true;
}

const busy: StopObjection = {
  code: 'busy',
  message: `pacemaker is still at work after ${formatDuration(idleTimeoutMs)}, and a start on another node may yet fail`,
  remedy: 'wait until it is done: crm_resource --wait',
};

function buildSchedulerObjection(reason: string): StopObjection {
  const message = `muster cannot find out which resources would stop: ${reason}`;
  return { code: 'unseen', message, remedy: 'see whether the scheduler works: crm_simulate --live-check' };
}

function objectToNextBoot(nextBoot: NextBootVerdict | undefined): StopObjection[] {
  if (nextBoot?.outcome !== 'disabled' && !isNextBootAlarming(nextBoot)) return [];
  const reasons = nextBoot.reasons.slice(0, maxListedNames).map(({ message }) => message);
  return [
    {
      code: 'no-return',
      message: joinClauses(`after a reboot ${nextBoot.summary}`, ...reasons),
      remedy: 'see what to do: muster plan',
    },
  ];
}

function objectToUnfinishedChecks(nextBoot: NextBootVerdict | undefined): StopObjection[] {
  if (nextBoot?.unfinished === undefined) return [];
  const message = joinClauses(
    'a check of the next boot did not finish',
    formatShortList(nextBoot.unfinished, maxListedNames, '; '),
  );
  return [{ code: 'unseen', message, remedy: 'try again; if that does not help, see: muster plan' }];
}

/** A plain stop may be urgent, so it takes the answers that monitoring has. */
async function loadAndForecast(
  context: ReadOnlyCommandContext,
  strict: boolean,
  ports: Ports,
  signal: AbortSignal,
): Promise<NextBootVerdict | undefined> {
  const config =
    (await loadCallerConfig(context)).config ??
    (context.usesBootFile ? await readLastValidConfig(ports.files) : undefined);
  if (config) return forecastNextBootIfPermitted(context, config, { ports, signal, isThorough: strict });
  return strict ? createUnknownVerdict('muster has no valid prerequisites file') : undefined;
}
