/** The findings about the prerequisites file and the units that it names. */
import { defineErrorFinding, defineFinding, defineNoteFinding, defineWarningFinding } from './entry.ts';

export const configFileFindings = {
  circular: defineFinding(
    { error: '', warning: 'if the prerequisite is optional, or a boot may still meet it' },
    'A prerequisite waits for something that only the cluster starts, such as a file system or an address of a resource. corosync waits for the prerequisite, so both wait until the deadline. With `start: true` or `iscsi`, muster leaves the start to the resource, and the cluster does not wait.',
    'Wait for what lies under the resource: the device of the file system, the link of the address, or the server of the data. To wait for the pcsd of this node, enable pcsd.service.',
  ),
  deadlock: defineFinding(
    { error: '', warning: 'if the prerequisite is optional or an alternative' },
    'A prerequisite waits for a unit that systemd starts only after muster.service, or that cannot run without the cluster. At boot each would wait for the other until the deadline.',
    'Remove the ordering (`After=`, or `Before=` of the other unit), or the prerequisite. `muster install` refuses a file with which the node would never start.',
  ),
  'iscsi-login': defineNoteFinding(
    'A prerequisite waits for the login unit of open-iscsi. On Debian and Ubuntu, that unit tries a dead path for two minutes, even if the LUN is there through another one. On RHEL and SLES it stays active after a failed login, so nothing logs in again. Neither scans for a LUN that the array maps later.',
    'Replace the entry with `{ iscsi: any }`, and wait for the LUN with `device`.',
  ),
  'on-demand': defineNoteFinding(
    'A socket starts this service when a client connects, and that client is often the cluster. So muster starts the service once if it has not run and has no job. It stays met after it has exited by itself, as long as its socket listens.',
    'Nothing. To wait only for the socket, name the socket unit in its place.',
  ),
  'listener-untested': defineNoteFinding(
    'A service of `Type=simple`, `exec` or `idle` is active as soon as its process runs. It may open its port or socket much later. A oneshot that only groups other units is active even if they have failed. No entry tests the port, so the cluster may start before the service works.',
    'Add the line in the finding. Keep the entry of the unit, so that systemd stops it after pacemaker.',
  ),
  'cluster-waits': defineNoteFinding(
    'With `wait_for_all`, which `two_node` implies, a cluster has no quorum after a power cut until all nodes have started. So one node that waits for a required prerequisite keeps the healthy nodes from running resources.',
    'If the node may join without an entry, give that entry `required: false` and a `timeout`. During such a wait, run `muster skip NAME` on the waiting node.',
  ),
  'daemon-unlisted': defineErrorFinding(
    '`services` replaces the default list, and lacks a cluster daemon that is enabled. muster then neither verifies that daemon nor stops it in order.',
    'Add the daemon to `services`. A unit that the cluster must wait for belongs under `prerequisites`.',
  ),
  'needed-by-daemon': defineNoteFinding(
    'A cluster daemon itself cannot start without this prerequisite, so `muster skip` does not help.',
    'Repair the prerequisite.',
  ),
  'last-valid-file': defineErrorFinding(
    'The prerequisites file has an error, so this boot used the last valid version. Later changes had no effect.',
    '`muster check` shows all problems. Fix them before the next boot.',
  ),
  'no-timeout': defineNoteFinding(
    'An optional prerequisite has no `timeout`. If it is never met, the cluster starts without it only after the whole `deadline`.',
    'Give it a `timeout`: the time that it is worth waiting for.',
  ),
  'not-a-pattern': defineFinding(
    { error: '', warning: 'in a run' },
    'A name in the file has a `*`, which is a pattern only in `device` and `path` together with `count`. muster looks for exactly that name, and never finds it.',
    'Add `count`, or write the full name. A boot that waits for it continues after `muster skip NAME`.',
  ),
  'nothing-starts': defineFinding(
    { warning: '', note: 'if the prerequisite is optional' },
    'A prerequisite waits for a unit that is not running and that no other unit starts. At boot it may never start, unless D-Bus or udev starts it.',
    'Run `systemctl enable UNIT`, or add `start: true` to the prerequisite, or remove it.',
  ),
  'old-encoding': defineWarningFinding(
    'A comment in the prerequisites file has characters of an old encoding, such as Latin-1. muster can still read the file, but such characters in a value would be an error.',
    'Save the file as UTF-8: `iconv -f ISO-8859-1 -t UTF-8 FILE`.',
  ),
  'require-quorum': defineFinding(
    { warning: '', error: 'with `attempts:` or `onFailure: stop`' },
    '`requireQuorum: true` contradicts `wait_for_all` or `two_node` in corosync.conf. There, the first node has no quorum until it has seen all others once, so its run would fail although nothing is wrong.',
    'Remove `requireQuorum:`. A node that waits for its peer then ends as `ready`, and the report says so.',
  ),
  requires: defineFinding(
    { note: '', warning: 'for pacemaker and services before it' },
    'A service has `requires:`. After pacemaker, that service and all services behind it wait while the cluster already runs. For pacemaker and services before it, corosync waits instead, because a node must not stay between the two.',
    'List services that need not wait first. What the cluster itself needs belongs in `requires:` of corosync, or in none.',
  ),
  'risky-guess': defineWarningFinding(
    'The `muster init` of 0.1.0 or 0.2.0 wrote this file, and made its guesses required. One missing thing then keeps the whole node down, where pacemaker would lose one resource. It also waits a minute for a spare ring or the clock, which can get the node fenced.',
    'Add `required: true` to the entries that you want required, and make the others optional. Or replace the file with `muster init --force`, which drops your own entries.',
  ),
  'still-required': defineNoteFinding(
    'A required prerequisite has a `timeout`. That ends one attempt or a run by hand, but a boot waits for it without a limit.',
    'To start the cluster without it after that time, add `required: false`. Otherwise remove `timeout`.',
  ),
  'stop-order': defineWarningFinding(
    'At shutdown, systemd may stop a unit or mount of the file while pacemaker still needs it. A resource that then fails to stop gets the node fenced. Mounts in /etc/fstab are ordered already. A resource, or a unit that starts after the cluster, cannot also stop after it. A service that a resource is ordered after cannot stop before pacemaker.',
    'Run `muster plan --fix` or `muster install`. They write `After=` lines for muster-stop-order.target, as each run of muster does.',
  ),
  'taken-literally': defineWarningFinding(
    'A value in the file has a pipe, a variable or a placeholder, or one list item holds a whole command line. muster uses no shell and no templates, so the prerequisite tests something else.',
    'Write the value itself, and each argument as an item of its own. For a pipe, name a shell: `command: [sh, -c, "a | b"]`.',
  ),
  timeouts: defineFinding(
    { warning: '', error: 'if sbd could never start', note: 'for a required prerequisite' },
    'A time limit is shorter than the wait inside it. systemd would end muster, a daemon or sbd too early. Or muster would give up on pacemaker before a lone node can join (`dc-deadtime`). Or sbd resets a node sooner than a quorum device decides. Or the cluster gives up its connection to a remote node that still waits.',
    'Set the value in the finding, or shorten the times in the file.',
  ),
  'unit-bad': defineFinding(
    { error: '', warning: 'if the prerequisite is optional' },
    'systemd cannot load a service, or the unit or mount of a prerequisite. The message has its reason.',
    'Run `systemd-analyze verify UNIT`.',
  ),
  'unit-masked': defineFinding(
    { error: '', warning: 'if the prerequisite is optional' },
    'The unit is masked, so systemd refuses to start it. If it is required, `muster up` ends as `broken`.',
    'Find out who masked it and why, then run `systemctl unmask UNIT`.',
  ),
  'unit-missing': defineFinding(
    { error: '', warning: 'if the prerequisite is optional' },
    'systemd has no unit file with this name.',
    'Correct the name, or install the package that has the unit. After adding a file, run `systemctl daemon-reload`.',
  ),
};
