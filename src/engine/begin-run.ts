/** Sets up the parts of one `muster up`, and announces that it has begun. */
import type { GateProbe } from '../gate/signs-of-life.ts';
import { logError } from '../lib/debug-log.ts';
import type { Clock } from '../ports.ts';
import { Orders } from './admin-requests.ts';
import { BootQueue } from './boot-queue.ts';
import { Progress, unitsOf, type RunContext, type RunSettings } from './context.ts';
import type { EmitRunEvent, EventSink } from './event.ts';
import { Inquiry } from './inquiry.ts';
import { probesOf, type Probes } from './probes.ts';
import { Publisher } from './publish.ts';
import { describePlan, withRelaxedTimeouts } from './run-config.ts';
import { stopAtShutdown } from './shutdown.ts';
import { Stop } from './stop-signal.ts';
import { createUnitStates } from './unit-states.ts';
import { Wakeup } from './wakeup.ts';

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
  readonly onBegin?: (stop: Stop, adminRequests: Orders) => void;
  /** Gets the probe by which the heartbeat sees whether the gate's loop still moves. */
  readonly watchGate?: (probe: GateProbe) => void;
  /** The prerequisites that `--without` skips, and the user who ran the command. */
  readonly without?: { readonly names: readonly string[]; readonly by: string };
}

/** The parts that last for a whole run. Disposing it ends all watches of units and prerequisites. */
export interface ActiveRun extends Disposable {
  readonly context: RunContext;
  readonly diagnostics: Inquiry;
  readonly queue: BootQueue;
  readonly publisher: Publisher | undefined;
}

export function beginRun({ sinks, onBegin, without, ...request }: RunRequest): ActiveRun {
  const finished = new AbortController();
  const shouldPublish = request.config.publish && !request.dryRun;
  const publisher = shouldPublish ? new Publisher(request, finished.signal) : undefined;
  const context = createContext(request, [...sinks, event => publisher?.hear(event)], finished.signal);

  announceRun(context);
  if (without) skipPrerequisites(context, without.names, without.by);
  onBegin?.(context.stop, context.adminRequests);
  stopAtShutdown(context);

  const diagnostics = new Inquiry(context);
  const queue = new BootQueue(context);
  request.watchGate?.(() => queue.idle());
  return { context, diagnostics, queue, publisher, [Symbol.dispose]: () => finished.abort() };
}

function createContext(
  request: Omit<RunRequest, 'sinks'>,
  sinks: readonly EventSink[],
  finished: AbortSignal,
): RunContext {
  const { ports, probes = probesOf(ports) } = request;
  const emit = createEmitter(ports.clock, sinks);
  const wakeup = new Wakeup();
  return {
    ...request,
    config: withRelaxedTimeouts(request.config, request),
    firstDeadline: request.config.deadline,
    probes,
    emit,
    stop: new Stop(cause => emit({ type: 'stop-requested', cause, deferred: false })),
    wakeup,
    unitStates: createUnitStates(ports.systemd, wakeup, finished),
    adminRequests: new Orders({ wakeup, emit, finished }),
    progress: new Progress(),
    beganAt: ports.clock.wallTime(),
    finished,
  };
}

function announceRun({ config, identity, dryRun, beganAt, emit }: RunContext): void {
  const startedAt = beganAt.toISOString();
  emit({ type: 'run-started', ...identity, dryRun, ...describePlan(config), services: unitsOf(config), startedAt });
}

function skipPrerequisites({ progress, emit }: RunContext, names: readonly string[], user: string): void {
  const skip = { reason: `left out by --without, run by ${user}`, by: user };
  for (const name of names) {
    progress.leftOut.set(name, skip);
    emit({ type: 'prerequisite-skipped', name, ...skip });
  }
}

/**
 * Returns a function that stamps each event with the time since the run began, and passes it to all listeners. A
 * listener that throws is dropped, so it never fails the run.
 */
export function createEmitter(clock: Clock, sinks: readonly EventSink[]): EmitRunEvent {
  const beganAt = clock.now();
  const workingSinks = new Set(sinks);
  return body => {
    const event = { at: Math.round((clock.now() - beganAt) * 1000) / 1000, ...body };
    for (const sink of workingSinks) {
      try {
        sink(event);
      } catch (error) {
        logError(error);
        workingSinks.delete(sink);
      }
    }
  };
}
