/** Starts a unit without some of the units that it pulls in, such as the services of the cluster. */
import type { Config } from '../../config/config.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { JobRequestResult, UnitFacts } from '../../system/systemd/systemd.ts';
import { listServiceUnits, type RunContext } from '../context/run-context.ts';
import { classifyStartJobResult, requestUnitStart } from '../services/start-job.ts';
import { runWithManualStartAllowed } from './parking/manual-start.ts';
import { planPartialStart, type PlannedRequest } from './partial-start-plan.ts';
import { isUpOrStarting } from './stops/stopped-units.ts';

/** muster follows a unit's dependencies through at most this many units. The limit only prevents an endless loop. */
const maxUnits = 500;
/** systemd passes the failure of a requirement on only to a job that is queued by then, so muster awaits a quick one. */
const earlyFailureMs: Milliseconds = 5000;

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
  return requestUnitStartWithout(listOmittableServices(context.config, unit), context, unit, signal);
}

/** If the unit itself is among the `omitted` ones, its start fails for a dependency. */
export async function requestUnitStartWithout(
  omitted: readonly string[],
  context: RunContext,
  root: UnitFacts,
  signal: AbortSignal,
): Promise<JobRequestResult> {
  if (omitted.length === 0) return requestUnitStart(context, root.name);
  if (omitted.includes(root.id)) return createDependencyFailure(root, 0, context);

  const { independent, sequence } = await planPartialStart(root, omitted, context.ports.systemd);
  const rootAt = sequence.findIndex(({ unit }) => unit === root);
  const requests = new StartRequests(omitted, context);
  const sendAll = async (): Promise<JobRequestResult> => {
    // They go out together, because systemd orders only jobs that are queued at the same time.
    await Promise.all(independent.map(planned => requests.send(planned, signal)));
    for (const planned of sequence.slice(0, rootAt)) await requests.send(planned, signal);
    const result = await requests.send({ unit: root, mode: 'alone' }, signal);
    if ('refused' in result) return result;
    // The caller's wait may end as soon as the root runs.
    for (const planned of sequence.slice(rootAt + 1)) await requests.send(planned, context.stop.signal);
    return result;
  };
  const dependencies = [...independent, ...sequence].filter(({ unit, mode }) => unit !== root && mode !== 'follow');
  return runWithManualStartAllowed(
    dependencies.map(({ unit }) => unit.id),
    sendAll,
    context.ports,
  );
}

/** Sends the requests of one start. A unit that starts alone gets none if one of its requirements has failed. */
class StartRequests {
  readonly #omitted: readonly string[];
  readonly #context: RunContext;
  readonly #sent = new Map<string, JobRequestResult>();

  constructor(omitted: readonly string[], context: RunContext) {
    this.#omitted = omitted;
    this.#context = context;
  }

  async send(planned: PlannedRequest, signal: AbortSignal): Promise<JobRequestResult> {
    const result = await this.#request(planned, signal);
    this.#sent.set(planned.unit.id, result);
    return result;
  }

  async #request({ unit, mode }: PlannedRequest, signal: AbortSignal): Promise<JobRequestResult> {
    const { ports, stop } = this.#context;
    if (mode === 'follow') return { job: await ports.systemd.follow(unit.name) };
    if (mode === 'plain') return requestUnitStart(this.#context, unit.name);

    const requirements = [...unit.requires, ...unit.bindsTo];
    const unrequested = requirements.filter(name => this.#omitted.includes(name) && unit.after.includes(name));
    const states = await ports.systemd.list([...unit.requisite, ...unrequested]);
    if (!states.every(isUpOrStarting)) return createDependencyFailure(unit, 0, this.#context);

    const failures = await Promise.all(requirements.map(name => this.#findFailure(name, unit, signal)));
    const failure = failures.find(Boolean);
    if (failure) return failure;
    AbortSignal.any([signal, stop.signal]).throwIfAborted();
    return ports.systemd.startAloneAndFollow(unit.name, stop.signal);
  }

  /** Returns what a plain start of `unit` would have given, unless the requirement lets it have its job. */
  async #findFailure(requirement: string, unit: UnitFacts, signal: AbortSignal): Promise<JobRequestResult | undefined> {
    const sent = this.#sent.get(requirement);
    if (sent === undefined) return undefined;
    if ('refused' in sent) return sent;
    if (!unit.after.includes(requirement)) return undefined;

    const { job } = sent;
    const end = await withTimeout(job.ended, earlyFailureMs, this.#context.ports.clock, signal);
    if (end === timedOut || end.result === 'done' || classifyStartJobResult(end).is === 'active') return undefined;
    return createDependencyFailure(unit, job.id, this.#context);
  }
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
