/**
 * Decides which lines of a run go into the journal, and when. A step that ends quickly gets no line, advice waits until
 * it is needed, and no invocation of muster.service repeats what the previous one has logged.
 */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { parseRemedySteps, type RemedyStep } from '../../lib/messages/remedy-steps.ts';
import { formatShortList, maxListedNames } from '../../lib/text/phrasing.ts';
import type { RunEvent, RunEventListener, RunEventOfType } from '../../start/events/run-event.ts';
import {
  applyRunEvent,
  initialRunState,
  type PrerequisiteEvent,
  type PrerequisiteState,
  type ServiceEvent,
} from '../../start/events/run-state.ts';
import { exitCodeForSystemdRestart } from '../../start/run/ending.ts';
import type { Clock } from '../../system/ports.ts';
import type { Report } from '../json-report.ts';
import { formatEventLines } from '../phrases/events.ts';
import { getFirstInvocationTime, type EventLogLine } from '../phrases/log-line.ts';
import { describeUnmetObservation } from '../phrases/prerequisite-events.ts';
import { describeLastCheck, noTimeLimitText } from '../phrases/states.ts';
import { sanitizeLine } from '../text/layout.ts';
import { formatAdviceStepForLog } from '../text/remedy-steps.ts';
import { DelayedActions } from './delayed-actions.ts';

interface JournalOptions {
  /** Takes lines without line feeds. */
  readonly write: (lines: readonly string[]) => void;
  readonly clock: Clock;
  /** The report of the previous invocation, if systemd has restarted muster.service. */
  readonly earlier?: Report | undefined;
}

/** The journal reads the priority of a line on stderr from these prefixes, and removes them. See sd-daemon(3). */
const priorityPrefixes = { info: '<6>', warning: '<4>', error: '<3>' };

/** A prerequisite that is met within this time gets no line. */
const quickPrerequisiteMs: Milliseconds = 2000;
/** A service that is ready within this time gets only the line that says so. */
const quickServiceMs: Milliseconds = 10_000;
/** After this time a wait is long enough for advice. */
const adviceDelayMs: Milliseconds = 30_000;
/** Each invocation logs this many reasons of a prerequisite at once. Later ones wait until the boot is twice as old. */
const maxImmediateReasons = 3;
/** The reminder that muster still waits comes after this time, and then whenever the wait has doubled. */
const firstReminderMs: Milliseconds = 600_000;

interface LoggedReason {
  readonly reason: string;
  readonly count: number;
  readonly at: Milliseconds;
}

export class JournalWriter {
  readonly #write: JournalOptions['write'];
  readonly #clock: Clock;
  readonly #delayed: DelayedActions;
  /** The difference between the clock and the times of the events. */
  #clockOffset: Milliseconds = 0;
  #previousReport: Report | undefined;
  #state = initialRunState;
  /** What the journal last logged about each prerequisite that it has called unmet. */
  readonly #loggedReasons = new Map<string, LoggedReason>();
  /** The subjects whose progress the journal follows, because they took long. */
  readonly #slowSubjects = new Set<string>();
  readonly #loggedSteps = new Set<string>();
  /** Lines that matter only if the run ends badly and muster.service does not go on. */
  readonly #linesForBadOutcome: EventLogLine[] = [];

  constructor({ write, clock, earlier }: JournalOptions) {
    this.#write = write;
    this.#clock = clock;
    this.#delayed = new DelayedActions(clock);
    this.#previousReport = earlier;
  }

  readonly sink: RunEventListener = event => {
    const before = this.#state;
    this.#state = applyRunEvent(before, event);
    this.#clockOffset = this.#clock.now() - event.at;
    if (event.type === 'run-started') this.#restoreFromPreviousReport(event);

    const lines = formatEventLines(event, before, this.#state);
    if ('name' in event) this.#onPrerequisiteEvent(event, lines);
    else if ('unit' in event) this.#onServiceEvent(event, lines);
    else this.#onRunEvent(event, lines);
  };

  close(): void {
    this.#delayed.cancelAll();
  }

  /** Takes over what the previous invocation has logged, unless it has crashed or waited for other things. */
  #restoreFromPreviousReport({ prerequisites }: RunEventOfType<'run-started'>): void {
    const earlier = this.#previousReport;
    const plan = (rows: readonly { name: string; text: string }[]) => rows.map(row => row.name + row.text).join();
    if (earlier?.exitCode !== exitCodeForSystemdRestart || plan(earlier.prerequisites) !== plan(prerequisites)) {
      this.#previousReport = undefined;
      return;
    }

    const unmet = earlier.prerequisites.filter(({ state, seen }) => state !== 'met' && seen !== null);
    for (const { name, detail } of unmet) this.#loggedReasons.set(name, { reason: detail, count: 0, at: 0 });
    this.#takeNewSteps(earlier.advice, '');
    for (const { name, hint } of unmet) for (const advice of [hint, earlier.advice]) this.#takeNewSteps(advice, name);
  }

  #onPrerequisiteEvent(event: PrerequisiteEvent, lines: readonly EventLogLine[]): void {
    const { name } = event;
    const row = this.#state.prerequisites.get(name);
    if (!row) return;

    switch (event.type) {
      case 'prerequisite-watched':
        if (!this.#previousReport) this.#log(lines);
        break;
      case 'prerequisite-observed':
        this.#scheduleUnmetLines(row);
        break;
      case 'prerequisite-met':
        this.#delayed.cancel(`unmet ${name}`, `advice ${name}`);
        if (this.#loggedReasons.has(name)) this.#log(lines);
        break;
      case 'prerequisite-lost':
        this.#loggedReasons.set(name, { reason: event.reason, count: maxImmediateReasons, at: event.at });
        this.#scheduleAdvice(row);
        this.#log(lines.map(({ level, text }) => ({ level, text })));
        break;
      case 'prerequisite-broken':
      case 'prerequisite-late':
        this.#logLateOrBroken(row, lines);
        break;
      case 'prerequisite-skipped':
        this.#delayed.cancel(`unmet ${name}`, `advice ${name}`);
        if (event.by === undefined) this.#saveForBadOutcome(lines);
        else this.#log(lines);
    }
  }

  #scheduleUnmetLines(row: PrerequisiteState): void {
    // The events `met`, `lost` and `broken` have lines of their own.
    if (row.status !== 'watched' && row.status !== 'lost') return;
    const { name } = row.planned;
    this.#delayed.set(`unmet ${name}`, this.#getReasonDelay(name), () => this.#logReason(name));
    this.#scheduleAdvice(row);
  }

  #getReasonDelay(name: string): Milliseconds {
    const logged = this.#loggedReasons.get(name);
    if (!logged || logged.count < maxImmediateReasons) return quickPrerequisiteMs;
    const dueAt = logged.at + (logged.at - getFirstInvocationTime(this.#state));
    return Math.max(quickPrerequisiteMs, dueAt - this.#state.at);
  }

  #logReason(name: string): void {
    const observation = this.#state.prerequisites.get(name)?.observation;
    const logged = this.#loggedReasons.get(name);
    if (!observation || observation.status === 'met' || observation.reason === logged?.reason) return;
    const at = this.#clock.now() - this.#clockOffset;
    this.#loggedReasons.set(name, { reason: observation.reason, count: (logged?.count ?? 0) + 1, at });
    this.#log([{ level: 'info', text: describeUnmetObservation(name, observation) }]);
    if (this.#slowSubjects.has(name)) this.#logAdvice(name, 'info');
  }

  #scheduleAdvice({ planned: { name } }: PrerequisiteState): void {
    if (this.#slowSubjects.has(name)) return;
    this.#delayed.set(`advice ${name}`, adviceDelayMs, () => {
      this.#slowSubjects.add(name);
      this.#logAdvice(name, 'info');
    });
  }

  /** Logs a prerequisite that is broken, or whose time is over. */
  #logLateOrBroken({ planned, status, observation }: PrerequisiteState, lines: readonly EventLogLine[]): void {
    const { name, required } = planned;
    this.#delayed.cancel(`unmet ${name}`, `advice ${name}`);
    this.#loggedReasons.set(name, { reason: observation?.reason ?? '', count: 0, at: this.#state.at });

    const facts = lines.map(({ level, text }) => ({ level, text }));
    const wasAlreadyLogged = this.#previousReport?.prerequisites.some(row => row.name === name && row.state === status);
    if (required && status === 'late') this.#saveForBadOutcome(facts);
    else if (!wasAlreadyLogged) this.#log(facts);
    if (!required || status === 'broken') this.#logAdvice(name, facts[0]?.level ?? 'info');
  }

  #logAdvice(name: string, level: EventLogLine['level']): void {
    const observation = this.#state.prerequisites.get(name)?.observation;
    if (observation?.status !== 'met') this.#log(this.#takeNewAdviceLines(level, observation?.hint, name));
  }

  #onServiceEvent(event: ServiceEvent, lines: readonly EventLogLine[]): void {
    const { unit, type } = event;
    if (lines.length === 0) return;
    const wasReady = this.#previousReport?.services.some(service => service.unit === unit && service.state === 'ready');
    const isStillRunning = wasReady && this.#state.services.get(unit)?.attempts.length === 0;
    const isProgress = lines.every(({ level }) => level === 'info');

    if (type === 'service-skipped') this.#saveForBadOutcome(lines);
    else if (isStillRunning && isProgress) return;
    else if (type === 'service-ready') this.#logResult(unit, lines);
    else if (isProgress) this.#logIfSlow(unit, lines);
    else {
      this.#delayed.runNow(unit);
      this.#slowSubjects.add(unit);
      this.#log(lines);
    }
  }

  /** Logs the latest progress of a subject only once that has taken long. */
  #logIfSlow(subject: string, lines: readonly EventLogLine[]): void {
    if (this.#slowSubjects.has(subject)) {
      this.#log(lines);
      return;
    }
    this.#delayed.set(subject, quickServiceMs, () => {
      this.#slowSubjects.add(subject);
      this.#log(lines);
    });
  }

  #logResult(subject: string, lines: readonly EventLogLine[]): void {
    this.#delayed.cancel(subject);
    this.#log(lines);
  }

  #onRunEvent(event: Exclude<RunEvent, PrerequisiteEvent | ServiceEvent>, lines: readonly EventLogLine[]): void {
    if (this.#wasLoggedBeforeRestart(event)) return;
    if (event.type === 'finding' && event.finding.severity === 'note') this.#saveForBadOutcome(lines);
    else if (event.type === 'cluster-observed') this.#onClusterObserved(event, lines);
    else if (event.type === 'run-ended') this.#onRunEnded(event, lines);
    else this.#log(lines);
  }

  /** True if the previous invocation has logged the same. */
  #wasLoggedBeforeRestart(event: RunEvent): boolean {
    const earlier = this.#previousReport;
    if (!earlier) return false;
    if (event.type === 'diagnosis') return earlier.diagnosis?.reason === event.diagnosis.reason;
    if (event.type !== 'finding') return event.type === 'run-started';
    return earlier.findings.some(
      ({ code, message }) => code === event.finding.code && message === event.finding.message,
    );
  }

  /** A node lacks quorum for a moment in most boots, and the lines of the services name the quorum and the DC. */
  #onClusterObserved({ cluster }: RunEventOfType<'cluster-observed'>, lines: readonly EventLogLine[]): void {
    if (cluster.quorate === false || cluster.standby || cluster.maintenance) this.#logIfSlow('the cluster', lines);
    else this.#logResult('the cluster', this.#slowSubjects.has('the cluster') ? lines : []);
  }

  #onRunEnded(event: RunEventOfType<'run-ended'>, lines: readonly EventLogLine[]): void {
    const willRestart = event.exitCode === exitCodeForSystemdRestart && this.#state.run?.trigger === 'boot';
    if (willRestart) this.#flushBeforeRestart(event);
    else {
      this.#delayed.runNow('the cluster');
      this.#log([...(event.outcome === 'ready' ? [] : this.#linesForBadOutcome), ...lines]);
    }
    this.close();
  }

  /** Logs all that is still delayed, because the next invocation assumes that this one has logged its whole report. */
  #flushBeforeRestart(event: RunEventOfType<'run-ended'>): void {
    const unmet = this.#state.prerequisites.rows().filter(({ status }) => status !== 'met' && status !== 'skipped');
    for (const { planned } of unmet) {
      this.#logReason(planned.name);
      this.#logAdvice(planned.name, 'info');
    }

    const missing = unmet.filter(
      ({ planned, status }) => planned.required && (status === 'late' || status === 'broken'),
    );
    const subject = missing.length === 1 ? missing[0]?.planned.name : '';
    this.#log([...this.#buildReminder(event, missing), ...this.#takeNewAdviceLines('error', event.advice, subject)]);
  }

  /** Says that the wait goes on, ever more rarely. */
  #buildReminder({ at, reason }: RunEventOfType<'run-ended'>, missing: readonly PrerequisiteState[]): EventLogLine[] {
    const facts = missing.map(row => `${row.planned.name} (${describeLastCheck(row)})`);
    const elapsed = at - getFirstInvocationTime(this.#state);
    const doublings = (time: Milliseconds) => Math.floor(Math.log2(Math.max(time / firstReminderMs, 0.5)));
    const isDue = !this.#previousReport || doublings(elapsed) > doublings(this.#state.run?.attempt?.triedMs ?? 0);
    const isNewReason = missing.length === 0 && reason !== this.#previousReport?.reason;
    if (!isDue && !isNewReason) return [];

    const what =
      facts.length > 0
        ? `, with ${noTimeLimitText}, for ${formatShortList(facts, maxListedNames, '; ')}`
        : `: ${reason}`;
    return [{ level: 'error', text: `still waiting after ${formatDuration(elapsed)}${what}` }];
  }

  #saveForBadOutcome(lines: readonly EventLogLine[]): void {
    this.#linesForBadOutcome.push(...lines);
  }

  #log(lines: readonly EventLogLine[]): void {
    const all = lines.flatMap(line => [line, ...this.#takeNewAdviceLines(line.level, line.advice)]);
    if (all.length > 0) this.#write(all.map(({ level, text }) => priorityPrefixes[level] + sanitizeLine(text)));
  }

  #takeNewAdviceLines(level: EventLogLine['level'], advice = '', subject = ''): EventLogLine[] {
    const texts = this.#takeNewSteps(advice, subject).flatMap(step => formatAdviceStepForLog(step, subject));
    return texts.map(text => ({ level, text }));
  }

  /** Returns those steps of the advice that the journal does not have yet, and marks them as logged. */
  #takeNewSteps(advice: string, subject: string): RemedyStep[] {
    const keyOf = (step: RemedyStep) => JSON.stringify([subject, step]);
    const steps = parseRemedySteps(advice);
    const unlogged = new Set(steps.filter(step => !this.#loggedSteps.has(keyOf(step))));
    if (unlogged.size === 0) return [];
    for (const step of unlogged) this.#loggedSteps.add(keyOf(step));
    // Many remedies end with the same `then: muster up`, and each needs it.
    return steps.filter(step => unlogged.has(step) || step.text === 'then');
  }
}
