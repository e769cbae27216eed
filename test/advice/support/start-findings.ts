import type { NodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { awaitCheckReport, listFindingsBySeverity, runNodeCheck } from '../../../src/advice/checks/run.ts';
import { checksRunAtStartup } from '../../../src/advice/checks/startup-checks.ts';
import type { Finding } from '../../../src/lib/messages/findings/findings.ts';

/** Runs the checks of a start on given facts, without a child process. */
export async function findings(node: NodeFacts): Promise<Finding[]> {
  const checked = await Promise.all(
    checksRunAtStartup.map(row => awaitCheckReport(row, runNodeCheck(row, node), node)),
  );
  const results = checked.flatMap(check => check.results);
  return listFindingsBySeverity(results, checked);
}
