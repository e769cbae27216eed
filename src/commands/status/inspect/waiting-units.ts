/** Finds the units that wait for the cluster, or have waited in vain, for `muster status`. */
import { readCib } from '../../../cluster/pacemaker/cib.ts';
import { listOwnUnits } from '../../../cluster/pacemaker/resource-units.ts';
import { clusterDaemonUnits, qdevice } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { ClusterObstacle } from '../../../lib/messages/findings/findings.ts';
import { formatShortList } from '../../../lib/text/phrasing.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { readParkedUnits, readUnitsThatWaited, type ParkedUnit } from '../../../start/gate/parking/parked-list.ts';
import { findUnitsNeedingStart, isMaskedOrNewlyDisabled } from '../../../start/gate/parking/pending-starts.ts';
import { hasUnitFailed } from '../../../start/gate/parking/unit-results.ts';
import { classifyBoundUnitStops } from '../../../start/gate/stops/bound-units.ts';
import { findDeliberatelyStoppedUnits } from '../../../start/gate/stops/stopped-units.ts';
import { catchUpUnit, musterRunFolder } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isInactive, isUp, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';

export interface UnitWaitingForCluster {
  readonly unit: string;
  /** True while systemd still has the unit's job. Otherwise the unit is requested when the cluster starts. */
  readonly queued: boolean;
}

interface WaitingView {
  readonly waiting: readonly UnitWaitingForCluster[];
  /** Parked units get their jobs back when the cluster starts, so a job does not prove that the boot waits. */
  readonly isBootWaiting: boolean;
  /** The units that have waited, and stay down because of a stop or a conflict. */
  readonly stopped: readonly string[];
  /** The other units that have waited, and are down although the cluster runs. */
  readonly leftDown: readonly string[];
}

type WaitingPorts = Pick<Ports, 'files' | 'systemd'>;

export const noWaitingUnits: WaitingView = { waiting: [], isBootWaiting: false, stopped: [], leftDown: [] };
/** A unit that has stayed active this long has come up. Its later failure has nothing to do with the wait. */
const minUptimeMs: Milliseconds = 60_000;
/** systemd keeps only the times of the last start. One that is later than this says nothing about the first. */
const firstStartWindowMs: Milliseconds = 600_000;

export async function inspectWaitingUnits(ports: WaitingPorts): Promise<WaitingView> {
  // Most boots leave no list, and then systemd is not asked.
  const names = await ports.files.list(musterRunFolder).catch(logError);
  if (!names?.some(name => /^(parked|waited)\./.test(name))) return noWaitingUnits;

  const [parked, waited] = await Promise.all([readParkedUnits(ports), readUnitsThatWaited(ports)]);
  const daemons = clusterDaemonUnits.filter(daemon => [...parked, ...waited].some(({ unit }) => unit === daemon));
  const isClusterUp = daemons.length > 0 && (await ports.systemd.list(daemons)).every(isUp);
  return isClusterUp ? inspectAfterStart(waited, ports) : inspectBeforeStart(parked, ports);
}

async function inspectBeforeStart(listed: readonly ParkedUnit[], ports: WaitingPorts): Promise<WaitingView> {
  const others = listed.filter(({ unit }) => !clusterDaemonUnits.includes(unit));
  const { stoppedIndirectly } = await classifyBoundUnitStops(listed, ports);
  const [{ stopped }, pendingLines, states, systemState] = await Promise.all([
    findDeliberatelyStoppedUnits(listed, ports, stoppedIndirectly),
    findUnitsNeedingStart(others, ports),
    ports.systemd.list(others.map(({ unit }) => unit)),
    ports.systemd.systemState(),
  ]);
  const pending = pendingLines.map(({ unit }) => unit);
  const waiting = states
    .map(({ name, job, activeState }) => ({ unit: name, queued: job !== undefined && activeState === 'inactive' }))
    .filter(({ unit, queued }) => !stopped.has(unit) && (queued || pending.includes(unit)));
  const isBootWaiting = ['initializing', 'starting'].includes(systemState) && waiting.some(({ queued }) => queued);
  return { waiting, isBootWaiting, stopped: pending.filter(unit => stopped.has(unit)), leftDown: [] };
}

async function inspectAfterStart(waited: readonly ParkedUnit[], ports: WaitingPorts): Promise<WaitingView> {
  // The status has rows of their own for the services of muster.yaml.
  const others = waited.filter(({ unit, role }) => role !== 'own' && unit !== qdevice);
  const down = await omitUnitsOfResources(await findNeverUp(others, ports.systemd), ports);
  if (down.length === 0) return noWaitingUnits;

  const [{ stopped }, [catchUp]] = await Promise.all([
    findDeliberatelyStoppedUnits(waited, ports),
    ports.systemd.list([catchUpUnit]),
  ]);
  const leftDown = catchUp?.job ? [] : down.filter(unit => !stopped.has(unit));
  return { ...noWaitingUnits, stopped: down.filter(unit => stopped.has(unit)), leftDown };
}

/** pacemaker decides where these run, so the status must not advise their start. */
async function omitUnitsOfResources(units: readonly string[], { files, systemd }: WaitingPorts): Promise<string[]> {
  if (units.length === 0) return [];
  const cib = await readCib(files).catch(logError);
  const ofResources = await systemd.list(cib?.resources.flatMap(listOwnUnits) ?? []);
  return units.filter(unit => !ofResources.some(({ id }) => id === unit));
}

async function findNeverUp(lines: readonly ParkedUnit[], systemd: Systemd): Promise<string[]> {
  const states = await systemd.list(lines.map(({ unit }) => unit));
  const down = lines.filter((_, index) => isInactive(states[index]) && states[index]?.job === undefined);
  const found = down.map(async (line): Promise<string[]> => {
    const facts = await systemd.unit(line.unit);
    if (facts.loadState !== 'loaded' || isMaskedOrNewlyDisabled(line, facts)) return [];
    return (await mayHaveComeUp(facts, systemd)) ? [] : [line.unit];
  });
  return (await Promise.all(found)).flat();
}

/** A unit that has ended well, or that its own condition has skipped, counts too. */
async function mayHaveComeUp(facts: UnitFacts, systemd: Systemd): Promise<boolean> {
  if (!hasUnitFailed(facts)) return facts.conditionAt > 0 || facts.inactiveExitAt > 0;
  if (facts.activeEnterAt === 0 && facts.triggeredBy.length === 0) return false;
  if (facts.activeExitAt - facts.activeEnterAt >= minUptimeMs) return true;
  const daemons = await Promise.all(clusterDaemonUnits.map(daemon => systemd.unit(daemon)));
  // A later start of the cluster has overwritten the time of the first.
  if (daemons.some(({ activeExitAt }) => activeExitAt > facts.inactiveExitAt)) return true;
  return daemons.every(({ activeEnterAt }) => facts.inactiveExitAt > activeEnterAt + firstStartWindowMs);
}

export function describeUnitsLeftDown(units: readonly string[]): ClusterObstacle[] {
  if (units.length === 0) return [];
  const names = units.map(unit => shellQuote(unit)).join(' ');
  const command = `systemctl start ${names}`;
  const effect = `${formatShortList(units, 3)} did not come up`;
  const message = `${formatShortList(units)} waited for the cluster at boot, but did not come up with it`;
  const remedy = `see why: systemctl status ${names}; then: ${command}; or, to end this warning: systemctl stop ${names}`;
  return [{ code: 'unit-left-down', severity: 'warning', effect, blocks: false, message, remedy, command }];
}
