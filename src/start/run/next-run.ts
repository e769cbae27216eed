/**
 * A boot may end a run while corosync is alone, and start the cluster again in the next one. muster's own stop of
 * corosync must then not hide somebody's stop of the cluster.
 */
import { getClusterStackState, type RunContext } from '../context/run-context.ts';
import { writeStopNote } from '../gate/stops/stop-notes.ts';
import type { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { stopLoneCorosync } from '../stop/lone-corosync.ts';
import type { ActiveRun } from './begin-run.ts';
import { willSystemdRestartMuster, type RunEnding } from './ending.ts';

export function leavesCorosyncToNextRun(context: RunContext, ending: RunEnding): boolean {
  const isContinued = willSystemdRestartMuster(context, ending) && !ending.lostSystemd;
  return isContinued && getClusterStackState(context) === 'corosync-alone';
}

/** Call this while the attempt still watches for stops, because only that watcher can tell muster's own from another. */
export async function prepareNextRun(
  activeRun: ActiveRun,
  ending: RunEnding,
  stopRequests: StopRequestWatcher,
): Promise<RunEnding> {
  const { context, diagnostics } = activeRun;
  const held = (await stopRequests.findStopOfRunningDaemon()) ?? (await stopRequests.checkForHoldUnlessOverruled());
  if (held) return held;

  void diagnostics.diagnose(ending);
  await stopLoneCorosync(activeRun, ending, unit => stopRequests.requestOwnStop(unit));
  const heldMeanwhile = await stopRequests.checkForHoldUnlessOverruled();
  if (heldMeanwhile) return heldMeanwhile;

  await writeStopNote('cut-off', context.identity.pid, context.ports.files);
  return { ...ending, keepsCorosync: true };
}
