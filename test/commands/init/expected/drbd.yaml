# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of left.
#
# Check it, because only you know what matters here. `muster check` tests each prerequisite now, and `muster plan`
# says whether this node would start after a reboot. muster waits for the ring address by itself.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

# Peers may fence a node that starts much later than they do. This cuts the optional waits short in time.
stack: { followPeers: true }

prerequisites:
  # The quorum device.
  # Its host in corosync.conf:
  qdevice-host: { tcp: "qnet.example.com:5403", timeout: 10s, required: false }

  # The storage of the cluster's resources, without what a resource provides itself. After 5min the cluster starts
  # without it. To wait without a limit, remove timeout and required.
  # The disk under DRBD's r0 (r0):
  drbd-r0: { device: /dev/vg_left/r0, timeout: 5min, required: false }
  # /dev/disk/by-uuid/3c6f8a is left out, because it may lie on a device that the cluster sets up; add it if it
  # does not.

  # The networks of resources. The wait is short, because the other nodes may fence a node that is late.
  # The replication address of DRBD's r0:
  replication-r0: { address: 192.168.77.11, timeout: 10s, required: false }

  # File systems of /etc/fstab that the cluster does not mount itself.
  # /srv/backup disk in /etc/fstab, from /dev/sdb1 (nofail):
  srv-backup-disk: { mount: "/srv/backup disk", timeout: 2min, required: false }

  # What your drop-ins have waited for until now.
  # /etc/systemd/system/pacemaker.service.d/drbd.conf lets pacemaker.service sleep (/bin/sh -c 'sleep 20; true').
  # What did it wait for? Name that here, then remove the line there.

  # The clock.
  # Enabled on this node; a cluster with a wrong clock is better than none:
  time-daemon: { unit: chronyd.service, timeout: 10s, required: false }
  # It must agree with its servers:
  clock: { clock: synchronised, timeout: 10s, required: false }

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }
