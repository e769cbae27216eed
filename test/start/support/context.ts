/** Builds a whole `RunContext` on a virtual node, for tests of a single part of the run. */
import { diagnoseFailure } from '../../../src/advice/causes/diagnosis.ts';
import { AdminRequestQueue } from '../../../src/start/context/admin-requests.ts';
import { ChangeNotifier } from '../../../src/start/context/change-notifier.ts';
import { createRunProbes } from '../../../src/start/context/probes.ts';
import { RunProgress, type RunContext } from '../../../src/start/context/run-context.ts';
import { RunStopController } from '../../../src/start/context/stop-controller.ts';
import { createUnitStateCache } from '../../../src/start/context/unit-state-cache.ts';
import type { Ports } from '../../../src/system/ports.ts';
import type { Systemd, UnitState } from '../../../src/system/systemd/systemd.ts';
import { configOf } from './schedule.ts';
import { createWorld } from './world.ts';

interface Changes extends Partial<Omit<RunContext, 'ports'>> {
  readonly clock?: Ports['clock'];
  /** The methods that answer in place of the virtual systemd. */
  readonly systemd?: Partial<Systemd>;
}

/** Returns the context of a run by hand with the default file, except for `changes`. */
export function contextOf({ clock, systemd, ...changes }: Changes = {}): RunContext {
  const node = createWorld({ needs: {}, daemons: {}, units: [], cluster: {}, cmdline: 'quiet' }).ports;
  const ports: Ports = { ...node, clock: clock ?? node.clock, systemd: { ...node.systemd, ...systemd } };
  const { wakeup = new ChangeNotifier(), finished = new AbortController().signal, emit = () => undefined } = changes;

  return {
    config: configOf({}),
    ports,
    advisor: { diagnose: diagnoseFailure, findObstacles: () => Promise.resolve([]) },
    identity: { host: 'n1', bootId: 'boot', trigger: 'manual', pid: 1, version: '1' },
    configuredDeadline: 600_000,
    dryRun: false,
    probes: createRunProbes(ports),
    emit,
    stop: new RunStopController(),
    unitStates: createUnitStateCache(ports.systemd, wakeup, finished),
    wakeup,
    adminRequests: new AdminRequestQueue({ wakeup, emit, finished }),
    progress: new RunProgress(),
    beganAt: ports.clock.now(),
    wallTimeAtBegin: ports.clock.wallTime(),
    finished,
    ...changes,
  };
}

/** Returns unit states that come from `get` alone, and never announce a change. */
export function silentStates(get: (unit: string) => UnitState | undefined): RunContext['unitStates'] {
  return {
    get,
    refresh: () => Promise.resolve(),
    follow: () => Promise.resolve(),
    onChange: () => undefined,
    when: () => undefined,
  };
}
