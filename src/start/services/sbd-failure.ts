/** Decides whether another start can help when sbd has kept corosync or pacemaker from starting. */
import { buildJournalCommandForUntaggedLines, splitNonBlankLines, toUnixSeconds } from '../../cluster/logs/unit-log.ts';
import { getSbdStartDelay, querySbdMsgwait, sbdFencingMessageLogPattern } from '../../cluster/sbd.ts';
import { sbdUnits } from '../../cluster/unit-names.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { formatDuration } from '../../lib/duration.ts';
import { emptyDaemonEnvironment, readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';
import type { UnitDetails, UnitState } from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';

/**
 * Returns the reason if sbd has failed in a way that only an administrator can fix. muster then stops retrying, because
 * each retry lets corosync vote without pacemaker. Returns undefined otherwise, because a disk or a watchdog may still
 * appear.
 */
export async function explainPermanentSbdFailure(
  context: RunContext,
  inactiveDependencies: readonly UnitState[],
  since: Date,
): Promise<string | undefined> {
  const failed = inactiveDependencies.find(({ id, activeState }) => sbdUnits.includes(id) && activeState === 'failed');
  if (failed === undefined) return undefined;
  const { ports, stop } = context;
  const sbd = await ports.systemd.details(failed.id);
  if (sbd.service?.result === 'timeout') return explainStartTimeout(context, sbd);

  // Round the time down, because sbd starts with corosync and may have failed just before pacemaker's attempt began.
  const argv = await buildJournalCommandForUntaggedLines(sbd, toUnixSeconds(since), ports);
  const { stdout } = await ports.commands.run(argv, { timeout: 5000, signal: stop.signal });
  const isKeptOut = splitNonBlankLines(stdout).some(line => sbdFencingMessageLogPattern.test(line));
  return isKeptOut ? 'its disk holds a fencing message for this node' : undefined;
}

async function explainStartTimeout({ ports, stop }: RunContext, { service }: UnitDetails): Promise<string | undefined> {
  const { values } = await readDaemonEnvironmentFile('sbd', ports.files).catch(logErrorAndUse(emptyDaemonEnvironment));
  const setting = getSbdStartDelay(values);
  const delay = setting === 'msgwait' ? await querySbdMsgwait(values, ports.commands, stop.signal) : setting;
  const limit = service?.timeoutStartMs ?? Infinity;
  if (delay === undefined || delay < limit) return undefined;
  return `it waits ${formatDuration(delay)} before it starts (SBD_DELAY_START), and systemd gives it ${formatDuration(limit)}`;
}
