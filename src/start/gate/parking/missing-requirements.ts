/** A request that pulls nothing in starts a unit even without the units that it requires. So muster looks for those itself. */
import { isUpOrStarting, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { hasUnitFailed, isFinishedOneshot } from './unit-results.ts';

interface OtherStarts {
  /** All units of the present round of requests. */
  readonly pending: readonly string[];
  /** The units that get their request after this one, in that round or in a later one. */
  readonly upcoming: readonly string[];
  /** The units whose request pulls nothing in. */
  readonly alone: ReadonlySet<string>;
}

/**
 * A requirement that is down counts as met if it is bound to the `root`, because it cannot start any sooner. So does one
 * that gets its request later, unless the `root` is ordered after it. With BindsTo= or Requisite=, that request must
 * come before the request of the unit that names it.
 */
export async function areRequirementsMet(root: UnitFacts, others: OtherStarts, systemd: Systemd): Promise<boolean> {
  const bound = root.boundBy.filter(unit => others.pending.includes(unit));
  const requests = [root.name, ...others.upcoming.filter(unit => !root.after.includes(unit))];
  const startingAlone = new Map([[root.name, root]]);
  for (const { name: dependent, requires, bindsTo, requisite } of startingAlone.values()) {
    const neededFirst = [...bindsTo, ...requisite];
    const earlierRequests = requests.slice(0, requests.indexOf(dependent));
    for (const requirement of await findMissing([...requires, ...neededFirst], systemd)) {
      const { name } = requirement;
      const isNeededFirst = neededFirst.includes(name);
      if (startingAlone.has(name) || bound.includes(name)) continue;
      if (wasSkipped(requirement) && !isNeededFirst) continue;
      if (!(isNeededFirst ? earlierRequests : requests).includes(name)) return false;
      if (others.alone.has(name)) startingAlone.set(name, requirement);
    }
  }
  return true;
}

/** Requires= is met by a start that a condition has skipped. */
function wasSkipped({ conditionAt, conditionResult }: UnitFacts): boolean {
  return conditionAt > 0 && !conditionResult;
}

/**
 * Returns the missing requirements that the unit has to wait for, in start order, and then the unit itself. Returns
 * nothing if a request cannot bring one of them.
 */
export async function listWithMissingRequirements(root: UnitFacts, systemd: Systemd): Promise<string[]> {
  const seen = new Set<string>();
  const inOrder: string[] = [];
  const add = async (facts: UnitFacts): Promise<boolean> => {
    const { name, requires, bindsTo, requisite, after } = facts;
    if (seen.has(name)) return true;
    seen.add(name);
    // systemd counts a start that a condition has skipped as a success.
    if (facts.refuseManualStart) return facts.conditionAt > 0 && !hasUnitFailed(facts);
    if (facts.loadState !== 'loaded' || (await findMissing(requisite, systemd)).length > 0) return false;
    const awaited = [...requires, ...bindsTo].filter(unit => after.includes(unit));
    for (const requirement of await findMissing(awaited, systemd)) if (!(await add(requirement))) return false;
    inOrder.push(name);
    return true;
  };
  return (await add(root)) ? inOrder : [];
}

/** systemd starts a slice by itself. */
async function findMissing(units: readonly string[], systemd: Systemd): Promise<UnitFacts[]> {
  const missing: UnitFacts[] = [];
  for (const unit of units.filter(name => !name.endsWith('.slice'))) {
    const facts = await systemd.unit(unit);
    if (!isUpOrStarting(facts) && !(await isFinishedOneshot(facts, systemd))) missing.push(facts);
  }
  return missing;
}
