/** Starts a unit without some of the units that it pulls in, such as the services of the cluster. */
import type { Config } from '../../config/config.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isUp, isUpOrStarting, type JobRequestResult, type UnitFacts } from '../../system/systemd/systemd.ts';
import { listServiceUnits, type RunContext } from '../context/run-context.ts';
import { requestUnitStart } from '../services/start-job.ts';
import { runWithManualStartAllowed } from './parking/manual-start.ts';
import { findFinishedOneshots, isStartJobDone } from './parking/unit-results.ts';
import { planPartialStart, type PartialStartPlan, type PlannedRequest } from './partial-start-plan.ts';

/** muster follows a unit's dependencies through at most this many units. The limit only prevents an endless loop. */
const maxUnits = 500;
/** systemd passes the failure of a requirement on only to a job that is queued by then, so muster awaits a quick one. */
const earlyFailureMs: Milliseconds = 5000;

type ResultsByUnit = ReadonlyMap<string, JobRequestResult>;

/** Returns the services of the cluster that this unit pulls in, apart from the omittable ones and what a service pulls in. */
export async function findClusterServicesNeededBy(context: RunContext, unit: UnitFacts): Promise<UnitFacts[]> {
  const services = listServiceUnits(context.config);
  const seen = new Set([unit.name]);
  const omitted = listOmittableServices(context.config, unit);
  const isService = ({ id }: UnitFacts): boolean => services.includes(id);
  const found: UnitFacts[] = [];
  let level = [unit];
  while (level.length > 0 && seen.size < maxUnits) {
    found.push(...level.filter(isService));
    const others = level.filter(facts => !isService(facts));
    const names = others.flatMap(facts =>
      listDependencies(facts).filter(name => facts !== unit || !omitted.includes(name)),
    );
    const unseen = [...new Set(names)].filter(name => !seen.has(name));
    for (const name of unseen) seen.add(name);
    level = await Promise.all(unseen.map(name => context.ports.systemd.unit(name)));
  }
  return found;
}

/** If the unit itself is among the `omitted` ones, its start fails for a dependency. */
export async function requestUnitStartWithout(
  omitted: readonly string[],
  context: RunContext,
  root: UnitFacts,
  signal: AbortSignal,
): Promise<JobRequestResult> {
  if (omitted.length === 0) return requestUnitStart(context, root.name);
  if (omitted.includes(root.id)) return createDependencyFailure(root, context);

  const plan = await planPartialStart(root, omitted, context.ports.systemd);
  const requested = [...plan.independent, ...plan.sequence].filter(
    ({ unit, mode }) => unit !== root && mode !== 'follow',
  );
  const names = requested.map(({ unit }) => unit.id);
  return runWithManualStartAllowed(names, () => sendPlan(plan, context, signal), context.ports);
}

async function sendPlan(plan: PartialStartPlan, context: RunContext, signal: AbortSignal): Promise<JobRequestResult> {
  const { root, independent, sequence } = plan;
  const units = sequence.map(({ unit }) => unit);
  const results = await sendTogether(independent, context);
  const blocked: string[] = [];
  for (const [name, result] of results) {
    if (!('refused' in result)) continue;
    blocked.push(...listDependents([name], units, isRequiredBy));
    if (blocked.includes(root.id)) return result;
  }

  const failed = await findEarlyFailures(results, units, context, signal);
  const lacking = await findUnitsLackingRequirement(plan, context);
  blocked.push(...listDependents([...failed, ...lacking], units, isAwaitedBy));
  AbortSignal.any([signal, context.stop.signal]).throwIfAborted();
  const sent = await sendTogether(
    sequence.filter(({ unit }) => !blocked.includes(unit.id)),
    context,
  );
  return sent.get(root.id) ?? createDependencyFailure(root, context);
}

/** systemd applies an order, and passes a failure on, only between jobs that are queued at the same time. */
async function sendTogether(requests: readonly PlannedRequest[], context: RunContext): Promise<ResultsByUnit> {
  const { ports, stop } = context;
  const send = ({ unit, mode }: PlannedRequest): Promise<JobRequestResult> => {
    if (mode === 'follow') return ports.systemd.follow(unit.name).then(job => ({ job }));
    if (mode === 'alone') return ports.systemd.startAloneAndFollow(unit.name, stop.signal);
    return requestUnitStart(context, unit.name);
  };
  return new Map(await Promise.all(requests.map(async request => [request.unit.id, await send(request)] as const)));
}

const isRequiredBy = ({ requires, bindsTo }: UnitFacts, name: string): boolean =>
  [...requires, ...bindsTo].includes(name);
const isAwaitedBy = (unit: UnitFacts, name: string): boolean => isRequiredBy(unit, name) && unit.after.includes(name);

/** Returns the `names`, and those of the `units` that depend on them, directly or not. */
function listDependents(
  names: readonly string[],
  units: readonly UnitFacts[],
  dependsOn: typeof isRequiredBy,
): string[] {
  const reached = new Set(names);
  for (const name of reached) for (const { id } of units.filter(unit => dependsOn(unit, name))) reached.add(id);
  return [...reached];
}

async function findEarlyFailures(
  results: ResultsByUnit,
  waiting: readonly UnitFacts[],
  { ports }: RunContext,
  signal: AbortSignal,
): Promise<string[]> {
  const hasFailed = async (result: JobRequestResult): Promise<boolean> => {
    if ('refused' in result) return true;
    const end = await withTimeout(result.job.ended, earlyFailureMs, ports.clock, signal);
    return end !== timedOut && !isStartJobDone(end) && !isUp(end.unit);
  };
  const awaited = [...results].filter(([name]) => waiting.some(unit => isAwaitedBy(unit, name)));
  const haveFailed = await Promise.all(awaited.map(([, result]) => hasFailed(result)));
  return awaited.filter((_, index) => haveFailed[index]).map(([name]) => name);
}

/** A start alone does not look at the requirements that get no request, such as a Requisite= or a running daemon. */
async function findUnitsLackingRequirement(plan: PartialStartPlan, { ports }: RunContext): Promise<string[]> {
  const planned = [...plan.independent, ...plan.sequence].map(({ unit }) => unit.id);
  const finished = (await findFinishedOneshots(plan.omitted, ports.systemd)).map(({ name }) => name);
  const lacksRequirement = async (unit: UnitFacts): Promise<boolean> => {
    const required = [...unit.requires.filter(name => !finished.includes(name)), ...unit.bindsTo].filter(
      name => !plan.omitted.includes(name) || unit.after.includes(name),
    );
    const states = await ports.systemd.list([...required, ...unit.requisite].filter(name => !planned.includes(name)));
    return !states.every(isUpOrStarting);
  };
  const alone = plan.sequence.filter(({ mode }) => mode === 'alone').map(({ unit }) => unit);
  const areLacking = await Promise.all(alone.map(lacksRequirement));
  return alone.filter((_, index) => areLacking[index]).map(({ id }) => id);
}

async function createDependencyFailure(unit: UnitFacts, { ports }: RunContext): Promise<JobRequestResult> {
  const failed = { result: 'dependency', unit: await ports.systemd.details(unit.name) };
  return { job: { id: 0, ended: Promise.resolve(failed) } };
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
