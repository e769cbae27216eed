/**
 * Reads from the report of a boot whether a person may have helped it. muster cannot see a manual repair, so it
 * suspects one in each wait that was long enough.
 */
import { corosync } from '../../cluster/units.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { bootOf, earlierOf } from '../../report/boot-so-far.ts';
import type { Report, ReportedPrerequisite } from '../../report/report.ts';
import type { Area, BootProof } from './start-note.ts';

/** Nobody logs in and repairs a node within this time. */
const longestUnattendedWait: Milliseconds = 15_000;

/** Returns how long the boot has waited for one prerequisite, in all its runs together. */
export function waitedInBoot({ name, waitedMs }: ReportedPrerequisite, run: Report): Milliseconds {
  const waits = bootOf(run)?.waits.filter(wait => wait.kind === 'prerequisite' && wait.name === name) ?? [];
  const total = waits.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return Math.max(waitedMs, total);
}

/** True if the boot has stood still until somebody made it continue. */
function wasHalted(run: Report): boolean {
  return earlierOf(run)?.waits.some(({ kind }) => kind !== 'prerequisite') ?? false;
}

export function mayHaveHadHelp(entry: ReportedPrerequisite, run: Report): boolean {
  // Earlier runs do not hand on their waits for an optional prerequisite.
  const unrecorded = entry.required ? 0 : (earlierOf(run)?.tookMs ?? 0);
  return wasHalted(run) || waitedInBoot(entry, run) + unrecorded > longestUnattendedWait;
}

/**
 * A boot with a broken network waits for its servers before corosync starts, and so sees its peers after the repair.
 */
export function describeServerWait(run: Report): string | undefined {
  const late = run.prerequisites.filter(mayNeedServer).find(row => row.state === 'met' && mayHaveHadHelp(row, run));
  return late && describeDelay(late);
}

function mayNeedServer({ kind, text }: ReportedPrerequisite): boolean {
  const isLocal = /[ /](localhost|127\.[\d.]+|\[::1\])([:/]|$)/.test(text);
  return ['tcp', 'http', 'ping', 'resolve', 'iscsi', 'mount'].includes(kind) && !isLocal;
}

function describeDelay({ name }: ReportedPrerequisite): string {
  return `got ${name} only after more than ${formatDuration(longestUnattendedWait)}`;
}

export function isOfArea({ kind, text }: ReportedPrerequisite, area: Area): boolean {
  if (['all', 'any', 'atLeast'].includes(kind)) return true;
  if (area === 'network') return ['corosync-config', 'address', 'route', 'link', 'peers'].includes(kind);
  return kind === 'mount' || (kind === 'unit' && /\.mount\b/.test(text));
}

export function nothingProved(reason: string): BootProof['unproved'] {
  return { network: reason, mounts: reason };
}

/** Says why the boot of this run proves nothing about an area. */
export function unprovedAreas(run: Report): BootProof['unproved'] {
  if (wasHalted(run) || run.events.some(isIntervention)) return nothingProved('needed help');
  return { network: describeWait('network', run) ?? describeQuorumWait(run), mounts: describeWait('mounts', run) };
}

function isIntervention(event: Report['events'][number]): boolean {
  if (event.type === 'stack-found') return event.when === 'during-wait';
  return event.type === 'prerequisite-skipped' && event.by !== undefined;
}

function describeWait(area: Area, run: Report): string | undefined {
  for (const entry of run.prerequisites.filter(row => isOfArea(row, area))) {
    if (entry.state !== 'met') return `did not get ${entry.name}`;
    if (mayHaveHadHelp(entry, run)) return describeDelay(entry);
  }
  return undefined;
}

function describeQuorumWait({ services }: Report): string | undefined {
  const { activeMs, readyMs } = services.find(({ unit }) => unit === corosync) ?? {};
  const waited = (readyMs ?? 0) - (activeMs ?? 0);
  return waited > longestUnattendedWait ? `waited ${formatDuration(waited)} for quorum` : undefined;
}
