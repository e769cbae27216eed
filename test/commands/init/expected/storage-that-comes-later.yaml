# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of gamma.
#
# Check it, because only you know what matters here. `muster check` tests each prerequisite now, and `muster plan`
# says whether this node would start after a reboot. muster waits for the ring address by itself.

version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.
deadline: 10min

# Peers may fence a node that starts much later than they do. This cuts the optional waits short in time.
stack: { followPeers: true }

prerequisites:
  # The storage of the cluster's resources, without what a resource provides itself. After 5min the cluster starts
  # without it. To wait without a limit, remove timeout and required.
  # The server of web:
  server-nas: { tcp: "nas:2049", timeout: 5min, required: false }

  # File systems of /etc/fstab that the cluster does not mount itself.
  # /srv/home is left out, because systemd mounts it at the first access.
  # /srv/shared is left out, because gfs2 may need the lock manager of the cluster (dlm).

  # What your drop-ins have waited for until now.
  # Named in /etc/systemd/system/pacemaker.service.d/site.conf:
  site-mounts: { unit: site-mounts.service, start: true, timeout: 10s, required: false }
  # /etc/systemd/system/pacemaker.service.d/site.conf names libvirtd.service, which is not enabled. If something
  # starts it at boot, name it here.

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }

# Resources may need these units to stop. muster does not wait for them, because they may start only on demand.
stopAfterPacemaker:
  - srv-home.mount
