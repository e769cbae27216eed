/**
 * Sets up one `muster up`, and cleans up after it. The steps between are in bring-up.ts, wait.ts, start-in-order.ts and
 * verify.ts. They all reject with `Stopped` after SIGINT, SIGTERM or the start of a shutdown.
 */
import { abandonedLockspace } from '../cluster/dlm.ts';
import type { GateProbe } from '../gate/signs-of-life.ts';
import { clauses, listing, mostNamed } from '../lib/text.ts';
import { SystemdError } from '../systemd/systemd.ts';
import {
  createEmitter,
  createUnitStates,
  Orders,
  Progress,
  Stop,
  Stopped,
  unitsOf,
  Wakeup,
  type RunContext,
  type RunSettings,
} from './context.ts';
import { endsWell, exitCodeOf, isRetriedAtBoot, willRestart, restartStatus, toSkip, type Ending } from './ending.ts';
import { wayOut, type EventSink, type SkipCause } from './event.ts';
import type { Finding } from '../messages/findings.ts';
import { Inquiry, reportEvidence } from './inquiry.ts';
import { noticeShutdown, stopAtShutdown } from './job.ts';
import { probesOf, type Probes } from './probes.ts';
import { BootQueue } from './boot-queue.ts';
import { bringUp } from './bring-up.ts';
import { Publisher } from './publish.ts';
import { leaveGuard, watchOver } from './rejoin.ts';
import { describePlan, withRelaxedTimeouts } from './run-config.ts';
import { startEvenIfHeld } from './start-in-order.ts';
import { stopLoneCorosync } from './stop-in-order.ts';

export interface RunRequest extends RunSettings {
  /**
   * Replaces the checks of prerequisites and services, for example in a simulation. By default they query the real
   * programs.
   */
  readonly probes?: Probes;
  readonly sinks: readonly EventSink[];
  /**
   * The run calls this once it has begun. The caller can then stop it on a signal, and pass it skip and reload
   * commands.
   */
  readonly onBegin?: (stop: Stop, orders: Orders) => void;
  /** Gets the probe by which the heartbeat sees whether the gate's loop still moves. */
  readonly watchGate?: (probe: GateProbe) => void;
  /** The prerequisites that `--without` skips, and the user who ran the command. */
  readonly without?: { readonly names: readonly string[]; readonly by: string };
}

export type RunResult = Ending & { readonly exitCode: number };

/**
 * Carries out one `muster up`. A failure of systemd, the network or a command becomes the returned outcome, and never a
 * rejection.
 */
export async function run(request: RunRequest): Promise<RunResult> {
  const finished = new AbortController();
  const publisher = request.config.publish && !request.dryRun ? new Publisher(request, finished.signal) : undefined;
  const context = begin({ ...request, sinks: [...request.sinks, event => publisher?.hear(event)] }, finished.signal);
  const inquiry = new Inquiry(context);
  const queue = new BootQueue(context);
  request.watchGate?.(() => queue.idle());

  try {
    const ending = await runToEnding(context, inquiry, queue);
    await watchOver(context).catch(expected);
    await leaveGuard(context);
    const [found] = await Promise.all([inquiry.findings(), publisher?.end(context, ending.outcome)]);

    const { outcome, reason, step, culprit } = ending;
    const exitCode = willRestart(context, ending) ? restartStatus : exitCodeOf(outcome, context.stop.cause);
    const advice = wayOut(found, culprit) ?? wholeAdvice(context, ending, found);
    const held = outcome === 'held' && culprit !== undefined && { heldBy: culprit };
    context.emit({ type: 'run-ended', outcome, exitCode, reason, advice, ...held, ...(step && { step }) });
    return { ...ending, advice, exitCode };
  } finally {
    finished.abort();
  }
}

function begin({ sinks, onBegin, without, ...request }: RunRequest, finished: AbortSignal): RunContext {
  const { ports, identity, dryRun, probes = probesOf(ports) } = request;
  const config = withRelaxedTimeouts(request.config, request);
  const emit = createEmitter(ports.clock, sinks);
  const stop = new Stop(cause => emit({ type: 'stop-requested', cause, deferred: false }));
  const wakeup = new Wakeup();
  const unitStates = createUnitStates(ports.systemd, wakeup, finished);
  const orders = new Orders({ wakeup, emit, finished });
  const progress = new Progress();
  const beganAt = ports.clock.wallTime();
  const settings = { ...request, config, firstDeadline: request.config.deadline };
  const context = { ...settings, probes, emit, stop, wakeup, unitStates, orders, progress, beganAt, finished };

  const startedAt = beganAt.toISOString();
  emit({ type: 'run-started', ...identity, dryRun, ...describePlan(config), services: unitsOf(config), startedAt });
  without?.names.forEach(name => {
    const left = { reason: `left out by --without, run by ${without.by}`, by: without.by };
    progress.leftOut.set(name, left);
    emit({ type: 'prerequisite-skipped', name, ...left });
  });

  onBegin?.(stop, orders);
  stopAtShutdown(context);
  return context;
}

async function runToEnding(context: RunContext, inquiry: Inquiry, queue: BootQueue): Promise<Ending> {
  const { emit, progress } = context;
  const verdict = await bringUp(context, inquiry, queue).catch((error: unknown) => endingOf(context, error));
  context.orders.accept([]);
  const { obstacles = [], ...ending } = endsWell(verdict) ? verdict : await cleanUp(context, inquiry, queue, verdict);

  const cause = skipCauseOf(context, ending);
  for (const unit of unitsOf(context.config)) {
    if (!progress.handled.has(unit)) emit({ type: 'service-skipped', unit, cause, detail: ending.reason });
  }

  for (const finding of obstacles) emit({ type: 'finding', finding });
  await reportEvidence(context, verdict);
  const shown = obstacles.slice(0, mostNamed);
  const reason = clauses(...shown.map(({ effect }) => effect), ending.reason);
  return { ...ending, reason, advice: clauses(...shown.map(({ remedy }) => remedy), ending.advice) };
}

function skipCauseOf({ dryRun }: RunContext, { outcome }: Ending): SkipCause {
  if (dryRun) return 'dry-run';
  return outcome === 'interrupted' ? 'stopped' : 'outcome';
}

/**
 * After an unsuccessful run, stops a corosync that runs without pacemaker, and starts pcsd. The diagnosis of the
 * failure runs in parallel.
 */
async function cleanUp(context: RunContext, inquiry: Inquiry, queue: BootQueue, ending: Ending): Promise<Ending> {
  const { outcome, reason, step } = ending;
  if (outcome === 'held' && !context.dryRun)
    context.emit({ type: 'run-held', reason, advice: wholeAdvice(context, ending), ...(step && { step }) });

  const advising = inquiry.diagnose(ending);
  if (!ending.keepsCorosync) await stopLoneCorosync(context).catch(expected);
  if (outcome === 'interrupted') return interruptedEnding(context);

  // If systemd did not answer, leave the boot's start jobs queued, so that systemd can still start the cluster without
  // muster.
  if (!ending.lostSystemd) await queue.leave({ willRestart: willRestart(context, ending) }).catch(expected);
  await startEvenIfHeld(context).catch(expected);

  const advised = { ...ending, ...(await advising) };
  const lockspace = context.progress.isUntouched ? undefined : await abandonedLockspace(context.ports.files);
  if (lockspace === undefined) return advised;
  return { ...advised, reason: clauses(reason, lockspace.message), advice: lockspace.remedy, rerunCommand: undefined };
}

/**
 * Returns the complete advice for the administrator, including the command to run afterwards or a note that muster
 * retries by itself.
 */
function wholeAdvice(context: RunContext, ending: Ending, findings: readonly Finding[] = []): string {
  const { clusterNote, advice, rerunCommand, blockers = [] } = ending;
  if (willRestart(context, ending))
    return clauses(
      clusterNote,
      advice,
      toSkip(blockers, findings),
      'muster.service keeps trying by itself until it works',
    );
  if (context.identity.trigger === 'rehearsal' && isRetriedAtBoot(ending))
    return clauses(clusterNote, advice, toSkip(blockers, findings), 'a boot keeps waiting, with no limit');
  return clauses(clusterNote, advice, rerunCommand === undefined || context.dryRun ? '' : `then: ${rerunCommand}`);
}

/**
 * Swallows the errors for a stop request and an unreachable systemd, because they must not change an outcome that is
 * already decided. Throws all others.
 */
function expected(error: unknown): void {
  if (!(error instanceof Stopped) && !(error instanceof SystemdError)) throw error;
}

/**
 * Returns the run's result for an error that means SIGINT, SIGTERM, a shutdown or an unreachable systemd. Throws any
 * other error again.
 */
async function endingOf(context: RunContext, error: unknown): Promise<Ending> {
  if (error instanceof Stopped) {
    if (error.cause === 'SIGTERM' && !context.stop.shuttingDown) await noticeShutdown(context);
    return interruptedEnding(context);
  }

  if (!(error instanceof SystemdError)) throw error;
  const advice = 'check whether D-Bus and systemd answer: systemctl is-system-running';
  // systemd may be blocked only briefly, as by a daemon-reload with a hanging generator. The outcome `late` then makes
  // systemd restart muster at boot, and the next run checks what has started.
  const outcome = error.mayPass ? 'late' : 'failed';
  return { outcome, culprit: 'systemd', lostSystemd: true, reason: error.message, advice };
}

function interruptedEnding({ progress, stop }: RunContext): Ending {
  const by = stop.shuttingDown ? 'the system is shutting down' : `interrupted by ${stop.cause ?? 'nobody'}`;
  const left = [...progress.requested].filter(unit => !progress.stopped.has(unit));
  const started = left.filter(unit => progress.started.has(unit));
  const starting = left.filter(unit => !progress.started.has(unit));
  const onTheirWay = listing(stop.shuttingDown ? 'requested but not up yet:' : 'still starting:', starting);
  const what = clauses(listing('stopped:', [...progress.stopped]), listing('already started:', started), onTheirWay);
  const advice = stop.shuttingDown ? '' : 'start again with: muster up';
  return { outcome: 'interrupted', reason: clauses(by, what || 'nothing was started'), advice };
}
