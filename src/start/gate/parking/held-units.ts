/**
 * When the gate opens, muster may park a service to keep the order of muster.yaml. A boot target, such as
 * multi-user.target, then no longer waits for that service. So muster holds the units after the target back itself.
 */
import { readCib } from '../../../cluster/pacemaker/cib.ts';
import { findUnitsOfResources } from '../../../cluster/pacemaker/resource-units.ts';
import { logError } from '../../../lib/debug-log.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import {
  isNeverParked,
  isSiteUnit,
  jobWaitsForAnyUnit,
  listWaitingJobsInOrder,
  type WaitingJobGraph,
} from '../job-graph.ts';
import { readUnitIdsOfFile } from '../unit-ids.ts';
import { waitForStartJobs } from './pending-starts.ts';

export class HeldUnits {
  readonly #context: RunContext;
  #hold: { readonly awaited: readonly string[]; readonly end: AbortController } | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Call this before the jobs of the `parked` units leave the `graph`. The hold lasts at most `bootWait`. */
  async holdBehind(parked: readonly string[], graph: WaitingJobGraph): Promise<void> {
    const { config, ports, finished } = this.#context;
    const following = listUnitsBehindBootTargets(parked, graph);
    if (following.length === 0 || this.#hold) return;
    const needed = await findUnitsThatCannotWait(graph, this.#context);
    const held = following.filter(unit => !needed.has(unit));
    if (held.length === 0) return;

    const end = new AbortController();
    const refusal = await ports.systemd.holdJobs(held, config.bootWait, AbortSignal.any([end.signal, finished]));
    if (refusal === undefined)
      this.#hold = { awaited: parked.filter(unit => !jobWaitsForAnyUnit(graph, unit, held)), end };
  }

  /** Call this once the parked units have their jobs again. */
  async release(): Promise<void> {
    const { ports, stop } = this.#context;
    if (!this.#hold) return;
    await waitForStartJobs(this.#hold.awaited, ports, stop.signal);
    this.#hold.end.abort();
    this.#hold = undefined;
  }
}

function listUnitsBehindBootTargets(parked: readonly string[], graph: WaitingJobGraph): string[] {
  const listLater = (units: readonly string[]): string[] =>
    listWaitingJobsInOrder(graph, units, () => false)
      .filter(({ type }) => type === 'start')
      .map(({ unit }) => unit);
  const targets = listLater(parked).filter(isNeverParked);
  return listLater(targets).filter(unit => isSiteUnit(unit) && !parked.includes(unit));
}

/** Returns the units that a service, a prerequisite or a resource may wait for. */
async function findUnitsThatCannotWait(graph: WaitingJobGraph, context: RunContext): Promise<ReadonlySet<string>> {
  const { config, ports } = context;
  const readUnit = createCachedUnitReader(ports.systemd);
  const cib = await readCib(ports.files).catch(logError);
  const ofResources = await findUnitsOfResources(cib?.resources ?? [], readUnit);
  // A service may wait long for its `requires`, and any agent may start a unit after this target meanwhile.
  const mayWaitLong = config.services.some(({ requires }) => requires.length > 0);
  const targets = mayWaitLong ? ['multi-user.target'] : [];

  const listAwaited = (facts: UnitFacts): string[] => {
    if (isUp(facts) || isMusterUnit(facts.name)) return [];
    const earlier = facts.after.filter(unit => graph.has(unit));
    return isNeverParked(facts.name) ? earlier : [...earlier, ...listPulledInUnits(facts)];
  };
  return findReachableUnits(
    [...(await readUnitIdsOfFile(context)), ...ofResources.keys(), ...targets],
    readUnit,
    listAwaited,
  );
}
