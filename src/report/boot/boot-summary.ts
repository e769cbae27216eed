/**
 * Adds up the runs of a boot. Each run hands the sum to the next one, so the sum needs neither the stored runs, of which
 * only some are kept, nor the wall clock, which may jump.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import type { BootDelayPeriod, BootRunsSummary } from '../../start/events/run-event.ts';
import { rejoinGuardUnit } from '../../start/rejoin/crash-records.ts';
import { exitCodeForSystemdRestart } from '../../start/run/ending.ts';
import { createLogQuoteRedactor } from '../files/private-logs.ts';
import type { Report, ReportedPrerequisite } from '../json-report.ts';
import { getWaitEndTime, isAwaitedBeforeCorosync, minReportedWaitMs } from '../phrases/states.ts';
import { describeWhatEndedWait, isMetOrSkipped } from './wait-ending.ts';

/** A prerequisite that passed its first check counts only from this length on, so that a slow check is no wait. */
const longWaitMs: Milliseconds = 60_000;
/** A command that takes over from muster.service begins within this time. After a longer pause, nobody was waiting. */
const maxHandOverMs: Milliseconds = 10_000;
/** A boot may flap for weeks, so only this many of its longest waits are handed on. */
const maxWaits = 50;

/** Returns what the boot had done before this run. Reports of 0.1.0 to 0.3.0 have only the time and the last outcome. */
export function getBootSummaryBeforeRun({ earlier, attempt, prerequisites }: Report): BootRunsSummary | undefined {
  if (earlier || !attempt) return earlier ?? undefined;
  const names = attempt.last.split(/: |, | and /).slice(1);
  const waits = prerequisites
    .filter(({ name }) => names.includes(name))
    .map(({ name }): BootDelayPeriod => ({ kind: 'prerequisite', name, detail: '', fromMs: 0, toMs: attempt.triedMs }));
  return { tookMs: attempt.triedMs, isOver: false, waits, endedBy: '' };
}

/** True if the run continues a boot that had not started the cluster yet. */
export function continuesUnfinishedBoot(report: Report): boolean {
  return getBootSummaryBeforeRun(report)?.isOver === false;
}

/**
 * Sums up the boot with this run, and with the `pauseMs` that has passed since the run's last record. Returns undefined if
 * muster.service has not run in this boot.
 */
export function summarizeBoot(report: Report, pauseMs: Milliseconds = 0): BootRunsSummary | undefined {
  const earlier = getBootSummaryBeforeRun(report);
  if (earlier?.isOver) return earlier;
  if (!earlier && report.trigger !== 'boot') return undefined;

  const began = earlier?.tookMs ?? 0;
  const end = began + report.durationMs;
  const isOver = report.outcome === 'ready' || report.outcome === 'degraded';
  const tookMs = isOver ? end : end + pauseMs;
  const halt = isOver ? undefined : findHalt(report, pauseMs);

  const waits = report.prerequisites.reduce(
    (all, row) => addPrerequisiteWait(all, row, report, { began, until: halt ? end : tookMs }),
    earlier?.waits ?? [],
  );
  const optional = isOver ? listOptionalWaits(report, began) : [];
  const all = halt ? addHalt(waits, { ...halt, fromMs: end, toMs: tookMs }, began) : [...waits, ...optional];
  return { tookMs, isOver, waits: keepLongestWaits(all), endedBy: describeWhatEndedWait(report, earlier) };
}

type Times = Readonly<Record<'began' | 'until', Milliseconds>>;

function addPrerequisiteWait(
  waits: readonly BootDelayPeriod[],
  row: ReportedPrerequisite,
  { events }: Report,
  { began, until }: Times,
): readonly BootDelayPeriod[] {
  const { name, required, seen, watchedMs, waitedMs } = row;
  const ongoing = waits.find(wait => wait.kind === 'prerequisite' && wait.name === name && wait.toMs >= began);
  // An edit may have made the prerequisite optional, and its timeout then ends the wait.
  const isMissing = required ? !isMetOrSkipped(row) : row.state === 'unmet';
  const isCause = required && seen !== null && (isMissing || hasDelayed(row, events));
  if (!ongoing && !isCause) return waits;

  const watched = began + (watchedMs ?? 0);
  const times = { fromMs: ongoing?.fromMs ?? watched, toMs: isMissing ? until : watched + waitedMs };
  const detail = findWaitReason(row, events, ongoing?.detail);
  return [...waits.filter(wait => wait !== ongoing), { kind: 'prerequisite', name, detail, ...times }];
}

function hasDelayed(row: ReportedPrerequisite, events: Report['events']): boolean {
  const { name, waitedMs } = row;
  if (waitedMs < minReportedWaitMs) return false;
  const wasUp = events.some(event => event.type === 'stack-found' && event.when !== 'during-wait');
  if (wasUp && isAwaitedBeforeCorosync(row)) return false;

  const first = events.filter(event => event.type === 'prerequisite-observed').find(event => event.name === name);
  return waitedMs >= longWaitMs || first?.status !== 'met';
}

/** An optional prerequisite delays the boot only in the run that starts the cluster, and only after the required ones. */
function listOptionalWaits({ prerequisites, events }: Report, began: Milliseconds): BootDelayPeriod[] {
  const rows = prerequisites.filter(isAwaitedBeforeCorosync);
  const requiredAt = Math.max(0, ...rows.filter(({ required }) => required).map(getWaitEndTime));
  const later = rows.filter(row => getWaitEndTime(row) - requiredAt >= minReportedWaitMs && hasDelayed(row, events));
  return later.map(row => ({
    kind: 'prerequisite',
    name: row.name,
    detail: findWaitReason(row, events),
    fromMs: began + Math.max(requiredAt, row.watchedMs ?? 0),
    toMs: began + getWaitEndTime(row),
  }));
}

/** The last reason before a prerequisite is met, such as `is starting`, shows only the recovery and not the cause. */
function findWaitReason(row: ReportedPrerequisite, events: Report['events'], known = ''): string {
  if (!isMetOrSkipped(row) && row.seen !== null) return row.detail;
  if (known !== '') return known;
  const observed = events.filter(event => event.type === 'prerequisite-observed');
  return observed.find(({ name, status }) => name === row.name && status !== 'met')?.reason ?? '';
}

/** Everybody can read the next report, and it has no logs by which muster could recognise a quotation. */
function describeFailurePublicly({ reason, services, diagnosis }: Report): string {
  const logs = services.flatMap(({ log, attempts }) => [log, ...attempts.map(attempt => attempt.log)]);
  return diagnosis?.cause?.message ?? createLogQuoteRedactor(logs)(reason);
}

/** Says why the cluster stays down after this run, unless muster just continues to wait. */
function findHalt(report: Report, pauseMs: Milliseconds): Omit<BootDelayPeriod, 'fromMs' | 'toMs'> | undefined {
  const { outcome, reason, exitCode, services, events } = report;
  if (outcome === null || (report.trigger === 'boot' && exitCode === exitCodeForSystemdRestart)) return undefined;
  if (outcome === 'held') {
    const isGuard = events.some(event => event.type === 'run-ended' && event.heldBy === rejoinGuardUnit);
    return { kind: isGuard ? 'held' : 'stopped', name: '', detail: reason };
  }

  const failed = services.find(({ state }) => state === 'failed');
  if (outcome !== 'interrupted' && (failed || outcome === 'failed'))
    return { kind: 'failed', name: failed?.unit ?? '', detail: describeFailurePublicly(report) };
  if (pauseMs <= maxHandOverMs) return undefined;
  return { kind: 'stopped', name: '', detail: outcome === 'interrupted' ? 'muster was told to stop' : reason };
}

function addHalt(
  waits: readonly BootDelayPeriod[],
  halt: BootDelayPeriod,
  began: Milliseconds,
): readonly BootDelayPeriod[] {
  const ongoing = waits.find(({ kind, name, toMs }) => kind === halt.kind && name === halt.name && toMs >= began);
  return [...waits.filter(wait => wait !== ongoing), { ...halt, fromMs: ongoing?.fromMs ?? halt.fromMs }];
}

function keepLongestWaits(waits: readonly BootDelayPeriod[]): BootDelayPeriod[] {
  const longestFirst = waits.toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs));
  return longestFirst.slice(0, maxWaits).sort((a, b) => a.fromMs - b.fromMs);
}
