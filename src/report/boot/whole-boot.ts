/** Turns the report of one run into that of its whole boot, which is what people are shown. */
import type { Milliseconds } from '../../lib/duration.ts';
import { epochMsToIsoTime, isoTimeToEpochMs } from '../../lib/iso-time.ts';
import type { BootDelayPeriod, BootRunsSummary, RunEvent } from '../../start/events/run-event.ts';
import type { Report, ReportedPrerequisite, ReportedService } from '../json-report.ts';
import { getBootSummaryBeforeRun, summarizeBoot } from './boot-summary.ts';

/** A report for people. It is never stored, and never printed as JSON. */
export interface WholeBootReport extends Report {
  /** The summary of the boot. It is missing if muster.service has not run in this boot. */
  readonly boot?: BootRunsSummary;
  /** Set if all times count from the boot's first invocation. It is the time at which the last run began. */
  readonly lastRunMs?: Milliseconds;
}

/** Makes all times count from the boot's first invocation, if the run continues that boot. */
export function buildWholeBootReport(report: Report): WholeBootReport {
  const [earlier, boot] = [getBootSummaryBeforeRun(report), summarizeBoot(report)];
  if (!boot) return report;
  if (!earlier || earlier.isOver) return { ...report, boot };

  const offset = earlier.tookMs;
  const shifts = computeTimeShifts(report, boot.waits, offset);
  const started = isoTimeToEpochMs(report.startedAt) - offset;
  return {
    ...report,
    boot,
    lastRunMs: offset,
    // The clock of the last run is the most likely to be right, because a boot may set the clock.
    startedAt: Number.isNaN(started) ? report.startedAt : epochMsToIsoTime(started),
    durationMs: report.durationMs + offset,
    gateMs: shiftTime(report.gateMs, offset),
    prerequisites: report.prerequisites.map(row => shiftPrerequisite(row, shifts.get(row.name) ?? { delay: offset })),
    services: report.services.map(service => shiftService(service, offset)),
    events: shiftEvents(report.events, shifts, offset),
  };
}

/** Places a prerequisite in the boot. `delay` is added to its times, and its `wait` began in an earlier run. */
interface TimeShift {
  readonly delay: Milliseconds;
  readonly wait?: BootDelayPeriod | undefined;
}

/** Each invocation checks all prerequisites again, but one that was met before keeps its earlier place. */
function computeTimeShifts(
  report: Report,
  waits: readonly BootDelayPeriod[],
  offset: Milliseconds,
): ReadonlyMap<string, TimeShift> {
  const planned = report.events.find(event => event.type === 'run-started')?.prerequisites ?? [];
  const afterOf = new Map(planned.map(({ name, after }) => [name, after]));
  const halts = waits.filter(({ kind }) => kind !== 'prerequisite');
  const shifts = new Map<string, TimeShift>();

  for (const row of report.prerequisites.toSorted((a, b) => (a.metMs ?? 0) - (b.metMs ?? 0))) {
    const own = waits.filter(({ kind, name }) => kind === 'prerequisite' && name === row.name);
    const wait = own.findLast(({ fromMs }) => fromMs < offset);
    const isSteady = row.required && row.state === 'met' && row.lost === 0 && row.requiredBy.length === 0;
    const before = (afterOf.get(row.name) ?? []).map(name => shifts.get(name)?.delay ?? offset);
    const earliest = Math.max(0, ...before, ...[...own, ...halts].map(({ toMs }) => toMs));
    shifts.set(row.name, { wait, delay: isSteady ? Math.min(offset, earliest) : offset });
  }
  return shifts;
}

function shiftPrerequisite(row: ReportedPrerequisite, { delay, wait }: TimeShift): ReportedPrerequisite {
  const moved = { ...row, watchedMs: shiftTime(row.watchedMs, delay), metMs: shiftTime(row.metMs, delay) };
  return wait ? { ...moved, watchedMs: wait.fromMs, waitedMs: wait.toMs - wait.fromMs } : moved;
}

function shiftService(service: ReportedService, offset: Milliseconds): ReportedService {
  return {
    ...service,
    requestedMs: shiftTime(service.requestedMs, offset),
    activeMs: shiftTime(service.activeMs, offset),
    readyMs: shiftTime(service.readyMs, offset),
    attempts: service.attempts.map(attempt => {
      return { ...attempt, requestedMs: attempt.requestedMs + offset, endedMs: shiftTime(attempt.endedMs, offset) };
    }),
  };
}

function shiftEvents(
  events: readonly RunEvent[],
  shifts: ReadonlyMap<string, TimeShift>,
  offset: Milliseconds,
): RunEvent[] {
  const begun = [...shifts].flatMap(([name, { wait }]): RunEvent[] => {
    if (!wait) return [];
    const at = wait.fromMs;
    return [
      { at, type: 'prerequisite-watched', name },
      { at, type: 'prerequisite-observed', name, status: 'unmet', reason: wait.detail },
    ];
  });

  const moved = events.map((event): RunEvent => {
    if (event.type === 'run-started') return event;
    const delay = 'name' in event ? shifts.get(event.name)?.delay : undefined;
    return { ...event, at: event.at + (delay ?? offset) };
  });
  return [...moved.slice(0, 1), ...begun, ...moved.slice(1)].sort((a, b) => a.at - b.at);
}

function shiftTime(at: Milliseconds | null, delay: Milliseconds): Milliseconds | null {
  return at === null ? null : at + delay;
}
