/**
 * Defines the form of a known cause of a failed cluster start, and the matchers that recognise a cause in logs and tool
 * output.
 */
import type {
  CommandOutputEvidence,
  DiagnosisInput,
  RecognizedFailureCause,
  RepairAdvice,
  StartFailureEvidence,
  UnitEvidence,
} from '../../cluster/failure-evidence.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbdUnits } from '../../cluster/unit-names.ts';
import type { ReasonCode } from '../../lib/reason-code.ts';

/**
 * One known cause of a failed start, with its message and remedy. Both texts may hold placeholders such as `{file}`,
 * which the matcher `find` fills.
 */
export interface KnownFailureCause extends Pick<RecognizedFailureCause, 'code' | 'message'>, RepairAdvice {
  readonly effect: string;
  /** muster tries this cause only if one of these units has failed. */
  readonly appliesTo: readonly string[] | 'any';
  readonly find: CauseMatcher;
}

/**
 * A matcher, which looks for one cause of failure in the logs and tool output that muster has already collected.
 * Returns the proof, or undefined if the cause does not fit.
 */
export type CauseMatcher = (evidence: CollectedEvidence) => CauseMatch | undefined;

export interface CollectedEvidence extends DiagnosisInput {
  /** Set if no ring has a carrier, as in `eth1 has no carrier`. */
  readonly missingCarrier?: string | undefined;
}

interface CauseMatch extends Pick<RecognizedFailureCause, 'seen'> {
  /**
   * The values for placeholders such as `{file}` in the message and remedy. `{unit}` is the failed unit, unless a value
   * here replaces it.
   */
  readonly values?: Readonly<Record<string, string>>;
}

/** The default fields for a group of related causes of failure, so that each cause need not repeat them. */
type CauseDefaults = Pick<KnownFailureCause, 'appliesTo' | 'rerun'> & Partial<Pick<KnownFailureCause, 'effect'>>;

/** One cause of failure as it is passed to `defineCauses`. The defaults of its group fill the optional fields. */
interface CauseDefinition extends Pick<KnownFailureCause, 'message' | 'remedy' | 'find'> {
  readonly effect?: string;
  readonly appliesTo?: KnownFailureCause['appliesTo'];
  readonly rerun?: KnownFailureCause['rerun'];
}

/**
 * Turns an object that maps codes to causes of failure into a list, in the same order. Each cause needs an `effect`
 * text, of its own or from `defaults`.
 */
export function defineCauses(
  defaults: Required<CauseDefaults>,
  table: Record<string, CauseDefinition>,
): KnownFailureCause[];
export function defineCauses(
  defaults: CauseDefaults,
  table: Record<string, CauseDefinition & { effect: string }>,
): KnownFailureCause[];
export function defineCauses(
  defaults: CauseDefaults,
  table: Record<string, CauseDefinition>,
): Partial<KnownFailureCause>[] {
  return Object.entries(table).map(([code, own]) => ({ code, ...defaults, ...own }));
}

const cluster = [corosync, qdevice, ...sbdUnits, pacemaker, pacemakerRemote, 'dlm.service', 'corosync-config'];
export const clusterCauseDefaults = { appliesTo: cluster, rerun: 'restart' } as const;

/**
 * Finds the last line that matches `pattern`, as proof of a cause. Named groups of the pattern fill placeholders such
 * as `{file}` in the cause's message and remedy.
 */
export function findLastMatchingLine(lines: readonly string[], pattern: RegExp, prefix = ''): CauseMatch | undefined {
  const line = lines.findLast(candidate => pattern.test(candidate));
  return line === undefined ? undefined : { seen: prefix + line.trim(), values: { ...pattern.exec(line)?.groups } };
}

export function matchUnitLog(unit: string, pattern: RegExp): CauseMatcher {
  return ({ units }) =>
    findLastMatchingLine(units.find(candidate => candidate.unit === unit)?.log ?? [], pattern, `${unit}: `);
}

export function matchToolOutput(tool: string, pattern: RegExp): CauseMatcher {
  return evidence => findLastMatchingLine(findToolOutput(evidence, tool)?.lines ?? [], pattern, `${tool}: `);
}

export function findToolOutput({ outputs }: StartFailureEvidence, tool: string): CommandOutputEvidence | undefined {
  return outputs.find(({ command }) => command.startsWith(tool));
}

/** Builds a matcher that fits if `muster up` failed with one of these reason codes, such as `not-quorate`. */
export function matchReasonCode(...codes: readonly ReasonCode[]): CauseMatcher {
  return ({ reasonCode, reason }) =>
    reasonCode !== undefined && codes.includes(reasonCode) ? { seen: reason } : undefined;
}

export const noQuorumMatcher = matchReasonCode('not-quorate', 'waits-for-all', 'not-member');

/**
 * Builds a matcher that recognises a cause of failure from the systemd state of the failed unit. The callback `test`
 * returns the proof, such as `exited with status 127`, or false.
 */
export function matchFailedUnit(test: (unit: UnitEvidence) => string | false): CauseMatcher {
  return ({ culprit, units }) => {
    const unit = units.find(candidate => candidate.unit === culprit);
    const seen = unit !== undefined && test(unit);
    return seen === false ? undefined : { seen: `${culprit} ${seen}` };
  };
}

export const startLimitMatcher: CauseMatcher = evidence =>
  matchUnitLog(evidence.culprit, /Start request repeated too quickly/)(evidence);

/** Tries the matchers in order, and returns the first match. */
export function matchAny(...matchers: readonly CauseMatcher[]): CauseMatcher {
  return evidence => matchers.reduce<CauseMatch | undefined>((match, find) => match ?? find(evidence), undefined);
}

/**
 * A condition on the logs and unit states of a failed start. The helpers `matchIf` and `matchUnless` use it to limit
 * when a cause applies. Both true and a match count as fulfilled.
 */
type EvidenceTest = (evidence: DiagnosisInput) => boolean | CauseMatch | undefined;

export function matchIf(test: EvidenceTest, find: CauseMatcher): CauseMatcher {
  return evidence => (test(evidence) ? find(evidence) : undefined);
}

export function matchUnless(test: EvidenceTest, find: CauseMatcher): CauseMatcher {
  return evidence => (test(evidence) ? undefined : find(evidence));
}

export function matchActiveUnit(unit: string): EvidenceTest {
  return ({ units }) => units.find(candidate => candidate.unit === unit)?.activeState === 'active';
}
