/** Gives each service of muster.yaml its turn, with as few parked jobs as systemd's own orders allow. */
import { isOfTheSite, isOwn, waitsForAny, waitsOutside, type JobGraph } from '../boot/behind-the-gate.ts';
import { gateUnit } from '../boot/units.ts';
import { behindTheCluster, clusterDaemons, qdevice } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { isUp, type Systemd } from '../systemd/systemd.ts';
import { daemonsOf, unitsOf, type RunContext } from './context.ts';

export function comesBeforeDaemons(unit: string, config: Config): boolean {
  const units = unitsOf(config);
  return units.indexOf(unit) < units.findIndex(other => clusterDaemons.includes(other));
}

/**
 * Lets a service before the daemons pass the shut gate, once nothing else holds it. Returns false if muster has to park
 * the other jobs instead.
 */
export async function letPass(unit: string, graph: JobGraph, systemd: Systemd): Promise<boolean> {
  if (!graph.has(unit)) return true;
  const atGate = graph.get(gateUnit) ?? [];
  const gated = atGate.map(one => one.unit);
  const job = atGate.find(one => one.unit === unit);
  if (!job || waitsForAny(graph, unit, gated)) return false;
  if ((await systemd.jobsBefore(job.id)).length !== 1) return true;

  // A job that ignores its orders holds no other job back. systemd would notice that when another job ahead of one ends.
  const followers = (graph.get(unit) ?? []).filter(one => isOfTheSite(one.unit) && !gated.includes(one.unit));
  if (await waitsOutside(followers, graph, systemd)) return false;
  return (await systemd.startAtOnce(unit)) === undefined;
}

/** True if no service stands between the daemons or waits behind the gate, so that no job can be out of turn. */
export function hasOnlyDaemons(config: Config): boolean {
  const units = [...unitsOfTheStack(config), ...config.services.filter(isOwn).map(({ unit }) => unit)];
  return units.length > 0 && units.every(unit => clusterDaemons.includes(unit));
}

/** False if the file lists a service between corosync and pacemaker that systemd does not order there. */
export function isStackInOrder({ config, unitStates }: RunContext, graph: JobGraph): boolean {
  if (daemonsOf(config).length === 0) return false;
  const down = unitsOfTheStack(config).filter(unit => !isUp(unitStates.get(unit)));
  if (down.every(unit => clusterDaemons.includes(unit))) return true;
  return down.slice(1).every((unit, place) => waitsForAny(graph, unit, down.slice(place, place + 1)));
}

/**
 * Returns the services after pacemaker that muster has to park. The first of them has something of its own to wait for,
 * or systemd does not order it after the service before it.
 */
export function laterServicesToPark({ config, unitStates, progress }: RunContext, graph: JobGraph): string[] {
  const isDue = (unit: string) => !isUp(unitStates.get(unit)) && !progress.requested.has(unit);
  const later = behindTheCluster(config.services).filter(service => isOwn(service) && isDue(service.unit));
  const first = later.findIndex(({ unit, requires }, place) => {
    const before = later[place - 1]?.unit ?? daemonsOf(config).at(-1) ?? '';
    return requires.length > 0 || !waitsForAny(graph, unit, [before]);
  });
  return first === -1 ? [] : later.slice(first).map(({ unit }) => unit);
}

/** Returns the services from the first daemon to the last. pacemaker does not wait for an optional corosync-qdevice. */
function unitsOfTheStack({ services }: Config): string[] {
  const units = services.filter(({ unit, required }) => required || unit !== qdevice).map(({ unit }) => unit);
  const isDaemon = (unit: string) => clusterDaemons.includes(unit);
  return units.slice(units.findIndex(isDaemon), units.findLastIndex(isDaemon) + 1);
}
