/** The messages of commands that change this node. */
import { defineFailureMessage, defineMessageWithExit, defineNotice } from './entry.ts';
import { exitStatus } from './exit-status.ts';

export const nodeChangeMessages = {
  // These messages come from runs, and from commands that change the cluster on this node.
  'file-invalid': defineMessageWithExit(exitStatus.invalidFile)(
    '{problems} in the prerequisites file: nothing was done',
    'The prerequisites file has errors. Each one is printed above the message with file, line and column. muster never uses part of an invalid file.',
    'Fix them all, then check with `muster plan`. `muster explain` also knows the code that stands behind each place.',
  ),
  'last-valid-used': defineNotice(
    'the prerequisites file has {problems}, so this boot uses the last valid one; see: muster check',
    'The file was changed since its last use and now has an error, or it was deleted. This boot uses the version of the last run, `muster install` or `muster plan --fix`, which muster keeps in `/var/lib/muster/last-valid.json`.',
    'Fix the file before the next boot. `muster check` shows all problems.',
  ),
  'cluster-disabled': defineNotice(
    'the cluster is disabled on this node, so muster does not start it; to enable it: {command}',
    'Somebody has disabled pacemaker.service, by itself or with the whole cluster. muster.service then stops without a run.',
    'To start the cluster at each boot, enable it again. To start it only now, run `muster up`.',
  ),
  'other-role': defineNotice(
    '{unit} is enabled in the place of the daemons of the file, so muster cannot start this node; see: muster plan',
    'A cluster node has become a remote node, or the reverse, but `services` still has the daemons of its former role. muster.service then stops without a run. systemd starts that daemon without the prerequisites and the rejoin guard, unless the file has `fallback: hold`.',
    'List the daemons of the new role in `services`, and run `muster install`.',
  ),
  'drop-ins-unwritten': defineNotice(
    'muster could not bring its drop-ins up to date with the file, so the stop order may be out of date: {reason}',
    'Each run writes the stop order and the settings of the fallback below /etc/systemd/system. That folder is full or read-only, or systemd did not answer.',
    'Fix what the message names, then run `muster plan --fix`.',
  ),
  'usual-services': defineNotice(
    'the prerequisites file is invalid, so muster stops the default services only: {units}; others in the file keep running',
    '`muster down` found errors in the prerequisites file and does not wait until they are fixed.',
    'Fix the file. `muster status` then shows the services that only the file names. They still run.',
  ),
  'would-not-return': defineNotice(
    'this node would not start its cluster again by itself, or would harm its peers; the stop continues',
    '`muster down` has found that the next boot would wait for a prerequisite, hold this node, start nothing, or take a disk or service that a peer uses.',
    'Follow the lines under the message before you reboot. `muster plan` checks it again.',
  ),
  'scenario-invalid': defineMessageWithExit(exitStatus.invalidFile)(
    '{problems} in the scenario: nothing was rehearsed',
    'The scenario has errors, or names something that is not in the prerequisites file. Each problem is printed above the message.',
    'Fix them. `muster schema scenario` prints a schema for your editor.',
  ),
  'run-in-progress': defineMessageWithExit(exitStatus.inProgress)(
    'nothing was done, because another run is in progress ({holder}); see: muster status',
    'Only one run at a time may start or stop the cluster. The lock ends with the process in the message.',
    '`muster status` shows what the run waits for, and `muster skip NAME` ends the wait for one prerequisite. `systemctl stop muster` ends the wait of a boot and stops no cluster.',
  ),
  'run-awaited': defineNotice(
    'another run is in progress ({holder}); the run of this boot starts when it has finished',
    'muster.service was started while `muster up` was running by hand. During a `muster down` it ends with `run-in-progress` instead.',
    'Nothing. `systemctl stop muster` ends the wait.',
  ),
  'hung-run-killed': defineNotice(
    'the other run ({holder}) has been silent for 2min, so muster.service kills it and continues the boot',
    'muster.service waited for a `muster up` or `muster release` by hand, and that command froze. Usually its terminal took no more output, as after Ctrl-S or a lost connection.',
    'Nothing. `muster status` shows what the node waits for.',
  ),
  'boot-run-put-off': defineNotice(
    'muster.service, which was waiting ({holder}), lets this run go first and continues afterwards',
    '`muster up` or `muster release` was run while muster.service waited for prerequisites. Afterwards muster.service continues, unless the run by hand tried to start the cluster and failed.',
    'Nothing.',
  ),
  'boot-run-ended': defineNotice(
    'muster.service has stopped waiting, so the cluster does not start by itself in this boot; to start it: muster up',
    '`muster down` was run while muster.service waited. A cluster that you stopped must not start because a disk appears.',
    'Run `muster up`, or `systemctl start muster` to wait again. The next boot starts the cluster as usual.',
  ),
  'lock-untried': defineFailureMessage(
    'nothing was done, because muster could not check whether another run is in progress: {reason}',
    '/run is full or read-only, or the program `flock` (package util-linux) is missing. Two runs at once could harm the cluster, so none started.',
    'Fix what the message names. Check with `df /run` and `flock --version`. At boot muster.service keeps trying by itself until it works.',
  ),
  'no-run': defineFailureMessage(
    'there is nothing to skip, because no run is in progress ({last}); to start one without {name}: muster up --without {name}',
    '`muster skip` needs a run that is waiting.',
    'Start a run that does not wait for this prerequisite, with the command in the message.',
  ),
  'run-replaced': defineFailureMessage(
    'the run ended before it confirmed the skip, and a new one has started; see what it waits for: muster status',
    'The run ended before it confirmed the skip, and another one started. The skip was for the first run only.',
    'See `muster status`. Skip again if the new run waits for the same prerequisite.',
  ),
  'skip-too-late': defineFailureMessage(
    'the run no longer waits for {names}, so nothing was skipped; see: muster status',
    'All prerequisites were met or given up, so the run has moved on to the services.',
    'Nothing. To leave a prerequisite out of the next run, use `muster up --without NAME`.',
  ),
  'skip-refused': defineFailureMessage(
    '{names}: not skipped, because {state}',
    'The run ended before it confirmed the skip, for the reason in the message.',
    'Start a run that does not wait for it: `muster up --without NAME`.',
  ),
  'skip-ignored': defineFailureMessage(
    'the run (process {pid}) did not react to the skip within 5s: {state}; see: muster status',
    'The run exists but did not react within 5s. It hangs, is suspended, or is an older muster.',
    'See `muster status`, then look at the process with `ps -o pid,stat,args -p PID`.',
  ),
  'skip-unwritable': defineFailureMessage(
    'nothing was skipped, because {file} cannot be written: {reason}',
    '`muster skip` writes a file under /run/muster, and /run is full or read-only.',
    'Check `df /run` and `findmnt -T /run/muster`.',
  ),
  'nothing-to-skip': defineNotice(
    '{why}',
    'The prerequisite is already met, was skipped before, or was given up. Other names on the same command line are still skipped.',
    'Nothing.',
  ),
  'release-unwritable': defineFailureMessage(
    'this node is still held, because {folder} cannot be written: {reason}',
    'The release must be on the disk, so that the next boot knows about it. The disk is full, read-only or broken.',
    'Check `df /var/lib/muster/guard` and `findmnt -T /var/lib/muster/guard`, then run `muster release` again.',
  ),
  'released-not-started': defineFailureMessage(
    '{released}, but {unit} was not started: {reason}; start it with: muster up',
    'The node may join the cluster again, but systemd did not start muster.service.',
    'Run `muster up`. If muster.service is not installed, run `muster install`.',
  ),
  'would-harm': defineFailureMessage(
    'nothing is {done}, because it would harm the cluster:',
    'Stopping or restarting now would harm the cluster. Each reason below the message has a code of its own.',
    'Follow the advice at each reason. `muster down --force` stops the node anyway.',
  ),
  'resources-would-stop': defineNotice(
    'the other nodes would not take over everything:',
    "Pacemaker's scheduler has simulated the stop of this node, and some resources ended without a node or a primary.",
    'Follow the advice under the message first. On a terminal muster asks, and `muster down --strict` refuses.',
  ),
  'scheduler-silent': defineNotice(
    'muster cannot tell which resources would stop, because {reason}',
    "`muster down` has asked Pacemaker's scheduler, and got no answer. Only `--strict` refuses then.",
    'Watch the resources with `crm_mon` on another node.',
  ),
  'stop-declined': defineFailureMessage(
    'nothing was stopped: the answer was not yes',
    'The stop would cost resources. Only `y` and `yes` mean yes.',
    'Let another node take them, or run `muster down --force`.',
  ),
  'harm-overridden': defineNotice(
    '--force was given, so muster continues although:',
    '`--force` was given, so muster prints the reasons and stops the node anyway.',
    'Watch the cluster with `crm_mon` on another node.',
  ),
  'recover-would-wait': defineFailureMessage(
    'nothing was restarted, because corosync would then wait for unmet prerequisites: {unmet}; see: muster check',
    'A stopped corosync would have to wait for its prerequisites, and this node would stay out of the cluster until then.',
    'Run `muster check`, fix what is unmet, then repeat the command.',
  ),
  'needs-reboot': defineFailureMessage(
    'nothing was started, because {message}; {remedy}',
    'The kernel has lockspaces that no dlm_controld serves. The agent of dlm resets a node on which it finds one.',
    'Reboot this node. See `muster explain lockspace-abandoned`.',
  ),
  'resume-failed': defineFailureMessage(
    '{unit} is suspended and could not be resumed: {reason}; see: systemctl status {unit}',
    'The daemon was suspended (SIGSTOP), and systemd could not resume it (SIGCONT).',
    'See `systemctl status UNIT`. To resume it by hand: `systemctl kill --signal=SIGCONT UNIT`.',
  ),
  'fell-meanwhile': defineFailureMessage(
    'pacemaker shut down after it was resumed, as it does when its peers have fenced this node, so nothing was started; on another node: stonith_admin --history "*"; if this node may rejoin: muster up',
    'While the daemons of this node were suspended, its peers considered it lost and, with fencing, had it fenced. pacemaker learns this when it resumes, and shuts down. A start now could run resources twice.',
    'First find out on another node what happened to this one: `stonith_admin --history "*"`. Then run `muster up` if it may rejoin.',
  ),
  'stop-failed': defineFailureMessage(
    '{unit} did not stop: {detail}; nothing more is stopped; see: systemctl status {unit}',
    "systemd refused the stop, the stop failed, or it took longer than the unit's `TimeoutStopSec=`. muster kills nothing, and never stops corosync under a running pacemaker.",
    'See `systemctl status UNIT` and `journalctl -b -u UNIT`. pacemaker waits for its resources to stop: `crm_mon -1`.',
  ),
  'stop-interrupted': defineMessageWithExit(exitStatus.sigterm)(
    'muster was interrupted, but the stop already requested continues; to {goal}: {command}',
    'Ctrl-C or SIGTERM ended muster. systemd still carries out the stop that was requested.',
    '`systemctl list-jobs` shows that stop. The command in the message stops the rest, or after `--recover` starts the services again.',
  ),
  'suspend-refused': defineNotice(
    'Ctrl-Z is ignored until {end}: it could keep this node down or leave corosync without pacemaker, and the peers might fence it',
    'Ctrl-Z was pressed during a stop, after pacemaker had failed to start, or in a run that muster.service waits for. A suspended muster could leave corosync running without pacemaker, or keep the boot from starting the cluster.',
    'Use another terminal. If your run has taken over from a boot, Ctrl-C hands the wait back.',
  ),
  'restart-declined': defineFailureMessage(
    'nothing was done: the answer was not yes',
    'Only `y` and `yes` mean yes. Ctrl-C and the end of the input mean no.',
    'Nothing was changed. Repeat the command to restart.',
  ),
  'cluster-unseen': defineFailureMessage(
    'the cluster cannot be seen from this node: {reason}; ask on a node where pacemaker runs: muster status --cluster',
    '`crm_mon` gives no answer on this node. pacemaker is down, has not joined, hangs, or does not answer this user.',
    'Ask on a node where pacemaker runs. On this node, see `systemctl status corosync pacemaker`.',
  ),
  bug: defineFailureMessage(
    'this is a bug in muster; report it with these lines: {trace}',
    'muster met a case that it cannot handle. It leaves running services and the jobs of systemd alone.',
    'Send the lines and `muster --version` to the people from whom you have muster: its repository, or your packager. `muster up` can be repeated: it keeps what is already done.',
  ),
  'result-unwritten': defineNotice(
    'the output could not be written, so even a successful command exits with 1: {reason}',
    'stdout is a full disk or a broken device. The command itself was carried out, but its output is incomplete, so an exit status of 0 becomes 1.',
    'Free some space. `muster report` shows the result of a run again.',
  ),
  'init-invalid': defineFailureMessage(
    'nothing was written, because muster init made an invalid file, which is a bug in muster: {problems}',
    '`muster init` made a file from the configuration of this node that muster itself would reject.',
    'Report the message. `muster install` writes a starter file instead.',
  ),

  // These messages come from `muster install` and `muster uninstall`, which never start or stop a service.
  'install-in-progress': defineMessageWithExit(exitStatus.inProgress)(
    'nothing was done, because another muster install or uninstall is in progress; try again when it has finished',
    'Two installations at once could lose the list of units that were enabled before.',
    'Wait until it has finished, then repeat the command.',
  ),
  'not-built': defineFailureMessage(
    'muster runs from its source here, and only the built program can be installed: npm run build:exe, then dist/muster install',
    'The boot unit needs a program that works without the source tree.',
    'Build the program with `npm run build:exe`, then run `dist/muster install`.',
  ),
  'program-gone': defineFailureMessage(
    '{file}, the program that is running, was removed or replaced: put it back, or run the new one',
    'The program file was removed or replaced while it was running, so it cannot be copied.',
    'Put the file back, or run the new program.',
  ),
  'package-here': defineFailureMessage(
    'nothing was changed: a package has installed muster already ({file}); use that one: {command}; or remove the package first',
    'A package has installed muster under /usr, and you ran another copy. Units that this copy installs under /etc would override those of the package.',
    'Run `/usr/sbin/muster install`. Or first remove the package with `apt-get remove muster` or `dnf remove muster`.',
  ),
  'other-unit': defineFailureMessage(
    "nothing was changed: {file} overrides the package's unit and does not run {runs}: move your settings to a drop-in: systemctl edit {unit}; delete the file, and install again",
    "A file under /etc overrides the package's unit. It is left from an installation by hand, is a mask, or is a unit of your own. A copy that still runs the package's program may stay.",
    'Move your settings to a drop-in with `systemctl edit UNIT`, delete the file, then run `/usr/sbin/muster install`.',
  ),
  'install-deadlock': defineFailureMessage(
    'nothing was changed, because this node would never start its cluster: {deadlock}; {remedy}',
    'A prerequisite waits for a unit that systemd starts only after muster.service. The cluster would never start at boot, so the present autostart was kept.',
    'Remove the ordering or the prerequisite, as the message says, then run `muster install`. See also `muster explain deadlock`.',
  ),
  'install-unusable': defineFailureMessage(
    'nothing was changed, because muster could not start the cluster on this node: {missing}; {remedy}',
    'A service that the cluster needs is missing, masked or broken, or the file is meant for the other role, member or remote node. muster would start nothing, and keep back what starts today.',
    'Do what the message says, then run `muster install`.',
  ),
  'unit-refused': defineFailureMessage(
    'systemd refuses {unit}: {reason}; nothing was enabled or disabled; fix the unit, then install again; see: systemctl cat {unit}',
    'systemd does not accept a unit of muster. Usually a drop-in is wrong, or this systemd is too old for a setting.',
    'Fix or remove the drop-in that `systemctl cat UNIT` shows, then run `muster install`.',
  ),
  'install-unfinished': defineFailureMessage(
    '{failure}; the steps above are done and no service was started or stopped; to continue, run the same command again',
    'A disk is full or read-only, or systemd refused a step. Every step can be interrupted safely, so this node still starts its cluster at boot.',
    'Fix what the message names, then repeat the command.',
  ),
  'install-record': defineFailureMessage(
    '{file}, the list of units that were enabled before muster, cannot be read: restore it from a backup, or move it away and enable those units by hand',
    'The list is damaged. `muster uninstall` needs it to restore the previous autostart.',
    'Restore the file from a backup. Or move it away and enable the units that it names by hand.',
  ),
  'still-enabled': defineFailureMessage(
    'muster is installed, but {units} could not be disabled and will start at boot without waiting for anything; to see why: muster plan',
    'A link under /usr/lib/systemd or /run, or a drop-in of a target, starts the unit at boot. `systemctl disable` does not remove these.',
    'Run `muster plan`. Its finding `autostart` names what starts the unit, so that you can remove it.',
  ),
  'install-failed': defineFailureMessage(
    'nothing was changed: {reason}',
    'The system reported an error before the first step.',
    'Fix what the message names, then repeat the command.',
  ),
};
