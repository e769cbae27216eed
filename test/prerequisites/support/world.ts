/** Virtual ports with a fake systemd, and a recorder for what a condition tells. */
import type { Condition, Observation, PollingSchedule } from '../../../src/prerequisites/condition.ts';
import { createVirtualHost, type VirtualHost } from '../../harnesses/simulation/host.ts';
import { createFakeSystemd, type FakeSystemd } from './fake-systemd.ts';

export interface World extends VirtualHost {
  readonly systemd: FakeSystemd;
}

/** Without jitter: looks at 0, 1, 3, 7, 15 and then every 10 seconds. */
export const polling: PollingSchedule = { initial: 1000, factor: 2, every: 10_000, jitter: false };

/** With a corosync that has not been started. */
export function createWorld(): World {
  const systemd = createFakeSystemd();
  systemd.setSilently('corosync.service', {});
  const host = createVirtualHost();
  host.commands.answer(['corosync', '-v'], { stdout: "Corosync Cluster Engine, version '3.1.9'\n" });
  return { ...host, systemd };
}

export interface Recorder {
  readonly reported: readonly Observation[];
  /** The last one told. */
  readonly last: Observation;
  readonly abort: AbortController;
}

/** Begins to watch and lets everything of the present instant happen. */
export async function record(condition: Condition, world: World): Promise<Recorder> {
  const reported: Observation[] = [];
  const abort = new AbortController();
  condition.watch(observation => reported.push(observation), abort.signal);
  await world.clock.advance(0);
  return {
    reported,
    abort,
    get last() {
      const last = reported.at(-1);
      if (!last) throw new Error('nothing has been told');
      return last;
    },
  };
}

/** Everything that a condition could leave behind. */
export function leftovers(world: World): Record<string, number> {
  return {
    timers: world.clock.pending(),
    commands: world.commands.running,
    connections: world.network.connecting,
    fileWatches: world.files.watches,
    unitWatches: world.systemd.watches,
  };
}

export const nothing = { timers: 0, commands: 0, connections: 0, fileWatches: 0, unitWatches: 0 };
