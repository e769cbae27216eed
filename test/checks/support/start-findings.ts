import type { NodeFacts } from '../../../src/checks/node-facts.ts';
import { ask, listFindings, settle } from '../../../src/checks/run.ts';
import { startChecks } from '../../../src/checks/start-checks.ts';
import type { Finding } from '../../../src/messages/findings.ts';

/** Runs the checks of a start on given facts, without a child process. */
export async function findings(node: NodeFacts): Promise<Finding[]> {
  const checked = await Promise.all(startChecks.map(row => settle(row, ask(row, node), node)));
  const results = checked.flatMap(check => check.results);
  return listFindings(results, checked);
}
