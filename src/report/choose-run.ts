/** Chooses which of the stored runs `muster report` shows or compares. */
import { isoTime, millisecondsOf } from '../lib/iso-time.ts';
import { count, joinNames } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { continuesBoot } from './boot-so-far.ts';
import { compare, isLike, standsFor, type Comparison } from './compare.ts';
import { mostRuns, type BootRecord } from './history.ts';
import { describeBoot, findBoots, readBootName, runsOf, type KeptBoot, type KeptRun } from './kept-runs.ts';
import { startedSomething } from './key-times.ts';
import { describeTrigger, endedWell } from './phrases/outcome.ts';
import type { Report } from './report.ts';
import { wholeBoot } from './whole-boot.ts';

/** The boots of this node whose runs muster has stored, the newest first. */
export type Boots = readonly KeptBoot[];

/**
 * Returns the run that started the cluster in this boot, because later runs that found everything running say little.
 * Returns the boot's latest run (`last`) instead if that start failed, or if the latest run shows a new problem.
 */
export function realStart(boot: KeptBoot, last: KeptRun): KeptRun {
  const isIdle = ({ report }: KeptRun) => endedWell(report) && !startedSomething(report) && !continuesBoot(report);
  const start = runsOf(boot).findLast(run => !isIdle(run));
  if (!start || !endedWell(start.report)) return last;

  const { outcome, findings } = last.report;
  const isWorse = outcome === 'degraded' && start.report.outcome === 'ready';
  return isWorse || findings.some(({ effect }) => effect !== undefined) ? last : start;
}

/**
 * Corrects the report's `startedAt` if the system clock was set after the run began, so that the time no longer fits
 * this boot. The new value is the present time minus the run's duration.
 */
export function startedByToday(report: Report, clock: Ports['clock']): Report {
  const now = clock.wallTime().getTime();
  const [earliest, latest] = [now - clock.now(), now - report.durationMs];
  const started = millisecondsOf(report.startedAt);
  return started < earliest || started > latest ? { ...report, startedAt: isoTime(latest) } : report;
}

/**
 * Returns the stored boot that the user names with an offset such as `-1` or the beginning of a boot id. Throws if the
 * name is invalid or ambiguous, or if that boot is not stored.
 */
export function chooseBoot(boots: Boots, selector: string): KeptBoot {
  const name = readBootName(selector);
  if (!name) {
    const back = /^\+?\d+$/.test(selector) ? '; boots are counted back, -1 is the one before this one' : '';
    const takes = '0, -1, -2 and so on, or at least 4 characters of a boot id';
    throw new UserError('boot-name', { name: selector, what: `${takes}${back}` });
  }

  const [boot, ...more] = findBoots(boots, name);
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
export function chooseRun(boot: KeptBoot, runNumber: string | undefined): KeptRun {
  const runs = runsOf(boot);
  if (runNumber === undefined) return runs.at(-1) as KeptRun;
  if (!/^[1-9]\d{0,3}$/.test(runNumber)) throw new UserError('run-name', { name: runNumber, most: String(mostRuns) });
  const run = runs[Number(runNumber) - 1];
  if (run) return run;
  throw new UserError('run-not-kept', { name: runNumber, boot: describeBoot(boot), has: count(runs.length, 'run') });
}

/**
 * Adds the report from /run/muster/state.json to the list of stored runs, because saving it fails if /var is full or
 * read-only. Adds nothing if the list already has that run or a later one, as when a full /run left state.json
 * outdated.
 */
export function addIfNotKept(records: readonly BootRecord[], report: Report): readonly BootRecord[] {
  const record = records.find(({ bootId }) => bootId === report.bootId);
  if (record?.runs.some(run => run.startedAt >= report.startedAt)) return records;

  const { bootId } = report;
  const longer: BootRecord = { schema: 'muster.boot/1', bootId, runs: [...(record?.runs ?? []), report] };
  return [longer, ...records.filter(stored => stored !== record)];
}

/** Makes the runs of a boot count from its first invocation. A run by hand that continued the boot counts as part of it. */
export function asWhole(boot: KeptBoot): KeptBoot {
  const runs = boot.runs.map((run): Report => (continuesBoot(run) ? { ...wholeBoot(run), trigger: 'boot' } : run));
  return { ...boot, runs };
}

/**
 * Builds the comparison for `muster report --compare`. `against` is `true` for the previous boot, `all` for all stored
 * boots, or else the offset or id of one boot.
 */
export function comparisonOf(
  boots: Boots,
  boot: KeptBoot,
  runNumber: string | undefined,
  against: string | true,
): Comparison {
  const run = runNumber === undefined ? standsFor(boot, 'boot') : chooseRun(boot, runNumber);
  const others = boots.filter(other => other !== boot).map(other => standsFor(other, run.report.trigger));
  const comparable = others.filter(candidate => isLike(candidate, run));

  if (against === 'all') {
    const [newest, ...more] = comparable;
    if (!newest) throw new UserError('nothing-to-compare', { why: explainNoneAlike(run, others) });
    return compare(run, [newest, ...more], { leftOut: others.filter(candidate => !isLike(candidate, run)) });
  }

  const chosen = against === true ? boots[boots.indexOf(boot) + 1] : chooseBoot(boots, against);
  const name = describeBoot(boot);
  if (chosen === boot) throw new UserError('compared-with-itself', { boot: name });

  const other = others.find(candidate => candidate.boot.bootId === chosen?.bootId);
  if (other) return compare(run, [other], { spreadFrom: comparable });
  const reason = boots.length === 1 ? `only ${name} is kept` : `${name} is the oldest one that is kept`;
  throw new UserError('nothing-to-compare', { why: reason });
}

function explainNoneAlike({ boot, number, report }: KeptRun, others: readonly KeptRun[]): string {
  if (others.length === 0) return 'no other boot is kept';
  const name = `run ${number} of ${describeBoot(boot)}`;
  if (others.every(other => other.report.trigger !== report.trigger))
    return `${name} was begun ${describeTrigger(report)}, and none of another boot was`;
  return startedSomething(report)
    ? `${name} started services, and none of another boot that was begun the same way did`
    : `${name} started nothing, and those of all other boots that were begun the same way did`;
}
