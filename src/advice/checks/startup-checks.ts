/**
 * The advisory checks of `muster up`. They run in a child process, because a check that crashes or loops would otherwise
 * stop the wait beside it.
 */
import type { Config } from '../../config/config.ts';
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { Clock } from '../../system/ports.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import { allNodeChecks, type CheckDefinition } from './list.ts';
import { createNodeFacts, type NodeFactsPorts } from './node-facts.ts';
import type { CheckReport } from './result.ts';
import { awaitCheckReport, listFindingsBySeverity, runNodeCheck } from './run.ts';

/** This passes between processes, so it holds only data. */
export interface ChildCheckRequest {
  readonly bus: 'system' | 'user';
  readonly config: Config;
  /** The units as the run has read them before its start. */
  readonly known: ReadonlyMap<string, UnitFacts>;
  readonly subjects: readonly string[];
}

type OnChecked = (checked: CheckReport) => void;

/** Resolves when the child process has ended, and kills it on abort. */
export type ChildCheckRunner = (request: ChildCheckRequest, onChecked: OnChecked, signal: AbortSignal) => Promise<void>;

const checkTimeoutMs: Milliseconds = 5000;
const processTimeoutMs: Milliseconds = 12_000;
/** No further process starts after this time. */
const retryTimeoutMs: Milliseconds = 30_000;

export const checksRunAtStartup: readonly CheckDefinition[] = allNodeChecks.filter(({ cost }) => cost === 'cheap');

/** The work of the child process. It reports each check as it ends, and gives up one that hangs. */
export async function runRequestedChecks(
  { config, known, subjects }: ChildCheckRequest,
  ports: NodeFactsPorts & { readonly clock: Clock },
  onChecked: OnChecked,
  signal: AbortSignal,
): Promise<void> {
  const node = createNodeFacts(config, ports, { known });
  const runCheck = async (check: CheckDefinition): Promise<void> => {
    const checked = await withTimeout(
      awaitCheckReport(check, runNodeCheck(check, node), node),
      checkTimeoutMs,
      ports.clock,
      signal,
    );
    const failure = `no answer within ${formatDuration(checkTimeoutMs)}`;
    onChecked(checked === timedOut ? { subject: check.subject, results: [], failure } : checked);
  };
  await Promise.all(checksRunAtStartup.filter(({ subject }) => subjects.includes(subject)).map(runCheck));
}

/** Returns the findings, with a note for each check that gave no answer. Rejects only on abort. */
export async function collectStartupFindings(
  request: Omit<ChildCheckRequest, 'subjects'>,
  runInChild: ChildCheckRunner,
  clock: Clock,
  signal: AbortSignal,
): Promise<Finding[]> {
  const subjects = checksRunAtStartup.map(({ subject }) => subject);
  const answers = new Map<string, CheckReport>();
  const retriesEndAt = clock.now() + retryTimeoutMs;

  /** Runs these checks in one child process, and returns the failure to report for those that it has not answered. */
  const runProcess = async (requested: readonly string[]): Promise<string> => {
    using child = createAbortScope(signal);
    const onChecked: OnChecked = checked => answers.set(checked.subject, checked);
    try {
      const running = runInChild({ ...request, subjects: requested }, onChecked, child.signal);
      const end = await withTimeout(running, processTimeoutMs, clock, signal);
      return end === timedOut ? `no answer within ${formatDuration(processTimeoutMs)}` : 'the process has died';
    } catch (error) {
      signal.throwIfAborted();
      logError(error);
      return getErrorMessage(error);
    }
  };

  const firstFailure = await runProcess(subjects);
  const checked: CheckReport[] = [];
  for (const subject of subjects) {
    // One check may have taken the others down, so each that is left gets a process of its own.
    const isRetried = !answers.has(subject) && clock.now() < retriesEndAt;
    const failure = isRetried ? await runProcess([subject]) : firstFailure;
    checked.push(answers.get(subject) ?? { subject, results: [], failure });
  }
  const results = checked.flatMap(check => check.results);
  return listFindingsBySeverity(results, checked);
}
