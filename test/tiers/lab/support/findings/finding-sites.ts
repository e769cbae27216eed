/** States of a real node with what is to be found in them. */
import { autostartSites } from './autostart-sites.ts';
import { after, enabled, inOrder, runs, type Site } from './finding-site.ts';
import { starterSites } from './starter-sites.ts';

const units: Site[] = [
  {
    when: 'systemd cannot start what is waited for',
    config: `prerequisites:
  masked:   { unit: masked }
  soft:     { unit: masked, required: false, timeout: 1min }
  mount:    { mount: /srv/masked }
  missing:  { unit: missing }
  either:   { any: [ { unit: absent }, { path: /srv } ] }
  bad:      { unit: bad }
  elsewhere: { mount: /srv/elsewhere }
  down:     { unit: masked, state: inactive }
  handmade: { mount: /srv/handmade, required: false, timeout: 1min }
`,
    units: {
      'bad.service': '[Unit]\nBefore=resource-agents-deps.target\n[Service]\nType=oneshot\n',
      'srv-elsewhere.mount': `[Unit]\n${inOrder}[Mount]\nWhat=tmpfs\nWhere=/srv/other\n`,
    },
    links: { 'masked.service': '/dev/null', 'srv-masked.mount': '/dev/null' },
    found: [
      'unit-bad error: bad.service … bad … cannot be loaded … Unit bad.service has a bad unit file setting.',
      'unit-bad error: srv-elsewhere.mount … elsewhere … cannot be loaded … Unit srv-elsewhere.mount has a bad',
      'unit-masked error: masked.service … masked … is masked',
      'unit-masked error: srv-masked.mount … mount … is masked',
      'unit-missing error: missing.service … missing … does not exist',
      'unit-masked warning: masked.service … soft … is masked',
      'unit-missing warning: absent.service … either … does not exist',
      'stop-order warning: srv-handmade.mount',
    ],
  },
  {
    when: 'systemd cannot start the services themselves',
    config: 'services: [corosync, pacemaker, missing, bad]',
    units: { 'bad.service': '[Service]\nType=oneshot\n' },
    links: { 'pacemaker.service': '/dev/null' },
    found: [
      'unit-bad error: bad.service … cannot be loaded',
      'unit-masked error: pacemaker.service … is masked',
      'unit-missing error: missing.service … does not exist',
    ],
  },
  {
    when: 'nothing starts what is waited for',
    config: `prerequisites:
  off:     { unit: off, required: false, timeout: 1min }
  static:  { unit: static }
  started: { unit: own, start: true, required: false, timeout: 1min }
  device:  { unit: dev-sdx.device, required: false, timeout: 1min }
  socket:  { unit: called, required: false, timeout: 1min }
`,
    units: {
      'off.service': `${runs}[Install]\nWantedBy=multi-user.target\n`,
      'static.service': `[Unit]\n${inOrder}${runs}`,
      'own.service': runs,
      'called.service': runs,
      'called.socket': '[Socket]\nListenStream=/run/called.socket\n',
    },
    links: { 'sockets.target.wants/called.socket': '/etc/systemd/system/called.socket' },
    found: [
      'nothing-starts warning: static.service … static … is not running',
      ...['called.service', 'dev-sdx.device', 'off.service', 'own.service'].map(unit => `stop-order warning: ${unit}`),
      'nothing-starts note: off.service … off … is not running',
    ],
  },
];

const order: Site[] = [
  {
    when: 'what is waited for comes only after what waits for it',
    config: `prerequisites:
  after:   { unit: after-pacemaker, required: false, timeout: 1min }
  before:  { unit: before, required: false, timeout: 1min }
  late:    { unit: late, required: false, timeout: 1min }
  through: { unit: through, required: false, timeout: 1min }
  behind:  { unit: behind-muster, required: false, timeout: 1min }
  itself:  { unit: pcsd, required: false, timeout: 1min }
  shelf:   { mount: /srv/shelf, required: false, timeout: 1min }
  either:  { any: [ { unit: after-pacemaker }, { path: /srv } ], required: false, timeout: 1min }
  down:    { unit: late, state: inactive, required: false, timeout: 1min }
`,
    units: {
      'after-pacemaker.service': after('pacemaker.service'),
      'before.service': runs,
      'corosync.service.d/before.conf': '[Unit]\nBefore=before.service\n',
      'late.service': after('multi-user.target'),
      'through.service': after('middle.service'),
      'middle.service': after('pcsd.service'),
      'behind-muster.service': after('muster.service'),
      'srv-shelf.mount': '[Unit]\nAfter=corosync.service\n[Mount]\nWhat=tmpfs\nWhere=/srv/shelf\n',
    },
    links: enabled(
      'after-pacemaker.service',
      'before.service',
      'through.service',
      'middle.service',
      'behind-muster.service',
    ),
    found: [
      'deadlock warning: behind waits for behind-muster.service … only after muster.service',
      'deadlock warning: itself waits for pcsd.service … only after all prerequisites',
      'deadlock warning: late waits for late.service … only after muster.service (through behind-muster.service, multi-user.target)',
      'nothing-starts note: late.service … late',
      'nothing-starts note: pcsd.service … itself',
    ],
  },
  {
    when: 'storage would be taken away while pacemaker still stops its resources',
    config: `prerequisites:
  exposed: { unit: exposed }
  guarded: { unit: guarded }
  own:     { mount: /srv/own }
  fstab:   { mount: /srv/fstab }
  soft:    { unit: soft, required: false, timeout: 1min }
`,
    files: { '/etc/fstab': 'tmpfs /srv/fstab tmpfs defaults 0 0\n' },
    units: {
      'exposed.service': runs,
      'guarded.service': `[Unit]\n${inOrder}${runs}`,
      'soft.service': runs,
      'srv-own.mount': '[Mount]\nWhat=tmpfs\nWhere=/srv/own\n[Unit]\nDefaultDependencies=no\n',
    },
    links: enabled('exposed.service', 'guarded.service', 'soft.service', 'srv-own.mount'),
    found: [
      'stop-order warning: exposed.service … pacemaker',
      'stop-order warning: soft.service … pacemaker',
      'stop-order warning: srv-own.mount … pacemaker',
    ],
  },
  {
    when: 'the file itself puts something between corosync and pacemaker',
    config: 'services: [corosync, corosync-qdevice, database, pacemaker]',
    units: { 'database.service': runs },
    found: [
      'gap warning: database.service between corosync and pacemaker',
      'quorum-device warning: services: has corosync-qdevice',
    ],
  },
  {
    when: 'a unit that systemd starts at boot would stop pacemaker',
    units: { 'arbitrator.service': `[Unit]\nConflicts=pacemaker.service\n${runs}` },
    links: enabled('arbitrator.service'),
    found: ['conflict warning: arbitrator.service … conflicts with pacemaker.service'],
  },
  {
    when: 'sbd sleeps between corosync and pacemaker',
    files: { '/etc/default/sbd': 'SBD_DELAY_START=yes\nSBD_WATCHDOG_TIMEOUT=10\n' },
    units: { 'sbd.service': `${runs}TimeoutStartSec=60\n[Install]\nRequiredBy=corosync.service\n` },
    links: { 'corosync.service.requires/sbd.service': '/etc/systemd/system/sbd.service' },
    found: ['gap warning: sbd waits 20s … /etc/default/sbd'],
  },
];

const times: Site[] = [
  {
    when: 'a comment was saved in an old encoding',
    config: '# f\ufffdr sp\ufffdter\n',
    found: ['old-encoding warning: the comment in line … is not UTF-8'],
  },
  {
    when: 'a Windows editor saved a file of pacemaker',
    files: { '/etc/default/pacemaker': '\ufeffPCMK_debug=no\n' },
    found: [
      'saved-text warning: line 1 of /etc/default/pacemaker begins with an invisible byte order mark, which systemd misreads',
    ],
  },
  {
    when: 'entries do not mean what they seem to',
    config: `deadline: 4min
prerequisites:
  archive: { path: /srv/archive, required: false }
  spool:   { path: /srv/spool, required: false, timeout: 1min }
  scratch: { path: /srv/%H, timeout: 1min }
`,
    found: [
      'taken-literally warning: scratch',
      'no-timeout note: archive … after 4min',
      'still-required note: scratch',
    ],
  },
  {
    when: 'drop-ins with sleeps were left behind',
    units: {
      'corosync.service.d/wait.conf': '[Service]\nExecStartPre=/bin/sleep 10\n',
      'pacemaker.service.d/wait.conf': `[Service]\nExecStartPre=/bin/sh -c 'logger waiting; sleep 5'\n`,
    },
    found: [
      'sleep-drop-in warning: corosync.service sleeps before it starts (ExecStartPre=/bin/sleep 10)',
      'sleep-drop-in warning: pacemaker.service sleeps before it starts (ExecStartPre=/bin/sh -c logger waiting; sleep 5)',
    ],
  },
  {
    when: 'systemd gives muster less time than the file',
    config: 'services:\n  - { unit: corosync, startTimeout: 80s }\n  - { unit: pacemaker, readyTimeout: 1s }\n',
    units: {
      'muster.service.d/times.conf': '[Service]\nTimeoutStartSec=5min\nNotifyAccess=main\n',
    },
    found: [
      'timeouts warning: pacemaker has 1s … 1s (dc-deadtime)',
      'timeouts warning: systemd … muster.service after 5min',
    ],
  },
  {
    when: 'systemd gives a daemon less time than the file, and sbd sleeps for longer than it may',
    config: 'services:\n  - { unit: corosync, startTimeout: 100s }\n  - { unit: pacemaker, startTimeout: 100s }\n',
    files: { '/etc/default/sbd': 'SBD_DELAY_START=120\n' },
    units: { 'sbd.service': `${runs}TimeoutStartSec=60\n[Install]\nRequiredBy=corosync.service\n` },
    links: { 'corosync.service.requires/sbd.service': '/etc/systemd/system/sbd.service' },
    found: [
      'timeouts error: sbd waits 2min … /etc/default/sbd … 1min',
      'timeouts warning: corosync.service 1min 40s … 1min 30s',
    ],
  },
];

const programs: Site[] = [
  {
    when: 'programs are not installed that muster runs',
    config: `prerequisites:
  link:   { link: host0, required: false, timeout: 1min }
  ping:   { ping: 10.77.0.1, required: false, timeout: 1min }
  chrony: { clock: synchronised, daemon: chrony, required: false, timeout: 1min }
  clock:  { clock: synchronised, required: false, timeout: 1min }
  check:  { command: [/opt/check-san], required: false, timeout: 1min }
`,
    without: [
      '/usr/sbin/crm_mon',
      '/usr/sbin/corosync-quorumtool',
      '/usr/sbin/corosync',
      '/usr/bin/ip',
      '/usr/bin/ping',
      '/usr/bin/chronyc',
      '/usr/bin/timedatectl',
    ],
    found: [
      'program-missing error: chronyc is not installed',
      'program-missing error: corosync is not installed',
      'program-missing error: corosync-quorumtool is not installed',
      'program-missing error: crm_mon is not installed',
      'program-missing error: ip is not installed',
      'program-missing error: ping is not installed',
      'program-missing error: timedatectl is not installed',
      'program-missing warning: /opt/check-san … check',
    ],
  },
];

const says = (text: string) => `#!/bin/sh\necho "${text}"\n`;

const versions: Site[] = [
  {
    when: 'corosync and pacemaker are too old',
    files: {
      '/usr/local/sbin/corosync': says("Corosync Cluster Engine, version '2.4.3'"),
      '/usr/local/sbin/crm_mon': says('Pacemaker 2.0.1'),
    },
    found: ['too-old error: pacemaker 2.0.1', 'too-old warning: corosync 2.4.3'],
  },
];

const cluster: Site[] = [
  {
    when: 'the ring is that of the sample file',
    files: {
      '/etc/corosync/corosync.conf':
        'totem {\n  version: 2\n  cluster_name: debian\n}\nnodelist {\n  node {\n    name: node1\n    nodeid: 1\n    ring0_addr: 127.0.0.1\n  }\n}\nquorum {\n  provider: corosync_votequorum\n}\n',
    },
    found: ['ring-loopback warning: 127.0.0.1 (node1)'],
  },
  {
    when: 'nobody counts votes',
    files: {
      '/etc/corosync/corosync.conf':
        'totem {\n  version: 2\n  cluster_name: lab\n}\nnodelist {\n  node {\n    name: n1\n    nodeid: 1\n    ring0_addr: 10.77.0.11\n  }\n}\n',
    },
    found: ['quorum-provider error: corosync.conf … provider'],
  },
  {
    when: 'the file asks for what the cluster of this node cannot give',
    config:
      'stack: { requireQuorum: true, attempts: 2 }\nrejoin: { afterUncleanShutdown: hold }\nservices: [corosync, corosync-qdevice, pacemaker, pcsd]\n',
    files: {
      '/etc/corosync/corosync.conf':
        'totem {\n  version: 2\n  cluster_name: lab\n}\nnodelist {\n  node {\n    name: n1\n    nodeid: 1\n    ring0_addr: 10.77.0.11\n  }\n}\nquorum {\n  provider: corosync_votequorum\n  two_node: 1\n}\n',
    },
    found: [
      'guard-missing error: ',
      'require-quorum error: requireQuorum: true … wait_for_all',
      'quorum-device warning: services: has corosync-qdevice',
    ],
  },
];

export const sites: readonly Site[] = [
  { when: 'a node in order', found: [] },
  ...autostartSites,
  ...starterSites,
  ...units,
  ...order,
  ...times,
  ...programs,
  ...versions,
  ...cluster,
];
