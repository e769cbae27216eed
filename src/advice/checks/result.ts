/** What a check returns: findings, each with its effect on the next boot, and doubts. */
import type { Finding, WarningCode } from '../../lib/messages/findings/findings.ts';

export type NextBootEffect =
  | { readonly is: 'unknown' }
  /** `summary` replaces the usual words if something that muster cannot see may start the cluster. */
  | { readonly is: 'disabled'; readonly summary?: string }
  /** `summary` replaces the usual words if only the resources would stay down. */
  | { readonly is: 'stays-down'; readonly summary?: string }
  /** The node may well start, but its boot takes a disk or a service that a peer is using. */
  | { readonly is: 'harms-peers'; readonly summary: string }
  /** `waiter` is `muster` for a prerequisite of the file, and `corosync` for what the daemon itself needs. */
  | { readonly is: 'waits'; readonly names: readonly string[]; readonly waiter: 'muster' | 'corosync' | 'quorum' };

/** These two fields appear in no output. A finding without `nextBoot` does nothing to the next boot. */
export type FindingWithBootEffect = Finding & { readonly nextBoot?: NextBootEffect; readonly part?: string };

/** Something that muster cannot predict. It raises no alarm. */
export interface ForecastUncertainty {
  readonly doubt: string;
  /** Replaces the usual words of the verdict. */
  readonly summary?: string;
  readonly prerequisite?: string;
  readonly part?: string;
  /** Set if the check has not come to its end, so that an earlier alarm stands. */
  readonly interruption?: 'unfinished' | 'no-answer';
}

/** Something that a sound node can never see, such as a program on its peer's disk. It leaves the verdict alone. */
interface ForecastLimitation {
  readonly limit: string;
}

/** The result if the boot starts the cluster although muster is not enabled. */
export const startsWithoutMusterResult = { startedBy: 'systemd' } as const;

export type CheckResultItem =
  | FindingWithBootEffect
  | ForecastUncertainty
  | ForecastLimitation
  | typeof startsWithoutMusterResult;

export interface CheckReport {
  readonly subject: string;
  readonly results: readonly CheckResultItem[];
  /** Why the check has given no answer. */
  readonly failure?: string;
  /** True if asking again would end in the same failure. */
  readonly cannotKnow?: true;
}

/** A check that gave no answer, as `muster status` lists it. */
export interface UnfinishedCheck {
  readonly subject: string;
  readonly reason: string;
}

/** True if the check as a whole has timed out or crashed. */
export function isCheckUnfinished({ failure, cannotKnow }: CheckReport): boolean {
  return failure !== undefined && !cannotKnow;
}

export const staysDownEffect: NextBootEffect = { is: 'stays-down' };

export function createNextBootWarning(
  code: WarningCode,
  message: string,
  remedy: string,
  nextBoot: NextBootEffect = staysDownEffect,
): FindingWithBootEffect {
  return { code, severity: 'warning', message, remedy, nextBoot };
}

export function createPeerWaitEffect(names: readonly string[]): NextBootEffect {
  return { is: 'waits', names, waiter: 'quorum' };
}

export function createPrerequisiteWaitEffect(name: string): NextBootEffect {
  return { is: 'waits', names: [name], waiter: 'muster' };
}

export function createCannotRunResourceEffect(id: string): NextBootEffect {
  return { is: 'stays-down', summary: `this node could not run ${id}` };
}

/** `summary` follows the words "after a reboot". */
export function createHarmsPeersEffect(summary: string): NextBootEffect {
  return { is: 'harms-peers', summary };
}

export function isFinding(result: CheckResultItem): result is FindingWithBootEffect {
  return 'code' in result;
}

/** True if the finding is a reason why the next boot would fail. */
export function predictsBootFailure(result: CheckResultItem): boolean {
  return isFinding(result) && result.nextBoot !== undefined && result.nextBoot.is !== 'unknown';
}

export function stripBootEffect(finding: FindingWithBootEffect): Finding {
  const copy = { ...finding };
  delete copy.nextBoot;
  delete copy.part;
  return copy;
}
