/** A run held against others: what got slower or faster than is usual, and what is no longer the same. */
import type { Outcome, Trigger } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { count, times } from '../lib/words.ts';
import { runsOf, type KeptBoot, type KeptRun } from './history.ts';
import { readyAfter, startedSomething } from './key-times.ts';
import type { Report, ReportedPrerequisite, ReportedService } from './report.ts';

export interface Comparison {
  readonly run: KeptRun;
  /** The newest first; never empty. */
  readonly against: readonly KeptRun[];
  /** Of other boots, not like the run: of another trigger, or one that found all running. */
  readonly leftOut: readonly KeptRun[];
  readonly measures: readonly Compared[];
  /** Against the newest of them. */
  readonly differences: readonly Difference[];
  /** How many of them ended so. */
  readonly outcomes: Readonly<Partial<Record<Outcome, number>>>;
  /** Whether the time to ready is beyond what is usual; null when that is not known. */
  readonly outlier: boolean | null;
}

export interface Compared extends Measure {
  /** That of the other run, or the median of the others; null: none has it. */
  readonly usual: Milliseconds | null;
  /** Where half of the others lie; null: too few of them have it. */
  readonly quartiles: Quartiles | null;
  /** How many of the others have it. */
  readonly samples: number;
  /** Null when this run or all others have no such time. */
  readonly change: 'slower' | 'faster' | 'same' | null;
}

/** Less is noise: a difference is at least so long, and so much of the shorter time. */
export const leastDifference: Milliseconds = 1000;
export const leastPart = 0.2;
/** With fewer values nothing is known of what is usual. */
export const fewest = 5;

/** `spreadFrom`: what is usual is taken from these; for one against one the other boots know it as well. */
export function compare(
  run: KeptRun,
  against: readonly [KeptRun, ...KeptRun[]],
  { spreadFrom = against, leftOut = [] }: { spreadFrom?: readonly KeptRun[]; leftOut?: readonly KeptRun[] } = {},
): Comparison {
  const others = new Map(against.map(other => [other, index(measuresOf(other.report))]));
  const known = spreadFrom.map(other => others.get(other) ?? index(measuresOf(other.report)));
  const measures = measuresOf(run.report).map(measure => {
    const values = valuesOf(measure, [...others.values()]);
    return compared(measure, values, valuesOf(measure, known));
  });
  const ready = measures.find(({ phase }) => phase === 'ready');
  const isJudged = against.length > 1 && ready?.change && ready.quartiles;
  return {
    run,
    against,
    leftOut,
    measures,
    differences: differencesOf(run.report, against[0].report),
    outcomes: countOutcomes(against),
    outlier: isJudged ? ready.change !== 'same' : null,
  };
}

/** The run that a boot is known by: the last one of this trigger that started something. */
export function standsFor(boot: KeptBoot, trigger: Trigger): KeptRun {
  const runs = runsOf(boot).toReversed();
  const isAlike = ({ report }: KeptRun) => report.trigger === trigger;
  const found = runs.find(run => isAlike(run) && startedSomething(run.report)) ?? runs.find(isAlike) ?? runs[0];
  if (!found) throw new Error('a boot without a run');
  return found;
}

/** The same way to start, and both or neither of them started something: only then their times mean the same. */
export function isLike(one: KeptRun, other: KeptRun): boolean {
  return one.report.trigger === other.report.trigger && startedSomething(one.report) === startedSomething(other.report);
}

function compared(measure: Measure, values: readonly Milliseconds[], known: readonly Milliseconds[]): Compared {
  const { took } = measure;
  const usual = quartilesOf(values)?.median ?? null;
  const quartiles = known.length >= fewest ? (quartilesOf(known) ?? null) : null;
  const change = took === null || usual === null ? null : judge(took, usual, quartiles);
  return { ...measure, usual, quartiles, samples: values.length, change };
}

/** Both may be within what is usual, however far apart they are: a device that is there at once or with the next poll. */
function judge(now: Milliseconds, before: Milliseconds, quartiles: Quartiles | null): 'slower' | 'faster' | 'same' {
  const isSmall = Math.abs(now - before) < Math.max(leastDifference, leastPart * Math.min(now, before));
  if (isSmall || (quartiles && isUsual(now, quartiles) && isUsual(before, quartiles))) return 'same';
  return now > before ? 'slower' : 'faster';
}

function index(measures: readonly Measure[]): ReadonlyMap<string, Milliseconds | null> {
  return new Map(measures.map(measure => [keyOf(measure), measure.took]));
}

function valuesOf(measure: Measure, others: readonly ReadonlyMap<string, Milliseconds | null>[]): Milliseconds[] {
  return others.flatMap(other => other.get(keyOf(measure)) ?? []);
}

function keyOf({ phase, name }: Measure): string {
  return `${phase} ${name}`;
}

function countOutcomes(runs: readonly KeptRun[]): Partial<Record<Outcome, number>> {
  const counts: Partial<Record<Outcome, number>> = {};
  for (const { report } of runs) if (report.outcome) counts[report.outcome] = (counts[report.outcome] ?? 0) + 1;
  return counts;
}

// What is there in one run and not in the other, or is another thing: everything but the times.

export interface Difference {
  readonly change: 'new' | 'gone' | 'changed';
  readonly what: 'run' | 'prerequisite' | 'service' | 'finding';
  /** Of the prerequisite or unit, or the code of the finding; of a run what differs: `outcome`, `trigger`, `version`, `host`. */
  readonly name: string;
  readonly detail: string;
}

function differencesOf(now: Report, before: Report): Difference[] {
  return [
    ...runDifferences(now, before),
    ...setDifferences(now.prerequisites, before.prerequisites, {
      what: 'prerequisite',
      nameOf: ({ name }) => name,
      tell: ({ text, state }) => `${text}: ${state}`,
      compare: comparePrerequisites,
    }),
    ...setDifferences(now.services, before.services, {
      what: 'service',
      nameOf: ({ unit }) => unit,
      tell: ({ state }) => state,
      compare: compareServices,
    }),
    ...setDifferences(now.findings, before.findings, {
      what: 'finding',
      nameOf: ({ code, message }) => `${code}: ${message}`,
      tell: ({ severity }) => severity,
      compare: () => [],
    }),
  ];
}

function runDifferences(now: Report, before: Report): Difference[] {
  const of = (name: string, is: string, was: string): Difference[] =>
    is === was ? [] : [{ change: 'changed', what: 'run', name, detail: isNow(was, is) }];
  return [
    ...of('outcome', now.outcome ?? '', before.outcome ?? ''),
    ...of('trigger', now.trigger, before.trigger),
    ...of('version', now.version, before.version),
    ...of('host', now.host, before.host),
  ];
}

interface Kind<Item> {
  readonly what: Difference['what'];
  readonly nameOf: (item: Item) => string;
  readonly tell: (item: Item) => string;
  /** What is different in one that is in both. */
  readonly compare: (now: Item, before: Item) => readonly string[];
}

function setDifferences<Item>(now: readonly Item[], before: readonly Item[], kind: Kind<Item>): Difference[] {
  const { what, nameOf, tell, compare } = kind;
  const earlier = new Map(before.map(item => [nameOf(item), item]));
  const present = new Set(now.map(nameOf));
  return [
    ...now.flatMap((item): Difference[] => {
      const name = nameOf(item);
      const old = earlier.get(name);
      if (old === undefined) return [{ change: 'new', what, name, detail: tell(item) }];
      return compare(item, old).map(detail => ({ change: 'changed', what, name, detail }));
    }),
    ...before
      .filter(item => !present.has(nameOf(item)))
      .map((item): Difference => ({ change: 'gone', what, name: nameOf(item), detail: tell(item) })),
  ];
}

function comparePrerequisites(now: ReportedPrerequisite, before: ReportedPrerequisite): string[] {
  return [
    ...(now.text === before.text ? [] : [isNow(before.text, now.text)]),
    ...(now.required === before.required ? [] : [now.required ? 'now required' : 'no longer required']),
    ...(now.state === before.state ? [] : [isNow(before.state, now.state)]),
    ...(now.lost === before.lost ? [] : [`lost ${times(now.lost)}, before ${before.lost}`]),
  ];
}

function compareServices(now: ReportedService, before: ReportedService): string[] {
  const starts = now.attempts.length;
  const startsBefore = before.attempts.length;
  const how = ({ foundActive }: ReportedService) => (foundActive ? 'found running' : 'not found running');
  return [
    ...(now.state === before.state ? [] : [isNow(before.state, now.state)]),
    ...(now.foundActive === before.foundActive ? [] : [isNow(how(before), how(now))]),
    ...(starts === startsBefore || starts + startsBefore < 2
      ? []
      : [`${count(starts, 'attempt')}, before ${startsBefore}`]),
  ];
}

function isNow(was: string, is: string): string {
  return `${is}, before ${was}`;
}

// The times of a run that can be held against those of another.

/**
 * `ready`: the last service was proved to work; `gate`: all prerequisites held at once; `wait` for a prerequisite; of a service
 * `start`: requested to active, and `verify`: active to proved to work.
 */
export type Phase = 'ready' | 'gate' | 'wait' | 'start' | 'verify';

interface Measure {
  readonly phase: Phase;
  /** The prerequisite or the unit; empty for the whole run. */
  readonly name: string;
  /** Null: there is no such time in this run. */
  readonly took: Milliseconds | null;
}

/** In the order of a run. What was found running has no times of its own. */
function measuresOf(report: Report): Measure[] {
  return [
    { phase: 'ready', name: '', took: readyAfter(report) },
    { phase: 'gate', name: '', took: report.gateMs },
    ...report.prerequisites.map(({ name, state, waitedMs }): Measure => {
      return { phase: 'wait', name, took: state === 'met' ? waitedMs : null };
    }),
    ...report.services.flatMap(({ unit, requestedMs, activeMs, readyMs }): Measure[] => [
      { phase: 'start', name: unit, took: between(requestedMs, activeMs) },
      { phase: 'verify', name: unit, took: between(activeMs, readyMs) },
    ]),
  ];
}

function between(from: Milliseconds | null, to: Milliseconds | null): Milliseconds | null {
  return from === null || to === null ? null : to - from;
}

/** Half of the values lie between `lower` and `upper`, half of them below `median`. */
export interface Quartiles {
  readonly lower: number;
  readonly median: number;
  readonly upper: number;
}

/** Between two values in proportion; undefined of no values. */
export function quartilesOf(values: readonly number[]): Quartiles | undefined {
  const sorted = values.toSorted((one, other) => one - other);
  const at = (part: number) => {
    const place = (sorted.length - 1) * part;
    const below = sorted[Math.floor(place)] ?? NaN;
    const above = sorted[Math.ceil(place)] ?? NaN;
    return below + (above - below) * (place - Math.floor(place));
  };
  return sorted.length === 0 ? undefined : { lower: at(0.25), median: at(0.5), upper: at(0.75) };
}

/** Not so far out that it would be an odd one: within one and a half of the distance between the quartiles from them (Tukey). */
export function isUsual(value: number, { lower, upper }: Quartiles): boolean {
  const margin = 1.5 * (upper - lower);
  return value >= lower - margin && value <= upper + margin;
}
