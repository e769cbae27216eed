/** Defines and explains the findings: problems of the node or of muster.yaml that `muster plan` and runs report. */
import type { Explanation } from './entry.ts';

/**
 * An `error` keeps muster from starting the cluster properly. A `warning` may delay the start or sometimes prevent it. A
 * `note` only informs.
 */
type Severity = 'error' | 'warning' | 'note';

/** The codes whose entry below lists this severity. */
type CodeWith<Wanted extends Severity> = {
  [Code in FindingCode]: Wanted extends (typeof findings)[Code]['severities'][number] ? Code : never;
}[FindingCode];

export type WarningCode = CodeWith<'warning'>;

/** A problem of this node or its file. Its code is stable, and its severity is one that the entry below lists. */
export type Finding = Words & { [One in Severity]: { readonly code: CodeWith<One>; readonly severity: One } }[Severity];

interface Words {
  readonly message: string;
  readonly remedy: string;
  /** The prerequisite that this problem makes impossible to meet at boot, even if it is met now. */
  readonly prerequisite?: string;
}

export type FindingCode = keyof typeof findings;

/**
 * A problem that keeps a running cluster from doing its work. `muster status` and reports name it in their first line,
 * after `READY, but`.
 */
export type Obstacle = Finding & {
  /** The words that follow `READY, but` in the first line of `muster status` or of a report. */
  readonly effect: string;
  /** True if this problem keeps pacemaker's resources from starting. */
  readonly blocks: boolean;
  /**
   * The ids of the pacemaker resources that cannot run on any node because of this problem. Resources that merely
   * depend on them are not listed.
   */
  readonly resources?: readonly string[];
  /** The resources that this node could not take over, each followed by the ids of its groups and clones. */
  readonly notHere?: readonly (readonly string[])[];
  /** Likewise the resources that serve on no node: they are stopped or blocked, or lack their primary. */
  readonly unserved?: readonly (readonly string[])[];
  /** The main command of the remedy, for the one-line output of monitoring, which has no room for all steps. */
  readonly command?: string;
};

interface Entry<Allowed extends Severity> extends Explanation {
  /** The usual severity comes first. */
  readonly severities: readonly Allowed[];
  /** The severities as `muster explain` shows them. */
  readonly severity: string;
}

/** `cases` says when each severity applies, and is empty for the usual one. */
function finding<Allowed extends Severity>(
  cases: Record<Allowed, string>,
  cause: string,
  remedy: string,
): Entry<Allowed> {
  const severities = Object.keys(cases) as Allowed[];
  const severity = severities.map(one => `${one} ${cases[one]}`.trim()).join(', or ');
  return { severities, severity, cause, remedy };
}

const error = (cause: string, remedy: string): Entry<'error'> => finding({ error: '' }, cause, remedy);
const warning = (cause: string, remedy: string): Entry<'warning'> => finding({ warning: '' }, cause, remedy);
const note = (cause: string, remedy: string): Entry<'note'> => finding({ note: '' }, cause, remedy);

/**
 * Explains every problem that `muster plan` or a run can find on the node, by code. A new finding needs an entry here,
 * because the type {@link FindingCode} is derived from these keys.
 */
export const findings = {
  autostart: finding(
    {
      error: '',
      warning: 'before `muster install`, for a start script, and for a unit that only pulls the cluster in',
      note: 'if disabled daemons run for no known reason',
    },
    'Something can start corosync or pacemaker before the prerequisites are met. Either muster is not in front of them, or a script, a cron job, a timer or a restarting service starts them. muster cannot tell such a start from that of an administrator.',
    'Run `muster install`, which also disables a timer that only starts a daemon. Then switch a script off as the finding says. In another unit, replace `Requires=` or `Wants=` of the daemon with `After=`.',
  ),
  circular: finding(
    { error: '', warning: 'if the prerequisite is optional, or a boot may still meet it' },
    'A prerequisite waits for something that only the cluster starts, such as a file system or an address of a resource. corosync waits for the prerequisite, so both wait until the deadline.',
    'Wait for what lies under the resource: the device of the file system, the link of the address, or the server of the data. To wait for the pcsd of this node, enable pcsd.service.',
  ),
  conflict: warning(
    'systemd starts a unit at boot that conflicts with a service of muster (`Conflicts=`). Only one of them can run, and the start of one stops the other. Packages enable booth-arbitrator, which belongs on a machine outside the cluster.',
    'Disable the unit with the command in the finding.',
  ),
  'corosync-alone': warning(
    'corosync was running without pacemaker when the run started. Such a node votes but cannot act, and its peers may fence it. muster started pacemaker at once.',
    'Find out who started corosync alone. `muster plan` shows what starts it at boot.',
  ),
  'corosync-conf-differs': warning(
    'A peer has a different corosync.conf, so the nodes may not join or may count votes differently. Only `muster plan` checks this, with pcs and the keys from `pcs host auth`.',
    'Compare the files with the command in the finding. On a node with the right file run `pcs cluster sync corosync`, then `pcs cluster reload corosync`.',
  ),
  'dc-deadtime': warning(
    'If all nodes boot together, the quorate ones fence every node they have not seen within `dc-deadtime` (20s by default). This node may wait longer than that for its prerequisites or its `stagger`.',
    'Set `wait_for_all: 1` under `quorum` in corosync.conf on all nodes (`two_node` implies it). Or set a longer `dc-deadtime`, which also delays a node that boots alone. If all prerequisites are optional, `stack: { followPeers: true }` is enough.',
  ),
  deadlock: finding(
    { error: '', warning: 'if the prerequisite is optional or an alternative' },
    'A prerequisite waits for a unit that systemd starts only after muster.service, or that cannot run without the cluster. At boot each would wait for the other until the deadline.',
    'Remove the ordering (`After=`, or `Before=` of the other unit), or the prerequisite. `muster install` refuses a file with which the node would never start.',
  ),
  gap: finding(
    { warning: '', note: 'for sbd with `wait_for_all`' },
    'Something delays pacemaker after corosync has started: a service between them in `services:`, a program in its `ExecStartPre=`, or a sleep of sbd (`SBD_DELAY_START`). Meanwhile this node votes but cannot act, and its peers may fence it.',
    'List the service after pacemaker, unless it is corosync-qdevice, or make its task a prerequisite. Replace a test in `ExecStartPre=` with a `command` prerequisite. A virtual machine may be back before its peers know that it was fenced: there keep `SBD_DELAY_START`, with `wait_for_all: 1` in corosync.conf. On slower hardware set it to `no`.',
  ),
  'guard-failed': finding(
    { warning: '', error: 'with `afterUncleanShutdown: hold`' },
    'The rejoin guard could not read or write its record, because `/var` is full, read-only or broken. The cluster runs, but the next start would not know about a crash. With `hold`, muster may not start the cluster at all.',
    'Check `df /var/lib/muster/guard` and `findmnt -T /var/lib/muster/guard`. Then run `systemctl restart muster-guard.service`, or `muster up` if the cluster is down.',
  ),
  'guard-missing': finding(
    { warning: '', error: 'with `afterUncleanShutdown: hold`' },
    'The file has `rejoin:`, but muster-guard.service is not installed, not enabled or not started yet. Nothing would notice a crash of this node.',
    'Run `muster install`. The guard starts with corosync, or now with `systemctl start muster-guard`.',
  ),
  'iscsi-login': note(
    'A prerequisite waits for the login unit of open-iscsi. On Debian and Ubuntu, that unit tries a dead path for two minutes, even if the LUN is there through another one. On RHEL and SLES it stays active after a failed login, so nothing logs in again. Neither scans for a LUN that the array maps later.',
    'Replace the entry with `{ iscsi: any }`, and wait for the LUN with `device`.',
  ),
  'on-demand': note(
    'A socket starts this service when a client connects, and that client is often the cluster. So muster starts the service once if it has not run and has no job. It stays met after it has exited by itself, as long as its socket listens.',
    'Nothing. To wait only for the socket, name the socket unit in its place.',
  ),
  'listener-untested': note(
    'A service of `Type=simple`, `exec` or `idle` is active as soon as its process runs. It may open its port or socket much later. A oneshot that only groups other units is active even if they have failed. No entry tests the port, so the cluster may start before the service works.',
    'Add the line in the finding. Keep the entry of the unit, so that systemd stops it after pacemaker.',
  ),
  'crash-loop': warning(
    'systemd has restarted a required service at least three times, the last time within two minutes. After a crash, a prerequisite counts only once it has stayed up for 5 s, so the next boot may wait for it.',
    'Read the journal of the service, and repair the cause. The warning ends after two minutes without a crash.',
  ),
  'cluster-waits': note(
    'With `wait_for_all`, which `two_node` implies, a cluster has no quorum after a power cut until all nodes have started. So one node that waits for a required prerequisite keeps the healthy nodes from running resources.',
    'If the node may join without an entry, give that entry `required: false` and a `timeout`. During such a wait, run `muster skip NAME` on the waiting node.',
  ),
  'job-given-up': warning(
    'resource-agents-deps.target waited for a unit that the file does not require. That unit was still starting at the deadline, or when it was skipped. muster started the cluster without it.',
    'See `systemctl status` of the unit in the message. Give the unit a `TimeoutStartSec=`.',
  ),
  'corosync-enabled': warning(
    'This node has only crmsh, and corosync.service is enabled. crmsh leaves it so when it disables the cluster. If muster is then removed or cannot run, corosync boots without pacemaker.',
    'Run `systemctl disable corosync`. That stops nothing, and pacemaker still starts corosync.',
  ),
  'command-untrusted': warning(
    'muster runs a `command` as root. Another user can change its program or script, or a folder above it.',
    'Give the file and its folders to root. Or run it as its owner: `command: [runuser, -u, USER, --, PROGRAM]`.',
  ),
  'daemon-unlisted': error(
    '`services` replaces the default list, and lacks a cluster daemon that is enabled. muster then neither verifies that daemon nor stops it in order.',
    'Add the daemon to `services`. A unit that the cluster must wait for belongs under `prerequisites`.',
  ),
  'failed-units': note(
    'The run has ended with a problem, and these units have failed in this boot. One of them may be the cause.',
    '`muster status` shows the last line of each. If the cluster needs one, make it a prerequisite with `start: true`.',
  ),
  'crashes-in-a-row': warning(
    'This node has crashed, was fenced or lost power several times, without an orderly stop in between. It may be in a fence loop.',
    'See `journalctl -b -1 -e`, or the files in /var/log if the node keeps no journal. With `rejoin: { maxUncleanBoots: 2 }`, muster holds such a node.',
  ),
  'needed-by-daemon': note(
    'A cluster daemon itself cannot start without this prerequisite, so `muster skip` does not help.',
    'Repair the prerequisite.',
  ),
  'last-valid-file': error(
    'The prerequisites file has an error, so this boot used the last valid version. Later changes had no effect.',
    '`muster check` shows all problems. Fix them before the next boot.',
  ),
  'no-timeout': note(
    'An optional prerequisite has no `timeout`. If it is never met, the cluster starts without it only after the whole `deadline`.',
    'Give it a `timeout`: the time that it is worth waiting for.',
  ),
  nocluster: error(
    'The kernel command line keeps a service from starting (`ConditionKernelCommandLine=`), as `nocluster` does for corosync. The node must not join the cluster during this boot, and `muster up` ends as `held`.',
    'Reboot without the parameter. In a container, the arguments of process 1 count.',
  ),
  'not-a-pattern': finding(
    { error: '', warning: 'in a run' },
    'A name in the file has a `*`, which is a pattern only in `device` and `path` together with `count`. muster looks for exactly that name, and never finds it.',
    'Add `count`, or write the full name. A boot that waits for it continues after `muster skip NAME`.',
  ),
  'not-at-boot': finding(
    { note: '', warning: 'for the set-up of an earlier muster', error: 'if muster.service should run and cannot' },
    'muster does not start the cluster at boot. muster.service is not installed, not enabled or refused by systemd, or the cluster is disabled on this node. That is right for a node that you start by hand. On a node that an earlier muster has set up, nothing steps in if muster cannot run.',
    'Run `muster install`. If the cluster is disabled: `systemctl enable pacemaker corosync`.',
  ),
  'not-published': warning(
    'With `publish: true`, muster could not write the node attributes within 5s. attrd_updater is missing, or pacemaker does not accept them. Location rules and the other nodes see old values or none.',
    'Test with `attrd_updater -n muster-outcome -Q`. Then run `muster up`, which publishes again and leaves running services alone.',
  ),
  'not-visible': note(
    'muster could not check something, for the reason in the message. Findings about it may be missing.',
    'Run the command as root. If systemd did not answer, see `systemctl status dbus.service`.',
  ),
  'nothing-starts': finding(
    { warning: '', note: 'if the prerequisite is optional' },
    'A prerequisite waits for a unit that is not running and that no other unit starts. At boot it may never start, unless D-Bus or udev starts it.',
    'Run `systemctl enable UNIT`, or add `start: true` to the prerequisite, or remove it.',
  ),
  'old-encoding': warning(
    'A comment in the prerequisites file has characters of an old encoding, such as Latin-1. muster can still read the file, but such characters in a value would be an error.',
    'Save the file as UTF-8: `iconv -f ISO-8859-1 -t UTF-8 FILE`.',
  ),
  'met-after-boot': warning(
    'Units after multi-user.target or remote-fs.target wait with the boot for up to `bootWait`. A prerequisite was met soon after they ran. If one of them provides it, each boot loses that time, or starts the cluster without an optional prerequisite.',
    'Name that unit as a prerequisite, so that the boot does not wait. Or lower `bootWait`.',
  ),
  'mount-needs-cluster': warning(
    'A line of /etc/fstab is ordered after a daemon of the cluster. While the boot waits, so do remote-fs.target and logins. After `bootWait` the boot ends without the mount, and a service may start on its empty directory.',
    'Make the mount a resource of the cluster. Or give each unit that uses it `RequiresMountsFor=`, so that the unit starts with the cluster.',
  ),
  parked: note(
    'The boot could not wait any longer for the cluster. So muster took the start jobs of the units that come after it off the queue. The boot then ended without them. systemd starts them with the cluster, no matter who starts that.',
    'Nothing. To start such a unit without the cluster: `systemctl start --job-mode=ignore-requirements UNIT`.',
  ),
  'program-missing': finding(
    { error: '', warning: 'for the program of a `command:` prerequisite' },
    'muster needs a program that is not installed. The message says what for.',
    'Install the package in the finding. The program of a `command:` prerequisite may be on a disk that is mounted later, and then nothing is wrong.',
  ),
  'quorum-device': finding(
    { warning: '', error: 'beside `two_node`' },
    'corosync.conf has a quorum device, but `services:` lacks corosync-qdevice, so nobody casts its vote. Or corosync-qdevice is listed and there is no device, so it exits and the run ends as `degraded`. corosync refuses a device beside `two_node`.',
    'List corosync-qdevice between corosync and pacemaker, or remove it. Without `services:`, muster does this by itself. With a device, remove `two_node` on all nodes.',
  ),
  'quorum-provider': error(
    'corosync.conf has no `provider: corosync_votequorum` under `quorum`. corosync starts, but pacemaker never joins and restarts its controller every 30s.',
    'Add the line on all nodes, and with two nodes also `two_node: 1`. `pcs cluster setup` writes both.',
  ),
  recovered: note(
    '`muster up --recover` resumed a daemon, or stopped daemons that were active but did not work. The message says which and why. The run then started them.',
    'Find out why this was needed. Look at the journal of the daemons and of the kernel from that time.',
  ),
  'require-quorum': finding(
    { warning: '', error: 'with `attempts:` or `onFailure: stop`' },
    '`requireQuorum: true` contradicts `wait_for_all` or `two_node` in corosync.conf. There, the first node has no quorum until it has seen all others once, so its run would fail although nothing is wrong.',
    'Remove `requireQuorum:`. A node that waits for its peer then ends as `ready`, and the report says so.',
  ),
  requires: finding(
    { note: '', warning: 'for pacemaker and services before it' },
    'A service has `requires:`. After pacemaker, that service and all services behind it wait while the cluster already runs. For pacemaker and services before it, corosync waits instead, because a node must not stay between the two.',
    'List services that need not wait first. What the cluster itself needs belongs in `requires:` of corosync, or in none.',
  ),
  'resource-enabled': finding(
    { warning: '', note: 'for a clone' },
    'A unit is a resource of the cluster or runs the same program, and systemd also starts it at boot. If it already runs on another node, pacemaker by default stops both and starts one again.',
    'Disable the unit on all nodes with the command in the finding. This does not stop it.',
  ),
  'risky-guess': warning(
    'The `muster init` of 0.1.0 or 0.2.0 wrote this file, and made its guesses required. One missing thing then keeps the whole node down, where pacemaker would lose one resource. It also waits a minute for a spare ring or the clock, which can get the node fenced.',
    'Add `required: true` to the entries that you want required, and make the others optional. Or replace the file with `muster init --force`, which drops your own entries.',
  ),
  'saved-text': finding(
    { warning: '', error: 'for corosync.conf' },
    'A file looks right in an editor, but its own program misreads it. It may be UTF-16, begin with a byte order mark, or have no-break spaces from a web page. In /etc/default and /etc/sysconfig, a comment behind a value becomes part of the value. corosync does not start with such a file, and systemd ignores settings or mounts.',
    'Run the command in the finding, then `muster plan` again.',
  ),
  'sleep-drop-in': warning(
    'A drop-in delays a service with a sleep in `ExecStartPre=`. It slows every start, and before pacemaker it leaves a node that votes but cannot act.',
    'Declare what it waited for as a prerequisite, then remove the line. If it keeps a fenced virtual machine from returning too soon, set `rejoin: { pause: 60s }` first.',
  ),
  'standby-kept': warning(
    'With `standby: clear`, muster could not take this node out of standby, for the reason in the message. It votes, but pacemaker places no resources on it.',
    'Run `pcs node unstandby`.',
  ),
  'standby-left': note(
    'This node was in standby, and `standby: clear` took it out after the start.',
    'Nothing. To keep a node in standby when it starts, set `standby: keep` or remove the key.',
  ),
  'still-required': note(
    'A required prerequisite has a `timeout`. That ends one attempt or a run by hand, but a boot waits for it without a limit.',
    'To start the cluster without it after that time, add `required: false`. Otherwise remove `timeout`.',
  ),
  'stop-order': warning(
    'At shutdown, systemd may stop a unit or mount of the file while pacemaker still needs it. A resource that then fails to stop gets the node fenced. Mounts in /etc/fstab are ordered already. A resource, or a unit that starts after the cluster, cannot also stop after it.',
    'Run `muster plan --fix` or `muster install`. They write `After=` lines for muster-stop-order.target, as each run of muster does.',
  ),
  'taken-literally': warning(
    'A value in the file has a pipe, a variable or a placeholder, or one list item holds a whole command line. muster uses no shell and no templates, so the prerequisite tests something else.',
    'Write the value itself, and each argument as an item of its own. For a pipe, name a shell: `command: [sh, -c, "a | b"]`.',
  ),
  'target-refused': warning(
    'systemd refused to start network-online.target or resource-agents-deps.target. muster starts them early, so that corosync does not wait for them later.',
    'See `systemctl status` of the target in the message.',
  ),
  timeouts: finding(
    { warning: '', error: 'if sbd could never start' },
    'A time limit is shorter than the wait inside it. systemd would end muster, a daemon or sbd too early. Or muster would give up on pacemaker before a lone node can join (`dc-deadtime`). Or sbd resets a node sooner than a quorum device decides.',
    'Set the value in the finding, or shorten the times in the file.',
  ),
  'too-old': finding(
    { error: '', warning: 'for corosync' },
    'muster needs systemd 244 (239-61 on RHEL 8; the .deb asks for 247, that of Debian 11), corosync 2.4.5 and pacemaker 2.0.3, or newer. An older systemd refuses muster.service, and an older pacemaker cannot tell muster whether this node has joined.',
    'Upgrade the program in the message. Until then, do not run `muster install`.',
  ),
  'unit-bad': finding(
    { error: '', warning: 'if the prerequisite is optional' },
    'systemd cannot load a service, or the unit or mount of a prerequisite. The message has its reason.',
    'Run `systemd-analyze verify UNIT`.',
  ),
  'unit-masked': finding(
    { error: '', warning: 'if the prerequisite is optional' },
    'The unit is masked, so systemd refuses to start it. If it is required, `muster up` ends as `broken`.',
    'Find out who masked it and why, then run `systemctl unmask UNIT`.',
  ),
  'unit-missing': finding(
    { error: '', warning: 'if the prerequisite is optional' },
    'systemd has no unit file with this name.',
    'Correct the name, or install the package that has the unit. After adding a file, run `systemctl daemon-reload`.',
  ),
  'unmet-while-up': warning(
    'A prerequisite is not met, but the cluster was already running, or something else started it during the wait. muster stops nothing for it.',
    'Fix what the message names before a resource needs it. `muster plan` looks for start scripts.',
  ),
  unproved: warning(
    'A prerequisite counts as met although its check gave no answer. corosync may start even if muster cannot test corosync.conf, for example because a name server is down.',
    'Fix what the message names. Until then, each start of this node takes longer.',
  ),

  // These findings say why this node would not start after a reboot.
  'corosync-refuses': warning(
    '`corosync -t` refuses corosync.conf as it is now. A running corosync keeps its old settings, but the next start fails.',
    'Correct what the message names, until `corosync -t` accepts the file.',
  ),
  'login-not-at-boot': warning(
    'A required disk comes over iSCSI, and nothing logs in to its target at boot. The record of the target is manual, or the login unit is not enabled.',
    'Run the command in the finding. With the prerequisite `{ iscsi: any }`, muster logs in to all automatic targets by itself.',
  ),
  'would-not-start': warning(
    'A unit that this node needs would fail at the next boot. systemd refuses its job, or a program, library, file or user is missing.',
    'Correct what the finding names. `systemctl cat UNIT` shows the unit with its drop-ins.',
  ),
  'would-not-join': warning(
    'The running corosync works with its peers. The saved key, settings or names differ, so a new corosync would stay alone.',
    'Undo the change. Or make it on all nodes, and then reload or restart corosync on all of them together.',
  ),
  'would-lack-quorum': warning(
    'The nodes that are up would not give this node quorum at a start. With `wait_for_all`, which `two_node` implies, it must see every node once.',
    'Bring the missing nodes back before you reboot this one.',
  ),
  'would-be-standby': warning(
    'Somebody has set `PCMK_node_start_state=standby` since pacemaker started. After a reboot this node would run no resources.',
    'Remove that line. If you want it, the next start of pacemaker ends this warning.',
  ),
  'firewall-not-saved': warning(
    'The running firewall lets the packets of corosync pass, but the one that the boot loads does not.',
    'Open the port in the saved rules. With firewalld, run `firewall-cmd --permanent --add-service=high-availability`.',
  ),
  'resource-not-installed': warning(
    'The agent of a resource or fence device is missing on this node, or a file that the agent needs. Pacemaker notices that only at its next probe.',
    'Install it. If the resource is never meant to run here, say so with a location constraint.',
  ),
  'boot-takes-storage': warning(
    'The boot would mount, activate or import storage of a resource while another node uses it. Pacemaker then stops it on both nodes, and data may be lost.',
    'Leave that storage to the cluster, as the finding says.',
  ),
  'made-by-hand': warning(
    'A reboot removes a required file, socket or loop device, and muster knows of nothing that makes it again. No kept boot has had it.',
    'Create it in an enabled unit or in /etc/tmpfiles.d. If something does that already, the next boot proves it and ends this warning.',
  ),
  'mount-not-at-boot': warning(
    'The next boot would not mount a required file system. /etc/fstab has no line for it, or its line has `noauto`, an automount or a source that does not exist. Any line without `nofail` stops the whole boot if its disk is gone, or needs iSCSI without `_netdev`.',
    'Correct /etc/fstab. muster mounts a line with `noauto` by itself if the file has its unit with `start: true`.',
  ),
  'network-not-saved': warning(
    'A required address or route is there now, but NetworkManager or networkd manages its interface and does not have it. Or the interface would not come up by itself.',
    'Add it to the file or the connection in the message.',
  ),
  'ring-changed': warning(
    'The prerequisites file requires a ring address that corosync.conf does not give this node. That happens after a change of the address, and on a clone.',
    'Remove the entry. muster reads the ring address from corosync.conf at each boot.',
  ),
  'unit-at-boot': warning(
    'A prerequisite needs a unit to be inactive, but systemd starts that unit at boot.',
    'Run `systemctl disable UNIT`. This does not stop it.',
  ),
  'unit-not-at-boot': warning(
    'A prerequisite needs a unit that is not enabled, and no unit of the boot pulls it in. It may run now because somebody has started it.',
    'Run `systemctl enable UNIT`, or add `start: true` to the prerequisite.',
  ),
  'unmet-now': warning(
    'A required prerequisite is not met, although the cluster runs. muster stops nothing for that, but the next boot would wait for it without a limit.',
    'Repair it. If the cluster can do without it, remove it or add `required: false` with a `timeout`.',
  ),
  'would-be-held': warning(
    'The rejoin guard would keep this node out after a reboot too. The node has crashed and was not released, or the guard cannot use its folder.',
    'Follow the advice in the finding, which usually ends with `muster release`.',
  ),

  // These findings concern a cluster that runs but cannot do all its work. `muster status` shows them after `READY,
  // but`.
  'cib-unsaved': warning(
    'One write of the cluster configuration failed, for example on a full disk. pacemaker then keeps all changes in memory only, even after the disk is repaired.',
    'Repair the disk. Then run `pkill -PIPE -x pacemaker-based`, which allows writes again and stops nothing. The next change of the configuration is saved with all earlier ones.',
  ),
  'disk-full': warning(
    'The file system of /var/lib/pacemaker or /var/lib/corosync has less than 256 KiB or no inodes left. pacemaker runs, but it loses changes of the configuration when it stops.',
    'Free some space. Then run the commands in the finding, because pacemaker does not write again by itself.',
  ),
  'fell-back': warning(
    'muster could not run for 15s, gave no sign of life for 2min, or crashed five times in a row. Its program may be damaged, D-Bus may be down, or its file may be invalid without a last valid one. systemd has started the enabled cluster without waiting for any prerequisite, unless this node is held.',
    'Read `journalctl -b -u muster -u muster-fallback`, and repair what it names. Then run `systemctl restart muster`, which leaves running services alone and ends this warning.',
  ),
  'fencing-pending': warning(
    'A node is online while its fencing is still running. Most often it has crashed and booted faster than the fence device works. It may be reset at any moment.',
    'Let the fencing finish. If it hangs, see `stonith_admin --history "*"` and repair the fence device. With `rejoin: { pause: 60s }`, a crashed node waits before it joins again.',
  ),
  'lockspace-abandoned': error(
    'dlm_controld has ended while GFS2 or lvmlockd used it, as it does when corosync ends under it. The kernel keeps those lockspaces. The next start of dlm would find them and reset this node, so `muster up` and `muster release` refuse.',
    'Stop what else runs on this node. Then reboot it with `systemctl reboot --force --force`, because a shutdown would hang at its cluster file systems.',
  ),
  'peer-fenced': warning(
    'This node has no quorum. All missing nodes were fenced or confirmed as off in the last ten minutes, and none of them answers.',
    'Run the command in the finding. Keep those nodes off until their network works.',
  ),
  'peer-out': warning(
    'The cluster has fenced another node, which has not joined since. That node cannot take over.',
    'Switch it on, and run `muster status` there. If it is meant to stay out, run `stonith_admin --cleanup --history NODE`.',
  ),
  'peer-silent': warning(
    'This node has no quorum, and the missing nodes answer neither TCP nor ping. They may be off. They may also run resources behind a firewall or a broken cable.',
    'Start the nodes, or repair the network. If a node is gone for good, run `stonith_admin --fence NODE`. If no fence device works, cut its power, and check at the machine or its management board that it is off. Only then run `stonith_admin --confirm NODE`, because for a running node this can destroy shared data. `muster status` then shows the last step. The next boot waits for that node again, unless you remove it. Run `pcs cluster node remove NODE --skip-offline --force` for that.',
  ),
  'peer-unclean': warning(
    'The cluster must fence a node that it has lost or that has failed. The fencing is still running or has failed. Until it succeeds, pacemaker starts no resources that may still run there.',
    'See `stonith_admin --history "*"`. Repair the fence device, and run `stonith_admin --fence NODE`. If the device is gone too, see `muster explain peer-silent`. If that node still runs its cluster, first open UDP 5405-5412 between the nodes.',
  ),
  'peer-unseen': warning(
    "Another node answers on the network, but is not in the membership. Its cluster is stopped, it uses another port, or a firewall drops corosync's packets.",
    'Run `muster status` on that node. If its cluster is stopped, run `muster up` there. If it runs, compare `mcastport` in corosync.conf, and open UDP 5405-5412 between all nodes. Do not force quorum, because that node is alive.',
  ),
  'all-nodes-standby': warning(
    'Every node that is online is in standby, so no resource can start. A standby lasts through a reboot.',
    'Run `pcs node unstandby --all`. With `stack: { standby: clear }`, muster ends the standby of a node at each start.',
  ),
  'file-ignored': warning(
    'A file in /etc/muster looks like a prerequisites file or a drop-in, but muster does not read it. It reads only `muster.yaml`, and `*.yaml` and `*.yml` in `muster.d`.',
    'Rename the file with the command in the finding. If it should not count, add `.disabled` to its name.',
  ),
  'maintenance-left-on': warning(
    'A resource is stopped or has failed, and pacemaker may not start it. The cluster, a node or the resource is in maintenance or unmanaged. After a reboot in maintenance, nothing starts.',
    'When the maintenance is over, run the command in the finding. If the resource should stay stopped, disable it.',
  ),
  'no-fence-device': warning(
    'Fencing is on, as it is by default, but the cluster has neither a fence device nor sbd. pacemaker then starts no resource.',
    'Add a fence device or sbd. Set `stonith-enabled=false` only for a trial, because two nodes could then write to the same data.',
  ),
  'ring-down': warning(
    'One ring of corosync reaches none of the peers that run. The cluster works over another ring, but splits if the last one fails.',
    'See the links with `corosync-cfgtool -s`. Check the cable, the switch, the addresses and the firewall of that ring on both ends.',
  ),
  'qdevice-dropped': warning(
    'The server of the quorum device accepts connections, but corosync-qdevice cannot stay connected. Most often the server has new certificates. Only its own log names the reason.',
    'Read `journalctl -u corosync-qnetd` on the server. For new certificates, remove the quorum device from the cluster and add it again.',
  ),
  'remote-unconnected': warning(
    'pacemaker_remote listens, but no cluster node has connected for 30s. After a failure, the cluster tries again only if the connection resource has a `reconnect_interval`.',
    'On a cluster node, run `pcs resource cleanup` for the connection resource. Set its `reconnect_interval`, so that the cluster tries again by itself.',
  ),
  'resource-banned': warning(
    'Constraints leave a resource no node. A move or ban leaves its constraint behind. A rule may depend on a node attribute, such as that of a ping resource.',
    'Run the command in the finding. `crm_resource --constraints --resource NAME` lists the constraints of a resource.',
  ),
  'resource-blocked': warning(
    'A resource has failed, and pacemaker could not stop it or was told not to. It may still run on that node, so a start on another one can destroy shared data.',
    'Stop it by hand on that node, and then run `pcs resource cleanup NAME`.',
  ),
  'resource-not-here': warning(
    'A resource runs on another node, but this node could not take it over. It has failed here, or its agent, software or unit is missing. Or a rule keeps it away, because a ping or ethmonitor resource has lost the network.',
    'Fix the error. After a failure, run `pcs resource cleanup NAME`. If the resource is never meant to run here, say so with a location constraint.',
  ),
  'dependency-missing': warning(
    'A resource that may run here needs a mount or a service from outside the cluster. The boot starts that unit, but it is not up now.',
    'Start the unit. If it was missing when pacemaker started, add the line that `muster status` prints to the prerequisites.',
  ),
  'dependency-late': warning(
    'A resource failed to start here while a mount or a service that it needs was not up yet. The next boot may fail in the same way.',
    'Add the line that `muster status` prints to the prerequisites, and run `pcs resource cleanup NAME`.',
  ),
  'node-unhealthy': warning(
    'A `#health` attribute of this node is red, so `node-health-strategy` keeps resources away from it.',
    'Repair what the attribute stands for. Its agent then sets it to green.',
  ),
  'resource-failed': warning(
    'An operation of a resource has failed, and pacemaker does not try again. One failed start bans a resource from that node. The finding has the words of the agent.',
    'Fix the error, and then run `pcs resource cleanup NAME`. With a `failure-timeout`, pacemaker tries again by itself.',
  ),
  'resource-no-node': warning(
    'The nodes that may run a resource cannot take it. They are offline, unhealthy, not unfenced or out of capacity, or `shutdown-lock` waits for one.',
    'Start or repair the node that the finding names.',
  ),
  'resource-not-promoted': warning(
    'A promotable clone runs, but no instance is promoted. The agent of the clone sets the scores for that, and refuses if the data may be old.',
    'Check the replication with the tools of that service. `crm_simulate --live-check --show-scores` shows the promotion scores.',
  ),
  'resource-stopped': warning(
    'A resource should run, but pacemaker is idle and has left it stopped. muster sees no failure, setting or constraint that explains it.',
    'Read the scores in `crm_simulate --live-check --show-scores`. A resource runs only on a node with a score of 0 or more.',
  ),
  'stop-all-resources': warning(
    'The cluster property `stop-all-resources` is set, so pacemaker runs no resource. It lasts through a reboot.',
    'Run `crm_attribute --name stop-all-resources --delete`.',
  ),
  'unit-left-down': warning(
    'A unit waited for the cluster at boot. The cluster runs now, but the unit has not started, or has failed within a minute. Nobody has stopped it. A unit that it requires may have failed, or may have been stopped when the cluster started.',
    'Read `systemctl status UNIT`, repair the cause, and run `systemctl start UNIT`. If the unit should stay down, `systemctl stop UNIT` ends this warning.',
  ),
  'votes-too-high': warning(
    'All nodes of corosync.conf are there, but corosync expects more votes, so the cluster has no quorum. It still counts removed nodes, or `expected_votes` is too high.',
    'Make sure that no removed node runs its cluster. Remove `expected_votes` from corosync.conf on all nodes, and run the command in the finding.',
  ),
  'ring-loopback': warning(
    "A ring address in corosync.conf is local to this machine (127.0.0.1, ::1 or localhost), so no other node can be reached. The file in Debian's corosync package is like that. Debian's installer also maps the name of the node to 127.0.1.1 in /etc/hosts.",
    'Correct /etc/hosts. For the sample file, run `pcs cluster setup`. Or write the ring addresses of all nodes into corosync.conf on all of them. A cluster that will always have one node can stay as it is.',
  ),
};
