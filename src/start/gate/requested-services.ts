/**
 * A unit that the cluster waits for may restart a service of muster.yaml, as a network hook does,
 * or connect to its socket. The job of that service waits behind the gate, so both would wait for each other.
 * muster lets the service pass.
 */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import { gateUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { findRunningCommands, listUnitsAwaitedBy } from '../../system/systemd/blocking-requests.ts';
import { findUnitOfProcess } from '../../system/systemd/process-unit.ts';
import type { Systemd } from '../../system/systemd/systemd.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import { listServiceUnits, type RunContext } from '../context/run-context.ts';
import { readJobsAhead } from './added-orders.ts';
import { readJobsBehind, type WaitingJobGraph } from './job-graph.ts';
import { getServiceId } from './unit-ids.ts';

/** Call this only while the prerequisites are met. `passing` is the service before the daemons that has its turn. */
export async function releaseRequestedServices(
  graph: WaitingJobGraph,
  passing: string | undefined,
  context: RunContext,
): Promise<void> {
  const { ports, progress } = context;
  const jobs = [...graph.values()].flat().filter(({ unit }) => unit !== passing && !clusterDaemonUnits.includes(unit));
  const services = listServiceUnits(context.config).filter(unit =>
    jobs.some(job => job.unit === getServiceId(context, unit)),
  );
  if (services.length === 0) return;

  const ids = services.map(unit => getServiceId(context, unit));
  // The set grows by the units that the requested ones wait for.
  const requested = new Set(await findRequests(ids, passing, ports));
  for (const id of requested) {
    const job = jobs.find(({ unit }) => unit === id);
    if (job === undefined) continue;
    const { byMuster, byOwnOrder } = await readJobsAhead(job, ports);
    for (const unit of byOwnOrder) requested.add(unit);
    const service = services[ids.indexOf(id)];
    // A released job ignores all its orders.
    if (service === undefined || !byMuster.includes(gateUnit) || byOwnOrder.length > 0) continue;
    progress.startedAhead.add(service);
    await ports.systemd.releaseJob(job);
  }
}

async function findRequests(services: readonly string[], passing: string | undefined, ports: Ports): Promise<string[]> {
  const awaited = passing === undefined ? clusterDaemonUnits : [passing];
  const named = await findUnitsOfCommands(awaited, ports);
  const requested = named.length === 0 ? [] : (await ports.systemd.list(named)).map(({ id }) => id);
  for (const service of services)
    if (await mayBeAwaitedAtSocket(service, awaited, ports.systemd)) requested.push(service);
  return requested;
}

/** Returns the units that a systemctl waits for, if that delays one of the `awaited` units. */
async function findUnitsOfCommands(awaited: readonly string[], { files, systemd }: Ports): Promise<string[]> {
  const named: string[] = [];
  for (const { pid, argv } of await findRunningCommands(['systemctl'], files)) {
    const units = listUnitsAwaitedBy(argv).filter(isUnitName);
    if (units.length === 0) continue;
    const requester = await findUnitOfProcess(pid, files).catch(logError);
    if (requester !== undefined && (await delaysAny(requester, awaited, systemd))) named.push(...units);
  }
  return named;
}

/** A socket is `running` once a client has connected. Only an order after that socket shows who the client may be. */
async function mayBeAwaitedAtSocket(service: string, awaited: readonly string[], systemd: Systemd): Promise<boolean> {
  const names = (await systemd.unit(service)).triggeredBy.filter(unit => unit.endsWith('.socket'));
  const sockets = await Promise.all(names.map(name => systemd.unit(name)));
  const later = sockets.filter(({ subState }) => subState === 'running').flatMap(({ before }) => before);
  if (later.length === 0) return false;
  for (const { id, activeState } of await systemd.list(later))
    if (activeState === 'activating' && (await delaysAny(id, awaited, systemd))) return true;
  return false;
}

async function delaysAny(requester: string, units: readonly string[], systemd: Systemd): Promise<boolean> {
  if (units.includes(requester)) return true;
  const behind = await readJobsBehind(requester, systemd);
  return units.some(unit => behind.has(unit));
}
