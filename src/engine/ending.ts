/**
 * Describes how a run ends: its outcome, its exit status, and the diagnosis that improves its advice.
 *
 * A required service that does not start or never becomes ready gives the outcome `failed` and exit status 1. systemd
 * does not restart muster then. `willRestart` says after which endings it does.
 */
import { pacemaker } from '../cluster/units.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import { logErrorAndUse } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { ReasonCode } from '../lib/reason-code.ts';
import { shellQuote } from '../lib/shell.ts';
import { listing, mostNamed } from '../lib/text.ts';
import { exitStatus } from '../messages/exit-status.ts';
import type { Finding, Obstacle } from '../messages/findings.ts';
import { isUp, type UnitFacts } from '../systemd/systemd.ts';
import { inspectUnitRemedy } from '../systemd/failures.ts';
import { isBoot, unitsOf, type RunContext } from './context.ts';
import type { Outcome, SavedFinding } from './event.ts';

/**
 * The result of one `muster up`. `reason` says in one sentence what happened. `advice` says what to do next, or is
 * empty.
 */
export interface Ending {
  readonly outcome: Outcome;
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
  /** True if somebody has stopped a running daemon. muster then leaves corosync as that person has left it. */
  readonly keepsCorosync?: true;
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
   * True if a prerequisite ended the run before any service was started. At boot muster then exits with 124, so systemd
   * restarts it even for a broken prerequisite.
   */
  readonly retriesAtBoot?: boolean;
  /** The unmet prerequisites, for which muster may suggest `muster skip` if systemd will restart it. */
  readonly blockers?: readonly Blocker[];
  /**
   * Problems that keep the running cluster from working. They do not change the outcome, because this node's services
   * have started correctly.
   */
  readonly obstacles?: readonly Obstacle[];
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
export const restartStatus = exitCodes.late;

/** Returns the exit status for an outcome. An interruption gives 130 after SIGINT, and 143 after anything else. */
export function exitCodeOf(outcome: Outcome, interruptedBy: string | undefined): number {
  if (outcome !== 'interrupted') return exitCodes[outcome];
  return interruptedBy === 'SIGINT' ? exitStatus.sigint : exitStatus.sigterm;
}

/**
 * True if systemd will restart muster.service after this result. At boot it does so after a missed deadline, or if a
 * prerequisite failed before any start.
 */
export function willRestart(context: RunContext, ending: Ending): boolean {
  return isBoot(context) && isRetriedAtBoot(ending);
}

export function isRetriedAtBoot({ outcome, retriesAtBoot = false }: Ending): boolean {
  return outcome === 'late' || retriesAtBoot;
}

export const endsWell = ({ outcome }: Ending): boolean => outcome === 'ready' || outcome === 'degraded';

export const seeMissing = (names: readonly string[]): string =>
  listing('see what is missing: muster check', names.map(shellQuote), ' ');

export type Blocker = Readonly<Record<'name' | 'kind', string>>;

/** True if a daemon itself cannot start without this prerequisite. */
export function isIndispensable({ name, kind }: Blocker, findings: readonly SavedFinding[]): boolean {
  if (kind === 'corosync-config' || kind === 'sbd') return true;
  return findings.some(({ code, prerequisite }) => code === 'needed-by-daemon' && prerequisite === name);
}

/** Offers `muster skip` for the unmet prerequisites, unless the cluster would stay down for one of them anyway. */
export function toSkip(unmet: readonly Blocker[], findings: readonly SavedFinding[]): string {
  if (unmet.some(one => isIndispensable(one, findings))) return '';
  const names = unmet.slice(0, mostNamed).map(({ name }) => name);
  return listing(`to start without ${names.length === 1 ? 'it' : 'them'}: muster skip`, names.map(shellQuote), ' ');
}

export function failedBy(unit: string, reason: string): Ending {
  return { outcome: 'failed', reason, advice: inspectUnitRemedy(unit), rerunCommand: 'muster up', culprit: unit };
}

/** A service that does not work, and how the run ends if that service is required. */
export interface FailedService {
  readonly unit: string;
  readonly detail: string;
  readonly ending: Ending;
}

/**
 * The command that muster advises if pacemaker still runs after a failure, because `muster up` leaves running services
 * alone. It stops corosync too, which would otherwise vote without pacemaker, and which reads most settings only at its
 * start.
 */
export const stopFirst = 'systemctl stop pacemaker corosync && muster up';

/**
 * At its end, a run waits this long for the set-up checks or the diagnosis of a failure. Each single check has less
 * time, so one that hangs does not lose the others' results.
 */
const limit: Milliseconds = 5000;

/**
 * Checks the node's set-up and diagnoses a failed start, both in the background. Each runs only once, never rejects,
 * and does not change the outcome.
 */
export class Inquiry {
  readonly #context: RunContext;
  #findings: Promise<readonly Finding[]> | undefined;
  #diagnosis: Promise<Partial<Ending>> | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /**
   * Checks the node's set-up and reports its problems. That queries systemd about some 25 units, so call it only after
   * the wait for prerequisites has begun.
   */
  findings(known: ReadonlyMap<string, UnitFacts> = new Map()): Promise<readonly Finding[]> {
    return (this.#findings ??= reportFindings(this.#context, known));
  }

  /**
   * Looks for the cause of a failed start, and resolves with advice for that cause if it finds one. Call it as soon as
   * the start has failed.
   */
  diagnose(ending: Ending): Promise<Partial<Ending>> {
    return (this.#diagnosis ??= diagnose(this.#context, ending));
  }
}

/** Reports what else this node knows about its trouble. Never rejects. */
export async function reportEvidence(
  context: RunContext,
  { outcome, lostSystemd, obstacles = [] }: Ending,
): Promise<void> {
  const { examiner, config, ports, stop, emit } = context;
  if (!examiner.findEvidence || stop.signal.aborted || lostSystemd || outcome === 'held') return;
  const asked = examiner.findEvidence(config, outcome !== 'ready' || obstacles.length > 0, ports);
  const found = await within(asked, limit, ports.clock, stop.signal).catch(logErrorAndUse([]));
  if (found !== timedOut) for (const finding of found) emit({ type: 'finding', finding });
}

async function reportFindings(context: RunContext, known: ReadonlyMap<string, UnitFacts>): Promise<readonly Finding[]> {
  const { findings, ports, stop, emit } = context;
  if (!findings || stop.signal.aborted) return [];
  const found = await within(Promise.resolve(known).then(findings), limit, ports.clock, stop.signal).catch(
    logErrorAndUse([]),
  );
  if (found === timedOut) return [];
  for (const finding of found) emit({ type: 'finding', finding });
  return found;
}

/**
 * Finds and reports why a service or the check of corosync.conf has failed. Returns better advice if the cause is
 * known.
 */
async function diagnose(context: RunContext, ending: Ending): Promise<Partial<Ending>> {
  const { config, ports, examiner, unitStates } = context;
  const culprit = stackCulprit(context, ending);
  if (culprit === undefined) return {};

  using asking = scope(context.stop.signal, context.finished);
  const { reason, reasonCode, rerunCommand = 'muster up' } = ending;
  const question = { reason, reasonCode, culprit, services: unitsOf(config), since: context.beganAt };
  const asked = examiner.diagnose(ports, question, asking.signal);
  const found = await within(asked, limit, ports.clock, asking.signal).catch((): typeof timedOut => timedOut);
  if (found === timedOut) return {};
  context.emit({ type: 'diagnosis', diagnosis: found.diagnosis });
  if (!found.repair) return {};

  const { remedy: advice, rerun } = found.repair;
  // Some causes, such as a lack of quorum, need no `muster up` after the fix. Still advise that command if a required
  // service is down, because nothing else starts it.
  const isLeftDown = config.services.some(one => one.required && !one.evenIfHeld && !isUp(unitStates.get(one.unit)));
  if (rerun === 'none') return { advice, rerunCommand: isLeftDown ? 'muster up' : undefined };
  return { advice, rerunCommand: rerun === 'restart' && isUp(unitStates.get(pacemaker)) ? stopFirst : rerunCommand };
}

/**
 * Returns what to diagnose: the failed service, `corosync-config`, or an empty string if systemd itself failed. Returns
 * undefined if the reason is already clear, as with a missing disk or a node that is kept out.
 */
function stackCulprit(
  { config, dryRun }: RunContext,
  { outcome, culprit = '', lostSystemd }: Ending,
): string | undefined {
  if (dryRun || !['failed', 'broken', 'late'].includes(outcome)) return undefined;
  if (unitsOf(config).includes(culprit)) return culprit;
  const kind = config.prerequisites.find(({ name }) => name === culprit)?.spec.kind;
  if (kind === 'corosync-config') return kind;
  return outcome === 'failed' || lostSystemd ? '' : undefined;
}
