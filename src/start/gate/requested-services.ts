/**
 * A starting unit, such as a network hook or a daemon, may restart a service of muster.yaml or connect to its socket.
 * If only the gate or another order of muster holds that service, both would wait for each other. So muster lets it pass.
 */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import { findRunningCommands, listUnitsAwaitedBy } from '../../system/systemd/blocking-requests.ts';
import { findUnitOfProcess } from '../../system/systemd/process-unit.ts';
import type { ListedJob, Systemd } from '../../system/systemd/systemd.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import { isGateShut, type RunContext } from '../context/run-context.ts';
import { readJobsAhead } from './added-orders.ts';
import { readJobsBehind } from './job-graph.ts';
import { getServiceId } from './unit-ids.ts';

/** Each search for blocked requests reads all processes. */
export const requestSearchIntervalMs: Milliseconds = 2000;

/** Releases the services that the start of this one requests, until the `signal` aborts. */
export async function watchRequestsOf(service: string, context: RunContext, signal: AbortSignal): Promise<void> {
  for (;;) {
    await context.ports.clock.sleep(requestSearchIntervalMs, signal);
    // Only the monitor of the gate knows whether a service may pass it.
    if (!isGateShut(context)) await releaseRequestedServices(getServiceId(context, service), context).catch(logError);
  }
}

/** Call this only while the prerequisites are met. `starting` is the service that has its turn, if the cluster does not wait as a whole. */
export async function releaseRequestedServices(starting: string | undefined, context: RunContext): Promise<void> {
  const { config, ports, progress } = context;
  const mayPass = (id: string): boolean => id !== starting && !clusterDaemonUnits.includes(id);
  const services = config.services.filter(({ evenIfHeld }) => !evenIfHeld).map(({ unit }) => unit);
  const ids = services.map(unit => getServiceId(context, unit));
  const queued = await listQueuedJobs(ids.filter(mayPass), ports.systemd);
  if (queued.length === 0) return;

  // The set grows by the units that the requested ones wait for.
  const requested = new Set(await findRequests(queued, starting, ports));
  for (const id of requested) {
    const [job] = await listQueuedJobs([id].filter(mayPass), ports.systemd);
    if (job === undefined) continue;
    const { byMuster, byOwnOrder } = await readJobsAhead(job, ports);
    for (const unit of byOwnOrder) requested.add(unit);
    const service = services[ids.indexOf(id)];
    // A released job ignores all its orders.
    if (service === undefined || byMuster.length === 0 || byOwnOrder.length > 0) continue;
    progress.startedAhead.add(service);
    await ports.systemd.releaseJob(job);
  }
}

/** A stop job does not count, because its release would replace it with a start. */
async function listQueuedJobs(units: readonly string[], systemd: Systemd): Promise<ListedJob[]> {
  const states = units.length === 0 ? [] : await systemd.list(units);
  return states.flatMap(({ id, job }) =>
    job?.type !== undefined && job.type !== 'stop' ? [{ id: job.id, unit: id, type: job.type }] : [],
  );
}

async function findRequests(jobs: readonly ListedJob[], starting: string | undefined, ports: Ports): Promise<string[]> {
  const awaited = starting === undefined ? clusterDaemonUnits : [starting];
  const named = await findUnitsOfCommands(awaited, ports);
  const requested = named.length === 0 ? [] : (await ports.systemd.list(named)).map(({ id }) => id);
  for (const { unit } of jobs) if (await mayBeAwaitedAtSocket(unit, awaited, ports.systemd)) requested.push(unit);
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
