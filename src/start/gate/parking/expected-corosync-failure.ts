/**
 * Detects that corosync would fail even without muster. The node then behaves as with `systemctl enable`, while muster
 * goes on waiting.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import type { Prerequisite } from '../../../config/config.ts';
import { createAbortScope, timedOut, withTimeout } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { ReasonCode } from '../../../lib/reason-code.ts';
import type { Observation } from '../../../prerequisites/condition.ts';
import { describeUnitChange } from '../../../prerequisites/shared/corosync/changed-unit.ts';
import { getClusterStackState, isBootRun, type RunContext } from '../../context/run-context.ts';
import { isRejoinGuardConfigured } from '../../rejoin/crash-records.ts';
import { isStillAwaited, type WaitStatusByPrerequisite } from '../../wait/decide-wait.ts';
import type { PrerequisiteWatchlist } from '../../wait/watchlist.ts';

export interface ExpectedCorosyncFailure {
  /** True if corosync itself has rejected corosync.conf, so that a start is sure to fail. */
  readonly isRejected: boolean;
  /**
   * True if the cause is often only late, as an address is. It then counts only once `bootWait` or the deadline has
   * passed.
   */
  readonly mayBeLate: boolean;
  /** True if the cluster waits for nothing but the check of corosync.conf. */
  readonly isOnlyCause: boolean;
  /**
   * True if the check has failed again since the last job ahead ended and the last prerequisite was met. Either may have
   * brought the key or a name.
   */
  readonly isConfirmed: boolean;
}

export class CorosyncFailurePredictor {
  readonly #context: RunContext;
  readonly #watchlist: PrerequisiteWatchlist;
  /** The latest repeated check, and how many prerequisites were met when muster asked for it. */
  #recheck: { readonly of: Prerequisite; readonly metCount: number; isDone: boolean } | undefined;

  constructor(context: RunContext, watchlist: PrerequisiteWatchlist) {
    this.#context = context;
    this.#watchlist = watchlist;
  }

  /** Says why corosync could not start anyway. Returns undefined if it could, or if a missing prerequisite may fix that. */
  predict(
    awaited: readonly Prerequisite[],
    statuses: WaitStatusByPrerequisite,
    hasJobsAhead: () => boolean,
  ): ExpectedCorosyncFailure | undefined {
    // A prerequisite no longer delays the start if it is skipped, or if it is optional and muster has given up on it.
    const isMissing = ({ name, required }: Prerequisite) => {
      const state = statuses.get(name)?.is;
      return required ? state !== 'holds' && state !== 'skipped' : isStillAwaited(state);
    };
    const confCheck = awaited.find(({ spec }) => spec.kind === 'corosync-config');
    if (!confCheck || !isMissing(confCheck)) return undefined;

    const { status, reasonCode } = this.#watchlist.getObservation(confCheck.name);
    if (status !== 'unmet' && status !== 'broken') return undefined;

    const metCount = awaited.filter(({ name }) => statuses.get(name)?.is === 'holds').length;
    if (hasJobsAhead()) this.#recheck = undefined;
    else this.#recheckIfOutdated(confCheck, metCount);
    const isOnlyCause = !awaited.some(other => other !== confCheck && isMissing(other));
    const cause = classifyCause(reasonCode, isOnlyCause);
    return cause && { ...cause, isOnlyCause, isConfirmed: this.#recheck?.isDone === true };
  }

  #recheckIfOutdated(confCheck: Prerequisite, metCount: number): void {
    if (this.#recheck?.of === confCheck && this.#recheck.metCount === metCount) return;
    const recheck = { of: confCheck, metCount, isDone: false };
    this.#recheck = recheck;
    void this.#watchlist.recheck(confCheck.name).then(() => {
      recheck.isDone = true;
      this.#context.wakeup.notify();
    });
  }
}

function classifyCause(
  reasonCode: ReasonCode | undefined,
  isOnlyCause: boolean,
): Pick<ExpectedCorosyncFailure, 'isRejected' | 'mayBeLate'> | undefined {
  if (reasonCode === 'conf-mistake') return { isRejected: true, mayBeLate: false };
  if (reasonCode === 'no-ring-address' || reasonCode === 'ring-loopback') return { isRejected: false, mayBeLate: true };
  if (!isOnlyCause) return undefined;
  if (reasonCode === 'conf-lacks-name') return { isRejected: true, mayBeLate: true };
  return { isRejected: reasonCode === 'conf-lacks-file', mayBeLate: false };
}

/**
 * Lets corosync.service fail once in a boot, so that OnFailure= and the site's monitoring react. Call this only after
 * parking. The start pulls in nothing, because the rejoin guard would take the failure for a crash.
 */
export async function startCorosyncToExposeFailure(context: RunContext): Promise<void> {
  const { config, ports, stop } = context;
  if (!isBootRun(context)) return;
  const { conditionAt, job, service } = await ports.systemd.details(corosync);
  if (conditionAt > 0 || job !== undefined || getClusterStackState(context) !== 'down') return;
  // systemd's own restart would pull the guard in after all.
  if (service?.restart !== 'no' && isRejoinGuardConfigured(config.rejoin)) return;

  // A changed unit may make up for the file, and corosync would then run without its dependencies.
  if (await describeUnitChange('file', ports, stop.signal).catch(logError)) return;

  if (!(await isStillRejected(context))) return;
  stop.signal.throwIfAborted();
  await ports.systemd.startAtOnce(corosync);
}

const checkTimeoutMs: Milliseconds = 10_000;

/** A unit that has waited until the jobs were parked may just have fixed the file. corosync would then really start. */
async function isStillRejected(context: RunContext): Promise<boolean> {
  const observation = await repeatCorosyncCheck(context, checkTimeoutMs);
  return observation?.reasonCode?.startsWith('conf-') === true;
}

/** Returns undefined after the timeout. Without one, the check may take as long as a start of corosync. */
export async function repeatCorosyncCheck(
  { config, probes, ports, stop, finished }: RunContext,
  timeout: Milliseconds = Infinity,
): Promise<Observation | undefined> {
  const confCheck = config.prerequisites.find(({ spec }) => spec.kind === 'corosync-config');
  if (!confCheck) return undefined;
  using checking = createAbortScope(AbortSignal.any([stop.signal, finished]));
  const pendingCheck = probes.condition(confCheck.spec, confCheck.polling).check(checking.signal);
  const observation = await withTimeout(pendingCheck, timeout, ports.clock, stop.signal);
  return observation === timedOut ? undefined : observation;
}
