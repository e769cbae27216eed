/** Runs the checks that decide about the next boot. Every verb gets its verdict here, from the same rows. */
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { NextBootVerdict } from '../../report/next-boot-verdict.ts';
import { loadCheckCache, runChecksWithCache } from '../checks/cache.ts';
import { allNodeChecks, type CheckDefinition } from '../checks/list.ts';
import { createNodeFacts } from '../checks/node-facts.ts';
import {
  isCheckUnfinished,
  isFinding,
  predictsBootFailure,
  type CheckReport,
  type ForecastUncertainty,
} from '../checks/result.ts';
import {
  awaitCheckReport,
  describeFailedChecks,
  listFindingsBySeverity,
  outcomeToResultItems,
  runNodeCheck,
  runUnprivilegedChecks,
} from '../checks/run.ts';
import { unfinishedOutcome } from './check-outcome.ts';
import { createNextBootContext, getCheckTimeoutMs, type NextBootContext, type NextBootInputs } from './context.ts';
import { storeAndCarryOverAlarms } from './stored-alarms.ts';
import { deriveNextBootVerdict, dropResultsCausedByCycles } from './verdict.ts';

export interface ForecastRequest extends NextBootInputs {
  /** True for a file that the boot does not read. It neither leaves nor clears an alarm of the node. */
  readonly isOtherFile?: boolean;
}

export interface NextBootForecast {
  readonly nextBoot: NextBootVerdict;
  /** All findings, with the reasons of the verdict. */
  readonly findings: readonly Finding[];
}

/** A check gets this much beyond its timeout, so that it can report itself which of its parts hangs. */
const graceMs: Milliseconds = 3000;

const decidingChecks = allNodeChecks.filter(row => 'decides' in row || 'predicts' in row);

/** An error or a timeout leaves its checks unfinished, so this rejects only on abort. */
export async function forecastNextBoot(
  request: ForecastRequest,
  wanted: 'verdict' | 'everything',
): Promise<NextBootForecast> {
  const { config, ports, signal } = request;
  using pending = createAbortScope(signal);
  try {
    const node = await awaitWithTimeout(
      createNextBootContext({ ...request, signal: pending.signal }),
      getCheckTimeoutMs(request),
      request,
    );
    const advising = allNodeChecks.filter(row => wanted === 'everything' && 'advises' in row);
    const [decided, advised] = await Promise.all([runDecidingChecks(node), runRows(advising, node)]);
    signal.throwIfAborted();
    return await buildForecast(decided, advised, request);
  } catch (error) {
    signal.throwIfAborted();
    const { nextBoot } = await buildForecast(markAllUnfinished(decidingChecks, error), [], request);
    const findings =
      wanted === 'verdict'
        ? []
        : await runUnprivilegedChecks(createNodeFacts(config, ports, { signal }), { ...ports, signal });
    return { nextBoot, findings };
  }
}

async function runDecidingChecks(node: NextBootContext): Promise<CheckReport[]> {
  const { live = [], cheap = [], expensive = [] } = Object.groupBy(decidingChecks, ({ cost }) => cost);
  return (await Promise.all([runRows(live, node), runUnlessCached([...cheap, ...expensive], node)])).flat();
}

async function runUnlessCached(rows: readonly CheckDefinition[], node: NextBootContext): Promise<CheckReport[]> {
  try {
    return await runChecksWithCache(
      await awaitWithTimeout(loadCheckCache(node), node.timeoutMs, node),
      rows,
      node,
      runRows,
    );
  } catch (error) {
    return markAllUnfinished(rows, error);
  }
}

function markAllUnfinished(rows: readonly CheckDefinition[], error: unknown): CheckReport[] {
  logError(error);
  const { results } = unfinishedOutcome(`not checked: the next boot (${getErrorMessage(error)})`);
  return rows.map(({ subject }) => ({ subject, results }));
}

function runRows(rows: readonly CheckDefinition[], node: NextBootContext): Promise<CheckReport[]> {
  const runRow = async (row: CheckDefinition) =>
    'predicts' in row
      ? outcomeToResultItems(await row.predicts(node), row)
      : runNodeCheck(row, node, { ...node.ports, signal: node.signal });
  return Promise.all(rows.map(row => awaitCheckReport(row, awaitWithTimeout(runRow(row), node.timeoutMs, node), node)));
}

async function awaitWithTimeout<Answer>(
  pending: Promise<Answer>,
  timeoutMs: Milliseconds,
  { ports, signal }: NextBootInputs,
): Promise<Answer> {
  const limit = timeoutMs + graceMs;
  const answer = await withTimeout(pending, limit, ports.clock, signal);
  if (answer === timedOut) throw new Error(`no answer within ${formatDuration(limit)}`);
  return answer;
}

function failuresToDoubts(decided: readonly CheckReport[]): ForecastUncertainty[] {
  const interrupted = describeFailedChecks(decided.filter(isCheckUnfinished));
  const lasting = describeFailedChecks(decided.filter(({ cannotKnow }) => cannotKnow));
  return [
    ...interrupted.map((doubt): ForecastUncertainty => ({ doubt, interruption: 'unfinished' })),
    ...lasting.map(doubt => ({ doubt })),
  ];
}

async function buildForecast(
  decided: readonly CheckReport[],
  advised: readonly CheckReport[],
  { config, ports, isOtherFile }: ForecastRequest,
): Promise<NextBootForecast> {
  const all = [...(isOtherFile ? decided : await storeAndCarryOverAlarms(decided, ports.files)), ...advised];
  const results = allNodeChecks.flatMap(row => all.find(({ subject }) => subject === row.subject)?.results ?? []);
  const implicit = config.prerequisites.filter(prerequisite => prerequisite.implicit).map(({ name }) => name);
  const nextBoot = deriveNextBootVerdict([...results, ...failuresToDoubts(decided)], implicit);

  // A masked unit is both an error of the file and a reason against the boot. The list has it once.
  const advisedCodes = new Set(advised.flatMap(check => check.results.filter(isFinding).map(({ code }) => code)));
  const listed = dropResultsCausedByCycles(results)
    .filter(isFinding)
    .filter(found => !predictsBootFailure(found) || found.severity === 'error' || !advisedCodes.has(found.code));
  return { nextBoot, findings: listFindingsBySeverity(listed, advised) };
}
