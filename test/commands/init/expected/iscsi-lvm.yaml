# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of alpha.example.com.
#
# Check it, because only you know what matters here. `muster check` tests each prerequisite now, and `muster plan`
# says whether this node would start after a reboot. muster waits for the ring address by itself.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

# Peers may fence a node that starts much later than they do. This cuts the optional waits short in time.
stack: { followPeers: true }

prerequisites:
  # The storage of the cluster's resources, without what a resource provides itself. After 5min the cluster starts
  # without it. To wait without a limit, remove timeout and required.
  # A login that muster repeats while it waits, with a scan for LUNs:
  iscsi: { iscsi: any, timeout: 5min, required: false }
  # Enabled on this node:
  multipathd: { unit: multipathd.service, timeout: 2min, required: false }
  # muster does not know the disks of the volume group vg-db (pvs lists them). Name them here, such as lun: {
  # device: /dev/disk/by-id/... }.

  # The networks of resources. The wait is short, because the other nodes may fence a node that is late.
  # The interface of db-ip:
  link-eth0: { link: eth0, timeout: 10s, required: false }

  # The fence devices. A node that cannot reach them cannot fence, so muster waits a moment for them.
  # A disk of the fence device sbd:
  wwn-0x600140500000sbd1: { device: /dev/disk/by-id/wwn-0x600140500000sbd1, timeout: 10s, required: false }
  # A disk of the fence device sbd:
  wwn-0x600140500000sbd2: { device: /dev/disk/by-id/wwn-0x600140500000sbd2, timeout: 10s, required: false }

  # File systems of /etc/fstab that the cluster does not mount itself.
  # /srv/db is left out, because a resource of the cluster provides it.

  # What your drop-ins have waited for until now.
  # /etc/systemd/system/corosync.service.d/wait.conf lets corosync.service sleep (/bin/sleep 30). What did it wait
  # for? Name that here, then remove the line there.
  # /etc/systemd/system/corosync.service.d/wait.conf runs /usr/local/bin/wait-for-san before corosync.service. If
  # that waits for something, name it here, then remove the line there.

  # The clock.
  # Enabled on this node; a cluster with a wrong clock is better than none:
  time-daemon: { unit: chrony.service, timeout: 10s, required: false }
  # It must agree with its servers:
  clock: { clock: synchronised, timeout: 10s, required: false }

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }
