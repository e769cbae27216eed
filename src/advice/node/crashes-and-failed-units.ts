/** Finds the failed units and the earlier crashes of this node, which often explain a problem of the cluster. */
import { adaptCommandsToNode, previousBootLogCommand } from '../../cluster/remedies.ts';
import type { Config } from '../../config/config.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { joinNames, maxListedNames } from '../../lib/text/phrasing.ts';
import { countCrashes } from '../../start/rejoin/crash-records.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';

/** Returns the failed units. It leaves out muster's own and those that are `known`, which are reported elsewhere. */
export async function listOtherFailedUnits(
  known: readonly string[],
  { systemd }: Pick<Ports, 'systemd'>,
): Promise<string[]> {
  const failed = await systemd.failedUnits();
  return failed.filter(unit => !known.includes(unit) && !isMusterUnit(unit)).toSorted();
}

const minCrashesToWarn = 2;

/** Only the warning needs the command that fits this node, and the search for it reads /var/log, which may hang. */
export async function findLastBootCommand(crashes: number, files: Ports['files']): Promise<string> {
  return crashes < minCrashesToWarn ? previousBootLogCommand : adaptCommandsToNode(previousBootLogCommand, files);
}

/** Returns a warning if the node has crashed at least twice in a row. */
export function describeRepeatedCrashes(
  crashes: number,
  maxUncleanBoots: number | undefined,
  lastBootCommand = previousBootLogCommand,
): Finding | undefined {
  if (crashes < minCrashesToWarn) return undefined;
  const message = `this node has crashed, was fenced or lost power ${crashes} times in a row`;
  const limit =
    maxUncleanBoots === undefined
      ? 'to end a fence loop, add `rejoin: { maxUncleanBoots: 2 }` to the prerequisites file'
      : `muster holds it after more than ${maxUncleanBoots} (maxUncleanBoots)`;
  return {
    code: 'crashes-in-a-row',
    severity: 'warning',
    message,
    remedy: `to find out why: ${lastBootCommand}; ${limit}`,
  };
}

/** Returns the evidence for the report of a run. It has no log lines, because every user can read that report. */
export async function findCrashesAndFailedUnits(
  { rejoin, services }: Config,
  hasProblem: boolean,
  ports: Ports,
): Promise<Finding[]> {
  const crashCount = await countCrashes(ports.files);
  const lastBootCommand = await findLastBootCommand(crashCount, ports.files);
  const crashes = describeRepeatedCrashes(crashCount, rejoin.maxUncleanBoots, lastBootCommand);
  const found = crashes ? [crashes] : [];
  if (!hasProblem) return found;

  const serviceUnits = services.map(({ unit }) => unit);
  const failed = await listOtherFailedUnits(serviceUnits, ports);
  if (failed.length === 0) return found;

  const message = `${joinNames(failed, maxListedNames)} ${failed.length === 1 ? 'has' : 'have'} failed in this boot`;
  return [
    ...found,
    { code: 'failed-units', severity: 'note', message, remedy: 'see the last line of each: muster status' },
  ];
}
