/**
 * Defines the form of a known cause of a failed cluster start, and the matchers that recognise a cause in logs and tool
 * output.
 */
import type { Case, Evidence, FoundCause, OutputEvidence, Repair, UnitEvidence } from '../cluster/evidence.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbds } from '../cluster/units.ts';
import type { ReasonCode } from '../lib/reason-code.ts';

/**
 * One known cause of a failed start, with its message and remedy. Both texts may hold placeholders such as `{file}`,
 * which the matcher `find` fills.
 */
export interface Cause extends Pick<FoundCause, 'code' | 'message'>, Repair {
  readonly effect: string;
  /** muster tries this cause only if one of these units has failed. */
  readonly appliesTo: readonly string[] | 'any';
  readonly find: Find;
}

/**
 * A matcher, which looks for one cause of failure in the logs and tool output that muster has already collected.
 * Returns the proof, or undefined if the cause does not fit.
 */
export type Find = (evidence: Collected) => CauseMatch | undefined;

export interface Collected extends Case {
  /** Set if no ring has a carrier, as in `eth1 has no carrier`. */
  readonly missingCarrier?: string | undefined;
}

interface CauseMatch extends Pick<FoundCause, 'seen'> {
  /**
   * The values for placeholders such as `{file}` in the message and remedy. `{unit}` is the failed unit, unless a value
   * here replaces it.
   */
  readonly values?: Readonly<Record<string, string>>;
}

/** The default fields for a group of related causes of failure, so that each cause need not repeat them. */
type CauseDefaults = Pick<Cause, 'appliesTo' | 'rerun'> & Partial<Pick<Cause, 'effect'>>;

/** One cause of failure as it is passed to `causes`. The defaults of its group fill the optional fields. */
interface CauseDefinition extends Pick<Cause, 'message' | 'remedy' | 'find'> {
  readonly effect?: string;
  readonly appliesTo?: Cause['appliesTo'];
  readonly rerun?: Cause['rerun'];
}

/**
 * Turns an object that maps codes to causes of failure into a list, in the same order. Each cause needs an `effect`
 * text, of its own or from `defaults`.
 */
export function causes(defaults: Required<CauseDefaults>, table: Record<string, CauseDefinition>): Cause[];
export function causes(defaults: CauseDefaults, table: Record<string, CauseDefinition & { effect: string }>): Cause[];
export function causes(defaults: CauseDefaults, table: Record<string, CauseDefinition>): Partial<Cause>[] {
  return Object.entries(table).map(([code, own]) => ({ code, ...defaults, ...own }));
}

const cluster = [corosync, qdevice, ...sbds, pacemaker, pacemakerRemote, 'dlm.service', 'corosync-config'];
export const ofCluster = { appliesTo: cluster, rerun: 'restart' } as const;

/**
 * Finds the last line that matches `pattern`, as proof of a cause. Named groups of the pattern fill placeholders such
 * as `{file}` in the cause's message and remedy.
 */
export function lastMatch(lines: readonly string[], pattern: RegExp, prefix = ''): CauseMatch | undefined {
  const line = lines.findLast(candidate => pattern.test(candidate));
  return line === undefined ? undefined : { seen: prefix + line.trim(), values: { ...pattern.exec(line)?.groups } };
}

export function logged(unit: string, pattern: RegExp): Find {
  return ({ units }) => lastMatch(units.find(candidate => candidate.unit === unit)?.log ?? [], pattern, `${unit}: `);
}

export function printed(tool: string, pattern: RegExp): Find {
  return evidence => lastMatch(outputOf(evidence, tool)?.lines ?? [], pattern, `${tool}: `);
}

export function outputOf({ outputs }: Evidence, tool: string): OutputEvidence | undefined {
  return outputs.find(({ command }) => command.startsWith(tool));
}

/** Builds a matcher that fits if `muster up` failed with one of these reason codes, such as `not-quorate`. */
export function endsFor(...codes: readonly ReasonCode[]): Find {
  return ({ reasonCode, reason }) =>
    reasonCode !== undefined && codes.includes(reasonCode) ? { seen: reason } : undefined;
}

export const endsWithoutQuorum = endsFor('not-quorate', 'waits-for-all', 'not-member');

/**
 * Builds a matcher that recognises a cause of failure from the systemd state of the failed unit. The callback `test`
 * returns the proof, such as `exited with status 127`, or false.
 */
export function culpritIs(test: (unit: UnitEvidence) => string | false): Find {
  return ({ culprit, units }) => {
    const unit = units.find(candidate => candidate.unit === culprit);
    const seen = unit !== undefined && test(unit);
    return seen === false ? undefined : { seen: `${culprit} ${seen}` };
  };
}

export const hitStartLimit: Find = evidence => logged(evidence.culprit, /Start request repeated too quickly/)(evidence);

/** Tries the matchers in order, and returns the first match. */
export function anyOf(...matchers: readonly Find[]): Find {
  return evidence => matchers.reduce<CauseMatch | undefined>((match, find) => match ?? find(evidence), undefined);
}

/**
 * A condition on the logs and unit states of a failed start. The helpers `when` and `unless` use it to limit when a
 * cause applies. Both true and a match count as fulfilled.
 */
type EvidenceTest = (evidence: Case) => boolean | CauseMatch | undefined;

export function when(test: EvidenceTest, find: Find): Find {
  return evidence => (test(evidence) ? find(evidence) : undefined);
}

export function unless(test: EvidenceTest, find: Find): Find {
  return evidence => (test(evidence) ? undefined : find(evidence));
}

export function isActive(unit: string): EvidenceTest {
  return ({ units }) => units.find(candidate => candidate.unit === unit)?.activeState === 'active';
}
