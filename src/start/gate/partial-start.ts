/** Starts a unit without some of the units that it pulls in, such as the services of the cluster. */
import type { Config } from '../../config/config.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import {
  hasQueuedStartJob,
  isUp,
  type JobRequestResult,
  type UnitFacts,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import { listServiceUnits, type RunContext } from '../context/run-context.ts';
import { classifyStartJobResult, requestUnitStart } from '../services/start-job.ts';

/** muster follows a unit's dependencies through at most this many units. The limit only prevents an endless loop. */
const maxUnits = 500;
/** systemd passes the failure of a requirement on only to a job that is queued by then, so muster awaits a quick one. */
const earlyFailureMs: Milliseconds = 5000;

interface RequestedDependency {
  readonly name: string;
  readonly request: JobRequestResult;
}

/** Returns the first service of the cluster that even `requestUnitStartWithoutCluster` would start with this unit. */
export async function findClusterServiceNeededBy(context: RunContext, unit: UnitFacts): Promise<string | undefined> {
  const services = listServiceUnits(context.config);
  const seen = new Set([unit.name]);
  const omitted = listOmittableServices(context.config, unit);
  let level = [unit];
  while (level.length > 0 && seen.size < maxUnits) {
    const found = level.find(({ id }) => services.includes(id));
    if (found) return found.id;
    const names = level.flatMap(facts =>
      listDependencies(facts).filter(name => facts !== unit || !omitted.includes(name)),
    );
    const unseen = [...new Set(names)].filter(name => !seen.has(name));
    for (const name of unseen) seen.add(name);
    level = await Promise.all(unseen.map(name => context.ports.systemd.unit(name)));
  }
  return undefined;
}

export function requestUnitStartWithoutCluster(
  context: RunContext,
  unit: UnitFacts,
  signal: AbortSignal,
): Promise<JobRequestResult> {
  return requestUnitStartWithout(
    { omitted: listOmittableServices(context.config, unit), partial: [] },
    context,
    unit,
    signal,
  );
}

export interface Omissions {
  /** If the unit itself is among these, its start fails for a dependency. */
  readonly omitted: readonly string[];
  /** The dependencies that would pull in an omitted unit too, and can start without it. */
  readonly partial: readonly string[];
}

export async function requestUnitStartWithout(
  { omitted, partial }: Omissions,
  context: RunContext,
  unit: UnitFacts,
  signal: AbortSignal,
): Promise<JobRequestResult> {
  if (omitted.length === 0) return requestUnitStart(context, unit.name);
  if (omitted.includes(unit.id)) return createDependencyFailure(unit, 0, context);

  // systemd can leave out only all dependencies of a start, so muster requests the others by themselves.
  const { systemd } = context.ports;
  const names = listPulledInUnits(unit).filter(name => !omitted.includes(name));
  const others = (await systemd.list(names)).filter(other => !isUp(other));
  const request = async (dependency: UnitState): Promise<JobRequestResult> => {
    const { name } = dependency;
    // A unit with RefuseManualStart= may have a job from the boot.
    if (hasQueuedStartJob(dependency)) return { job: await systemd.follow(name) };
    if (!partial.includes(name)) return requestUnitStart(context, name);
    // Two units may pull each other in.
    return requestUnitStartWithout(
      { omitted: [...omitted, unit.id], partial },
      context,
      await systemd.unit(name),
      signal,
    );
  };
  const later = others.filter(({ name }) => unit.before.includes(name) && !isRequiredBy(unit, name));
  const earlier = others.filter(other => !later.includes(other));
  // They are requested together, because systemd orders only jobs that are queued at the same time.
  const requested = await Promise.all(
    earlier.map(async other => ({ name: other.name, request: await request(other) })),
  );
  const failures = await Promise.all(requested.map(other => findFailedRequirement(other, unit, context, signal)));
  const failure = failures.find(Boolean);
  if (failure) return failure;

  AbortSignal.any([signal, context.stop.signal]).throwIfAborted();
  const refused = await systemd.startAlone(unit.name);
  if (refused) return { refused };
  const job = await systemd.follow(unit.name);
  await Promise.all(later.map(request));
  return { job };
}

const isRequiredBy = ({ requires, bindsTo }: UnitFacts, name: string): boolean =>
  [...requires, ...bindsTo].includes(name);

/** Returns what a plain start of `unit` would have given, unless it may get its job. */
async function findFailedRequirement(
  { name, request }: RequestedDependency,
  unit: UnitFacts,
  context: RunContext,
  signal: AbortSignal,
): Promise<JobRequestResult | undefined> {
  if (!isRequiredBy(unit, name)) return undefined;
  if ('refused' in request) return request;
  if (!unit.after.includes(name)) return undefined;

  const end = await withTimeout(request.job.ended, earlyFailureMs, context.ports.clock, signal);
  if (end === timedOut || end.result === 'done' || classifyStartJobResult(end).is === 'active') return undefined;
  return createDependencyFailure(unit, request.job.id, context);
}

async function createDependencyFailure(unit: UnitFacts, id: number, { ports }: RunContext): Promise<JobRequestResult> {
  const failed = { result: 'dependency', unit: await ports.systemd.details(unit.name) };
  return { job: { id, ended: Promise.resolve(failed) } };
}

/** Returns the services of the cluster that the unit pulls in, although its unit file lets it start without them. */
export function listOmittableServices(config: Config, { wants, requires, before, after }: UnitFacts): string[] {
  const wanted = wants.filter(name => !after.includes(name) && !requires.includes(name));
  const requiredLater = requires.filter(name => before.includes(name));
  return [...wanted, ...requiredLater].filter(name => listServiceUnits(config).includes(name));
}

function listDependencies({ requires, requisite, bindsTo, wants }: UnitFacts): string[] {
  return [...requires, ...requisite, ...bindsTo, ...wants];
}
