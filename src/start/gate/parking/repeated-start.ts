/**
 * Once a daemon has failed or was stopped, its next start by hand runs the oneshots again, as on any node. Somebody may
 * have repaired their input, or the stop may have undone their work. units/muster-fallback/once.sh has the same rule.
 */
import { corosync, pacemaker } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type Systemd, type UnitDetails, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { readStopNote } from '../stops/stop-notes.ts';
import { setOneshotsAside } from './finished-oneshots.ts';
import { hasUnitFailed } from './unit-results.ts';

type RepeatPorts = Pick<Ports, 'files' | 'systemd'>;

/** Returns true if one of the daemons has had its start before `byHandAt`, so that oneshots run again. */
export async function allowOneshotsAgain(
  daemons: readonly string[],
  byHandAt: Milliseconds,
  ports: RepeatPorts,
): Promise<boolean> {
  const { systemd } = ports;
  const down = (await Promise.all(daemons.map(unit => systemd.details(unit)))).filter(daemon => !isUp(daemon));
  const ownStopAt = ((await readStopNote('own-stop', ports.files)) ?? 0) / 1000;
  const others = down.filter(daemon => daemon.name !== corosync || !hasStoppedAt(ownStopAt, daemon));
  const triedAt = Math.max(0, ...others.filter(hasHadStart).map(({ inactiveExitAt }) => inactiveExitAt));
  if (triedAt === 0 || triedAt >= byHandAt) return false;

  // An enabled node would still run its corosync, so a repeated `ip route add` must not keep it down.
  await setOneshotsAside(others.length < down.length ? await findUnitsOfCorosyncAlone(systemd) : [], ports);
  return true;
}

function hasStoppedAt(time: Milliseconds, { inactiveExitAt, activeEnterAt, activeExitAt }: UnitFacts): boolean {
  return activeEnterAt > 0 && inactiveExitAt <= activeEnterAt && activeEnterAt <= time && time <= activeExitAt;
}

function hasHadStart(daemon: UnitDetails): boolean {
  return daemon.activeEnterAt > 0 || (hasUnitFailed(daemon) && !wasStoppedBeforeMainProcess(daemon));
}

/** A stop kills a running ExecStartPre=, which fails the unit. */
function wasStoppedBeforeMainProcess({ service }: UnitDetails): boolean {
  return service?.result === 'signal' && service.mainExitStatus === 0;
}

async function findUnitsOfCorosyncAlone(systemd: Systemd): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const findRequestedWith = (daemon: string): Promise<ReadonlySet<string>> =>
    findReachableUnits([daemon], readUnit, facts =>
      isUp(facts) ? [] : listPulledInUnits(facts).filter(unit => unit !== corosync && unit !== pacemaker),
    );
  const ofPacemaker = await findRequestedWith(pacemaker);
  return [...(await findRequestedWith(corosync))].filter(unit => !ofPacemaker.has(unit));
}
