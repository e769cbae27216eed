/**
 * pacemaker probes each resource when the node joins, and so finds a unit that the boot has started. It would not notice
 * a later start, and the resource could then run on two nodes, or on one in standby. So muster's late requests leave such units out.
 */
import { parseCib, type CibResource } from '../../../cluster/pacemaker/cib.ts';
import { queryCrmMon } from '../../../cluster/pacemaker/crm-mon.ts';
import { isDcBusy, isDcIdle, queryCibXml, queryLiveCib } from '../../../cluster/pacemaker/live-cib.ts';
import { findResourceUnitsStartedWith, type ResourceUnit } from '../../../cluster/pacemaker/resource-units.ts';
import { getResourceManagerUnit, pacemaker, pacemakerRemote } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { readResourcesInTime } from '../../../prerequisites/shared/left-to-resource.ts';
import { isUp, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { emitWarning, type RunContext } from '../../context/run-context.ts';
import { createPacemakerReadinessCheck } from '../../daemons/pacemaker.ts';
import { isPacemakerRemoteConnected } from '../../daemons/pacemaker-remote.ts';
import type { ReadinessResult } from '../../daemons/readiness.ts';
import { listUnitsStartedWith } from '../stops/stop-markers.ts';
import { listServicesById } from '../unit-ids.ts';

/**
 * pacemaker gets this long to place the resources that other units pull in. All requests of a run share that time.
 * A unit that requires such a resource waits longer while pacemaker is busy, but for at most one `deadline`.
 */
export const placementTimeoutMs: Milliseconds = 30_000;
const pollIntervalMs: Milliseconds = 1000;

interface ProbedUnit extends ResourceUnit {
  readonly mayStartHere: boolean;
}

/**
 * Waits while pacemaker may yet start a dependency of these units here. Returns true if it has waited. Call this before
 * the request makes systemd skip the finished oneshots, because the resource may need one.
 */
export async function waitForPlacement(units: readonly string[], context: RunContext): Promise<boolean> {
  const { ports, stop } = context;
  const facts = await Promise.all(units.map(unit => ports.systemd.unit(unit)));
  const dependents = facts.filter(unit => listUnitsStartedWith(unit).length > 0);
  if (dependents.length === 0) return false;
  const resources = await readResourcesIfRunning(context);
  let hasWaited = false;
  for (const unit of dependents) {
    while (await mustWaitForDependency(unit, await findProbedUnits(unit, resources, context), context)) {
      await ports.clock.sleep(pollIntervalMs, stop.signal);
      hasWaited = true;
    }
  }
  return hasWaited;
}

async function mustWaitForDependency(
  unit: UnitFacts,
  probed: readonly ProbedUnit[],
  { config, ports, progress, stop }: RunContext,
): Promise<boolean> {
  const mayCome = probed.filter(({ mayStartHere }) => mayStartHere);
  if (mayCome.length === 0 || probed.some(({ id }) => id === unit.id)) return false;
  progress.placementAwaitedSince ??= ports.clock.now();
  const waited = ports.clock.now() - progress.placementAwaitedSince;
  if (waited < placementTimeoutMs) return true;
  if (waited >= config.deadline) return false;

  const required = await findReachableUnits([unit.id], createCachedUnitReader(ports.systemd), listRequiredUnits);
  if (!mayCome.some(({ id }) => required.has(id))) return false;
  const view = await queryCrmMon(ports, stop.signal);
  return !('reason' in view) && view.dc !== undefined && (await isDcBusy(view.dc, ports, stop.signal));
}

function listRequiredUnits({ requires, bindsTo }: UnitFacts): string[] {
  return [...requires, ...bindsTo];
}

/** Returns the ids of such units that a request for this `unit` would start. That may be the unit itself. */
export async function findUnitsLeftToPacemaker(unit: UnitFacts, context: RunContext): Promise<string[]> {
  const { withoutResourceUnit } = context.progress;
  const probed = await findProbedUnits(unit, await readResourcesIfRunning(context), context);
  if (probed.length === 0) return [];

  if (!withoutResourceUnit.has(unit.id)) for (const omitted of probed) reportOmission(omitted, unit, context);
  withoutResourceUnit.add(unit.id);
  return probed.map(({ id }) => id);
}

async function readResourcesIfRunning({ config, ports, progress, stop }: RunContext): Promise<readonly CibResource[]> {
  const manager = getResourceManagerUnit(config);
  if (!(await ports.systemd.list([manager])).every(isUp)) return [];
  if (manager === pacemaker) return readResourcesInTime(ports, stop.signal);

  if (!(await isPacemakerRemoteConnected(ports.files))) return [];
  progress.resourcesOfRemoteNode ??= queryCibXml(ports, stop.signal).then(
    text => parseCib(text ?? '')?.resources ?? [],
  );
  return progress.resourcesOfRemoteNode;
}

async function findProbedUnits(
  unit: UnitFacts,
  resources: readonly CibResource[],
  context: RunContext,
): Promise<ProbedUnit[]> {
  const { config, ports, progress, stop } = context;
  const readUnit = createCachedUnitReader(ports.systemd);
  const started = await findResourceUnitsStartedWith(unit, resources, readUnit, units => ports.systemd.list(units));
  const services = listServicesById(context).map(service => service.unit);
  const unlisted = started.filter(({ id }) => !services.includes(id));
  if (unlisted.length === 0) return [];

  const readiness = await createPacemakerReadinessCheck(ports).check(stop.signal);
  const { status, view, node, cluster } = readiness;
  // A remote node gets the resources only through its connection to the cluster.
  const isRemote = getResourceManagerUnit(config) === pacemakerRemote;
  const hasJoined = status === 'met' || progress.ready.has(pacemaker) || isRemote;
  if (!hasJoined) return [];
  const staysInStandby = cluster?.standby === true && config.stack.standby === 'keep';
  return (await omitNeverProbed(unlisted, readiness, context)).flatMap(candidate => {
    const state = view?.resources.find(({ id }) => id === candidate.resource.id);
    const runsElsewhere = !candidate.resource.isCloned && state?.nodes.some(name => name !== node) === true;
    // Nobody else would start an unmanaged resource, as in maintenance mode.
    if (state?.managed === false && !runsElsewhere) return [];
    return [{ ...candidate, mayStartHere: !runsElsewhere && state?.disabled !== true && !staysInStandby }];
  });
}

/** With `resource-discovery=never`, the unit on this node is not the resource. An idle DC has made all its probes. */
async function omitNeverProbed(
  units: readonly ResourceUnit[],
  { view, node }: ReadinessResult,
  { ports, stop }: RunContext,
): Promise<readonly ResourceUnit[]> {
  if (view?.dc === undefined || node === undefined || !(await isDcIdle(view.dc, ports, stop.signal))) return units;
  const probed = (await queryLiveCib(ports, stop.signal))?.probedOn.get(node);
  return probed ? units.filter(({ resource }) => probed.has(resource.id)) : units;
}

function reportOmission({ id, resource }: ResourceUnit, unit: UnitFacts, context: RunContext): void {
  const isOwn = id === unit.id;
  const cause = isOwn ? 'the boot has requested it' : `${unit.id} pulls it in`;
  const risk = resource.isCloned ? 'which pacemaker has not started here' : 'which may run on another node';
  const message = `muster leaves ${id} to the cluster resource ${resource.id}, ${risk}, although ${cause}`;
  const remedy = isOwn
    ? `systemctl disable ${shellQuote(id)}`
    : `remove that dependency, or make ${unit.id} a resource too`;
  emitWarning(context, 'left-to-resource', message, remedy);
}
