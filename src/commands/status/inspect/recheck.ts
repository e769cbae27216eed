/** Checks whether the result of the last run still holds, before `muster status` repeats it. */
import { diagnoseFailure } from '../../../advice/causes/diagnosis.ts';
import { runCheckWithTimeout } from '../../../advice/checks/time-limit.ts';
import { isFileSystemFull } from '../../../advice/node/disk-space.ts';
import { wouldActivateService } from '../../../advice/node/listening-sockets.ts';
import { corosync } from '../../../cluster/unit-names.ts';
import type { Config, Prerequisite } from '../../../config/config.ts';
import { getConditionOptions } from '../../../config/deferred-prerequisites.ts';
import { configDefaults } from '../../../config/fields-and-defaults.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isoTimeToDate } from '../../../lib/iso-time.ts';
import { createCondition } from '../../../prerequisites/spec.ts';
import type { Report, ReportedPrerequisite } from '../../../report/json-report.ts';
import { listMissedPrerequisites } from '../../../report/phrases/outcome.ts';
import { areListedDaemonsDisabled } from '../../../start/gate/cluster-enabled.ts';
import { rejoinGuardUnit } from '../../../start/rejoin/crash-records.ts';
import { heldByValueForDisabledCluster } from '../../../start/wait/disabled-cluster.ts';
import { isUp, isUpWithoutJob } from '../../../system/systemd/systemd.ts';
import { createCallerRejoinGuard } from '../../shared/config-and-guard.ts';
import type { RecheckResult, StatusView } from '../view.ts';
import type { StatusCheckContext } from './context.ts';

const timeoutMs: Milliseconds = 3000;

/**
 * Checks again the prerequisites that the last run missed, or else the cause of its failure. Returns an empty list if
 * only another start can show whether the cause is gone.
 */
export async function recheckLastRunProblems(
  report: Report,
  config: Config,
  inspection: StatusCheckContext,
): Promise<RecheckResult[]> {
  const tryCheck = (check: (bounded: StatusCheckContext) => Promise<RecheckResult | undefined>) =>
    runCheckWithTimeout({ ...inspection, timeoutMs }, check).catch(logError);

  const checks = listMissedPrerequisites(report).map(async missed => {
    const seen = await tryCheck(bounded => recheckPrerequisite(missed, config, bounded));
    const fact = `${missed.name} gave no answer now, and was not met in the last run: ${missed.detail}`;
    return { name: missed.name, ...(seen ?? { isResolved: false, fact }) };
  });
  if (checks.length > 0) return Promise.all(checks);

  const cause = await tryCheck(bounded =>
    report.outcome === 'held' ? recheckHold(report, config, bounded) : recheckFailure(report, config, bounded),
  );
  return cause ? [cause] : [];
}

async function recheckPrerequisite(
  missed: ReportedPrerequisite,
  config: Config,
  { ports, signal }: StatusCheckContext,
): Promise<RecheckResult> {
  const { name } = missed;
  const current = config.prerequisites.find(prerequisite => prerequisite.name === name);
  if (!current) return { isResolved: true, fact: `${name} is no longer in the file` };
  // `corosync -t` writes to the logs, and on a running node the forecast watches corosync.conf and the ring address.
  if (current.spec.kind === 'corosync-config' && isUp(await ports.systemd.unit(corosync)))
    return { isResolved: true, fact: 'corosync runs now' };
  if (await wouldActivateService(current.spec, ports, signal)) return judgeWithoutConnecting(current);

  const condition = createCondition(current.spec, getConditionOptions(current, config), ports);
  const { status, reason, hint } = await condition.check(signal);
  if (status === 'met') return { isResolved: true, fact: `${name} is met now` };
  return { isResolved: false, fact: reason === missed.detail ? '' : `${name} is not met: ${reason}`, hint };
}

/** `tcp` and `unix` ask only for a listener, and systemd is one. */
function judgeWithoutConnecting({ name, spec }: Prerequisite): RecheckResult {
  if (spec.kind === 'tcp' || spec.kind === 'unix')
    return { isResolved: true, fact: `systemd listens on the socket of ${name} now` };
  const fact = `${name} was not met in the last run, and a new check would start the service behind its socket`;
  return { isResolved: false, fact };
}

async function recheckHold(
  { events }: Report,
  config: Config,
  { caller, ports }: StatusCheckContext,
): Promise<RecheckResult> {
  const heldBy = events.findLast(event => event.type === 'run-ended')?.heldBy;
  if (heldBy === rejoinGuardUnit) {
    const [guardUnit, corosyncState] = await ports.systemd.list([rejoinGuardUnit, corosync]);
    const unit = { isLeftUp: isUpWithoutJob(guardUnit) && !isUp(corosyncState) };
    const guard = await createCallerRejoinGuard(caller, config)?.previewDecision(unit);
    return resolvedIf(guard?.held === undefined, 'the rejoin guard no longer holds this node');
  }

  if (heldBy === heldByValueForDisabledCluster)
    return resolvedIf(!(await areListedDaemonsDisabled(config, ports)), 'the cluster is enabled again');

  // The node was kept out of the cluster by `nocluster` on the kernel command line or by `pcs cluster stop`. Both last
  // for the whole boot, so there is nothing to check again.
  return { isResolved: false, fact: '' };
}

/** Maps each failure code for a lack of space to the folders whose free space muster checks again. */
const foldersByCause: Readonly<Record<string, readonly string[]>> = {
  'disk-full': ['/var/lib/corosync', '/var/lib/pacemaker', '/var/log'],
  'shared-memory-full': ['/dev/shm'],
};

async function recheckFailure(
  { diagnosis }: Report,
  config: Config,
  { ports, signal }: StatusCheckContext,
): Promise<RecheckResult | undefined> {
  const culprit = diagnosis?.units.find(({ unit }) => unit === diagnosis.culprit);
  if (culprit && ['masked', 'not-found', 'bad-setting', 'error'].includes(culprit.loadState)) {
    const { loadState } = await ports.systemd.unit(culprit.unit);
    return resolvedIf(loadState === 'loaded', `systemd can load ${culprit.unit} now`);
  }

  const ready = config.services.find(service => service.unit === culprit?.unit)?.ready;
  if (ready && culprit?.activeState === 'active') {
    if (await wouldActivateService(ready, ports, signal)) return undefined;
    const { status } = await createCondition(ready, configDefaults.polling, ports).check(signal);
    return resolvedIf(status === 'met', `${culprit.unit} is ready now`);
  }

  const folders = foldersByCause[diagnosis?.cause?.code ?? ''];
  if (folders === undefined) return undefined;
  const full = await Promise.all(folders.map(folder => isFileSystemFull(folder, ports.files)));
  return resolvedIf(!full.includes(true), 'there is free space now');
}

function resolvedIf(isResolved: boolean, fact: string): RecheckResult {
  return { isResolved, fact: isResolved ? fact : '' };
}

/**
 * Finds out why a service has failed after a successful run. This can happen within seconds, for example if pacemaker
 * learns late that this node was fenced.
 */
export async function diagnoseFailureAfterRun(
  report: Report,
  daemons: StatusView['daemons'],
  { ports, signal }: StatusCheckContext,
): Promise<StatusView['laterFailure']> {
  const worked = report.services.filter(({ state }) => state === 'ready').map(({ unit }) => unit);
  const culprit = daemons.find(({ unit, active }) => active === 'failed' && worked.includes(unit))?.unit;
  if (culprit === undefined || report.exitCode !== 0) return undefined;

  const question = { reason: '', culprit, services: worked, since: isoTimeToDate(report.startedAt) };
  const { diagnosis, repair } = await diagnoseFailure(ports, question, signal);
  const { cause } = diagnosis;
  return cause && repair ? { reason: `${cause.message} [${cause.code}]`, remedy: repair.remedy } : undefined;
}
