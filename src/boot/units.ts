/** Names muster's own units. Each file in units/ explains its lines. */

export const bootUnit = 'muster.service';
/** The jobs of the daemons wait behind this unit. */
export const gateUnit = 'muster-gate.service';
/** This unit starts the enabled cluster if muster cannot, and then fails. */
export const fallbackUnit = 'muster-fallback.service';
/** This unit requests the parked units when somebody starts the cluster. */
export const unparkUnit = 'muster-unpark.service';
/** This target stays active until somebody stops corosync, even a corosync that is down. */
export const waitingTarget = 'muster-waiting.target';
/** This unit starts muster-stop-order.target when pacemaker is up. */
export const stopOrderUnit = 'muster-stop-order.service';
/** systemd stops pacemaker before every unit that this target is ordered after. */
export const stopOrderTarget = 'muster-stop-order.target';

/** muster and units/muster-fallback exchange their files here. */
export const runFolder = '/run/muster';
/** The fallback writes here why it has stepped in. */
export const fallbackNote = `${runFolder}/fallback`;
/**
 * This file shows units/muster-guard that this stop of corosync is muster's own, and no orderly end of a working
 * cluster.
 */
export const ownStopNote = `${runFolder}/own-stop`;

/** Returns the path of the drop-in that muster writes for a unit from the prerequisites file. */
export const generatedDropIn = (unit: string): string => `/etc/systemd/system/${unit}.d/60-muster.conf`;
