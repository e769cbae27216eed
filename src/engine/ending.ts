/**
 * Describes how a run ends: its outcome, its exit status, and the diagnosis that improves its advice.
 *
 * A required service that does not start or never becomes ready gives the outcome `failed` and exit status 1. systemd
 * does not restart muster then. `willRestart` says after which endings it does.
 */
import { pacemaker } from '../cluster/units.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { ReasonCode } from '../lib/reason-code.ts';
import { listing, mostNamed } from '../lib/text.ts';
import { exitStatus } from '../messages/exit-status.ts';
import type { Obstacle } from '../messages/findings.ts';
import { isUp, type UnitFacts } from '../systemd/systemd.ts';
import { inspectUnitRemedy } from '../systemd/failures.ts';
import { isBoot, unitsOf, type RunContext } from './context.ts';
import type { Finding, Outcome } from './event.ts';

/** `reason` is one sentence, the fact first. `advice` is what to do next, or empty. */
export interface Ending {
  readonly outcome: Outcome;
  readonly reason: string;
  readonly advice: string;
  /** The prerequisite or unit that decided, if there is one. */
  readonly culprit?: string;
  /**
   * True if systemd did not answer, so the run has decided nothing. `culprit` cannot show that, because a prerequisite
   * may have any name.
   */
  readonly lostSystemd?: true;
  /** The reason as a code, where the diagnosis depends on it. */
  readonly reasonCode?: ReasonCode | undefined;
  /** True if another start cannot help. */
  readonly hopeless?: boolean;
  /** A note that comes before the advice if the cluster works nevertheless. */
  readonly clusterNote?: string;
  /**
   * The command that follows the advice. It is unset if the node recovers by itself, or if the advice names the
   * command.
   */
  readonly rerunCommand?: string | undefined;
  /** The last step of the advice of a held run, for places that have no room for more. */
  readonly step?: string | undefined;
  /**
   * True if a prerequisite ended the run before any start. A boot then exits with 124, even if the prerequisite is
   * broken.
   */
  readonly retriesAtBoot?: boolean;
  /** The prerequisites that the next attempt of a boot will wait for again. */
  readonly skippable?: readonly string[];
  /**
   * The problems that keep the running cluster from its work. The outcome stays, because this node has done its part.
   */
  readonly obstacles?: readonly Obstacle[];
}

/**
 * The outcome `broken` comes from wait.ts (a prerequisite, or a masked or missing service) and job.ts (a refused
 * start).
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

/** True if systemd restarts the run: always after a deadline, and also if an administrator may repair the cause. */
export function willRestart(context: RunContext, { outcome, retriesAtBoot = false }: Ending): boolean {
  return isBoot(context) && (outcome === 'late' || retriesAtBoot);
}

export const endsWell = ({ outcome }: Ending): boolean => outcome === 'ready' || outcome === 'degraded';

export const seeMissing = (names: readonly string[]): string =>
  listing('see what is missing: muster check', names, ' ');

export function toSkip(names: readonly string[]): string {
  return listing(`to start without ${names.length === 1 ? 'it' : 'them'}: muster skip`, names.slice(0, mostNamed), ' ');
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
 * This command restarts a stack whose pacemaker is left running, because `muster up` alone would not touch it. corosync
 * stops too, because it would vote alone meanwhile, and reads most of its settings only at its start.
 */
export const stopFirst = 'systemctl stop pacemaker corosync && muster up';

/**
 * The end of a run waits this long for an inquiry. Each single check has less time, so one that hangs costs no other.
 */
const limit: Milliseconds = 5000;

/**
 * Gathers the findings and the diagnosis beside the start. Each begins at its first call, never rejects, and changes no
 * outcome.
 */
export class Inquiry {
  readonly #context: RunContext;
  #findings: Promise<readonly Finding[]> | undefined;
  #diagnosis: Promise<Partial<Ending>> | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /**
   * Reports the findings, and asks systemd about some 25 units. So call it only once the wait has begun, or at the end.
   */
  findings(known: ReadonlyMap<string, UnitFacts> = new Map()): Promise<readonly Finding[]> {
    return (this.#findings ??= reportFindings(this.#context, known));
  }

  /** Call this at the moment of the failure. Resolves with better advice if the cause is known. */
  diagnose(ending: Ending): Promise<Partial<Ending>> {
    return (this.#diagnosis ??= diagnose(this.#context, ending));
  }
}

async function reportFindings(context: RunContext, known: ReadonlyMap<string, UnitFacts>): Promise<readonly Finding[]> {
  const { findings, ports, stop, emit } = context;
  if (!findings || stop.signal.aborted) return [];
  const found = await within(Promise.resolve(known).then(findings), limit, ports.clock, stop.signal).catch(() => []);
  if (found === timedOut) return [];
  for (const finding of found) emit({ type: 'finding', finding });
  return found;
}

/** Reports the cause with its evidence, if the run ends because of the stack. */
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
  // Quorum returns by itself, but nothing starts a service that the run gave up.
  const isLeftDown = config.services.some(one => one.required && !one.evenIfHeld && !isUp(unitStates.get(one.unit)));
  if (rerun === 'none') return { advice, rerunCommand: isLeftDown ? 'muster up' : undefined };
  return { advice, rerunCommand: rerun === 'restart' && isUp(unitStates.get(pacemaker)) ? stopFirst : rerunCommand };
}

/**
 * Returns the part of the stack that ended the run, or an empty string if systemd itself failed. Returns undefined if
 * there is nothing to diagnose. A prerequisite such as a missing disk explains itself, and so does a held run.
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
