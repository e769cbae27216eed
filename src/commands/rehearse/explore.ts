/**
 * Simulates `muster up` for one muster.yaml under many random scenarios of delays and failures. It finds the ways in
 * which the run can end, and the simplest scenario for each.
 */
import type { Config, Service } from '../../config/config.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { maxConfigDurationMs } from '../../lib/zod-helpers.ts';
import type { Report } from '../../report/json-report.ts';
import {
  createFlappingTimeline,
  defaultServiceBehaviour,
  faultFreeScenario,
  healthyClusterState,
  metAtOnceTimeline,
  neverMetTimeline,
  type PrerequisiteTimeline,
  type RehearsalScenario,
  type SimulatedServiceBehaviour,
} from './scenario.ts';
import { simulateRun, type SimulatedRunOptions } from './simulate-run.ts';
import { createSeededRandom, waitsForRunningUnit } from './virtual-node.ts';

/** The most simulated runs that muster spends on simplifying the scenario behind one outcome. */
const maxShrinkRuns = 100;

export interface ScenarioExplorationResult {
  readonly runs: number;
  /** The distinct ways in which the simulated runs ended, the most frequent first. */
  readonly endings: readonly ExploredOutcome[];
  /**
   * The slowest simulated run that still brought the node up, with the outcome `ready` or `degraded`. It is undefined
   * if none did.
   */
  readonly longest: { readonly scenario: RehearsalScenario; readonly durationMs: Milliseconds } | undefined;
}

interface ExploredOutcome {
  readonly outcome: string;
  readonly exitCode: number;
  /** muster's explanation of this outcome, taken from the report of the simplest scenario that causes it. */
  readonly reason: string;
  readonly count: number;
  readonly scenario: RehearsalScenario;
}

/**
 * Simulates `muster up` under `count` random scenarios, generated from `seed`. Returns each distinct outcome with the
 * simplest scenario found that causes it.
 */
export async function exploreRandomScenarios(
  config: Config,
  { count, seed }: { readonly count: number; readonly seed: number },
  options: SimulatedRunOptions,
): Promise<ScenarioExplorationResult> {
  const play = async (scenario: RehearsalScenario) => (await simulateRun(config, scenario, options)).report;
  const random = createSeededRandom(seed);

  const found = new Map<string, { count: number; scenario: RehearsalScenario }>();
  let longest: ScenarioExplorationResult['longest'];
  for (let index = 0; index < count; index += 1) {
    const scenario = generateRandomScenario(config, random);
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
async function shrink(
  scenario: RehearsalScenario,
  endsTheSame: (scenario: RehearsalScenario) => Promise<boolean>,
): Promise<RehearsalScenario> {
  let smallest = scenario;
  let tries = 0;
  search: for (;;) {
    for (const simpler of generateSimplerScenarios(smallest)) {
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
const longest: Milliseconds = maxConfigDurationMs - 60_000;

/**
 * Makes a random scenario of delays and failures for the prerequisites and services in `config`. Usually one or two
 * things go wrong, and sometimes many.
 */
export function generateRandomScenario(config: Config, random: Random): RehearsalScenario {
  const badness = random() ** 2;
  const chance = (probability: number) => random() < probability;
  const { prerequisites, services, deadline } = config;
  const time = (most: Milliseconds) => Math.round(Math.min(most, longest) * random() ** 3);

  const courses = prerequisites
    .map(({ name, spec }): [string, PrerequisiteTimeline] => [
      name,
      chance(badness) ? randomTimeline(random, time(1.2 * deadline), waitsForRunningUnit(spec)) : metAtOnceTimeline,
    ])
    .filter(([, course]) => course !== metAtOnceTimeline);
  const serviceCourses = services
    .map((service): [string, SimulatedServiceBehaviour] => [
      service.unit,
      chance(badness / 2) ? randomService(service, random) : defaultServiceBehaviour,
    ])
    .filter(([, course]) => course !== defaultServiceBehaviour);

  const quorate = !chance(badness / 8);
  return {
    prerequisites: new Map(courses),
    services: new Map(serviceCourses),
    cluster: quorate ? healthyClusterState : { ...healthyClusterState, quorate, waitForAll: chance(0.5) },
    shutdownAt: chance(badness / 16) ? time(deadline) : undefined,
    interruptAt: chance(badness / 16) ? time(deadline) : undefined,
    bus: chance(badness / 16) ? randomGap(time(deadline), random) : undefined,
    seed: Math.floor(random() * 1_000_000),
  };
}

function randomTimeline(random: Random, at: Milliseconds, hasUnit: boolean): PrerequisiteTimeline {
  const kind = random();
  if (kind < 0.1) return neverMetTimeline;
  if (kind < 0.25) return createFlappingTimeline(100 + Math.round(random() * 10_000));
  if (kind < 0.35)
    return [
      { at: 0, met: true },
      { at: at + 1, met: false },
    ];
  if (kind < 0.5 && hasUnit) return [{ at, met: false, fails: true }];
  return [{ at, met: true }];
}

function randomService({ readyTimeout }: Service, random: Random): SimulatedServiceBehaviour {
  const kind = random();
  if (kind < 0.1) return { ...defaultServiceBehaviour, fails: Infinity };
  if (kind < 0.5) return { ...defaultServiceBehaviour, fails: 1 + Math.floor(random() * 3) };
  if (kind < 0.6) return { ...defaultServiceBehaviour, takes: Math.round(random() * 120_000) };
  if (kind < 0.7) return { ...defaultServiceBehaviour, dies: 1 + Math.round(random() * 10_000) };
  return { ...defaultServiceBehaviour, ready: Math.round(random() * Math.min(longest, 1.2 * readyTimeout)) };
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
export function* generateSimplerScenarios(scenario: RehearsalScenario): Generator<RehearsalScenario> {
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
  | { readonly of: 'prerequisite'; readonly name: string; readonly course: PrerequisiteTimeline }
  | { readonly of: 'service'; readonly unit: string; readonly course: SimulatedServiceBehaviour }
  | { readonly of: 'node'; readonly what: Partial<RehearsalScenario> };

function listFaults({
  prerequisites,
  services,
  cluster,
  shutdownAt,
  interruptAt,
  bus,
  seed,
}: RehearsalScenario): Fault[] {
  const node: Partial<RehearsalScenario>[] = [
    ...(cluster === faultFreeScenario.cluster ? [] : [{ cluster }]),
    ...(shutdownAt === undefined ? [] : [{ shutdownAt }]),
    ...(interruptAt === undefined ? [] : [{ interruptAt }]),
    ...(bus ? [{ bus }] : []),
    ...(seed === faultFreeScenario.seed ? [] : [{ seed }]),
  ];
  return [
    ...[...prerequisites].map(([name, course]): Fault => ({ of: 'prerequisite', name, course })),
    ...[...services].map(([unit, course]): Fault => ({ of: 'service', unit, course })),
    ...node.map((what): Fault => ({ of: 'node', what })),
  ];
}

function compose(faults: readonly Fault[]): RehearsalScenario {
  const scenario = Object.assign(
    {},
    faultFreeScenario,
    ...faults.map(fault => (fault.of === 'node' ? fault.what : {})),
  ) as RehearsalScenario;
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

function* simplerTimelines(course: PrerequisiteTimeline): Generator<PrerequisiteTimeline> {
  if (course.length > 0) yield [];
  if (course.length > 2) yield course.slice(course[course.length - 2]?.met === true ? -2 : -1);
  if (course.length > 1) yield course.slice(0, -1);
  for (const [index, turn] of course.entries())
    for (const at of rounderTimes(turn.at))
      if (at > (course[index - 1]?.at ?? -1)) yield course.with(index, { ...turn, at });
}

function* simplerServices(course: SimulatedServiceBehaviour): Generator<SimulatedServiceBehaviour> {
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
