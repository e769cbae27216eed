/** What is found of prerequisites that are not required. */
import type { Case } from './case.ts';

const started = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };

export const optionalCases: readonly Case[] = [
  {
    when: 'a comment is in Latin-1',
    file: '# f\ufffdr sp\ufffdter\n',
    found: ['old-encoding warning: the comment in line 2 of muster.yaml is not UTF-8'],
  },
  {
    when: 'a Windows editor saved corosync.conf, and fstab has text from a web page',
    files: {
      '/etc/corosync/corosync.conf': '\ufeffquorum {\r\n provider: corosync_votequorum\r\n}\r\n',
      '/etc/fstab': '# local\nsrv:/a\u00a0/a nfs\n',
      '/etc/drbd.d/r0.res': 'resource r0 {\n\u00a0 device /dev/drbd0;\n}\n',
    },
    found: [
      'saved-text error: line 1 of /etc/corosync/corosync.conf begins with an invisible byte order mark, which corosync misreads',
      'saved-text warning: line 2 of /etc/fstab has a character that only looks like a space, which systemd misreads',
      'saved-text warning: line 2 of /etc/drbd.d/r0.res … drbdadm misreads',
    ],
  },
  {
    when: 'an optional prerequisite is masked',
    file: 'prerequisites: { store: { unit: store, required: false, timeout: 1min } }',
    units: { 'store.service': { loadState: 'masked' } },
    found: ['unit-masked warning: store.service … store … is masked'],
  },
  {
    when: 'one optional prerequisite has no timeout',
    file: 'prerequisites: { a: { path: /a, required: false }, b: { path: /b, required: false, timeout: 1min }, c: { path: /c } }',
    found: ['no-timeout note: a … after 10min'],
  },
  {
    when: 'several have none, and one of them only a service behind pacemaker requires',
    file: 'prerequisites: { a: { path: /a, required: false }, b: { path: /b, required: false }, c: { path: /c, required: false } }\nservices: [corosync, pacemaker, { unit: pcsd, requires: [c] }]',
    found: ['no-timeout note: a and b … deadline', 'requires note: pcsd.service requires c'],
  },
  {
    when: 'a * means nothing',
    file: `prerequisites:
  a: { device: "/dev/mapper/mpath*" }
  b: { any: [{ link: "eth*" }, { not: { mount: /srv, options: ["vers=4*"] } }] }
  c: { command: [ls, "/dev/sd*"] }
  d: { http: "http://*.example.com/" }
services: [corosync, pacemaker, { unit: pcsd, ready: { unix: "/run/*.socket" } }]`,
    files: { '/usr/bin/ls': '' },
    found: [
      'a has /dev/mapper/mpath*',
      'b has eth*',
      'b has vers=4*',
      'c has /dev/sd*',
      'd has *.example.com',
      'pcsd.service has /run/*.socket',
    ].map(fact => `not-a-pattern error: ${fact}`),
  },
  {
    when: 'a required path has a variable and a timeout',
    file: 'prerequisites: { a: { path: /srv/$NODE, timeout: 20s } }',
    found: ['taken-literally warning: a has a variable in path', 'still-required note: a is required'],
  },
  {
    when: 'a * has a meaning',
    file: `prerequisites:
  a: { device: "/dev/mapper/mpath*", count: 2 }
  b: { path: /srv/state, contains: "^a.*" }
  c: { command: [sh, -c, "/bin/ls /dev/sd*"] }
  d: { http: "http://example.com/*", headers: { Accept: "*/*" } }
  e: { path: "/srv/*" }`,
    files: { '/usr/bin/sh': '', '/srv/*': '' },
    found: [],
  },
  {
    when: 'an optional unit is outside the stop order',
    file: 'prerequisites: { store: { unit: store, required: false, timeout: 1min } }',
    units: { 'store.service': started },
    found: ['stop-order warning: may stop store.service'],
  },
  {
    when: 'units that nothing starts are only to stop after pacemaker',
    file: 'stopAfterPacemaker: [sap, ordered]',
    units: { 'sap.service': {}, 'ordered.service': { before: ['resource-agents-deps.target'] } },
    found: ['stop-order warning: may stop sap.service'],
  },
  {
    when: 'units cannot stop after pacemaker',
    file: 'stopAfterPacemaker: [typo, late, above, corosync]',
    units: { 'late.service': { after: ['multi-user.target'] }, 'above.service': { after: ['pacemaker.service'] } },
    found: [
      'unit-missing warning: typo.service … does not exist',
      'stop-order warning: late.service … only after multi-user.target',
      'stop-order warning: above.service … only after pacemaker.service',
      'stop-order warning: corosync.service … is a service',
    ],
  },
];
