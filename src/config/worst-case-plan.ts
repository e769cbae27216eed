/**
 * Computes what `muster up` will do, in which order, and how long each step can take at worst. It has no side effects.
 */
import { listServicesAfterDaemons, pacemaker, pacemakerRemote, sbdRemote } from '../cluster/unit-names.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { computeTopologicalDepths, listNamesOnPath, type LinkedGraphPath } from '../lib/graph.ts';
import { describeConditionSpec } from '../prerequisites/spec.ts';
import type { Config, Prerequisite, Service } from './config.ts';
import { findDeferredPrerequisites } from './deferred-prerequisites.ts';

export interface WorstCaseRunPlan extends Pick<Config, 'deadline' | 'stopAfterPacemaker'> {
  /**
   * The time that muster waits after booting from a crash (`rejoin.pause`). The deadline for the prerequisites begins
   * only after it.
   */
  readonly pause: Milliseconds;
  /**
   * The prerequisites, sorted so that each follows those in its `after` list. Otherwise they keep the order of
   * muster.yaml.
   */
  readonly prerequisites: readonly PlannedPrerequisite[];
  readonly services: readonly PlannedService[];
  readonly longest: LongestWait;
  /**
   * The longest wait among the prerequisites: the names of those that follow each other by `after` and whose timeouts
   * add up to the most.
   */
  readonly criticalPath: readonly string[];
}

export interface PlannedPrerequisite extends Omit<Prerequisite, 'spec' | 'polling'> {
  readonly kind: string;
  /** A one-line summary of what the prerequisite checks, made of its kind (such as `tcp`) and its main setting. */
  readonly text: string;
  /** The services that wait for this prerequisite. The list is empty if muster waits for it before corosync. */
  readonly requiredBy: readonly string[];
  /**
   * The latest time after the start of `muster up` at which this prerequisite times out. Its timeout adds to those of
   * the prerequisites before it (`after`), up to the deadline. If only services after pacemaker require it, it gets a
   * whole new deadline when the last of them is due to start.
   */
  readonly latest: Milliseconds;
}

export interface PlannedService extends Pick<
  Service,
  'unit' | 'required' | 'attempts' | 'readyTimeout' | 'evenIfHeld'
> {
  /** The prerequisites that muster waits for just before it starts this service. */
  readonly requires: readonly string[];
  /** The longest time that the service waits for its `requires`. */
  readonly longestRequired: Milliseconds;
  /** The time limit for one attempt to start the unit, not counting time in systemd's job queue. */
  readonly startTimeout: Milliseconds;
  /** True if `startTimeout` is the unit's own TimeoutStartSec=. */
  readonly ownStartTimeout: boolean;
  /** The longest time for all attempts and the pauses between them, without the time in systemd's queue. */
  readonly longestStart: Milliseconds;
  /**
   * A description of the service's `ready:` condition in muster.yaml, or undefined if muster uses its built-in check.
   */
  readonly ready: string | undefined;
}

/** The start and stop timeouts of units, by name. Units without a limit are left out. */
export interface UnitTimeouts {
  readonly start: ReadonlyMap<string, Milliseconds>;
  readonly stop: ReadonlyMap<string, Milliseconds>;
}

export const emptyUnitTimeouts: UnitTimeouts = { start: new Map(), stop: new Map() };

interface LongestWait {
  /**
   * The longest wait for the prerequisites, including the random start delay (`stack.stagger`) and the pause after a
   * crash (`rejoin.pause`).
   */
  readonly prerequisites: Milliseconds;
  /**
   * The longest time until all services are ready and have stayed ready for `stack.settle`. It includes every retry and
   * the waits for the services' own prerequisites.
   */
  readonly services: Milliseconds;
  /**
   * The longest extra time that the start jobs of the services may spend in systemd's queue. Each service may queue for
   * as long as the `deadline`. pacemaker may queue longer, because each attempt can wait for sbd to start.
   */
  readonly queued: Milliseconds;
  /**
   * The longest extra time if `stack.attempts` allows retries of the whole start. Each retry stops the cluster, and
   * then waits for the prerequisites and starts the services again.
   */
  readonly again: Milliseconds;
  readonly total: Milliseconds;
}

/** muster lets a start job wait in systemd's queue for at least this long, even if the deadline is shorter. */
const minQueueTimeMs: Milliseconds = 30_000;
/**
 * Maps pacemaker and pacemaker_remote to the sbd unit that systemd starts before them. sbd can delay their start for a
 * long time (SBD_DELAY_START).
 */
export const sbdUnitByDaemon: ReadonlyMap<string, string> = new Map([
  [pacemaker, 'sbd.service'],
  [pacemakerRemote, sbdRemote],
]);

/** systemd's DefaultTimeoutStartSec and DefaultTimeoutStopSec. */
const defaultTimeoutMs: Milliseconds = 90_000;
/** The TimeoutStopSec= that pacemaker's packages set. */
const pacemakerStopTimeoutMs: Milliseconds = 1_800_000;

/**
 * Computes the order and the worst-case times of `muster up`. `timeouts` holds systemd's start and stop timeouts of the
 * services, and the start timeouts of the sbd units, as far as known.
 */
export function planRun(config: Config, timeouts: UnitTimeouts = emptyUnitTimeouts): WorstCaseRunPlan {
  const { deadline, rejoin, stopAfterPacemaker } = config;
  const deferred = findDeferredPrerequisites(config);
  const waiting = listServicesAfterDaemons(config.services).filter(({ requires }) => requires.length > 0);
  const services = config.services.map(service =>
    planService(service, timeouts, waiting.includes(service) ? deadline : 0),
  );

  const layers = computeTopologicalDepths(new Map(config.prerequisites.map(({ name, after }) => [name, after])));
  const ordered = config.prerequisites.toSorted((a, b) => (layers.get(a.name) ?? 0) - (layers.get(b.name) ?? 0));
  const beforeCorosync = ordered.filter(({ name }) => !deferred.has(name));
  const chains = findLongestChains(beforeCorosync, deadline);

  const prerequisites = ordered.map(({ name, description, spec, required, implicit, after, stable, timeout }) => {
    const text = describeConditionSpec(spec);
    const requiredBy = deferred.get(name) ?? [];
    const latest =
      chains.get(name)?.at ??
      Math.max(...requiredBy.map(unit => deadline + computeLatestStart(unit, services) + deadline));
    return { name, description, kind: spec.kind, text, required, implicit, after, stable, timeout, requiredBy, latest };
  });

  const longest = computeLongestWait(config, services, timeouts);
  // The critical path is the `after` chain of prerequisites that times out last. In a tie the chain with the most
  // members wins, then the first one.
  const [slowestChain] = [...chains.values()].sort((a, b) => b.at - a.at || b.length - a.length);
  const criticalPath = listNamesOnPath(slowestChain);
  return { deadline, pause: rejoin.pause, stopAfterPacemaker, prerequisites, services, longest, criticalPath };
}

function planService(service: Service, timeouts: UnitTimeouts, longestRequired: Milliseconds): PlannedService {
  const { backoff, ready, requires, ...unchanged } = service;
  const startTimeout = service.startTimeout ?? timeouts.start.get(service.unit) ?? defaultTimeoutMs;
  const pauses = Array.from({ length: service.attempts - 1 }, (_, i) => backoff.initial * backoff.factor ** i);
  return {
    ...unchanged,
    requires: longestRequired > 0 ? requires : [],
    longestRequired,
    startTimeout,
    ownStartTimeout: service.startTimeout === undefined,
    longestStart: service.attempts * startTimeout + sum(pauses, pause => Math.min(pause, backoff.max)),
    ready: ready && describeConditionSpec(ready),
  };
}

/**
 * Computes the worst-case duration of `muster up`. Start times add up because services start in order, but their
 * readiness checks overlap, each beginning when its service is active.
 */
function computeLongestWait(
  config: Config,
  planned: readonly PlannedService[],
  { start, stop }: UnitTimeouts,
): LongestWait {
  const { deadline, stack, rejoin } = config;
  const readyAt = (service: PlannedService) =>
    computeLatestStart(service.unit, planned) + service.longestRequired + service.longestStart + service.readyTimeout;
  const prerequisites = deadline + stack.stagger;
  const services = Math.max(0, ...planned.map(readyAt)) + stack.settle;

  const queued = sum(planned, ({ unit, attempts }) => {
    const sbdTimeout = start.get(sbdUnitByDaemon.get(unit) ?? '') ?? 0;
    return Math.max(deadline, minQueueTimeMs, sbdTimeout) + (attempts - 1) * sbdTimeout;
  });
  const stopping = sum(planned, ({ unit, evenIfHeld }) => {
    // muster does not stop services with `evenIfHeld`, such as pcsd, so they add no stop time.
    if (evenIfHeld) return 0;
    return (
      stop.get(unit) ?? (unit === pacemaker || unit === pacemakerRemote ? pacemakerStopTimeoutMs : defaultTimeoutMs)
    );
  });

  const once = prerequisites + services + queued;
  const stops = stack.attempts - 1 + (stack.onFailure === 'stop' ? 1 : 0);
  const again = (stack.attempts - 1) * once + stops * stopping;
  return { prerequisites: rejoin.pause + prerequisites, services, queued, again, total: rejoin.pause + once + again };
}

/** Returns the longest time from the start of the first service until muster has started all services before `unit`. */
function computeLatestStart(unit: string, services: readonly PlannedService[]): Milliseconds {
  const index = services.findIndex(service => service.unit === unit);
  return sum(services.slice(0, index), ({ longestRequired, longestStart }) => longestRequired + longestStart);
}

/**
 * The worst-case time (`at`) at which a prerequisite times out. `before` points to the slowest prerequisite that it
 * waits for, so that muster can trace the longest chain of waits.
 */
type TimedChain = LinkedGraphPath & { readonly at: Milliseconds };

function findLongestChains(ordered: readonly Prerequisite[], deadline: Milliseconds): ReadonlyMap<string, TimedChain> {
  const chains = new Map<string, TimedChain>();
  for (const { name, after, timeout = deadline } of ordered) {
    const [before] = after.flatMap(other => chains.get(other) ?? []).sort((a, b) => b.at - a.at);
    const { at = 0, length = 0 } = before ?? {};
    chains.set(name, { name, at: Math.min(deadline, at + timeout), before, length: length + 1 });
  }
  return chains;
}

function sum<Item>(items: readonly Item[], getNumber: (item: Item) => number): number {
  return items.reduce((total, item) => total + getNumber(item), 0);
}
