# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# What this cluster node needs before muster starts corosync, pacemaker and pcsd.
#
# This file is valid as it is. muster then waits only for a valid corosync.conf and for the addresses in it.
# Add what else must be there first, and try it. These commands start nothing:
#
#   muster check          is each prerequisite there now?
#   muster plan           will this node start after a reboot, and in which order?
#   muster up --dry-run   wait as at boot
#
# `man muster.yaml` explains all fields. The packages have examples of whole sites in /usr/share/doc/muster/examples.
# Files in /etc/muster/muster.d/*.yaml add to this one, and override it.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

# Each entry has a name of your choice and one kind. Remove the `#` before those that fit, and change the values.
prerequisites:
  # A service of your own is active, or has finished its work:
  # store:  { unit: mystore.service }

  # An address is on an interface and can be used:
  # ring0:  { address: 10.77.0.11 }

  # A file system is mounted that the cluster does not mount itself:
  # data:   { mount: /srv/data }

  # A disk is there:
  # lun:    { device: /dev/mapper/lun0 }

  # muster logs in to the iSCSI targets of this node, and scans for LUNs while it waits:
  # login:  { iscsi: any }

  # A server accepts connections for five seconds on end. muster checks this only after ring0:
  # nas:    { tcp: "nas.example.com:2049", after: [ring0], stable: 5s }

  # The clock is right. After two minutes, the cluster starts without that:
  # clock:  { clock: synchronised, timeout: 2min, required: false }

# muster starts each of these as soon as the one before it is active. This list is the default, with pcsd if it is installed.
# services:
#   - corosync
#   - pacemaker
#   - pcsd
