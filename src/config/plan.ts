/** What a run will do, in which order, and how long each part can take. Pure. */
import { behindTheCluster } from '../cluster/units.ts';
import { describeSpec, partsOf, type ConditionSpec } from '../kinds/registry.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { mountUnitName } from '../systemd/unit-name.ts';
import type { Backoff, Config, Prerequisite, Service } from './config.ts';

export interface Plan {
  readonly deadline: Milliseconds;
  /** After a crash, from the boot to the start of the deadline. */
  readonly pause: Milliseconds;
  readonly stopAfterPacemaker: readonly string[];
  /** Each prerequisite comes after all that its `after` names. Otherwise the order of the file counts. */
  readonly prerequisites: readonly PlannedPrerequisite[];
  readonly services: readonly PlannedService[];
  readonly longest: LongestWait;
  /** The chain of prerequisites, by `after`, whose timeouts add up to the most. */
  readonly criticalPath: readonly string[];
}

export interface PlannedPrerequisite {
  readonly name: string;
  readonly description: string | undefined;
  readonly kind: string;
  /** The kind and its main setting in one line. */
  readonly text: string;
  readonly required: boolean;
  readonly implicit: boolean;
  readonly after: readonly string[];
  /** The services that wait for it. Empty if muster waits for it before corosync. */
  readonly requiredBy: readonly string[];
  readonly stable: Milliseconds;
  readonly timeout: Milliseconds | undefined;
  /**
   * The latest time at which it becomes late, since the start of the run: its timeout after those of its predecessors,
   * or the deadline. If only services wait for it, the deadline starts when the last of them has its turn.
   */
  readonly latest: Milliseconds;
}

export interface PlannedService {
  readonly unit: string;
  /** What only this service waits for when it has its turn. */
  readonly requires: readonly string[];
  /** The longest time for that. */
  readonly longestRequired: Milliseconds;
  readonly attempts: number;
  /** For one attempt, counted from when its job runs. */
  readonly startTimeout: Milliseconds;
  /** True if it is the TimeoutStartSec of the unit. */
  readonly ownStartTimeout: boolean;
  /** All attempts and the pauses between them, without the time in systemd's queue. */
  readonly longestStart: Milliseconds;
  readonly readyTimeout: Milliseconds;
  /** The `ready:` of the file. Undefined if muster's own check applies. */
  readonly ready: string | undefined;
  readonly evenIfHeld: boolean;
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
  ['pacemaker.service', 'sbd.service'],
  ['pacemaker_remote.service', 'sbd_remote.service'],
]);

/** systemd's DefaultTimeoutStartSec. */
const defaultStartTimeout: Milliseconds = 90_000;
const defaultStopTimeout: Milliseconds = 90_000;
/** The value in pacemaker's packages. */
const pacemakerStopTimeout: Milliseconds = 1_800_000;

/** `timeouts`: the limits of the services, and the start limits of the units in `waitsInFront`, if they are known. */
export function planRun(config: Config, { start: startTimeouts, stop: stopTimeouts }: UnitTimeouts = noneKnown): Plan {
  const behind = behindTheGate(config);
  const waiting = servicesBehindTheCluster(config).filter(({ requires }) => requires.length > 0);
  const services = config.services.map(service =>
    planService(service, startTimeouts.get(service.unit), waiting.includes(service) ? config.deadline : 0),
  );
  const latest = latestTimes(config, name => behind.has(name));
  const latestBehind = (units: readonly string[]) =>
    Math.max(...units.map(unit => config.deadline + turnOf(unit, services) + config.deadline));
  return {
    deadline: config.deadline,
    pause: config.rejoin.pause,
    stopAfterPacemaker: config.stopAfterPacemaker,
    prerequisites: inOrder(config.prerequisites).map(prerequisite => ({
      name: prerequisite.name,
      description: prerequisite.description,
      kind: prerequisite.spec.kind,
      text: describeSpec(prerequisite.spec),
      required: prerequisite.required,
      implicit: prerequisite.implicit,
      after: prerequisite.after,
      stable: prerequisite.stable,
      timeout: prerequisite.timeout,
      requiredBy: behind.get(prerequisite.name) ?? [],
      latest: latest.get(prerequisite.name)?.at ?? latestBehind(behind.get(prerequisite.name) ?? []),
    })),
    services,
    longest: longestWait(config, services, { start: startTimeouts, stop: stopTimeouts }),
    criticalPath: criticalPath(latest),
  };
}

function planService(service: Service, own: Milliseconds | undefined, longestRequired: Milliseconds): PlannedService {
  const startTimeout = service.startTimeout ?? own ?? defaultStartTimeout;
  const pauses = Array.from({ length: service.attempts - 1 }, (_, i) => longestPause(service.backoff, i));
  return {
    unit: service.unit,
    requires: longestRequired > 0 ? service.requires : [],
    longestRequired,
    attempts: service.attempts,
    startTimeout,
    ownStartTimeout: service.startTimeout === undefined,
    longestStart: service.attempts * startTimeout + sum(pauses),
    readyTimeout: service.readyTimeout,
    ready: service.ready && describeSpec(service.ready),
    evenIfHeld: service.evenIfHeld,
  };
}

function longestPause(backoff: Backoff, index: number): Milliseconds {
  return Math.min(backoff.max, backoff.initial * backoff.factor ** index);
}

/** Services start in order, but muster checks them at the same time, each from when it is active. */
function longestWait(config: Config, services: readonly PlannedService[], timeouts: UnitTimeouts): LongestWait {
  const { stack } = config;
  const verified = services.map(
    ({ unit, longestRequired, longestStart, readyTimeout }) =>
      turnOf(unit, services) + longestRequired + longestStart + readyTimeout,
  );
  const parts = {
    prerequisites: config.deadline + stack.stagger,
    services: Math.max(0, ...verified) + stack.settle,
    queued: sum(services.map(service => mayQueue(config, service, timeouts.start))),
  };
  const once = parts.prerequisites + parts.services + parts.queued;
  const stops = stack.attempts - 1 + (stack.onFailure === 'stop' ? 1 : 0);
  const again = (stack.attempts - 1) * once + stops * sum(services.map(service => stopTimeout(service, timeouts.stop)));
  const { pause } = config.rejoin;
  return { ...parts, prerequisites: pause + parts.prerequisites, again, total: pause + once + again };
}

function mayQueue(
  { deadline }: Config,
  { unit, attempts }: PlannedService,
  startTimeouts: ReadonlyMap<string, Milliseconds>,
): Milliseconds {
  const inFront = startTimeouts.get(waitsInFront.get(unit) ?? '') ?? 0;
  return Math.max(deadline, leastQueueTime, inFront) + (attempts - 1) * inFront;
}

/** muster does not stop pcsd. */
function stopTimeout(
  { unit, evenIfHeld }: PlannedService,
  stopTimeouts: ReadonlyMap<string, Milliseconds>,
): Milliseconds {
  if (evenIfHeld) return 0;
  const own = stopTimeouts.get(unit);
  if (own !== undefined) return own;
  return unit === 'pacemaker.service' || unit === 'pacemaker_remote.service'
    ? pacemakerStopTimeout
    : defaultStopTimeout;
}

/** The longest time from the start of the first service to the turn of this one. */
function turnOf(unit: string, services: readonly PlannedService[]): Milliseconds {
  const before = services.slice(
    0,
    services.findIndex(service => service.unit === unit),
  );
  return sum(before.map(({ longestRequired, longestStart }) => longestRequired + longestStart));
}

interface Latest {
  readonly name: string;
  readonly at: Milliseconds;
  readonly since: string | undefined;
  /** The length of the chain that ends with it. */
  readonly length: number;
}

/** For prerequisites before corosync, by name. Each has the predecessor that it waits for longest. */
function latestTimes(
  { prerequisites, deadline }: Config,
  isBehind: (name: string) => boolean,
): ReadonlyMap<string, Latest> {
  const latest = new Map<string, Latest>();
  for (const { name, after, timeout } of inOrder(prerequisites).filter(one => !isBehind(one.name))) {
    const before = after.map(other => latest.get(other)).filter(each => each !== undefined);
    const [last] = before.toSorted((a, b) => b.at - a.at);
    const { at = 0, length = 0 } = last ?? {};
    latest.set(name, {
      name,
      at: Math.min(deadline, at + (timeout ?? deadline)),
      since: last?.name,
      length: length + 1,
    });
  }
  return latest;
}

function criticalPath(latest: ReadonlyMap<string, Latest>): string[] {
  const chain: string[] = [];
  for (let name = lastOfAll(latest); name !== undefined; name = latest.get(name)?.since) chain.push(name);
  return chain.reverse();
}

/** If several are late at the same time, the longest chain counts, then the first one. */
function lastOfAll(latest: ReadonlyMap<string, Latest>): string | undefined {
  return [...latest.values()].toSorted((a, b) => b.at - a.at || b.length - a.length)[0]?.name;
}

interface Place {
  readonly prerequisite: Prerequisite;
  readonly place: number;
  /** The prerequisites that come after it. */
  readonly followers: Place[];
  /** How many it still waits for. */
  left: number;
}

/** A topological order in layers, each in the order of the file. The loader has already refused cycles. */
function inOrder(prerequisites: readonly Prerequisite[]): Prerequisite[] {
  const places = prerequisites.map((prerequisite, place) => {
    const followers: Place[] = [];
    return { prerequisite, place, followers, left: prerequisite.after.length };
  });
  const byName = new Map(places.map(place => [place.prerequisite.name, place]));
  for (const place of places) for (const name of place.prerequisite.after) byName.get(name)?.followers.push(place);
  const order: Prerequisite[] = [];
  let layer: Place[] = places.filter(({ left }) => left === 0);
  while (layer.length > 0) {
    order.push(...layer.map(({ prerequisite }) => prerequisite));
    const followers = layer.flatMap(each => each.followers);
    for (const follower of followers) follower.left -= 1;
    layer = [...new Set(followers)].filter(({ left }) => left === 0).sort((a, b) => a.place - b.place);
  }
  return order;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

// Prerequisites that only services after pacemaker require. muster waits for these when the cluster is up, and for all
// others before corosync. It never waits between corosync and pacemaker.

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
  const ahead = config.services.filter(service => !behind.includes(service));
  const atTheGate = new Set([
    ...ahead.flatMap(({ requires }) => requires),
    ...config.prerequisites
      .filter(
        ({ name, spec }) => spec.kind === 'corosync-config' || !behind.some(({ requires }) => requires.includes(name)),
      )
      .map(({ name }) => name),
  ]);
  // muster also waits for what these come after. The loop includes names that it adds itself.
  const byName = new Map(config.prerequisites.map(each => [each.name, each]));
  for (const name of atTheGate) for (const earlier of byName.get(name)?.after ?? []) atTheGate.add(earlier);
  return new Map(
    config.prerequisites
      .filter(({ name }) => !atTheGate.has(name))
      .map(({ name }) => [name, behind.filter(({ requires }) => requires.includes(name)).map(({ unit }) => unit)]),
  );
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
  return config.prerequisites.flatMap(prerequisite =>
    unitsOf(prerequisite.spec, false).map(found => ({ prerequisite, ...found })),
  );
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
  return [...new Set([...units.map(({ unit }) => unit), ...config.stopAfterPacemaker])].filter(unit => !own.has(unit));
}

function unitsOf(spec: ConditionSpec, alternative: boolean): Omit<PrerequisiteUnit, 'prerequisite'>[] {
  const own = unitOf(spec);
  if (own) return [{ ...own, alternative }];
  if (spec.kind === 'not') return [];
  return partsOf(spec).flatMap(part => unitsOf(part, alternative || !needsAll(spec)));
}

function unitOf(spec: ConditionSpec): Pick<PrerequisiteUnit, 'unit' | 'kind' | 'state' | 'started'> | undefined {
  if (spec.kind === 'unit') {
    const { unit, state, start } = spec.settings;
    return { unit, kind: 'unit', state, started: start === true };
  }
  if (spec.kind !== 'mount') return undefined;
  const unit = mountUnitName(spec.settings.mount);
  return unit === undefined ? undefined : { unit, kind: 'mount', state: 'active', started: false };
}

function needsAll(spec: ConditionSpec): boolean {
  const needed = spec.kind === 'any' ? 1 : spec.kind === 'atLeast' ? spec.settings.count : partsOf(spec).length;
  return needed === partsOf(spec).length;
}
