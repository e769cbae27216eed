/** Compares a run with others. It finds what became slower or faster than usual, and what else has changed. */
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunOutcome, RunTrigger } from '../../start/events/run-event.ts';
import type { WholeBootReport } from '../boot/whole-boot.ts';
import type { Report } from '../json-report.ts';
import { getDurationBetween, getTimeUntilReady, hasStartedAnyService } from '../timing/key-times.ts';
import { listNumberedRuns, type StoredBoot, type StoredRun } from './boot-numbers.ts';
import { listRunDifferences, machineReadableWording, type RunDifference } from './differences.ts';
import { computeQuartiles, isWithinUsualRange, type Quartiles } from './quartiles.ts';

export interface RunComparison {
  readonly run: StoredRun;
  /** The runs that `run` is compared with, the newest first. */
  readonly against: readonly [StoredRun, ...StoredRun[]];
  /**
   * The runs that the comparison excludes, because their durations are not comparable. For example, they were started
   * by hand instead of at boot, or found all services running.
   */
  readonly leftOut: readonly StoredRun[];
  readonly measures: readonly ComparedDuration[];
  /**
   * What changed apart from durations, such as a new prerequisite, since the newest of the runs that `run` is compared
   * with.
   */
  readonly differences: readonly RunDifference[];
  /** Counts the other runs of the comparison by outcome, such as `ready` or `failed`. */
  readonly outcomes: Readonly<Partial<Record<RunOutcome, number>>>;
  /**
   * True if this run took unusually long or short until all services were ready. It is null if there are too few other
   * runs to tell.
   */
  readonly outlier: boolean | null;
}

export interface ComparedDuration extends Measure {
  /**
   * How long this step took in the other run, or its median if there are several. It is null if no other run measured
   * the step.
   */
  readonly usual: Milliseconds | null;
  /**
   * The range that holds the middle half of this step's durations in other runs. It is null if too few runs measured
   * the step.
   */
  readonly quartiles: Quartiles | null;
  /** The number of other runs that measured this step. */
  readonly samples: number;
  /**
   * Says whether this step was slower or faster than in the other runs. It is null if either side did not measure the
   * step.
   */
  readonly change: 'slower' | 'faster' | 'same' | null;
}

/**
 * A step counts as slower or faster only if its two durations differ enough. They must differ by `duration`
 * milliseconds, and by the fraction `part` of the shorter one.
 */
const noiseThreshold = { duration: 1000, part: 0.2 };
/** muster needs a step's duration from at least this many runs before it computes a usual range for that step. */
export const minRunsForQuartiles = 5;

/**
 * Compares the durations of `run` with those of the runs in `against`. The runs in `spreadFrom` show how much each
 * duration normally varies, so even a comparison of two runs can ignore normal variation.
 */
export function compareRuns(
  run: StoredRun,
  against: readonly [StoredRun, ...StoredRun[]],
  { spreadFrom = against, leftOut = [] }: { spreadFrom?: readonly StoredRun[]; leftOut?: readonly StoredRun[] } = {},
): RunComparison {
  const [valuesOf, spreadOf] = [indexDurations(against), indexDurations(spreadFrom)];
  const measures = listMeasures(run.report).map((measure): ComparedDuration => {
    const [values, spread] = [valuesOf(measure), spreadOf(measure)];
    const usual = computeQuartiles(values)?.median ?? null;
    const quartiles = spread.length >= minRunsForQuartiles ? (computeQuartiles(spread) ?? null) : null;
    const change = measure.took === null || usual === null ? null : classifyChange(measure.took, usual, quartiles);
    return { ...measure, usual, quartiles, samples: values.length, change };
  });

  const [ready] = measures;
  const outlier = against.length > 1 && ready?.change && ready.quartiles ? ready.change !== 'same' : null;

  const outcomes: Partial<Record<RunOutcome, number>> = {};
  for (const { report } of against) if (report.outcome) outcomes[report.outcome] = (outcomes[report.outcome] ?? 0) + 1;

  const differences = listRunDifferences(run.report, against[0].report, machineReadableWording);
  return { run, against, leftOut, measures, differences, outcomes, outlier };
}

/**
 * Picks the one run of a boot to use in a comparison. It prefers the last run that began in the given way (at boot or
 * by hand) and started a service.
 */
export function pickRepresentativeRun(boot: StoredBoot, trigger: RunTrigger): StoredRun {
  const runs = listNumberedRuns(boot).toReversed();
  const isAlike = ({ report }: StoredRun) => report.trigger === trigger;
  const found = runs.find(run => isAlike(run) && isStart(run.report)) ?? runs.find(isAlike) ?? runs[0];
  if (!found) throw new Error('a boot without a run');
  return found;
}

/**
 * True if the durations of two runs are comparable. Both must have begun in the same way (at boot or by hand), and both
 * or neither must have started a service.
 */
export function areRunsComparable(run: StoredRun, other: StoredRun): boolean {
  return run.report.trigger === other.report.trigger && isStart(run.report) === isStart(other.report);
}

/** A whole boot counts as a start even if somebody else has started its services. */
function isStart(report: WholeBootReport): boolean {
  return hasStartedAnyService(report) || report.lastRunMs !== undefined;
}

/**
 * Says whether a step, such as the wait for a disk, became slower or faster than in another run. The answer is `same`
 * if the difference is small, or if both durations lie within the range that other boots show.
 */
function classifyChange(
  now: Milliseconds,
  before: Milliseconds,
  quartiles: Quartiles | null,
): 'slower' | 'faster' | 'same' {
  const isSmall =
    Math.abs(now - before) < Math.max(noiseThreshold.duration, noiseThreshold.part * Math.min(now, before));
  if (isSmall || (quartiles && isWithinUsualRange(now, quartiles) && isWithinUsualRange(before, quartiles)))
    return 'same';
  return now > before ? 'slower' : 'faster';
}

/** Returns a function that lists how long the same step took in each of the runs that have it. */
function indexDurations(runs: readonly StoredRun[]): (measure: Measure) => Milliseconds[] {
  const keyOf = ({ phase, name }: Measure) => `${phase} ${name}`;
  const tables = runs.map(({ report }) => new Map(listMeasures(report).map(measure => [keyOf(measure), measure.took])));
  return measure => tables.flatMap(table => table.get(keyOf(measure)) ?? []);
}

/** The duration of one step of a run, such as the start of corosync, for comparison with other runs. */
interface Measure {
  /**
   * Says what was timed. `ready` is the time until all services work, `gate` until all prerequisites are met, and
   * `wait` until one prerequisite is met. `start` is a service's time from request to active, and `verify` from active
   * until it works.
   */
  readonly phase: 'ready' | 'gate' | 'wait' | 'start' | 'verify';
  /** The name of the prerequisite or unit that was timed. It is empty if the duration concerns the whole run. */
  readonly name: string;
  /** How long the step took, or null if this run did not complete it. */
  readonly took: Milliseconds | null;
}

/**
 * Lists the durations to compare: first the total until all services were ready, then each wait and each service's
 * start. The durations of a service that was already running are null.
 */
function listMeasures(report: Report): Measure[] {
  return [
    { phase: 'ready', name: '', took: getTimeUntilReady(report) },
    { phase: 'gate', name: '', took: report.gateMs },
    ...report.prerequisites.map(({ name, state, waitedMs }): Measure => {
      return { phase: 'wait', name, took: state === 'met' ? waitedMs : null };
    }),
    ...report.services.flatMap(({ unit, requestedMs, activeMs, readyMs }): Measure[] => [
      { phase: 'start', name: unit, took: getDurationBetween(requestedMs, activeMs) },
      { phase: 'verify', name: unit, took: getDurationBetween(activeMs, readyMs) },
    ]),
  ];
}
