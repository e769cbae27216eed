/**
 * Implements `muster up --recover`, which finds services that are active but do not work. It resumes the suspended ones
 * or stops them, so that the run can start them again. muster never does that at boot.
 */
import { parsePacemakerDuration, readCib } from '../../cluster/pacemaker/cib.ts';
import { corosync, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import type { Config, Service } from '../../config/config.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { Observation } from '../../prerequisites/condition.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { createRunProbes, findUnmetRequiredPrerequisites, selectReadinessCheck } from '../context/probes.ts';
import { hasSuspendedProcess } from '../daemons/unit-processes.ts';
import { findServicesNeededByResources, placeNeededServices, type NeededServices } from './needed-services.ts';
import { findObjectionsToStop, type StopObjection } from './stop-objections.ts';

/**
 * `muster up --recover` gives an active service this long to pass its check. That exceeds pacemaker's default
 * dc-deadtime of 20 s, so waiting for the first election is no failure.
 */
export const recoveryCheckTimeoutMs: Milliseconds = 30_000;
/**
 * After dc-deadtime has passed, pacemaker gets this long to elect its coordinating node (DC) before muster considers it
 * broken.
 */
const electionGraceMs: Milliseconds = 10_000;

/** A service that is active and does not work. */
export interface UnhealthyService {
  readonly unit: string;
  readonly reason: string;
  /** True if a signal has suspended the service, so resuming it may be enough. */
  readonly stalled: boolean;
}

export interface ServiceHealthSummary {
  readonly troubles: readonly UnhealthyService[];
  /**
   * True if corosync is down below an active pacemaker. Since version 2.1, pacemaker rejoins by itself once corosync
   * runs.
   */
  readonly corosyncIsMissing: boolean;
  readonly neededByResources: NeededServices;
}

/**
 * Returns the active services that pass no readiness check within 30 s. All are checked in parallel, and a lack of
 * quorum does not count.
 */
export async function findUnhealthyServices(
  config: Config,
  ports: Ports,
  signal: AbortSignal,
  timeoutMs = recoveryCheckTimeoutMs,
): Promise<ServiceHealthSummary> {
  const units = config.services.map(({ unit }) => unit);
  const states = await ports.systemd.list(units);
  const isActive = (unit: string) => isUp(states.find(({ name }) => name === unit));
  const corosyncIsMissing = units.includes(corosync) && !isActive(corosync) && isActive(pacemaker);

  const withoutQuorum = { ...config, stack: { ...config.stack, requireQuorum: false } };
  const checkService = async (service: Service): Promise<UnhealthyService[]> => {
    const { unit } = service;
    if (!isActive(unit) || (corosyncIsMissing && unit === pacemaker)) return [];

    const readiness = selectReadinessCheck({ config: withoutQuorum, probes: createRunProbes(ports) }, service);
    const giveUpAt = ports.clock.now() + timeoutMs;
    for (;;) {
      const result = await readiness.check(signal);
      if (result.status === 'met') return [];
      if (await hasSuspendedProcess(unit, ports)) return [{ unit, reason: result.reason, stalled: true }];
      if (ports.clock.now() >= giveUpAt) {
        if (unit === pacemaker && (await waitsForPeers(result, ports))) return [];
        // Never restart a service that cannot be checked.
        return result.status === 'unknown' ? [] : [{ unit, reason: result.reason, stalled: false }];
      }
      await ports.clock.sleep(readiness.every, signal);
    }
  };

  const troubles = (await Promise.all(config.services.map(checkService))).flat();
  const neededByResources = await findServicesNeededByResources(config.services, ports);
  return { troubles, corosyncIsMissing, neededByResources };
}

/**
 * True if pacemaker is still within dc-deadtime, waiting for peers before it elects itself coordinator (DC). A restart
 * would only begin that wait again.
 */
async function waitsForPeers({ reasonCode }: Observation, { systemd, files, clock }: Ports): Promise<boolean> {
  if (reasonCode !== 'no-dc') return false;
  const [cib, { activeEnterAt }] = await Promise.all([readCib(files).catch(logError), systemd.unit(pacemaker)]);
  const deadtime = parsePacemakerDuration(cib?.options.get('dc-deadtime') ?? '') ?? 0;
  return clock.now() - activeEnterAt < deadtime + electionGraceMs;
}

/**
 * Returns the units that `--recover` must stop, in start order: each broken service, and all services after a broken
 * required one. pcsd is stopped only if it is broken itself, and so is a service that a resource needs.
 */
export function listUnitsToRestart(
  { services }: Config,
  { troubles, neededByResources }: Pick<ServiceHealthSummary, 'troubles' | 'neededByResources'>,
): string[] {
  const isBroken = ({ unit }: Service) => troubles.some(unhealthy => unhealthy.unit === unit);
  // Only a broken required service makes muster stop the later services too, because none depends on an optional one.
  const first = services.findIndex(service => blocksNextServices(service) && isBroken(service));
  const followsBroken = (service: Service, index: number) => !service.evenIfHeld && first !== -1 && index >= first;
  const isSpared = ({ unit }: Service) => neededByResources.units.includes(unit);
  const due = services.filter(
    (service, index) => isBroken(service) || (followsBroken(service, index) && !isSpared(service)),
  );
  return placeNeededServices(
    due.map(({ unit }) => unit),
    neededByResources,
  );
}

/**
 * Returns the reasons why stopping these units would harm the cluster. A broken corosync that does not report its votes
 * is no reason.
 */
export async function findObjectionsToRestart(
  units: readonly string[],
  troubles: readonly UnhealthyService[],
  ports: Ports,
  signal: AbortSignal,
): Promise<StopObjection[]> {
  if (![corosync, pacemaker, pacemakerRemote].some(unit => units.includes(unit))) return [];
  return findObjectionsToStop(ports, signal, { isCorosyncBroken: troubles.some(({ unit }) => unit === corosync) });
}

/**
 * Returns the unmet prerequisites that would block the start of the cluster after `--recover` has stopped it. Ignores
 * those named in `without`.
 */
export function findPrerequisitesBlockingRestart(
  config: Config,
  without: readonly string[],
  ports: Ports,
  signal: AbortSignal,
): Promise<string[]> {
  const behind = findDeferredPrerequisites(config);
  const awaited = config.prerequisites.filter(({ name }) => !behind.has(name) && !without.includes(name));
  // An optional prerequisite without a timeout would keep the node out until the deadline.
  const blocking = awaited.map(entry => ({ ...entry, required: entry.required || entry.timeout === undefined }));
  return findUnmetRequiredPrerequisites(blocking, config, createRunProbes(ports), signal);
}

/**
 * Resumes the suspended processes of a unit, and resolves with the reason if that failed. A suspended corosync cannot
 * be stopped well: `systemctl stop` waits 90 s for `corosync-cfgtool`, and pacemaker does not stop meanwhile.
 */
export async function resumeSuspendedUnit(
  unit: string,
  { commands }: Ports,
  signal: AbortSignal,
): Promise<string | undefined> {
  const argv = ['systemctl', 'kill', '--signal=SIGCONT', unit];
  const { exitCode, stderr } = await commands.run(argv, { timeout: 10_000, signal });
  return exitCode === 0 ? undefined : stderr.trim() || 'systemctl kill failed';
}

/**
 * The assumed time that corosync needs to rebuild its membership, if it does not report its token and consensus
 * timeouts. A default two-node cluster needs 6.6 s.
 */
const defaultRebuildTimeMs: Milliseconds = 10_000;

/**
 * Returns how long the services may report outdated states after they were suspended. That lasts until corosync has
 * rebuilt its membership. In one test, a node that its peer was fencing called itself online for 3 s.
 */
export async function queryMembershipRebuildTime(
  { commands }: Pick<Ports, 'commands'>,
  signal: AbortSignal,
): Promise<Milliseconds> {
  const queries = ['token', 'consensus'].map(async name => {
    const argv = ['corosync-cmapctl', '-g', `runtime.config.totem.${name}`];
    const { exitCode, stdout } = await commands.run(argv, { timeout: 5000, signal });
    return exitCode === 0 ? Number(/=\s*(\d+)\s*$/.exec(stdout)?.[1]) : NaN;
  });
  const [token = NaN, consensus = NaN] = await Promise.all(queries);
  return Number.isNaN(token + consensus) ? defaultRebuildTimeMs : token + consensus;
}

export async function isPacemakerUp({ systemd }: Pick<Ports, 'systemd'>): Promise<boolean> {
  return (await systemd.list([pacemaker])).some(isUp);
}

export function describeUnhealthyService({ unit, reason, stalled }: UnhealthyService): string {
  const how = stalled ? 'is suspended (SIGSTOP)' : `has not worked for ${formatDuration(recoveryCheckTimeoutMs)}`;
  return `${unit} is active, but ${how}: ${reason}`;
}

/** Returns a note for the report that lists what `muster up --recover` has resumed or stopped before the run. */
export function createRecoveryFinding(steps: readonly string[]): Finding {
  const remedy = 'to find out why: journalctl -b -u corosync -u pacemaker -u pcsd';
  return { code: 'recovered', severity: 'note', message: `before this run, --recover ${steps.join('; ')}`, remedy };
}
