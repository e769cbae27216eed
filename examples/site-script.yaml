# This file replaces a start script of 250 lines from a cluster of compute services. The comments name the step of the
# script that each setting replaces.
version: 1
deadline: 5min

prerequisites:
  # Start after network-online.target, which may be reached before this link is up.
  ib0: { link: ib0 }
  ring0: { address: 10.77.0.11, after: [ib0] }
  # Not in the script: a single node of three has no quorum, so it is worth waiting half a minute for another one.
  others: { peers: 1, after: [ring0], timeout: 30s, required: false }
  clock: { clock: synchronised, timeout: 1min, required: false }

services:
  # Give up if there is no quorum after 30 s. `requireQuorum` below makes corosync count as ready only with quorum.
  - { unit: corosync, readyTimeout: 30s }
  # Run `pcs status nodes` every second for up to 40 s.
  - { unit: pacemaker, readyTimeout: 40s }
  # Wait for the cluster resources dlm and lvmlockd. Without `required: false`, the run would fail if one is missing.
  - { unit: pcsd, ready: { all: [{ resource: dlm }, { resource: lvmlockd }] }, readyTimeout: 2min, required: false }

# Sleep for up to 4 s, so that nodes do not start together (stagger). Stop the cluster and start it again, 3 attempts in
# all: muster does so only if no resource runs here. Run `pcs node unstandby` (standby). With two nodes, omit requireQuorum.
stack: { stagger: 4s, requireQuorum: true, attempts: 3, standby: clear }
