/**
 * Reads from the report of a boot whether a person may have helped it. muster cannot see a manual repair, so it
 * suspects one in each wait that was long enough.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import { getBootSummaryBeforeRun, summarizeBoot } from '../../../report/boot/boot-summary.ts';
import type { Report, ReportedPrerequisite } from '../../../report/json-report.ts';
import type { BootConfigArea, LastBootEvidence } from './good-start-record.ts';

/** Nobody logs in and repairs a node within this time. */
const longestUnattendedWait: Milliseconds = 15_000;

/** Returns how long the boot has waited for one prerequisite, in all its runs together. */
export function sumPrerequisiteWaitInBoot({ name, waitedMs }: ReportedPrerequisite, run: Report): Milliseconds {
  const waits = summarizeBoot(run)?.waits.filter(wait => wait.kind === 'prerequisite' && wait.name === name) ?? [];
  const total = waits.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return Math.max(waitedMs, total);
}

/** True if the boot has stood still until somebody made it continue. */
function wasHalted(run: Report): boolean {
  return getBootSummaryBeforeRun(run)?.waits.some(({ kind }) => kind !== 'prerequisite') ?? false;
}

export function mayHaveHadManualHelp(entry: ReportedPrerequisite, run: Report): boolean {
  // Earlier runs do not hand on their waits for an optional prerequisite.
  const unrecorded = entry.required ? 0 : (getBootSummaryBeforeRun(run)?.tookMs ?? 0);
  return wasHalted(run) || sumPrerequisiteWaitInBoot(entry, run) + unrecorded > longestUnattendedWait;
}

/**
 * A boot with a broken network waits for its servers before corosync starts, and so sees its peers after the repair.
 */
export function describeLongWaitForServer(run: Report): string | undefined {
  const late = run.prerequisites
    .filter(mayNeedServer)
    .find(row => row.state === 'met' && mayHaveHadManualHelp(row, run));
  return late && describeDelay(late);
}

function mayNeedServer({ kind, text }: ReportedPrerequisite): boolean {
  const isLocal = /[ /](localhost|127\.[\d.]+|\[::1\])([:/]|$)/.test(text);
  return ['tcp', 'http', 'ping', 'resolve', 'iscsi', 'mount'].includes(kind) && !isLocal;
}

function describeDelay({ name }: ReportedPrerequisite): string {
  return `got ${name} only after more than ${formatDuration(longestUnattendedWait)}`;
}

export function isPrerequisiteInArea({ kind, text }: ReportedPrerequisite, area: BootConfigArea): boolean {
  if (['all', 'any', 'atLeast'].includes(kind)) return true;
  if (area === 'network') return ['corosync-config', 'address', 'route', 'link', 'peers'].includes(kind);
  return kind === 'mount' || (kind === 'unit' && /\.mount\b/.test(text));
}

export function markAllAreasUnproved(reason: string): LastBootEvidence['unproved'] {
  return { network: reason, mounts: reason };
}

/** Says why the boot of this run proves nothing about an area. */
export function findAreasUnprovedByBoot(run: Report): LastBootEvidence['unproved'] {
  if (wasHalted(run) || run.events.some(isIntervention)) return markAllAreasUnproved('needed help');
  return { network: describeWait('network', run) ?? describeQuorumWait(run), mounts: describeWait('mounts', run) };
}

function isIntervention(event: Report['events'][number]): boolean {
  if (event.type === 'stack-found') return event.when === 'during-wait';
  return event.type === 'prerequisite-skipped' && event.by !== undefined;
}

function describeWait(area: BootConfigArea, run: Report): string | undefined {
  for (const entry of run.prerequisites.filter(row => isPrerequisiteInArea(row, area))) {
    if (entry.state !== 'met') return `did not get ${entry.name}`;
    if (mayHaveHadManualHelp(entry, run)) return describeDelay(entry);
  }
  return undefined;
}

function describeQuorumWait({ services }: Report): string | undefined {
  const { activeMs, readyMs } = services.find(({ unit }) => unit === corosync) ?? {};
  const waited = (readyMs ?? 0) - (activeMs ?? 0);
  return waited > longestUnattendedWait ? `waited ${formatDuration(waited)} for quorum` : undefined;
}
