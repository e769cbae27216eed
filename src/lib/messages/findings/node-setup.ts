/** The findings about how systemd, corosync and Pacemaker are set up on this node. */
import { defineErrorFinding, defineFinding, defineWarningFinding } from './entry.ts';

export const nodeSetupFindings = {
  autostart: defineFinding(
    {
      error: '',
      warning: 'before `muster install`, for a start script, and for a unit that only pulls the cluster in',
      note: 'if disabled daemons run for no known reason',
    },
    'Something can start corosync or pacemaker before the prerequisites are met. Either muster is not in front of them, or a script, a cron job, a timer or a restarting service starts them. muster cannot tell such a start from that of an administrator.',
    'Run `muster install`, which also disables a timer that only starts a daemon. Then switch a script off as the finding says. In another unit, replace `Requires=` or `Wants=` of the daemon with `After=`.',
  ),
  conflict: defineWarningFinding(
    'systemd starts a unit at boot that conflicts with a service of muster (`Conflicts=`). Usually only one of them runs, and the start of one stops the other. But if the boot drops a daemon for that unit, muster starts the daemon beside it. Packages enable booth-arbitrator, which belongs on a machine outside the cluster.',
    'Disable the unit with the command in the finding.',
  ),
  'corosync-conf-differs': defineWarningFinding(
    'A peer has a different corosync.conf, so the nodes may not join or may count votes differently. Only `muster plan` checks this, with pcs and the keys from `pcs host auth`.',
    'Compare the files with the command in the finding. On a node with the right file run `pcs cluster sync corosync`, then `pcs cluster reload corosync`.',
  ),
  'dc-deadtime': defineWarningFinding(
    'If all nodes boot together, the quorate ones fence every node they have not seen within `dc-deadtime` (20s by default). This node may wait longer than that for its prerequisites or its `stagger`.',
    'Set `wait_for_all: 1` under `quorum` in corosync.conf on all nodes (`two_node` implies it). Or set a longer `dc-deadtime`, which also delays a node that boots alone. If all prerequisites are optional, `stack: { followPeers: true }` is enough.',
  ),
  gap: defineFinding(
    { warning: '', note: 'for sbd with `wait_for_all`' },
    'Something delays pacemaker after corosync has started: a service between them in `services:`, a program in its `ExecStartPre=`, or a sleep of sbd (`SBD_DELAY_START`). Meanwhile this node votes but cannot act, and its peers may fence it.',
    'List the service after pacemaker, unless it is corosync-qdevice, or make its task a prerequisite. Leave dlm, lvmlockd and lvmlocks out of `services:`, because they may wait for the fencing of pacemaker. Replace a test in `ExecStartPre=` with a `command` prerequisite. A virtual machine may be back before its peers know that it was fenced: there keep `SBD_DELAY_START`, with `wait_for_all: 1` in corosync.conf. On slower hardware set it to `no`.',
  ),
  'guard-missing': defineFinding(
    { warning: '', error: 'with `afterUncleanShutdown: hold`' },
    'The file has `rejoin:`, but muster-guard.service is not installed, not enabled or not started yet. Nothing would notice a crash of this node.',
    'Run `muster install`. The guard starts with corosync, or now with `systemctl start muster-guard`.',
  ),
  'crash-loop': defineWarningFinding(
    'systemd has restarted a required service at least three times, the last time within two minutes. After a crash, a prerequisite counts only once it has stayed up for 5 s, so the next boot may wait for it.',
    'Read the journal of the service, and repair the cause. The warning ends after two minutes without a crash.',
  ),
  'corosync-enabled': defineWarningFinding(
    'This node has only crmsh, and corosync.service is enabled. crmsh leaves it so when it disables the cluster. If muster is then removed or cannot run, corosync boots without pacemaker.',
    'Run `systemctl disable corosync`. That stops nothing, and pacemaker still starts corosync.',
  ),
  'command-untrusted': defineWarningFinding(
    'muster runs a `command` as root. Another user can change its program or script, or a folder above it.',
    'Give the file and its folders to root. Or run it as its owner: `command: [runuser, -u, USER, --, PROGRAM]`.',
  ),
  nocluster: defineErrorFinding(
    'The kernel command line keeps a service from starting (`ConditionKernelCommandLine=`), as `nocluster` does for corosync. The node must not join the cluster during this boot, and `muster up` ends as `held`.',
    'Reboot without the parameter. In a container, the arguments of process 1 count.',
  ),
  'not-at-boot': defineFinding(
    { note: '', warning: 'for the set-up of an earlier muster', error: 'if muster.service should run and cannot' },
    'muster does not start the cluster at boot. muster.service is not installed, not enabled or refused by systemd, or the cluster is disabled on this node. That is right for a node that you start by hand. On a node that an earlier muster has set up, nothing steps in if muster cannot run.',
    'Run `muster install`. If the cluster is disabled: `systemctl enable pacemaker corosync`.',
  ),
  'mount-needs-cluster': defineWarningFinding(
    'A line of /etc/fstab is ordered after a daemon of the cluster. While the boot waits, so do remote-fs.target and logins. After `bootWait` the boot ends without the mount, and a service may start on its empty directory.',
    'Make the mount a resource of the cluster. Or give each unit that uses it `RequiresMountsFor=`, so that the unit starts with the cluster.',
  ),
  'program-missing': defineFinding(
    { error: '', warning: 'for the program of a `command:` prerequisite' },
    'muster needs a program that is not installed. The message says what for.',
    'Install the package in the finding. The program of a `command:` prerequisite may be on a disk that is mounted later, and then nothing is wrong.',
  ),
  'quorum-device': defineFinding(
    { warning: '', error: 'beside `two_node`' },
    'corosync.conf has a quorum device, but `services:` lacks corosync-qdevice, so nobody casts its vote. Or corosync-qdevice is listed and there is no device, so it exits and the run ends as `degraded`. corosync refuses a device beside `two_node`.',
    'List corosync-qdevice between corosync and pacemaker, or remove it. Without `services:`, muster does this by itself. With a device, remove `two_node` on all nodes.',
  ),
  'quorum-provider': defineErrorFinding(
    'corosync.conf has no `provider: corosync_votequorum` under `quorum`. corosync starts, but pacemaker never joins and restarts its controller every 30s.',
    'Add the line on all nodes, and with two nodes also `two_node: 1`. `pcs cluster setup` writes both.',
  ),
  'resource-enabled': defineFinding(
    { warning: '', note: 'for a clone' },
    'A unit is a resource of the cluster or runs the same program, and systemd also starts it at boot. If it already runs on another node, pacemaker by default stops both and starts one again.',
    'Disable the unit on all nodes with the command in the finding. This does not stop it.',
  ),
  'saved-text': defineFinding(
    { warning: '', error: 'for corosync.conf' },
    'A file looks right in an editor, but its own program misreads it. It may be UTF-16, begin with a byte order mark, or have no-break spaces from a web page. In /etc/default and /etc/sysconfig, a comment behind a value becomes part of the value. corosync does not start with such a file, and systemd ignores settings or mounts.',
    'Run the command in the finding, then `muster plan` again.',
  ),
  'sleep-drop-in': defineWarningFinding(
    'A drop-in delays a service with a sleep in `ExecStartPre=`. It slows every start, and before pacemaker it leaves a node that votes but cannot act.',
    'Declare what it waited for as a prerequisite, then remove the line. If it keeps a fenced virtual machine from returning too soon, set `rejoin: { pause: 60s }` first.',
  ),
  'too-old': defineFinding(
    { error: '', warning: 'for corosync' },
    'muster needs systemd 244 (239-61 on RHEL 8; the .deb asks for 247, that of Debian 11), corosync 2.4.5 and pacemaker 2.0.3, or newer. An older systemd refuses muster.service, and an older pacemaker cannot tell muster whether this node has joined.',
    'Upgrade the program in the message. Until then, do not run `muster install`.',
  ),
};
