/** After parking, a timer starts its unit without the cluster. If that fails, the timer may never fire again. */
import type { Ports } from '../../../system/ports.ts';
import { isUp, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { toBeyondEntry } from '../queued-units.ts';
import { readUnitsWithStopMarker } from '../stops/stop-markers.ts';
import type { ParkedUnit } from './parked-list.ts';

const listTimers = ({ triggeredBy }: UnitFacts): string[] => triggeredBy.filter(unit => unit.endsWith('.timer'));

/** Returns the names of those units that an active timer starts. */
export async function keepTimerJobs(units: readonly UnitFacts[], systemd: Systemd): Promise<string[]> {
  const timers = units.flatMap(listTimers);
  if (timers.length === 0) return [];
  const active = (await systemd.list(timers)).filter(isUp).map(({ name }) => name);
  return units.filter(unit => listTimers(unit).some(timer => active.includes(timer))).map(({ name }) => name);
}

/** Returns entries for the failed units of timers that come after a `listed` unit. Only a stop marker shows a stop. */
export async function findFailedTimerJobs(
  listed: readonly ParkedUnit[],
  ports: Pick<Ports, 'files' | 'systemd'>,
): Promise<ParkedUnit[]> {
  const { systemd } = ports;
  const unlisted = (await readUnitsWithStopMarker([], ports)).filter(name => !listed.some(({ unit }) => unit === name));
  if (unlisted.length === 0) return [];
  const failed = (await systemd.list(unlisted)).filter(({ activeState }) => activeState === 'failed');
  const waiting = listed.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
  const facts = await Promise.all(failed.map(({ name }) => systemd.unit(name)));
  const delayed = facts.filter(({ after }) => after.some(unit => waiting.includes(unit)));
  const jobs = await keepTimerJobs(delayed, systemd);
  return delayed.filter(({ name }) => jobs.includes(name)).map(unit => ({ ...toBeyondEntry(unit), isWatched: true }));
}
