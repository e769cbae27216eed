/**
 * Adds up the runs of a boot. Each run hands the sum to the next one, so the sum needs neither the stored runs, of which
 * only some are kept, nor the wall clock, which may jump.
 */
import { clusterDaemons } from '../cluster/units.ts';
import { restartStatus } from '../engine/ending.ts';
import type { BootSoFar, BootWait } from '../engine/event.ts';
import { guardUnit } from '../engine/guard.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { clauses, joinNames, listing, mostNamed } from '../lib/text.ts';
import { logRemover } from './private-logs.ts';
import type { Report, ReportedPrerequisite } from './report.ts';

/** A wait that a run has seen to its end counts only from this length on, so that slow checks do not count as waits. */
const longWait: Milliseconds = 60_000;
/** A command that takes over from muster.service begins within this time. After a longer pause, nobody was waiting. */
const handOver: Milliseconds = 10_000;
/** A boot may flap for weeks, so only this many of its longest waits are handed on. */
const mostWaits = 50;

export const startedWithoutMuster = 'somebody started the cluster without waiting, as with systemctl start';

/** Returns what the boot had done before this run. Reports of 0.1.0 to 0.3.0 have only the time and the last outcome. */
export function earlierOf({ earlier, attempt, prerequisites }: Report): BootSoFar | undefined {
  if (earlier || !attempt) return earlier ?? undefined;
  const names = attempt.last.split(/: |, | and /).slice(1);
  const waits = prerequisites
    .filter(({ name }) => names.includes(name))
    .map(({ name }): BootWait => ({ kind: 'prerequisite', name, detail: '', fromMs: 0, toMs: attempt.triedMs }));
  return { tookMs: attempt.triedMs, isOver: false, waits, endedBy: '' };
}

/** True if the run continues a boot that had not started the cluster yet. */
export function continuesBoot(report: Report): boolean {
  return earlierOf(report)?.isOver === false;
}

/**
 * Sums up the boot with this run, and with the `pause` that has passed since the run's last record. Returns undefined if
 * muster.service has not run in this boot.
 */
export function bootOf(report: Report, pause: Milliseconds = 0): BootSoFar | undefined {
  const earlier = earlierOf(report);
  if (earlier?.isOver) return earlier;
  if (!earlier && report.trigger !== 'boot') return undefined;

  const began = earlier?.tookMs ?? 0;
  const end = began + report.durationMs;
  const isOver = report.outcome === 'ready' || report.outcome === 'degraded';
  const tookMs = isOver ? end : end + pause;
  const halt = isOver ? undefined : haltAfter(report, pause);

  const waits = report.prerequisites.reduce(
    (all, row) => withPrerequisite(all, row, report, { began, until: halt ? end : tookMs }),
    earlier?.waits ?? [],
  );
  const all = halt ? withHalt(waits, { ...halt, fromMs: end, toMs: tookMs }, began) : waits;
  return { tookMs, isOver, waits: longestOnly(all), endedBy: endingOf(report, earlier) };
}

type Times = Readonly<Record<'began' | 'until', Milliseconds>>;

function withPrerequisite(
  waits: readonly BootWait[],
  row: ReportedPrerequisite,
  { events }: Report,
  { began, until }: Times,
): readonly BootWait[] {
  const { name, required, seen, watchedMs, waitedMs } = row;
  const open = waits.find(one => one.kind === 'prerequisite' && one.name === name && one.toMs >= began);
  const isMissing = !isSettled(row);
  const isCause = required && seen !== null && (isMissing || waitedMs >= longWait);
  if (!open && !isCause) return waits;

  const watched = began + (watchedMs ?? 0);
  const times = { fromMs: open?.fromMs ?? watched, toMs: isMissing ? until : watched + waitedMs };
  const detail = reasonOf(row, events, open?.detail);
  return [...waits.filter(one => one !== open), { kind: 'prerequisite', name, detail, ...times }];
}

/** The last reason before a prerequisite is met, such as `is starting`, shows only the recovery and not the cause. */
function reasonOf(row: ReportedPrerequisite, events: Report['events'], known = ''): string {
  if (!isSettled(row) && row.seen !== null) return row.detail;
  if (known !== '') return known;
  const observed = events.filter(event => event.type === 'prerequisite-observed');
  return observed.find(({ name, status }) => name === row.name && status !== 'met')?.reason ?? '';
}

/** Everybody can read the next report, and it has no logs by which muster could recognise a quotation. */
function causeOfFailure({ reason, services, diagnosis }: Report): string {
  const logs = services.flatMap(({ log, attempts }) => [log, ...attempts.map(attempt => attempt.log)]);
  return diagnosis?.cause?.message ?? logRemover(logs)(reason);
}

/** Says why the cluster stays down after this run, unless muster just continues to wait. */
function haltAfter(report: Report, pause: Milliseconds): Omit<BootWait, 'fromMs' | 'toMs'> | undefined {
  const { outcome, reason, exitCode, services, events } = report;
  if (outcome === null || (report.trigger === 'boot' && exitCode === restartStatus)) return undefined;
  if (outcome === 'held') {
    const isGuard = events.some(event => event.type === 'run-ended' && event.heldBy === guardUnit);
    return { kind: isGuard ? 'held' : 'stopped', name: '', detail: reason };
  }

  const failed = services.find(({ state }) => state === 'failed');
  if (outcome !== 'interrupted' && (failed || outcome === 'failed'))
    return { kind: 'failed', name: failed?.unit ?? '', detail: causeOfFailure(report) };
  if (pause <= handOver) return undefined;
  return { kind: 'stopped', name: '', detail: outcome === 'interrupted' ? 'muster was told to stop' : reason };
}

function withHalt(waits: readonly BootWait[], halt: BootWait, began: Milliseconds): readonly BootWait[] {
  const open = waits.find(({ kind, name, toMs }) => kind === halt.kind && name === halt.name && toMs >= began);
  return [...waits.filter(one => one !== open), { ...halt, fromMs: open?.fromMs ?? halt.fromMs }];
}

function longestOnly(waits: readonly BootWait[]): BootWait[] {
  const longestFirst = waits.toSorted((one, other) => other.toMs - other.fromMs - (one.toMs - one.fromMs));
  return longestFirst.slice(0, mostWaits).sort((one, other) => one.fromMs - other.fromMs);
}

/**
 * Says what ended the boot's wait. The text is empty while the wait goes on, and if a first attempt ended it without
 * anybody's help.
 */
function endingOf(report: Report, earlier: BootSoFar | undefined): string {
  const { gateMs, services, events, trigger } = report;
  const daemons = services.filter(({ unit }) => clusterDaemons.includes(unit));
  const isStarted = daemons.some(({ foundActive, requestedMs }) => foundActive || requestedMs !== null);
  const isWaiting = report.prerequisites.some(row => row.required && row.seen !== null && !isSettled(row));
  if ((gateMs === null && !isStarted) || isWaiting) return '';

  const skips = events.filter(event => event.type === 'prerequisite-skipped');
  const byHand = skips.flatMap(({ name, by, reason }) => (by === undefined ? [] : `${name} was skipped: ${reason}`));
  const skipped = clauses(...byHand.slice(0, mostNamed));
  if (gateMs === null) return earlier || skips.length > 0 ? startedWithoutMuster : '';
  if (trigger === 'manual') return clauses('somebody ran muster up', skipped);
  return skipped || (earlier ? endingAfter(earlier, report) : '');
}

function isSettled({ state }: ReportedPrerequisite): boolean {
  return state === 'met' || state === 'skipped';
}

function endingAfter({ waits, tookMs }: BootSoFar, { prerequisites, events }: Report): string {
  const open = waits.filter(({ toMs }) => toMs >= tookMs);
  if (open.some(({ kind }) => kind === 'held')) return 'somebody released the node with muster release';
  if (open.some(({ kind }) => kind !== 'prerequisite')) return 'somebody started muster.service again';

  const names = open.map(({ name }) => name);
  const changed = events.flatMap(event => (event.type === 'config-reloaded' ? event.changed : []));
  const met = prerequisites.filter(({ name, state }) => state === 'met' && !changed.includes(name));
  const edited = names.filter(name => !met.some(one => one.name === name));
  if (edited.length > 0) return listing('somebody edited the file for', edited);
  if (names.length === 0) return 'muster continued by itself';
  return `${joinNames(names, mostNamed)} ${names.length === 1 ? 'was' : 'were'} met, and muster continued by itself`;
}
