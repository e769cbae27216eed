# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# What alpha.example.com needs before its cluster starts, as found by `muster init`.
#
# Check this file, because only you know what matters here. `muster check` tests each prerequisite now, `muster
# plan` shows the start order and any problems, and `muster up --dry-run` waits as at boot.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

prerequisites:
  # The ring addresses. corosync sees no other node until one of them is there.
  # ring0_addr of this node in corosync.conf:
  ring0: { address: 10.77.0.11 }
  # ring1_addr of this node in corosync.conf:
  ring1: { address: 10.78.0.11, timeout: 1min, required: false }

  # What the cluster's resources need, without what a resource provides itself.
  # A login that muster repeats while it waits, with a scan for LUNs:
  iscsi: { iscsi: any, timeout: 5min, required: false }
  # Enabled on this node:
  multipathd: { unit: multipathd.service }
  # The interface of db-ip:
  link-eth0: { link: eth0, timeout: 1min, required: false }
  # A device of the fence agent sbd:
  wwn-0x600140500000sbd1: { device: /dev/disk/by-id/wwn-0x600140500000sbd1, timeout: 1min, required: false }
  # A device of the fence agent sbd:
  wwn-0x600140500000sbd2: { device: /dev/disk/by-id/wwn-0x600140500000sbd2, timeout: 1min, required: false }
  # db-vg activates the volume group vg-db. Name its disks here (pvs lists them), such as lun: { device:
  # /dev/disk/by-id/... }.

  # File systems of /etc/fstab that the cluster does not mount itself.
  # /srv/db is left out, because the cluster resource db-fs provides it.

  # What your drop-ins have waited for until now.
  # /etc/systemd/system/corosync.service.d/wait.conf lets corosync.service sleep (/bin/sleep 30). What did it wait
  # for? Name that here, then remove the line there.
  # /etc/systemd/system/corosync.service.d/wait.conf runs /usr/local/bin/wait-for-san before corosync.service. If
  # that waits for something, name it here, then remove the line there.

  # The clock.
  # Enabled on this node; a cluster with a wrong clock is better than none:
  time-daemon: { unit: chrony.service, timeout: 1min, required: false }
  # It must agree with its servers:
  clock: { clock: synchronised, timeout: 1min, required: false }

# muster starts these in this order.
services:
  - corosync
  - pacemaker
  - pcsd
