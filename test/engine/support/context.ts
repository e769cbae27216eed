/** Builds a whole `RunContext` on a virtual node, for tests of a single part of the engine. */
import { diagnose } from '../../../src/diagnose/diagnosis.ts';
import { Orders } from '../../../src/engine/admin-requests.ts';
import { Progress, type RunContext } from '../../../src/engine/context.ts';
import { probesOf } from '../../../src/engine/probes.ts';
import { Stop } from '../../../src/engine/stop-signal.ts';
import { createUnitStates } from '../../../src/engine/unit-states.ts';
import { Wakeup } from '../../../src/engine/wakeup.ts';
import type { Ports } from '../../../src/ports.ts';
import type { Systemd, UnitState } from '../../../src/systemd/systemd.ts';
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
  const { wakeup = new Wakeup(), finished = new AbortController().signal, emit = () => undefined } = changes;

  return {
    config: configOf({}),
    ports,
    advisor: { diagnose, findObstacles: () => Promise.resolve([]) },
    identity: { host: 'n1', bootId: 'boot', trigger: 'manual', pid: 1, version: '1' },
    firstDeadline: 600_000,
    dryRun: false,
    probes: probesOf(ports),
    emit,
    stop: new Stop(),
    unitStates: createUnitStates(ports.systemd, wakeup, finished),
    wakeup,
    adminRequests: new Orders({ wakeup, emit, finished }),
    progress: new Progress(),
    beganAt: ports.clock.wallTime(),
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
