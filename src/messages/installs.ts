import { exitsWith, failure, inProgress } from './entry.ts';

/** `muster install` and `muster uninstall`. They never start or stop a service. */
export const installMessages = {
  'install-in-progress': exitsWith(inProgress)(
    'nothing was done, because another muster install or uninstall is in progress; try again when it has finished',
    'Two installations at once could lose the list of units that were enabled before.',
    'Wait until it has finished, then repeat the command.',
  ),
  'not-built': failure(
    'muster runs from its source here, and only the built program can be installed: npm run build:exe, then dist/muster install',
    'The boot unit needs a program that works without the source tree.',
    'Build the program with `npm run build:exe`, then run `dist/muster install`.',
  ),
  'program-gone': failure(
    '{file}, the program that is running, was removed or replaced: put it back, or run the new one',
    'The program file was removed or replaced while it was running, so it cannot be copied.',
    'Put the file back, or run the new program.',
  ),
  'package-here': failure(
    'nothing was changed: a package has installed muster already ({file}); use that one: {command}; or remove the package first',
    'A package has installed muster under /usr, and you ran another copy. Units that this copy installs under /etc would override those of the package.',
    'Run `/usr/sbin/muster install`. Or first remove the package with `apt-get remove muster` or `dnf remove muster`.',
  ),
  'other-unit': failure(
    "nothing was changed: {file} overrides the package's unit and does not run {runs}: move your settings to a drop-in (systemctl edit {unit}), delete the file and install again",
    "A file under /etc overrides the package's unit. It is left from an installation by hand, is a mask, or is a unit of your own. A copy that still runs the package's program may stay.",
    'Move your settings to a drop-in with `systemctl edit UNIT`, delete the file, then run `/usr/sbin/muster install`.',
  ),
  'install-deadlock': failure(
    'nothing was changed, because this node would never start its cluster: {deadlock}; {remedy}',
    'A prerequisite waits for a unit that systemd starts only after muster.service. The cluster would never start at boot, so the present autostart was kept.',
    'Remove the ordering or the prerequisite, as the message says, then run `muster install`. See also `muster explain deadlock`.',
  ),
  'install-unusable': failure(
    'nothing was changed, because muster could not start the cluster on this node: {missing}; {remedy}, or remove it from services: in the prerequisites file',
    'A required service is missing, masked or broken, so muster would start nothing, and `muster install` disables what starts the cluster today. Often the service is pcsd, on a node without pcs.',
    'Do what the message says, then run `muster install`.',
  ),
  'unit-refused': failure(
    'systemd refuses {unit}: {reason}; nothing was enabled or disabled; fix the unit, then install again; see: systemctl cat {unit}',
    'systemd does not accept a unit of muster. Usually a drop-in is wrong, or this systemd is too old for a setting.',
    'Fix or remove the drop-in that `systemctl cat UNIT` shows, then run `muster install`.',
  ),
  'install-unfinished': failure(
    '{failure}; the steps above are done and no service was started or stopped; to continue, run the same command again',
    'A disk is full or read-only, or systemd refused a step. Every step can be interrupted safely, so this node still starts its cluster at boot.',
    'Fix what the message names, then repeat the command.',
  ),
  'install-record': failure(
    '{file}, the list of units that were enabled before muster, cannot be read: restore it from a backup, or move it away and enable those units by hand',
    'The list is damaged. `muster uninstall` needs it to restore the previous autostart.',
    'Restore the file from a backup. Or move it away and enable the units that it names by hand.',
  ),
  'still-enabled': failure(
    'muster is installed, but {units} could not be disabled and will start at boot without waiting for anything; to see why: muster plan',
    'A link under /usr/lib/systemd or /run, or a drop-in of a target, starts the unit at boot. `systemctl disable` does not remove these.',
    'Run `muster plan`. Its finding `autostart` names what starts the unit, so that you can remove it.',
  ),
  'install-failed': failure(
    'nothing was changed: {reason}',
    'The system reported an error before the first step.',
    'Fix what the message names, then repeat the command.',
  ),
};
