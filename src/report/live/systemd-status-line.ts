/**
 * While a run lasts, sends systemd the status line for `systemctl status muster`, and extends the start timeout of
 * muster.service.
 */
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { RunEventListener } from '../../start/events/run-event.ts';
import { applyRunEvent, initialRunState, type RunState } from '../../start/events/run-state.ts';
import { exitCodeForSystemdRestart } from '../../start/run/ending.ts';
import type { Clock } from '../../system/ports.ts';
import { summarizeBoot } from '../boot/boot-summary.ts';
import { buildReport } from '../build-report.ts';
import { createLogQuoteRedactor } from '../files/private-logs.ts';
import { describeLongestBootWait } from '../phrases/boot-wait.ts';
import {
  describeClusterObstacles,
  formatOutcomeLabel,
  outcomeDescriptions,
  stopCauseDescriptions,
} from '../phrases/outcome.ts';
import { describeCurrentActivity } from '../phrases/progress.ts';
import { getElapsedAcrossRuns, noTimeLimitText } from '../phrases/states.ts';
import { dropEmpty, prefixIfPresent, sanitizeLine } from '../text/layout.ts';
import { displayWidth, truncateToWidth } from '../text/wrap.ts';

interface StatusNotifierOptions {
  /** Sends assignments such as `STATUS=…` to systemd, as sd_notify(3) does. The promise never rejects. */
  readonly notify: (assignments: readonly string[]) => Promise<void>;
  readonly clock: Clock;
  /** Returns how long the whole run can last at most, given the `deadline` from muster.yaml. */
  readonly longest: (deadline: Milliseconds) => Milliseconds;
}

interface StatusNotifier {
  readonly sink: RunEventListener;
  /**
   * Sends the run's outcome to systemd as the final status line. Resolves when it is sent and the periodic updates have
   * stopped.
   */
  close(): Promise<void>;
}

/**
 * muster waits this long after an event before it updates systemd's status line. So one update covers a burst of
 * events, and urgent work goes first.
 */
const debounceMs: Milliseconds = 250;
/** The least time between two status messages to systemd, because muster has to run a program for each. */
const minSendIntervalMs: Milliseconds = 1000;
/**
 * The shortest and the longest interval at which muster refreshes the elapsed time in `systemctl status`. Refreshes are
 * frequent at first, while people watch, and rare later, because each costs 9 ms of CPU.
 */
const minRefreshMs: Milliseconds = 10_000;
const maxRefreshMs: Milliseconds = 120_000;
/**
 * The interval between refreshes of the status line is this fraction of the run's elapsed time. So it grows to two
 * minutes after ten minutes.
 */
const refreshShare = 1 / 5;
/**
 * Each status message asks systemd (EXTEND_TIMEOUT_USEC=) to give muster.service this much more time to start, however
 * short TimeoutStartSec= is.
 */
const timeoutExtensionMs: Milliseconds = 600_000;
/**
 * muster keeps extending the start timeout of muster.service for this long, or for twice the run's longest possible
 * duration if that is more. It then stops, so that a hung run cannot block the boot.
 */
const minExtensionPeriodMs: Milliseconds = 3 * 3_600_000;

/**
 * Reports changes to systemd at most once a second, and the outcome at the end. It updates the elapsed time every ten
 * seconds at first, and every two minutes after ten minutes.
 */
export function createSystemdStatusNotifier({ notify, clock, longest }: StatusNotifierOptions): StatusNotifier {
  const closing = new AbortController();
  let state = initialRunState;
  let clockOffset: Milliseconds = 0;
  let hasChanged = false;
  let wake: AbortController | undefined;

  const sendStatus = async () => {
    hasChanged = false;
    const { run, stop, end } = state;
    const now = clock.now() - clockOffset;
    if (!run) return;

    const mayLast = Math.max(minExtensionPeriodMs, 2 * longest(run.deadline));
    // Once muster is told to stop, EXTEND_TIMEOUT_USEC= would extend TimeoutStopSec= too. So muster then sends it only
    // while it is stopping cluster services, because pacemaker alone may take half an hour.
    const isRollingBack = state.services.rows().some(({ status }) => status === 'stopping');
    const isWorking = !end && (!stop || isRollingBack);

    const assignments = [`STATUS=${formatSystemdStatusLine(state, now)}`];
    if (isWorking && now - run.at < mayLast) assignments.push(`EXTEND_TIMEOUT_USEC=${timeoutExtensionMs * 1000}`);
    await notify(assignments);
  };

  const sleep = (duration: Milliseconds, signals: readonly AbortSignal[]) =>
    clock.sleep(duration, AbortSignal.any([closing.signal, ...signals])).catch(logError);

  const sendUntilClosed = async () => {
    for (;;) {
      await sleep(debounceMs, []);
      if (closing.signal.aborted) break;
      await sendStatus();
      await sleep(minSendIntervalMs - debounceMs, []);
      if (hasChanged) continue;

      wake = new AbortController();
      const elapsed = clock.now() - clockOffset - (state.run?.at ?? 0);
      const refreshMs = Math.min(maxRefreshMs, Math.max(minRefreshMs, elapsed * refreshShare));
      await sleep(refreshMs - minSendIntervalMs, [wake.signal]);
      wake = undefined;
    }
    if (hasChanged) await sendStatus();
  };
  let sending: Promise<void> | undefined;

  return {
    sink(event) {
      state = applyRunEvent(state, event);
      if (event.type === 'run-started') clockOffset = clock.now() - event.at;
      hasChanged = true;
      sending ??= sendUntilClosed();
      wake?.abort();
    },
    async close() {
      closing.abort();
      await sending;
    },
  };
}

/**
 * The status line is cut to this many columns, because `systemctl status` puts a label before it and does not wrap it.
 */
const maxColumns = 120;

/**
 * Describes the run in one line for `systemctl status`: what it waits for and since when, or how it ended. `now` uses
 * the same clock as the run's events. The line is empty before the run begins.
 */
export function formatSystemdStatusLine(state: RunState, now: Milliseconds): string {
  // The status line is cut with `...` instead of a Unicode ellipsis, because a serial console may lack UTF-8.
  return truncateToWidth(sanitizeLine(redactLogQuotes(describeRun(state, now), state)), maxColumns, { utf8: false });
}

/** systemd shows the status line to every user. */
function redactLogQuotes(text: string, { services }: RunState): string {
  const logs = services.rows().flatMap(({ log, attempts }) => [log, ...attempts.map(attempt => attempt.log)]);
  return createLogQuoteRedactor(logs)(text);
}

function describeRun(state: RunState, now: Milliseconds): string {
  const { run, end, held, stop } = state;
  if (!run) return '';
  if (!end) {
    const text = held ? describeHeld(held) : describeCurrentActivity(state, now);
    const isOnlyStarting = !held && state.gatePassedAt !== undefined && run.earlier?.isOver === false;
    return dropEmpty(stop && stopCauseDescriptions[stop.cause], isOnlyStarting && describeBootWait(state), text).join(
      '; ',
    );
  }

  // The final status line stays for the whole boot, but a problem of the running cluster may be gone in seconds. So the
  // line says "at that time" and points to `muster status`.
  const obstacle = prefixIfPresent(
    'see muster status; at that time: ',
    describeClusterObstacles(state.findings).effect,
  );
  const reason = obstacle || end.reason || outcomeDescriptions[end.outcome];
  if (end.outcome === 'held') return describeHeld({ ...end, reason });
  const took = formatDuration(getElapsedAcrossRuns(state, end.at));
  if (end.exitCode === exitCodeForSystemdRestart && run.trigger === 'boot')
    return `still waiting after ${took}, ${noTimeLimitText}: ${reason}`;
  const waited = run.earlier ? prefixIfPresent('; ', describeBootWait(state)) : '';
  return `${formatOutcomeLabel(end)} after ${took}: ${reason}${waited}`;
}

function describeBootWait(state: RunState): string {
  const report = buildReport(state);
  return prefixIfPresent('the boot waited ', describeLongestBootWait(report && summarizeBoot(report)));
}

/**
 * Builds the status line of a node that muster keeps out of the cluster. Such a node needs an administrator, so a long
 * reason is cut to leave room for the advice.
 */
function describeHeld({ reason, advice, step = advice }: Omit<NonNullable<RunState['held']>, 'type'>): string {
  const tail = step === '' ? '' : `; ${sanitizeLine(step)}`;
  const room = Math.max(20, maxColumns - 'HELD: '.length - displayWidth(tail));
  return `HELD: ${truncateToWidth(sanitizeLine(reason), room, { utf8: false })}${tail}`;
}
