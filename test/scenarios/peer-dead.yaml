# After a power cut only one of two nodes comes back: it waits three minutes for the other one, then starts alone.
source: https://github.com/ClusterLabs/pacemaker/pull/1409
file: examples/drbd-two-node.yaml
scenario: { prerequisites: { peer: never }, cluster: { quorate: false, waitForAll: true } }
expected:
  outcome: degraded
  exitCode: 0
  after: 183.3s
  heldUpBy: peer
  why: 'this node waits for n2, so no resource starts; corosync.service, pacemaker.service, pcsd.service are up and work; missing but optional: peer'
  prerequisites:
    ring0: met at 10s
    peer: late, waited 180s
  services:
    corosync: requested at 180s, ready at 180.3s
    pacemaker: requested at 180.3s, ready at 182.3s
    pcsd: requested at 180.3s, ready at 182s
  cluster: not quorate, waits for all, DC n1
  findings: [peer-silent]
