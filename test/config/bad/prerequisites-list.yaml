version: 1
prerequisites:
  - iscsid
  - /srv/data
  - name: nas
    tcp: nas:2049
