# `two_node: 1` means wait_for_all: a node that is alone after a power cut has no quorum. That is told, not mended.
source: https://github.com/corosync/corosync/issues/549, votequorum(5)
file: { version: 1 }
scenario: { cluster: { quorate: false, waitForAll: true } }
expected:
  outcome: ready
  exitCode: 0
  after: 3.3s
  heldUpBy: pacemaker
  why: this node waits for n2, so no resource starts; corosync.service, pacemaker.service, pcsd.service are up and work
  services:
    corosync: requested at 0s, ready at 0.3s
    pacemaker: requested at 0.3s, ready at 2.3s
    pcsd: requested at 0.3s, ready at 2s
  cluster: not quorate, waits for all, DC n1
  findings: [peer-silent]
