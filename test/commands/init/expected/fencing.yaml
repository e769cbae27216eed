# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of n1.
#
# Check it, because only you know what matters here. `muster check` tests each prerequisite now, and `muster plan`
# says whether this node would start after a reboot. muster waits for the ring address by itself.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

# Peers may fence a node that starts much later than they do. This cuts the optional waits short in time.
stack: { followPeers: true }

prerequisites:
  # The fence devices. A node that cannot reach them cannot fence, so muster waits a moment for them.
  # The address of the fence device fence-n2:
  fence-n2: { ping: 10.9.0.52, timeout: 10s, required: false }
  # The address of the fence device pdu:
  fence-pdu: { tcp: "pdu.example.com:2222", timeout: 10s, required: false }
  # The address of the fence device vcenter:
  fence-vcenter: { tcp: "[2001:db8::7]:443", timeout: 10s, required: false }

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }
