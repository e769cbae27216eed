/** Compares a run with others. It finds what became slower or faster than usual, and what else has changed. */
import type { Outcome, Trigger } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { count, times } from '../lib/text.ts';
import { runsOf, type KeptBoot, type KeptRun } from './kept-runs.ts';
import { between, readyAfter, startedSomething } from './key-times.ts';
import { isUsual, quartilesOf, type Quartiles } from './quartiles.ts';
import type { Report, ReportedPrerequisite, ReportedService } from './report.ts';
import { present } from './text/layout.ts';

export interface Comparison {
  readonly run: KeptRun;
  /** The newest first. */
  readonly against: readonly [KeptRun, ...KeptRun[]];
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

/** A difference counts if it is at least this long, and at least this part of the shorter time. */
const noise = { duration: 1000, part: 0.2 };
/** With fewer values nothing is known of what is usual. */
export const fewest = 5;

/** `spreadFrom`: the runs that define the usual range. Other boots can supply it when only two runs are compared. */
export function compare(
  run: KeptRun,
  against: readonly [KeptRun, ...KeptRun[]],
  { spreadFrom = against, leftOut = [] }: { spreadFrom?: readonly KeptRun[]; leftOut?: readonly KeptRun[] } = {},
): Comparison {
  const [valuesOf, spreadOf] = [timesIn(against), timesIn(spreadFrom)];
  const measures = measuresOf(run.report).map((measure): Compared => {
    const [values, spread] = [valuesOf(measure), spreadOf(measure)];
    const usual = quartilesOf(values)?.median ?? null;
    const quartiles = spread.length >= fewest ? (quartilesOf(spread) ?? null) : null;
    const change = measure.took === null || usual === null ? null : trendOf(measure.took, usual, quartiles);
    return { ...measure, usual, quartiles, samples: values.length, change };
  });
  const [ready] = measures;
  const outlier = against.length > 1 && ready?.change && ready.quartiles ? ready.change !== 'same' : null;
  const outcomes: Partial<Record<Outcome, number>> = {};
  for (const { report } of against) if (report.outcome) outcomes[report.outcome] = (outcomes[report.outcome] ?? 0) + 1;
  const differences = differencesOf(run.report, against[0].report);
  return { run, against, leftOut, measures, differences, outcomes, outlier };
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

/** Both may be within what is usual, however far apart they are: a device that is there at once or with the next poll. */
function trendOf(now: Milliseconds, before: Milliseconds, quartiles: Quartiles | null): 'slower' | 'faster' | 'same' {
  const isSmall = Math.abs(now - before) < Math.max(noise.duration, noise.part * Math.min(now, before));
  if (isSmall || (quartiles && isUsual(now, quartiles) && isUsual(before, quartiles))) return 'same';
  return now > before ? 'slower' : 'faster';
}

/** Looks up how long the same thing took in those of the runs that have it. */
function timesIn(runs: readonly KeptRun[]): (measure: Measure) => Milliseconds[] {
  const keyOf = ({ phase, name }: Measure) => `${phase} ${name}`;
  const tables = runs.map(({ report }) => new Map(measuresOf(report).map(each => [keyOf(each), each.took])));
  return measure => tables.flatMap(table => table.get(keyOf(measure)) ?? []);
}

/** Anything but a time that differs between two runs. */
export interface Difference {
  readonly change: 'new' | 'gone' | 'changed';
  readonly what: 'run' | 'prerequisite' | 'service' | 'finding';
  /** Of the prerequisite or unit, or the code of the finding; of a run what differs: `outcome`, `trigger`, `version`, `host`. */
  readonly name: string;
  readonly detail: string;
}

function differencesOf(now: Report, before: Report): Difference[] {
  /** `changes` compares an item that both runs have. */
  function among<Item>(
    what: Difference['what'],
    itemsOf: (report: Report) => (readonly [name: string, detail: string, item: Item])[],
    changes: (now: Item, before: Item) => string[] = () => [],
  ): Difference[] {
    const earlier = new Map(itemsOf(before).map(([name, , item]) => [name, item]));
    const names = new Set(itemsOf(now).map(([name]) => name));
    const gone = itemsOf(before).filter(([name]) => !names.has(name));
    const others = itemsOf(now).flatMap(([name, detail, item]): Difference[] => {
      const old = earlier.get(name);
      if (old === undefined) return [{ change: 'new', what, name, detail }];
      return changes(item, old).map(detail => ({ change: 'changed', what, name, detail }));
    });
    return [...others, ...gone.map(([name, detail]): Difference => ({ change: 'gone', what, name, detail }))];
  }
  const keys = ['outcome', 'trigger', 'version', 'host'] as const;
  return [
    ...among('run', run => keys.map(key => [key, '', run[key] ?? '']), changed),
    ...among(
      'prerequisite',
      run => run.prerequisites.map(one => [one.name, `${one.text}: ${one.state}`, one]),
      prerequisiteChanges,
    ),
    ...among('service', run => run.services.map(one => [one.unit, one.state, one]), serviceChanges),
    ...among('finding', run => run.findings.map(one => [`${one.code}: ${one.message}`, one.severity, one])),
  ];
}

function prerequisiteChanges(now: ReportedPrerequisite, before: ReportedPrerequisite): string[] {
  const need = now.required !== before.required && (now.required ? 'now required' : 'no longer required');
  const losses = now.lost !== before.lost && `lost ${times(now.lost)}, before ${before.lost}`;
  return present(...changed(now.text, before.text), need, ...changed(now.state, before.state), losses);
}

function serviceChanges(now: ReportedService, before: ReportedService): string[] {
  const [starts, earlier] = [now.attempts.length, before.attempts.length];
  const attempts = starts !== earlier && starts + earlier >= 2 && `${count(starts, 'attempt')}, before ${earlier}`;
  const how = ({ foundActive }: ReportedService) => (foundActive ? 'found running' : 'not found running');
  return present(...changed(now.state, before.state), ...changed(how(now), how(before)), attempts);
}

function changed(now: string, before: string): string[] {
  return now === before ? [] : [`${now}, before ${before}`];
}

/** A time of a run that can be compared with that of another run. */
interface Measure {
  /**
   * `ready`: the last service was proved to work. `gate`: all prerequisites held at once. `wait`: for a prerequisite.
   * `start`: from requested to active. `verify`: from active to proved to work.
   */
  readonly phase: 'ready' | 'gate' | 'wait' | 'start' | 'verify';
  /** The prerequisite or the unit; empty for the whole run. */
  readonly name: string;
  /** Null: there is no such time in this run. */
  readonly took: Milliseconds | null;
}

/** `ready` first, then in the order of a run. What was found running has no times of its own. */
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
