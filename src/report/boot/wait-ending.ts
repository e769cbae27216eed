/** Says what has ended the wait of a boot. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { formatLabelledList, joinClauses, joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { BootDelayPeriod, BootRunsSummary } from '../../start/events/run-event.ts';
import { describeBypassedPrerequisites, startedExternallyMessage } from '../../start/run/outside-start.ts';
import type { Report, ReportedPrerequisite } from '../json-report.ts';
import { getWaitEndTime, isAwaitedBeforeCorosync } from '../phrases/states.ts';

export const startedWithoutMusterText = `${startedExternallyMessage}, as with systemctl start`;

export function isMetOrSkipped({ state }: ReportedPrerequisite): boolean {
  return state === 'met' || state === 'skipped';
}

/** Returns the prerequisites that were not met, and that muster gave up only because the cluster was running. */
export function listBypassedPrerequisites({ prerequisites, events, gateMs }: Report): ReportedPrerequisite[] {
  if (gateMs !== null) return [];
  const onPurpose = events.flatMap(event => {
    if (event.type === 'config-reloaded') return event.removed;
    return event.type === 'prerequisite-skipped' && event.by !== undefined ? event.name : [];
  });
  return prerequisites.filter(
    ({ name, state, seen }) => state === 'skipped' && seen !== null && !onPurpose.includes(name),
  );
}

/** The text is empty while the wait goes on, and if a first invocation ended it without anybody's help. */
export function describeWhatEndedWait(report: Report, earlier: BootRunsSummary | undefined): string {
  const { gateMs, services, prerequisites, events } = report;
  const daemons = services.filter(({ unit }) => clusterDaemonUnits.includes(unit));
  const isStarted = daemons.some(({ foundActive, requestedMs }) => foundActive || requestedMs !== null);
  if (gateMs === null && !isStarted) return '';

  const outside = describeOutsideStart(report);
  if (outside !== '') return outside;
  if (prerequisites.some(row => row.required && row.seen !== null && !isMetOrSkipped(row))) return '';

  const ongoingWaits = earlier?.waits.filter(({ toMs }) => toMs >= earlier.tookMs) ?? [];
  // An earlier run has ended the wait, and was killed or stopped afterwards.
  if (gateMs === null && ongoingWaits.length === 0) return earlier?.endedBy ?? '';

  const { awaited, edited } = findAwaitedAndEdited(report, ongoingWaits);
  const skips = events.filter(event => event.type === 'prerequisite-skipped');
  const byHand = skips.flatMap(({ name, by, reason }) => (by === undefined ? [] : `${name} was skipped: ${reason}`));
  const interventions = joinClauses(
    describeManualRestart(report, ongoingWaits),
    ...byHand.slice(0, maxListedNames),
    formatLabelledList('somebody edited the file for', edited),
  );
  const last = describeLastWaitEnd(prerequisites.filter(({ name }) => awaited.has(name)));
  if (interventions !== '') return joinClauses(interventions, last);
  if (!earlier) return '';
  return last === '' ? 'muster continued by itself' : `${last}, and muster continued by itself`;
}

function describeOutsideStart(report: Report): string {
  const when = report.events.find(event => event.type === 'stack-found')?.when;
  const unmet = listBypassedPrerequisites(report).filter(isAwaitedBeforeCorosync);
  // Reports up to 0.4.0 do not say when the cluster was started.
  if (when === undefined) return unmet.length > 0 ? startedWithoutMusterText : '';
  if (when === 'earlier') return '';

  const bypassed = unmet.filter(({ required }) => required).map(({ name }) => name);
  if (bypassed.length > 0)
    return `${describeBypassedPrerequisites(when, bypassed)}; \`muster plan\` looks for start scripts`;
  return when === 'during-wait' ? startedWithoutMusterText : '';
}

/** Names the command that began this run, unless the run has only taken over a wait. */
function describeManualRestart({ trigger, events }: Report, ongoingWaits: readonly BootDelayPeriod[]): string {
  const halt = ongoingWaits.find(({ kind }) => kind !== 'prerequisite');
  if (trigger === 'manual') {
    const hasWaited = events.some(event => event.type === 'prerequisite-observed' && event.status !== 'met');
    return halt || !hasWaited ? 'somebody ran muster up' : '';
  }
  if (!halt) return '';
  return halt.kind === 'held'
    ? 'somebody released the node with muster release'
    : 'somebody started muster.service again';
}

/** Returns the prerequisites that the run has waited for as they are now, and those that were edited while unmet. */
function findAwaitedAndEdited(
  { events, prerequisites }: Report,
  ongoingWaits: readonly BootDelayPeriod[],
): { readonly awaited: ReadonlySet<string>; readonly edited: readonly string[] } {
  const awaited = new Set(ongoingWaits.filter(({ kind }) => kind === 'prerequisite').map(({ name }) => name));
  const unmet = new Set(awaited);
  const edited = new Set([...awaited].filter(name => !prerequisites.some(row => row.name === name)));

  for (const event of events) {
    if (event.type === 'prerequisite-met') unmet.delete(event.name);
    if (event.type === 'prerequisite-observed' && event.status !== 'met') {
      unmet.add(event.name);
      awaited.add(event.name);
    }
    if (event.type !== 'config-reloaded') continue;
    for (const name of [...event.changed, ...event.removed]) if (unmet.has(name)) edited.add(name);
    for (const name of event.changed) awaited.delete(name);
  }
  return { awaited, edited: [...edited] };
}

/** Says how the last of these waits has ended. The text is empty if that was a skip. */
function describeLastWaitEnd(awaited: readonly ReportedPrerequisite[]): string {
  const endedAt = Math.max(...awaited.map(getWaitEndTime));
  const last = awaited.filter(row => getWaitEndTime(row) === endedAt && row.state !== 'skipped');
  const givenUp = last.filter(({ state }) => state !== 'met').map(({ name }) => name);
  if (givenUp.length > 0) return `the wait for ${joinNames(givenUp, maxListedNames)} (optional) was given up`;

  const met = last.map(({ name }) => name);
  return met.length === 0 ? '' : `${joinNames(met, maxListedNames)} ${met.length === 1 ? 'was' : 'were'} met`;
}
