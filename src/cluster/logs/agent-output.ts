/** Reads from the journal what an agent printed when it failed without giving Pacemaker a reason. */
import { stripCloneInstanceNumber, type CrmMonStatus, type FailedResourceOperation } from '../pacemaker/crm-mon.ts';
import { pacemaker } from '../unit-names.ts';
import { buildJournalMatchesForUnitUsers } from './log-users.ts';
import { logQuotePrefixes, splitNonBlankLines, type LogPorts } from './unit-log.ts';

export const agentOutputJournalCommand = [
  ...['journalctl', '--boot', '--quiet', '--no-pager', '--output=cat', '--lines=5000', `_SYSTEMD_UNIT=${pacemaker}`],
  ...['SYSLOG_IDENTIFIER=pacemaker-controld', 'SYSLOG_IDENTIFIER=pacemaker-fenced'],
];

/** Each group is a part of a log line of Pacemaker that holds the output of an agent. */
const outputPatterns = [
  /(?<operation>\S+)@(?<node>\S+) output \[ (?<text>.*)/,
  // Pacemaker wrote this form before 2.1.3.
  /(?<nodeAndOperation>\S+):\d+ \[ (?<text>.*)/,
  /(?<fenceAgent>\S+)\[\d+\] stderr: \[ (?<text>.*)/,
];

interface LocalNodeStatus {
  readonly view: CrmMonStatus;
  /** The name of this node. Its journal has nothing of the agents on its peers. */
  readonly node: string;
}

/** Returns the failures, with the last line that their agent printed added to a bare reason. */
export async function addAgentOutputToFailures(
  failures: readonly FailedResourceOperation[],
  { view, node }: LocalNodeStatus,
  { commands, files }: LogPorts,
  signal: AbortSignal,
): Promise<readonly FailedResourceOperation[]> {
  const isWanted = (failure: FailedResourceOperation) => failure.isBare && failure.node === node;
  if (!failures.some(isWanted)) return failures;

  const argv = [...agentOutputJournalCommand, ...(await buildJournalMatchesForUnitUsers(pacemaker, files))];
  const { stdout } = await commands.run(argv, { timeout: 2000, signal, maxOutput: 4 * 1024 * 1024 });
  const outputs = splitNonBlankLines(stdout).flatMap(parseOutputLine);
  return failures.map(failure => {
    const lastLine = isWanted(failure)
      ? findLastLine(outputs.filter(output => belongsTo(failure, output, view)))
      : undefined;
    return lastLine === undefined
      ? failure
      : { ...failure, reason: `${failure.reason}; ${logQuotePrefixes.agent}${lastLine}` };
  });
}

type Output = Readonly<Partial<Record<string, string>>>;

function parseOutputLine(line: string): Output[] {
  if (!line.includes(' [ ')) return [];
  return outputPatterns.map(pattern => pattern.exec(line)?.groups).filter(groups => groups !== undefined);
}

function belongsTo(
  { operation, node, resource }: FailedResourceOperation,
  output: Output,
  { resources }: CrmMonStatus,
): boolean {
  if (output['operation'] !== undefined) return output['operation'] === operation && output['node'] === node;
  if (output['fenceAgent'] === undefined) return output['nodeAndOperation'] === `${node}-${operation}`;
  return resources.some(
    ({ id, agent }) => stripCloneInstanceNumber(id) === resource && agent === `stonith:${output['fenceAgent']}`,
  );
}

/** Pacemaker 2 logs all lines of an agent in one, with `\n` between them. */
function findLastLine(outputs: readonly Output[]): string | undefined {
  const lines = outputs.flatMap(({ text = '' }) => text.replace(/ ?\]\s*$/, '').split(String.raw`\n`));
  return lines.map(line => line.trim()).findLast(line => line !== '');
}
