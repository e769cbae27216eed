# The two head nodes of a compute cluster. Pacemaker manages Slurm's controller, which keeps its state on Lustre. Homes are on
# NFS, users are in LDAP, and jobs need a licence server. After a power cut, all of these need longer than a head node.

version: 1
deadline: 15min # then the boot completes, and muster tries again while Lustre recovers
onUnmet: all # several services may be down at once, so report all of them

prerequisites:
  # The first ring is Ethernet, the second one is IPoIB. An IPoIB link is up once a subnet manager has activated the port,
  # so there is no need to run ibstat.
  fabric: { link: ib0, description: port active and known to the subnet manager }
  ring0: { address: 10.77.0.11 }
  ring1: { address: 10.70.0.11, after: [fabric] }

  # Wait until LNet answers before mounting Lustre, because systemd does not repeat a failed mount. Either management server
  # may have the file system.
  lustre-server:
    any:
      - { command: [lctl, ping, 10.70.1.1@o2ib, '5'], tryTimeout: 10s }
      - { command: [lctl, ping, 10.70.1.2@o2ib, '5'], tryTimeout: 10s }
    after: [ring1]
    every: 15s

  # scratch.mount is `noauto` in fstab, and muster mounts it once a server answers.
  scratch-mount: { unit: scratch.mount, start: true, after: [lustre-server] }
  scratch: { mount: /scratch, fstype: lustre, writable: true, after: [scratch-mount] }
  slurm-state: { path: /scratch/slurm/state, type: directory, after: [scratch] }

  # Homes must be mounted `hard`, because an I/O error would kill the jobs.
  homes: { mount: /home, fstype: nfs4, options: [hard], required: false, timeout: 10min }

  # Jobs fail if their user is unknown. `getent` tests sssd, LDAP and TLS together. sssd finds its servers through the SRV
  # record, so wait for that first.
  directory: { resolve: _ldap._tcp.example.com, type: SRV }
  users: { command: [getent, passwd, slurm-probe], after: [directory], stable: 5s }

  # munge credentials contain the time. If the clock is five minutes off, every node rejects the controller.
  clock: { clock: synchronised }
  munge: { unix: /run/munge/munge.socket.2, after: [clock] }

  # The accounting database is optional, because the controller keeps its records until the database answers.
  accounting: { tcp: 'slurmdb.example.com:6819', required: false, timeout: 2min }

  # Licences are optional, because jobs without a licence wait in the queue.
  licences:
    http: https://licence.example.com:5054/status
    contains: '"state": *"UP"'
    ca: /etc/ssl/site-ca.pem
    after: [clock] # certificates are not valid while the clock is behind
    required: false
    timeout: 2min

services:
  - corosync
  - pacemaker
  - pcsd
