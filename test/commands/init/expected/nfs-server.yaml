# yaml-language-server: $schema=/usr/local/lib/muster/schema.json
#
# `muster init` wrote this file from the configuration of node-b.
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
  # The device of disk:
  disk-0af1: { device: /dev/disk/by-uuid/0af1, timeout: 5min, required: false }
  # The server of archive:
  server-nas.example.com: { tcp: "nas.example.com:2049", timeout: 5min, required: false }

  # File systems of /etc/fstab that the cluster does not mount itself.
  # The server of /etc/site-conf:
  server-filer: { tcp: "filer:2049", timeout: 2min, required: false }
  # /etc/site-conf in /etc/fstab, from filer:/conf (_netdev, nofail):
  etc-site-conf: { unit: "etc-site\\x2dconf.mount", start: true, after: [server-filer], timeout: 2min, required: false }
  # The server of /srv/media:
  server-fd00-7: { tcp: "[fd00::7]:2049", timeout: 2min, required: false }
  # /srv/media in /etc/fstab, from [fd00::7]:/media (_netdev):
  srv-media: { unit: srv-media.mount, start: true, after: [server-fd00-7], timeout: 30s, required: false }
  # The server of /mnt/share:
  server-win: { tcp: "win:445", timeout: 2min, required: false }
  # /mnt/share in /etc/fstab, from //win/share (_netdev):
  mnt-share: { unit: mnt-share.mount, start: true, after: [server-win], timeout: 30s, required: false }
  # /srv/archive is left out, because a resource of the cluster provides it.
  # /srv/later is left out, because it is noauto in fstab.

  # What your drop-ins have waited for until now.
  # Named in /etc/systemd/system/pcsd.service.d/x.conf:
  lldpd: { unit: lldpd.service, timeout: 10s, required: false }

  # The clock.
  # Enabled on this node; a cluster with a wrong clock is better than none:
  time-daemon: { unit: systemd-timesyncd.service, timeout: 10s, required: false }
  # It must agree with its servers:
  clock: { clock: synchronised, timeout: 10s, required: false }

  # To wait for a service of your own, remove the # in the next line and change the names.
  # mystore: { unit: mystore.service }
