/** Checks whether the reason for the last run still holds, before `muster status` repeats it. */
import { conditionOf } from '../conditions/condition-of.ts';
import type { Config } from '../config/config.ts';
import { defaults } from '../config/fields.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { guardUnit } from '../guard/places.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { dateOf } from '../lib/iso-time.ts';
import { timedOut, within } from '../lib/race.ts';
import { isClusterDisabled, startsTarget } from '../plan/by-muster.ts';
import { isFull } from '../plan/checks/space-check.ts';
import type { Report, ReportedPrerequisite } from '../report/report.ts';
import type { SecondLook, StatusView } from '../report/status-view.ts';
import { missedPrerequisites } from '../report/words/outcome.ts';
import { guardOf } from './guard-of.ts';
import type { Looking } from './look-at-units.ts';

const patience: Milliseconds = 3000;

/** Empty if only another start can tell. */
export async function lookAgain(report: Report, config: Config, looking: Looking): Promise<SecondLook[]> {
  const enough = new AbortController();
  const bounded = { ...looking, signal: AbortSignal.any([looking.signal, enough.signal]) };
  const inTime = async (look: Promise<SecondLook | undefined>) => {
    const seen = await within(look, patience, looking.ports.clock, looking.signal).catch(() => undefined);
    return seen === timedOut ? undefined : seen;
  };
  const looks = missedPrerequisites(report).map(async then => {
    const unchecked = {
      isOver: false,
      fact: `${then.name} gave no answer now, and was not met in the last run: ${then.detail}`,
    };
    return { name: then.name, ...((await inTime(atPrerequisite(then, config, bounded))) ?? unchecked) };
  });
  try {
    const seen = await Promise.all(looks.length > 0 ? looks : [inTime(atCause(report, config, bounded))]);
    return seen.filter(look => look !== undefined);
  } finally {
    enough.abort(new Error('the look is over'));
  }
}

async function atPrerequisite(
  then: ReportedPrerequisite,
  config: Config,
  { ports, signal }: Looking,
): Promise<SecondLook> {
  const { name } = then;
  const now = config.prerequisites.find(one => one.name === name);
  if (!now) return { isOver: true, fact: `${name} is no longer in the file` };
  const { status, reason, hint } = await conditionOf(now.spec, now.polling, ports).look(signal);
  if (status === 'met') return { isOver: true, fact: `${name} is met now` };
  return { isOver: false, fact: reason === then.detail ? '' : `${name} is not met: ${reason}`, hint };
}

/** By the code of a cause. */
const needSpace: Readonly<Record<string, readonly string[]>> = {
  'disk-full': ['/var/lib/corosync', '/var/lib/pacemaker', '/var/log'],
  'shared-memory-full': ['/dev/shm'],
};

async function atCause(
  { outcome, events, diagnosis }: Report,
  config: Config,
  { options, context, ports, signal }: Looking,
): Promise<SecondLook | undefined> {
  const overIf = (isOver: boolean, fact: string) => ({ isOver, fact: isOver ? fact : '' });
  const heldBy = events.findLast(event => event.type === 'run-ended')?.heldBy;
  if (heldBy === guardUnit)
    return overIf(
      (await guardOf(config, options, context)?.look())?.held === undefined,
      'the rejoin guard no longer holds this node',
    );
  if (heldBy === startsTarget)
    return overIf(!(await isClusterDisabled(config, ports.files)), 'the cluster is enabled again');
  // The kernel command line and a request to stop last for the whole boot.
  if (outcome === 'held') return overIf(false, '');
  const unit = diagnosis?.units.find(({ unit }) => unit === diagnosis.culprit);
  if (unit && ['masked', 'not-found', 'bad-setting', 'error'].includes(unit.loadState))
    return overIf((await ports.systemd.unit(unit.unit)).loadState === 'loaded', `systemd can load ${unit.unit} now`);
  const ready = config.services.find(service => service.unit === unit?.unit)?.ready;
  if (ready && unit?.activeState === 'active')
    return overIf(
      (await conditionOf(ready, defaults.polling, ports).look(signal)).status === 'met',
      `${unit.unit} is ready now`,
    );
  const folders = needSpace[diagnosis?.cause?.code ?? ''];
  if (folders === undefined) return undefined;
  const full = await Promise.all(folders.map(folder => isFull(folder, ports.files)));
  return overIf(!full.includes(true), 'there is free space now');
}

/** A service may fail seconds after a run, as when the confirmation of this node's fencing comes late. */
export async function lookAtFall(
  report: Report,
  daemons: StatusView['daemons'],
  { ports, signal }: Looking,
): Promise<StatusView['fall']> {
  const worked = report.services.filter(({ state }) => state === 'ready').map(({ unit }) => unit);
  const culprit = daemons.find(({ unit, active }) => active === 'failed' && worked.includes(unit))?.unit;
  if (culprit === undefined || report.exitCode !== 0) return undefined;
  const question = { reason: '', culprit, services: worked, since: dateOf(report.startedAt) };
  const {
    diagnosis: { cause },
    remedy,
  } = await diagnose(ports, question, signal);
  return cause && remedy ? { why: `${cause.message} [${cause.code}]`, remedy: remedy.todo } : undefined;
}
