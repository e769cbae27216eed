/** What `muster status` asks the node. */
import { isClusterDisabled, startsTarget } from '../cluster/enabled.ts';
import type { Config } from '../config/config.ts';
import { defaults } from '../config/fields.ts';
import { surroundings } from '../config/load-config.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import { guardUnit } from '../engine/guard.ts';
import { isFull } from '../findings/space.ts';
import { conditionOf } from '../kinds/registry.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { dateOf } from '../lib/iso-time.ts';
import type { Ports } from '../ports.ts';
import type { Report, ReportedCluster, ReportedPrerequisite } from '../report/report.ts';
import type { BootUnit, LiveDaemon, SecondLook, StatusView } from '../report/status-view.ts';
import { missedPrerequisites } from '../report/words/outcome.ts';
import { readinessOf } from '../services/known-services.ts';
import { isCalm, type ClusterFacts, type Readiness, type ReadinessLook } from '../services/readiness.ts';
import { unitName } from '../setup/layout.ts';
import { isUp, type UnitDetails } from '../systemd/systemd.ts';
import { endOf, whyServiceDown } from '../systemd/why.ts';
import type { CliContext, CommonOptions } from './context.ts';
import { guardOf } from './load.ts';

// The daemons and the boot unit as they are at this moment.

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
    { units: answering.map(({ daemon }) => daemon.unit), calm: looks.some(({ calm }) => calm) },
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
  readonly calm?: boolean;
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
  if (look.status === 'met')
    return { daemon: { ...daemon, ready: true, detail: look.reason }, cluster: look.cluster, calm: isCalm(look) };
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

// Checks whether the reason for the last run still holds, before `muster status` repeats it.

const patience: Milliseconds = 3000;

/** Empty if only another start can tell. */
export async function lookAgain(report: Report, config: Config, looking: Looking): Promise<SecondLook[]> {
  const enough = new AbortController();
  const bounded = { ...looking, signal: AbortSignal.any([looking.signal, enough.signal]) };
  const inTime = async (look: Promise<SecondLook | undefined>) => {
    const seen = await within(look, patience, looking.ports.clock, looking.signal).catch(() => undefined);
    return seen === timedOut ? undefined : seen;
  };
  const looks = missedPrerequisites(report).map(async then => {
    const unchecked = {
      isOver: false,
      fact: `${then.name} gave no answer now, and was not met in the last run: ${then.detail}`,
    };
    return { name: then.name, ...((await inTime(atPrerequisite(then, config, bounded))) ?? unchecked) };
  });
  try {
    const seen = await Promise.all(looks.length > 0 ? looks : [inTime(atCause(report, config, bounded))]);
    return seen.filter(look => look !== undefined);
  } finally {
    enough.abort(new Error('the look is over'));
  }
}

async function atPrerequisite(
  then: ReportedPrerequisite,
  config: Config,
  { ports, signal }: Looking,
): Promise<SecondLook> {
  const { name } = then;
  const now = config.prerequisites.find(one => one.name === name);
  if (!now) return { isOver: true, fact: `${name} is no longer in the file` };
  const { status, reason, hint } = await conditionOf(now.spec, now.polling, ports).look(signal);
  if (status === 'met') return { isOver: true, fact: `${name} is met now` };
  return { isOver: false, fact: reason === then.detail ? '' : `${name} is not met: ${reason}`, hint };
}

/** By the code of a cause. */
const needSpace: Readonly<Record<string, readonly string[]>> = {
  'disk-full': ['/var/lib/corosync', '/var/lib/pacemaker', '/var/log'],
  'shared-memory-full': ['/dev/shm'],
};

async function atCause(
  { outcome, events, diagnosis }: Report,
  config: Config,
  { options, context, ports, signal }: Looking,
): Promise<SecondLook | undefined> {
  const overIf = (isOver: boolean, fact: string) => ({ isOver, fact: isOver ? fact : '' });
  const heldBy = events.findLast(event => event.type === 'run-ended')?.heldBy;
  if (heldBy === guardUnit)
    return overIf(
      (await guardOf(config, options, context)?.look())?.held === undefined,
      'the rejoin guard no longer holds this node',
    );
  if (heldBy === startsTarget)
    return overIf(!(await isClusterDisabled(config, ports.files)), 'the cluster is enabled again');
  // The kernel command line and a request to stop last for the whole boot.
  if (outcome === 'held') return overIf(false, '');
  const unit = diagnosis?.units.find(({ unit }) => unit === diagnosis.culprit);
  if (unit && ['masked', 'not-found', 'bad-setting', 'error'].includes(unit.loadState))
    return overIf((await ports.systemd.unit(unit.unit)).loadState === 'loaded', `systemd can load ${unit.unit} now`);
  const ready = config.services.find(service => service.unit === unit?.unit)?.ready;
  if (ready && unit?.activeState === 'active')
    return overIf(
      (await conditionOf(ready, defaults.polling, ports).look(signal)).status === 'met',
      `${unit.unit} is ready now`,
    );
  const folders = needSpace[diagnosis?.cause?.code ?? ''];
  if (folders === undefined) return undefined;
  const full = await Promise.all(folders.map(folder => isFull(folder, ports.files)));
  return overIf(!full.includes(true), 'there is free space now');
}

/** A service may fail seconds after a run, as when the confirmation of this node's fencing comes late. */
export async function lookAtFall(
  report: Report,
  daemons: StatusView['daemons'],
  { ports, signal }: Looking,
): Promise<StatusView['fall']> {
  const worked = report.services.filter(({ state }) => state === 'ready').map(({ unit }) => unit);
  const culprit = daemons.find(({ unit, active }) => active === 'failed' && worked.includes(unit))?.unit;
  if (culprit === undefined || report.exitCode !== 0) return undefined;
  const question = { reason: '', culprit, services: worked, since: dateOf(report.startedAt) };
  const {
    diagnosis: { cause },
    remedy,
  } = await diagnose(ports, question, signal);
  return cause && remedy ? { why: `${cause.message} [${cause.code}]`, remedy: remedy.todo } : undefined;
}
