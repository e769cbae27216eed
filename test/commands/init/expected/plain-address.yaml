# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of web1.
#
# Check it, because only you know what matters here. `muster check` tests each prerequisite now, and `muster plan`
# says whether this node would start after a reboot. muster waits for the ring address by itself.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

# Peers may fence a node that starts much later than they do. This cuts the optional waits short in time.
stack: { followPeers: true }

prerequisites:
  # The networks of resources. The wait is short, because the other nodes may fence a node that is late.
  # The interface of vip:
  link-eth0: { link: eth0, timeout: 10s, required: false }

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }
