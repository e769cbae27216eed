/** Schedules: what happens to a node in virtual time, and what must come of it. */
import { expect, test } from 'vitest';
import { listServicesAfterDaemons } from '../../../src/cluster/unit-names.ts';
import { diagnoseFailure } from '../../../src/advice/causes/diagnosis.ts';
import { findClusterObstacles } from '../../../src/advice/checks/run.ts';
import type { VirtualDaemonName } from '../../../src/commands/rehearse/virtual-node.ts';
import type { Config, Service } from '../../../src/config/config.ts';
import { findDeferredPrerequisites } from '../../../src/config/deferred-prerequisites.ts';
import { configDefaults } from '../../../src/config/fields-and-defaults.ts';
import { createDefaultService } from '../../../src/config/parse/parse-entries.ts';
import type { Finding } from '../../../src/lib/messages/findings/findings.ts';
import type { RunEvent, RunTrigger } from '../../../src/start/events/run-event.ts';
import { applyRunEvent, initialRunState, type RunState } from '../../../src/start/events/run-state.ts';
import type { StartupRunOptions } from '../../../src/start/run/begin-run.ts';
import type { RunResult } from '../../../src/start/run/end-run.ts';
import { runStartup } from '../../../src/start/run/run.ts';
import type { Cluster } from '../../harnesses/simulation/cluster.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { defectsOf } from './defects.ts';
import { isMetAt, prerequisiteOf, type Need } from './needs.ts';
import { ms, seconds } from './times.ts';
import { watchPorts, type Request, type WatchfulPorts } from './watchful-ports.ts';
import { createWorld, type World } from './world.ts';

export interface Schedule {
  readonly title: string;
  readonly needs?: Readonly<Record<string, Need>>;
  /** What differs from the daemons of Debian. */
  readonly daemons?: Partial<Record<VirtualDaemonName, Partial<VirtualUnit>>>;
  readonly units?: readonly VirtualUnit[];
  readonly cluster?: Partial<Cluster>;
  readonly cmdline?: string;
  /** The value of every random number. Default: 0.5. */
  readonly random?: number;
  readonly deadline?: string;
  readonly onUnmet?: Config['onUnmet'];
  readonly stack?: Partial<Config['stack']>;
  readonly stopAfterPacemaker?: readonly string[];
  readonly publish?: boolean;
  /** Of all services; backoff without jitter. */
  readonly service?: Partial<Service>;
  /** The services and their order, or what differs of one. Default: corosync, pacemaker, pcsd. */
  readonly services?: readonly (string | ({ readonly unit: string } & Partial<Service>))[];
  readonly dryRun?: boolean;
  /** Default: by hand, with an `attempt` at boot. */
  readonly trigger?: RunTrigger;
  /** The number of this invocation of muster.service. */
  readonly attempt?: number;
  /** How long the earlier invocations have taken. */
  readonly tried?: string;
  /** What happens before muster runs. */
  readonly earlier?: (world: World) => Promise<void>;
  /** No stop up to this time is a request. */
  readonly stopsCountAfter?: string;
  /** The NRestarts of every service. */
  readonly restarts?: number;
  /** Names that are not waited for. */
  readonly without?: readonly string[];
  readonly findings?: (world: World) => Promise<readonly Finding[]>;
  /** By time. */
  readonly happens?: Readonly<Record<string, (world: World) => void>>;
  /** At each event of the run. */
  readonly onEvent?: (event: RunEvent, world: World) => void;
  /** Signals of systemd come late: what its requests did is not known at once. */
  readonly signalDelay?: string;

  /** All requests and the end: `3s start corosync`, `5.3s ready 0`. With corosync pacemaker is asked for, too; `start pacemaker` is when that is told. */
  readonly comes: readonly string[];
  /** What the reason of the end says. */
  readonly says?: RegExp;
  readonly advises?: RegExp;
  /** Some of the events, in this order: `prerequisite-lost data 3s`. */
  readonly tells?: readonly string[];
  /** Events that must not come: `gate-passed`. */
  readonly neverTells?: readonly string[];
}

export function schedules(all: readonly Schedule[]): void {
  test.each(all)('$title', async schedule => {
    const played = await play(schedule);
    expect(played.story).toEqual(schedule.comes);
    if (schedule.says) expect(played.result.reason).toMatch(schedule.says);
    if (schedule.advises) expect(played.result.advice).toMatch(schedule.advises);
    if (schedule.tells) expect(played.told.filter(line => schedule.tells?.includes(line))).toEqual(schedule.tells);
    for (const type of schedule.neverTells ?? [])
      expect(played.told.map(line => line.split(' ')[0])).not.toContain(type);
  });
}

function identityOf({
  attempt,
  tried = '0s',
  trigger = attempt === undefined ? 'manual' : 'boot',
}: Schedule): StartupRunOptions['identity'] {
  const again = attempt !== undefined &&
    attempt > 1 && { attempt: { number: attempt, triedMs: ms(tried), last: 'late' } };
  return { host: 'n1', bootId: 'boot', trigger, pid: 1, version: '1', ...again };
}

export interface Played {
  readonly result: RunResult;
  readonly story: readonly string[];
  /** Every event as `type subject time`. */
  readonly told: readonly string[];
  readonly state: RunState;
  readonly world: World;
}

/** Plays a schedule and holds it to what must be true of every run. */
export async function play(schedule: Schedule): Promise<Played> {
  const world = createWorld({ needs: {}, daemons: {}, units: [], cluster: {}, cmdline: 'quiet', ...schedule });
  const { clock } = world.host;
  const { restarts } = schedule;
  if (restarts !== undefined) world.ports.systemd.restarts = () => Promise.resolve(restarts);
  let state = initialRunState;
  const events: RunEvent[] = [];
  const told: string[] = [];
  const wrongs: string[] = [];
  const watchful: WatchfulPorts = watchPorts(
    world.ports,
    request => {
      const wrong = whatIsWrong(request, { schedule, world, state, watchful });
      if (wrong !== undefined) wrongs.push(`${seconds(request.at)} ${request.method} ${request.unit}: ${wrong}`);
    },
    () => configOf(schedule).services.some(({ unit }) => unit === 'corosync.service') && !world.isActive('corosync'),
  );
  scheduleChanges(schedule, world);
  if (schedule.earlier) await clock.run(schedule.earlier(world));
  const result = await clock.run(
    runStartup({
      config: configOf(schedule),
      ports: watchful.ports,
      advisor: { diagnose: diagnoseFailure, findObstacles: findClusterObstacles },
      identity: identityOf(schedule),
      dryRun: schedule.dryRun ?? false,
      stopsCountAfter: ms(schedule.stopsCountAfter ?? '0s'),
      sinks: [
        event => {
          state = applyRunEvent(state, event);
          events.push(event);
          told.push(lineOf(event));
          if (event.type === 'service-requested') watchful.tellRequested(event.unit);
          schedule.onEvent?.(event, world);
        },
      ],
      ...(schedule.without ? { without: { names: schedule.without, by: 'root' } } : {}),
      onBegin: (stop, adminRequests) => {
        world.stop = stop;
        world.adminRequests = adminRequests;
      },
      ...(schedule.findings ? { checkSetUp: () => schedule.findings?.(world) ?? Promise.resolve([]) } : {}),
    }),
    { describe: () => told.slice(-5).join('; ') },
  );
  const story = [
    ...watchful.requests.map(request => `${seconds(request.at)} ${request.method} ${shortName(request.unit)}`),
  ];
  story.push(`${seconds(clock.now())} ${result.outcome} ${result.exitCode}`);
  // What was given up may need this instant to notice, and calls to a lost bus an answer.
  world.systemd.restoreBus();
  await clock.advance(0);
  expect(wrongs).toEqual([]);
  expect(defectsOf(events)).toEqual([]);
  expect(state.end).toMatchObject({ outcome: result.outcome, exitCode: result.exitCode });
  expect(watchful.leftOpen()).toEqual([]);
  expect(world.host.files.watches).toBe(0);
  return { result, story, told, state, world };
}

interface Scene {
  readonly schedule: Schedule;
  readonly world: World;
  readonly state: RunState;
  readonly watchful: WatchfulPorts;
}

/** What must hold of each request, whatever the schedule. */
function whatIsWrong(
  { at, method, unit, together }: Request,
  { schedule, world, state, watchful }: Scene,
): string | undefined {
  if (schedule.dryRun) return 'a dry run requests nothing';
  if (method !== 'start') return undefined;
  if (world.stop?.signal.aborted) return 'the run has been stopped';
  if (watchful.outstanding.has(unit)) return 'its last start has not ended';
  const foundUp = state.services.rows().some(({ foundActive }) => foundActive);
  const behind = findDeferredPrerequisites(configOf(schedule));
  if (unit === 'corosync.service' && !foundUp && !watchful.expected.has(unit))
    return 'nothing was done ahead for its start';
  if (unit === 'corosync.service' && !together && isUsual(schedule) && !world.isActive('pacemaker'))
    return 'it is asked for without pacemaker';
  if (unit === 'corosync.service' && !foundUp) return whatIsUnmet(at, schedule, state, name => !behind.has(name));
  const required =
    listServicesAfterDaemons(configOf(schedule).services).find(service => service.unit === unit)?.requires ?? [];
  // Of this attempt of the stack.
  const before = watchful.requests.findLast(
    request => request.unit === unit && ['start', 'stop'].includes(request.method),
  );
  const isFirst = before?.method !== 'start';
  const unmet = isFirst ? whatIsUnmet(at, schedule, state, name => required.includes(name)) : undefined;
  if (unmet !== undefined) return unmet;
  const knowsAtOnce = schedule.signalDelay === undefined;
  if (unit === 'pacemaker.service' && knowsAtOnce && !world.isActive('corosync')) return 'corosync is not active';
  return undefined;
}

/** The services and units of Debian: nothing may keep corosync and pacemaker apart. */
function isUsual({ services, daemons: { corosync, pacemaker } = {} }: Schedule): boolean {
  return (
    !services &&
    !corosync?.conditions &&
    !corosync?.starts?.some(({ ends }) => ends === 'condition-unmet') &&
    !pacemaker?.requires &&
    !pacemaker?.after
  );
}

function whatIsUnmet(
  at: number,
  { needs = {} }: Schedule,
  state: RunState,
  counts: (name: string) => boolean,
): string | undefined {
  const unmet = Object.entries(needs).filter(([name, need]) => {
    if (need.options.required === false || !counts(name)) return false;
    const status = state.prerequisites.get(name)?.status;
    if (status === 'skipped') return false;
    return status !== 'met' || (!need.polled && !isMetAt(need, at));
  });
  return unmet.length > 0 ? `${unmet.map(([name]) => name).join(', ')} is not met` : undefined;
}

function scheduleChanges({ needs = {}, happens = {}, signalDelay }: Schedule, world: World): void {
  const { host, systemd } = world;
  for (const [name, { story }] of Object.entries(needs)) {
    for (const { at, step } of story) {
      if (at === 0) step(name, host, systemd);
      else host.clock.schedule(at, () => step(name, host, systemd));
    }
  }
  for (const [time, action] of Object.entries(happens)) host.clock.schedule(ms(time), () => action(world));
  if (signalDelay !== undefined) systemd.delaySignals(ms(signalDelay));
}

export function configOf(schedule: Omit<Schedule, 'title' | 'comes'>): Config {
  const {
    needs = {},
    deadline = '10min',
    onUnmet = 'first',
    stack,
    services = configDefaults.services,
    service,
  } = schedule;
  return {
    sources: ['/etc/muster/muster.yaml'],
    deadline: ms(deadline),
    bootWait: 90_000,
    onUnmet,
    prerequisites: Object.entries(needs).map(([name, need]) => prerequisiteOf(name, need)),
    services: services.map(entry => {
      const own = typeof entry === 'string' ? { unit: entry } : entry;
      const standard = createDefaultService(own.unit);
      return { ...standard, backoff: { ...standard.backoff, jitter: false }, ...service, ...own };
    }),
    stopAfterPacemaker: schedule.stopAfterPacemaker ?? [],
    stack: { ...configDefaults.stack, ...stack },
    rejoin: configDefaults.rejoin,
    fallback: configDefaults.fallback,
    publish: schedule.publish ?? configDefaults.publish,
  };
}

function lineOf(event: RunEvent): string {
  return `${event.type}${subjectOf(event)} ${seconds(event.at)}`;
}

function subjectOf(event: RunEvent): string {
  if ('name' in event) return ` ${event.name}`;
  return 'unit' in event ? ` ${shortName(event.unit)}` : '';
}

function shortName(unit: string): string {
  return unit.replace(/\.service$/, '');
}
