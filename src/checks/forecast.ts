/** Runs the checks that decide about the next boot. Every verb gets its verdict here, from the same rows. */
import { scope, timedOut, within } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import { bootNodeOf, patienceOf, type BootNode, type BootQuestion } from './boot/boot-node.ts';
import { checks, type Row } from './list.ts';
import { openMemo, runWithMemo } from './memo.ts';
import { look } from './node-facts.ts';
import { unfinished } from './outcome.ts';
import { isFinding, isReason, isUnfinished, type Checked, type Doubt } from './result.ts';
import { ask, describeFailures, findingsByHand, listFindings, resultsOf, settle } from './run.ts';
import { withStandingAlarms } from './standing-alarms.ts';
import { verdictOf, withoutConsequences } from './verdict.ts';

export interface ForecastQuestion extends BootQuestion {
  /** True for a file that the boot does not read. It neither leaves nor clears an alarm of the node. */
  readonly isOtherFile?: boolean;
}

export interface Forecast {
  readonly nextBoot: NextBoot;
  /** All findings, with the reasons of the verdict. */
  readonly findings: readonly Finding[];
}

/** A check gets this much beyond its timeout, so that it can report itself which of its parts hangs. */
const graceMs: Milliseconds = 3000;

const decidingChecks = checks.filter(row => 'decides' in row || 'predicts' in row);

/** An error or a timeout leaves its checks unfinished, so this rejects only on abort. */
export async function forecast(request: ForecastQuestion, wanted: 'verdict' | 'everything'): Promise<Forecast> {
  const { config, ports, signal } = request;
  using pending = scope(signal);
  try {
    const node = await awaitWithTimeout(
      bootNodeOf({ ...request, signal: pending.signal }),
      patienceOf(request),
      request,
    );
    const advising = checks.filter(row => wanted === 'everything' && 'advises' in row);
    const [decided, advised] = await Promise.all([runDecidingChecks(node), runRows(advising, node)]);
    signal.throwIfAborted();
    return await buildForecast(decided, advised, request);
  } catch (error) {
    signal.throwIfAborted();
    const { nextBoot } = await buildForecast(markAllUnfinished(decidingChecks, error), [], request);
    const findings =
      wanted === 'verdict' ? [] : await findingsByHand(look(config, ports, { signal }), { ...ports, signal });
    return { nextBoot, findings };
  }
}

async function runDecidingChecks(node: BootNode): Promise<Checked[]> {
  const { live = [], cheap = [], expensive = [] } = Object.groupBy(decidingChecks, ({ cost }) => cost);
  return (await Promise.all([runRows(live, node), runUnlessCached([...cheap, ...expensive], node)])).flat();
}

async function runUnlessCached(rows: readonly Row[], node: BootNode): Promise<Checked[]> {
  try {
    return await runWithMemo(await awaitWithTimeout(openMemo(node), node.patience, node), rows, node, runRows);
  } catch (error) {
    return markAllUnfinished(rows, error);
  }
}

function markAllUnfinished(rows: readonly Row[], error: unknown): Checked[] {
  logError(error);
  const { results } = unfinished(`not checked: the next boot (${messageOf(error)})`);
  return rows.map(({ subject }) => ({ subject, results }));
}

function runRows(rows: readonly Row[], node: BootNode): Promise<Checked[]> {
  const runRow = async (row: Row) =>
    'predicts' in row
      ? resultsOf(await row.predicts(node), row)
      : ask(row, node, { ...node.ports, signal: node.signal });
  return Promise.all(rows.map(row => settle(row, awaitWithTimeout(runRow(row), node.patience, node), node)));
}

async function awaitWithTimeout<Answer>(
  pending: Promise<Answer>,
  timeoutMs: Milliseconds,
  { ports, signal }: BootQuestion,
): Promise<Answer> {
  const limit = timeoutMs + graceMs;
  const answer = await within(pending, limit, ports.clock, signal);
  if (answer === timedOut) throw new Error(`no answer within ${formatDuration(limit)}`);
  return answer;
}

function failuresToDoubts(decided: readonly Checked[]): Doubt[] {
  const interrupted = describeFailures(decided.filter(isUnfinished));
  const lasting = describeFailures(decided.filter(({ cannotKnow }) => cannotKnow));
  return [
    ...interrupted.map((doubt): Doubt => ({ doubt, interruption: 'unfinished' })),
    ...lasting.map(doubt => ({ doubt })),
  ];
}

async function buildForecast(
  decided: readonly Checked[],
  advised: readonly Checked[],
  { config, ports, isOtherFile }: ForecastQuestion,
): Promise<Forecast> {
  const all = [...(isOtherFile ? decided : await withStandingAlarms(decided, ports.files)), ...advised];
  const results = checks.flatMap(row => all.find(({ subject }) => subject === row.subject)?.results ?? []);
  const implicit = config.prerequisites.filter(prerequisite => prerequisite.implicit).map(({ name }) => name);
  const nextBoot = verdictOf([...results, ...failuresToDoubts(decided)], implicit);

  // A masked unit is both an error of the file and a reason against the boot. The list has it once.
  const advisedCodes = new Set(advised.flatMap(check => check.results.filter(isFinding).map(({ code }) => code)));
  const listed = withoutConsequences(results)
    .filter(isFinding)
    .filter(found => !isReason(found) || found.severity === 'error' || !advisedCodes.has(found.code));
  return { nextBoot, findings: listFindings(listed, advised) };
}
