/** What a cause is, and the parts that causes are made of. */
import type { Case, Evidence, FoundCause, OutputEvidence, Repair, UnitEvidence } from '../cluster/evidence.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbds } from '../cluster/units.ts';
import type { ReasonCode } from '../lib/reason-code.ts';

/** One entry of the catalogue. In `message` and `remedy`, `{name}` stands for a word of the sign. */
export interface Cause extends Pick<FoundCause, 'code' | 'message'>, Repair {
  readonly effect: string;
  /** muster tries this cause only if one of these units has failed. */
  readonly appliesTo: readonly string[] | 'any';
  readonly find: Find;
}

/** Searches the collected evidence, and reads nothing else. Undefined if this is not the cause. */
export type Find = (evidence: Case) => Sign | undefined;

interface Sign extends Pick<FoundCause, 'seen'> {
  /** `unit` is the culprit, unless these name another one. */
  readonly words?: Readonly<Record<string, string>>;
}

/** Lists a table of causes, keyed by code, in its order. An entry takes the fields that it leaves out from `usual`. */
export function causes<Shared extends keyof Cause>(
  usual: Pick<Cause, Shared>,
  table: Readonly<Record<string, Omit<Cause, 'code' | NoInfer<Shared>> & Partial<Cause>>>,
): (typeof usual & (typeof table)[string] & Pick<Cause, 'code'>)[] {
  return Object.entries(table).map(([code, own]) => ({ code, ...usual, ...own }));
}

const cluster = [corosync, qdevice, ...sbds, pacemaker, pacemakerRemote, 'dlm.service', 'corosync-config'];
export const ofCluster = { appliesTo: cluster, rerun: 'restart' } as const;

/** The last matching line. Named groups become words. */
export function lastMatch(lines: readonly string[], pattern: RegExp, from = ''): Sign | undefined {
  const line = lines.findLast(each => pattern.test(each));
  return line === undefined ? undefined : { seen: from + line.trim(), words: { ...pattern.exec(line)?.groups } };
}

export function logged(unit: string, pattern: RegExp): Find {
  return ({ units }) => lastMatch(units.find(each => each.unit === unit)?.log ?? [], pattern, `${unit}: `);
}

export function printed(tool: string, pattern: RegExp): Find {
  return evidence => lastMatch(outputOf(evidence, tool)?.lines ?? [], pattern, `${tool}: `);
}

export function outputOf({ outputs }: Evidence, tool: string): OutputEvidence | undefined {
  return outputs.find(({ command }) => command.startsWith(tool));
}

export function endsFor(...whys: readonly ReasonCode[]): Find {
  return ({ reasonCode, reason }) =>
    reasonCode !== undefined && whys.includes(reasonCode) ? { seen: reason } : undefined;
}

export const endsWithoutQuorum = endsFor('not-quorate', 'waits-for-all', 'not-member');

/** The unit that made the run end is in a state for which `test` has words. */
export function culpritIs(test: (unit: UnitEvidence) => string | false): Find {
  return ({ culprit, units }) => {
    const unit = units.find(each => each.unit === culprit);
    const seen = unit !== undefined && test(unit);
    return seen === false ? undefined : { seen: `${culprit} ${seen}` };
  };
}

export const hitStartLimit: Find = evidence => logged(evidence.culprit, /Start request repeated too quickly/)(evidence);

/** The result of the first one that finds something. */
export function anyOf(...finds: readonly Find[]): Find {
  return evidence => finds.reduce<Sign | undefined>((sign, find) => sign ?? find(evidence), undefined);
}

/** Holds if it returns true or a sign. */
type Test = (evidence: Case) => boolean | Sign | undefined;

export function when(test: Test, find: Find): Find {
  return evidence => (test(evidence) ? find(evidence) : undefined);
}

export function unless(test: Test, find: Find): Find {
  return evidence => (test(evidence) ? undefined : find(evidence));
}

export function isActive(unit: string): Test {
  return ({ units }) => units.find(each => each.unit === unit)?.activeState === 'active';
}
