/** Sets up the parts of one `muster up`, and announces that it has begun. */
import { logError } from '../../lib/debug-log.ts';
import type { Clock } from '../../system/ports.ts';
import { AdminRequestQueue } from '../context/admin-requests.ts';
import { ChangeNotifier } from '../context/change-notifier.ts';
import { createRunProbes, type RunProbes } from '../context/probes.ts';
import { listServiceUnits, RunProgress, type RunContext, type RunSettings } from '../context/run-context.ts';
import { RunStopController } from '../context/stop-controller.ts';
import { createUnitStateCache } from '../context/unit-state-cache.ts';
import type { EmitRunEvent, RunEventListener } from '../events/run-event.ts';
import { BootJobQueue } from '../gate/boot-job-queue.ts';
import type { GateLivenessProbe } from '../gate/heartbeat.ts';
import { buildRunPlan, relaxTimeoutsAfterRestart } from './apply-config.ts';
import { RunDiagnostics } from './diagnostics.ts';
import { NodeAttributePublisher } from './publish-attributes.ts';
import { stopRunOnShutdown } from './shutdown.ts';

export interface StartupRunOptions extends RunSettings {
  /**
   * Replaces the checks of prerequisites and services, for example in a simulation. By default they query the real
   * programs.
   */
  readonly probes?: RunProbes;
  readonly sinks: readonly RunEventListener[];
  /**
   * The run calls this once it has begun. The caller can then stop it on a signal, and pass it skip and reload
   * commands.
   */
  readonly onBegin?: (stop: RunStopController, adminRequests: AdminRequestQueue) => void;
  /** Gets the probe by which the heartbeat sees whether the gate's loop still moves. */
  readonly watchGate?: (probe: GateLivenessProbe) => void;
  /** The prerequisites that `--without` skips, and the user who ran the command. */
  readonly without?: { readonly names: readonly string[]; readonly by: string };
}

/** The parts that last for a whole run. Disposing it ends all watches of units and prerequisites. */
export interface ActiveRun extends Disposable {
  readonly context: RunContext;
  readonly diagnostics: RunDiagnostics;
  readonly queue: BootJobQueue;
  readonly publisher: NodeAttributePublisher | undefined;
}

export function beginRun({ sinks, onBegin, without, ...request }: StartupRunOptions): ActiveRun {
  const finished = new AbortController();
  const shouldPublish = request.config.publish && !request.dryRun;
  const publisher = shouldPublish ? new NodeAttributePublisher(request, finished.signal) : undefined;
  const context = createContext(request, [...sinks, event => publisher?.handleEvent(event)], finished.signal);
  // A typed run overrules each stop before the queue's creation, so that must precede the run's first line.
  const queue = new BootJobQueue(context);

  announceRun(context);
  if (without) skipPrerequisites(context, without.names, without.by);
  onBegin?.(context.stop, context.adminRequests);
  stopRunOnShutdown(context);

  const diagnostics = new RunDiagnostics(context);
  request.watchGate?.(() => queue.whenWorking());
  return { context, diagnostics, queue, publisher, [Symbol.dispose]: () => finished.abort() };
}

function createContext(
  request: Omit<StartupRunOptions, 'sinks'>,
  sinks: readonly RunEventListener[],
  finished: AbortSignal,
): RunContext {
  const { ports, probes = createRunProbes(ports) } = request;
  const emit = createRunEventEmitter(ports.clock, sinks);
  const wakeup = new ChangeNotifier();
  return {
    ...request,
    config: relaxTimeoutsAfterRestart(request.config, request),
    configuredDeadline: request.config.deadline,
    probes,
    emit,
    stop: new RunStopController(cause => emit({ type: 'stop-requested', cause, deferred: false })),
    wakeup,
    unitStates: createUnitStateCache(ports.systemd, wakeup, finished),
    adminRequests: new AdminRequestQueue({ wakeup, emit, finished }),
    progress: new RunProgress(),
    beganAt: ports.clock.now(),
    wallTimeAtBegin: ports.clock.wallTime(),
    finished,
  };
}

function announceRun({ config, identity, dryRun, wallTimeAtBegin, emit }: RunContext): void {
  const startedAt = wallTimeAtBegin.toISOString();
  emit({
    type: 'run-started',
    ...identity,
    dryRun,
    ...buildRunPlan(config),
    services: listServiceUnits(config),
    startedAt,
  });
}

function skipPrerequisites({ progress, emit }: RunContext, names: readonly string[], user: string): void {
  const skip = { reason: `left out by --without, run by ${user}`, by: user };
  for (const name of names) {
    progress.skippedPrerequisites.set(name, skip);
    emit({ type: 'prerequisite-skipped', name, ...skip });
  }
}

/**
 * Returns a function that stamps each event with the time since the run began, and passes it to all listeners. A
 * listener that throws is dropped, so it never fails the run.
 */
export function createRunEventEmitter(clock: Clock, sinks: readonly RunEventListener[]): EmitRunEvent {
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
