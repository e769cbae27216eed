# Shared storage over iSCSI on two networks with multipath. Pacemaker manages the LVM volumes and file systems on it.
#
# Do not list a volume or mount that Pacemaker activates: the cluster would wait for itself. The only exception is `spool`
# at the end, which a service after pacemaker needs.

version: 1

# After a power cut the array needs 25 minutes. When the deadline passes, the boot completes, you can log in, and muster
# tries again. Set `wait_for_all: 1` in corosync.conf, so that the first nodes do not fence the others meanwhile.
deadline: 15min

prerequisites:
  # One network is enough to start.
  storage-network: { any: [{ link: ens2f0 }, { link: ens2f1 }] }

  # Only for the report, which then tells of a dead path. The node starts with one.
  both-portals:
    all: [{ tcp: '10.9.0.1:3260' }, { tcp: '10.9.1.1:3260' }]
    after: [storage-network]
    timeout: 15s
    required: false

  # While it waits, muster logs in and scans for LUNs again and again. These two entries also matter at the power-off:
  # pacemaker stops first, so that it can unmount its file systems before systemd logs out.
  sessions: { iscsi: any, after: [storage-network] }
  multipathd: { unit: multipathd.service }

  # Only multipath creates this name. /dev/sdX and wwn-… would also match a single path. The device must stay for five
  # seconds, because multipath reloads it as each path appears.
  cluster-lun:
    device: /dev/disk/by-id/dm-uuid-mpath-3600a098038304437415d4b6a59684a52
    after: [sessions, multipathd]
    stable: 5s

  ring0: { address: 10.77.0.11 }

  # The cluster mounts this GFS2 file system on every node. Only batch-agent requires it, so corosync does not wait for it.
  # Do not set a timeout, because it would start long before the cluster can mount anything.
  spool: { mount: /srv/spool, fstype: gfs2 }

services:
  - corosync
  # Pacemaker probes all resources first, which takes long with many LUNs.
  - { unit: pacemaker, readyTimeout: 5min }
  - pcsd
  # Keep this last, because every service after it waits, too.
  - { unit: batch-agent, requires: [spool] }
