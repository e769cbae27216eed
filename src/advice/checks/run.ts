/** Selects the checks that a verb can afford, and runs them. */
import type { RunningNodeInfo } from '../../cluster/failure-evidence.ts';
import { adaptCommandsToNode } from '../../cluster/remedies.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle, Finding } from '../../lib/messages/findings/findings.ts';
import { createNotCheckedFinding } from '../../lib/messages/findings/not-checked.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { Ports } from '../../system/ports.ts';
import { createNotCheckedResult } from '../cluster/obstacles.ts';
import type { CheckOutcome } from '../next-boot/check-outcome.ts';
import { InconclusiveCheckError } from '../next-boot/run-tool.ts';
import type { ObstacleCheckResult } from '../next-boot/stored-alarms.ts';
import type { ClusterCheckResult } from '../resources/check-resources.ts';
import { allNodeChecks, type CheckDefinition, type CheckTools } from './list.ts';
import type { NodeFacts } from './node-facts.ts';
import { isFinding, stripBootEffect, type CheckReport, type CheckResultItem } from './result.ts';

/** Runs all checks that need neither root nor a running cluster. */
export function runUnprivilegedChecks(node: NodeFacts, tools: CheckTools): Promise<Finding[]> {
  return collectFindings(allNodeChecks, node, tools);
}

/** Runs the checks that explain why the named prerequisites cannot be met at boot. */
export async function findPrerequisiteProblems(
  names: readonly string[],
  node: NodeFacts,
  tools: CheckTools,
): Promise<Finding[]> {
  const explaining = allNodeChecks.filter(({ explains }) => explains);
  const found = await collectFindings(explaining, node, tools);
  return found.filter(({ prerequisite }) => prerequisite === undefined || names.includes(prerequisite));
}

async function collectFindings(
  selected: readonly CheckDefinition[],
  node: NodeFacts,
  tools: CheckTools,
): Promise<Finding[]> {
  const reports = await Promise.all(
    selected.map(check => awaitCheckReport(check, runNodeCheck(check, node, tools), node)),
  );
  const results = reports.flatMap(report => report.results);
  return listFindingsBySeverity(results, reports);
}

export async function runNodeCheck(
  check: CheckDefinition,
  node: NodeFacts,
  tools?: CheckTools,
): Promise<readonly CheckResultItem[]> {
  if ('advises' in check) return check.advises(node, tools);
  return 'decides' in check ? outcomeToResultItems(await check.decides(node, tools), check) : [];
}

/** The verdict reads only results, so a check that has not passed must leave one that rules out "starts". */
export function outcomeToResultItems(
  { status, results }: CheckOutcome,
  { subject }: Pick<CheckDefinition, 'subject'>,
): readonly CheckResultItem[] {
  const isExplained = results.some(result => 'doubt' in result || 'nextBoot' in result);
  return status === 'passed' || isExplained ? results : [...results, { doubt: `not checked: ${subject}` }];
}

/** Turns an error of the check into its `failure`, and rewrites the remedies for pcs or crmsh. It never rejects. */
export async function awaitCheckReport(
  { subject }: CheckDefinition,
  pending: Promise<readonly CheckResultItem[]>,
  { files }: NodeFacts,
): Promise<CheckReport> {
  const translate = async (result: CheckResultItem) =>
    isFinding(result) ? { ...result, remedy: await adaptCommandsToNode(result.remedy, files) } : result;
  try {
    return { subject, results: await Promise.all((await pending).map(translate)) };
  } catch (error) {
    logError(error);
    return {
      subject,
      results: [],
      failure: getErrorMessage(error),
      ...(error instanceof InconclusiveCheckError && { cannotKnow: true }),
    };
  }
}

/** Returns one sentence for all checks that have failed for the same reason. */
export function describeFailedChecks(reports: readonly CheckReport[]): string[] {
  const alike = Map.groupBy(reports, ({ failure }) => failure);
  alike.delete(undefined);
  return [...alike].map(
    ([reason = '', failed]) => `not checked: ${failed.map(({ subject }) => subject).join(', ')} (${reason})`,
  );
}

const severities: readonly Finding['severity'][] = ['error', 'warning', 'note'];

/** Returns the findings, the worst first, and a note for the checks that have failed. */
export function listFindingsBySeverity(
  results: readonly CheckResultItem[],
  reports: readonly CheckReport[],
): Finding[] {
  const notes = describeFailedChecks(reports).map(createNotCheckedFinding);
  const all = [...results.filter(isFinding).map(stripBootEffect), ...notes];
  return all.toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

/** `onNote` gets a note for the checks that gave no answer. */
export async function findClusterObstacles(
  running: RunningNodeInfo,
  ports: Ports,
  signal: AbortSignal,
  onNote?: (note: Finding) => void,
): Promise<ClusterObstacle[]> {
  const { obstacles, failures = [] } = await checkRunningNode(running, ports, signal);
  if (signal.aborted) return obstacles;
  for (const note of listFindingsBySeverity([], failures)) onNote?.(note);
  return obstacles;
}

/** Each program of these checks has a shorter limit of its own. */
const clusterCheckTimeoutMs: Milliseconds = 60_000;

/** Runs the checks of a node whose daemons run. It never rejects. */
export async function checkRunningNode(
  running: RunningNodeInfo,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterCheckResult & { readonly byCheck: readonly ObstacleCheckResult[] }> {
  const selected = allNodeChecks.filter(check => 'examines' in check);
  const all = await Promise.all(
    selected.map(async ({ examines, subject }) => {
      try {
        const result = await withTimeout(examines(running, ports, signal), clusterCheckTimeoutMs, ports.clock, signal);
        if (result === timedOut) throw new Error(`no answer within ${formatDuration(clusterCheckTimeoutMs)}`);
        const obstacles = await Promise.all(result.obstacles.map(obstacle => translateRemedy(obstacle, ports)));
        return { ...result, obstacles, subject };
      } catch (error) {
        return { ...createNotCheckedResult(subject, error), subject };
      }
    }),
  );
  return {
    obstacles: all.flatMap(({ obstacles }) => obstacles),
    byCheck: all.map(({ subject, obstacles, failures = [] }) => ({
      subject,
      obstacles,
      isFinished: failures.length === 0,
    })),
    choices: all.flatMap(({ choices }) => choices),
    failCounts: all.flatMap(({ failCounts }) => failCounts),
    failures: all.flatMap(({ failures = [] }) => failures),
    dc: all.find(({ dc }) => dc)?.dc,
  };
}

async function translateRemedy(obstacle: ClusterObstacle, { files }: Ports): Promise<ClusterObstacle> {
  const { remedy, command } = obstacle;
  return {
    ...obstacle,
    remedy: await adaptCommandsToNode(remedy, files),
    ...(command !== undefined && { command: await adaptCommandsToNode(command, files) }),
  };
}
