/**
 * Implements `muster down`: stops the cluster services unless that would harm the cluster, and keeps muster.service
 * from starting them again.
 */
import type { Services } from '../boot/behind-the-gate.ts';
import { keepClusterDown } from '../boot/parking.ts';
import { removeLoginMessage } from '../boot/pointers.ts';
import { bootUnit } from '../boot/units.ts';
import { pacemaker, pcsd, pcsdRuby } from '../cluster/units.ts';
import { readLastValid } from '../config/last-valid.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import { isDown, leftOf, type StoppedService } from '../engine/stop-in-order.ts';
import { shortList } from '../lib/text.ts';
import { labelled } from '../messages/catalogue.ts';
import { exitStatus } from '../messages/exit-status.ts';
import type { Ports } from '../ports.ts';
import { isAlarming, type NextBoot } from '../reboot/next-boot.ts';
import { renderNextBoot } from '../report/text/next-boot.ts';
import { objectionsToStop, resourcesWithoutOtherNode, type Objection } from '../services/stop-objections.ts';
import { askNextBoot } from '../status/next-boot.ts';
import { load } from '../status/node-files.ts';
import type { UnitState } from '../systemd/properties.ts';
import type { Operator } from './operator.ts';
import { printObjections, stopServices } from './stop-services.ts';
import { endBootRun } from './take-lock.ts';

/**
 * The services that `muster down` stops if muster.yaml is invalid. Those that are not installed count as already
 * stopped.
 */
const usualServices = ['corosync.service', 'corosync-qdevice.service', 'pacemaker.service', 'pcsd.service'];

export interface StopRequest {
  readonly services: Services;
  readonly dryRun: boolean;
  readonly force: boolean;
}

export interface StopResult {
  readonly exitCode: number;
  readonly objections: readonly Objection[];
  /** The result for each service. It is missing if the stop was refused, or only described by a dry run. */
  readonly services?: readonly StoppedService[];
  readonly nextBoot?: NextBoot | undefined;
}

/** The states of the cluster services before `muster down` stops them. */
interface Survey {
  readonly units: readonly string[];
  readonly states: readonly UnitState[];
  /** The units that are not down, in start order. */
  readonly running: readonly string[];
  /** The first service that systemd shows as down although some of its processes may still run. */
  readonly stuck: StoppedService | undefined;
  readonly isAllDown: boolean;
}

/**
 * Returns the services of muster.yaml. If that is invalid, it returns corosync, corosync-qdevice, pacemaker and pcsd,
 * because a mistake must not prevent a stop.
 */
export async function servicesToStop(caller: Operator): Promise<Services> {
  const { config, diagnostics, sources } = await load(caller);
  if (config) return config.services;
  caller.complain(printDiagnostics(diagnostics, sources));
  caller.notice('usual-services', { units: usualServices.toReversed().join(', ') });
  return usualServices.map(unit => ({ unit, evenIfHeld: unit === pcsd }));
}

/** Stops the services in reverse order, unless that would harm the cluster. */
export async function stopNode(
  caller: Operator,
  request: StopRequest,
  ports: Ports,
  signal: AbortSignal,
): Promise<StopResult> {
  const { dryRun, force } = request;
  const isSystem = caller.bus === 'system';
  // Remove the cluster daemons' start jobs that are still queued from the boot, behind muster-gate.service. Otherwise
  // they could start the cluster after `muster down`.
  if (!dryRun && isSystem) await keepClusterDown(request.services, ports, { isBrief: true });

  const survey = await surveyServices(request.services, ports);
  // Predict first whether the node would start after a reboot, because that may take seconds. The check for harm to the
  // cluster must come last, so that it is still true at the stop.
  const nextBoot = survey.isAllDown ? undefined : await forecastBeforeStop(caller, ports, signal);
  const objections = survey.isAllDown || !isSystem ? [] : await objectionsToStop(ports, signal);

  // `--force` overrides every reason not to stop. There is no option for each reason, because users would just copy
  // those from their last command.
  if (objections.length > 0 && !force) {
    printRefusal(caller, objections);
    // A refused stop exits with the status for a failure, not for wrong usage, because the command line was valid.
    return { exitCode: exitStatus.failure, objections, nextBoot };
  }
  if (objections.length > 0) printObjections(caller, labelled('harm-overridden'), objections);
  if (nextBoot) warnOfNextBoot(caller, nextBoot);

  if (!dryRun) await withdrawBootUnit(caller, ports);
  if (survey.isAllDown) return { ...reportAllDown(caller, survey), objections };

  const stop = dryRun ? describeStop : performStop;
  return { ...(await stop(caller, survey, ports, signal)), objections, nextBoot };
}

async function surveyServices(services: Services, ports: Ports): Promise<Survey> {
  const units = services.map(({ unit }) => unit);
  const states = await ports.systemd.list(units);
  const stuck = (await Promise.all(states.map(state => asStuck(state, ports)))).find(each => each !== undefined);
  const running = states.filter(state => !isDown(state)).map(({ name }) => name);
  return { units, states, running, stuck, isAllDown: running.length === 0 && !stuck };
}

function printRefusal(caller: Operator, objections: readonly Objection[]): void {
  // Do not suggest `--force` while dlm locks are in use, because the cluster would then certainly fence this node.
  const anyway = objections.some(({ code }) => code === 'locks') ? [] : ['to stop anyway: muster down --force'];
  printObjections(caller, labelled('would-harm', { done: 'stopped' }), objections, ...anyway);
}

/**
 * Makes sure that neither muster.service nor muster-fallback.service starts the cluster again, and that muster.service
 * does not stay active.
 */
async function withdrawBootUnit(caller: Operator, ports: Ports): Promise<void> {
  // Stop a muster.service that is still starting or waiting for its restart, because it would start the cluster again.
  if (await endBootRun(ports)) caller.notice('boot-run-ended');
  if (caller.bus === 'user') return;

  // Report `ended` on behalf of muster.service, so that muster-fallback.service does not start the cluster if
  // muster.service could not run.
  caller.system.giveSign('ended', (await ports.systemd.unit(bootUnit)).invocationId);
  await removeLoginMessage(ports);

  // Stop muster.service, because `systemctl start muster` does nothing while it is active. Units that require it keep
  // running.
  const [own] = await ports.systemd.list([bootUnit]);
  if (own?.activeState === 'active') await ports.systemd.stopAlone(bootUnit);
}

type Done = Pick<StopResult, 'exitCode' | 'services'>;

function reportAllDown(caller: Operator, { units, states }: Survey): Done {
  caller.say(`nothing to stop, because ${units.join(', ')} ${units.length === 1 ? 'is' : 'are'} down`);
  return { exitCode: exitStatus.success, services: states.toReversed().map(wasDown) };
}

/** Says what a stop would do, for a dry run. */
async function describeStop(caller: Operator, survey: Survey, ports: Ports, signal: AbortSignal): Promise<Done> {
  const { running, stuck } = survey;
  if (stuck) return reportResults(caller, [stuck]);

  caller.say(`muster down would stop ${running.toReversed().join(', then ')}`);
  const hasResources = caller.bus === 'system' && running.includes(pacemaker);
  const homeless = hasResources ? await resourcesWithoutOtherNode(ports, signal) : [];
  if (homeless.length > 0) caller.say(`no other node is available, so these would run nowhere: ${shortList(homeless)}`);
  return { exitCode: exitStatus.success };
}

async function performStop(caller: Operator, { units }: Survey, ports: Ports, signal: AbortSignal): Promise<Done> {
  const services = await stopServices(caller, units, ports, signal);
  const done = reportResults(caller, services);
  if (done.exitCode === exitStatus.success && units.includes(pcsd)) await awaitPcsdRuby(caller, ports, signal);
  return done;
}

/**
 * Waits for pcsd's helper pcsd-ruby to stop. It can miss SIGTERM, and a reboot would then hang silently until its
 * timeout. muster waits for it last, so that it does not delay the cluster's stop.
 */
async function awaitPcsdRuby(caller: Operator, ports: Ports, signal: AbortSignal): Promise<void> {
  const [state] = await ports.systemd.list([pcsdRuby]);
  if (state?.activeState === 'deactivating') await stopServices(caller, [pcsdRuby], ports, signal);
}

function reportResults(caller: Operator, services: readonly StoppedService[]): Done {
  const failed = services.find(({ result }) => result === 'failed');
  if (failed) caller.error('stop-failed', failed);
  return { exitCode: failed ? exitStatus.failure : exitStatus.success, services };
}

async function forecastBeforeStop(caller: Operator, ports: Ports, signal: AbortSignal): Promise<NextBoot | undefined> {
  const config = (await load(caller)).config ?? (caller.usesBootFile ? await readLastValid(ports.files) : undefined);
  return config && askNextBoot(caller, config, { ports, signal, isThorough: false });
}

/**
 * Warns if the node would not start after a reboot, because a reboot often follows `muster down`. The stop continues,
 * because it may be urgent.
 */
function warnOfNextBoot(caller: Operator, nextBoot: NextBoot): void {
  if (nextBoot.outcome === 'disabled') caller.say(`after a reboot ${nextBoot.summary}; see: muster plan`);
  if (!isAlarming(nextBoot)) return;
  caller.notice('would-not-return');
  caller.console.err(renderNextBoot(nextBoot, caller.errStyle));
}

/**
 * Reports a unit's stop as failed if systemd shows the unit as down but its processes may remain. muster must then
 * leave running the services that those processes depend on.
 */
async function asStuck(state: UnitState, ports: Ports): Promise<StoppedService | undefined> {
  const detail = isDown(state) ? await leftOf(state, ports) : undefined;
  return detail === undefined ? undefined : { unit: state.name, result: 'failed', tookMs: null, detail };
}

function wasDown({ name, activeState }: UnitState): StoppedService {
  return { unit: name, result: 'was down', tookMs: null, detail: activeState };
}
