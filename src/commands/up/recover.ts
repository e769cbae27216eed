/** The first step of `muster up --recover`: resumes or stops hanging services, so that the normal start can follow. */
import { corosync, pacemaker } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { ignoreAbort } from '../../lib/async.ts';
import { formatDuration } from '../../lib/duration.ts';
import { formatCodeAndMessage, UserError } from '../../lib/messages/catalogue.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatLabelledList, joinClauses } from '../../lib/text/phrasing.ts';
import { shellLine, shellQuote } from '../../lib/text/shell-quote.ts';
import { listServiceUnits } from '../../start/context/run-context.ts';
import * as recovery from '../../start/stop/recover.ts';
import {
  findDependentsToRestart,
  parkUnitsBeforePacemaker,
  restartDependent,
  waitForClonesOf,
} from '../../start/stop/stopped-dependents.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { sortByStartOrder } from '../../system/systemd/unit-graph.ts';
import { throwIfLockspaceAbandoned } from '../shared/abandoned-lockspace.ts';
import type { CommandContext } from '../shared/command-context.ts';
import {
  createInterruptSignal,
  printStopObjections,
  reportInterruptedStop,
  stopServices,
} from '../shared/stop-services.ts';

export type RecoverContext = Pick<
  CommandContext,
  'system' | 'host' | 'console' | 'bus' | 'atBoot' | 'errStyle' | 'printProgress' | 'error' | 'printError' | 'withPorts'
>;

interface RecoverRequest {
  readonly config: Config;
  readonly dryRun: boolean;
  /** True if the user has agreed in advance, so that muster does not ask. */
  readonly yes: boolean;
  /** The prerequisites named with `--without`, which `muster up` does not wait for. */
  readonly without: readonly string[];
}

export interface ServiceRecoveryResult {
  /** The exit status, if the command must end here and not go on to start the node. */
  readonly exitCode?: number;
  /** A note on which services were resumed or stopped, for the report of the run that follows. */
  readonly finding?: Finding | undefined;
  /** The units outside muster.yaml that have stopped with a service. */
  readonly dependents?: readonly string[];
}

/** The options, machine access and abort signal that all steps of `muster up --recover` share. */
interface Repair extends RecoverRequest {
  readonly context: RecoverContext;
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

/**
 * Resumes or stops services that are active but do not work, after the user has confirmed. The following run starts
 * them again. Throws UserError if that would be unsafe or fails.
 */
export function recoverHungServices(context: RecoverContext, request: RecoverRequest): Promise<ServiceRecoveryResult> {
  const signal = createInterruptSignal(context.system);
  const repairing = context.withPorts(ports => proposeAndRepair({ ...request, context, ports, signal }));
  return repairing.catch((error: unknown) => reportInterruption(context, error));
}

function reportInterruption(
  context: RecoverContext,
  error: unknown,
  dependents: readonly string[] = [],
): ServiceRecoveryResult {
  const command = joinClauses('muster up', formatLabelledList('systemctl start', dependents.map(shellQuote), ' '));
  return { exitCode: reportInterruptedStop(context, error, { goal: 'start the services again', command }) };
}

async function proposeAndRepair(repair: Repair): Promise<ServiceRecoveryResult> {
  const { context, config, ports, signal } = repair;
  context.printProgress(
    `checking for up to ${formatDuration(recovery.recoveryCheckTimeoutMs)} whether the active services work`,
  );
  const diagnosis = await recovery.findUnhealthyServices(config, ports, signal);

  const stalled = diagnosis.troubles.filter(trouble => trouble.stalled).map(({ unit }) => unit);
  const proposal = describeRepair(config, diagnosis, stalled);
  if (proposal.length === 0) return reportNoRepair(context);

  // If a service is suspended, postpone the check whether a restart would harm the cluster. muster first tries SIGCONT,
  // which is harmless and may be enough.
  if (stalled.length === 0 && (await refuseIfHarmful(repair, diagnosis))) return { exitCode: exitStatus.failure };

  context.printError(proposal.join('\n'));
  if (repair.dryRun) return {};
  if (repair.yes) return resumeAndStop(repair, diagnosis, stalled);
  if (!(await context.console.confirm?.('Continue? [y/N] '))) {
    context.error('restart-declined');
    return { exitCode: exitStatus.failure };
  }

  // The question may have been open for long, so the services and the cluster may have changed.
  const { troubles } = await recovery.findUnhealthyServices(config, ports, signal, 0);
  const isStillBroken = ({ unit }: recovery.UnhealthyService) => troubles.some(trouble => trouble.unit === unit);
  return resumeAndStop(repair, { ...diagnosis, troubles: diagnosis.troubles.filter(isStillBroken) }, stalled);
}

function reportNoRepair(context: RecoverContext): ServiceRecoveryResult {
  context.printProgress('no active service needs a restart');
  return {};
}

/** Resumes the suspended services, and then stops those that still do not work. */
async function resumeAndStop(
  repair: Repair,
  diagnosis: recovery.ServiceHealthSummary,
  stalled: readonly string[],
): Promise<ServiceRecoveryResult> {
  const { context, config, ports, signal } = repair;
  const remaining = stalled.length > 0 ? await resume(repair, stalled) : diagnosis;
  const done = stalled.map(unit => `resumed ${unit} (SIGCONT)`);
  if (diagnosis.corosyncIsMissing) done.unshift('had corosync.service started under pacemaker.service');

  const units = recovery.listUnitsToRestart(config, remaining);
  if (units.length + done.length === 0) return reportNoRepair(context);
  if (units.length === 0) return { finding: recovery.createRecoveryFinding(done) };
  const hasTimePassed = stalled.length > 0 || !repair.yes;
  if (hasTimePassed && (await refuseIfHarmful(repair, remaining))) return { exitCode: exitStatus.failure };

  const dependents = await findDependentsToRestart(listServiceUnits(config), units, ports);
  try {
    const stuck = (await stopServices(context, units, ports, signal)).find(({ result }) => result === 'failed');
    if (stuck) throw new UserError('stop-failed', stuck);
  } catch (error) {
    return reportInterruption(context, error, dependents);
  }
  await throwIfLockspaceAbandoned(context);

  const reasons = remaining.troubles.map(recovery.describeUnhealthyService).join('; ');
  done.push(`stopped ${units.toReversed().join(', ')}, because ${reasons}`);
  if (dependents.length > 0) done.push(`that also stopped ${dependents.join(', ')}`);
  const parked = await parkUnitsBeforePacemaker(dependents, config, ports);
  return {
    finding: recovery.createRecoveryFinding(done),
    dependents: dependents.filter(unit => !parked.includes(unit)),
  };
}

/** Requests the units that have stopped with a service, as a restart of that service by systemd would. */
export async function restartDependents(
  context: Pick<RecoverContext, 'system' | 'printProgress'>,
  { dependents = [] }: ServiceRecoveryResult,
  ports: Ports,
): Promise<void> {
  if (dependents.length === 0) return;
  const signal = createInterruptSignal(context.system);
  await waitForClonesOf(dependents, ports, signal).catch(ignoreAbort(signal));
  const units = await Promise.all(dependents.map(unit => ports.systemd.unit(unit)));
  // systemd keeps an order only if the earlier unit has its job by then.
  for (const { name: unit } of sortByStartOrder(units).filter(facts => !isUp(facts))) {
    const obstacle = await restartDependent(unit, ports);
    context.printProgress(obstacle === undefined ? `starting ${unit} again` : `${unit} stays down: ${obstacle}`);
  }
}

/** No later run knows that these units have stopped with a service. */
export function reportDependentsLeftDown(
  context: Pick<RecoverContext, 'printProgress'>,
  { dependents = [] }: ServiceRecoveryResult,
): void {
  if (dependents.length === 0) return;
  context.printProgress(`other units stay down; once the services work: systemctl start ${shellLine(dependents)}`);
}

/**
 * Prints how restarting the broken services would harm the cluster, and returns true if it would. Throws if corosync,
 * once stopped, would have to wait for unmet prerequisites.
 */
async function refuseIfHarmful(repair: Repair, diagnosis: recovery.ServiceHealthSummary): Promise<boolean> {
  const { context, config, without, ports, signal } = repair;
  const units = recovery.listUnitsToRestart(config, diagnosis);
  const unmet = units.includes(corosync)
    ? await recovery.findPrerequisitesBlockingRestart(config, without, ports, signal)
    : [];
  if (unmet.length > 0) throw new UserError('recover-would-wait', { unmet: unmet.join('; ') });

  const objections = await recovery.findObjectionsToRestart(units, diagnosis.troubles, ports, signal);
  if (objections.length > 0)
    printStopObjections(context, formatCodeAndMessage('would-harm', { done: 'restarted' }), objections);
  return objections.length > 0;
}

/**
 * Sends SIGCONT to the suspended services, and returns the problems that remain. After resuming corosync or pacemaker,
 * it first gives corosync time to rebuild its membership.
 */
async function resume(
  { context, config, ports, signal }: Repair,
  units: readonly string[],
): Promise<recovery.ServiceHealthSummary> {
  for (const unit of units) {
    const reason = await recovery.resumeSuspendedUnit(unit, ports, signal);
    if (reason !== undefined) throw new UserError('resume-failed', { unit, reason });
  }

  const affectsMembership = units.includes(corosync) || units.includes(pacemaker);
  const wasUp = affectsMembership && (await recovery.isPacemakerUp(ports));
  if (affectsMembership) {
    const time = await recovery.queryMembershipRebuildTime(ports, signal);
    const waiting = `waiting ${formatDuration(time)} for corosync to rebuild its membership`;
    context.printProgress(`${waiting}; until then the services report outdated states`);
    await ports.clock.sleep(time, signal);
  }

  const remaining = await recovery.findUnhealthyServices(config, ports, signal);
  // Give up if pacemaker has exited meanwhile. It does so (status 100) when its node was fenced, which an administrator
  // must investigate. muster does not test for that status, because systemd may have lost it.
  if (wasUp && !(await recovery.isPacemakerUp(ports))) throw new UserError('fell-meanwhile');
  return remaining;
}

/**
 * Describes what `muster up --recover` found and will do, one line for each problem and action. The list is empty if
 * nothing needs repair.
 */
function describeRepair(config: Config, diagnosis: recovery.ServiceHealthSummary, stalled: string[]): string[] {
  const { troubles, corosyncIsMissing, neededByResources } = diagnosis;
  const lines = troubles.map(recovery.describeUnhealthyService);
  const units = recovery.listUnitsToRestart(config, diagnosis);
  const restartSteps = `stop ${units.toReversed().join(', then ')}, and then start all that is down, in order`;

  if (corosyncIsMissing)
    lines.push(
      `${corosync} is down although ${pacemaker} is active, so muster will start it; pacemaker rejoins by itself`,
    );
  if (stalled.length > 0)
    lines.push(`muster will resume ${stalled.join(', ')} (SIGCONT); if that does not help, it will ${restartSteps}`);
  else if (units.length > 0) lines.push(`muster will ${restartSteps}`);
  const needed = units.filter(unit => neededByResources.units.includes(unit));
  if (needed.length > 0) lines.push(`a resource on this node needs ${needed.join(', ')}, and may stop or fail`);
  return lines;
}
