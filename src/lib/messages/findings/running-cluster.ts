/** The findings about a cluster that runs but cannot do all its work. `muster status` shows them after `READY, but`. */
import { defineErrorFinding, defineWarningFinding } from './entry.ts';

export const runningClusterFindings = {
  'cib-unsaved': defineWarningFinding(
    'One write of the cluster configuration failed, for example on a full disk. pacemaker then keeps all changes in memory only, even after the disk is repaired.',
    'Repair the disk. Then run `pkill -PIPE -x pacemaker-based`, which allows writes again and stops nothing. The next change of the configuration is saved with all earlier ones.',
  ),
  'disk-full': defineWarningFinding(
    'The file system of /var/lib/pacemaker or /var/lib/corosync has less than 256 KiB or no inodes left. pacemaker runs, but it loses changes of the configuration when it stops.',
    'Free some space. Then run the commands in the finding, because pacemaker does not write again by itself.',
  ),
  'fell-back': defineWarningFinding(
    'muster could not run for 15s, sent no heartbeat for 2min, or crashed five times in a row. Its program may be damaged, D-Bus may be down, or its file may be invalid without a last valid one. systemd has started the enabled cluster, or the rest of it, without waiting for any prerequisite. It does not if this node is held.',
    'Read `journalctl -b -u muster -u muster-fallback`, and repair what it names. Then run `systemctl restart muster`, which leaves running services alone and ends this warning.',
  ),
  'fencing-pending': defineWarningFinding(
    'A node is online while its fencing is still running. Most often it has crashed and booted faster than the fence device works. It may be reset at any moment.',
    'Let the fencing finish. If it hangs, see `stonith_admin --history "*"` and repair the fence device. With `rejoin: { pause: 60s }`, a crashed node waits before it joins again.',
  ),
  'lockspace-abandoned': defineErrorFinding(
    'dlm_controld has ended while GFS2 or lvmlockd used it, as it does when corosync ends under it. The kernel keeps those lockspaces. The next start of dlm would find them and reset this node, so `muster up` and `muster release` refuse.',
    'Stop what else runs on this node. Then reboot it with `systemctl reboot --force --force`, because a shutdown would hang at its cluster file systems.',
  ),
  'peer-fenced': defineWarningFinding(
    'This node has no quorum. All missing nodes were fenced or confirmed as off in the last ten minutes, and none of them answers.',
    'Run the command in the finding. Keep those nodes off until their network works.',
  ),
  'peer-out': defineWarningFinding(
    'The cluster has fenced another node, which has not joined since. That node cannot take over.',
    'Switch it on, and run `muster status` there. If it is meant to stay out, run `stonith_admin --cleanup --history NODE`.',
  ),
  'peer-silent': defineWarningFinding(
    'This node has no quorum, and the missing nodes answer neither TCP nor ping. They may be off. They may also run resources behind a firewall or a broken cable.',
    'Start the nodes, or repair the network. If a node is gone for good, run `stonith_admin --fence NODE`. If no fence device works, cut its power, and check at the machine or its management board that it is off. Only then run `stonith_admin --confirm NODE`, because for a running node this can destroy shared data. `muster status` then shows the last step. The next boot waits for that node again, unless you remove it. Run `pcs cluster node remove NODE --skip-offline --force` for that.',
  ),
  'peer-unclean': defineWarningFinding(
    'The cluster must fence a node that it has lost or that has failed. The fencing is still running or has failed. Until it succeeds, pacemaker starts no resources that may still run there.',
    'See `stonith_admin --history "*"`. Repair the fence device, and run `stonith_admin --fence NODE`. If the device is gone too, see `muster explain peer-silent`. If that node still runs its cluster, first open UDP 5405-5412 between the nodes.',
  ),
  'peer-unseen': defineWarningFinding(
    "Another node answers on the network, but is not in the membership. Its cluster is stopped, it uses another port, or a firewall drops corosync's packets.",
    'Run `muster status` on that node. If its cluster is stopped, run `muster up` there. If it runs, compare `mcastport` in corosync.conf, and open UDP 5405-5412 between all nodes. Do not force quorum, because that node is alive.',
  ),
  'all-nodes-standby': defineWarningFinding(
    'Every node that is online is in standby, so no resource can start. A standby lasts through a reboot.',
    'Run `pcs node unstandby --all`. With `stack: { standby: clear }`, muster ends the standby of a node at each start.',
  ),
  'file-ignored': defineWarningFinding(
    'A file in /etc/muster looks like a prerequisites file or a drop-in, but muster does not read it. It reads only `muster.yaml`, and `*.yaml` and `*.yml` in `muster.d`.',
    'Rename the file with the command in the finding. If it should not count, add `.disabled` to its name.',
  ),
  'maintenance-left-on': defineWarningFinding(
    'A resource is stopped or has failed, and pacemaker may not start it. The cluster, a node or the resource is in maintenance or unmanaged. After a reboot in maintenance, nothing starts.',
    'When the maintenance is over, run the command in the finding. If the resource should stay stopped, disable it.',
  ),
  'no-fence-device': defineWarningFinding(
    'Fencing is on, as it is by default, but the cluster has neither a fence device nor sbd. pacemaker then starts no resource.',
    'Add a fence device or sbd. Set `stonith-enabled=false` only for a trial, because two nodes could then write to the same data.',
  ),
  'ring-down': defineWarningFinding(
    'One ring of corosync reaches none of the peers that run. The cluster works over another ring, but splits if the last one fails.',
    'See the links with `corosync-cfgtool -s`. Check the cable, the switch, the addresses and the firewall of that ring on both ends.',
  ),
  'qdevice-dropped': defineWarningFinding(
    'The server of the quorum device accepts connections, but corosync-qdevice cannot stay connected. Most often the server has new certificates. Only its own log names the reason.',
    'Read `journalctl -u corosync-qnetd` on the server. For new certificates, remove the quorum device from the cluster and add it again.',
  ),
  'remote-unconnected': defineWarningFinding(
    'pacemaker_remote listens, but no cluster node has connected for 30s. After a failure, the cluster tries again only if the connection resource has a `reconnect_interval`.',
    'On a cluster node, run `pcs resource cleanup` for the connection resource. Set its `reconnect_interval`, so that the cluster tries again by itself.',
  ),
  'resource-banned': defineWarningFinding(
    'Constraints leave a resource no node. A move or ban leaves its constraint behind. A rule may depend on a node attribute, such as that of a ping resource.',
    'Run the command in the finding. `crm_resource --constraints --resource NAME` lists the constraints of a resource.',
  ),
  'resource-blocked': defineWarningFinding(
    'A resource has failed, and pacemaker could not stop it or was told not to. It may still run on that node, so a start on another one can destroy shared data.',
    'Stop it by hand on that node, and then run `pcs resource cleanup NAME`.',
  ),
  'resource-not-here': defineWarningFinding(
    'A resource runs on another node, but this node could not take it over. It has failed here, or its agent, software or unit is missing. Or a rule keeps it away, because a ping or ethmonitor resource has lost the network.',
    'Fix the error. After a failure, run `pcs resource cleanup NAME`. If the resource is never meant to run here, say so with a location constraint.',
  ),
  'dependency-missing': defineWarningFinding(
    'A resource that may run here needs a mount or a service from outside the cluster. The boot starts that unit, but it is not up now.',
    'Start the unit. If it was missing when pacemaker started, add the line that `muster status` prints to the prerequisites.',
  ),
  'dependency-late': defineWarningFinding(
    'A resource failed to start here while a mount or a service that it needs was not up yet. The next boot may fail in the same way.',
    'Add the line that `muster status` prints to the prerequisites, and run `pcs resource cleanup NAME`.',
  ),
  'node-unhealthy': defineWarningFinding(
    'A `#health` attribute of this node is red, so `node-health-strategy` keeps resources away from it.',
    'Repair what the attribute stands for. Its agent then sets it to green.',
  ),
  'resource-failed': defineWarningFinding(
    'An operation of a resource has failed, and pacemaker does not try again. One failed start bans a resource from that node. The finding has the words of the agent.',
    'Fix the error, and then run `pcs resource cleanup NAME`. With a `failure-timeout`, pacemaker tries again by itself.',
  ),
  'resource-no-node': defineWarningFinding(
    'The nodes that may run a resource cannot take it. They are offline, unhealthy, not unfenced or out of capacity, or `shutdown-lock` waits for one.',
    'Start or repair the node that the finding names.',
  ),
  'resource-not-promoted': defineWarningFinding(
    'A promotable clone runs, but no instance is promoted. The agent of the clone sets the scores for that, and refuses if the data may be old.',
    'Check the replication with the tools of that service. `crm_simulate --live-check --show-scores` shows the promotion scores.',
  ),
  'resource-stopped': defineWarningFinding(
    'A resource should run, but pacemaker is idle and has left it stopped. muster sees no failure, setting or constraint that explains it.',
    'Read the scores in `crm_simulate --live-check --show-scores`. A resource runs only on a node with a score of 0 or more.',
  ),
  'stop-all-resources': defineWarningFinding(
    'The cluster property `stop-all-resources` is set, so pacemaker runs no resource. It lasts through a reboot.',
    'Run `crm_attribute --name stop-all-resources --delete`.',
  ),
  'unit-left-down': defineWarningFinding(
    'A unit waited for the cluster at boot. The cluster runs now, but the unit has not started, or has failed within a minute. Nobody has stopped it. A unit that it requires may have failed, or may have been stopped when the cluster started.',
    'Read `systemctl status UNIT`, repair the cause, and run `systemctl start UNIT`. If the unit should stay down, `systemctl stop UNIT` ends this warning.',
  ),
  'votes-too-high': defineWarningFinding(
    'All nodes of corosync.conf are there, but corosync expects more votes, so the cluster has no quorum. It still counts removed nodes, or `expected_votes` is too high.',
    'Make sure that no removed node runs its cluster. Remove `expected_votes` from corosync.conf on all nodes, and run the command in the finding.',
  ),
  'ring-loopback': defineWarningFinding(
    "A ring address in corosync.conf is local to this machine (127.0.0.1, ::1 or localhost), so no other node can be reached. The file in Debian's corosync package is like that. Debian's installer also maps the name of the node to 127.0.1.1 in /etc/hosts.",
    'Correct /etc/hosts. For the sample file, run `pcs cluster setup`. Or write the ring addresses of all nodes into corosync.conf on all of them. A cluster that will always have one node can stay as it is.',
  ),
};
