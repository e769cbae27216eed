/**
 * Simulates `muster up` for one muster.yaml under many random scenarios of delays and failures. It finds the ways in
 * which the run can end, and the simplest scenario for each.
 */
import type { Config, Service } from '../config/config.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { longestDuration } from '../lib/schema.ts';
import type { Report } from '../report/report.ts';
import { rehearse, type RehearsalOptions } from './rehearse.ts';
import {
  fairWeather,
  flapping,
  metAtOnce,
  never,
  usualCluster,
  usualService,
  type Course,
  type Scenario,
  type ServiceCourse,
} from './scenario.ts';
import { canFail, seededRandom } from './virtual-node.ts';

/** The most simulated runs that muster spends on simplifying the scenario behind one outcome. */
const maxShrinkRuns = 100;

export interface Exploration {
  readonly runs: number;
  /** The distinct ways in which the simulated runs ended, the most frequent first. */
  readonly endings: readonly ExploredOutcome[];
  /**
   * The slowest simulated run that still brought the node up, with the outcome `ready` or `degraded`. It is undefined
   * if none did.
   */
  readonly longest: { readonly scenario: Scenario; readonly durationMs: Milliseconds } | undefined;
}

interface ExploredOutcome {
  readonly outcome: string;
  readonly exitCode: number;
  /** muster's explanation of this outcome, taken from the report of the simplest scenario that causes it. */
  readonly reason: string;
  readonly count: number;
  readonly scenario: Scenario;
}

/**
 * Simulates `muster up` under `count` random scenarios, generated from `seed`. Returns each distinct outcome with the
 * simplest scenario found that causes it.
 */
export async function explore(
  config: Config,
  { count, seed }: { readonly count: number; readonly seed: number },
  options: RehearsalOptions,
): Promise<Exploration> {
  const play = async (scenario: Scenario) => (await rehearse(config, scenario, options)).report;
  const random = seededRandom(seed);

  const found = new Map<string, { count: number; scenario: Scenario }>();
  let longest: Exploration['longest'];
  for (let index = 0; index < count; index += 1) {
    const scenario = randomScenario(config, random);
    const report = await play(scenario);
    const key = getOutcomeKey(report);
    const before = found.get(key);
    if (before) before.count += 1;
    else found.set(key, { count: 1, scenario });
    const { outcome, durationMs } = report;
    if ((outcome === 'ready' || outcome === 'degraded') && durationMs > (longest?.durationMs ?? -1))
      longest = { scenario, durationMs };
  }

  const endings: ExploredOutcome[] = [];
  for (const [key, { count, scenario }] of found) {
    const smallest = await shrink(scenario, async candidate => getOutcomeKey(await play(candidate)) === key);
    const { outcome, exitCode, reason } = await play(smallest);
    endings.push({ outcome: outcome ?? '', exitCode: exitCode ?? 0, reason, count, scenario: smallest });
  }
  return { runs: count, endings: endings.toSorted((a, b) => b.count - a.count), longest };
}

/**
 * Returns a key that groups simulated runs by their outcome and by the prerequisite or service that failed. Runs with
 * several failures share one key, because otherwise every combination would be listed separately.
 */
function getOutcomeKey({ outcome, prerequisites, services }: Report): string {
  const missing = prerequisites
    .filter(({ state }) => state === 'late' || state === 'broken')
    .map(({ name, state }) => `${name} ${state}`);
  const failed = services.filter(({ state }) => state === 'failed').map(({ unit }) => unit);
  return [outcome, ...oneOrSeveral(missing), ...oneOrSeveral(failed)].join(', ');
}

function oneOrSeveral(names: readonly string[]): readonly string[] {
  return names.length > 1 ? ['several'] : names;
}

/**
 * Removes and simplifies the failures of a scenario for as long as the simulated run still ends the same way. Gives up
 * after `maxShrinkRuns` runs.
 */
async function shrink(scenario: Scenario, endsTheSame: (scenario: Scenario) => Promise<boolean>): Promise<Scenario> {
  let smallest = scenario;
  let tries = 0;
  search: for (;;) {
    for (const simpler of simplerScenarios(smallest)) {
      tries += 1;
      if (tries > maxShrinkRuns) return smallest;
      if (!(await endsTheSame(simpler))) continue;
      smallest = simpler;
      continue search;
    }
    return smallest;
  }
}

type Random = () => number;

/**
 * The upper limit for random times in a generated scenario. It is a minute below the maximum of a scenario file, so
 * that an event shortly after such a time is still valid.
 */
const longest: Milliseconds = longestDuration - 60_000;

/**
 * Makes a random scenario of delays and failures for the prerequisites and services in `config`. Usually one or two
 * things go wrong, and sometimes many.
 */
export function randomScenario(config: Config, random: Random): Scenario {
  const badness = random() ** 2;
  const chance = (probability: number) => random() < probability;
  const { prerequisites, services, deadline } = config;
  const time = (most: Milliseconds) => Math.round(Math.min(most, longest) * random() ** 3);

  const courses = prerequisites
    .map(({ name, spec }): [string, Course] => [
      name,
      chance(badness) ? randomTimeline(random, time(1.2 * deadline), canFail(spec)) : metAtOnce,
    ])
    .filter(([, course]) => course !== metAtOnce);
  const serviceCourses = services
    .map((service): [string, ServiceCourse] => [
      service.unit,
      chance(badness / 2) ? randomService(service, random) : usualService,
    ])
    .filter(([, course]) => course !== usualService);

  const quorate = !chance(badness / 8);
  return {
    prerequisites: new Map(courses),
    services: new Map(serviceCourses),
    cluster: quorate ? usualCluster : { ...usualCluster, quorate, waitForAll: chance(0.5) },
    shutdownAt: chance(badness / 16) ? time(deadline) : undefined,
    interruptAt: chance(badness / 16) ? time(deadline) : undefined,
    bus: chance(badness / 16) ? randomGap(time(deadline), random) : undefined,
    seed: Math.floor(random() * 1_000_000),
  };
}

function randomTimeline(random: Random, at: Milliseconds, hasUnit: boolean): Course {
  const kind = random();
  if (kind < 0.1) return never;
  if (kind < 0.25) return flapping(100 + Math.round(random() * 10_000));
  if (kind < 0.35)
    return [
      { at: 0, met: true },
      { at: at + 1, met: false },
    ];
  if (kind < 0.5 && hasUnit) return [{ at, met: false, fails: true }];
  return [{ at, met: true }];
}

function randomService({ readyTimeout }: Service, random: Random): ServiceCourse {
  const kind = random();
  if (kind < 0.1) return { ...usualService, fails: Infinity };
  if (kind < 0.5) return { ...usualService, fails: 1 + Math.floor(random() * 3) };
  if (kind < 0.6) return { ...usualService, takes: Math.round(random() * 120_000) };
  if (kind < 0.7) return { ...usualService, dies: 1 + Math.round(random() * 10_000) };
  return { ...usualService, ready: Math.round(random() * Math.min(longest, 1.2 * readyTimeout)) };
}

function randomGap(
  lostAt: Milliseconds,
  random: Random,
): { readonly lostAt: Milliseconds; readonly backAt: Milliseconds } {
  return { lostAt, backAt: lostAt + 1 + Math.round(random() * 30_000) };
}

/**
 * Yields simpler variants of a scenario, the simplest first. It tries no fault at all, each fault alone, all faults but
 * one, and then a simpler form of each fault.
 */
export function* simplerScenarios(scenario: Scenario): Generator<Scenario> {
  const faults = listFaults(scenario);
  if (faults.length > 0) yield compose([]);
  if (faults.length > 1) {
    for (const fault of faults) yield compose([fault]);
    if (faults.length > 2) for (const fault of faults) yield compose(faults.filter(other => other !== fault));
  }
  for (const fault of faults)
    for (const simpler of simplerFaults(fault)) yield compose(faults.map(other => (other === fault ? simpler : other)));
}

/** One thing that goes wrong in a scenario, or otherwise differs from the default. */
type Fault =
  | { readonly of: 'prerequisite'; readonly name: string; readonly course: Course }
  | { readonly of: 'service'; readonly unit: string; readonly course: ServiceCourse }
  | { readonly of: 'node'; readonly what: Partial<Scenario> };

function listFaults({ prerequisites, services, cluster, shutdownAt, interruptAt, bus, seed }: Scenario): Fault[] {
  const node: Partial<Scenario>[] = [
    ...(cluster === fairWeather.cluster ? [] : [{ cluster }]),
    ...(shutdownAt === undefined ? [] : [{ shutdownAt }]),
    ...(interruptAt === undefined ? [] : [{ interruptAt }]),
    ...(bus ? [{ bus }] : []),
    ...(seed === fairWeather.seed ? [] : [{ seed }]),
  ];
  return [
    ...[...prerequisites].map(([name, course]): Fault => ({ of: 'prerequisite', name, course })),
    ...[...services].map(([unit, course]): Fault => ({ of: 'service', unit, course })),
    ...node.map((what): Fault => ({ of: 'node', what })),
  ];
}

function compose(faults: readonly Fault[]): Scenario {
  const scenario = Object.assign(
    {},
    fairWeather,
    ...faults.map(fault => (fault.of === 'node' ? fault.what : {})),
  ) as Scenario;
  return {
    ...scenario,
    prerequisites: new Map(faults.flatMap(fault => (fault.of === 'prerequisite' ? [[fault.name, fault.course]] : []))),
    services: new Map(faults.flatMap(fault => (fault.of === 'service' ? [[fault.unit, fault.course]] : []))),
  };
}

function* simplerFaults(fault: Fault): Generator<Fault> {
  switch (fault.of) {
    case 'prerequisite':
      for (const course of simplerTimelines(fault.course)) yield { ...fault, course };
      return;
    case 'service':
      for (const course of simplerServices(fault.course)) yield { ...fault, course };
      return;
    case 'node':
      for (const key of ['shutdownAt', 'interruptAt'] as const)
        for (const at of rounderTimes(fault.what[key] ?? 0)) yield { of: 'node', what: { [key]: at } };
      return;
  }
}

function* simplerTimelines(course: Course): Generator<Course> {
  if (course.length > 0) yield [];
  if (course.length > 2) yield course.slice(course[course.length - 2]?.met === true ? -2 : -1);
  if (course.length > 1) yield course.slice(0, -1);
  for (const [index, turn] of course.entries())
    for (const at of rounderTimes(turn.at))
      if (at > (course[index - 1]?.at ?? -1)) yield course.with(index, { ...turn, at });
}

function* simplerServices(course: ServiceCourse): Generator<ServiceCourse> {
  for (const key of ['takes', 'ready', 'dies'] as const)
    if (course[key] !== undefined) yield { ...course, [key]: undefined };
  if (course.fails > 0) yield { ...course, fails: 0 };
  if (course.fails > 1 && course.fails !== Infinity) yield { ...course, fails: course.fails - 1 };
  for (const key of ['takes', 'ready', 'dies'] as const)
    for (const at of rounderTimes(course[key] ?? 0)) yield { ...course, [key]: at };
}

/** Rounds a time down to whole minutes, to ten seconds and to seconds, wherever that changes it. */
function rounderTimes(time: Milliseconds): Milliseconds[] {
  if (time === Infinity || time === 0) return [];
  const units = [60_000, 10_000, 1000].filter(unit => time % unit !== 0 && time > unit);
  return units.map(unit => Math.floor(time / unit) * unit);
}
