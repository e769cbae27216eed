/** Names muster's own units. Each file in units/ explains its lines. */

export const bootUnit = 'muster.service';
/** At boot, the start jobs of the cluster daemons wait for this unit until muster stops it. */
export const gateUnit = 'muster-gate.service';
/** If muster cannot run, this unit starts the cluster (unless that is disabled), and then ends as failed. */
export const fallbackUnit = 'muster-fallback.service';
/**
 * Whenever the cluster starts, this unit requests the units whose start jobs muster removed from systemd's queue during
 * its wait.
 */
export const unparkUnit = 'muster-unpark.service';
/**
 * Lets muster notice `systemctl stop corosync` during its wait. That command stops this target even if corosync is not
 * running.
 */
export const waitingTarget = 'muster-waiting.target';
/** This unit starts muster-stop-order.target when pacemaker is up. */
export const stopOrderUnit = 'muster-stop-order.service';
/** systemd stops pacemaker before every unit that this target is ordered after. */
export const stopOrderTarget = 'muster-stop-order.target';

/** muster and units/muster-fallback exchange their files here. */
export const runFolder = '/run/muster';
/** muster-fallback.service writes into this file why it had to start the cluster in place of muster. */
export const fallbackNote = `${runFolder}/fallback`;
/**
 * muster writes this file when it stops corosync to undo its own start. The script units/muster-guard, which detects
 * crashes, then does not count that stop as a clean shutdown.
 */
export const ownStopNote = `${runFolder}/own-stop`;

/** Returns the path of the drop-in that muster writes for a unit from the prerequisites file. */
export const generatedDropIn = (unit: string): string => `/etc/systemd/system/${unit}.d/60-muster.conf`;
