/** Computes what a run will do, in which order, and how long each part can take. It has no side effects. */
import { pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { describeSpec } from '../kinds/spec.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { layersOf, namesOf, type Chain } from '../lib/graph.ts';
import { behindTheGate, servicesBehindTheCluster } from './behind-the-gate.ts';
import type { Config, Prerequisite, Service } from './config.ts';

export interface Plan extends Pick<Config, 'deadline' | 'stopAfterPacemaker'> {
  /** The time from the boot to the start of the deadline, after a crash. */
  readonly pause: Milliseconds;
  /** Each prerequisite comes after all that its `after` names. Otherwise the order of the file counts. */
  readonly prerequisites: readonly PlannedPrerequisite[];
  readonly services: readonly PlannedService[];
  readonly longest: LongestWait;
  /** The chain of prerequisites, by `after`, whose timeouts add up to the most. */
  readonly criticalPath: readonly string[];
}

export interface PlannedPrerequisite extends Omit<Prerequisite, 'spec' | 'polling'> {
  readonly kind: string;
  /** The kind and its main setting in one line. */
  readonly text: string;
  /** The services that wait for this prerequisite. The list is empty if muster waits for it before corosync. */
  readonly requiredBy: readonly string[];
  /**
   * The latest time at which the prerequisite becomes late, counted from the start of the run. That is its timeout
   * after those of its predecessors, or the deadline. If only services wait for it, the deadline starts when the last
   * of them has its turn.
   */
  readonly latest: Milliseconds;
}

export interface PlannedService extends Pick<Service, 'unit' | 'attempts' | 'readyTimeout' | 'evenIfHeld'> {
  /** The prerequisites that this service waits for when it has its turn. */
  readonly requires: readonly string[];
  /** The longest time that the service waits for its `requires`. */
  readonly longestRequired: Milliseconds;
  /** The time limit for one attempt, counted from when its job runs. */
  readonly startTimeout: Milliseconds;
  /** True if `startTimeout` is the unit's own TimeoutStartSec=. */
  readonly ownStartTimeout: boolean;
  /** The longest time for all attempts and the pauses between them, without the time in systemd's queue. */
  readonly longestStart: Milliseconds;
  /** The `ready:` check of the file in words, or undefined if muster's own check applies. */
  readonly ready: string | undefined;
}

/** The start and stop timeouts of units, by name. Units without a limit are left out. */
export interface UnitTimeouts {
  readonly start: ReadonlyMap<string, Milliseconds>;
  readonly stop: ReadonlyMap<string, Milliseconds>;
}

export const noneKnown: UnitTimeouts = { start: new Map(), stop: new Map() };

export interface LongestWait {
  /** The longest wait for the prerequisites, including `stagger` and the pause after a crash. */
  readonly prerequisites: Milliseconds;
  /**
   * The time to start all services with all attempts and their own prerequisites, until the last one is ready and has
   * stayed up for `settle`.
   */
  readonly services: Milliseconds;
  /**
   * The extra time if systemd keeps start jobs queued as long as muster allows. That is the deadline for each service,
   * or the start limit of sbd for each attempt.
   */
  readonly queued: Milliseconds;
  /**
   * The extra time for further attempts of the stack. Each one stops the cluster and takes all the times above once
   * more.
   */
  readonly again: Milliseconds;
  readonly total: Milliseconds;
}

/** The engine lets a start job stay queued for this long, even if the deadline is shorter. */
const leastQueueTime: Milliseconds = 30_000;
/** Maps a service to a unit that systemd starts before it, and that may take long (SBD_DELAY_START). */
export const waitsInFront: ReadonlyMap<string, string> = new Map([
  [pacemaker, 'sbd.service'],
  [pacemakerRemote, 'sbd_remote.service'],
]);

/** systemd's DefaultTimeoutStartSec and DefaultTimeoutStopSec. */
const defaultTimeout: Milliseconds = 90_000;
/** The TimeoutStopSec= that pacemaker's packages set. */
const pacemakerStopTimeout: Milliseconds = 1_800_000;

/**
 * Plans a run. `timeouts` has the known limits of the services, and the known start limits of the units in
 * `waitsInFront`.
 */
export function planRun(config: Config, timeouts: UnitTimeouts = noneKnown): Plan {
  const { deadline, rejoin, stopAfterPacemaker } = config;
  const behind = behindTheGate(config);
  const waiting = servicesBehindTheCluster(config).filter(({ requires }) => requires.length > 0);
  const services = config.services.map(each => planService(each, timeouts, waiting.includes(each) ? deadline : 0));

  const layers = layersOf(new Map(config.prerequisites.map(({ name, after }) => [name, after])));
  const ordered = config.prerequisites.toSorted((a, b) => (layers.get(a.name) ?? 0) - (layers.get(b.name) ?? 0));
  const atTheGate = ordered.filter(({ name }) => !behind.has(name));
  const chains = longestChains(atTheGate, deadline);

  const prerequisites = ordered.map(({ name, description, spec, required, implicit, after, stable, timeout }) => {
    const text = describeSpec(spec);
    const requiredBy = behind.get(name) ?? [];
    const latest =
      chains.get(name)?.at ?? Math.max(...requiredBy.map(unit => deadline + turnOf(unit, services) + deadline));
    return { name, description, kind: spec.kind, text, required, implicit, after, stable, timeout, requiredBy, latest };
  });

  const longest = longestWait(config, services, timeouts);
  // If several chains are late at the same time, the one with the most members counts, then the first one.
  const criticalPath = namesOf([...chains.values()].sort((a, b) => b.at - a.at || b.length - a.length)[0]);
  return { deadline, pause: rejoin.pause, stopAfterPacemaker, prerequisites, services, longest, criticalPath };
}

function planService(service: Service, timeouts: UnitTimeouts, longestRequired: Milliseconds): PlannedService {
  const { backoff, ready, requires, ...same } = service;
  const startTimeout = service.startTimeout ?? timeouts.start.get(service.unit) ?? defaultTimeout;
  const pauses = Array.from({ length: service.attempts - 1 }, (_, i) => backoff.initial * backoff.factor ** i);
  return {
    ...same,
    requires: longestRequired > 0 ? requires : [],
    longestRequired,
    startTimeout,
    ownStartTimeout: service.startTimeout === undefined,
    longestStart: service.attempts * startTimeout + sum(pauses, pause => Math.min(pause, backoff.max)),
    ready: ready && describeSpec(ready),
  };
}

/** Services start in order, but muster checks them at the same time, each from when it is active. */
function longestWait(config: Config, planned: readonly PlannedService[], { start, stop }: UnitTimeouts): LongestWait {
  const { deadline, stack, rejoin } = config;
  const readyAt = (one: PlannedService) =>
    turnOf(one.unit, planned) + one.longestRequired + one.longestStart + one.readyTimeout;
  const prerequisites = deadline + stack.stagger;
  const services = Math.max(0, ...planned.map(readyAt)) + stack.settle;

  const queued = sum(planned, ({ unit, attempts }) => {
    const inFront = start.get(waitsInFront.get(unit) ?? '') ?? 0;
    return Math.max(deadline, leastQueueTime, inFront) + (attempts - 1) * inFront;
  });
  const stopping = sum(planned, ({ unit, evenIfHeld }) => {
    // muster does not stop pcsd.
    if (evenIfHeld) return 0;
    return stop.get(unit) ?? (unit === pacemaker || unit === pacemakerRemote ? pacemakerStopTimeout : defaultTimeout);
  });

  const once = prerequisites + services + queued;
  const stops = stack.attempts - 1 + (stack.onFailure === 'stop' ? 1 : 0);
  const again = (stack.attempts - 1) * once + stops * stopping;
  return { prerequisites: rejoin.pause + prerequisites, services, queued, again, total: rejoin.pause + once + again };
}

/** Returns the longest time from the start of the first service until `unit` has its turn. */
function turnOf(unit: string, services: readonly PlannedService[]): Milliseconds {
  const place = services.findIndex(service => service.unit === unit);
  return sum(services.slice(0, place), ({ longestRequired, longestStart }) => longestRequired + longestStart);
}

/** A prerequisite with the time at which it becomes late, and the predecessor that it waits for longest. */
type Latest = Chain & { readonly at: Milliseconds };

function longestChains(ordered: readonly Prerequisite[], deadline: Milliseconds): ReadonlyMap<string, Latest> {
  const chains = new Map<string, Latest>();
  for (const { name, after, timeout = deadline } of ordered) {
    const [before] = after.flatMap(other => chains.get(other) ?? []).sort((a, b) => b.at - a.at);
    const { at = 0, length = 0 } = before ?? {};
    chains.set(name, { name, at: Math.min(deadline, at + timeout), before, length: length + 1 });
  }
  return chains;
}

function sum<Item>(items: readonly Item[], numberOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + numberOf(item), 0);
}
