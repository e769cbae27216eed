/** What `muster status` asks the node. */
import { isClusterDisabled } from '../boot/enabled.ts';
import { bootUnit as bootUnitName, fallbackNote, fallbackUnit } from '../boot/units.ts';
import { abandonedLockspace } from '../cluster/dlm.ts';
import { askLastWords } from '../cluster/logs.ts';
import { lastOfTheCluster } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { defaults } from '../config/fields.ts';
import { surroundings } from '../config/load-config.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { findObstacles } from '../diagnose/obstacles.ts';
import { heldByDisable } from '../engine/gate.ts';
import { guardUnit } from '../engine/guard.ts';
import { isFull } from '../findings/space.ts';
import { conditionOf } from '../kinds/spec.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { dateOf } from '../lib/iso-time.ts';
import type { Obstacle } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import type { NextBoot } from '../reboot/next-boot.ts';
import type { Report, ReportedPrerequisite } from '../report/report.ts';
import type { BootUnit, LiveDaemon, Recheck, StatusView } from './view.ts';
import { missedPrerequisites } from '../report/phrases/outcome.ts';
import { readinessOf } from '../services/known-services.ts';
import type { ClusterFacts, ReadinessLook } from '../services/readiness.ts';
import { isUp } from '../systemd/systemd.ts';
import { endOf, whyServiceDown } from '../systemd/failures.ts';
import type { Call } from '../cli/context.ts';
import { guardOf } from '../control/load.ts';
import { askNextBoot } from './next-boot.ts';

// The daemons and the boot unit as they are at this moment.

/** What is shown when the file cannot be read: the cluster's own daemons that are installed. */
async function usualServices({ files }: Pick<Ports, 'files'>): Promise<string[]> {
  const { pcsd } = await surroundings(files);
  return ['corosync.service', 'pacemaker.service', ...(pcsd ? ['pcsd.service'] : [])];
}

interface Looking {
  readonly call: Call;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** How long to wait for a service before it counts as hanging. */
  readonly patience: Milliseconds;
}

type Live = Pick<StatusView, 'daemons' | 'finished' | 'cluster' | 'bootUnit' | 'obstacles'>;

/** At all of them at the same time. */
export async function lookAtUnits(config: Config | undefined, looking: Looking): Promise<Live> {
  const { call, ports, signal } = looking;
  const units = config?.services.map(({ unit }) => unit) ?? (await usualServices(ports));
  const [bootUnit, fallback, lockspace, ...looks] = await Promise.all([
    call.options.user ? undefined : lookAtBootUnit(ports),
    call.options.user ? [] : lookAtFallback(ports),
    call.options.user ? undefined : abandonedLockspace(ports.files),
    ...units.map(unit => lookAtDaemon(unit, config, looking)),
  ]);
  const unitsWhere = (holds: (look: DaemonLook) => unknown) => looks.filter(holds).map(({ daemon }) => daemon.unit);
  // Each service knows another part.
  const facts = looks.flatMap(({ cluster }) => cluster ?? []);
  const known = Object.assign({}, ...facts) as ClusterFacts;
  const { quorate = null, waitForAll = null, dc = null, standby = null, maintenance = null } = known;
  const cluster = facts.length > 0 ? { quorate, waitForAll, dc, standby, maintenance } : undefined;
  const finished = unitsWhere(({ isFinished }) => isFinished);
  // A daemon that has just given no answer is not asked again.
  const answering = unitsWhere(
    ({ daemon, cluster }) => cluster ?? daemon.ready ?? (daemon.active === 'active' && !daemon.detail),
  );
  const view = looks.find(look => look.view)?.view;
  const obstacles = await findObstacles({ units: answering, view }, ports, signal);
  return {
    bootUnit,
    daemons: looks.map(({ daemon }) => daemon),
    finished,
    cluster,
    obstacles: lockspace ? [lockspace] : [...obstacles, ...fallback],
  };
}

/** Undefined unless the cluster runs on this node, because the rest of the status then says why it is down. */
export async function lookAtNextBoot(
  config: Config,
  { call, ports, signal }: Looking,
  known?: NextBoot,
): Promise<NextBoot | undefined> {
  const last = lastOfTheCluster(config.services.map(({ unit }) => unit));
  if (last === undefined || !call.isPrivileged || !isUp((await ports.systemd.list([last]))[0])) return undefined;
  return known ?? askNextBoot(call, config, { ports, signal, isThorough: false });
}

/** The unit fails when it has stepped in, and starts again with each start of muster.service. */
async function lookAtFallback({ systemd, files }: Ports): Promise<Obstacle[]> {
  const [state] = await systemd.list([fallbackUnit]);
  if (state?.activeState !== 'failed') return [];
  const noted = await readFallbackNote(files);
  return noted.length > 0 ? noted : fellBack(`${fallbackUnit} has failed`);
}

/** Needs no D-Bus, which may be why muster could not run. The fallback removes its note when it starts again. */
export async function readFallbackNote(files: Pick<Ports['files'], 'read'>): Promise<Obstacle[]> {
  const note = (await files.read(fallbackNote).catch(() => undefined))?.trim();
  return note ? fellBack(note) : [];
}

function fellBack(message: string): Obstacle[] {
  const remedy = 'see why: journalctl -b -u muster -u muster-fallback; repair that; then: systemctl restart muster';
  return [{ code: 'fell-back', severity: 'warning', effect: 'muster could not run', blocks: false, message, remedy }];
}

async function lookAtBootUnit({ systemd }: Pick<Ports, 'systemd'>): Promise<BootUnit> {
  const details = await systemd.details(bootUnitName);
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
  readonly view?: ReadinessLook['view'];
  readonly cluster?: ClusterFacts | undefined;
}

async function lookAtDaemon(unit: string, config: Config | undefined, looking: Looking): Promise<DaemonLook> {
  const { call, ports, patience } = looking;
  const state = await ports.systemd.unit(unit);
  const enabled = state.unitFileState || state.loadState;
  const daemon = { unit, active: state.activeState, enabled, ready: undefined, detail: '' };
  if (state.activeState === 'inactive') {
    // Once it is down, systemd may have forgotten that it ran at all. It only remembers a failure for sure.
    const { type, remainAfterExit, result } = (await ports.systemd.details(unit)).service ?? {};
    return { daemon, isFinished: type === 'oneshot' && !remainAfterExit && result === 'success' };
  }
  if (state.activeState === 'failed') {
    const lastWords = await askLastWords(ports, await ports.systemd.details(unit), looking.signal);
    return { daemon: { ...daemon, ...(lastWords !== undefined && { lastWords }) } };
  }
  // Only a start checks the file's own `ready`: a resource may have moved since, and a command may be expensive.
  const hasOwn = config?.services.find(service => service.unit === unit)?.ready !== undefined;
  const requireQuorum = config?.stack.requireQuorum ?? false;
  const readiness = isUp(state) && !hasOwn ? readinessOf(unit, ports, { requireQuorum }) : undefined;
  if (readiness === undefined) return { daemon };
  const look = await inTime(looking, ({ signal }) => readiness.look(signal));
  const cluster = look?.cluster;
  const reason = look?.reason ?? `no answer within ${formatDuration(patience)}: it hangs, or this node is too busy`;
  if (look?.status === 'met') return { daemon: { ...daemon, ready: true, detail: reason }, cluster, view: look.view };
  // The daemons answer only root. To others they seem not to be there.
  const isSeen = look?.status !== 'unknown' && call.isPrivileged;
  const unseen = call.isPrivileged ? 'muster cannot check it' : 'only root can check it';
  const detail = isSeen ? reason : `${unseen}: ${reason}`;
  return { daemon: { ...daemon, ready: isSeen ? false : undefined, detail }, cluster };
}

/** Ends a look that takes too long and returns undefined, because a missing answer is also a result. */
async function inTime<Seen>(looking: Looking, look: (bounded: Looking) => Promise<Seen>): Promise<Seen | undefined> {
  const { ports, signal, patience } = looking;
  const enough = new AbortController();
  try {
    const bounded = { ...looking, signal: AbortSignal.any([signal, enough.signal]) };
    const seen = await within(look(bounded), patience, ports.clock, signal);
    return seen === timedOut ? undefined : seen;
  } finally {
    enough.abort(new Error('the look is over'));
  }
}

// Checks whether the reason for the last run still holds, before `muster status` repeats it.

const patience: Milliseconds = 3000;

/** Empty if only another start can tell. */
export async function recheck(report: Report, config: Config, looking: Looking): Promise<Recheck[]> {
  const attempt = (look: (bounded: Looking) => Promise<Recheck | undefined>) =>
    inTime({ ...looking, patience }, look).catch(() => undefined);
  const looks = missedPrerequisites(report).map(async then => {
    const seen = await attempt(bounded => atPrerequisite(then, config, bounded));
    const fact = `${then.name} gave no answer now, and was not met in the last run: ${then.detail}`;
    return { name: then.name, ...(seen ?? { isResolved: false, fact }) };
  });
  if (looks.length > 0) return Promise.all(looks);
  const cause = await attempt(bounded => atCause(report, config, bounded));
  return cause ? [cause] : [];
}

async function atPrerequisite(then: ReportedPrerequisite, config: Config, looking: Looking): Promise<Recheck> {
  const { name } = then;
  const now = config.prerequisites.find(one => one.name === name);
  if (!now) return { isResolved: true, fact: `${name} is no longer in the file` };
  const { status, reason, hint } = await conditionOf(now.spec, now.polling, looking.ports).look(looking.signal);
  if (status === 'met') return { isResolved: true, fact: `${name} is met now` };
  return { isResolved: false, fact: reason === then.detail ? '' : `${name} is not met: ${reason}`, hint };
}

/** By the code of a cause. */
const needSpace: Readonly<Record<string, readonly string[]>> = {
  'disk-full': ['/var/lib/corosync', '/var/lib/pacemaker', '/var/log'],
  'shared-memory-full': ['/dev/shm'],
};

async function atCause(report: Report, config: Config, looking: Looking): Promise<Recheck | undefined> {
  const { outcome, events, diagnosis } = report;
  const { call, ports, signal } = looking;
  const overIf = (isResolved: boolean, fact: string) => ({ isResolved, fact: isResolved ? fact : '' });
  const heldBy = events.findLast(event => event.type === 'run-ended')?.heldBy;
  if (heldBy === guardUnit) {
    const guard = await guardOf(call, config)?.look();
    return overIf(guard?.held === undefined, 'the rejoin guard no longer holds this node');
  }
  if (heldBy === heldByDisable)
    return overIf(!(await isClusterDisabled(config, ports)), 'the cluster is enabled again');
  // The kernel command line and a request to stop last for the whole boot.
  if (outcome === 'held') return overIf(false, '');
  const unit = diagnosis?.units.find(({ unit }) => unit === diagnosis.culprit);
  if (unit && ['masked', 'not-found', 'bad-setting', 'error'].includes(unit.loadState))
    return overIf((await ports.systemd.unit(unit.unit)).loadState === 'loaded', `systemd can load ${unit.unit} now`);
  const ready = config.services.find(service => service.unit === unit?.unit)?.ready;
  if (ready && unit?.activeState === 'active') {
    const { status } = await conditionOf(ready, defaults.polling, ports).look(signal);
    return overIf(status === 'met', `${unit.unit} is ready now`);
  }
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
  const { diagnosis, repair } = await diagnose(ports, question, signal);
  const { cause } = diagnosis;
  return cause && repair ? { reason: `${cause.message} [${cause.code}]`, remedy: repair.remedy } : undefined;
}
