/** Chooses which of the stored runs `muster report` shows or compares. */
import { epochMsToIsoTime, isoTimeToEpochMs } from '../../lib/iso-time.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { formatCount, joinNames } from '../../lib/text/phrasing.ts';
import type { Ports } from '../../system/ports.ts';
import { continuesUnfinishedBoot } from '../boot/boot-summary.ts';
import { buildWholeBootReport } from '../boot/whole-boot.ts';
import type { Report } from '../json-report.ts';
import { describeRunTrigger, hasRunSucceeded } from '../phrases/outcome.ts';
import { hasStartedAnyService } from '../timing/key-times.ts';
import {
  describeBootOffset,
  findMatchingBoots,
  listNumberedRuns,
  parseBootSelector,
  type StoredBoot,
  type StoredRun,
} from './boot-numbers.ts';
import { areRunsComparable, compareRuns, pickRepresentativeRun, type RunComparison } from './compare-durations.ts';
import { maxStoredRunsPerBoot, type BootRecord } from './store.ts';

/** The boots of this node whose runs muster has stored, the newest first. */
export type StoredBoots = readonly StoredBoot[];

/**
 * Returns the run that started the cluster in this boot, because later runs that found everything running say little.
 * Returns the boot's latest run (`last`) instead if that start failed, or if the latest run shows a new problem.
 */
export function findRunThatStartedCluster(boot: StoredBoot, last: StoredRun): StoredRun {
  const isIdle = ({ report }: StoredRun) =>
    hasRunSucceeded(report) && !hasStartedAnyService(report) && !continuesUnfinishedBoot(report);
  const start = listNumberedRuns(boot).findLast(run => !isIdle(run));
  if (!start || !hasRunSucceeded(start.report)) return last;

  const { outcome, findings } = last.report;
  const isWorse = outcome === 'degraded' && start.report.outcome === 'ready';
  return isWorse || findings.some(({ effect }) => effect !== undefined) ? last : start;
}

/**
 * Corrects the report's `startedAt` if the system clock was set after the run began, so that the time no longer fits
 * this boot. The new value is the present time minus the run's duration.
 */
export function correctStartTimeAfterClockJump(report: Report, clock: Ports['clock']): Report {
  const now = clock.wallTime().getTime();
  const [earliest, latest] = [now - clock.now(), now - report.durationMs];
  const started = isoTimeToEpochMs(report.startedAt);
  return started < earliest || started > latest ? { ...report, startedAt: epochMsToIsoTime(latest) } : report;
}

/**
 * Returns the stored boot that the user names with an offset such as `-1` or the beginning of a boot id. Throws if the
 * name is invalid or ambiguous, or if that boot is not stored.
 */
export function selectStoredBoot(boots: StoredBoots, selector: string): StoredBoot {
  const name = parseBootSelector(selector);
  if (!name) {
    const back = /^\+?\d+$/.test(selector) ? '; boots are counted back, -1 is the one before this one' : '';
    const takes = '0, -1, -2 and so on, or at least 4 characters of a boot id';
    throw new UserError('boot-name', { name: selector, what: `${takes}${back}` });
  }

  const [boot, ...more] = findMatchingBoots(boots, name);
  if (more.length > 0) throw new UserError('boot-ambiguous', { name: selector, count: String(more.length + 1) });
  if (boot) return boot;
  if ('prefix' in name)
    throw new UserError('boot-not-kept', { what: `no boot is kept whose id begins with ${name.prefix}` });

  const missing = name.offset === 0 ? 'no run of this boot has ended yet' : `boot ${name.offset} is not kept`;
  const offsets = boots.map(({ offset }) => String(offset));
  const kept = offsets.length > 4 ? `${offsets[0]} to ${offsets.at(-1)}` : joinNames(offsets);
  throw new UserError('boot-not-kept', { what: `${missing}; kept ${offsets.length === 1 ? 'is' : 'are'} ${kept}` });
}

/** Returns the run with the number `runNumber`, counted from 1, or the last run if no number is given. */
export function selectStoredRun(boot: StoredBoot, runNumber: string | undefined): StoredRun {
  const runs = listNumberedRuns(boot);
  if (runNumber === undefined) return runs.at(-1) as StoredRun;
  if (!/^[1-9]\d{0,3}$/.test(runNumber))
    throw new UserError('run-name', { name: runNumber, most: String(maxStoredRunsPerBoot) });
  const run = runs[Number(runNumber) - 1];
  if (run) return run;
  throw new UserError('run-not-kept', {
    name: runNumber,
    boot: describeBootOffset(boot),
    has: formatCount(runs.length, 'run'),
  });
}

/**
 * Adds the report from /run/muster/state.json to the list of stored runs, because saving it fails if /var is full or
 * read-only. Adds nothing if the list already has that run or a later one, as when a full /run left state.json
 * outdated.
 */
export function includeUnstoredRun(records: readonly BootRecord[], report: Report): readonly BootRecord[] {
  const record = records.find(({ bootId }) => bootId === report.bootId);
  if (record?.runs.some(run => run.startedAt >= report.startedAt)) return records;

  const { bootId } = report;
  const longer: BootRecord = { schema: 'muster.boot/1', bootId, runs: [...(record?.runs ?? []), report] };
  return [longer, ...records.filter(stored => stored !== record)];
}

/** Makes the runs of a boot count from its first invocation. A run by hand that continued the boot counts as part of it. */
export function rebaseRunsToBootStart(boot: StoredBoot): StoredBoot {
  const runs = boot.runs.map((run): Report =>
    continuesUnfinishedBoot(run) ? { ...buildWholeBootReport(run), trigger: 'boot' } : run,
  );
  return { ...boot, runs };
}

/**
 * Builds the comparison for `muster report --compare`. `against` is `true` for the previous boot, `all` for all stored
 * boots, or else the offset or id of one boot.
 */
export function compareWithOtherBoots(
  boots: StoredBoots,
  boot: StoredBoot,
  runNumber: string | undefined,
  against: string | true,
): RunComparison {
  const run = runNumber === undefined ? pickRepresentativeRun(boot, 'boot') : selectStoredRun(boot, runNumber);
  const others = boots.filter(other => other !== boot).map(other => pickRepresentativeRun(other, run.report.trigger));
  const comparable = others.filter(candidate => areRunsComparable(candidate, run));

  if (against === 'all') {
    const [newest, ...more] = comparable;
    if (!newest) throw new UserError('nothing-to-compare', { why: explainNoneAlike(run, others) });
    return compareRuns(run, [newest, ...more], {
      leftOut: others.filter(candidate => !areRunsComparable(candidate, run)),
    });
  }

  const chosen = against === true ? boots[boots.indexOf(boot) + 1] : selectStoredBoot(boots, against);
  const name = describeBootOffset(boot);
  if (chosen === boot) throw new UserError('compared-with-itself', { boot: name });

  const other = others.find(candidate => candidate.boot.bootId === chosen?.bootId);
  if (other) return compareRuns(run, [other], { spreadFrom: comparable });
  const reason = boots.length === 1 ? `only ${name} is kept` : `${name} is the oldest one that is kept`;
  throw new UserError('nothing-to-compare', { why: reason });
}

function explainNoneAlike({ boot, number, report }: StoredRun, others: readonly StoredRun[]): string {
  if (others.length === 0) return 'no other boot is kept';
  const name = `run ${number} of ${describeBootOffset(boot)}`;
  if (others.every(other => other.report.trigger !== report.trigger))
    return `${name} was begun ${describeRunTrigger(report)}, and none of another boot was`;
  return hasStartedAnyService(report)
    ? `${name} started services, and none of another boot that was begun the same way did`
    : `${name} started nothing, and those of all other boots that were begun the same way did`;
}
