import type { NodeFacts } from '../../../src/checks/node-facts.ts';
import { awaitCheckReport, listFindingsBySeverity, runNodeCheck } from '../../../src/checks/run.ts';
import { checksRunAtStartup } from '../../../src/checks/start-checks.ts';
import type { Finding } from '../../../src/messages/findings.ts';

/** Runs the checks of a start on given facts, without a child process. */
export async function findings(node: NodeFacts): Promise<Finding[]> {
  const checked = await Promise.all(
    checksRunAtStartup.map(row => awaitCheckReport(row, runNodeCheck(row, node), node)),
  );
  const results = checked.flatMap(check => check.results);
  return listFindingsBySeverity(results, checked);
}
