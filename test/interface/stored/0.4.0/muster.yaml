# A field of each kind, each of them in use somewhere.
version: '1'
deadline: 25min
bootWait: 2min
onUnmet: all
publish: yes
fallback: start
implicit: false
rejoin: { afterUncleanShutdown: hold, maxUncleanBoots: 3, within: 1h, pause: 60 }
stopAfterPacemaker: [SAPNW1_00.service, sapinit.service]
stack:
  {
    stopLoneCorosync: false,
    requireQuorum: true,
    attempts: 2,
    onFailure: stop,
    stagger: 2s,
    settle: 10s,
    standby: clear,
    followPeers: true,
  }
prerequisites:
  - iscsi: { unit: open-iscsi, state: finished, start: true }
  - data: { mount: /srv/data, fstype: xfs, options: [noatime], writable: true, after: iscsi }
  - lun: { device: /dev/mapper/mpatha, description: the shared disk }
  - flag: { path: /run/flag, absent: true }
  - marker: { path: /srv/data/marker, type: file, contains: '^ready$', after: [data] }
  - maps: { device: '/dev/disk/by-id/dm-uuid-mpath-*', count: 60 }
  - ports: { path: '/sys/class/fc_host/*/port_state', contains: '^Online', count: 2 }
  - room: { space: /var/lib/pacemaker, free: 500MiB }
  - bond: { link: bond0 }
  - ring0: { address: 10.77.0.11, stable: 5s }
  - gateway: { route: default, via: 10.77.0.1, dev: bond0, table: main }
  - time: { clock: synchronized, daemon: chrony, maxOffset: 50ms }
  - nas: { tcp: 'nas.example.com:2049', tryTimeout: 3s, backoff: { initial: 500ms, factor: 2, jitter: false, max: 4s } }
  - agent: { unix: /run/agent.socket }
  - api:
      {
        http: 'https://nas.example.com/health',
        method: PUT,
        headers: { Accept: text/plain, X-Seconds: 60 },
        status: [200, 204],
        contains: ok,
        ca: /etc/ssl/site.pem,
        required: false,
        timeout: 1min,
      }
  - names: { resolve: n2.example.com, to: 10.77.0.12, server: 10.0.0.53, type: A }
  - witness: { ping: 10.77.0.1, every: 10s }
  - site: { command: [/usr/local/sbin/site-check, --quick], exit: [0, 3], contains: fine }
  - manager: { dbus: org.freedesktop.NetworkManager }
  - others: { peers: 1, port: 2224 }
  - corosync-config: { corosync-config: valid }
  - either:
      {
        any:
          [
            { path: /a },
            { all: [{ path: /b }, { not: { path: /c } }] },
            { atLeast: { count: 1, of: [{ path: /d }, { path: /e }] } },
          ],
      }
  - array: { iscsi: any }
  - fencing: { sbd: disks }
  - shared: { mount: /srv/shared }
  - multipathd.service
  - store: mystore.service
  - mount: /srv/logs
  - { unit: logger, after: [multipathd, mount-srv-logs] }
services:
  - { unit: corosync, attempts: 5, backoff: { initial: 1s, max: 20s, factor: 3, jitter: false }, startTimeout: 2min }
  - { unit: pacemaker, readyTimeout: 5min }
  - { unit: pcsd, required: false, evenIfHeld: false }
  - { unit: exporter, ready: { tcp: '127.0.0.1:9664' }, requires: [shared] }
  - { unit: reports, ready: { resource: vip, anywhere: true } }
