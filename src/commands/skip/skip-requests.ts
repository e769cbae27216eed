/** Lets `muster skip` ask a running `muster up`, which is another process, to stop waiting for a prerequisite. */
import { coalesceCalls } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { getErrorMessage, joinNames } from '../../lib/text/phrasing.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import {
  parseSkipRequests,
  serializeSkipRequests,
  skipRequestFileName,
  type RunKey,
} from '../../report/files/skip-file.ts';
import type { Report, ReportedPrerequisite } from '../../report/json-report.ts';
import { formatOutcomeLabel } from '../../report/phrases/outcome.ts';
import type { AdminRequestQueue } from '../../start/context/admin-requests.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { readLatestRunOfBoot } from '../shared/latest-run.ts';

/**
 * The file through which `muster skip` sends requests to the running `muster up`. So muster needs no socket, and only
 * the folder's owner can send a request.
 */
export const getSkipRequestPath = (runtimeFolder: string): string => `${runtimeFolder}/${skipRequestFileName}`;

/**
 * How long `muster skip` waits for the run to confirm the skip in its state file, which is written at most four times a
 * second.
 */
const confirmationTimeoutMs: Milliseconds = 5000;
const pollIntervalMs: Milliseconds = 250;

/**
 * Returns the report of the run in progress, and its pid and start time, by which a skip request addresses it. Throws
 * if no run is in progress.
 */
export async function findCurrentRun(
  context: Pick<CommandContext, 'host' | 'runtime' | 'notice'>,
): Promise<{ report: Report; key: RunKey }> {
  const live = await readLatestRunOfBoot(context);
  if (live?.running) return { report: live.report, key: { pid: live.running.pid, startedAt: live.report.startedAt } };

  const last = live?.report.outcome
    ? `the last one ended ${formatOutcomeLabel(live.report)}`
    : 'none is recorded in this boot';
  throw new UserError('no-run', { last, name: 'NAME' });
}

/**
 * Returns those named prerequisites that still block the run. Prints a notice for each of the others, such as one that
 * is already met.
 */
export function selectSkippablePrerequisites(
  context: Pick<CommandContext, 'notice'>,
  report: Report,
  names: readonly string[],
): string[] {
  const settled = report.prerequisites.filter(
    prerequisite => names.includes(prerequisite.name) && !blocksRun(prerequisite),
  );
  for (const prerequisite of settled) context.notice('nothing-to-skip', { why: explainNothingToSkip(prerequisite) });
  return listStillBlocking(report, names);
}

/** True if the run still waits for the prerequisite, or would end because of it. */
function blocksRun({ state, required }: ReportedPrerequisite): boolean {
  return state === 'unmet' || (required && (state === 'broken' || state === 'late'));
}

/**
 * Returns those named prerequisites that still block the run. Throws if a skip comes too late, because corosync was
 * started and no later service waits for that prerequisite.
 */
function listStillBlocking({ prerequisites, gateMs, events }: Report, names: readonly string[]): string[] {
  const open = prerequisites.filter(prerequisite => names.includes(prerequisite.name) && blocksRun(prerequisite));

  const last = events.findLast(({ type }) => type === 'service-waiting' || type === 'service-requested');
  const awaited = last?.type === 'service-waiting' ? last.prerequisites : [];
  const late = open.filter(
    prerequisite => gateMs !== null && prerequisite.requiredBy.length === 0 && !awaited.includes(prerequisite.name),
  );
  if (late.length > 0) throw new UserError('skip-too-late', { names: joinNames(late.map(({ name }) => name)) });
  return open.map(({ name }) => name);
}

/**
 * Asks the running `muster up` to skip prerequisites, and returns its report once it has done so. Throws if it does not
 * react in time.
 */
export async function sendSkipRequests(
  context: Pick<CommandContext, 'system' | 'host' | 'console' | 'runtime' | 'notice'>,
  names: readonly string[],
  key: RunKey,
  signal: AbortSignal,
): Promise<Report> {
  const { clock } = context.host;
  const until = clock.now() + confirmationTimeoutMs;

  for (;;) {
    // Write the request on every pass, because another `muster skip` may have overwritten the request file before the
    // run has read it.
    await writeRequest(context, names, key);
    await clock.sleep(pollIntervalMs, signal);

    const live = await readLatestRunOfBoot(context);
    if (live?.report.startedAt !== key.startedAt) throw new UserError('run-replaced');

    const open = listStillBlocking(live.report, names);
    if (open.length === 0) return live.report;
    if (!live.running)
      throw new UserError('skip-refused', { names: joinNames(open), state: describeRunProgress(live.report) });
    if (clock.now() >= until)
      throw new UserError('skip-ignored', { pid: `${key.pid}`, state: describeRunProgress(live.report) });
  }
}

/** Adds the request to the file, and keeps the requests of others for the same run. */
async function writeRequest(
  context: Pick<CommandContext, 'system' | 'host' | 'console' | 'runtime'>,
  names: readonly string[],
  key: RunKey,
): Promise<void> {
  const file = getSkipRequestPath(context.runtime);
  try {
    const others = parseSkipRequests(await context.host.files.read(file), key).filter(
      ({ name }) => !names.includes(name),
    );
    const own = names.map(name => ({ name, by: describeInvokingUser(context) }));
    await context.host.files.write(file, serializeSkipRequests(key, [...others, ...own]));
  } catch (error) {
    throw new UserError('skip-unwritable', { file, reason: getErrorMessage(error) });
  }
}

/**
 * Watches the request file of `muster skip`, and passes its requests to the current run until `runEnded` aborts. An
 * unreadable file counts as no request.
 */
export function watchSkipRequests(
  context: Pick<CommandContext, 'host' | 'runtime'>,
  requests: AdminRequestQueue,
  key: RunKey,
  runEnded: AbortSignal,
): void {
  const passOn = coalesceCalls(async () => {
    const text = await context.host.files.read(getSkipRequestPath(context.runtime)).catch(logError);
    if (runEnded.aborted) return;
    for (const { name, by } of parseSkipRequests(text, key)) requests.submit({ is: 'skip', name, by });
  });
  context.host.files.watch(getSkipRequestPath(context.runtime), passOn, runEnded, { mounts: false });
}

/** Names the user who runs this command, for the report. Behind sudo, that is the user who called sudo. */
export function describeInvokingUser({ console, system }: Pick<CommandContext, 'system' | 'console'>): string {
  if (system.userId !== 0) return `uid ${system.userId}`;
  const behindSudo = console.environment['SUDO_USER'];
  return behindSudo === undefined ? 'root' : `${replaceControlCharacters(behindSudo.slice(0, 64))} (sudo)`;
}

function explainNothingToSkip({ name, state }: ReportedPrerequisite): string {
  if (state === 'met') return `${name} is already met, so there is nothing to skip`;
  if (state === 'skipped') return `${name} is already skipped`;
  return `${name} is optional, and the run has stopped waiting for it`;
}

export function describeRunProgress(report: Report): string {
  const { outcome, reason, prerequisites } = report;
  if (outcome !== null) return `the run has ended (${formatOutcomeLabel(report)}): ${reason}`;
  const best = prerequisites.some(({ state }) => state === 'skipped')
    ? ', and the node will count as partly ready'
    : '';
  return `the run continues${best}; now: ${reason || 'preparing'}`;
}
