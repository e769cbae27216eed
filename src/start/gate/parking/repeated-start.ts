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
  // An enabled node would still run the daemons that muster has stopped, so a repeated `ip route add` must not keep them down.
  const others = down.filter(daemon => !hasStoppedAt(ownStopAt, daemon));
  const triedAt = Math.max(0, ...others.filter(hasHadStart).map(({ inactiveExitAt }) => inactiveExitAt));
  if (triedAt === 0 || triedAt >= byHandAt) return false;

  const hasStoppedCorosync = down.some(daemon => daemon.name === corosync && !others.includes(daemon));
  await setOneshotsAside(hasStoppedCorosync ? await findUnitsOfCorosyncAlone(systemd) : [], ports);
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

/** Leaves out what pacemaker itself requires, because its start repeats that on any node. */
async function findUnitsOfCorosyncAlone(systemd: Systemd): Promise<string[]> {
  const readUnit = createCachedUnitReader(systemd);
  const { requires, bindsTo } = await readUnit(pacemaker);
  const requested = await findReachableUnits([corosync], readUnit, facts =>
    isUp(facts) ? [] : listPulledInUnits(facts).filter(unit => unit !== pacemaker),
  );
  return [...requested].filter(unit => ![...requires, ...bindsTo].includes(unit));
}
