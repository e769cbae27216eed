/** `muster down`, and the steps of a stop that `muster up --recover` shares. None leaves corosync without pacemaker. */
import type { Services } from '../boot/behind-the-gate.ts';
import { keepClusterDown } from '../boot/parking.ts';
import { removeLoginMessage } from '../boot/pointers.ts';
import { bootUnit } from '../boot/units.ts';
import { pacemaker, pcsd } from '../cluster/units.ts';
import { readLastValid } from '../config/load-config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import { exitCodeOf } from '../engine/ending.ts';
import { isDown, leftOf, stopInOrder, type StoppedService, type StopStep } from '../engine/stop-in-order.ts';
import { Stop, Stopped } from '../engine/context.ts';
import { formatDuration } from '../lib/duration.ts';
import { shortList } from '../lib/text.ts';
import { labelled, UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { isAlarming, type NextBoot } from '../reboot/next-boot.ts';
import { renderNextBoot } from '../report/text/next-boot.ts';
import { wrapSteps } from '../report/text/steps.ts';
import { objectionsToStop, resourcesWithoutOtherNode, type Objection } from '../services/stop-objections.ts';
import type { UnitState } from '../systemd/systemd.ts';
import { complain, type Call } from './context.ts';
import { load } from '../control/load.ts';
import { askNextBoot } from '../status/next-boot.ts';
import { endBootRun, takeLock } from '../control/take-lock.ts';

/** The services of a usual cluster node. Services that do not exist count as down. */
const usualServices = ['corosync.service', 'corosync-qdevice.service', 'pacemaker.service', 'pcsd.service'];

type DownCall = Call<{ force?: boolean; dryRun?: boolean }>;

interface Result {
  readonly exitCode: number;
  readonly objections: readonly Objection[];
  /** Undefined if the stop was refused, or in a dry run. */
  readonly services?: readonly StoppedService[];
  readonly nextBoot?: NextBoot | undefined;
}

/**
 * Stops the services in reverse order, each within the TimeoutStopSec= of its unit (30 min for pacemaker). Stops
 * nothing more if one does not stop.
 */
export async function down(call: DownCall): Promise<number> {
  const { dryRun = false } = call.options;
  if (!call.isPrivileged && !dryRun)
    throw new UserError('needs-root', { what: 'muster down stops system services', look: 'muster down --dry-run' });
  const toStop = await servicesToStop(call);
  const lock = dryRun ? undefined : await takeLock(call, 'down');
  try {
    const {
      exitCode,
      objections,
      services,
      nextBoot = null,
    } = await call.withPorts(async ports => {
      await call.expectSystemd(ports);
      return stopNode(call, toStop, ports, stopSignal(call));
    });
    const isStopped = services?.every(({ result }) => result === 'stopped' || result === 'was down') ?? false;
    call.print({ schema: 'muster.down/1', dryRun, down: isStopped, objections, services: services ?? [], nextBoot });
    return exitCode;
  } catch (error) {
    return endInterrupted(call, error, 'muster down');
  } finally {
    lock?.release();
  }
}

/** An invalid file must not prevent a stop, so the usual services are stopped then. */
async function servicesToStop(call: Call): Promise<Services> {
  const { config, diagnostics, sources } = await load(call);
  if (config) return config.services;
  complain(call, printDiagnostics(diagnostics, sources));
  call.notice('usual-services', { units: usualServices.toReversed().join(', ') });
  return usualServices.map(unit => ({ unit, evenIfHeld: unit === pcsd }));
}

async function stopNode(call: DownCall, toStop: Services, ports: Ports, signal: AbortSignal): Promise<Result> {
  const { dryRun, force, user } = call.options;
  const units = toStop.map(({ unit }) => unit);
  // The jobs of the boot may still wait behind the gate.
  if (!dryRun && !user) await keepClusterDown(toStop, ports);
  const states = await ports.systemd.list(units);
  const stuck = (await Promise.all(states.map(state => whyStuck(state, ports)))).find(each => each !== undefined);
  const up = states.filter(state => !isDown(state)).map(({ name }) => name);
  const isAllDown = up.length === 0 && !stuck;
  // This may take seconds, so it comes before the objections, which must be fresh.
  const nextBoot = isAllDown ? undefined : await lookAtNextBoot(call, ports, signal);
  const objections = isAllDown || user ? [] : await objectionsToStop(ports, signal);
  // --force overrides all objections. A list of dangers to accept one by one would be copied from the last time.
  if (objections.length > 0 && !force) {
    // With locks in use, a forced stop ends in fencing for certain.
    const anyway = objections.some(({ code }) => code === 'locks') ? [] : ['to stop anyway: muster down --force'];
    tellObjections(call, labelled('would-harm', { done: 'stopped' }), objections, ...anyway);
    // Not 2, because the command line was right.
    return { exitCode: 1, objections, nextBoot };
  }
  if (objections.length > 0) tellObjections(call, labelled('harm-overridden'), objections);
  if (nextBoot) warnOfNextBoot(call, nextBoot);
  // This also ends a run that systemd is about to start again, because it would start what is stopped here.
  if (!dryRun && (await endBootRun(ports))) call.notice('boot-run-ended');
  // Nor may the fallback start the cluster, if muster.service could not run.
  if (!dryRun && !user) call.system.giveSign('ended', (await ports.systemd.unit(bootUnit)).invocationId);
  if (!dryRun && !user) await withdraw(ports);
  if (isAllDown) {
    call.say(`nothing to stop, because ${units.join(', ')} ${units.length === 1 ? 'is' : 'are'} down`);
    return { exitCode: 0, objections, services: states.toReversed().map(wasDown) };
  }
  if (dryRun && !stuck) {
    call.say(`muster down would stop ${up.toReversed().join(', then ')}`);
    const homeless = user || !up.includes(pacemaker) ? [] : await resourcesWithoutOtherNode(ports, signal);
    if (homeless.length > 0) call.say(`no other node is available, so these would run nowhere: ${shortList(homeless)}`);
    return { exitCode: 0, objections, nextBoot };
  }
  const services = dryRun && stuck ? [stuck] : await stopServices(call, units, ports, signal);
  const failed = services.find(({ result }) => result === 'failed');
  if (failed) call.error('stop-failed', failed);
  return { exitCode: failed ? 1 : 0, objections, services, nextBoot };
}

/**
 * muster no longer stands for a running or a waiting cluster. As long as muster.service is active, `systemctl start
 * muster` would do nothing. Units that require it are left alone.
 */
async function withdraw(ports: Ports): Promise<void> {
  await removeLoginMessage(ports);
  const [own] = await ports.systemd.list([bootUnit]);
  if (own?.activeState === 'active') await ports.systemd.stopAlone(bootUnit);
}

async function lookAtNextBoot(call: Call, ports: Ports, signal: AbortSignal): Promise<NextBoot | undefined> {
  const config = (await load(call)).config ?? (call.usesBootFile ? await readLastValid(ports.files) : undefined);
  return config && askNextBoot(call, config, { ports, signal, isThorough: false });
}

/** A stop is often the first step of a reboot. It still goes on, because it may be urgent. */
function warnOfNextBoot(call: Call, nextBoot: NextBoot): void {
  if (nextBoot.outcome === 'disabled') call.say(`after a reboot ${nextBoot.summary}; see: muster plan`);
  if (!isAlarming(nextBoot)) return;
  call.notice('would-not-return');
  call.console.err(renderNextBoot(nextBoot, call.styleOn(call.console.errIsTerminal)));
}

/** Returns a service that may still have processes. Nothing under it may be stopped then. */
async function whyStuck(state: UnitState, ports: Ports): Promise<StoppedService | undefined> {
  const detail = isDown(state) ? await leftOf(state, ports) : undefined;
  return detail === undefined ? undefined : { unit: state.name, result: 'failed', tookMs: null, detail };
}

function wasDown({ name, activeState }: UnitState): StoppedService {
  return { unit: name, result: 'was down', tookMs: null, detail: activeState };
}

/** Aborts on SIGINT and SIGTERM. A closed terminal is ignored, or corosync could stay without pacemaker. */
export function stopSignal({ system }: Call): AbortSignal {
  const stop = new Stop();
  system.stopOnSignals(stop, () => undefined);
  return stop.signal;
}

/** Returns the exit status if a signal has ended the stop, and throws any other error. */
export function endInterrupted(call: Call, error: unknown, command: string): number {
  if (!(error instanceof Stopped)) throw error;
  call.error('stop-interrupted', { command });
  return exitCodeOf('interrupted', error.cause);
}

export function tellObjections(call: Call, first: string, objections: readonly Objection[], ...last: string[]): void {
  const { columns } = call.styleOn(call.console.errIsTerminal);
  const lines = objections.flatMap(({ code, message, remedy }) => [
    `  ${code}: ${message}`,
    ...wrapSteps('    -> ', remedy, columns),
  ]);
  complain(call, [`muster: ${first}`, ...lines, ...last].join('\n'));
}

export function stopServices(
  call: Call,
  units: readonly string[],
  ports: Ports,
  signal: AbortSignal,
): Promise<readonly StoppedService[]> {
  const release = holdSuspend(call, 'the stop has ended');
  return stopInOrder(units, ports, step => tellStep(call, step), signal).finally(release);
}

function tellStep({ say }: Call, step: StopStep): void {
  if (step.is === 'stopping') {
    const time = Number.isFinite(step.limit) ? `at most ${formatDuration(step.limit)}` : 'without a time limit';
    say(`stopping ${step.unit}, ${time}`);
  } else if (step.is === 'waiting') say(`${step.unit} is waiting for resources: ${step.reason}`);
  else if (step.result === 'was down') say(`${step.unit} is ${step.detail}`);
  else if (step.result === 'stopped')
    say(`${step.unit} stopped after ${formatDuration(step.tookMs ?? 0)}${step.detail && `; ${step.detail}`}`);
}

/**
 * Ignores Ctrl-Z until the returned function is called, and says why once: "until `end`". A suspended muster could
 * leave corosync without pacemaker, and the peers might fence the node.
 */
export function holdSuspend({ system, console }: Call, end: string): () => void {
  let told = false;
  return system.refuseSuspend(() => {
    if (!told) console.err(`muster: ${labelled('suspend-refused', { end })}\n`);
    told = true;
  });
}
