version: 1
prerequisites:
  - iscsid
  - drbd@r0.service
  - mount: /srv/data
    after: [iscsid]
  - { tcp: 'nas:2049', required: false, timeout: 1min }
  - command: [test, -e, /srv/data/.ready]
  - command: [test, -e, /srv/logs/.ready]
  - any: [{ link: eth0 }, { link: eth1 }]
  - clock: { clock: synchronised }
  - store: mystore.service
services: [corosync, pacemaker, { unit: app, requires: [mount-srv-data] }]
