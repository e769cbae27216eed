/** Finds the jobs that wait behind the gate, and what their units have to do with the cluster. */
import { behindTheCluster, clusterDaemons, qdevice } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { walk } from '../lib/graph.ts';
import { startersOf, type ListedJob, type Systemd, type UnitFacts } from '../systemd/systemd.ts';
import type { ParkedUnit, Role } from './parked-list.ts';
import { gateUnit } from './units.ts';

export type Services = readonly Pick<Service, 'unit' | 'evenIfHeld'>[];

/** Maps each unit to the jobs that wait for its job. */
export type JobGraph = ReadonlyMap<string, readonly ListedJob[]>;

export interface QueuedUnit extends ParkedUnit {
  readonly jobId: number;
  /** True if a daemon pulls the unit in, as corosync does with sbd, so nobody has to request it again. */
  readonly comesWithDaemon: boolean;
  /** True if the gate itself holds the unit back, and not only another job behind the gate. */
  readonly isAtGate: boolean;
  /** The running units that systemd stops when this one loses its job (BindsTo= without After=). */
  readonly boundBy: readonly string[];
}

/** The boot goes on through these targets of systemd (systemd.special(7)), so muster parks nothing beyond them. */
const ofTheBoot =
  /^(multi-user|graphical|default|basic|sysinit|timers|sockets|paths|getty(-pre)?|network(-pre|-online)?|(local|remote)-fs(-pre)?|(remote-)?cryptsetup|swap|nss-(user-)?lookup|time-(set|sync)|rpcbind|machines|boot-complete|cloud-(init|config)|resource-agents-deps)\.target$/;
/** One line of fstab can order these units after the cluster. An administrator must be able to log in all the same. */
const ofTheLogin =
  /^(systemd-(user-sessions|logind)|sshd?|dropbear|dbus(-broker)?|display-manager|(console-|container-|serial-)?getty(@.*)?|muster)\.(service|socket)$/;

/** Returns all jobs that wait for the gate, directly or through others. The graph is empty if the gate is open. */
export async function jobsBehindTheGate(systemd: Systemd): Promise<JobGraph> {
  const graph = new Map<string, readonly ListedJob[]>();
  const [gate] = await systemd.list([gateUnit]);
  if (gate?.job?.type !== 'start') return graph;

  const jobIds = new Map([[gateUnit, gate.job.id]]);
  const waitingFor = async (unit: string): Promise<string[]> => {
    const jobs = await systemd.jobsAfter(jobIds.get(unit) ?? 0);
    graph.set(unit, jobs);
    for (const job of jobs) jobIds.set(job.unit, job.id);
    return jobs.map(job => job.unit);
  };

  await walk([gateUnit], level => Promise.all(level.map(waitingFor)));
  return graph;
}

/** Returns the inactive units with a start job behind the gate, each after all that it waits for. */
export async function unitsBehindTheGate(graph: JobGraph, services: Services, systemd: Systemd): Promise<QueuedUnit[]> {
  const jobs = inStartOrder(graph, [gateUnit]).filter(({ type }) => type === 'start');
  const factsOf = askOnce(systemd);
  const later = behindTheCluster(services).filter(isOwn);
  const laterUnits = later.map(({ unit }) => unit);
  const [queued, needing, wanting, pullingLater] = await Promise.all([
    Promise.all(jobs.map(async job => ({ job, facts: await factsOf(job.unit) }))),
    reach(clusterDaemons, factsOf, ({ requiredBy, boundBy }) => [...requiredBy, ...boundBy]),
    reach(clusterDaemons, factsOf, startersOf),
    reach(laterUnits, factsOf, startersOf),
  ]);

  const own = new Set(services.filter(isOwn).map(({ unit }) => unit));
  const inQueue = new Set(jobs.map(({ unit }) => unit));
  const pulledIn = ({ wants, requires, bindsTo }: UnitFacts) =>
    [...wants, ...requires, ...bindsTo].filter(unit => inQueue.has(unit));
  const ownDaemons = clusterDaemons.filter(unit => own.has(unit));
  const withDaemons = await reach(ownDaemons, factsOf, pulledIn);

  // A unit is late if it pulls in a service that starts after pacemaker, or waits for a unit that does.
  const withLater = [...pullingLater].filter(unit => inQueue.has(unit) && !clusterDaemons.includes(unit));
  const late = new Set([...withLater, ...inStartOrder(graph, withLater).map(({ unit }) => unit)]);

  const roleOf = ({ name, requisite }: UnitFacts): Role => {
    if (own.has(name)) return 'own';
    if ([name, ...requisite].some(unit => needing.has(unit))) return 'needs';
    return wanting.has(name) || pullingLater.has(name) ? 'wants' : 'follows';
  };

  // Nothing could bring back a unit that refuses a manual start and that no other parked unit pulls in.
  const canReturn = (facts: UnitFacts) =>
    !facts.refuseManualStart || startersOf(facts).some(starter => inQueue.has(starter));

  return queued
    .filter(({ facts }) => ['inactive', 'failed'].includes(facts.activeState) && canReturn(facts))
    .map(({ job: { id, unit }, facts }) => ({
      unit,
      jobId: id,
      role: roleOf(facts),
      isLate: !own.has(unit) && late.has(unit),
      comesWithDaemon: withDaemons.has(unit) && !ownDaemons.includes(unit),
      isAtGate: graph.get(gateUnit)?.some(job => job.id === id) === true,
      boundBy: facts.boundBy.filter(other => !inQueue.has(other)),
    }));
}

/**
 * True if muster starts this service in its turn. pcsd starts by itself, and the quorum device comes with corosync,
 * however the cluster is started.
 */
function isOwn({ unit, evenIfHeld }: Services[number]): boolean {
  return !evenIfHeld && unit !== qdevice;
}

/**
 * Returns the jobs that wait for those of `firsts`, in their start order. systemd allows no cycle among jobs, so there
 * is such an order.
 */
function inStartOrder(graph: JobGraph, firsts: readonly string[]): ListedJob[] {
  const seen = new Set<string>();
  const lastFirst: ListedJob[] = [];

  const visit = (unit: string): void => {
    for (const job of graph.get(unit) ?? []) {
      if (seen.has(job.unit) || ofTheBoot.test(job.unit) || ofTheLogin.test(job.unit)) continue;
      seen.add(job.unit);
      visit(job.unit);
      lastFirst.push(job);
    }
  };

  firsts.forEach(visit);
  return lastFirst.reverse();
}

type FactsOf = (unit: string) => Promise<UnitFacts>;

function askOnce(systemd: Systemd): FactsOf {
  const asked = new Map<string, Promise<UnitFacts>>();
  return unit => {
    const facts = asked.get(unit) ?? systemd.unit(unit);
    asked.set(unit, facts);
    return facts;
  };
}

/** Returns the units that `next` leads to from `starts`, and those themselves. */
async function reach(
  starts: readonly string[],
  factsOf: FactsOf,
  next: (facts: UnitFacts) => readonly string[],
): Promise<ReadonlySet<string>> {
  const ways = await walk(starts, level => Promise.all(level.map(async unit => next(await factsOf(unit)))));
  return new Set(ways.keys());
}
