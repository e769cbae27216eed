/** `muster down` and `muster up --recover`. Neither may leave corosync without pacemaker. */
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { printDiagnostics } from '../config/print-diagnostic.ts';
import { exitCodeOf } from '../engine/ending.ts';
import type { EventSink, Finding } from '../engine/event.ts';
import * as recovery from '../engine/recover.ts';
import { isDown, leftOf, stopInOrder, type StoppedService, type StopStep } from '../engine/stop-in-order.ts';
import { Stop, Stopped } from '../engine/context.ts';
import { formatDuration } from '../lib/duration.ts';
import { labelled, ToldError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { objectionsToStop, type Objection } from '../services/stop-objections.ts';
import type { UnitState } from '../systemd/systemd.ts';
import { complain, misplaced, type Call } from './context.ts';
import { load } from './load.ts';
import { endBootRun, takeLock } from './take-lock.ts';

/** The services of a usual cluster node. Services that do not exist count as down. */
const usualServices = ['corosync.service', 'corosync-qdevice.service', 'pacemaker.service', 'pcsd.service'];

type DownCall = Call<{ force?: boolean; dryRun?: boolean }>;

interface Result {
  readonly exitCode: number;
  readonly objections: readonly Objection[];
  /** Undefined if the stop was refused, or in a dry run. */
  readonly services?: readonly StoppedService[];
}

/**
 * Stops the services in reverse order, each within the TimeoutStopSec= of its unit (30 min for pacemaker). Stops
 * nothing more if one does not stop.
 */
export async function down(call: DownCall): Promise<number> {
  const { dryRun = false } = call.options;
  if (!call.isPrivileged && !dryRun)
    throw new ToldError('needs-root', { what: 'muster down stops system services', look: 'muster down --dry-run' });
  const units = await unitsToStop(call);
  const lock = dryRun ? undefined : await takeLock(call, 'down');
  try {
    const { exitCode, objections, services } = await call.withPorts(async ports => {
      await call.expectSystemd(ports);
      return stopNode(call, units, ports, stopSignal(call));
    });
    const isStopped = services?.every(({ result }) => result === 'stopped' || result === 'was down') ?? false;
    call.print({ schema: 'muster.down/1', dryRun, down: isStopped, objections, services: services ?? [] });
    return exitCode;
  } catch (error) {
    return endInterrupted(call, error, 'muster down');
  } finally {
    lock?.release();
  }
}

/** An invalid file must not prevent a stop, so the usual services are stopped then. */
async function unitsToStop(call: Call): Promise<readonly string[]> {
  const { config, diagnostics, sources } = await load(call);
  if (config) return config.services.map(({ unit }) => unit);
  complain(call, printDiagnostics(diagnostics, sources));
  call.notice('usual-services', { units: usualServices.toReversed().join(', ') });
  return usualServices;
}

async function stopNode(call: DownCall, units: readonly string[], ports: Ports, signal: AbortSignal): Promise<Result> {
  const { dryRun, force, user } = call.options;
  const states = await ports.systemd.list(units);
  const stuck = (await Promise.all(states.map(state => whyStuck(state, ports)))).find(each => each !== undefined);
  const up = states.filter(state => !isDown(state)).map(({ name }) => name);
  const isAllDown = up.length === 0 && !stuck;
  const objections = isAllDown || user ? [] : await objectionsToStop(ports, signal);
  // --force overrides all objections. A list of dangers to accept one by one would be copied from the last time.
  if (objections.length > 0 && !force) {
    tellObjections(
      call,
      labelled('would-harm', { done: 'stopped' }),
      objections,
      'to stop anyway: muster down --force',
    );
    // Not 2, because the command line was right.
    return { exitCode: 1, objections };
  }
  if (objections.length > 0) tellObjections(call, labelled('harm-overridden'), objections);
  // This also ends a run that systemd is about to start again, because it would start what is stopped here.
  if (!dryRun && (await endBootRun(ports))) call.notice('boot-run-ended');
  if (isAllDown) {
    call.say(`nothing to stop, because ${units.join(', ')} ${units.length === 1 ? 'is' : 'are'} down`);
    return { exitCode: 0, objections, services: states.toReversed().map(wasDown) };
  }
  if (dryRun && !stuck) {
    call.say(`muster down would stop ${up.toReversed().join(', then ')}`);
    return { exitCode: 0, objections };
  }
  const services = dryRun && stuck ? [stuck] : await stopServices(call, units, ports, signal);
  const failed = services.find(({ result }) => result === 'failed');
  if (failed) call.error('stop-failed', failed);
  return { exitCode: failed ? 1 : 0, objections, services };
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
function stopSignal({ system }: Call): AbortSignal {
  const stop = new Stop();
  system.stopOnSignals(stop, () => undefined);
  return stop.signal;
}

/** Returns the exit status if a signal has ended the stop, and throws any other error. */
function endInterrupted(call: Call, error: unknown, command: string): number {
  if (!(error instanceof Stopped)) throw error;
  call.error('stop-interrupted', { command });
  return exitCodeOf('interrupted', error.cause);
}

function tellObjections(call: Call, first: string, objections: readonly Objection[], ...last: string[]): void {
  const lines = objections.flatMap(({ code, message, remedy }) => [`  ${code}: ${message}`, `    -> ${remedy}`]);
  complain(call, [`muster: ${first}`, ...lines, ...last].join('\n'));
}

function stopServices(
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

export type UpCall = Call<{ dryRun?: boolean; recover?: boolean; yes?: boolean; without?: readonly string[] }>;

/** Without an `exitCode` the run may begin. `finding` is for its report. */
type Recovered = { readonly exitCode?: number; readonly finding?: Finding | undefined };

/**
 * Resumes or stops active services that do not work, after it has asked. The run that follows starts them again.
 * Throws ToldError if it must not, or if there is no terminal to ask on.
 */
export async function recover(call: UpCall, config: Config): Promise<Recovered> {
  const { user, dryRun, yes } = call.options;
  if (call.atBoot) throw new ToldError('by-hand-only');
  if (user) throw misplaced('--user', '--recover is about the daemons of the system');
  if (!dryRun && !yes && !call.console.confirm) throw new ToldError('no-terminal');
  const signal = stopSignal(call);
  const repairing = call.withPorts(ports => repair(call, config, ports, signal));
  return repairing.catch((error: unknown) => ({ exitCode: endInterrupted(call, error, 'muster up') }));
}

async function repair(call: UpCall, config: Config, ports: Ports, signal: AbortSignal): Promise<Recovered> {
  const { dryRun, yes, without = [] } = call.options;

  /** Prints the objections. Throws if a stopped cluster would have to wait before it could start again. */
  const wouldHarm = async ({ troubles }: recovery.Diagnosed) => {
    const units = recovery.toRestart(config, troubles);
    const unmet = units.includes(corosync) ? await recovery.unmetNow(config, without, ports, signal) : [];
    if (unmet.length > 0) throw new ToldError('recover-would-wait', { unmet: unmet.join('; ') });
    const objections = await recovery.objectionsToRestart(units, troubles, ports, signal);
    if (objections.length > 0) tellObjections(call, labelled('would-harm', { done: 'restarted' }), objections);
    return objections.length > 0;
  };

  /** Resumes suspended services, and checks again when corosync has had time to rebuild its membership. */
  const resume = async (units: readonly string[]) => {
    for (const unit of units) {
      const reason = await recovery.goOn(unit, ports, signal);
      if (reason !== undefined) throw new ToldError('resume-failed', { unit, reason });
    }
    const ringStood = units.includes(corosync) || units.includes(pacemaker);
    const wasUp = ringStood && (await recovery.pacemakerIsUp(ports));
    if (ringStood) {
      const time = await recovery.ringTime(ports, signal);
      const waiting = `waiting ${formatDuration(time)} for corosync to rebuild its membership`;
      call.say(`${waiting}; until then the services report outdated states`);
      await ports.clock.sleep(time, signal);
    }
    const left = await recovery.findTroubles(config, ports, signal);
    // pacemaker stays down after its node was fenced, and an administrator has to find out why. systemd may have lost
    // the exit status 100.
    if (wasUp && !(await recovery.pacemakerIsUp(ports))) throw new ToldError('fell-meanwhile');
    return left;
  };

  call.say(`checking for up to ${formatDuration(recovery.patience)} whether the active services work`);
  const seen = await recovery.findTroubles(config, ports, signal);
  const stalled = seen.troubles.filter(trouble => trouble.stalled).map(({ unit }) => unit);
  const plan = planOf(config, seen, stalled);
  if (plan.length === 0) {
    call.say('no active service needs a restart');
    return {};
  }
  // Resuming a service cannot harm the cluster.
  if (stalled.length === 0 && (await wouldHarm(seen))) return { exitCode: 1 };
  complain(call, plan.join('\n'));
  if (dryRun) return {};
  if (!yes && !(await call.console.confirm?.('Continue? [y/N] '))) {
    call.error('restart-declined');
    return { exitCode: 1 };
  }
  const left = stalled.length > 0 ? await resume(stalled) : seen;
  const done = stalled.map(unit => `resumed ${unit} (SIGCONT)`);
  if (seen.corosyncIsMissing) done.unshift('had corosync.service started under pacemaker.service');
  const units = recovery.toRestart(config, left.troubles);
  if (units.length > 0) {
    if (stalled.length > 0 && (await wouldHarm(left))) return { exitCode: 1 };
    const stuck = (await stopServices(call, units, ports, signal)).find(({ result }) => result === 'failed');
    if (stuck) throw new ToldError('stop-failed', stuck);
    const why = left.troubles.map(recovery.describeTrouble).join('; ');
    done.push(`stopped ${units.toReversed().join(', ')}, because ${why}`);
  }
  return { finding: recovery.recovered(done) };
}

/** One line for each problem and each action; empty if there is nothing to do. */
function planOf(config: Config, { troubles, corosyncIsMissing }: recovery.Diagnosed, stalled: string[]): string[] {
  const lines = troubles.map(recovery.describeTrouble);
  const units = recovery.toRestart(config, troubles);
  const order = `stop ${units.toReversed().join(', then ')}, and then start all that is down, in order`;
  if (corosyncIsMissing)
    lines.push(
      `${corosync} is down although ${pacemaker} is active, so muster will start it; pacemaker rejoins by itself`,
    );
  if (stalled.length > 0)
    lines.push(`muster will resume ${stalled.join(', ')} (SIGCONT); if that does not help, it will ${order}`);
  else if (units.length > 0) lines.push(`muster will ${order}`);
  return lines;
}

/**
 * Ignores Ctrl-Z until the returned function is called, and says why once: "until `end`". A suspended muster could
 * leave corosync without pacemaker, and the peers might fence the node.
 */
function holdSuspend({ system, console }: Call, end: string): () => void {
  let told = false;
  return system.refuseSuspend(() => {
    if (!told) console.err(`muster: ${labelled('suspend-refused', { end })}\n`);
    told = true;
  });
}

/**
 * Ignores Ctrl-Z while corosync runs without pacemaker: after a failure of pacemaker or a stop of the cluster, until
 * pacemaker starts again, everything has stopped or the run ends. The first start needs no such protection, because
 * systemd starts both in one transaction.
 */
export function holdHalfWay(call: Call, { services }: Config): EventSink | undefined {
  if (!services.some(({ unit }) => unit === pacemaker)) return undefined;
  let release: (() => void) | undefined;
  return event => {
    const { type } = event;
    const fails = type === 'service-failed' || (type === 'service-attempt-ended' && !event.active);
    const starts = type === 'service-starting' || type === 'service-active' || type === 'service-found-active';
    if (type === 'service-stopping' || (fails && event.unit === pacemaker))
      release ??= holdSuspend(call, 'pacemaker is started');
    else if (type === 'stack-retry' || type === 'run-ended' || (starts && event.unit === pacemaker)) {
      release?.();
      release = undefined;
    }
  };
}
