/**
 * Decides which lines of a run go into the journal, and when. A step that ends quickly gets no line, advice waits until
 * it is needed, and no attempt of muster.service repeats what the attempt before it has said.
 */
import { restartStatus } from '../../engine/ending.ts';
import type { EventOf, EventSink, RunEvent } from '../../engine/event.ts';
import {
  apply,
  initialState,
  type PrerequisiteEvent,
  type PrerequisiteState,
  type ServiceEvent,
} from '../../engine/state.ts';
import { stepsOf, type AdviceStep } from '../../lib/advice.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { mostNamed, shortList } from '../../lib/text.ts';
import type { Clock } from '../../ports.ts';
import { beginOf, narrate, unmetWords, type Line } from '../phrases/journal.ts';
import { lastSeen, noLimit } from '../phrases/phase.ts';
import type { Report } from '../report.ts';
import { safeLine } from '../text/layout.ts';
import { logStep } from '../text/steps.ts';
import { Delayed } from './delayed.ts';

export interface JournalOptions {
  /** Takes lines without line feeds. */
  readonly write: (lines: readonly string[]) => void;
  readonly clock: Clock;
  /** The report of the attempt before this one, if systemd has restarted muster.service. */
  readonly earlier?: Report | undefined;
}

/** The journal reads the priority of a line on stderr from these prefixes, and removes them. See sd-daemon(3). */
const prefixes = { info: '<6>', warning: '<4>', error: '<3>' };

/** A prerequisite that is met within this time gets no line. */
const quickPrerequisite: Milliseconds = 2000;
/** A service that is ready within this time gets only the line that says so. */
const quickService: Milliseconds = 10_000;
/** After this time a wait is long enough for advice. */
const longWait: Milliseconds = 30_000;
/** Each attempt logs this many reasons of a prerequisite at once. Later ones wait until the boot is twice as old. */
const reasonsAtOnce = 3;
/** The reminder that muster still waits comes after this time, and then whenever the wait has doubled. */
const firstReminder: Milliseconds = 600_000;

interface ToldReason {
  readonly reason: string;
  readonly count: number;
  readonly at: Milliseconds;
}

export class Journal {
  readonly #write: JournalOptions['write'];
  readonly #clock: Clock;
  readonly #delayed: Delayed;
  /** The difference between the clock and the times of the events. */
  #offset: Milliseconds = 0;
  #earlier: Report | undefined;
  #state = initialState;
  /** What the journal last said about each prerequisite that it has called unmet. */
  readonly #reasons = new Map<string, ToldReason>();
  /** The subjects whose progress the journal follows, because they took long. */
  readonly #slow = new Set<string>();
  readonly #toldSteps = new Set<string>();
  /** Lines that matter only if the run ends badly and muster.service does not go on. */
  readonly #ifItEnds: Line[] = [];

  constructor({ write, clock, earlier }: JournalOptions) {
    this.#write = write;
    this.#clock = clock;
    this.#delayed = new Delayed(clock);
    this.#earlier = earlier;
  }

  readonly sink: EventSink = event => {
    const before = this.#state;
    this.#state = apply(before, event);
    this.#offset = this.#clock.now() - event.at;
    if (event.type === 'run-started') this.#recall(event);

    const lines = narrate(event, before, this.#state);
    if ('name' in event) this.#ofPrerequisite(event, lines);
    else if ('unit' in event) this.#ofService(event, lines);
    else this.#ofRun(event, lines);
  };

  close(): void {
    this.#delayed.cancelAll();
  }

  /** Takes over what the attempt before has said, unless it has crashed or waited for other things. */
  #recall({ prerequisites }: EventOf<'run-started'>): void {
    const earlier = this.#earlier;
    const plan = (rows: readonly { name: string; text: string }[]) => rows.map(row => row.name + row.text).join();
    if (earlier?.exitCode !== restartStatus || plan(earlier.prerequisites) !== plan(prerequisites)) {
      this.#earlier = undefined;
      return;
    }

    const unmet = earlier.prerequisites.filter(({ state, seen }) => state !== 'met' && seen !== null);
    for (const { name, detail } of unmet) this.#reasons.set(name, { reason: detail, count: 0, at: 0 });
    this.#takeSteps(earlier.advice, '');
    for (const { name, hint } of unmet) for (const advice of [hint, earlier.advice]) this.#takeSteps(advice, name);
  }

  #ofPrerequisite(event: PrerequisiteEvent, lines: readonly Line[]): void {
    const { name } = event;
    const row = this.#state.prerequisites.get(name);
    if (!row) return;

    switch (event.type) {
      case 'prerequisite-watched':
        if (!this.#earlier) this.#tell(lines);
        break;
      case 'prerequisite-observed':
        this.#followUnmet(row);
        break;
      case 'prerequisite-met':
        this.#delayed.cancel(`unmet ${name}`, `advice ${name}`);
        if (this.#reasons.has(name)) this.#tell(lines);
        break;
      case 'prerequisite-lost':
        this.#reasons.set(name, { reason: event.reason, count: reasonsAtOnce, at: event.at });
        this.#adviseLater(row);
        this.#tell(lines.map(({ level, text }) => ({ level, text })));
        break;
      case 'prerequisite-broken':
      case 'prerequisite-late':
        this.#giveUp(row, lines);
        break;
      case 'prerequisite-skipped':
        this.#delayed.cancel(`unmet ${name}`, `advice ${name}`);
        if (event.by === undefined) this.#keep(lines);
        else this.#tell(lines);
    }
  }

  #followUnmet(row: PrerequisiteState): void {
    // The events `met`, `lost` and `broken` have lines of their own.
    if (row.status !== 'watched' && row.status !== 'lost') return;
    const { name } = row.planned;
    this.#delayed.set(`unmet ${name}`, this.#delayOfReason(name), () => this.#tellReason(name));
    this.#adviseLater(row);
  }

  #delayOfReason(name: string): Milliseconds {
    const told = this.#reasons.get(name);
    if (!told || told.count < reasonsAtOnce) return quickPrerequisite;
    const dueAt = told.at + (told.at - beginOf(this.#state));
    return Math.max(quickPrerequisite, dueAt - this.#state.at);
  }

  #tellReason(name: string): void {
    const observation = this.#state.prerequisites.get(name)?.observation;
    const told = this.#reasons.get(name);
    if (!observation || observation.status === 'met' || observation.reason === told?.reason) return;
    const at = this.#clock.now() - this.#offset;
    this.#reasons.set(name, { reason: observation.reason, count: (told?.count ?? 0) + 1, at });
    this.#tell([{ level: 'info', text: unmetWords(name, observation) }]);
    if (this.#slow.has(name)) this.#advise(name, 'info');
  }

  #adviseLater({ planned: { name } }: PrerequisiteState): void {
    if (this.#slow.has(name)) return;
    this.#delayed.set(`advice ${name}`, longWait, () => {
      this.#slow.add(name);
      this.#advise(name, 'info');
    });
  }

  /** Logs a prerequisite that is broken, or whose time is over. */
  #giveUp({ planned, status, observation }: PrerequisiteState, lines: readonly Line[]): void {
    const { name, required } = planned;
    this.#delayed.cancel(`unmet ${name}`, `advice ${name}`);
    this.#reasons.set(name, { reason: observation?.reason ?? '', count: 0, at: this.#state.at });

    const facts = lines.map(({ level, text }) => ({ level, text }));
    const wasSo = this.#earlier?.prerequisites.some(one => one.name === name && one.state === status);
    if (required && status === 'late') this.#keep(facts);
    else if (!wasSo) this.#tell(facts);
    if (!required || status === 'broken') this.#advise(name, facts[0]?.level ?? 'info');
  }

  #advise(name: string, level: Line['level']): void {
    const observation = this.#state.prerequisites.get(name)?.observation;
    if (observation?.status !== 'met') this.#tell(this.#newSteps(level, observation?.hint, name));
  }

  #ofService(event: ServiceEvent, lines: readonly Line[]): void {
    const { unit, type } = event;
    if (lines.length === 0) return;
    const wasReady = this.#earlier?.services.some(one => one.unit === unit && one.state === 'ready');
    const isStill = wasReady && this.#state.services.get(unit)?.attempts.length === 0;
    const isProgress = lines.every(({ level }) => level === 'info');

    if (type === 'service-skipped') this.#keep(lines);
    else if (isStill && isProgress) return;
    else if (type === 'service-ready') this.#conclude(unit, lines);
    else if (isProgress) this.#follow(unit, lines);
    else {
      this.#delayed.doNow(unit);
      this.#slow.add(unit);
      this.#tell(lines);
    }
  }

  /** Logs the latest progress of a subject only once that has taken long. */
  #follow(subject: string, lines: readonly Line[]): void {
    if (this.#slow.has(subject)) {
      this.#tell(lines);
      return;
    }
    this.#delayed.set(subject, quickService, () => {
      this.#slow.add(subject);
      this.#tell(lines);
    });
  }

  #conclude(subject: string, lines: readonly Line[]): void {
    this.#delayed.cancel(subject);
    this.#tell(lines);
  }

  #ofRun(event: Exclude<RunEvent, PrerequisiteEvent | ServiceEvent>, lines: readonly Line[]): void {
    if (this.#isOld(event)) return;
    if (event.type === 'finding' && event.finding.severity === 'note') this.#keep(lines);
    else if (event.type === 'cluster-observed') this.#ofCluster(event, lines);
    else if (event.type === 'run-ended') this.#end(event, lines);
    else this.#tell(lines);
  }

  /** True if the attempt before has logged the same. */
  #isOld(event: RunEvent): boolean {
    const earlier = this.#earlier;
    if (!earlier) return false;
    if (event.type === 'diagnosis') return earlier.diagnosis?.reason === event.diagnosis.reason;
    if (event.type !== 'finding') return event.type === 'run-started';
    return earlier.findings.some(
      ({ code, message }) => code === event.finding.code && message === event.finding.message,
    );
  }

  /** A node lacks quorum for a moment in most boots, and the lines of the services name the quorum and the DC. */
  #ofCluster({ cluster }: EventOf<'cluster-observed'>, lines: readonly Line[]): void {
    if (cluster.quorate === false || cluster.standby || cluster.maintenance) this.#follow('the cluster', lines);
    else this.#conclude('the cluster', this.#slow.has('the cluster') ? lines : []);
  }

  #end(event: EventOf<'run-ended'>, lines: readonly Line[]): void {
    const goesOn = event.exitCode === restartStatus && this.#state.run?.trigger === 'boot';
    if (goesOn) this.#handOver(event);
    else {
      this.#delayed.doNow('the cluster');
      this.#tell([...(event.outcome === 'ready' ? [] : this.#ifItEnds), ...lines]);
    }
    this.close();
  }

  /** Logs all that is still delayed, because the next attempt takes this one's report as told. */
  #handOver(event: EventOf<'run-ended'>): void {
    const unmet = this.#state.prerequisites.rows().filter(({ status }) => status !== 'met' && status !== 'skipped');
    for (const { planned } of unmet) {
      this.#tellReason(planned.name);
      this.#advise(planned.name, 'info');
    }

    const missing = unmet.filter(
      ({ planned, status }) => planned.required && (status === 'late' || status === 'broken'),
    );
    const subject = missing.length === 1 ? missing[0]?.planned.name : '';
    this.#tell([...this.#reminder(event, missing), ...this.#newSteps('error', event.advice, subject)]);
  }

  /** Says that the wait goes on, ever more rarely. */
  #reminder({ at, reason }: EventOf<'run-ended'>, missing: readonly PrerequisiteState[]): Line[] {
    const facts = missing.map(row => `${row.planned.name} (${lastSeen(row)})`);
    const elapsed = at - beginOf(this.#state);
    const doublings = (time: Milliseconds) => Math.floor(Math.log2(Math.max(time / firstReminder, 0.5)));
    const isDue = !this.#earlier || doublings(elapsed) > doublings(this.#state.run?.attempt?.triedMs ?? 0);
    const isNews = missing.length === 0 && reason !== this.#earlier?.reason;
    if (!isDue && !isNews) return [];

    const what = facts.length > 0 ? `, with ${noLimit}, for ${shortList(facts, mostNamed, '; ')}` : `: ${reason}`;
    return [{ level: 'error', text: `still waiting after ${formatDuration(elapsed)}${what}` }];
  }

  #keep(lines: readonly Line[]): void {
    this.#ifItEnds.push(...lines);
  }

  #tell(lines: readonly Line[]): void {
    const all = lines.flatMap(line => [line, ...this.#newSteps(line.level, line.advice)]);
    if (all.length > 0) this.#write(all.map(({ level, text }) => prefixes[level] + safeLine(text)));
  }

  #newSteps(level: Line['level'], advice = '', subject = ''): Line[] {
    const texts = this.#takeSteps(advice, subject).flatMap(step => logStep(step, subject));
    return texts.map(text => ({ level, text }));
  }

  /** Returns those steps of an advice that the journal does not have yet, and counts them as told. */
  #takeSteps(advice: string, subject: string): AdviceStep[] {
    const keyOf = (step: AdviceStep) => JSON.stringify([subject, step]);
    const steps = stepsOf(advice);
    const untold = new Set(steps.filter(step => !this.#toldSteps.has(keyOf(step))));
    if (untold.size === 0) return [];
    for (const step of untold) this.#toldSteps.add(keyOf(step));
    // Many advices end with the same `then: muster up`, and each needs it.
    return steps.filter(step => untold.has(step) || step.text === 'then');
  }
}
