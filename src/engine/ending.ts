/** How a run ends: its outcome, the exit status for that, and the inquiry that improves its advice. */
import { pacemaker } from '../cluster/units.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { ReasonCode } from '../lib/reason-code.ts';
import { listing, mostNamed } from '../lib/text.ts';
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
  /** systemd did not answer, so the run has decided nothing. `culprit` cannot tell, because a prerequisite may have any name. */
  readonly lostSystemd?: true;
  /** The reason as a code, where the diagnosis depends on it. */
  readonly reasonCode?: ReasonCode | undefined;
  /** Starting again cannot help. */
  readonly hopeless?: boolean;
  /** Comes before the advice if the cluster works nevertheless. */
  readonly clusterNote?: string;
  /** The command that follows the advice. None where the node recovers by itself, or where the advice names it. */
  readonly rerunCommand?: string | undefined;
  /** The last step of the advice of a held run, for places that have no room for more. */
  readonly step?: string | undefined;
  /** A prerequisite ended the run before any start. A boot then exits with 124, even if that one is broken. */
  readonly retriesAtBoot?: boolean;
  /** The prerequisites that the next attempt of a boot will wait for again. */
  readonly skippable?: readonly string[];
  /** What keeps the running cluster from its work. The outcome stays, because this node has done its part. */
  readonly obstacles?: readonly Obstacle[];
}

/** `broken` comes from wait.ts (a prerequisite, or a masked or missing service) and job.ts (a refused start). */
const exitCodes = { ready: 0, degraded: 0, failed: 1, held: 3, broken: 4, late: 124 };

/** systemd restarts muster.service after this exit status. */
export const restartStatus = exitCodes.late;

/** The exit status that stands for an outcome; 130 for an interruption by SIGINT, 143 by anything else. */
export function exitCodeOf(outcome: Outcome, interruptedBy: string | undefined): number {
  if (outcome !== 'interrupted') return exitCodes[outcome];
  return interruptedBy === 'SIGINT' ? 130 : 143;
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
 * For a pacemaker that is left running, because the next run would leave it alone. corosync stops too, because it would
 * vote alone meanwhile, and reads most of its settings only at its start.
 */
export const stopFirst = 'systemctl stop pacemaker corosync && muster up';

/** How long the end of a run waits for an inquiry. Each single check has less, so one that hangs costs no other. */
const limit: Milliseconds = 5000;

/** Two inquiries that run beside the start. Each begins at its first call, never rejects, and changes no outcome. */
export class Inquiry {
  readonly #context: RunContext;
  #findings: Promise<readonly Finding[]> | undefined;
  #diagnosis: Promise<Partial<Ending>> | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** This asks systemd about some 25 units. So call it only once the wait has begun, or at the end. */
  findings(known: ReadonlyMap<string, UnitFacts> = new Map()): Promise<readonly Finding[]> {
    return (this.#findings ??= tellFindings(this.#context, known));
  }

  /** Call this at the moment of the failure. Resolves with better advice if the cause is known. */
  diagnose(ending: Ending): Promise<Partial<Ending>> {
    return (this.#diagnosis ??= diagnose(this.#context, ending));
  }
}

async function tellFindings(context: RunContext, known: ReadonlyMap<string, UnitFacts>): Promise<readonly Finding[]> {
  const { findings, ports, stop, emit } = context;
  if (!findings || stop.signal.aborted) return [];
  const found = await within(Promise.resolve(known).then(findings), limit, ports.clock, stop.signal).catch(() => []);
  if (found === timedOut) return [];
  for (const finding of found) emit({ type: 'finding', finding });
  return found;
}

/** Reports what an administrator would look at, if the run ends because of the stack. */
async function diagnose(context: RunContext, ending: Ending): Promise<Partial<Ending>> {
  const { config, ports, examiner, unitStates } = context;
  const culprit = stackCulprit(context, ending);
  if (culprit === undefined) return {};
  using looking = scope(context.stop.signal, context.finished);
  const { reason, reasonCode, rerunCommand = 'muster up' } = ending;
  const question = { reason, reasonCode, culprit, services: unitsOf(config), since: context.beganAt };
  const asked = examiner.diagnose(ports, question, looking.signal);
  const found = await within(asked, limit, ports.clock, looking.signal).catch((): typeof timedOut => timedOut);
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
 * The part of the stack that ended the run; empty if systemd itself failed. Undefined if there is nothing to find out:
 * a prerequisite such as a missing disk explains itself, and so does a held run.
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
