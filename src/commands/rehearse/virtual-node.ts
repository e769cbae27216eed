/**
 * Builds the node for a simulated `muster up`: its clock, its systemd units, and the timers that make prerequisites met
 * or unmet.
 */
import type { Config, Service } from '../../config/config.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { listChildSpecs, listLeafSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import type { StartupRunOptions } from '../../start/run/begin-run.ts';
import { mountUnitName } from '../../system/systemd/unit-name.ts';
import {
  defaultServiceBehaviour,
  metAtOnceTimeline,
  type PrerequisiteTimeline,
  type RehearsalScenario,
} from './scenario.ts';
import { createVirtualClock, type VirtualClock } from './virtual/clock.ts';
import { createVirtualSystemd, type VirtualSystemd } from './virtual/systemd.ts';
import type { VirtualStartBehaviour, VirtualUnitDefinition } from './virtual/unit.ts';

export interface VirtualNode {
  readonly config: Config;
  readonly scenario: RehearsalScenario;
  readonly clock: VirtualClock;
  readonly systemd: VirtualSystemd;
  readonly random: () => number;
}

/**
 * The configuration for a simulated `muster up`, and the fakes that replace the real machine, its checks and its
 * diagnosis.
 */
export type SimulatedRunFakes = Pick<StartupRunOptions, 'config' | 'ports' | 'probes' | 'advisor'>;

/**
 * A function that makes a simulated prerequisite met or unmet. With `fails`, the units that the prerequisite waits for
 * fail instead of stopping.
 */
export type SetPrerequisiteMet = (met: boolean, fails?: boolean) => void;

type UnitSettings = Extract<ConditionSpec, { kind: 'unit' }>['settings'];

export function buildVirtualNode(config: Config, scenario: RehearsalScenario, startedAt: Date): VirtualNode {
  const clock = createVirtualClock(startedAt);
  const units = [
    ...virtualClusterTargets,
    ...config.prerequisites.flatMap(({ name, spec }) => buildAwaitedUnits(spec, scenario.prerequisites.get(name))),
    ...config.services.flatMap(({ ready }) => (ready ? buildAwaitedUnits(ready) : [])),
    ...config.services.map(service => buildServiceUnit(service, scenario)),
  ];
  // If a unit is both a prerequisite and a service that muster starts, the simulation uses the service's definition,
  // which comes later in the list.
  const systemd = createVirtualSystemd(clock, [...new Map(units.map(unit => [unit.name, unit])).values()]);
  return { config, scenario, clock, systemd, random: createSeededRandom(scenario.seed) };
}

export type VirtualDaemonName = 'corosync' | 'pacemaker' | 'pcsd';

/**
 * The simulated units of corosync, pacemaker and pcsd, as Debian's packages define them, with rounded start durations.
 */
export const virtualDaemonUnits: Readonly<Record<VirtualDaemonName, VirtualUnitDefinition>> = {
  corosync: {
    name: 'corosync.service',
    starts: [{ takes: 300 }],
    requires: ['network-online.target'],
    after: ['network-online.target'],
    conditions: [{ type: 'ConditionKernelCommandLine', parameter: 'nocluster', negated: true }],
  },
  pacemaker: {
    name: 'pacemaker.service',
    type: 'simple',
    requires: ['corosync.service'],
    wants: ['resource-agents-deps.target'],
    after: ['corosync.service', 'time-sync.target', 'resource-agents-deps.target'],
    timeoutStop: 1_800_000,
  },
  pcsd: { name: 'pcsd.service', starts: [{ takes: 1700 }], after: ['network-online.target'] },
};

/** The simulated systemd targets that corosync, pacemaker and pcsd pull in or are ordered after. */
export const virtualClusterTargets: readonly VirtualUnitDefinition[] = [
  { name: 'network-online.target', initially: 'active' },
  { name: 'resource-agents-deps.target', initially: 'active' },
  { name: 'time-sync.target' },
];

function buildServiceUnit({ unit }: Service, scenario: RehearsalScenario): VirtualUnitDefinition {
  const known: VirtualUnitDefinition = Object.values(virtualDaemonUnits).find(({ name }) => name === unit) ?? {
    name: unit,
  };
  const { fails, takes, dies } = scenario.services.get(unit) ?? defaultServiceBehaviour;
  const usual = known.starts?.[0] ?? {};
  const start = {
    ...usual,
    ...(takes === undefined ? {} : { takes }),
    ...(dies === undefined ? {} : { dies: { after: dies, signal: 9 } }),
  };

  const failure = { ...(start.takes === undefined ? {} : { takes: start.takes }), ends: { exitStatus: 1 } };
  const starts = fails === Infinity ? [failure] : [...Array.from({ length: fails }, () => failure), start];
  return { ...known, starts };
}

/**
 * Returns the simulated systemd units that a prerequisite waits for. With `start: true`, the unit's start takes until
 * the time at which the scenario makes the prerequisite met.
 */
function buildAwaitedUnits(spec: ConditionSpec, course = metAtOnceTimeline): VirtualUnitDefinition[] {
  return listLeafSpecs(spec).flatMap(({ kind, settings }): VirtualUnitDefinition[] => {
    const mount = kind === 'mount' && mountUnitName(settings.mount);
    if (kind !== 'unit') return mount ? [{ name: mount }] : [];
    const { unit: name, state, start } = settings;
    const type = state === 'finished' ? 'oneshot' : 'simple';
    if (state === 'inactive') return [{ name, type, initially: 'active' }];
    return [{ name, type, ...(start && { starts: [buildFirstStart(course), {}], timeoutStart: Infinity }) }];
  });
}

/**
 * True if a prerequisite waits for a systemd unit to run. Only such a prerequisite can have a `fails:` entry in a
 * scenario.
 */
export function waitsForRunningUnit(spec: ConditionSpec): boolean {
  if (spec.kind === 'unit') return spec.settings.state !== 'inactive';
  return spec.kind !== 'not' && listChildSpecs(spec).some(waitsForRunningUnit);
}

function buildFirstStart([first]: PrerequisiteTimeline): VirtualStartBehaviour {
  if (first?.fails) return { takes: first.at, ends: { exitStatus: 1 } };
  return first === undefined ? { ends: 'never' } : { takes: first.at };
}

export function createUnitPrerequisiteSetter(
  { unit, state, start }: UnitSettings,
  { systemd }: Pick<VirtualNode, 'systemd'>,
): SetPrerequisiteMet {
  let untouched = start === true;
  return (met, fails = false) => {
    // With `start: true`, the simulation leaves the unit's first start to muster, as on a real node.
    if (untouched) {
      untouched = !met && !fails;
      return;
    }
    if (met === (state !== 'inactive')) systemd.administrator.start(unit);
    else if (fails) systemd.fail(unit);
    else systemd.administrator.stop(unit);
  };
}

/**
 * Schedules when each prerequisite, and each service's `ready:` check, becomes met or unmet, as the scenario
 * prescribes.
 */
export function schedulePrerequisiteTimelines(
  node: VirtualNode,
  createSetter: (spec: ConditionSpec) => SetPrerequisiteMet,
): void {
  const { config, scenario, clock } = node;
  for (const { name, spec } of config.prerequisites) {
    const set = createSetter(spec);
    const course = scenario.prerequisites.get(name) ?? metAtOnceTimeline;
    // A prerequisite begins as unmet, unless the scenario has an entry for it at time 0.
    if (course[0]?.at !== 0) set(false);
    for (const { at, met, fails } of course) {
      if (at === 0) set(met, fails);
      else clock.schedule(at, () => set(met, fails));
    }
  }

  for (const { unit, ready } of config.services)
    if (ready) setMetWhileUnitActive(unit, scenario.services.get(unit)?.ready ?? 0, createSetter(ready), node);
}

/** Makes a simulated check succeed from `delay` after the unit becomes active until the unit goes down. */
export function setMetWhileUnitActive(
  unit: string,
  delay: Milliseconds,
  set: SetPrerequisiteMet,
  { clock, systemd }: VirtualNode,
): void {
  let cancel: (() => void) | undefined;
  const follow = (isActive: boolean) => {
    if (!isActive) {
      cancel?.();
      cancel = undefined;
      set(false);
    } else if (delay === 0) set(true);
    else if (delay !== Infinity) cancel ??= clock.schedule(delay, () => set(true));
  };

  follow(false);
  systemd.watch(unit, ({ activeState }) => follow(activeState === 'active'), new AbortController().signal);
}

/** Returns a generator (mulberry32) of numbers in [0, 1), which repeat for the same seed. Do not use it for secrets. */
export function createSeededRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
