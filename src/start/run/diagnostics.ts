/** Runs the checks that explain a run. One that throws or hangs cannot fail the run, and leaves a note in the report. */
import { pacemaker } from '../../cluster/unit-names.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import { createAbortScope, ignoreAbort, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { createNotCheckedFinding } from '../../lib/messages/findings/not-checked.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { getStartTime, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { restartClusterCommand, type RunEnding } from './ending.ts';

const adviceTimeoutMs: Milliseconds = 5000;
/** The checks of the set-up have shorter limits of their own. */
const setUpCheckTimeoutMs: Milliseconds = 45_000;

/**
 * Checks the node's set-up and diagnoses a failed start, both in the background. Each runs only once, never rejects,
 * and does not change the outcome.
 */
export class RunDiagnostics {
  readonly #context: RunContext;
  #findings: Promise<readonly Finding[]> | undefined;
  #diagnosis: Promise<Partial<RunEnding>> | undefined;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Checks the node's set-up and reports its problems. */
  checkSetUp(): Promise<readonly Finding[]> {
    return (this.#findings ??= reportFindings(this.#context));
  }

  /**
   * Resolves like `step`, and begins the checks of the set-up if it takes longer than `delay`. They would slow a quick
   * step down, but they may explain a slow one.
   */
  async checkSetUpIfSlow<Result>(step: Promise<Result>, delay: Milliseconds): Promise<Result> {
    using timer = createAbortScope();
    this.scheduleSetUpCheck(delay, timer.signal);
    return await step;
  }

  /** Begins the checks of the set-up after `delay`, unless `cancel` aborts first. */
  scheduleSetUpCheck(delay: Milliseconds, cancel: AbortSignal): void {
    void this.#context.ports.clock.sleep(delay, cancel).then(() => this.checkSetUp(), ignoreAbort(cancel));
  }

  /**
   * Looks for the cause of a failed start, and resolves with advice for that cause if it finds one. Call it as soon as
   * the start has failed.
   */
  diagnose(ending: RunEnding): Promise<Partial<RunEnding>> {
    return (this.#diagnosis ??= diagnose(this.#context, ending));
  }
}

/** Reports earlier crashes of this node, and after a problem its failed units. Never rejects. */
export async function reportCrashesAndFailedUnits(
  context: RunContext,
  { outcome, lostSystemd, obstacles = [] }: RunEnding,
): Promise<void> {
  const { advisor, config, ports, stop, emit } = context;
  if (!advisor.findEvidence || stop.signal.aborted || lostSystemd || outcome === 'held') return;
  const hasProblem = outcome !== 'ready' || obstacles.length > 0;
  const check = async () => advisor.findEvidence?.(config, hasProblem, ports);
  const found = await runAdvisoryCheck(context, 'earlier crashes and failed units', check);
  for (const finding of found ?? []) emit({ type: 'finding', finding });
}

async function reportFindings(context: RunContext): Promise<readonly Finding[]> {
  const { checkSetUp, progress, stop, emit } = context;
  if (!checkSetUp || stop.signal.aborted) return [];
  const found = await runAdvisoryCheck(
    context,
    'the set-up of this node',
    () => checkSetUp(progress.unitFacts),
    setUpCheckTimeoutMs,
  );
  for (const finding of found ?? []) emit({ type: 'finding', finding });
  return found ?? [];
}

async function runAdvisoryCheck<Answer>(
  { ports, stop, finished, emit }: RunContext,
  subject: string,
  check: () => Promise<Answer>,
  timeout = adviceTimeoutMs,
): Promise<Answer | undefined> {
  const signal = AbortSignal.any([stop.signal, finished]);
  try {
    const answer = await withTimeout(check(), timeout, ports.clock, signal);
    if (answer === timedOut) throw new Error(`no answer within ${formatDuration(timeout)}`);
    return answer;
  } catch (error) {
    logError(error);
    if (!signal.aborted)
      emit({
        type: 'finding',
        finding: createNotCheckedFinding(`not checked: ${subject} (${getErrorMessage(error)})`),
      });
    return undefined;
  }
}

/**
 * Finds and reports why a service or the check of corosync.conf has failed. Returns better advice if the cause is
 * known.
 */
async function diagnose(context: RunContext, ending: RunEnding): Promise<Partial<RunEnding>> {
  const { config, ports, advisor, unitStates } = context;
  const culprit = pickDiagnosisSubject(context, ending);
  if (culprit === undefined) return {};

  using diagnosing = createAbortScope(context.stop.signal, context.finished);
  const { reason, reasonCode, rerunCommand = 'muster up' } = ending;
  const request = { reason, reasonCode, culprit, services: listServiceUnits(config), since: getStartTime(context) };
  const check = () => advisor.diagnose(ports, request, diagnosing.signal);
  const found = await runAdvisoryCheck(context, 'the cause of the failure', check);
  if (found === undefined) return {};
  context.emit({ type: 'diagnosis', diagnosis: found.diagnosis });
  if (!found.repair) return {};

  const { remedy: advice, rerun } = found.repair;
  // Some causes, such as a lack of quorum, need no `muster up` after the fix. Still advise that command if a required
  // service is down, because nothing else starts it.
  const isLeftDown = config.services.some(
    service => blocksNextServices(service) && !isUp(unitStates.get(service.unit)),
  );
  if (rerun === 'none') return { advice, rerunCommand: isLeftDown ? 'muster up' : undefined };
  const needsStop = rerun === 'restart' && isUp(unitStates.get(pacemaker));
  return { advice, rerunCommand: needsStop ? restartClusterCommand : rerunCommand };
}

/**
 * Returns what to diagnose: the failed service, `corosync-config`, or an empty string if systemd itself failed. Returns
 * undefined if the reason is already clear, as with a missing disk or a node that is kept out.
 */
function pickDiagnosisSubject(
  { config, dryRun }: RunContext,
  { outcome, culprit = '', lostSystemd, isDownOnPurpose }: RunEnding,
): string | undefined {
  if (dryRun || isDownOnPurpose || !['failed', 'broken', 'late'].includes(outcome)) return undefined;
  if (listServiceUnits(config).includes(culprit)) return culprit;
  const kind = config.prerequisites.find(({ name }) => name === culprit)?.spec.kind;
  if (kind === 'corosync-config') return kind;
  return outcome === 'failed' || lostSystemd ? '' : undefined;
}
