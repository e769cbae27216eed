/**
 * Judges a service that is inactive although nothing is wrong with it. A socket starts such a service on demand, and
 * its first client is often the cluster itself.
 */
import { logError } from '../../../lib/debug-log.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import type { FileSystemPort, Ports } from '../../../system/ports.ts';
import {
  hasQueuedStartJob,
  isInactive,
  listActivatingSockets,
  type Systemd,
  type UnitDetails,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import { met, unmet, type Observation, type WaitingRun } from '../../condition.ts';
import type { UnitConditionContext, UnitObservation } from './unit-condition.ts';

/** Returns undefined for a unit that is simply down. While a `run` waits, this also records a stop on disk. */
export async function judgeIdleServiceAndRecordStop(
  service: UnitDetails,
  context: UnitConditionContext,
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
  run: WaitingRun | undefined,
): Promise<UnitObservation | undefined> {
  const sockets = listActivatingSockets(service);
  // A stop may end in a failure, which `systemctl reset-failed` later turns into an idle service.
  if (run && context.wasStopped && sockets.length > 0 && isInactive(service)) await recordStop(service, files);
  if (!isIdle(service)) return undefined;
  if (run && (await isStoppedByParking(service, systemd, run))) {
    const remedy = `to keep it running during a wait, replace its BindsTo= with PartOf=: systemctl edit --full ${shellQuote(service.name)}`;
    return met(`${service.name} has run. It is bound to the waiting cluster, and starts again with it`, remedy);
  }

  if (sockets.length === 0) return undefined;
  const wasStopped = context.wasStopped || (await isStopRecorded(service, files));
  return { ...judgeOnDemand(service, { ...context, wasStopped }), dependsOn: sockets };
}

/** systemd stops a service once a unit in its BindsTo= has lost its start job. A person has caused any earlier stop. */
async function isStoppedByParking(service: UnitFacts, systemd: Systemd, run: WaitingRun): Promise<boolean> {
  if (service.bindsTo.length === 0 || !hasRun(service) || !(await run.isParked(service.id))) return false;
  return (await systemd.list(service.bindsTo)).some(unit => isInactive(unit) && !hasQueuedStartJob(unit));
}

function judgeOnDemand(service: UnitDetails, { starters, wasStopped }: UnitConditionContext): Observation {
  const { name } = service;
  const toStart = `to start it: systemctl start ${shellQuote(name)}`;
  if (wasStopped) return unmet(`somebody has stopped ${name}`, toStart);

  const sockets = listActivatingSockets(service);
  const listening = sockets.find(socket => starters.includes(socket));
  if (listening === undefined) return unmet(`${name} is inactive, and ${sockets[0] ?? ''} does not listen`, toStart);
  if (hasRun(service)) return met(`${name} has run, and ${listening} starts it again on demand`);
  return unmet(`${name} runs on demand, and has not run yet`, 'a boot or muster up starts it once', 'awaits-client');
}

/** False if the service has failed, or if systemd has skipped its last start. */
function isIdle({ loadState, activeState, service, conditionAt, conditionResult, assertResult }: UnitDetails): boolean {
  if (loadState !== 'loaded' || activeState !== 'inactive' || service?.result !== 'success') return false;
  return conditionAt === 0 || (conditionResult && assertResult);
}

/** True if the last start has made the service active, and `systemctl reset-failed` has hidden no failure since. */
function hasRun({ activeExitAt, inactiveExitAt, inactiveEnterAt, stateChangeAt }: UnitFacts): boolean {
  return activeExitAt > 0 && activeExitAt >= inactiveExitAt && stateChangeAt <= inactiveEnterAt;
}

/** systemd shows a stopped service like one that has exited. So later runs and `muster check` read this file. */
const getStopRecordPath = ({ id }: UnitFacts): string => `/run/muster/stopped/${id}`;

/** Without the record only this run knows of the stop, so a full /run does no harm. */
async function recordStop(service: UnitFacts, files: FileSystemPort): Promise<void> {
  if (service.inactiveEnterAt === 0) return;
  await files.write(getStopRecordPath(service), `${service.inactiveEnterAt}\n`).catch(logError);
}

async function isStopRecorded(service: UnitFacts, files: FileSystemPort): Promise<boolean> {
  const record = await files.read(getStopRecordPath(service)).catch(logError);
  return record === `${service.inactiveEnterAt}\n`;
}
