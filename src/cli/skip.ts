import type { Milliseconds } from '../lib/duration.ts';
import { printableLines } from '../lib/terminal-text.ts';
import { joinNames, messageOf } from '../lib/words.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Report, ReportedPrerequisite } from '../report/report.ts';
import { parseSkips, skipFileName, writeSkips, type RunKey } from '../report/state-file.ts';
import { busOf, interruptible, noticeTo, whoAsks, type CliContext, type CommonOptions } from './context.ts';
import { readLiveRun, type LiveRun } from './live-run.ts';
import { expectNames } from './load.ts';

/** How long to wait for the run, which writes its state at most four times a second. */
const patience: Milliseconds = 5000;
const pause: Milliseconds = 250;

/** Makes the current run stop waiting for these prerequisites, and waits until it has done so. */
export async function skip(names: readonly string[], options: CommonOptions, context: CliContext): Promise<number> {
  const { system, console } = context;
  if (options.user !== true && system.userId !== 0)
    throw new ToldError('needs-root', {
      what: 'muster skip changes what the current run waits for',
      look: 'muster status',
    });
  const run = await runInProgress(options, context);
  const known = run.report.prerequisites.map(({ name }) => name);
  expectNames(names, known, 'the current run');
  const chosen = run.report.prerequisites.filter(({ name }) => names.includes(name));
  const open = chosen.filter(isOpen);
  for (const one of chosen) if (!open.includes(one)) noticeTo(context)('nothing-to-skip', { why: settledText(one) });
  const late = tooLateIn(run.report, open);
  if (late.length > 0) throw tooLate(late);
  return await interruptible(context, async signal => {
    const asked = open.map(({ name }) => name);
    const report = asked.length > 0 ? await ask({ asked, run, options, context, signal }) : run.report;
    const skipped = report.prerequisites.filter(({ name, state }) => asked.includes(name) && state === 'skipped');
    if (options.format === 'json') {
      const document = { schema: 'muster.skip/1', skipped: skipped.map(({ name }) => name), now: nowText(report) };
      console.out(`${JSON.stringify(document, null, 2)}\n`);
    } else if (options.quiet !== true)
      console.out(printableLines([...skipped.map(skippedText), nowText(report), ''].join('\n')));
    return 0;
  });
}

type Running = LiveRun & { readonly running: NonNullable<LiveRun['running']> };

async function runInProgress(options: CommonOptions, context: CliContext): Promise<Running> {
  const run = await readLiveRun(options, context);
  if (run?.running !== undefined) return { ...run, running: run.running };
  const last = run?.report.outcome ? `the last one ended ${run.report.outcome}` : 'none is recorded in this boot';
  throw new ToldError('no-run', { last, name: 'NAME' });
}

/** True if the run still waits for it, or would end because of it. */
function isOpen({ state, required }: ReportedPrerequisite): boolean {
  return state === 'unmet' || (required && (state === 'broken' || state === 'late'));
}

/** Returns those that can no longer be skipped: corosync was started, and no later service waits for them. */
function tooLateIn({ gateMs, events }: Report, open: readonly ReportedPrerequisite[]): readonly ReportedPrerequisite[] {
  if (gateMs === null) return [];
  const last = events.findLast(({ type }) => type === 'service-waiting' || type === 'service-requested');
  const awaited = last?.type === 'service-waiting' ? last.prerequisites : [];
  return open.filter(({ name, requiredBy }) => requiredBy.length === 0 && !awaited.includes(name));
}

interface Asking {
  readonly asked: readonly string[];
  readonly run: Running;
  readonly options: CommonOptions;
  readonly context: CliContext;
  readonly signal: AbortSignal;
}

/** Returns the state of the run after the skip. Throws if the run did not react. */
async function ask({ asked, run, options, context, signal }: Asking): Promise<Report> {
  const { clock } = context.system.host;
  const key: RunKey = { pid: run.running.pid, startedAt: run.report.startedAt };
  let report = run.report;
  for (const until = clock.now() + patience; clock.now() < until;) {
    // Repeat the request, because another one may have replaced it before the run has read it.
    await request(asked, key, options, context);
    await clock.sleep(pause, signal);
    const live = await readLiveRun(options, context);
    if (live?.report.startedAt !== key.startedAt) throw new ToldError('run-replaced');
    report = live.report;
    const open = report.prerequisites.filter(one => asked.includes(one.name) && isOpen(one));
    if (open.length === 0) return report;
    const late = tooLateIn(report, open);
    if (late.length > 0) throw tooLate(late);
    if (live.running === undefined)
      throw new ToldError('skip-refused', { names: joinNames(open.map(({ name }) => name)), state: nowText(report) });
  }
  throw new ToldError('skip-ignored', { pid: String(key.pid), state: nowText(report) });
}

/** Keeps the requests of others for the same run. */
async function request(
  asked: readonly string[],
  key: RunKey,
  options: CommonOptions,
  context: CliContext,
): Promise<void> {
  const { system } = context;
  const folder = system.folders(busOf(options)).runtime;
  try {
    const others = parseSkips(await system.host.files.read(`${folder}/${skipFileName}`), key).filter(
      ({ name }) => !asked.includes(name),
    );
    const own = asked.map(name => ({ name, by: whoAsks(context) }));
    await system.host.files.write(`${folder}/${skipFileName}`, writeSkips(key, [...others, ...own]));
  } catch (error) {
    throw new ToldError('skip-unwritable', { file: `${folder}/${skipFileName}`, reason: messageOf(error) });
  }
}

function settledText({ name, state }: ReportedPrerequisite): string {
  if (state === 'met') return `${name} is already met, so there is nothing to skip`;
  if (state === 'skipped') return `${name} is already skipped`;
  return `${name} is optional, and the run has stopped waiting for it`;
}

function tooLate(late: readonly ReportedPrerequisite[]): ToldError {
  return new ToldError('skip-too-late', { names: joinNames(late.map(({ name }) => name)) });
}

function skippedText({ name, required, requiredBy }: ReportedPrerequisite): string {
  if (!required) return `skipped ${name}, which is optional`;
  const whoStarts = requiredBy.length > 0 ? joinNames(requiredBy) : 'corosync and pacemaker';
  return `skipped ${name}, although it is required; ${whoStarts} will start without it, and whatever needs it may fail on this node`;
}

function nowText({ outcome, reason, prerequisites }: Report): string {
  if (outcome !== null) return `the run has ended ${outcome}: ${reason}`;
  const best = prerequisites.some(({ state }) => state === 'skipped') ? ' and will be degraded at best' : '';
  return `the run continues${best}; now: ${reason || 'preparing'}`;
}
