# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# What gamma needs before its cluster starts, as found by `muster init`.
#
# Check this file, because only you know what matters here. `muster check` tests each prerequisite now, `muster
# plan` shows the start order and any problems, and `muster up --dry-run` waits as at boot.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

prerequisites:
  # The ring addresses. corosync sees no other node until one of them is there.
  # ring0_addr of this node in corosync.conf:
  ring0: { address: 10.77.0.13 }

  # What the cluster's resources need, without what a resource provides itself.
  # The server of web:
  server-nas: { tcp: "nas:2049" }

  # File systems of /etc/fstab that the cluster does not mount itself.
  # /srv/home is left out, because systemd mounts it at the first access.
  # /srv/shared is left out, because gfs2 may need the lock manager of the cluster (dlm).

  # What your drop-ins have waited for until now.
  # Named in /etc/systemd/system/pacemaker.service.d/site.conf:
  site-mounts: { unit: site-mounts.service, start: true }
  # /etc/systemd/system/pacemaker.service.d/site.conf names libvirtd.service, which is not enabled. If something
  # starts it at boot, name it here.

# Resources may need these units to stop. muster does not wait for them, because they may start only on demand.
stopAfterPacemaker:
  - srv-home.mount

# muster starts these in this order.
services:
  - corosync
  - pacemaker
  - pcsd
