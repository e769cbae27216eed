/** Reads the failed starts of resources on this node from the journal, which keeps them after a cleanup. */
import type { Milliseconds } from '../../lib/duration.ts';
import { stripCloneInstanceNumber } from '../pacemaker/crm-mon.ts';
import { pacemaker } from '../unit-names.ts';
import { buildJournalMatchesForUnitUsers } from './log-users.ts';
import type { LogPorts } from './unit-log.ts';

export interface FailedResourceStart {
  readonly resource: string;
  readonly node: string;
  /** The time on the monotonic clock. */
  readonly at: Milliseconds;
}

const startLogCommand = [
  ...['journalctl', '--boot', '--quiet', '--no-pager', '--output=short-monotonic'],
  ...[`_SYSTEMD_UNIT=${pacemaker}`, 'SYSLOG_IDENTIFIER=pacemaker-controld'],
];

/** Pacemaker 2.0 writes a success as `0 (ok)`. */
const failedStart = /^\[ *([\d.]+)\] \S+ \S+ +\w+: Result of start operation for (\S+) on (\S+): (?!ok|0 |cancel)/gim;

/** `until` is a time on the wall clock. It spares reading the journal of a long uptime. */
export async function readFailedResourceStarts(
  until: Milliseconds,
  { commands, files }: LogPorts,
  signal: AbortSignal,
): Promise<FailedResourceStart[]> {
  const argv = [
    ...startLogCommand,
    ...(await buildJournalMatchesForUnitUsers(pacemaker, files)),
    `--until=@${Math.ceil(until / 1000)}`,
  ];
  const { stdout } = await commands.run(argv, { timeout: 10_000, signal, maxOutput: 4 * 1024 * 1024 });
  return Array.from(stdout.matchAll(failedStart), ([, seconds, id = '', node = '']) => ({
    resource: stripCloneInstanceNumber(id),
    node,
    at: 1000 * Number(seconds),
  }));
}
