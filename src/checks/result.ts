/** What a check returns: findings, each with its effect on the next boot, and doubts. */
import type { Finding, WarningCode } from '../messages/findings.ts';

export type Effect =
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
export type Judged = Finding & { readonly nextBoot?: Effect; readonly part?: string };

/** Something that muster cannot predict. It raises no alarm. */
export interface Doubt {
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
export const withoutMuster = { startedBy: 'systemd' } as const;

export type Result = Judged | Doubt | ForecastLimitation | typeof withoutMuster;

export interface Checked {
  readonly subject: string;
  readonly results: readonly Result[];
  /** Why the check has given no answer. */
  readonly failure?: string;
  /** True if asking again would end in the same failure. */
  readonly cannotKnow?: true;
}

/** A check that gave no answer, as `muster status` lists it. */
export interface Unchecked {
  readonly subject: string;
  readonly reason: string;
}

/** True if the check as a whole has timed out or crashed. */
export function isUnfinished({ failure, cannotKnow }: Checked): boolean {
  return failure !== undefined && !cannotKnow;
}

export const down: Effect = { is: 'stays-down' };

export function alarm(code: WarningCode, message: string, remedy: string, nextBoot: Effect = down): Judged {
  return { code, severity: 'warning', message, remedy, nextBoot };
}

export function waitsForPeers(names: readonly string[]): Effect {
  return { is: 'waits', names, waiter: 'quorum' };
}

export function waitsForPrerequisite(name: string): Effect {
  return { is: 'waits', names: [name], waiter: 'muster' };
}

export function withoutResource(id: string): Effect {
  return { is: 'stays-down', summary: `this node could not run ${id}` };
}

/** `summary` follows the words "after a reboot". */
export function harmsPeers(summary: string): Effect {
  return { is: 'harms-peers', summary };
}

export function isFinding(result: Result): result is Judged {
  return 'code' in result;
}

/** True if the finding is a reason why the next boot would fail. */
export function isReason(result: Result): boolean {
  return isFinding(result) && result.nextBoot !== undefined && result.nextBoot.is !== 'unknown';
}

export function withoutEffect(finding: Judged): Finding {
  const copy = { ...finding };
  delete copy.nextBoot;
  delete copy.part;
  return copy;
}
