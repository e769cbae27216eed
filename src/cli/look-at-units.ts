/** The daemons and the boot unit as they are at this moment. */
import type { Config } from '../config/config.ts';
import { surroundings } from '../config/load-config.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import { isUp } from '../systemd/unit-state.ts';
import { unitName } from '../install/places.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { timedOut, within } from '../lib/race.ts';
import type { Ports } from '../ports.ts';
import type { LiveDaemon } from '../report/live-daemon.ts';
import type { ReportedCluster } from '../report/report.ts';
import type { BootUnit, StatusView } from '../report/status-view.ts';
import { readinessOf } from '../services/known-services.ts';
import type { ClusterFacts, Readiness, ReadinessLook } from '../services/readiness.ts';
import type { UnitDetails } from '../systemd/systemd.ts';
import { endOf, whyServiceDown } from '../systemd/why.ts';
import type { CliContext, CommonOptions } from './context.ts';

/** What is shown when the file cannot be read: the cluster's own daemons that are installed. */
async function usualServices({ files }: Pick<Ports, 'files'>): Promise<string[]> {
  const { pcsd } = await surroundings(files);
  return ['corosync.service', 'pacemaker.service', ...(pcsd ? ['pcsd.service'] : [])];
}

export interface Looking {
  readonly options: CommonOptions;
  readonly context: CliContext;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** How long to wait for a service before it counts as hanging. */
  readonly patience: Milliseconds;
}

type Live = Pick<StatusView, 'daemons' | 'finished' | 'cluster' | 'bootUnit' | 'obstacles'>;

/** At all of them at the same time. */
export async function lookAtUnits(config: Config | undefined, looking: Looking): Promise<Live> {
  const units = config?.services.map(({ unit }) => unit) ?? (await usualServices(looking.ports));
  const [bootUnit, ...looks] = await Promise.all([
    looking.options.user === true ? undefined : lookAtBootUnit(looking.ports),
    ...units.map(unit => lookAtDaemon(unit, config, looking)),
  ]);
  const facts = looks.flatMap(({ cluster }) => cluster ?? []);
  const cluster = facts.length > 0 ? clusterOf(facts) : undefined;
  const finished = looks.flatMap(({ daemon, isFinished }) => (isFinished === true ? [daemon.unit] : []));
  // A daemon that has just given no answer is not asked again.
  const answering = looks.filter(
    ({ daemon, cluster }) => cluster !== undefined || (daemon.active === 'active' && daemon.detail === ''),
  );
  const obstacles = await findObstacles(
    answering.map(({ daemon }) => daemon.unit),
    looking.ports,
    looking.signal,
  );
  return { bootUnit, daemons: looks.map(({ daemon }) => daemon), finished, cluster, obstacles };
}

async function lookAtBootUnit({ systemd }: Pick<Ports, 'systemd'>): Promise<BootUnit> {
  const details = await systemd.details(unitName);
  const { loadState, unitFileState, activeState, subState, job, inactiveEnterAt } = details;
  return {
    isInstalled: loadState === 'loaded',
    isEnabled: unitFileState.startsWith('enabled'),
    active: activeState,
    isStarting:
      activeState === 'activating' || (job !== undefined && activeState !== 'active') || subState === 'auto-restart',
    failure:
      activeState === 'failed'
        ? { exitStatus: endOf(details).exitStatus || undefined, how: whyServiceDown(details).fact, at: inactiveEnterAt }
        : undefined,
  };
}

interface DaemonLook {
  readonly daemon: LiveDaemon;
  readonly isFinished?: boolean;
  readonly cluster?: ClusterFacts | undefined;
}

async function lookAtDaemon(unit: string, config: Config | undefined, looking: Looking): Promise<DaemonLook> {
  const { options, context, ports } = looking;
  const details = await ports.systemd.unit(unit);
  const daemon = { unit, active: details.activeState, enabled: details.unitFileState || details.loadState };
  if (details.activeState === 'inactive') {
    const isFinished = endsWithItsWork(await ports.systemd.details(unit));
    return { daemon: { ...daemon, ready: undefined, detail: '' }, isFinished };
  }
  // What the file itself calls ready is asked at the start alone: a resource may have moved on since, and a command have its price.
  const hasOwn = config?.services.find(service => service.unit === unit)?.ready !== undefined;
  const requireQuorum = config?.stack.requireQuorum ?? false;
  const readiness = isUp(details) && !hasOwn ? readinessOf(unit, ports, { requireQuorum }) : undefined;
  if (readiness === undefined) return { daemon: { ...daemon, ready: undefined, detail: '' } };
  const look = await lookWithin(readiness, looking);
  if (look.status === 'met') return { daemon: { ...daemon, ready: true, detail: look.reason }, cluster: look.cluster };
  // The daemons answer root: to others they seem not to be there.
  const isSeen = look.status !== 'unknown' && (context.system.userId === 0 || options.user === true);
  const detail = isSeen ? look.reason : `cannot be told${withoutRoot(options, context)}: ${look.reason}`;
  return { daemon: { ...daemon, ready: isSeen ? false : undefined, detail }, cluster: look.cluster };
}

/** Once it is down systemd may have forgotten that it ran at all: only a failure is remembered for sure. */
function endsWithItsWork({ service }: UnitDetails): boolean {
  return service?.type === 'oneshot' && !service.remainAfterExit && service.result === 'success';
}

/** Limits the time of a check, because a missing answer is also a result. */
async function lookWithin(
  readiness: Readiness,
  { ports: { clock }, signal, patience }: Looking,
): Promise<ReadinessLook> {
  const enough = new AbortController();
  try {
    const look = await within(readiness.look(AbortSignal.any([signal, enough.signal])), patience, clock, signal);
    if (look !== timedOut) return look;
    return {
      status: 'unmet',
      reason: `no answer within ${formatDuration(patience)}: it hangs, or this node is too busy`,
    };
  } finally {
    enough.abort(new Error('the look is over'));
  }
}

/** Each service knows another part. */
function clusterOf(facts: readonly ClusterFacts[]): ReportedCluster {
  const {
    quorate = null,
    waitForAll = null,
    dc = null,
    standby = null,
    maintenance = null,
  } = Object.assign({}, ...facts) as ClusterFacts;
  return { quorate, waitForAll, dc, standby, maintenance };
}

function withoutRoot({ user }: CommonOptions, { system }: CliContext): string {
  return system.userId === 0 || user === true ? '' : ' without root';
}
