/** Selects the checks that a verb can afford, and runs them. */
import type { Running } from '../cluster/evidence.ts';
import { forThisNode } from '../cluster/remedies.ts';
import { timedOut, within } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Finding, Obstacle } from '../messages/findings.ts';
import { notChecked } from '../messages/not-checked.ts';
import { CannotKnowError } from '../outlook/owners.ts';
import type { Ports } from '../ports.ts';
import { unchecked } from './cluster/obstacles.ts';
import type { Examined } from './cluster/resources/examine.ts';
import { checks, type Row, type Tools } from './list.ts';
import type { NodeFacts } from './node-facts.ts';
import type { Outcome } from './outcome.ts';
import { isFinding, withoutEffect, type Checked, type Result } from './result.ts';
import type { FoundObstacles } from './standing-alarms.ts';

/** Runs all checks that need neither root nor a running cluster. */
export function findingsByHand(node: NodeFacts, tools: Tools): Promise<Finding[]> {
  return collectFindings(checks, node, tools);
}

/** Runs the checks that explain why the named prerequisites cannot be met at boot. */
export async function prerequisiteFindings(
  names: readonly string[],
  node: NodeFacts,
  tools: Tools,
): Promise<Finding[]> {
  const explaining = checks.filter(({ explains }) => explains);
  const found = await collectFindings(explaining, node, tools);
  return found.filter(({ prerequisite }) => prerequisite === undefined || names.includes(prerequisite));
}

async function collectFindings(selected: readonly Row[], node: NodeFacts, tools: Tools): Promise<Finding[]> {
  const reports = await Promise.all(selected.map(check => settle(check, ask(check, node, tools), node)));
  const results = reports.flatMap(report => report.results);
  return listFindings(results, reports);
}

export async function ask(check: Row, node: NodeFacts, tools?: Tools): Promise<readonly Result[]> {
  if ('advises' in check) return check.advises(node, tools);
  return 'decides' in check ? resultsOf(await check.decides(node, tools), check) : [];
}

/** The verdict reads only results, so a check that has not passed must leave one that rules out "starts". */
export function resultsOf({ status, results }: Outcome, { subject }: Pick<Row, 'subject'>): readonly Result[] {
  const isExplained = results.some(result => 'doubt' in result || 'nextBoot' in result);
  return status === 'passed' || isExplained ? results : [...results, { doubt: `not checked: ${subject}` }];
}

/** Turns an error of the check into its `failure`, and rewrites the remedies for pcs or crmsh. It never rejects. */
export async function settle(
  { subject }: Row,
  pending: Promise<readonly Result[]>,
  { files }: NodeFacts,
): Promise<Checked> {
  const translate = async (result: Result) =>
    isFinding(result) ? { ...result, remedy: await forThisNode(result.remedy, files) } : result;
  try {
    return { subject, results: await Promise.all((await pending).map(translate)) };
  } catch (error) {
    logError(error);
    return {
      subject,
      results: [],
      failure: messageOf(error),
      ...(error instanceof CannotKnowError && { cannotKnow: true }),
    };
  }
}

/** Returns one sentence for all checks that have failed for the same reason. */
export function describeFailures(reports: readonly Checked[]): string[] {
  const alike = Map.groupBy(reports, ({ failure }) => failure);
  alike.delete(undefined);
  return [...alike].map(
    ([reason = '', failed]) => `not checked: ${failed.map(({ subject }) => subject).join(', ')} (${reason})`,
  );
}

const severities: readonly Finding['severity'][] = ['error', 'warning', 'note'];

/** Returns the findings, the worst first, and a note for the checks that have failed. */
export function listFindings(results: readonly Result[], reports: readonly Checked[]): Finding[] {
  const notes = describeFailures(reports).map(notChecked);
  const all = [...results.filter(isFinding).map(withoutEffect), ...notes];
  return all.toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

/** `onNote` gets a note for the checks that gave no answer. */
export async function findObstacles(
  running: Running,
  ports: Ports,
  signal: AbortSignal,
  onNote?: (note: Finding) => void,
): Promise<Obstacle[]> {
  const { obstacles, failures = [] } = await examineRunningNode(running, ports, signal);
  if (signal.aborted) return obstacles;
  for (const note of listFindings([], failures)) onNote?.(note);
  return obstacles;
}

/** Each program of these checks has a shorter limit of its own. */
const clusterCheckTimeoutMs: Milliseconds = 60_000;

/** Runs the checks of a node whose daemons run. It never rejects. */
export async function examineRunningNode(
  running: Running,
  ports: Ports,
  signal: AbortSignal,
): Promise<Examined & { readonly byCheck: readonly FoundObstacles[] }> {
  const selected = checks.filter(check => 'examines' in check);
  const all = await Promise.all(
    selected.map(async ({ examines, subject }) => {
      try {
        const result = await within(examines(running, ports, signal), clusterCheckTimeoutMs, ports.clock, signal);
        if (result === timedOut) throw new Error(`no answer within ${formatDuration(clusterCheckTimeoutMs)}`);
        const obstacles = await Promise.all(result.obstacles.map(obstacle => translateRemedy(obstacle, ports)));
        return { ...result, obstacles, subject };
      } catch (error) {
        return { ...unchecked(subject, error), subject };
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

async function translateRemedy(obstacle: Obstacle, { files }: Ports): Promise<Obstacle> {
  const { remedy, command } = obstacle;
  return {
    ...obstacle,
    remedy: await forThisNode(remedy, files),
    ...(command !== undefined && { command: await forThisNode(command, files) }),
  };
}
