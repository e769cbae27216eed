/**
 * Defines the names of the systemd units that muster installs, and the paths of their files. The unit files are in
 * units/.
 */

export const musterServiceUnit = 'muster.service';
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
 * Lets muster notice `systemctl stop` of a daemon during its wait. That command stops this target even if the daemon is
 * not running.
 */
export const musterWaitingTarget = 'muster-waiting.target';
/** Any request for a daemon starts this target, even one that merges with a queued job. A boot does not. */
export const startRequestedTarget = 'muster-requested.target';
/** This target is active while the gate is meant to be shut. If the gate ends meanwhile, it parks the jobs behind it. */
export const musterBootTarget = 'muster-boot.target';
/** Before a late start of the cluster, this unit makes systemd skip the oneshots that the boot has finished. */
export const skipOneshotsUnit = 'muster-once.service';
/** After a late start of the cluster, this unit restarts the failed units that come after a boot target. */
export const catchUpUnit = 'muster-catch-up.service';
/**
 * This unit starts muster-stop-order.target once pacemaker is up. That target makes systemd stop pacemaker before
 * storage and network at shutdown.
 */
export const stopOrderUnit = 'muster-stop-order.service';
/**
 * While this target is active, a shutdown stops pacemaker before the storage and network units in the target's After=.
 */
export const stopOrderTarget = 'muster-stop-order.target';
/** The prefix of the stop markers, which are targets that record the stop of a waiting unit. */
export const stopMarkerPrefix = 'parked-by-muster@';

/** muster and units/muster-fallback exchange their files here. */
export const musterRunFolder = '/run/muster';
/** muster-fallback.service writes into this file why it had to start the cluster in place of muster. */
export const fallbackReasonPath = `${musterRunFolder}/fallback`;
/**
 * muster writes this file when it stops corosync to undo its own start. The script units/muster-guard, which detects
 * crashes, then does not count that stop as a clean shutdown.
 */
export const ownStopFlagPath = `${musterRunFolder}/own-stop`;

/** Has the last time at which corosync became active, in microseconds. Until that changes, units/muster-guard counts no crash. */
export const trialFlagPath = `${musterRunFolder}/trial`;
/** This folder has the notes by which later runs and the fallback judge a stop of the cluster. */
export const stopNotesFolder = `${musterRunFolder}/stops`;
/** Version 0.4.0 and its fallback write here up to which time no stop counts. They may run on after an upgrade. */
export const oldDismissedStopPath = `${musterRunFolder}/no-order`;

/** An upgrade may leave muster-starts.target of earlier versions loaded. units/muster-fallback has the same list. */
const ownUnits: ReadonlySet<string> = new Set([
  ...[
    musterServiceUnit,
    gateUnit,
    fallbackUnit,
    unparkUnit,
    skipOneshotsUnit,
    catchUpUnit,
    stopOrderUnit,
    'muster-guard.service',
  ],
  ...[
    musterWaitingTarget,
    startRequestedTarget,
    musterBootTarget,
    stopOrderTarget,
    'muster-wanted.target',
    'muster-starts.target',
  ],
]);

/** True for the units that muster installs. A site may have others that begin with `muster-`. */
export const isMusterUnit = (unit: string): boolean => ownUnits.has(unit) || unit.startsWith(stopMarkerPrefix);

/**
 * The transient unit that keeps the order after a service which passes the gate. It shares the prefix of the checks, so
 * one drop-in exempts both from the settings for all services.
 */
export const orderHolderPrefix = 'muster-look-at-';
/** The transient unit that keeps the order through a boot target, if muster parks units at the start of the cluster. */
export const targetHolderName = (target: string): string => `${orderHolderPrefix}${target}.service`;

/** Returns the path of the drop-in that muster writes for a unit from the prerequisites file. */
export const generatedDropInPath = (unit: string): string => `/etc/systemd/system/${unit}.d/60-muster.conf`;

/** Also true for those of earlier versions, and for those that a wait leaves in /run. */
export const isDropInOfMuster = (path: string): boolean => /\/([567]0|71)-muster(-once)?\.conf$/.test(path);

/** `muster install` lists in this file what it has written and disabled. */
export const installRecordPath = '/var/lib/muster/install.json';
