/**
 * Describes how a run ends: its outcome and its exit status.
 *
 * A required service that does not start or never becomes ready gives the outcome `failed` and exit status 1. systemd
 * does not restart muster then, except in the cases of `retriesAtBoot`. `willSystemdRestartMuster` has the rule.
 */
import { exitStatus } from '../../lib/messages/exit-status.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import type { ReasonCode } from '../../lib/reason-code.ts';
import { formatLabelledList, maxListedNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { inspectUnitRemedy } from '../../system/systemd/down-reasons.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import type { RunOutcome, SavedFinding } from '../events/run-event.ts';

/**
 * The result of one `muster up`. `reason` says in one sentence what happened. `advice` says what to do next, or is
 * empty.
 */
export interface RunEnding {
  readonly outcome: RunOutcome;
  readonly reason: string;
  readonly advice: string;
  /** The prerequisite or unit that caused this outcome, if there is one. */
  readonly culprit?: string;
  /**
   * True if the run ended because systemd did not answer. `culprit: 'systemd'` cannot show that, because a prerequisite
   * may have that name too.
   */
  readonly lostSystemd?: true;
  /** A machine-readable code for `reason`. It is set where the diagnosis of the failure needs it. */
  readonly reasonCode?: ReasonCode | undefined;
  /** True if the end of the run must leave corosync as it is, as after somebody's stop of a running daemon. */
  readonly keepsCorosync?: true;
  /** True if a stop of the cluster holds the node, so that a later start overrules the outcome. */
  readonly isHeldByStop?: true;
  /** True if the node is held by a stop or start of another unit, so that nobody has asked for a stop of corosync. */
  readonly isHeldByOtherUnit?: true;
  /** True if the culprit is a service that somebody keeps down, so that it needs no diagnosis. */
  readonly isDownOnPurpose?: true;
  /** True if muster has begun to stop the stack, so that a daemon that runs afterwards is somebody else's. */
  readonly isRolledBack?: boolean;
  /** True if another start cannot help. */
  readonly hopeless?: boolean;
  /** Tells the administrator that the cluster works although the run has failed. muster prints it before the advice. */
  readonly clusterNote?: string;
  /**
   * The command to run after following the advice, such as `muster up`. It is unset if the node recovers by itself, or
   * if the advice names it.
   */
  readonly rerunCommand?: string | undefined;
  /**
   * The last step of the advice for a node that is kept out of the cluster, such as `then: muster release`. Short
   * displays show only this.
   */
  readonly step?: string | undefined;
  /**
   * True if a boot goes on waiting, because a prerequisite has ended the run before any start, a trial of corosync
   * has failed, a service or parked unit still waits under the running daemons, or somebody has started the cluster
   * after a stop or failure. muster then exits with 124.
   */
  readonly retriesAtBoot?: boolean;
  /** True if the culprit has not kept the other services from starting, so that a restart of them would not help. */
  readonly isDeferred?: boolean;
  /** The unmet prerequisites, for which muster may suggest `muster skip` if systemd will restart it. */
  readonly blockers?: readonly BlockingPrerequisite[];
  /**
   * Problems that keep the running cluster from working. They do not change the outcome, because this node's services
   * have started correctly.
   */
  readonly obstacles?: readonly ClusterObstacle[];
}

/**
 * The exit status of each outcome. `broken` means that waiting cannot help, because a prerequisite is broken or a
 * service is masked or missing.
 */
const exitCodes = {
  ready: exitStatus.success,
  degraded: exitStatus.success,
  failed: exitStatus.failure,
  held: exitStatus.held,
  broken: exitStatus.broken,
  late: exitStatus.late,
};

/** systemd restarts muster.service after this exit status. */
export const exitCodeForSystemdRestart = exitCodes.late;

/** Returns the exit status for an outcome. An interruption gives 130 after SIGINT, and 143 after anything else. */
export function getExitCodeForOutcome(outcome: RunOutcome, interruptedBy: string | undefined): number {
  if (outcome !== 'interrupted') return exitCodes[outcome];
  return interruptedBy === 'SIGINT' ? exitStatus.sigint : exitStatus.sigterm;
}

/**
 * True if systemd will restart muster.service after this result. At boot it does so after a missed deadline, or if
 * `retriesAtBoot` is set.
 */
export function willSystemdRestartMuster(context: RunContext, ending: RunEnding): boolean {
  return isBootRun(context) && isRetriedAtBoot(ending);
}

export function isRetriedAtBoot({ outcome, retriesAtBoot = false }: RunEnding): boolean {
  return outcome === 'late' || retriesAtBoot;
}

export const isSuccessfulEnding = ({ outcome }: RunEnding): boolean => outcome === 'ready' || outcome === 'degraded';

export const suggestCheckCommand = (names: readonly string[]): string =>
  formatLabelledList('see what is missing: muster check', names.map(shellQuote), ' ');

export type BlockingPrerequisite = Readonly<Record<'name' | 'kind', string>>;

/** True if a daemon itself cannot start without this prerequisite. */
export function isNeededByDaemon({ name, kind }: BlockingPrerequisite, findings: readonly SavedFinding[]): boolean {
  if (kind === 'corosync-config' || kind === 'sbd') return true;
  return findings.some(({ code, prerequisite }) => code === 'needed-by-daemon' && prerequisite === name);
}

/** Offers `muster skip` for the unmet prerequisites, unless the cluster would stay down for one of them anyway. */
export function suggestSkipCommand(unmet: readonly BlockingPrerequisite[], findings: readonly SavedFinding[]): string {
  if (unmet.some(prerequisite => isNeededByDaemon(prerequisite, findings))) return '';
  const names = unmet.slice(0, maxListedNames).map(({ name }) => name);
  return formatLabelledList(
    `to start without ${names.length === 1 ? 'it' : 'them'}: muster skip`,
    names.map(shellQuote),
    ' ',
  );
}

export function createUnitFailureEnding(unit: string, reason: string): RunEnding {
  return { outcome: 'failed', reason, advice: inspectUnitRemedy(unit), rerunCommand: 'muster up', culprit: unit };
}

/** systemd counts such a start as a success, so it starts the units that require the service all the same. */
export type CleanEnd = 'skipped' | 'exited';

/** A service that does not work, and how the run ends if that service is required. */
export interface FailedService {
  readonly unit: string;
  readonly detail: string;
  readonly ending: RunEnding;
  readonly cleanEnd?: CleanEnd | undefined;
}

/**
 * The command that muster advises if pacemaker still runs after a failure, because `muster up` leaves running services
 * alone. It stops corosync too, which would otherwise vote without pacemaker, and which reads most settings only at its
 * start.
 */
export const restartClusterCommand = 'systemctl stop pacemaker corosync && muster up';
export const recoverCommand = 'muster up --recover';
