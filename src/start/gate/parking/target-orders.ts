/**
 * When the gate opens, muster may park units to keep the order of muster.yaml. A boot target, such as
 * multi-user.target, then no longer waits for them. So muster holds the units after that target back until they have started.
 */
import { findUnitsOfResources } from '../../../cluster/pacemaker/resource-units.ts';
import { createAbortScope } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import { readResourcesInTime } from '../../../prerequisites/shared/left-to-resource.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  type UnitFactsReader,
} from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { isNeverParked, isSiteUnit, listWaitingJobsInOrder, type WaitingJobGraph } from '../job-graph.ts';
import { listServicesWithOwnWait, readUnitIdsOfFile } from '../unit-ids.ts';
import { waitForStartJobs } from './pending-starts.ts';

/** The order that passes through one boot target. */
interface Order {
  readonly target: string;
  /** The parked units that the target would wait for. */
  readonly earlier: readonly string[];
  readonly later: readonly string[];
}

export class TargetOrders {
  readonly #context: RunContext;
  readonly #holders: { readonly earlier: readonly string[]; readonly end: AbortController }[] = [];

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Call this before the jobs of the `parked` units leave the `graph`. The later units wait for at most `bootWait`. */
  async keepAfter(parked: readonly string[], graph: WaitingJobGraph): Promise<void> {
    const orders = listOrders(parked, graph);
    if (orders.length === 0) return;
    const readUnit = createCachedUnitReader(this.#context.ports.systemd);
    const urgent = await readUnitsThatCannotWait(this.#context, readUnit);
    const waitingServices = listServicesWithOwnWait(this.#context);
    for (const order of orders) {
      // The wait for `requires` must not delay multi-user.target, because an agent that starts a unit after it would time out.
      const mayLastLong = order.earlier.some(unit => waitingServices.includes(unit));
      const roots = mayLastLong ? [...urgent, 'multi-user.target'] : urgent;
      const needed = await findReachableUnits(roots, readUnit, facts => listAwaited(facts, graph));
      const later = order.later.filter(unit => !needed.has(unit));
      if (later.length > 0) await this.#startHolder({ ...order, later });
    }
  }

  /** Call this after the last request for a parked unit. One that has no job by then will not start. */
  async release(): Promise<void> {
    const { ports, stop } = this.#context;
    const remaining = this.#holders.splice(0).filter(({ end }) => !end.signal.aborted);
    const releases = remaining.map(async ({ earlier, end }) => {
      await waitForStartJobs(earlier, ports, stop.signal);
      end.abort();
    });
    await Promise.all(releases);
  }

  async #startHolder({ target, earlier, later }: Order): Promise<void> {
    const { config, identity, ports, finished } = this.#context;
    const end = new AbortController();
    const signal = AbortSignal.any([end.signal, finished]);
    const hold = { target, units: later, limit: config.bootWait, pid: identity.pid };
    const refusal = await ports.systemd.holdJobs(hold, signal);
    if (refusal) return;
    this.#holders.push({ earlier, end });
    void whenAllTried(earlier, ports, signal).then(() => end.abort());
  }
}

function listOrders(parked: readonly string[], graph: WaitingJobGraph): Order[] {
  const earlierByTarget = new Map<string, string[]>();
  for (const unit of parked) {
    const targets = listWaitingJobsInOrder(graph, [unit], () => false).map(job => job.unit);
    for (const target of targets.filter(isNeverParked)) earlierByTarget.getOrInsert(target, []).push(unit);
  }
  const orders = [...earlierByTarget].map(([target, earlier]) => {
    const starts = listWaitingJobsInOrder(graph, [target]).filter(({ type }) => type === 'start');
    return { target, earlier, later: starts.map(({ unit }) => unit).filter(isSiteUnit) };
  });
  return orders.filter(({ later }) => later.length > 0);
}

/** Returns the units of the services, the prerequisites and the resources. */
async function readUnitsThatCannotWait(context: RunContext, readUnit: UnitFactsReader): Promise<string[]> {
  const resources = await readResourcesInTime(context.ports, context.stop.signal);
  const ofResources = await findUnitsOfResources(resources, readUnit);
  return [...(await readUnitIdsOfFile(context)), ...ofResources.keys()];
}

function listAwaited(facts: UnitFacts, graph: WaitingJobGraph): string[] {
  if (isUp(facts) || isMusterUnit(facts.name)) return [];
  const ahead = facts.after.filter(unit => graph.has(unit));
  return isNeverParked(facts.name) ? ahead : [...ahead, ...listPulledInUnits(facts)];
}

/** Resolves once a new start of each unit has ended, with whatever result. It watches one at a time, because there may be hundreds. */
async function whenAllTried(units: readonly string[], { clock, systemd }: Ports, signal: AbortSignal): Promise<void> {
  const since = clock.now();
  for (const unit of units) {
    using watching = createAbortScope(signal);
    const tried = Promise.withResolvers<undefined>();
    const check = async (): Promise<void> => {
      const { job, conditionAt } = await systemd.unit(unit);
      if (job === undefined && conditionAt > 0 && conditionAt >= since) tried.resolve(undefined);
    };
    systemd.watch(unit, () => void check().catch(logError), watching.signal);
    await tried.promise;
  }
}
