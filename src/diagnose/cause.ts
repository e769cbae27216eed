/** Defines a cause of a failure, and the matchers from which causes are built. */
import type { Case, Evidence, FoundCause, OutputEvidence, Repair, UnitEvidence } from '../cluster/evidence.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbds } from '../cluster/units.ts';
import type { ReasonCode } from '../lib/reason-code.ts';

/** One entry of the catalogue. In `message` and `remedy`, `{name}` stands for the entry `name` of `Sign.words`. */
export interface Cause extends Pick<FoundCause, 'code' | 'message'>, Repair {
  readonly effect: string;
  /** muster tries this cause only if one of these units has failed. */
  readonly appliesTo: readonly string[] | 'any';
  readonly find: Find;
}

/** Searches the collected evidence, and reads nothing else. Returns undefined if the cause does not fit. */
export type Find = (evidence: Case) => Sign | undefined;

interface Sign extends Pick<FoundCause, 'seen'> {
  /** The values for the placeholders of the cause. `{unit}` is the failed unit, unless a value here replaces it. */
  readonly words?: Readonly<Record<string, string>>;
}

/** The fields that most causes of one table have in common. */
type CauseDefaults = Pick<Cause, 'appliesTo' | 'rerun'> & Partial<Pick<Cause, 'effect'>>;

/** A cause as a table writes it. The key is its code, and the defaults of the table fill the optional fields. */
interface CauseDefinition extends Pick<Cause, 'message' | 'remedy' | 'find'> {
  readonly effect?: string;
  readonly appliesTo?: Cause['appliesTo'];
  readonly rerun?: Cause['rerun'];
}

/** Lists the causes of a table in its order. Each cause needs an effect, from the defaults or of its own. */
export function causes(defaults: Required<CauseDefaults>, table: Record<string, CauseDefinition>): Cause[];
export function causes(defaults: CauseDefaults, table: Record<string, CauseDefinition & { effect: string }>): Cause[];
export function causes(defaults: CauseDefaults, table: Record<string, CauseDefinition>): Partial<Cause>[] {
  return Object.entries(table).map(([code, own]) => ({ code, ...defaults, ...own }));
}

const cluster = [corosync, qdevice, ...sbds, pacemaker, pacemakerRemote, 'dlm.service', 'corosync-config'];
export const ofCluster = { appliesTo: cluster, rerun: 'restart' } as const;

/** Finds the last line that matches. The named groups of the pattern become the values of placeholders. */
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

/** Matches if the run ends with one of these reason codes. */
export function endsFor(...codes: readonly ReasonCode[]): Find {
  return ({ reasonCode, reason }) =>
    reasonCode !== undefined && codes.includes(reasonCode) ? { seen: reason } : undefined;
}

export const endsWithoutQuorum = endsFor('not-quorate', 'waits-for-all', 'not-member');

/** Matches if `test` returns a description for the unit that made the run end. */
export function culpritIs(test: (unit: UnitEvidence) => string | false): Find {
  return ({ culprit, units }) => {
    const unit = units.find(each => each.unit === culprit);
    const seen = unit !== undefined && test(unit);
    return seen === false ? undefined : { seen: `${culprit} ${seen}` };
  };
}

export const hitStartLimit: Find = evidence => logged(evidence.culprit, /Start request repeated too quickly/)(evidence);

/** Tries the matchers in order, and returns the first match. */
export function anyOf(...finds: readonly Find[]): Find {
  return evidence => finds.reduce<Sign | undefined>((sign, find) => sign ?? find(evidence), undefined);
}

/** A test passes if it returns true or a sign. */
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
