/** The findings that can follow `READY, but`. */
export const obstacles = {
  'cib-unsaved': {
    severity: 'warning',
    cause:
      'One write of the cluster configuration failed, for example on a full disk. pacemaker then keeps all changes in memory only, even after the disk is repaired.',
    remedy:
      'Repair the disk. Then run `pkill -PIPE -x pacemaker-based`, which allows writes again and stops nothing. The next change of the configuration is saved with all earlier ones.',
  },
  'disk-full': {
    severity: 'warning',
    cause:
      'The file system of /var/lib/pacemaker or /var/lib/corosync has less than 256 KiB or no inodes left. pacemaker runs, but it loses changes of the configuration when it stops.',
    remedy: 'Free some space. Then run the commands in the finding, because pacemaker does not write again by itself.',
  },
  'peer-fenced': {
    severity: 'warning',
    cause:
      'This node has no quorum. All missing nodes were fenced or confirmed as off in the last ten minutes, and none of them answers.',
    remedy: 'Run the command in the finding. Keep those nodes off until their network works.',
  },
  'peer-silent': {
    severity: 'warning',
    cause:
      'This node has no quorum, and the missing nodes answer neither TCP nor ping. They may be off. They may also run resources behind a firewall or a broken cable.',
    remedy:
      'Start the nodes, or repair the network. If a node is gone for good, cut its power, and check at the machine or its management board that it is off. Only then run `stonith_admin --confirm NODE`, because for a running node this can destroy shared data. `muster status` then shows the last step.',
  },
  'peer-unclean': {
    severity: 'warning',
    cause:
      'The cluster must fence a node that it has lost or that has failed. The fencing is still running or has failed. Until it succeeds, pacemaker starts no resources that may still run there.',
    remedy:
      'See `stonith_admin --history "*"`. Repair the fence device, and run `stonith_admin --fence NODE`. If the device is gone too, see `muster explain peer-silent`. If that node still runs its cluster, first open UDP 5405-5412 between the nodes.',
  },
  'peer-unseen': {
    severity: 'warning',
    cause:
      "Another node answers on the network, but is not in the membership. Its cluster has not started yet, or a firewall drops corosync's packets.",
    remedy:
      'Run `muster status` on that node. If its cluster runs, open UDP 5405-5412 between all nodes. Do not force quorum, because that node is alive.',
  },
  'ring-loopback': {
    severity: 'warning',
    cause:
      "A ring address in corosync.conf is local to this machine (127.0.0.1, ::1 or localhost), so no other node can be reached. The file in Debian's corosync package is like that. Debian's installer also maps the name of the node to 127.0.1.1 in /etc/hosts.",
    remedy:
      'Correct /etc/hosts. For the sample file, run `pcs cluster setup`. Or write the ring addresses of all nodes into corosync.conf on all of them. A cluster that will always have one node can stay as it is.',
  },
} as const;
