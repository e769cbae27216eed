/**
 * The advisory checks of `muster up`. They run in a child process, because a check that crashes or loops would otherwise
 * stop the wait beside it.
 */
import type { Config } from '../config/config.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Clock } from '../ports.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { checks, type Row } from './list.ts';
import { look, type NodeFactsPorts } from './node-facts.ts';
import type { Checked } from './result.ts';
import { ask, listFindings, settle } from './run.ts';

/** This passes between processes, so it holds only data. */
export interface CheckRequest {
  readonly bus: 'system' | 'user';
  readonly config: Config;
  /** The units as the run has read them before its start. */
  readonly known: ReadonlyMap<string, UnitFacts>;
  readonly subjects: readonly string[];
}

type OnChecked = (checked: Checked) => void;

/** Resolves when the child process has ended, and kills it on abort. */
export type RunInChild = (request: CheckRequest, onChecked: OnChecked, signal: AbortSignal) => Promise<void>;

const checkTimeoutMs: Milliseconds = 5000;
const processTimeoutMs: Milliseconds = 12_000;
/** No further process starts after this time. */
const retryTimeoutMs: Milliseconds = 30_000;

export const startChecks: readonly Row[] = checks.filter(({ cost }) => cost === 'cheap');

/** The work of the child process. It reports each check as it ends, and gives up one that hangs. */
export async function runChecks(
  { config, known, subjects }: CheckRequest,
  ports: NodeFactsPorts & { readonly clock: Clock },
  onChecked: OnChecked,
  signal: AbortSignal,
): Promise<void> {
  const node = look(config, ports, { known });
  const runCheck = async (check: Row): Promise<void> => {
    const checked = await within(settle(check, ask(check, node), node), checkTimeoutMs, ports.clock, signal);
    const failure = `no answer within ${formatDuration(checkTimeoutMs)}`;
    onChecked(checked === timedOut ? { subject: check.subject, results: [], failure } : checked);
  };
  await Promise.all(startChecks.filter(({ subject }) => subjects.includes(subject)).map(runCheck));
}

/** Returns the findings, with a note for each check that gave no answer. Rejects only on abort. */
export async function findingsOfStart(
  request: Omit<CheckRequest, 'subjects'>,
  runInChild: RunInChild,
  clock: Clock,
  signal: AbortSignal,
): Promise<Finding[]> {
  const subjects = startChecks.map(({ subject }) => subject);
  const answers = new Map<string, Checked>();
  const retriesEndAt = clock.now() + retryTimeoutMs;

  /** Runs these checks in one child process, and returns the failure to report for those that it has not answered. */
  const runProcess = async (requested: readonly string[]): Promise<string> => {
    using child = scope(signal);
    const onChecked: OnChecked = checked => answers.set(checked.subject, checked);
    try {
      const running = runInChild({ ...request, subjects: requested }, onChecked, child.signal);
      const end = await within(running, processTimeoutMs, clock, signal);
      return end === timedOut ? `no answer within ${formatDuration(processTimeoutMs)}` : 'the process has died';
    } catch (error) {
      signal.throwIfAborted();
      logError(error);
      return messageOf(error);
    }
  };

  const firstFailure = await runProcess(subjects);
  const checked: Checked[] = [];
  for (const subject of subjects) {
    // One check may have taken the others down, so each that is left gets a process of its own.
    const isRetried = !answers.has(subject) && clock.now() < retriesEndAt;
    const failure = isRetried ? await runProcess([subject]) : firstFailure;
    checked.push(answers.get(subject) ?? { subject, results: [], failure });
  }
  const results = checked.flatMap(check => check.results);
  return listFindings(results, checked);
}
