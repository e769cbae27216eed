import { corosync, managerOf, stopOrderTarget, writtenStopOrder } from '../cluster/units.ts';
import { prerequisiteUnits, unitsUnderTheCluster, type PrerequisiteUnit } from '../config/plan.ts';
import { isUp, type UnitFacts, type UnitState } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';
import type { RunContext } from './context.ts';
import { requestStart } from './job.ts';

/** Targets that corosync and pacemaker pull in: started early, so that nothing of theirs is queued at the gate. */
const pulledIn = ['network-online.target', stopOrderTarget];

/**
 * What systemd itself would still make the cluster's units wait for. If corosync were requested while a job is queued
 * ahead of pacemaker, corosync would vote alone for as long as that job takes.
 */
export interface Gate {
  /** The queued jobs ahead, as `time-sync.target/start`; empty: the gate is open. */
  blockers(): string[];
  /**
   * Stops waiting for the jobs of skipped units, and at the deadline for those of all units that are not required. True if
   * there were any, and no others.
   */
  giveUp(isDeadline: boolean): Promise<boolean>;
}

/**
 * Follows all that the services up to pacemaker (or pacemaker_remote) are ordered after or need, and starts the targets that they
 * pull in.
 */
export async function openGate(context: RunContext, details: ReadonlyMap<string, UnitFacts>): Promise<Gate> {
  const { board, config } = context;
  const services = config.services.map(service => service.unit);
  const manager = managerOf(config);
  const last = services.includes(manager) ? manager : corosync;
  const upToLast = services.slice(0, services.indexOf(last) + 1);
  const ahead = new Set(upToLast.flatMap(unit => details.get(unit)?.after ?? []));
  for (const unit of services) ahead.delete(unit);
  for (const unit of await onlyInStopOrder(context)) ahead.add(unit);
  // What still stops stands against a start of it: systemd would refuse that of pacemaker, with corosync up.
  const needed = upToLast.flatMap(unit => [
    ...(details.get(unit)?.requires ?? []),
    ...(details.get(unit)?.bindsTo ?? []),
  ]);
  const stops = new Set([...upToLast, ...needed].filter(unit => !ahead.has(unit)));
  await board.follow([...ahead, ...stops]);
  // systemd answers a request before it reports the job, so a requested unit counts as queued until the job has ended.
  const starting = new Set<string>();
  const targets = pulledIn.filter(target => ahead.has(target));
  await Promise.all(targets.map(target => startTarget(context, target, starting)));

  return {
    blockers: () => [
      ...[...ahead].flatMap(unit => {
        const job = board.get(unit)?.job ?? (starting.has(unit) ? { type: 'start' } : undefined);
        return job ? [`${unit}/${job.type ?? 'job'}`] : [];
      }),
      ...[...stops].filter(unit => isBeingStopped(board.get(unit))).map(unit => `${unit}/stop`),
    ],
    async giveUp(isDeadline) {
      const spare = await notNeeded(context, isDeadline);
      // If a service is ordered after the unit by itself, systemd would still hold that service back.
      for (const unit of upToLast.flatMap(service => details.get(service)?.after ?? [])) spare.delete(unit);
      const busy = [...ahead].filter(unit => board.get(unit)?.job !== undefined);
      if (spare.size === 0 || !(await startPast(busy, spare, context))) return false;
      for (const unit of busy) ahead.delete(unit);
      return true;
    },
  };
}

/** Without the units that `muster install` has not ordered, because their jobs may wait for muster. */
async function onlyInStopOrder({ config, ports }: RunContext): Promise<readonly string[]> {
  if (config.stopAfterPacemaker.length === 0) return [];
  const ordered = await ports.systemd.order(stopOrderTarget, 'after');
  return config.stopAfterPacemaker.filter(unit => ordered.includes(unit));
}

async function notNeeded({ config, ports, leftOut }: RunContext, isDeadline: boolean): Promise<Set<string>> {
  const named = prerequisiteUnits(config);
  const isSkipped = ({ prerequisite }: PrerequisiteUnit) => leftOut.has(prerequisite.name);
  const units = new Set(
    isDeadline
      ? [...unitsUnderTheCluster(config), ...(await writtenStopOrder(ports.files))]
      : named.filter(isSkipped).map(({ unit }) => unit),
  );
  for (const one of named) if (one.prerequisite.required && !one.alternative && !isSkipped(one)) units.delete(one.unit);
  return units;
}

/**
 * For systemd, a stop order is also a start order. So an optional unit whose start never ends would keep a node down
 * that starts without muster. Once the target is active, pacemaker does not wait, and the stop order still holds.
 */
async function startPast(busy: readonly string[], spare: ReadonlySet<string>, context: RunContext): Promise<boolean> {
  const { board, ports, stop, emit, dryRun } = context;
  const job = board.get(stopOrderTarget)?.job;
  const before = job ? await ports.systemd.jobsBefore(job.id) : [];
  const units = new Set([...busy, ...before.map(name => name.slice(0, name.lastIndexOf('/')))]);
  units.delete(stopOrderTarget);
  if (units.size === 0 || [...units].some(unit => !spare.has(unit))) return false;
  const argv = ['systemctl', 'start', '--job-mode=ignore-dependencies', stopOrderTarget];
  if (!dryRun && (await ports.commands.run(argv, { timeout: 25_000, signal: stop.signal })).exitCode !== 0)
    return false;
  for (const unit of units) {
    const message = `the start of ${unit} did not end, so muster stopped waiting for it`;
    const remedy = `see what it waits for: systemctl status ${typed(unit)}`;
    emit({ type: 'finding', finding: { code: 'job-given-up', severity: 'warning', message, remedy } });
  }
  return true;
}

/** A signal reports a job without its type. */
function isBeingStopped(state: UnitState | undefined): boolean {
  return state?.job !== undefined && (state.job.type === 'stop' || state.activeState === 'deactivating');
}

async function startTarget(context: RunContext, target: string, starting: Set<string>): Promise<void> {
  const { board, stop, emit, dryRun, wakeup } = context;
  const state = board.get(target);
  if (dryRun || isUp(state) || state?.job || state?.loadState !== 'loaded' || stop.signal.aborted) return;
  const request = await requestStart(context, target);
  if ('job' in request) {
    starting.add(target);
    const ended = () => {
      starting.delete(target);
      wakeup.poke();
    };
    request.job.ended.then(ended, ended);
    return;
  }
  emit({
    type: 'finding',
    finding: {
      code: 'target-refused',
      severity: 'warning',
      message: `${target}, which the cluster's units pull in, could not be started: ${request.refused.message}`,
      remedy: `see systemctl status ${target}`,
    },
  });
}
