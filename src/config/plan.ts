/** What a run will do, in which order, and how long each part can take. Pure. */
import { loginUnits } from '../cluster/iscsi.ts';
import { behindTheCluster, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { describeSpec, leavesOf, partsOf, type ConditionSpec } from '../kinds/spec.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { layersOf, namesOf, type Chain } from '../lib/graph.ts';
import { mountUnitName } from '../systemd/unit-name.ts';
import type { Config, Prerequisite, Service } from './config.ts';

export interface Plan extends Pick<Config, 'deadline' | 'stopAfterPacemaker'> {
  /** After a crash, from the boot to the start of the deadline. */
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
  /** The services that wait for it. Empty if muster waits for it before corosync. */
  readonly requiredBy: readonly string[];
  /**
   * The latest time at which it becomes late, since the start of the run: its timeout after those of its predecessors,
   * or the deadline. If only services wait for it, the deadline starts when the last of them has its turn.
   */
  readonly latest: Milliseconds;
}

export interface PlannedService extends Pick<Service, 'unit' | 'attempts' | 'readyTimeout' | 'evenIfHeld'> {
  /** What only this service waits for when it has its turn. */
  readonly requires: readonly string[];
  /** The longest time for that. */
  readonly longestRequired: Milliseconds;
  /** For one attempt, counted from when its job runs. */
  readonly startTimeout: Milliseconds;
  /** True if it is the TimeoutStartSec of the unit. */
  readonly ownStartTimeout: boolean;
  /** All attempts and the pauses between them, without the time in systemd's queue. */
  readonly longestStart: Milliseconds;
  /** The `ready:` of the file. Undefined if muster's own check applies. */
  readonly ready: string | undefined;
}

/** By unit. Units without a limit are left out. */
export interface UnitTimeouts {
  readonly start: ReadonlyMap<string, Milliseconds>;
  readonly stop: ReadonlyMap<string, Milliseconds>;
}

export const noneKnown: UnitTimeouts = { start: new Map(), stop: new Map() };

export interface LongestWait {
  /** Includes `stagger` and the pause after a crash. */
  readonly prerequisites: Milliseconds;
  /**
   * The time to start all services with all attempts and their own prerequisites, until the last one is ready and has
   * stayed up for `settle`.
   */
  readonly services: Milliseconds;
  /**
   * Added if systemd keeps start jobs queued as long as muster allows. That is the deadline for each service, or the
   * start limit of sbd for each attempt.
   */
  readonly queued: Milliseconds;
  /** Added for further attempts of the cluster: the time to stop it, and all of the above once more. */
  readonly again: Milliseconds;
  readonly total: Milliseconds;
}

/** The engine allows this much even with a shorter deadline. */
const leastQueueTime: Milliseconds = 30_000;
/** Units that systemd starts before a service, and that may take long (SBD_DELAY_START). */
export const waitsInFront: ReadonlyMap<string, string> = new Map([
  [pacemaker, 'sbd.service'],
  [pacemakerRemote, 'sbd_remote.service'],
]);

/** systemd's DefaultTimeoutStartSec and DefaultTimeoutStopSec. */
const defaultTimeout: Milliseconds = 90_000;
/** The value in pacemaker's packages. */
const pacemakerStopTimeout: Milliseconds = 1_800_000;

/** `timeouts`: the limits of the services, and the start limits of the units in `waitsInFront`, if they are known. */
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

/** The longest time from the start of the first service to the turn of this one. */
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

// Prerequisites that only services after pacemaker require. muster waits for these when the cluster is up, and for all
// others before corosync. It never waits between corosync and pacemaker, because a node that votes and
// cannot act may be fenced.

/** Only these services wait for prerequisites of their own. */
export function servicesBehindTheCluster({ services }: Config): readonly Service[] {
  return behindTheCluster(services);
}

/**
 * Each of these prerequisites with the units that wait for it. One that another prerequisite needs before corosync is
 * left out.
 */
export function behindTheGate(config: Config): ReadonlyMap<string, readonly string[]> {
  const behind = servicesBehindTheCluster(config);
  if (behind.every(({ requires }) => requires.length === 0)) return new Map();
  const waitingFor = (name: string) => behind.filter(({ requires }) => requires.includes(name)).map(({ unit }) => unit);
  const atTheGate = new Set(config.services.flatMap(service => (behind.includes(service) ? [] : service.requires)));
  for (const { name, spec } of config.prerequisites)
    if (spec.kind === 'corosync-config' || waitingFor(name).length === 0) atTheGate.add(name);
  // muster also waits for what these come after. The loop includes names that it adds itself.
  const edges = new Map(config.prerequisites.map(({ name, after }) => [name, after]));
  for (const name of atTheGate) for (const earlier of edges.get(name) ?? []) atTheGate.add(earlier);
  return new Map([...edges.keys()].filter(name => !atTheGate.has(name)).map(name => [name, waitingFor(name)]));
}

/** A prerequisite, or a part of one, that depends on a systemd unit. */
export interface PrerequisiteUnit {
  readonly prerequisite: Prerequisite;
  readonly unit: string;
  readonly kind: 'unit' | 'mount';
  /** The wanted state. For a mount, active. */
  readonly state: 'active' | 'finished' | 'inactive';
  /** muster starts it. */
  readonly started: boolean;
  /** One of several parts of which not all are needed (`any`, `atLeast`). */
  readonly alternative: boolean;
}

/** Parts of `not` are left out, because they may be missing. */
export function prerequisiteUnits(config: Config): PrerequisiteUnit[] {
  return config.prerequisites.flatMap(prerequisite => unitsOf(prerequisite, prerequisite.spec, false));
}

function unitsOf(prerequisite: Prerequisite, spec: ConditionSpec, alternative: boolean): PrerequisiteUnit[] {
  const { kind, settings } = spec;
  if (kind === 'not') return [];
  if (kind === 'unit') {
    const { unit, state, start } = settings;
    return [{ prerequisite, unit, kind, state, started: start === true, alternative }];
  }
  if (kind === 'mount') {
    const unit = mountUnitName(settings.mount);
    return unit === undefined ? [] : [{ prerequisite, unit, kind, state: 'active', started: false, alternative }];
  }
  const parts = partsOf(spec);
  const needed = kind === 'any' ? 1 : kind === 'atLeast' ? settings.count : parts.length;
  return parts.flatMap(part => unitsOf(prerequisite, part, alternative || needed !== parts.length));
}

/**
 * Units that must stop after pacemaker, because a resource that cannot stop gets this node fenced. Alternatives and
 * optional ones are included, because any of them may carry the cluster. Prerequisites that only services after
 * pacemaker require are left out.
 */
export function unitsUnderTheCluster(config: Config): string[] {
  const behind = behindTheGate(config);
  const own = new Set(config.services.map(service => service.unit));
  const units = prerequisiteUnits(config).filter(
    ({ prerequisite, state }) => state === 'active' && !behind.has(prerequisite.name),
  );
  const usesIscsi = config.prerequisites.some(({ spec }) => leavesOf(spec).some(({ kind }) => kind === 'iscsi'));
  const ofIscsi = usesIscsi ? [...loginUnits, 'iscsid.service'] : [];
  const all = new Set([...units.map(({ unit }) => unit), ...ofIscsi, ...config.stopAfterPacemaker]);
  return [...all].filter(unit => !own.has(unit));
}
