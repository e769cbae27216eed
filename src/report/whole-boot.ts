/** Turns the report of one run into that of its whole boot, which is what people are shown. */
import type { BootSoFar, BootWait, RunEvent } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isoTime, millisecondsOf } from '../lib/iso-time.ts';
import { bootOf, earlierOf } from './boot-so-far.ts';
import type { Report, ReportedPrerequisite, ReportedService } from './report.ts';

/** A report for people. It is never stored, and never printed as JSON. */
export interface ShownReport extends Report {
  /** The sum of the boot, if the report tells of it. */
  readonly boot?: BootSoFar;
  /** Set if all times count from the boot's first attempt. It is the time at which the last run began. */
  readonly lastRunMs?: Milliseconds;
}

/** Makes all times count from the boot's first attempt, if the run continues that boot. */
export function wholeBoot(report: Report): ShownReport {
  const [earlier, boot] = [earlierOf(report), bootOf(report)];
  if (!boot) return report;
  if (!earlier || earlier.isOver) return { ...report, boot };

  const offset = earlier.tookMs;
  const courses = coursesOf(report, boot.waits, offset);
  const started = millisecondsOf(report.startedAt) - offset;
  return {
    ...report,
    boot,
    lastRunMs: offset,
    // The clock of the last run is the most likely to be right, because a boot may set the clock.
    startedAt: Number.isNaN(started) ? report.startedAt : isoTime(started),
    durationMs: report.durationMs + offset,
    gateMs: later(report.gateMs, offset),
    prerequisites: report.prerequisites.map(row => movePrerequisite(row, courses.get(row.name) ?? { delay: offset })),
    services: report.services.map(service => moveService(service, offset)),
    events: moveEvents(report.events, courses, offset),
  };
}

/** Places a prerequisite in the boot. `delay` is added to its times, and its `wait` began in an earlier run. */
interface Course {
  readonly delay: Milliseconds;
  readonly wait?: BootWait | undefined;
}

/** Each attempt checks all prerequisites again, but one that was met before keeps its earlier place. */
function coursesOf(report: Report, waits: readonly BootWait[], offset: Milliseconds): ReadonlyMap<string, Course> {
  const planned = report.events.find(event => event.type === 'run-started')?.prerequisites ?? [];
  const afterOf = new Map(planned.map(({ name, after }) => [name, after]));
  const halts = waits.filter(({ kind }) => kind !== 'prerequisite');
  const courses = new Map<string, Course>();

  for (const row of report.prerequisites.toSorted((one, other) => (one.metMs ?? 0) - (other.metMs ?? 0))) {
    const own = waits.filter(({ kind, name }) => kind === 'prerequisite' && name === row.name);
    const wait = own.findLast(({ fromMs }) => fromMs < offset);
    const isSteady = row.required && row.state === 'met' && row.lost === 0 && row.requiredBy.length === 0;
    const before = (afterOf.get(row.name) ?? []).map(name => courses.get(name)?.delay ?? offset);
    const earliest = Math.max(0, ...before, ...[...own, ...halts].map(({ toMs }) => toMs));
    courses.set(row.name, { wait, delay: isSteady ? Math.min(offset, earliest) : offset });
  }
  return courses;
}

function movePrerequisite(row: ReportedPrerequisite, { delay, wait }: Course): ReportedPrerequisite {
  const moved = { ...row, watchedMs: later(row.watchedMs, delay), metMs: later(row.metMs, delay) };
  return wait ? { ...moved, watchedMs: wait.fromMs, waitedMs: wait.toMs - wait.fromMs } : moved;
}

function moveService(service: ReportedService, offset: Milliseconds): ReportedService {
  return {
    ...service,
    requestedMs: later(service.requestedMs, offset),
    activeMs: later(service.activeMs, offset),
    readyMs: later(service.readyMs, offset),
    attempts: service.attempts.map(one => {
      return { ...one, requestedMs: one.requestedMs + offset, endedMs: later(one.endedMs, offset) };
    }),
  };
}

function moveEvents(
  events: readonly RunEvent[],
  courses: ReadonlyMap<string, Course>,
  offset: Milliseconds,
): RunEvent[] {
  const begun = [...courses].flatMap(([name, { wait }]): RunEvent[] => {
    if (!wait) return [];
    const at = wait.fromMs;
    return [
      { at, type: 'prerequisite-watched', name },
      { at, type: 'prerequisite-observed', name, status: 'unmet', reason: wait.detail },
    ];
  });

  const moved = events.map((event): RunEvent => {
    if (event.type === 'run-started') return event;
    const delay = 'name' in event ? courses.get(event.name)?.delay : undefined;
    return { ...event, at: event.at + (delay ?? offset) };
  });
  return [...moved.slice(0, 1), ...begun, ...moved.slice(1)].sort((one, other) => one.at - other.at);
}

function later(at: Milliseconds | null, delay: Milliseconds): Milliseconds | null {
  return at === null ? null : at + delay;
}
