# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# What this cluster node needs before corosync, pacemaker and pcsd are started.
#
# This file is valid as it is and holds nothing up: muster then waits only for a corosync.conf that is valid and whose
# addresses exist, which it does by itself. Name below what else must be there first, then try it without starting
# anything:
#
#   muster check          is each of them there now?
#   muster plan           what would be done, in which order, and how long could it take?
#   muster up --dry-run   wait as at boot, and start nothing
#
# A mistake in this file is shown with its line; the first line lets an editor with yaml-language-server complete and
# check it. The reference of all fields is muster.yaml(5), examples of whole sites are in /usr/share/doc/muster/examples
# (of the packages) and in examples/ of the source. Files in /etc/muster/muster.d/*.yaml add to this one, and win over it.

version: 1

# For all prerequisites together. At boot, muster goes on trying after that; by hand, it ends.
deadline: 10min

# A name of your choice, and one kind. Take out the `#` of what fits, and change the values.
prerequisites:
  # The address of this node in corosync.conf is on an interface and can be used:
  # ring0:  { address: 10.77.0.11 }

  # A file system is mounted that the cluster does not mount itself:
  # data:   { mount: /srv/data }

  # A disk is there:
  # lun:    { path: /dev/disk/by-id/wwn-0x5000c500a1b2c3d4, type: block }

  # A unit is active, or has done its work:
  # iscsi:  { unit: iscsid.service }

  # A server takes connections; look only once the address is there; it must hold for five seconds:
  # nas:    { tcp: "nas.example.com:2049", after: [ring0], stable: 5s }

  # A command ends with 0; there is no shell. Worth two minutes, but not worth staying down for:
  # clock:  { command: [chronyc, waitsync, "1", "0.5"], timeout: 2min, required: false }

# Started in this order, each as soon as the one before is active. This list is the default (pcsd where it is installed).
# services:
#   - corosync
#   - pacemaker
#   - pcsd
