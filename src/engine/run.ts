/** A run of muster: look, wait, start in order, verify, report. */
import type { Remedy } from '../cluster/evidence.ts';
import { pacemaker } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isUp, SystemdError } from '../systemd/systemd.ts';
import {
  createEmitter,
  createUnitBoard,
  Orders,
  Wakeup,
  type Examiner,
  type LeftOut,
  type RunContext,
} from './context.ts';
import { exitCodeOf, goesOnStatus, stopFirst, type Ending } from './ending.ts';
import { wayOut, type Attempt, type EventSink, type Trigger } from './event.ts';
import type { RejoinGuard } from './guard.ts';
import { noticeShutdown, stopAtShutdown } from './job.ts';
import { goesOn, patienceOf, withoutHaste } from './patience.ts';
import { probesOf, type Probes } from './probes.ts';
import { describePlan, proceed, tooLate, type OnWatching } from './proceed.ts';
import { createPublisher, publishesNothing } from './publish.ts';
import { leaveGuard, watchOver } from './rejoin.ts';
import { tellFindings, withObstacles, type LookForFindings } from './run-findings.ts';
import { startEvenIfHeld } from './start-in-order.ts';
import { stopLoneCorosync } from './stop-in-order.ts';
import { Stop, Stopped } from './stop.ts';

export interface RunRequest {
  readonly config: Config;
  readonly ports: Ports;
  /** Default: those of the ports. */
  readonly probes?: Probes;
  readonly examiner: Examiner;
  readonly identity: {
    readonly host: string;
    readonly bootId: string;
    readonly trigger: Trigger;
    readonly pid: number;
    readonly version: string;
    readonly attempt?: Attempt;
  };
  readonly dryRun: boolean;
  /** A corosync that is down below an active pacemaker is started. */
  readonly recover?: boolean;
  /** Whether this node may join again by itself after it went down. */
  readonly guard?: RejoinGuard | undefined;
  readonly sinks: readonly EventSink[];
  /** Called once the run has begun, with what stops it, for signal handlers, and with what takes orders while it waits. */
  readonly onBegin?: (stop: Stop, orders: Orders) => void;
  /** What is not waited for in this run, from the beginning: names of the config's prerequisites. */
  readonly without?: { readonly names: readonly string[]; readonly by: string };
  /**
   * What speaks against this node's set-up; told as events, never in the way of the start. Gets what the run has just read of the
   * services.
   */
  readonly findings?: LookForFindings;
}

export interface RunResult extends Ending {
  readonly exitCode: number;
}

/** Runs to its end. Never rejects for anything that systemd, the network or a command does: that is an outcome. */
export async function run(request: RunRequest): Promise<RunResult> {
  const { ports, identity, dryRun } = request;
  const patience = patienceOf(identity.trigger, identity.attempt !== undefined, dryRun);
  const config = withoutHaste(request.config, patience);
  const over = new AbortController();
  const publisher = config.publish && !dryRun ? createPublisher(ports, over.signal) : publishesNothing;
  const emit = createEmitter(ports.clock, [...request.sinks, publisher.sink]);
  const stop = new Stop(cause => emit({ type: 'stop-requested', cause, deferred: false }));
  const wakeup = new Wakeup();
  const board = createUnitBoard(ports.systemd, over.signal);
  board.onChange(() => wakeup.poke(), over.signal);
  const done = {
    handled: new Set<string>(),
    requested: new Set<string>(),
    started: new Set<string>(),
    stopped: new Set<string>(),
    attempts: new Map<string, number>(),
    ready: new Set<string>(),
  };
  const orders = new Orders(
    () => wakeup.poke(),
    order => {
      if (order.is === 'skip' || over.signal.aborted) return;
      const { reason, problems } = order.is === 'keep' ? order : { reason: tooLate, problems: [] };
      emit({ type: 'config-kept', reason, problems });
    },
  );
  const leftOut = new Map<string, LeftOut>();
  const beganAt = ports.clock.wallTime();
  const context: RunContext = {
    ...{ config, ports, emit, stop, board, wakeup, dryRun, beganAt, done, orders, leftOut },
    bootId: identity.bootId,
    trigger: identity.trigger,
    patience,
    pausedUntil: 0,
    obstacles: [],
    facts: new Map(),
    recover: request.recover ?? false,
    guard: request.guard,
    probes: request.probes ?? probesOf(ports),
    examiner: request.examiner,
    over: over.signal,
  };

  emit({
    type: 'run-started',
    ...identity,
    dryRun,
    ...describePlan(config),
    services: config.services.map(({ unit }) => unit),
    startedAt: beganAt.toISOString(),
  });
  leaveOut(request.without, context);
  request.onBegin?.(stop, orders);
  stopAtShutdown(context);
  const told = tellFindings(request.findings, context);
  try {
    const ending = withObstacles(context, await runToEnding(context, told.begin));
    await watchOver(context).catch(expected);
    await leaveGuard(context);
    const [found] = await Promise.all([told.begin(), publisher.end(context, ending)]);
    const exitCode = goesOn(context, ending) ? goesOnStatus : exitCodeOf(ending.outcome, stop.cause);
    const advice = wayOut(found, ending.culprit) ?? wholeAdvice(ending, context);
    const { outcome, reason, step, culprit } = ending;
    const held = outcome === 'held' && culprit !== undefined && { heldBy: culprit };
    emit({ type: 'run-ended', outcome, exitCode, reason, advice, ...held, ...(step === undefined ? {} : { step }) });
    return { ...ending, advice, exitCode };
  } finally {
    over.abort(new Error('the run is over'));
  }
}

/** Up to the running cluster. */
function wholeAdvice(ending: Ending, context: RunContext): string {
  const { beside = '', advice, again } = ending;
  const command = again === undefined || context.dryRun ? '' : `then: ${again}`;
  const next = goesOn(context, ending) ? 'muster.service keeps trying by itself until it works' : command;
  return [beside, advice, next].filter(part => part !== '').join('; ');
}

/** Turns whatever ends the run into an ending, and starts what is started in any case (pcsd). */
async function runToEnding(context: RunContext, onWatching: OnWatching): Promise<Ending> {
  let diagnosing: ReturnType<typeof adviceByCause> | undefined;
  // At the moment of the failure, and in nobody's way: the stack is stopped and pcsd is started meanwhile.
  const beginDiagnosis = (failed: Ending) => (diagnosing ??= adviceByCause(context, failed));
  let ending = await proceed(context, onWatching, beginDiagnosis).catch((error: unknown) => endingOf(error, context));
  context.orders.accept('none');
  if (ending.outcome !== 'ready' && ending.outcome !== 'degraded') {
    const { outcome, reason, step } = ending;
    if (outcome === 'held' && !context.dryRun)
      context.emit({
        type: 'run-held',
        reason,
        advice: wholeAdvice(ending, context),
        ...(step === undefined ? {} : { step }),
      });
    const advising = beginDiagnosis(ending);
    await stopLoneCorosync(context).catch(expected);
    if (ending.outcome === 'interrupted') ending = interruptedEnding(context);
    else {
      await startEvenIfHeld(context).catch(expected);
      const known = await advising;
      if (known !== undefined) ending = { ...ending, ...known };
    }
  }
  const cause = context.dryRun ? 'dry-run' : ending.outcome === 'interrupted' ? 'stopped' : 'outcome';
  for (const { unit } of context.config.services) {
    if (!context.done.handled.has(unit)) context.emit({ type: 'service-skipped', unit, cause, detail: ending.reason });
  }
  return ending;
}

/** As wanted on the command line. */
function leaveOut(without: RunRequest['without'], { leftOut, emit }: RunContext): void {
  if (!without) return;
  const { by } = without;
  const reason = `left out by --without, run by ${by}`;
  for (const name of without.names) {
    leftOut.set(name, { reason, by });
    emit({ type: 'prerequisite-skipped', name, reason, by });
  }
}

/** By then how the run ends is decided: an order to stop, or a systemd that went away, changes nothing of it. */
function expected(error: unknown): void {
  if (!(error instanceof Stopped) && !(error instanceof SystemdError)) throw error;
}

// How a run ends that did not come to a verdict.

/** What an error means for the run; anything but an order to stop or a systemd that went away is thrown again. */
async function endingOf(error: unknown, context: RunContext): Promise<Ending> {
  if (error instanceof Stopped) {
    if (error.cause === 'SIGTERM' && !context.stop.shuttingDown) await noticeShutdown(context);
    return interruptedEnding(context);
  }
  if (error instanceof SystemdError) {
    return {
      // At boot muster begins again then, and finds what became of all that it had asked for.
      outcome: error.mayPass ? 'late' : 'failed',
      culprit: 'systemd',
      reason: error.message,
      advice: 'check whether D-Bus and systemd answer: systemctl is-system-running',
    };
  }
  throw error;
}

function interruptedEnding({ done, stop }: RunContext): Ending {
  const by = stop.shuttingDown ? 'the system is shutting down' : `interrupted by ${stop.cause ?? 'nobody'}`;
  const left = [...done.requested].filter(unit => !done.stopped.has(unit));
  const started = left.filter(unit => done.started.has(unit));
  const starting = left.filter(unit => !done.started.has(unit));
  const what = [
    done.stopped.size > 0 && `stopped: ${[...done.stopped].join(', ')}`,
    started.length > 0 && `already started: ${started.join(', ')}`,
    starting.length > 0 &&
      `${stop.shuttingDown ? 'requested but not up yet' : 'still starting'}: ${starting.join(', ')}`,
  ].filter(part => part !== false);
  return {
    outcome: 'interrupted',
    reason: [by, ...(what.length > 0 ? what : ['nothing was started'])].join('; '),
    advice: stop.shuttingDown ? '' : 'start again with: muster up',
  };
}

/** Beyond every limit of a single look, so that one that hangs costs no other. */
const limit: Milliseconds = 5000;

/**
 * Looks at what an administrator would look at, when the stack is why the run ends, and tells it. Resolves with what to do
 * where the cause is known; never rejects, and changes nothing of how the run ends.
 */
async function adviceByCause(
  context: RunContext,
  ending: Ending,
): Promise<Pick<Ending, 'advice' | 'again'> | undefined> {
  const { ports, stop, emit, config, beganAt } = context;
  const culprit = stackCulprit(context, ending);
  if (culprit === undefined) return undefined;
  const services = config.services.map(({ unit }) => unit);
  const over = new AbortController();
  const signal = AbortSignal.any([stop.signal, context.over, over.signal]);
  const { reason, why } = ending;
  const question = { reason, why, culprit, services, since: beganAt };
  const looking = context.examiner.diagnose(ports, question, signal);
  const found = await within(looking, limit, ports.clock, signal).catch((): typeof timedOut => timedOut);
  over.abort(new Error('the time for the diagnosis is over'));
  if (found === timedOut) return undefined;
  emit({ type: 'diagnosis', diagnosis: found.diagnosis });
  return found.remedy && { advice: found.remedy.todo, again: commandAfter(found.remedy, ending, context) };
}

/**
 * The part of the stack that decided; empty when systemd itself failed. Undefined when the run ends for something that has
 * nothing to do with the stack: what is to be said of a disk that did not come is said by its own prerequisite. Nor is there anything
 * to find out where a run is held: its reason is the cause.
 */
function stackCulprit({ config, dryRun }: RunContext, { outcome, culprit = '' }: Ending): string | undefined {
  if (dryRun || !['failed', 'broken', 'late'].includes(outcome)) return undefined;
  if (config.services.some(({ unit }) => unit === culprit)) return culprit;
  const prerequisite = config.prerequisites.find(({ name }) => name === culprit);
  if (prerequisite?.spec.kind === 'corosync-config') return prerequisite.spec.kind;
  return outcome === 'failed' || culprit === 'systemd' ? '' : undefined;
}

function commandAfter(
  { rerun }: Remedy,
  { again = 'muster up' }: Ending,
  { board, config }: RunContext,
): string | undefined {
  // Quorum returns by itself, but nothing starts a service that the run gave up.
  const isLeftDown = config.services.some(
    ({ unit, required, evenIfHeld }) => required && !evenIfHeld && !isUp(board.get(unit)),
  );
  if (rerun === 'none') return isLeftDown ? 'muster up' : undefined;
  return rerun === 'restart' && isUp(board.get(pacemaker)) ? stopFirst : again;
}
