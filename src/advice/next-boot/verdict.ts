/** Derives from the results of the checks whether this node would start its cluster after an orderly reboot. */
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import type { NextBootVerdict } from '../../report/next-boot-verdict.ts';
import {
  isFinding,
  predictsBootFailure,
  stripBootEffect,
  type CheckResultItem,
  type FindingWithBootEffect,
  type ForecastUncertainty,
  type NextBootEffect,
} from '../checks/result.ts';

type Verdict = Pick<NextBootVerdict, 'outcome' | 'summary'>;

/** `implicitPrerequisites` names the prerequisites that the daemons need even without muster. */
export function deriveNextBootVerdict(
  all: readonly CheckResultItem[],
  implicitPrerequisites: readonly string[] = [],
): NextBootVerdict {
  const results = dropResultsCausedByCycles(all);
  const reasons = results.filter(isFinding).filter(predictsBootFailure);
  const doubts = results.flatMap(extractDoubts);
  const hasMuster = !results.some(result => 'startedBy' in result);
  const effects = reasons.flatMap(({ nextBoot }) => nextBoot ?? []);
  const unfinished = doubts.filter(({ interruption }) => interruption === 'unfinished');
  const limits = new Set(results.flatMap(result => ('limit' in result ? result.limit : [])));
  return {
    ...(findFailureVerdict(effects, hasMuster) ?? deriveStartVerdict(doubts, hasMuster, implicitPrerequisites)),
    reasons: reasons.map(stripBootEffect),
    unknown: describeDoubts(doubts),
    ...(unfinished.length > 0 && { unfinished: describeDoubts(unfinished) }),
    ...(limits.size > 0 && { limits: [...limits] }),
  };
}

function describeDoubts(doubts: readonly ForecastUncertainty[]): string[] {
  return [...new Set(doubts.map(({ doubt, prerequisite }) => (prerequisite ? `${prerequisite}: ${doubt}` : doubt)))];
}

export function createUnknownVerdict(doubt: string): NextBootVerdict {
  return deriveNextBootVerdict([{ doubt }]);
}

/**
 * A prerequisite that only the cluster provides also looks as if the boot did not set it up. The advice for that would
 * be wrong for a resource, so only the cycle counts.
 */
export function dropResultsCausedByCycles(results: readonly CheckResultItem[]): CheckResultItem[] {
  const isCycle = (result: CheckResultItem): result is FindingWithBootEffect =>
    isFinding(result) && ['circular', 'deadlock'].includes(result.code);
  const inCycles = new Set(results.filter(isCycle).map(({ prerequisite }) => prerequisite));
  return results.filter(result => isCycle(result) || !('prerequisite' in result && inCycles.has(result.prerequisite)));
}

function extractDoubts(result: CheckResultItem): ForecastUncertainty[] {
  if ('doubt' in result) return [result];
  return isFinding(result) && result.nextBoot?.is === 'unknown' ? [{ doubt: result.message }] : [];
}

function findFailureVerdict(effects: readonly NextBootEffect[], hasMuster: boolean): Verdict | undefined {
  const harm = effects.find(effect => effect.is === 'harms-peers');
  if (harm) return { outcome: 'stays-down', summary: harm.summary };

  const disabled = effects.find(effect => effect.is === 'disabled');
  if (disabled) return { outcome: 'disabled', summary: disabled.summary ?? 'nothing would start the cluster' };

  const summaries = effects.filter(effect => effect.is === 'stays-down').map(({ summary }) => summary);
  // Without muster nothing waits for a prerequisite, and corosync fails where it would have waited.
  const waits = effects
    .filter(effect => effect.is === 'waits')
    .filter(({ waiter }) => hasMuster || waiter !== 'muster');
  const corosyncFails = !hasMuster && waits.some(({ waiter }) => waiter === 'corosync');
  if (corosyncFails || summaries.includes(undefined))
    return { outcome: 'stays-down', summary: 'this node would stay down' };

  const awaited = [...new Set(waits.flatMap(({ names }) => names))];
  if (awaited.length > 0)
    return { outcome: 'waits', summary: `this node would wait for ${joinNames(awaited, maxListedNames)}` };
  const [summary] = summaries;
  return summary === undefined ? undefined : { outcome: 'stays-down', summary };
}

function deriveStartVerdict(
  doubts: readonly ForecastUncertainty[],
  hasMuster: boolean,
  implicitPrerequisites: readonly string[],
): Verdict {
  const names = doubts.flatMap(({ prerequisite }) => prerequisite ?? []);
  const { summary = 'this node may start, but muster cannot tell' } = doubts.find(doubt => doubt.summary) ?? {};
  if (names.length < doubts.length) return { outcome: 'unknown', summary };
  const isOpen = doubts.some(
    ({ prerequisite = '', interruption }) => interruption ?? implicitPrerequisites.includes(prerequisite),
  );
  if (!hasMuster && !isOpen) return { outcome: 'starts', summary: 'systemd starts the cluster without muster' };
  if (names.length === 0) return { outcome: 'starts', summary: 'this node starts' };

  const condition = `${joinNames(names, maxListedNames)} ${names.length === 1 ? 'is' : 'are'} met`;
  return { outcome: 'unknown', summary: `this node starts if ${condition}, which muster cannot tell` };
}
