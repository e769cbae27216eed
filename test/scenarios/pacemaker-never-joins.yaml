# Tools waited without end for a node that never came online. muster waits for readyTimeout, and names what it saw last.
source: https://github.com/ClusterLabs/crmsh/issues/794
file: { version: 1 }
scenario: { services: { pacemaker: { ready: never } } }
expected:
  outcome: failed
  exitCode: 1
  after: 180.3s
  heldUpBy: pacemaker
  why:
    'pacemaker.service does not work, because it was not ready within 3min: node n1 is not online, and has not found a
    DC yet (election after dc-deadtime, 20s by default)'
  services:
    corosync: requested at 0s, ready at 0.3s
    pacemaker:
      'requested at 0.3s, failed: it was not ready within 3min: node n1 is not online, and has not found a DC yet
      (election after dc-deadtime, 20s by default)'
    pcsd: requested at 0.3s, ready at 2s
  cluster: quorate
