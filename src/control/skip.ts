/** The run in progress as other processes meet it: its state file, and the requests of `muster skip`. */
import type { Orders } from '../engine/context.ts';
import { oneAtATime } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { printable, printableLines } from '../lib/terminal-text.ts';
import { joinNames, messageOf } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Report, ReportedPrerequisite } from '../report/report.ts';
import { parseState, stateFileName } from '../report/state-file.ts';
import { parseSkips, skipFileName, writeSkips, type RunKey } from '../report/skip-file.ts';
import type { StatusView } from '../status/view.ts';
import type { Call } from '../cli/context.ts';
import { expectNames } from '../cli/did-you-mean.ts';

export interface LiveRun {
  readonly report: Report;
  /** Undefined if its process is gone. Without an outcome in the report, it was killed. */
  readonly running: StatusView['running'];
  readonly writtenAtMs: Milliseconds;
}

export const statePath = ({ runtime }: Call): string => `${runtime}/${stateFileName}`;

/** Reads the state file; undefined if there is none or it cannot be read. */
export async function readState(call: Call, notice = call.notice): Promise<ReturnType<typeof parseState>> {
  const file = statePath(call);
  const unseen = (error: unknown) => notice('run-unseen', { reason: messageOf(error) });
  const text = await call.host.files.read(file, Infinity).catch(unseen);
  if (text === undefined) return undefined;
  const state = parseState(text);
  if (!state) notice('record-skipped', { file, reason: 'it is damaged, or of another version of muster' });
  return state;
}

/** The latest run of this boot. */
export async function readLiveRun(call: Call): Promise<LiveRun | undefined> {
  const { files, clock } = call.host;
  const state = await readState(call);
  if (!state) return undefined;
  const { report, pid, writtenAtMs } = state;
  const command = report.outcome === null ? await files.read(`/proc/${pid}/cmdline`).catch(() => '') : '';
  const sinceWritten = Math.max(0, clock.now() - writtenAtMs);
  return { report, running: command?.includes('muster') ? { pid, sinceWritten } : undefined, writtenAtMs };
}

/** Requests are a file that names its run. So muster serves no socket, and only the owner of the folder can ask. */
export const skipPath = ({ runtime }: Call): string => `${runtime}/${skipFileName}`;

/** How long to wait for the run, which writes its state at most four times a second. */
const patience: Milliseconds = 5000;
const pause: Milliseconds = 250;

/** Makes the current run stop waiting for these prerequisites, and waits until it has done so. */
export async function skip(call: Call, names: readonly string[]): Promise<number> {
  const what = 'muster skip changes what the current run waits for';
  if (!call.isPrivileged) throw new UserError('needs-root', { what, look: 'muster status' });
  const run = await readLiveRun(call);
  if (!run?.running) {
    const last = run?.report.outcome ? `the last one ended ${run.report.outcome}` : 'none is recorded in this boot';
    throw new UserError('no-run', { last, name: 'NAME' });
  }
  expectNames(names, run.report.prerequisites, 'the current run');
  for (const one of run.report.prerequisites)
    if (names.includes(one.name) && !isOpen(one)) call.notice('nothing-to-skip', { why: settledText(one) });
  const asked = leftToSkip(run.report, names);
  const key = { pid: run.running.pid, startedAt: run.report.startedAt };
  return call.interruptible(async signal => {
    const report = asked.length > 0 ? await ask(call, asked, key, signal) : run.report;
    const skipped = report.prerequisites.filter(({ name, state }) => asked.includes(name) && state === 'skipped');
    const now = nowText(report);
    const text = () => printableLines([...skipped.map(skippedText), now, ''].join('\n'));
    call.print({ schema: 'muster.skip/1', skipped: skipped.map(({ name }) => name), now }, { text });
    return 0;
  });
}

/** True if the run still waits for it, or would end because of it. */
function isOpen({ state, required }: ReportedPrerequisite): boolean {
  return state === 'unmet' || (required && (state === 'broken' || state === 'late'));
}

/** Returns the open ones. Throws if it is too late for one: corosync was started, and no later service waits for it. */
function leftToSkip({ prerequisites, gateMs, events }: Report, names: readonly string[]): string[] {
  const open = prerequisites.filter(one => names.includes(one.name) && isOpen(one));
  const last = events.findLast(({ type }) => type === 'service-waiting' || type === 'service-requested');
  const awaited = last?.type === 'service-waiting' ? last.prerequisites : [];
  const late = open.filter(one => gateMs !== null && one.requiredBy.length === 0 && !awaited.includes(one.name));
  if (late.length > 0) throw new UserError('skip-too-late', { names: joinNames(late.map(({ name }) => name)) });
  return open.map(({ name }) => name);
}

/** Returns the state of the run after the skip. Throws if the run did not react. */
async function ask(call: Call, asked: readonly string[], key: RunKey, signal: AbortSignal): Promise<Report> {
  const { clock } = call.host;
  const until = clock.now() + patience;
  for (;;) {
    // Repeat the request, because another one may have replaced it before the run has read it.
    await request(call, asked, key);
    await clock.sleep(pause, signal);
    const live = await readLiveRun(call);
    if (live?.report.startedAt !== key.startedAt) throw new UserError('run-replaced');
    const open = leftToSkip(live.report, asked);
    if (open.length === 0) return live.report;
    if (!live.running) throw new UserError('skip-refused', { names: joinNames(open), state: nowText(live.report) });
    if (clock.now() >= until) throw new UserError('skip-ignored', { pid: `${key.pid}`, state: nowText(live.report) });
  }
}

/** Keeps the requests of others for the same run. */
async function request(call: Call, asked: readonly string[], key: RunKey): Promise<void> {
  const file = skipPath(call);
  try {
    const others = parseSkips(await call.host.files.read(file), key).filter(({ name }) => !asked.includes(name));
    const own = asked.map(name => ({ name, by: whoAsks(call) }));
    await call.host.files.write(file, writeSkips(key, [...others, ...own]));
  } catch (error) {
    throw new UserError('skip-unwritable', { file, reason: messageOf(error) });
  }
}

/** Passes the requests on to their run until `over`. An unreadable file counts as no request. */
export function followSkips(call: Call, orders: Orders, key: RunKey, over: AbortSignal): void {
  const look = oneAtATime(async () => {
    const text = await call.host.files.read(skipPath(call)).catch(() => undefined);
    if (over.aborted) return;
    for (const { name, by } of parseSkips(text, key)) orders.give({ is: 'skip', name, by });
  });
  call.host.files.watch(skipPath(call), look, over, { mounts: false });
}

/** Who runs this command, for the report. Behind sudo, that is the user who called sudo. */
export function whoAsks({ console, system }: Call): string {
  if (system.userId !== 0) return `uid ${system.userId}`;
  const behindSudo = console.environment['SUDO_USER'];
  return behindSudo === undefined ? 'root' : `${printable(behindSudo.slice(0, 64))} (sudo)`;
}

function settledText({ name, state }: ReportedPrerequisite): string {
  if (state === 'met') return `${name} is already met, so there is nothing to skip`;
  if (state === 'skipped') return `${name} is already skipped`;
  return `${name} is optional, and the run has stopped waiting for it`;
}

function skippedText({ name, required, requiredBy }: ReportedPrerequisite): string {
  if (!required) return `skipped ${name}, which is optional`;
  const whoStarts = requiredBy.length > 0 ? joinNames(requiredBy) : 'corosync and pacemaker';
  return `skipped ${name}, although it is required; ${whoStarts} will start without it, and whatever needs it may fail on this node`;
}

function nowText({ outcome, reason, prerequisites }: Report): string {
  if (outcome !== null) return `the run has ended ${outcome}: ${reason}`;
  const best = prerequisites.some(({ state }) => state === 'skipped') ? ', and a success will count as degraded' : '';
  return `the run continues${best}; now: ${reason || 'preparing'}`;
}
