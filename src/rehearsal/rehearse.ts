/** `muster up` in virtual time: the same engine, on a virtual node, as fast as the machine can. */
import type { Config, Service } from '../config/config.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import type { EventSink } from '../engine/event.ts';
import { run } from '../engine/run.ts';
import { apply, initialState, type RunState } from '../engine/state.ts';
import type { Stop } from '../engine/stop.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import type { Report } from '../report/report.ts';
import { toReport } from '../report/to-report.ts';
import {
  corosyncConf,
  peerAddresses,
  propOf,
  remotePort,
  unitsOf,
  withoutContents,
  type Prop,
  type Stage,
} from './props.ts';
import { metAtOnce, usualService, type Course, type Scenario } from './scenario.ts';
import { createVirtualClock, type VirtualClock } from './virtual/clock.ts';
import { answerForCluster, clusterTargets, daemons, healthy, type Cluster } from './virtual/cluster.ts';
import { createVirtualHost } from './virtual/host.ts';
import { createVirtualSystemd, type VirtualRequest, type VirtualSystemd } from './virtual/systemd.ts';
import type { VirtualUnit } from './virtual/unit.ts';

export interface Rehearsal {
  readonly report: Report;
  readonly state: RunState;
  readonly exitCode: number;
  /** What systemd was asked for, and when it heard of it. */
  readonly requests: readonly VirtualRequest[];
  /** The services that are active when the run has ended. */
  readonly active: readonly string[];
}

export interface RehearsalOptions {
  readonly host: string;
  readonly version: string;
  /** What the wall clock says when the rehearsed run begins. */
  readonly startedAt: Date;
  readonly sinks?: readonly EventSink[];
}

/** Touches nothing real. Comes out the same for the same file, scenario and options. */
export async function rehearse(file: Config, scenario: Scenario, options: RehearsalOptions): Promise<Rehearsal> {
  const { host, version, startedAt, sinks = [] } = options;
  const { ports, clock, systemd, config } = createVirtualNode(file, scenario, startedAt);
  let state = initialState;
  let stop: Stop | undefined;
  if (scenario.interruptAt !== undefined) clock.schedule(scenario.interruptAt, () => stop?.request('SIGTERM'));
  const { exitCode } = await clock.run(
    run({
      config,
      ports,
      examiner: { diagnose, findObstacles },
      identity: { host, bootId: 'rehearsal', trigger: 'rehearsal', pid: 0, version },
      dryRun: false,
      sinks: [event => (state = apply(state, event)), ...sinks],
      onBegin: order => (stop = order),
    }),
  );
  const active = systemd.activeUnits(config.services.map(({ unit }) => unit));
  systemd.close();
  const report = toReport(state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  return { report, state, exitCode, requests: systemd.requests, active };
}

// The stage of a rehearsal: a virtual node for a file and a scenario.

export interface VirtualNode {
  readonly ports: Ports;
  readonly clock: VirtualClock;
  readonly systemd: VirtualSystemd;
  /** The file as it can be rehearsed: see {@link withoutContents}. */
  readonly config: Config;
}

/** With everything that the scenario says set to happen. `startedAt`: the wall clock at the beginning. */
function createVirtualNode(file: Config, scenario: Scenario, startedAt: Date): VirtualNode {
  const config = rehearsable(file);
  const clock = createVirtualClock(startedAt);
  const host = createVirtualHost({
    clock,
    random: seededRandom(scenario.seed),
    // Logs and the tools of diagnosis: nothing went on here that they could tell of.
    otherCommands: ([program]) => ({ exitCode: program === 'ping' ? 1 : 0 }),
  });
  const courseOf = (name: string) => scenario.prerequisites.get(name) ?? metAtOnce;
  const systemd = createVirtualSystemd(
    clock,
    byName([
      ...clusterTargets,
      ...config.prerequisites.flatMap(({ name, spec }) => unitsOf(spec, courseOf(name))),
      ...config.services.flatMap(({ ready }) => (ready ? unitsOf(ready, metAtOnce) : [])),
      ...config.services.map(service => unitOf(service, scenario)),
    ]),
  );
  const stage: Stage = {
    ...{ host, systemd, addresses: [], routes: new Set(), resources: new Set() },
    cluster: clusterOf(scenario),
  };
  host.files.put('/proc/cmdline', { text: 'quiet' });
  host.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  host.files.put('/etc/corosync/corosync.conf', { text: corosyncConf(peersIn(config)) });
  host.files.remove('/run/systemd/container');
  host.files.remove('/run/udev/control');
  // Peers that are missing from the cluster are off, unless a prerequisite sees them.
  for (const address of peerAddresses) host.network.set(`${address}:2224`, 'silent');
  answerForCluster(host, systemd, stage.cluster);

  for (const { name, spec } of config.prerequisites) play(courseOf(name), propOf(spec, stage), clock);
  for (const service of config.services) {
    const prop = propOfReady(service, stage);
    if (!prop) continue;
    const delay = scenario.services.get(service.unit)?.ready ?? 0;
    whileActive(service.unit, delay, prop, stage);
  }
  if (scenario.shutdownAt !== undefined) clock.schedule(scenario.shutdownAt, () => systemd.shutDown());
  if (scenario.bus) {
    clock.schedule(scenario.bus.lostAt, () => systemd.loseBus());
    clock.schedule(scenario.bus.backAt, () => systemd.restoreBus());
  }
  return { ports: { ...host, systemd }, clock, systemd, config };
}

function rehearsable(file: Config): Config {
  return {
    ...file,
    prerequisites: file.prerequisites.map(each => ({ ...each, spec: withoutContents(each.spec) })),
    services: file.services.map(each => ({ ...each, ready: each.ready && withoutContents(each.ready) })),
  };
}

/** The last one of a name wins: a service is more than a unit that is waited for. */
function byName(units: readonly VirtualUnit[]): VirtualUnit[] {
  return [...new Map(units.map(unit => [unit.name, unit])).values()];
}

function unitOf({ unit }: Service, scenario: Scenario): VirtualUnit {
  const known: VirtualUnit = Object.values(daemons).find(({ name }) => name === unit) ?? { name: unit };
  const { fails, takes, dies } = scenario.services.get(unit) ?? usualService;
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

function clusterOf({ services, cluster }: Scenario): Cluster {
  const ready = (unit: string) => services.get(unit)?.ready;
  const pcsd = ready('pcsd.service') === Infinity ? 'connection refused' : healthy.pcsd;
  return { ...healthy, ...cluster, joins: ready('pacemaker.service') ?? healthy.joins, pcsd };
}

/** As many as any prerequisite waits for, and at least a second node. */
function peersIn({ prerequisites }: Config): number {
  const wanted = JSON.stringify(prerequisites.map(({ spec }) => spec)).matchAll(/"peers":(\d+)/g);
  return Math.min(peerAddresses.length, Math.max(1, ...Array.from(wanted, ([, count]) => Number(count))));
}

/** Not met before the first turn. */
function play(course: Course, prop: Prop, clock: VirtualClock): void {
  if (course[0]?.at !== 0) prop(false);
  for (const { at, met, fails } of course) {
    if (at === 0) prop(met, fails);
    else clock.schedule(at, () => prop(met, fails));
  }
}

/** What is there once the service works; undefined: {@link answerForCluster} knows. */
function propOfReady({ unit, ready }: Service, stage: Stage): Prop | undefined {
  if (ready) return propOf(ready, stage);
  return unit === 'pacemaker_remote.service' ? remotePort(stage) : undefined;
}

function whileActive(unit: string, delay: Milliseconds, prop: Prop, { host, systemd }: Stage): void {
  let cancel: (() => void) | undefined;
  prop(false);
  systemd.watch(
    unit,
    ({ activeState }) => {
      if (activeState === 'active') {
        if (delay !== Infinity) cancel ??= host.clock.schedule(delay, () => prop(true));
        return;
      }
      cancel?.();
      cancel = undefined;
      prop(false);
    },
    new AbortController().signal,
  );
}

/** Numbers in [0, 1) that are the same for the same seed (mulberry32). Not for secrets. */
export function seededRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
