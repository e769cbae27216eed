# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of far.
#
# Check it, because only you know what matters here. `muster check` tests each prerequisite now, and `muster plan`
# says whether this node would start after a reboot. muster waits for the ring address by itself.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

prerequisites:
  # This is a remote node. It runs pacemaker_remote, and the cluster nodes connect to it on TCP port 3121.
  # /etc/pacemaker/authkey does not exist yet. Copy it from a cluster node, or the cluster cannot connect.
  # Write the address that they use, such as network: { address: 10.0.0.5 }, and what the resources on this node
  # need.

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }

# muster starts these in this order.
services:
  - pacemaker_remote
  - { unit: pcsd, required: false }
