/** The findings that say why this node would not start after a reboot. */
import { defineWarningFinding } from './entry.ts';

export const nextBootFindings = {
  'corosync-refuses': defineWarningFinding(
    '`corosync -t` refuses corosync.conf as it is now. A running corosync keeps its old settings, but the next start fails.',
    'Correct what the message names, until `corosync -t` accepts the file.',
  ),
  'login-not-at-boot': defineWarningFinding(
    'A required disk comes over iSCSI, and nothing logs in to its target at boot. The record of the target is manual, or the login unit is not enabled.',
    'Run the command in the finding. With the prerequisite `{ iscsi: any }`, muster logs in to all automatic targets by itself.',
  ),
  'would-not-start': defineWarningFinding(
    'A unit that this node needs would fail at the next boot. systemd refuses its job, or a program, library, file or user is missing.',
    'Correct what the finding names. `systemctl cat UNIT` shows the unit with its drop-ins.',
  ),
  'would-not-join': defineWarningFinding(
    'The running corosync works with its peers. The saved key, settings or names differ, so a new corosync would stay alone.',
    'Undo the change. Or make it on all nodes, and then reload or restart corosync on all of them together.',
  ),
  'would-lack-quorum': defineWarningFinding(
    'The nodes that are up would not give this node quorum at a start. With `wait_for_all`, which `two_node` implies, it must see every node once.',
    'Bring the missing nodes back before you reboot this one.',
  ),
  'would-be-standby': defineWarningFinding(
    'Somebody has set `PCMK_node_start_state=standby` since pacemaker started. After a reboot this node would run no resources.',
    'Remove that line. If you want it, the next start of pacemaker ends this warning.',
  ),
  'firewall-not-saved': defineWarningFinding(
    'The running firewall lets the packets of corosync pass, but the one that the boot loads does not.',
    'Open the port in the saved rules. With firewalld, run `firewall-cmd --permanent --add-service=high-availability`.',
  ),
  'resource-not-installed': defineWarningFinding(
    'The agent of a resource or fence device is missing on this node, or a file that the agent needs. Pacemaker notices that only at its next probe.',
    'Install it. If the resource is never meant to run here, say so with a location constraint.',
  ),
  'boot-takes-storage': defineWarningFinding(
    'The boot would mount, activate or import storage of a resource while another node uses it. Pacemaker then stops it on both nodes, and data may be lost.',
    'Leave that storage to the cluster, as the finding says.',
  ),
  'made-by-hand': defineWarningFinding(
    'A reboot removes a required file, socket or loop device, and muster knows of nothing that makes it again. No kept boot has had it.',
    'Create it in an enabled unit or in /etc/tmpfiles.d. If something does that already, the next boot proves it and ends this warning.',
  ),
  'mount-not-at-boot': defineWarningFinding(
    'The next boot would not mount a required file system. /etc/fstab has no line for it, or its line has `noauto`, an automount or a source that does not exist. Any line without `nofail` stops the whole boot if its disk is gone, or needs iSCSI without `_netdev`.',
    'Correct /etc/fstab. muster mounts a line with `noauto` by itself if the file has its unit with `start: true`.',
  ),
  'network-not-saved': defineWarningFinding(
    'A required address or route is there now, but NetworkManager or networkd manages its interface and does not have it. Or the interface would not come up by itself.',
    'Add it to the file or the connection in the message.',
  ),
  'ring-changed': defineWarningFinding(
    'The prerequisites file requires a ring address that corosync.conf does not give this node. That happens after a change of the address, and on a clone.',
    'Remove the entry. muster reads the ring address from corosync.conf at each boot.',
  ),
  'unit-at-boot': defineWarningFinding(
    'A prerequisite needs a unit to be inactive, but systemd starts that unit at boot.',
    'Run `systemctl disable UNIT`. This does not stop it.',
  ),
  'unit-not-at-boot': defineWarningFinding(
    'A prerequisite needs a unit that is not enabled, and no unit of the boot pulls it in. It may run now because somebody has started it.',
    'Run `systemctl enable UNIT`, or add `start: true` to the prerequisite.',
  ),
  'unmet-now': defineWarningFinding(
    'A required prerequisite is not met, although the cluster runs. muster stops nothing for that, but the next boot would wait for it without a limit.',
    'Repair it. If the cluster can do without it, remove it or add `required: false` with a `timeout`.',
  ),
  'would-be-held': defineWarningFinding(
    'The rejoin guard would keep this node out after a reboot too. The node has crashed and was not released, or the guard cannot use its folder.',
    'Follow the advice in the finding, which usually ends with `muster release`.',
  ),
};
